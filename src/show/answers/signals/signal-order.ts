/** The pods of a node in eviction order, for any signal. */

import { UsageError } from '../../../base/foundation/errors.ts';
import { type Sealed, seal } from '../../../base/foundation/sealed.ts';
import { conditionOf } from '../../../base/kubelet/conditions.ts';
import type { FilesystemLayout } from '../../../base/kubelet/disk-usage.ts';
import { subtract } from '../../../base/kubelet/headroom.ts';
import { rankFields } from '../../../base/kubelet/place.ts';
import {
  type DiskOrPidSignal,
  isDiskOrPidSignal,
  SIGNALS,
  type Signal,
} from '../../../base/kubelet/threshold.ts';
import { type DiskUse, diskUseOf } from '../../../explain/advice/causes/disk-use.ts';
import { describePastSignal } from '../../../explain/advice/nodes/past-state.ts';
import { describeSignal } from '../../../explain/advice/nodes/signal-sentences.ts';
import { nodeActions, signalActions } from '../../../explain/advice/planner/actions.ts';
import type { Basis, RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { unranked } from '../../../rank/ranking/signal-order.ts';
import { type PodInOrder, type RowSignal, rowOf } from '../../../rank/ranking/signal-row.ts';
import { withLayout } from '../../../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { firstMet, isDanger, verdictsByCondition } from '../../../rank/ranking/worst-signal.ts';
import { clusterField, written } from '../schema.ts';
import { type MemoryOrder, memoryOrderOf, type OrderedPod } from './memory-order.ts';
import { type SignalName, signalChoice, signalNamed } from './signal-choice.ts';

/** A pod as in the API, with usage in units other than bytes. */
export interface RankRow extends OrderedPod {
  readonly usageInodes?: number | null;
  readonly processes?: number | null;
  /** A lower bound on how much more can be used before the pod is evicted, in the unit of the signal. */
  readonly distance?: Sealed | null;
  /** Only for memory. */
  readonly kernelRank?: number | null;
}

export interface SignalOrder extends Omit<MemoryOrder, 'pods'> {
  /** In the unit of the signal. */
  readonly signalHeadroom: number | null;
  /** Only for signals other than memory, like the next three fields. */
  readonly signal?: Signal;
  readonly imageFilesystem?: FilesystemLayout;
  readonly sentence?: string;
  readonly diskUse?: DiskUse | undefined;
  readonly pods: readonly RankRow[];
}

interface OrderChoice {
  /** If it is undefined, the orders are those for memory and for every other signal in danger. */
  readonly signal: SignalName | undefined;
  /** Only memory has peaks. */
  readonly basis: Basis;
  readonly layout: 'auto' | FilesystemLayout;
}

interface NodeOrders {
  readonly chosen: SignalOrder;
  /** Other signals in danger, unless one was chosen. */
  readonly others: readonly SignalOrder[];
  /** The commands that help with the signals of `chosen` and `others`. */
  readonly actions: Readonly<SignalOrder['actions']>;
}

export function nodeOrders(detected: RankedNode, choice: OrderChoice, snapshot: Snapshot): NodeOrders {
  const { signal: name, basis, layout } = choice;
  const ranked = layout === 'auto' ? detected : withLayout(detected, layout);
  const orderFor = (signal: RowSignal): SignalOrder => ({
    ...(isDiskOrPidSignal(signal)
      ? diskOrPidOrder(ranked, signal, snapshot)
      : memoryOrderOf(ranked, basis, snapshot)),
    signalHeadroom: rowOf(ranked, signal).headroom ?? null,
  });
  const chosen = orderFor(shownSignal(ranked, name ?? 'memory'));
  if (name !== undefined) return { chosen, others: [], actions: chosen.actions };
  const others = verdictsByCondition(detected)
    .filter(({ signal, state }) => isDiskOrPidSignal(signal) && isDanger(state))
    .map(({ signal }) => orderFor(signal));
  return { chosen, others, actions: nodeActions(ranked, snapshot) };
}

/**
 * `disk` and `inodes` mean nodefs here. If another filesystem is in danger, that one is shown instead, as
 * in every other answer.
 */
function shownSignal(ranked: RankedNode, name: SignalName): RowSignal {
  const nearest = signalChoice(name)(ranked);
  const named = signalNamed(name);
  return isDiskOrPidSignal(named) && !isDanger(rowOf(ranked, nearest).state) ? named : nearest;
}

/** Every order has these fields, although only memory has values for them. */
const memoryOnlyFields = {
  orderWarning: null,
  limitedBy: null,
  headroomIsUpperBound: false,
  nodeHeadroomBytes: null,
  podsHeadroomBytes: null,
  softThreshold: null,
  memoryException: null,
  pageCacheNote: null,
  kernelNote: null,
} as const;

function diskOrPidOrder(
  ranked: RankedNode,
  signal: DiskOrPidSignal,
  snapshot: Snapshot,
): Omit<SignalOrder, 'signalHeadroom'> {
  const { node } = ranked;
  const row = rowOf(ranked, signal);
  const { order } = row;
  const { resource } = SIGNALS[signal];
  const imageFilesystem = resource === 'pids' ? undefined : node.diskAndPids?.layout;
  const inBytes = resource === 'ephemeral-storage' && imageFilesystem !== undefined ? row : undefined;
  const limiting = firstMet(ranked, signal);
  return {
    ...clusterField(node.cluster),
    node: node.name,
    complete: order !== undefined,
    availableBytes: inBytes?.available ?? null,
    thresholdBytes: inBytes?.threshold ?? null,
    headroomBytes: inBytes?.headroom ?? null,
    thresholdSource: inBytes?.thresholdSource ?? null,
    ...memoryOnlyFields,
    actions: [...signalActions(ranked, [limiting], snapshot)],
    pods: (order ?? ranked.pods.map(({ pod }) => unranked(pod))).map((place) => rankRowOf(place, signal)),
    signal,
    sentence: (snapshot.isPast ? describePastSignal : describeSignal)(ranked, limiting),
    ...(imageFilesystem && { imageFilesystem }),
    ...(inBytes && { diskUse: diskUseOf(ranked) }),
  };
}

/** @throws UsageError if the order needs a layout that is neither given nor detected. */
export function requireLayout({ node }: RankedNode, { signal, layout }: OrderChoice): void {
  const isNeeded = conditionOf(signalNamed(signal)) === 'DiskPressure' && node.hasUsageData;
  if (
    isNeeded &&
    layout === 'auto' &&
    node.diskAndPids !== undefined &&
    node.diskAndPids.layout === undefined
  ) {
    throw new UsageError(
      `the kubelet of ${node.name} does not report the sizes of its filesystems: set --image-filesystem to single, dedicated or split`,
    );
  }
}

function rankRowOf({ pod, now, usage, request, distance }: PodInOrder, signal: DiskOrPidSignal): RankRow {
  const { resource } = SIGNALS[signal];
  const isBytes = resource === 'ephemeral-storage';
  return written<RankRow>({
    ...rankFields(now.rank),
    namespace: pod.namespace,
    pod: pod.name,
    group: now.group,
    decidedBy: now.decidedBy,
    tied: now.tied,
    priority: pod.priority,
    qosClass: pod.qosClass,
    usageBytes: isBytes ? usage : undefined,
    requestBytes: resource === 'pids' ? undefined : request,
    overRequestBytes: isBytes ? subtract(usage, request) : undefined,
    distanceBytes: isBytes ? seal(distance) : undefined,
    distanceAtMostBytes: undefined,
    ...(resource === 'inodes' && { usageInodes: usage }),
    ...(resource === 'pids' && { processes: usage }),
    distance: seal(distance),
  });
}
