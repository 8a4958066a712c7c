import type { DemoCluster } from '../../demo/cluster/description.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import packageFile from '../../package.json' with { type: 'json' };
import { loadConfig } from '../../src/config/options.ts';
import { queryScope } from '../../src/inputs/scope.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import type { Snapshot } from '../../src/ranking/snapshot.ts';
import { createEvictionWatch } from '../../src/service/eviction-watch.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { createServiceMetrics } from '../../src/service/metrics/service-metrics.ts';
import { createNodeDaysKeeper } from '../../src/sources/node-days-keeper.ts';
import { refreshOnce } from '../../src/sources/refresh.ts';
import { createSizingKeeper } from '../../src/sources/sizing-keeper.ts';
import { createHourlyWindow } from '../../src/window/hourly-window.ts';

/**
 * The metrics that evictrank would have exported at each time on the demo cluster, from real refreshes.
 */
export async function exportedHistory(
  url: string,
  { priorityClasses }: Pick<DemoCluster, 'priorityClasses'>,
  { timesMs, windowMs }: { readonly timesMs: readonly number[]; readonly windowMs: number },
): Promise<{ readonly series: readonly WrittenSeries[]; readonly last: Snapshot }> {
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const service = createServiceMetrics({ version: packageFile.version });
  const client = createPrometheusClient(config, { observer: service });
  const scope = queryScope(config);
  // Enough to read the whole window at the first refresh.
  const historyMs = { first: 120_000, later: 120_000 };
  const window = createHourlyWindow({ client, scope, windowMs, historyMs });
  const parts = {
    client,
    scope,
    window,
    nodeDays: createNodeDaysKeeper(windowMs),
    sizing: createSizingKeeper({ client, scope, windowMs }),
    priorityClasses: new Map(Object.entries(priorityClasses)),
    settings: {
      threshold: config.kubeletMemoryThreshold,
      windowMs,
      requestMargin: config.reviewMargin,
      hasClusterLabel: false,
    },
  };
  const scrapes: Scrape[] = [];
  const watchEvictions = createEvictionWatch({ client, scope });
  let before: Snapshot | undefined;
  for (const timeMs of timesMs) {
    const startedAt = performance.now();
    const snapshot = await refreshOnce(parts, timeMs);
    const lastDurationSeconds = (performance.now() - startedAt) / 1000;
    for (const rank of await watchEvictions(before, timeMs)) service.podEvicted(rank);
    before = snapshot;
    service.refreshDone({ snapshot, lastOutcome: 'ok', lastDurationSeconds });
    scrapes.push({ timeMs, texts: [...renderSnapshot(snapshot), await service.text()].map(String) });
  }
  return { series: scrapedSeries(scrapes), last: before as Snapshot };
}

interface Scrape {
  readonly timeMs: number;
  readonly texts: readonly (Buffer | string)[];
}

export function scrapedSeries(scrapes: readonly Scrape[]): readonly WrittenSeries[] {
  const found = new Map<string, WrittenSeries & { timesMs: number[]; values: number[] }>();
  for (const { timeMs, texts } of scrapes) {
    for (const text of texts) {
      for (const line of text.toString().split('\n')) {
        if (line === '' || line.startsWith('#')) continue;
        const end = line.lastIndexOf(' ');
        const id = line.slice(0, end);
        const series = found.get(id) ?? { labels: labelsOf(id), timesMs: [], values: [] };
        found.set(id, series);
        series.timesMs.push(timeMs);
        series.values.push(Number(line.slice(end + 1)));
      }
    }
  }
  return [...found.values()];
}

/** Labels of the demo cluster contain no quotes. */
function labelsOf(id: string): Record<string, string> {
  const labels = [...id.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
  const origin = { job: 'evictrank', instance: 'evictrank:9896' };
  return { __name__: id.replace(/\{.*/, ''), ...origin, ...Object.fromEntries(labels) };
}
