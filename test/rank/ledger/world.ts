/** A small cluster in a real Prometheus, and the service's refresher with a clock that the test sets. */
import { onTestFinished } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { InstantQuery, PrometheusClient, RangeQuery } from '../../../src/base/prometheus/client.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { commandOutput, reviewOutput, runReview } from '../../support/review.ts';

export const nowMs = fixedMoment();
export const ago = (hours: number): number => nowMs - Math.round(hours * hourMs);
export const inMi = (bytes?: number | null) =>
  typeof bytes === 'number' ? Math.floor(bytes / mi(1)) : bytes;

/** `api-a1-x` is a pod of the ReplicaSet `api-a1`. Its lifetime is in hours ago. */
export function deployed(name: string, [from = 0, until]: number[], ...containers: ContainerSpec[]): PodSpec {
  const [workload = '', hash] = name.split('-');
  return {
    namespace: 'shop',
    name,
    node: 'n1',
    owner: { kind: 'ReplicaSet', name: `${workload}-${hash}` },
    workload: { kind: 'Deployment', name: workload },
    containers,
    createdMs: ago(from),
    deletedMs: until === undefined ? undefined : ago(until),
  };
}

export async function world(pods: PodSpec[], edit = (all: WrittenSeries[]) => all) {
  const cluster = clusterOf({ nowMs, priorityClasses: { high: 1000 }, nodes: [{ name: 'n1' }], pods });
  const period = { startMs: ago(48), endMs: nowMs, recentMs: 48 * hourMs, stateStepMs: minuteMs };
  const { url, stop } = await startPrometheusWith(edit([...seriesOf(cluster, period)]));
  onTestFinished(() => stop());
  return {
    url,
    review: async (name: string) =>
      (await runReview(cluster, url)).workloads.find((one) => one.workload === name),
    patch: (...flags: string[]) => reviewOutput(cluster, url, ['--patch', ...flags]),
    command: (...args: string[]) => commandOutput(nowMs, [...args, `--prometheus.url=${url}`]),
  };
}

/** A client whose queries time out while `fails` holds. `asked` has the id of each query. */
export function flaky(url: string) {
  const real = clientFor(url);
  const control = { asked: [] as string[], fails: (_id: string, _text: string): boolean => false };
  const pass = <Answer>(
    { id, query }: InstantQuery | RangeQuery,
    ask: () => Promise<Answer>,
  ): Promise<Answer> => {
    control.asked.push(id);
    const failure = { kind: 'timeout', message: 'timed out' } as const;
    return control.fails(id, query) ? Promise.reject(new PrometheusError(failure, { id, url })) : ask();
  };
  const client: PrometheusClient = {
    instant: (query) => pass(query, () => real.instant(query)),
    range: (query) => pass(query, () => real.range(query)),
  };
  return Object.assign(control, { client });
}

/** Starts at a time, and reads the history. Each refresh waits for that. */
export async function service(url: string, startMs: number, flags = {}) {
  const config = loadConfig({ flags: { 'prometheus.url': url, ...flags }, environment: {} });
  const wire = flaky(url);
  const backend = { client: wire.client, scope: queryScope(config) };
  const refresher = createRefresher(config, backend, silentLogger);
  const at = (timeMs: number): Promise<Snapshot> => refresher.refresh(timeMs, createStageTimes());
  let snapshot = await at(startMs);
  let lastMs = startMs;
  async function until(endMs: number, stepMs = 5 * minuteMs): Promise<Snapshot> {
    while (lastMs < endMs) {
      lastMs = Math.min(endMs, lastMs + stepMs);
      snapshot = await at(lastMs);
    }
    return snapshot;
  }
  return { at, until, wire, backend, refresher };
}

export function summaryOf({ workloads }: Snapshot, name: string) {
  const one = workloads.find(({ workload }) => workload.name === name);
  const { peakBytes, recommendedRequestBytes, oomKills, abstention, hourly } = one ?? {};
  const [peak, recommended] = [inMi(peakBytes), inMi(recommendedRequestBytes)];
  return { peak, recommended, oomKills, abstention, hours: hourly?.observedHours };
}

/** Leaves out the scrapes of kube-state-metrics in these periods. After each, it has another address. */
export function withExporterDown(all: WrittenSeries[], periods: readonly (readonly number[])[]) {
  const starts = [Number.NEGATIVE_INFINITY, ...periods.map(([, upMs = 0]) => upMs)];
  return all.flatMap((one) => {
    if (!one.labels.__name__?.startsWith('kube_')) return [one];
    return starts.flatMap((fromMs, run): WrittenSeries[] => {
      const untilMs = periods[run]?.[0] ?? Number.POSITIVE_INFINITY;
      const isKept = (_: number, i: number) =>
        (one.timesMs[i] ?? 0) >= fromMs && (one.timesMs[i] ?? 0) < untilMs;
      const timesMs = one.timesMs.filter(isKept);
      const staleAtMs = Math.min(untilMs, one.staleAtMs ?? untilMs);
      const labels = { ...one.labels, instance: `10.8.0.${run}:8080` };
      const part = { labels, timesMs, values: one.values.filter(isKept) };
      return timesMs.length === 0 ? [] : [Number.isFinite(staleAtMs) ? { ...part, staleAtMs } : part];
    });
  });
}
