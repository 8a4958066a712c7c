import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { Series } from '../../../src/base/prometheus/client.ts';
import { readRecordedSeries } from '../../long/real-cluster/recording.ts';
import { startPrometheusWithParts } from '../../long/real-cluster/scrapes.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

const scrapeMs = 30_000;

/** Splits a series at its gaps, where Prometheus had written a staleness marker. It writes none for series with their own timestamps. */
function stretchesOf(series: Series): WrittenSeries[] {
  const { labels, timesMs, values } = { ...series, timesMs: series.timesMs.map(Math.round) };
  if (/cadvisor|resource/.test(labels.metrics_path ?? '')) return [{ labels, timesMs, values }];
  const ends = timesMs.flatMap((atMs, i) =>
    (timesMs[i + 1] ?? Infinity) - atMs > 1.6 * scrapeMs ? i + 1 : [],
  );
  return ends.map((end, i) => ({
    labels,
    timesMs: timesMs.slice(ends[i - 1], end),
    values: values.slice(ends[i - 1], end),
    staleAtMs: (timesMs[end - 1] ?? 0) + scrapeMs,
  }));
}

/** A Prometheus with a recording that was scraped every 30 seconds. */
export function startRecordedPrometheus(file: URL): Promise<TestPrometheus> {
  return startPrometheusWithParts(readRecordedSeries(file).flatMap(stretchesOf));
}
