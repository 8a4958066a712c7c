/** Small stores with five weeks. Amounts are in MiB, and times in days before now. */
// cspell:ignore bcdf
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';

export const nowMs = fixedMoment();
export const ago = (days: number) => nowMs - days * dayMs;

/** Usage of `usual`, and of `high` for three hours that began `days` ago. */
export const surge = (usual: number, high: number, days: number) => (timeMs: number) =>
  mi(timeMs >= ago(days) && timeMs < ago(days) + 3 * hourMs ? high : usual);

interface Release {
  readonly hash?: string;
  readonly from?: number;
  readonly to?: number;
  readonly node?: string;
  readonly containers?: PodSpec['containers'];
}

/** One pod of a Deployment that requests 4096, named as Kubernetes names it. */
export function release(
  id: string,
  usage: number | ((timeMs: number) => number),
  given: Release = {},
): PodSpec {
  const { hash = '7f6c5b8d94', from = 40, to, node = 'n1' } = given;
  const [namespace = '', name = ''] = id.split('/');
  const app = { request: mi(4096), limit: mi(6144), usage: typeof usage === 'number' ? mi(usage) : usage };
  return {
    namespace,
    name: `${`${name}-${hash}-`.slice(0, 58)}x2k${node.slice(-1).replace(/[013]/, (digit) => 'bcdf'[Number(digit)] ?? '')}p`,
    node,
    owner: { kind: 'ReplicaSet', name: `${name}-${hash}` },
    workload: { kind: 'Deployment', name },
    containers: given.containers ?? [app],
    createdMs: ago(from),
    deletedMs: to === undefined ? undefined : ago(to),
  };
}

interface Store {
  readonly labels: Record<string, string>;
  readonly pods: readonly PodSpec[];
  readonly nodes?: readonly string[];
  readonly nodeGi?: number;
  readonly from?: number;
  readonly to?: number;
  /** True if the earlier weeks have the specs and owners of all pods. Otherwise only restarted pods have them. */
  readonly hasOwners?: boolean;
}

/** Before the window, only what a look-back reads is written, which keeps the store small. */
export function* storeOf({
  labels,
  pods,
  nodes = ['n1'],
  nodeGi = 128,
  from = 36,
  to = 0,
  hasOwners = false,
}: Store): Generator<WrittenSeries> {
  const cluster = clusterOf({
    nowMs,
    nodes: nodes.map((name) => ({ name, capacityBytes: gi(nodeGi) })),
    pods,
  });
  const [startMs, endMs] = [ago(from), to === 0 ? nowMs + 10 * minuteMs : ago(to)];
  const weekMs = Math.min(endMs, Math.max(startMs, ago(7.2)));
  const common = { usageStepMs: 4 * minuteMs, externalLabels: labels };
  if (startMs < weekMs) {
    const period = { startMs, endMs: weekMs - minuteMs, ...common };
    for (const one of seriesOf(cluster, { ...period, stateStepMs: dayMs }))
      if (one.labels.__name__ === 'container_memory_working_set_bytes') yield one;
    const restarted = cluster.pods.filter(
      ({ containers }) => hasOwners || containers.some(({ restarts }) => restarts.length > 0),
    );
    for (const one of seriesOf({ ...cluster, pods: restarted }, period))
      if (
        /(pod_(created|info|status_phase)|(replicaset|job)_owner|container_(info|resource_(limits|requests)|status_(restarts_total|\w*terminated_reason)))$/.test(
          one.labels.__name__ ?? '',
        )
      )
        yield one;
    for (const one of seriesOf({ ...cluster, pods: [] }, period))
      if (/^kube_node_(info|labels|status_(allocatable|capacity))$/.test(one.labels.__name__ ?? ''))
        yield one;
  }
  if (weekMs < endMs) yield* seriesOf(cluster, { startMs: weekMs, endMs, ...common });
}

export function* withoutOwners(all: Iterable<WrittenSeries>): Generator<WrittenSeries> {
  for (const one of all) if (one.labels.__name__ !== 'kube_replicaset_owner') yield one;
}

type Usage = number | ((timeMs: number) => number);
type Rollout = readonly [from: number, usage: Usage, revision?: number];

/** One pod for each rollout. A rollback names an earlier revision. */
export function releases(id: string, amounts: ContainerSpec, ...all: readonly Rollout[]): PodSpec[] {
  return all.map(([from, use, revision], i) => {
    const usage = typeof use === 'number' ? mi(use) : use;
    const to = all[i + 1]?.[0];
    const restarts = amounts.restarts?.filter(({ atMs }) => atMs > ago(from) && atMs < ago(to ?? 0)) ?? [];
    const containers = [{ request: mi(4096), limit: mi(6144), usage, ...amounts, restarts }];
    const pod = release(id, 0, {
      hash: `84c7d9b6f${'456789'[revision ?? i]}`,
      from,
      containers,
      ...(to && { to }),
    });
    return { ...pod, name: pod.name.replace(/p$/, 'bcdfgh'[i] ?? '') };
  });
}

export const killed = (...days: number[]) =>
  days.map((day) => ({ atMs: ago(day), reason: 'OOMKilled' as const }));
export const sized = (request: number, limit = request) => ({ request: mi(request), limit: mi(limit) });
