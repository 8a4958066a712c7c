import { remoteWrite, type WrittenSeries } from '../../../demo/remote-write.ts';
import type { Labels, Series } from '../../../src/base/prometheus/client.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

const targetOf = ({ job, instance, metrics_path }: Labels): string => [job, instance, metrics_path].join();

/** Restores the staleness markers, which queries don't return. A series is split at each scrape that lacked it. */
export function withStaleness(all: readonly Series[]): readonly WrittenSeries[] {
  const scrapes = new Map(
    all
      .filter(({ labels }) => labels.__name__ === 'up')
      .map(({ labels, timesMs }) => [targetOf(labels), timesMs]),
  );
  return all.flatMap((series): WrittenSeries[] => {
    const { labels, timesMs, values } = series;
    const scrapedMs = scrapes.get(targetOf(labels)) ?? [];
    // Samples with their own timestamps, such as cAdvisor's, get no markers.
    if (!timesMs.every((timeMs) => scrapedMs.includes(timeMs))) return [series];
    const parts: WrittenSeries[] = [];
    let start = 0;
    for (const [index, timeMs] of timesMs.entries()) {
      const end = index + 1;
      const staleAtMs = scrapedMs[scrapedMs.indexOf(timeMs) + 1];
      if (end < timesMs.length && timesMs[end] === staleAtMs) continue;
      parts.push({ labels, timesMs: timesMs.slice(start, end), values: values.slice(start, end), staleAtMs });
      start = end;
    }
    return parts;
  });
}

/** Writes the parts of a split series in order, so that each marker precedes the next part. */
export async function startPrometheusWithParts(all: readonly WrittenSeries[]): Promise<TestPrometheus> {
  const prometheus = await startPrometheusWith([]);
  const bySeries = [...Map.groupBy(all, ({ labels }) => JSON.stringify(labels)).values()];
  for (let index = 0; bySeries.some((parts) => index < parts.length); index++) {
    await remoteWrite(
      bySeries.flatMap((parts) => parts[index] ?? []),
      { url: prometheus.url },
    );
  }
  return remembering(prometheus);
}

/** The series with only every nth scrape, counted back from the last successful one of each target. */
export function scrapedLessOften(all: readonly Series[], nth: number): readonly Series[] {
  const targets = new Map(
    all.filter(({ labels }) => labels.__name__ === 'up').map((up) => [targetOf(up.labels), up]),
  );
  return all.flatMap(({ labels, timesMs, values }) => {
    const up = targets.get(targetOf(labels));
    const isKept = timesMs.map((timeMs) => {
      const scrape = up?.timesMs.findIndex((scrapedMs) => scrapedMs >= timeMs) ?? 0;
      return (scrape - (up?.values.lastIndexOf(1) ?? 0)) % nth === 0;
    });
    const kept = (numbers: readonly number[]): number[] => numbers.filter((_, index) => isKept[index]);
    return isKept.includes(true) ? [{ labels, timesMs: kept(timesMs), values: kept(values) }] : [];
  });
}

/** The usage samples of a pod, oldest first. */
export function usageSamples(
  all: readonly Series[],
  { node, pod }: { readonly node: string; readonly pod: string },
): { readonly timeMs: number; readonly bytes: number }[] {
  return all
    .filter(({ labels }) => labels.__name__ === 'pod_memory_working_set_bytes')
    .filter(({ labels }) => labels.node === node && labels.pod === pod)
    .flatMap(({ timesMs, values }) =>
      timesMs.map((timeMs, index) => ({ timeMs, bytes: Number(values[index]) })),
    );
}

/** Whether a scrape shows that the kubelet ended this pod. */
export function isEndScraped(all: readonly Series[], uid: string): boolean {
  return all.some(
    ({ labels, values }) =>
      labels.__name__ === 'kube_pod_status_reason' &&
      labels.uid === uid &&
      ['Evicted', 'TerminationByKubelet'].includes(labels.reason ?? '') &&
      values.includes(1),
  );
}
