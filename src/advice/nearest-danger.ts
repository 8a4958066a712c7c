/** What ends a pod first: an eviction for any signal, a storage limit or a memory limit. Every view leads with it. */
import type { Pod } from '../cluster/pod.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { DISK_AND_PID_SIGNALS } from '../kubelet/threshold.ts';
import { type NodeState, nextPodOf, type RowSignal, rowOf } from '../ranking/signal-row.ts';
import type { FoundPod, RankedNode, RankedPod } from '../ranking/snapshot.ts';
import {
  isDanger,
  type SignalVerdict,
  urgencyOf,
  verdictsByCondition,
  worstSignal,
} from '../ranking/worst-signal.ts';
import { nearestLimitDanger } from './limit-danger.ts';
import { nearStorageLimit } from './own-limits.ts';
import { type SignalUnit, unitOf } from './signal-wording.ts';

const limitCauses = ['storage_limit', 'memory_limit'] as const;
export type LimitCause = (typeof limitCauses)[number];

export const dangerCauses = ['memory.available', ...DISK_AND_PID_SIGNALS, ...limitCauses] as const;
/** The signal for which the kubelet evicts, or the kind of the pod's own limit. */
export type DangerCause = RowSignal | LimitCause;

export interface PodDanger {
  readonly cause: DangerCause;
  /** Of the signal on the pod's node. A limit is `tight`, or `evicting` if the kubelet evicts the pod for it. */
  readonly state: NodeState;
  /** In the order of the signal. Undefined if it is unknown, and for a limit. */
  readonly rank: number | undefined;
  readonly tied: boolean;
  /** How much more can be used, at least, in the unit of the cause; 0 = it can happen now. */
  readonly distance: number | undefined;
}

export interface NodeDanger {
  readonly cause: DangerCause;
  readonly state: NodeState;
  /** The headroom of the signal, negative if its threshold is met; or what is left of the limit. */
  readonly distance: number | undefined;
  /** The pod that is evicted first, or that has the limit. */
  readonly pod: Pod | undefined;
}

export interface PodInDanger {
  readonly ranked: RankedPod;
  readonly danger: PodDanger;
}

/** Undefined for a pod that is never evicted, and is not near a memory limit. */
export type DangerOf = (ranked: RankedPod) => PodDanger | undefined;

export function isLimit(cause: DangerCause): cause is LimitCause {
  return cause === 'storage_limit' || cause === 'memory_limit';
}

export function unitOfCause(cause: DangerCause): SignalUnit {
  return isLimit(cause) ? 'bytes' : unitOf(cause);
}

/** For several pods of one node, use `dangersOn`. */
export function nearestDanger({ ranked, node }: FoundPod): PodDanger | undefined {
  return dangersOn(node)(ranked);
}

/**
 * What can happen now comes first. Otherwise it is the node's worst signal, unless a limit of the pod is closer. If nothing
 * is in danger, it is the eviction for memory. Only signals in danger have their order built.
 */
export function dangersOn(node: RankedNode): DangerOf {
  const evictions = signalsInDanger(node).map((verdict) => evictionsFor(node, verdict));
  const { state, isOff } = rowOf(node, 'memory.available');
  return (ranked) => {
    const limit = nearestLimit({ ranked, node });
    if (isCriticalPod(ranked.pod)) return limit;
    const all = evictions.map((evictionOf) => evictionOf(ranked));
    const eviction = all.find(({ distance }) => distance === 0) ?? all[0];
    if (eviction !== undefined) return limit !== undefined && comesFirst(limit, eviction) ? limit : eviction;
    return limit ?? (isOff ? undefined : memoryEviction(ranked, state));
  };
}

/** The pods whose node has a signal in danger, or that are near a limit. Builds nothing for the other pods. */
export function podsInDanger(node: RankedNode): readonly PodInDanger[] {
  const isAffected = signalsInDanger(node).length > 0;
  const pods = isAffected ? node.pods : node.pods.filter((ranked) => nearestLimit({ ranked, node }));
  if (pods.length === 0) return [];
  const dangerOf = dangersOn(node);
  return pods.flatMap((ranked) => {
    const danger = dangerOf(ranked);
    return danger === undefined ? [] : [{ ranked, danger }];
  });
}

/** The worst signal if it is in danger, then the nearest limit of a pod, then memory. */
export function nodeDanger(node: RankedNode): NodeDanger {
  const { signal, state } = worstSignal(node);
  const [near] = isDanger(state)
    ? []
    : podsInDanger(node).toSorted((a, b) => nearestFirst(a.danger, b.danger));
  if (near !== undefined) {
    const { cause, state, distance } = near.danger;
    return { cause, state, distance, pod: near.ranked.pod };
  }
  const row = rowOf(node, signal);
  return { cause: signal, state, distance: row.headroom, pod: nextPod(node, signal) };
}

/** Dangers before what is fine, then by distance. Inodes and processes have no amount in bytes, so they follow by rank. */
export function nearestFirst(a: PodDanger, b: PodDanger): number {
  return (
    Number(isDanger(b.state)) - Number(isDanger(a.state)) ||
    comparableDistance(a) - comparableDistance(b) ||
    urgencyOf(a.state) - urgencyOf(b.state) ||
    (a.rank ?? 0) - (b.rank ?? 0)
  );
}

/** In bytes. The next pod of a signal in danger counts as 0 if its distance is unknown or in another unit. */
export function comparableDistance({ cause, state, rank, distance }: PodDanger): number {
  if (distance === 0 || (distance !== undefined && unitOfCause(cause) === 'bytes')) return distance;
  return rank === 1 && isDanger(state) ? 0 : Number.MAX_SAFE_INTEGER;
}

function comesFirst(limit: PodDanger, eviction: PodDanger): boolean {
  return limit.state === 'evicting' || comparableDistance(limit) < comparableDistance(eviction);
}

/** Worst first. Without a threshold, a signal evicts nothing. */
function signalsInDanger(node: RankedNode): readonly SignalVerdict[] {
  return verdictsByCondition(node)
    .filter(({ signal, state }) => isDanger(state) && !rowOf(node, signal).isOff)
    .sort((a, b) => urgencyOf(a.state) - urgencyOf(b.state));
}

function evictionsFor(node: RankedNode, { signal, state }: SignalVerdict): (ranked: RankedPod) => PodDanger {
  if (signal === 'memory.available') return (ranked) => memoryEviction(ranked, state);
  const places = new Map(rowOf(node, signal).order?.map((place) => [place.pod, place]));
  return ({ pod }) => {
    const place = places.get(pod);
    const { rank, tied = false } = place?.now ?? {};
    return { cause: signal, state, rank, tied, distance: place?.distance };
  };
}

function memoryEviction({ now, distanceBytes }: RankedPod, state: NodeState): PodDanger {
  return { cause: 'memory.available', state, rank: now.rank, tied: now.tied, distance: distanceBytes };
}

/** Reads the order for memory from the snapshot, instead of building it. */
function nextPod(node: RankedNode, signal: RowSignal): Pod | undefined {
  const row = rowOf(node, signal);
  if (signal !== 'memory.available' || row.isOff) return nextPodOf(row);
  return node.pods.find(({ now }) => now.rank === 1)?.pod;
}

function nearestLimit(found: FoundPod): PodDanger | undefined {
  const storage = storageLimitOf(found.ranked.pod);
  const near = found.node.node.nearMemoryLimits && nearestLimitDanger(found);
  if (near === undefined) return storage;
  const memory = limitDanger('memory_limit', 'tight', near.distanceBytes);
  return storage !== undefined && comesFirst(storage, memory) ? storage : memory;
}

function storageLimitOf(pod: Pod): PodDanger | undefined {
  const limit = nearStorageLimit(pod);
  if (limit?.usedBytes === undefined) return undefined;
  const left = limit.limitBytes - limit.usedBytes;
  return limitDanger('storage_limit', left < 0 ? 'evicting' : 'tight', Math.max(0, left));
}

function limitDanger(cause: LimitCause, state: NodeState, distance: number): PodDanger {
  return { cause, state, rank: undefined, tied: false, distance };
}
