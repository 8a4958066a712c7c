import type { DemoCluster } from '../../demo/cluster/description.ts';
import { labelsOf, samplesIn } from '../../demo/exposition.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { createReplay } from '../../demo/replay.ts';
import type { Snapshot } from '../../src/rank/ranking/snapshot.ts';

interface ExportedHistory {
  readonly series: readonly WrittenSeries[];
  /** With `--metrics.compact`. */
  readonly compactSeries: readonly WrittenSeries[];
  readonly last: Snapshot;
}

interface Refreshes {
  readonly timesMs: readonly number[];
  readonly windowMs: number;
  readonly settings?: Readonly<Record<string, string | readonly string[]>>;
}

/**
 * The metrics that evictrank would have exported at each time on the demo cluster, from real refreshes.
 */
export async function exportedHistory(
  url: string,
  cluster: Pick<DemoCluster, 'priorityClasses'>,
  { timesMs, windowMs, settings }: Refreshes,
): Promise<ExportedHistory> {
  const replay = createReplay(url, cluster, { 'window.duration': `${windowMs / 1000}s`, ...settings });
  const scrapes: Scrape[] = [];
  const compactScrapes: Scrape[] = [];
  let last: Snapshot | undefined;
  for (const timeMs of timesMs) {
    last = await replay.refresh(timeMs);
    scrapes.push({ timeMs, texts: [await replay.metricsOf(last, 'default')] });
    compactScrapes.push({ timeMs, texts: [await replay.metricsOf(last, 'compact')] });
  }
  return {
    series: scrapedSeries(scrapes),
    compactSeries: scrapedSeries(compactScrapes),
    last: last as Snapshot,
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
      for (const [id, value] of samplesIn(text.toString())) {
        const series = found.get(id) ?? { labels: labelsOf(id, origin), timesMs: [], values: [] };
        found.set(id, series);
        series.timesMs.push(timeMs);
        series.values.push(value);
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
