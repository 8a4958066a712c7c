/** Lays out a node's queue: a bar with a block for each pod, in eviction order, and a line at the threshold. */

import { sortBy } from '../../../base/foundation/sort.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { exactRank, type Rank, type RankFields, rankFields, rankOf } from '../../../base/kubelet/place.ts';
import { SIGNALS, type Signal, type StarvedResource } from '../../../base/kubelet/threshold.ts';
import type { DangerKind } from '../../../explain/dangers/danger.ts';
import type { PastEviction } from '../../answers/incidents/past.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import type { NodeSignal } from '../../answers/signals/signals.ts';
import type { Simulation } from '../../answers/simulation.ts';

export interface QueuedPod {
  readonly namespace: string;
  readonly pod: string;
  readonly rank: Rank | undefined;
  readonly isProtected: boolean;
  readonly usage: number;
  /** The part of `usage` above the request. */
  readonly over: number;
  readonly isEvicted?: boolean;
}

/** Amounts are in the unit of the signal. */
export interface QueueLayout {
  readonly signal: Signal;
  /** The usage that belongs to none of `pods`. */
  readonly rest: number;
  /** What a simulation adds to `rest` and `pods`. */
  readonly added?: number;
  /** False if pods may be part of `rest`. */
  readonly isComplete: boolean;
  /** From left to right: the last one is evicted or killed first. */
  readonly pods: readonly QueuedPod[];
  /** Pods that have no block, because their usage is unknown. */
  readonly unknownPods: number;
  readonly used: number;
  /** The distance from the last block to the line. It is negative if the line is passed, and null if it is unknown. */
  readonly left: number | null;
  readonly isUpperBound: boolean;
  /** What happens at the line. */
  readonly lineName: string;
}

/** The fields that a pod has in each of the API's eviction orders. */
interface ListedPod extends Pick<QueuedPod, 'namespace' | 'pod' | 'isEvicted'>, RankFields {
  readonly group: ComparatorGroup | null;
  readonly usage: number | null;
  readonly request: number | null;
}

type MemoryPod = Omit<ListedPod, 'usage' | 'request'> &
  Readonly<Record<'usageBytes' | 'requestBytes', number | null>>;

const byMemory = (pod: MemoryPod): ListedPod => ({
  ...pod,
  usage: pod.usageBytes,
  request: pod.requestBytes,
});

/** The kernel spares no pod, and its ranks replace the kubelet's. */
function inKernelOrder(pods: readonly (MemoryPod & { readonly kernelRank: number | null })[]): ListedPod[] {
  return sortBy(pods, ({ kernelRank }) => kernelRank).map((pod) => ({
    namespace: pod.namespace,
    pod: pod.pod,
    usage: pod.usageBytes,
    request: pod.requestBytes,
    ...rankFields(pod.kernelRank === null ? undefined : exactRank(pod.kernelRank)),
    group: (pod.usageBytes ?? 0) > (pod.requestBytes ?? Infinity) ? 'exceeds_request' : 'within_request',
  }));
}

function blockOf(listed: ListedPod): QueuedPod[] {
  const { namespace, pod, group, usage, request, isEvicted = false } = listed;
  if (usage === null) return [];
  const over = group === 'exceeds_request' ? Math.max(0, usage - (request ?? usage)) : 0;
  return [
    { namespace, pod, rank: rankOf(listed), isProtected: group === 'protected', isEvicted, usage, over },
  ];
}

/** Undefined if the node's own usage is unknown. */
function layOut(row: NodeSignal | undefined, listed: readonly ListedPod[]): QueueLayout | undefined {
  if (row === undefined || row.capacity === null || row.available === null) return undefined;
  const pods = listed.flatMap(blockOf).reverse();
  const ofPods = pods.reduce((sum, { usage }) => sum + usage, 0);
  // Node and pods are measured at slightly different times, so the difference may be negative.
  const rest = Math.max(0, row.capacity - row.available - ofPods);
  const unknownPods = listed.length - pods.length;
  return {
    signal: row.signal,
    rest,
    isComplete: unknownPods === 0 && listed.length > 0,
    pods,
    unknownPods,
    used: rest + ofPods,
    left: row.softHeadroom ?? row.headroom,
    isUpperBound: false,
    lineName: lineName(row),
  };
}

export function queueLayout(node: NodeDetail, signal: Signal): QueueLayout | undefined {
  const row = node.signals.find((one) => one.signal === signal);
  if (signal !== 'memory.available') return layOut(row, pressurePods(node, signal));
  const isOff = node.memoryException === 'threshold_off';
  const queue = layOut(row, isOff ? inKernelOrder(node.pods) : node.pods.map(byMemory));
  return (
    queue && {
      ...queue,
      isComplete: queue.unknownPods === 0 && node.complete,
      isUpperBound: node.headroomIsUpperBound,
    }
  );
}

/** Returns the queue at the last scrape before the eviction. */
export function evictionQueue({
  namespace,
  pod,
  lastReading,
  pressure,
  order,
}: PastEviction): QueueLayout | undefined {
  const listed: readonly ListedPod[] = pressure?.order ?? order.map(byMemory);
  const marked = listed.map((one) => ({ ...one, isEvicted: one.namespace === namespace && one.pod === pod }));
  const queue = layOut(lastReading, marked);
  // The answer does not say whether the order has all pods.
  return queue && { ...queue, isComplete: false };
}

/** Returns the queue with the simulated changes, before the first eviction. Only the hard threshold is simulated. */
export function simulatedQueue(node: NodeDetail, result: Simulation): QueueLayout | undefined {
  const measured = queueLayout(node, 'memory.available');
  const row = node.signals.find(({ signal }) => signal === 'memory.available');
  if (measured === undefined || row === undefined) return undefined;
  const [first] = result.evictions;
  const changed = {
    ...row,
    available: first ? first.availableBeforeBytes : result.availableBytes,
    headroom: first ? first.headroomBeforeBytes : result.headroomBytes,
    threshold: result.thresholdBytes,
    softHeadroom: undefined,
  };
  const evicted = result.evictions.map((one) => ({ ...one, isEvicted: true }));
  const queue = layOut(
    changed,
    result.thresholdBytes === 0
      ? inKernelOrder(result.survivors)
      : [...evicted, ...result.survivors].map(byMemory),
  );
  if (queue === undefined) return undefined;
  const added = Math.max(0, queue.rest - measured.rest);
  return { ...queue, rest: queue.rest - added, added, isUpperBound: measured.isUpperBound };
}

const resources: Readonly<Partial<Record<DangerKind, StarvedResource>>> = {
  memory: 'memory',
  disk: 'ephemeral-storage',
  inodes: 'inodes',
  pids: 'pids',
};

/** Undefined if the answer about the node has no order for this kind of danger. */
export function dangerQueue(node: NodeDetail, kind: DangerKind): QueueLayout | undefined {
  const signal = ([node.signal, node.pressureOrder?.signal, 'memory.available'] as const).find(
    (one) => one !== undefined && SIGNALS[one].resource === resources[kind],
  );
  return signal && queueLayout(node, signal);
}

function lineName({ signal, threshold, softHeadroom }: NodeSignal): string {
  if (softHeadroom !== undefined) return 'soft threshold';
  if (threshold !== 0) return 'evictions start';
  return signal === 'memory.available' ? 'OOM kill' : 'nothing left';
}

function pressurePods({ pressureOrder: order }: NodeDetail, signal: Signal): readonly ListedPod[] {
  if (order?.signal !== signal) return [];
  const unknown = { ...rankFields(undefined), group: null, usage: null, request: null };
  return [...order.pods, ...order.unknownPods.map((name) => ({ ...name, ...unknown }))];
}
