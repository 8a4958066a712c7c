/** A week of one fixed pool, and its series. Amounts are in MiB, and times in hours ago. */

import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { suffixOf } from '../../../demo/cluster/random.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';

export const nowMs = fixedMoment();
export const nodeMib = 16_384;
export const weekHours = 170;
const stepMs = 5 * minuteMs;
const ago = (hours: number): number => Math.round(nowMs - hours * hourMs);

export interface Life {
  readonly from: number;
  /** It is negative while the life lasts. */
  readonly until: number;
}

export const always: Life = { from: 240, until: -Infinity };
export const isAlive = ({ from, until }: Life, hoursAgo: number): boolean =>
  from >= hoursAgo && hoursAgo > until;

export interface Pod extends Life {
  /** `namespace/name`. */
  readonly workload: string;
  readonly kind: 'Deployment' | 'DaemonSet' | 'CronJob' | 'StrimziPodSet';
  readonly node: string;
  readonly request: number;
  readonly usage: number;
  /** The part of the request that a native sidecar has, and uses in the same proportion. */
  readonly sidecar?: number;
  readonly version?: number;
  /** The pod's name, if its controller reuses it. */
  readonly name?: string;
  /** The start of its run, if it is a job's. */
  readonly due?: number;
  readonly hasFailed?: boolean;
}

export interface Cluster {
  readonly name: string;
  readonly nodes: readonly (Life & { readonly name: string })[];
  readonly pods: readonly Pod[];
  /** When kube-state-metrics 2.21 replaced 2.20, and the label `node` that a chart then gives to init containers' amounts. */
  readonly upgrade?: { readonly at: number; readonly node?: string };
}

export interface World extends Cluster {
  readonly others: readonly Cluster[];
  /** The labels and the value of more series of kube-state-metrics. */
  readonly objects: readonly (readonly [Record<string, string>, number])[];
}

function specOf(pod: Pod, place: number): PodSpec {
  const { kind, node, request, usage, sidecar = 0, version = 1, due = 0, from, until, hasFailed } = pod;
  const [namespace = '', name = ''] = pod.workload.split('/');
  const owner =
    kind === 'Deployment'
      ? { kind: 'ReplicaSet', name: `${name}-${suffixOf(`${name} ${version}`, 10)}` }
      : kind === 'CronJob'
        ? { kind: 'Job', name: `${name}-${Math.round(ago(due) / minuteMs)}` }
        : { kind, name };
  const hasEnd = until > 0 && (kind === 'CronJob' || hasFailed);
  const amounts = (mib: number) => ({
    request: mi(mib),
    limit: mi(6000),
    usage: mi((usage * mib) / request),
  });
  return {
    namespace,
    name: pod.name ?? `${owner.name}-${suffixOf(String(place), 5)}`,
    incarnation: String(place),
    node,
    owner,
    workload: { kind, name },
    containers: [
      { image: `${name}:${version}`, ...amounts(request - sidecar) },
      ...(sidecar > 0 ? [{ name: 'mesh', role: 'sidecar' as const, ...amounts(sidecar) }] : []),
    ],
    createdMs: ago(from),
    end: hasEnd ? { atMs: ago(until), phase: hasFailed ? 'Failed' : 'Succeeded' } : undefined,
    deletedMs: until > 0 ? ago(until) + (hasEnd ? stepMs : 0) : undefined,
  };
}

/** A review reads no other series, and leaving them out makes the test several times as fast. */
const readMetrics =
  /^(?:container_memory_working_set_bytes|kube_(?:lease|storageclass|replicaset|job)_.+|kube_node_(?:info|labels|status_(?:allocatable|capacity))|kube_pod_(?:info|created|status_(?:phase|qos_class)|(?:init_)?container_(?:info|resource_.+|status_(?:restarts_total|.*terminated_reason))))$/;

/** Up to kube-state-metrics 2.20, the amounts of init containers have their pod's node. */
function asExported(
  one: WrittenSeries,
  podNode: string | undefined,
  upgrade: Cluster['upgrade'],
): WrittenSeries[] {
  if (!one.labels.__name__?.startsWith('kube_pod_init_container_resource_')) return [one];
  const { at = -Infinity, node } = upgrade ?? {};
  const cut = one.timesMs.findLastIndex((ms) => ms < ago(at)) + 1;
  const part = (label: string | undefined, first: number, end?: number): WrittenSeries => ({
    ...one,
    labels: { ...one.labels, ...(label && { node: label }) },
    timesMs: one.timesMs.slice(first, end),
    values: one.values.slice(first, end),
  });
  return [{ ...part(podNode, 0, cut), staleAtMs: one.timesMs[cut] ?? one.staleAtMs }, part(node, cut)].filter(
    ({ timesMs }) => timesMs.length > 0,
  );
}

function* seriesOfCluster({ name, nodes, pods, upgrade }: Cluster): Generator<WrittenSeries> {
  const cluster = clusterOf({
    nowMs,
    nodes: nodes.map((node) => ({ name: node.name, capacityBytes: mi(nodeMib) })),
    pods: pods.map(specOf),
  });
  const period = { startMs: ago(weekHours), endMs: nowMs, stateStepMs: stepMs, usageStepMs: stepMs };
  const lastMs = ago(Math.min(...nodes.map(({ until }) => Math.max(0, until))));
  const nodeOfPod = new Map(cluster.pods.map(({ uid, node }) => [uid, node]));
  const all = [...seriesOf(cluster, { ...period, externalLabels: { cluster: name } })]
    .filter(({ labels }) => readMetrics.test(labels.__name__ ?? ''))
    .flatMap((one) => asExported(one, nodeOfPod.get(one.labels.uid ?? ''), upgrade));
  for (const one of all) {
    const { from, until } = nodes.find((node) => node.name === one.labels.node) ?? always;
    const first = one.timesMs.findIndex((ms) => ms >= ago(from));
    const end = one.timesMs.findLastIndex((ms) => ms <= Math.min(lastMs, ago(until))) + 1;
    if (first >= 0 && first < end)
      yield { ...one, timesMs: one.timesMs.slice(first, end), values: one.values.slice(first, end) };
  }
  for (const { namespace, name: pod, uid, end, deletedMs } of cluster.pods) {
    if (end === undefined) continue;
    const reason = end.phase === 'Failed' ? 'Error' : 'Completed';
    const labels = { cluster: name, namespace, pod, uid, container: 'app', reason };
    yield {
      labels: { __name__: 'kube_pod_container_status_terminated_reason', ...labels },
      timesMs: [end.atMs],
      values: [1],
      staleAtMs: deletedMs,
    };
  }
}

export function* seriesOfWorld(world: World): Generator<WrittenSeries> {
  for (const cluster of [world, ...world.others]) yield* seriesOfCluster(cluster);
  for (const [labels, value] of world.objects)
    yield { labels: { ...labels, cluster: world.name }, timesMs: [nowMs - 30_000], values: [value] };
}

/** Returns the series of a ResourceQuota in the namespace `shop`. */
export function quotaOf(name: string, hardMib: number, usedMib: number): World['objects'] {
  const labels = {
    __name__: 'kube_resourcequota',
    namespace: 'shop',
    resourcequota: name,
    resource: 'requests.memory',
  };
  return [
    [{ ...labels, type: 'hard' }, mi(hardMib)],
    [{ ...labels, type: 'used' }, mi(usedMib)],
  ];
}

/** Adds each pod to the node whose other pods request the least at its start. */
export function withPods<Known extends Cluster>(cluster: Known, added: readonly Omit<Pod, 'node'>[]): Known {
  const pods = [...cluster.pods];
  for (const pod of added.toSorted((a, b) => b.from - a.from)) {
    const loadOf = (node: string): number =>
      pods.reduce((sum, one) => sum + (one.node === node && isAlive(one, pod.from) ? one.request : 0), 0);
    const names = cluster.nodes.filter((node) => isAlive(node, pod.from)).map(({ name }) => name);
    pods.push({ ...pod, node: names.reduce((best, name) => (loadOf(name) < loadOf(best) ? name : best)) });
  }
  return { ...cluster, pods };
}
