/**
 * Gives Grafana's graphs a past, as if evictrank had run with compact metrics during the cluster's history. Refreshes are slow, so
 * there are few, and each is scraped several times.
 */
import { metrics } from '../src/show/service/metrics/catalogue.ts';
import type { DemoCluster } from './cluster/description.ts';
import { dayMs, hourMs, minuteMs } from './cluster/units.ts';
import { labelsOf, samplesIn } from './exposition.ts';
import { remoteWrite } from './remote-write.ts';
import { createReplay, type Replay } from './replay.ts';

/** The time until the next refresh is that of the first pace with which it is at least `agoMs` before the present. */
const paces = [
  { agoMs: 6 * hourMs, pauseMs: 3 * hourMs },
  { agoMs: hourMs, pauseMs: 20 * minuteMs },
] as const;
const lastPauseMs = 5 * minuteMs;

/** An eviction gets a refresh just before it and one after it, so that its node never looks fine at that time. */
function refreshTimesOf({ nowMs, nodes }: DemoCluster, days: number): readonly number[] {
  const firstMs = Math.ceil((nowMs - days * dayMs) / hourMs + 1) * hourMs;
  const times = nodes
    .flatMap(({ evictedMs }) => evictedMs)
    .flatMap((atMs) => [atMs - minuteMs, atMs + 2 * lastPauseMs]);
  for (let timeMs = firstMs; timeMs < nowMs;) {
    times.push(timeMs);
    timeMs += paces.find(({ agoMs, pauseMs }) => timeMs + pauseMs <= nowMs - agoMs)?.pauseMs ?? lastPauseMs;
  }
  return [...new Set(times)].filter((timeMs) => timeMs >= firstMs && timeMs < nowMs).sort((a, b) => a - b);
}

/** Graphs read each step by itself, so even the shortest step needs a sample. */
function scrapesBetween(fromMs: number, untilMs: number): number[] {
  const stepMs = Date.now() - fromMs > 6 * hourMs ? 2 * minuteMs : minuteMs;
  return Array.from({ length: Math.ceil((untilMs - fromMs) / stepMs) }, (_, i) => fromMs + i * stepMs);
}

/**
 * The metrics of this process are not the service's. After `endsKnown`, the service would take recent kills as already reported.
 * `writeEnds` writes the other two.
 */
const omitted = [metrics.endsKnown, metrics.evictionTime, metrics.killTime];
const isKept = (id: string): boolean =>
  id.startsWith('evictrank_') && !omitted.some(({ name }) => id.startsWith(name));

type Target = Readonly<Record<'job' | 'instance', string>>;

/** A refresh exports only the evictions and kills of its last hour, so each of them is read by itself. */
async function writeEnds(
  url: string,
  cluster: DemoCluster,
  replay: Replay,
  sinceMs: number,
  target: Target,
): Promise<void> {
  const kills = cluster.pods
    .flatMap(({ containers }) => containers.flatMap(({ restarts }) => restarts))
    .flatMap(({ atMs, reason }) => (reason === 'OOMKilled' ? atMs : []));
  const endsMs = [...cluster.nodes.flatMap(({ evictedMs }) => evictedMs), ...kills];
  const timesMs = endsMs
    .map((atMs) => atMs + lastPauseMs)
    .filter((atMs) => atMs > sinceMs && atMs < cluster.nowMs);
  for (const timeMs of new Set(timesMs.sort((a, b) => a - b))) {
    const samples = samplesIn(await replay.endsAt(timeMs));
    await remoteWrite(
      [...samples].map(([id, value]) => ({
        labels: labelsOf(id, target),
        timesMs: [timeMs],
        values: [value],
      })),
      { url },
    );
  }
}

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
  const schedule = refreshTimesOf(cluster, days);
  const endSeries = (ids: readonly string[], staleAtMs: number): Promise<unknown> =>
    remoteWrite(
      ids.map((id) => ({ labels: labelsOf(id, target), timesMs: [], values: [], staleAtMs })),
      { url },
    );
  await writeEnds(url, cluster, replay, cluster.nowMs - days * dayMs, target);
  let current: readonly string[] = [];
  for (const [done, timeMs] of schedule.entries()) {
    if (done % 20 === 0)
      report(`Replaying evictrank for Grafana's graphs: ${done} of ${schedule.length} refreshes`);
    const samples = samplesIn(await replay.metricsOf(await replay.refresh(timeMs), 'compact'));
    await endSeries(
      current.filter((id) => !samples.has(id)),
      timeMs,
    );
    // The last refresh also covers the time that the replay took.
    const timesMs = scrapesBetween(timeMs, schedule[done + 1] ?? Date.now());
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
