/** Where the pods of a node are in the picture of its queue. */
import type { NodeDetail } from '../../answers/nodes.ts';
import type { NodeSignal } from '../../answers/signals.ts';
import type { DangerKind } from '../../dangers/danger.ts';
import { SIGNALS, type Signal, type StarvedResource } from '../../kubelet/threshold.ts';

export interface QueuedPod {
  readonly namespace: string;
  readonly pod: string;
  readonly rank: number | null;
  readonly isProtected: boolean;
  readonly usage: number;
  /** The part of `usage` above the request. */
  readonly over: number;
}

/** Amounts are in the unit of the signal. */
export interface QueueLayout {
  readonly signal: Signal;
  /** In use, but by none of `pods`. */
  readonly rest: number;
  /** False if pods may be part of `rest`. */
  readonly isComplete: boolean;
  /** From left to right: the last one is evicted first. */
  readonly pods: readonly QueuedPod[];
  /** Pods that have no block, because their usage is unknown. */
  readonly unknownPods: number;
  readonly used: number;
  /** From the last block to the line; negative = passed, null = unknown. */
  readonly left: number | null;
  readonly isUpperBound: boolean;
  /** What happens at the line. */
  readonly lineName: string;
}

type ListedPod = Omit<QueuedPod, 'usage'> & { readonly usage: number | null };

/** Undefined if the node's own usage is unknown. */
export function queueLayout(node: NodeDetail, signal: Signal): QueueLayout | undefined {
  const row = node.signals.find((one) => one.signal === signal);
  if (row === undefined || row.capacity === null || row.available === null) return undefined;
  const isMemory = signal === 'memory.available';
  const listed = isMemory ? memoryPods(node) : pressurePods(node, signal);
  const pods = listed.flatMap(({ usage, ...pod }) => (usage === null ? [] : [{ ...pod, usage }])).reverse();
  const ofPods = pods.reduce((sum, { usage }) => sum + usage, 0);
  // Node and pods are measured at slightly different times, so the difference may be negative.
  const rest = Math.max(0, row.capacity - row.available - ofPods);
  const unknownPods = listed.length - pods.length;
  return {
    signal,
    rest,
    isComplete: unknownPods === 0 && (isMemory ? node.complete : listed.length > 0),
    pods,
    unknownPods,
    used: rest + ofPods,
    left: row.softHeadroom ?? row.headroom,
    isUpperBound: isMemory && node.headroomIsUpperBound,
    lineName: lineName(row),
  };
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

function lineName({ threshold, softHeadroom }: NodeSignal): string {
  if (softHeadroom !== undefined) return 'soft threshold';
  return threshold === 0 ? 'nothing left' : 'evictions start';
}

function memoryPods({ pods }: NodeDetail): readonly ListedPod[] {
  return pods.map(({ namespace, pod, rank, group, usageBytes, overRequestBytes }) => ({
    ...{ namespace, pod, rank, isProtected: group === 'protected' },
    usage: usageBytes,
    over: Math.max(0, overRequestBytes ?? 0),
  }));
}

function pressurePods({ pressureOrder: order }: NodeDetail, signal: Signal): readonly ListedPod[] {
  if (order?.signal !== signal) return [];
  return [
    ...order.pods.map(({ namespace, pod, rank, group, usage, request }) => ({
      ...{ namespace, pod, rank, isProtected: group === 'protected', usage },
      over: group === 'exceeds_request' ? Math.max(0, (usage ?? 0) - request) : 0,
    })),
    ...order.unknownPods.map((name) => ({ ...name, rank: null, isProtected: false, usage: null, over: 0 })),
  ];
}
