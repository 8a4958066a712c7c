import type { DemoCluster } from '../../demo/cluster/description.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import packageFile from '../../package.json' with { type: 'json' };
import { loadConfig } from '../../src/config/options.ts';
import type { ServedSnapshot } from '../../src/dangers/alert-state.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import type { Snapshot } from '../../src/ranking/snapshot.ts';
import { createPodChooser } from '../../src/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { createServiceMetrics } from '../../src/service/metrics/service-metrics.ts';
import { createRefreshLoop } from '../../src/service/refresh-loop.ts';

interface ExportedHistory {
  readonly series: readonly WrittenSeries[];
  /** With `--metrics.compact`. */
  readonly compactSeries: readonly WrittenSeries[];
  readonly last: Snapshot;
}

interface Refreshes {
  readonly timesMs: readonly number[];
  readonly windowMs: number;
  readonly settings?: Readonly<Record<string, string>>;
}

/**
 * The metrics that evictrank would have exported at each time on the demo cluster, from real refreshes.
 */
export async function exportedHistory(
  url: string,
  { priorityClasses }: Pick<DemoCluster, 'priorityClasses'>,
  { timesMs, windowMs, settings }: Refreshes,
): Promise<ExportedHistory> {
  const classes = Object.entries(priorityClasses).map((pair) => pair.join('='));
  const flags = {
    'prometheus.url': url,
    'priority-classes': classes.join(),
    'window.duration': `${windowMs / 1000}s`,
    ...settings,
  };
  const config = loadConfig({ flags, environment: {} });
  const service = createServiceMetrics({ version: packageFile.version });
  const compactService = createServiceMetrics({ version: packageFile.version, isCompact: true });
  const services = [service, compactService];
  const client = createPrometheusClient(config, {
    observer: {
      queryDone(event) {
        for (const one of services) one.queryDone(event);
      },
    },
  });
  const loop = createRefreshLoop({
    config,
    logger: silentLogger,
    createClient: () => client,
    deadline: () => new Promise(() => undefined),
  });
  const scrapes: Scrape[] = [];
  const compactScrapes: Scrape[] = [];
  const choosePods = createPodChooser();
  let before: ServedSnapshot | undefined;
  for (const timeMs of timesMs) {
    const startedAt = performance.now();
    const snapshot = await loop.refresh(timeMs);
    const lastDurationSeconds = (performance.now() - startedAt) / 1000;
    for (const rank of loop.takeEvictedRanks()) for (const one of services) one.podEvicted(rank);
    before = snapshot;
    for (const one of services) one.refreshDone({ snapshot, lastOutcome: 'ok', lastDurationSeconds });
    scrapes.push({ timeMs, texts: [...renderSnapshot(snapshot), await service.text()].map(String) });
    const compact = [...renderSnapshot(snapshot, 0, [], choosePods), await compactService.text()];
    compactScrapes.push({ timeMs, texts: compact.map(String) });
  }
  return {
    series: scrapedSeries(scrapes),
    compactSeries: scrapedSeries(compactScrapes),
    last: before as Snapshot,
  };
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
  return [...found.values()].map((series) => ({
    ...series,
    staleAtMs: scrapes.find(({ timeMs }) => timeMs > (series.timesMs.at(-1) ?? 0))?.timeMs,
  }));
}

/** A ServiceMonitor adds each of these to the series that lack it, despite `honorLabels`. */
const origin = {
  job: 'evictrank',
  instance: 'evictrank:9896',
  namespace: 'evictrank',
  pod: 'evictrank-5d8f7c9b6d-x7k2p',
  container: 'evictrank',
  endpoint: 'http',
  service: 'evictrank',
};

/** Labels of the demo cluster contain no quotes. */
function labelsOf(id: string): Record<string, string> {
  const labels = [...id.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
  return { __name__: id.replace(/\{.*/, ''), ...origin, ...Object.fromEntries(labels) };
}
