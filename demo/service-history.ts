/**
 * Gives Grafana's graphs a past, as if evictrank had run with compact metrics during the cluster's history. Refreshes are slow, so
 * there are few, and each is scraped several times.
 */
import { metrics } from '../src/show/service/metrics/catalogue.ts';
import type { DemoCluster } from './cluster/description.ts';
import { dayMs, hourMs, minuteMs } from './cluster/units.ts';
import { labelsOf, samplesIn } from './exposition.ts';
import { remoteWrite } from './remote-write.ts';
import { createReplay } from './replay.ts';

/** A refresh is scraped `length` times. It has the first pace with which it ends at least `agoMs` before the present. */
const paces = [
  // A time range can end at any moment, and Prometheus looks back five minutes from there.
  { agoMs: 6 * hourMs, length: 36, stepMs: 5 * minuteMs },
  { agoMs: hourMs, length: 20, stepMs: minuteMs },
] as const;
const lastPace = { length: 5, stepMs: minuteMs } as const;

/** The times of the scrapes of each refresh. The first one is also the time of the refresh. */
function scheduleOf(nowMs: number, days: number): readonly (readonly number[])[] {
  const schedule: number[][] = [];
  for (let timeMs = Math.ceil((nowMs - days * dayMs) / hourMs + 1) * hourMs; timeMs < nowMs;) {
    const { length, stepMs } =
      paces.find((pace) => timeMs + pace.length * pace.stepMs <= nowMs - pace.agoMs) ?? lastPace;
    schedule.push(Array.from({ length }, (_, i) => timeMs + i * stepMs));
    timeMs += length * stepMs;
  }
  return schedule;
}

/** The last refresh also covers the time that the replay took. */
const minutesSince = (timeMs: number): number[] =>
  Array.from({ length: Math.ceil((Date.now() - timeMs) / minuteMs) }, (_, i) => timeMs + i * minuteMs);

/** The metrics of this process are not the service's. After `endsKnown`, the service would take recent kills as already reported. */
const isKept = (id: string): boolean => id.startsWith('evictrank_') && !id.startsWith(metrics.endsKnown.name);

/**
 * Prometheus must already have these days of the cluster. All series end when it returns.
 * @param instance the address at which the service is scraped afterwards, so that it continues these series. Default: as in Compose.
 */
export async function writeServiceHistory(
  url: string,
  cluster: DemoCluster,
  report: (line: string) => void,
  days: number,
  instance = 'evictrank:9896',
): Promise<void> {
  const target = { job: 'evictrank', instance };
  const replay = createReplay(url, cluster, { 'team-label': 'team' });
  const schedule = scheduleOf(cluster.nowMs, days);
  const endSeries = (ids: readonly string[], staleAtMs: number): Promise<unknown> =>
    remoteWrite(
      ids.map((id) => ({ labels: labelsOf(id, target), timesMs: [], values: [], staleAtMs })),
      { url },
    );
  let current: readonly string[] = [];
  for (const [done, planned] of schedule.entries()) {
    if (done % 20 === 0)
      report(`Replaying evictrank for Grafana's graphs: ${done} of ${schedule.length} refreshes`);
    const [timeMs = 0] = planned;
    const samples = samplesIn(await replay.metricsOf(await replay.refresh(timeMs), 'compact'));
    await endSeries(
      current.filter((id) => !samples.has(id)),
      timeMs,
    );
    const timesMs = done < schedule.length - 1 ? planned : minutesSince(timeMs);
    current = [...samples.keys()].filter(isKept);
    await remoteWrite(
      current.map((id) => ({
        labels: labelsOf(id, target),
        timesMs,
        values: timesMs.map(() => Number(samples.get(id))),
      })),
      { url },
    );
  }
  await endSeries(current, Date.now());
}
