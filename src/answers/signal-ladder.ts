/** The pods of a node in eviction order for any signal. */

import { type DiskUse, diskUseOf } from '../advice/disk-use.ts';
import { describePastSignal } from '../advice/past-state.ts';
import { describeSignal } from '../advice/pressure-state.ts';
import { UsageError } from '../foundation/errors.ts';
import { conditionOf } from '../kubelet/conditions.ts';
import type { FilesystemLayout } from '../kubelet/disk-usage.ts';
import { subtract } from '../kubelet/headroom.ts';
import { isPressureSignal, type PressureSignal, SIGNALS, type Signal } from '../kubelet/threshold.ts';
import { type DistantPlace, distanceOf, firstMet, withMargins } from '../ranking/pressure-distances.ts';
import { withLayout } from '../ranking/signal-rows.ts';
import type { Basis, RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { type Ladder, type LadderPod, ladderOf } from './ladder.ts';
import { written } from './schema.ts';
import { nodeSignalOf } from './signals.ts';

/** A pod as in the API, with usage in units other than bytes. */
export interface RankRow extends LadderPod {
  readonly usageInodes?: number | null;
  readonly processes?: number | null;
  /** In the unit of the signal, at least. */
  readonly distance?: number | null;
}

export interface RankedLadder extends Omit<Ladder, 'pods'> {
  /** Only for signals other than memory, like the next three fields. */
  readonly signal?: Signal;
  readonly imageFilesystem?: FilesystemLayout;
  readonly sentence?: string;
  readonly diskUse?: DiskUse | undefined;
  readonly pods: readonly RankRow[];
}

export interface LadderChoice {
  readonly signal: Signal;
  /** Only memory has peaks. */
  readonly basis: Basis;
  readonly layout: 'auto' | FilesystemLayout;
}

const noAmounts = {
  usageBytes: null,
  requestBytes: null,
  overRequestBytes: null,
  distanceBytes: null,
  distanceAtMostBytes: null,
} as const;

const noMemoryFacts = {
  availableBytes: null,
  thresholdBytes: null,
  thresholdSource: null,
  memoryException: null,
  softThreshold: null,
  headroomBytes: null,
  limitedBy: null,
  headroomIsUpperBound: false,
  nodeHeadroomBytes: null,
  podsHeadroomBytes: null,
  pageCacheNote: null,
  orderWarning: null,
} as const;

export function signalLadder(
  ranked: RankedNode,
  { signal, basis, layout }: LadderChoice,
  snapshot: Snapshot,
): RankedLadder {
  const ofMemory = ladderOf(ranked, basis, snapshot);
  if (!isPressureSignal(signal)) return ofMemory;
  const laidOut = layout === 'auto' ? ranked : withLayout(ranked, layout);
  const { node, signals } = laidOut;
  const pods =
    withMargins(laidOut, signal)?.map((place) => rowOf(place, signal)) ??
    ofMemory.pods.map((pod) => ({
      ...pod,
      ...noAmounts,
      rank: null,
      group: null,
      decidedBy: null,
      tied: false,
    }));
  const sentence = (snapshot.isPast ? describePastSignal : describeSignal)(
    laidOut,
    firstMet(laidOut, signal),
  );
  const complete = signals[signal]?.order !== undefined;
  const ladder: RankedLadder = {
    ...ofMemory,
    ...noMemoryFacts,
    complete,
    signal,
    sentence,
    actions: [],
    pods,
  };
  const { resource } = SIGNALS[signal];
  const imageFilesystem = node.pressure?.layout;
  if (resource === 'pids' || imageFilesystem === undefined) return ladder;
  if (resource === 'inodes') return { ...ladder, imageFilesystem };
  const { available, threshold, thresholdSource, headroom } = nodeSignalOf(laidOut, signal);
  return {
    ...ladder,
    imageFilesystem,
    diskUse: diskUseOf(laidOut),
    availableBytes: available ?? null,
    thresholdBytes: threshold ?? null,
    thresholdSource: thresholdSource ?? null,
    headroomBytes: headroom ?? null,
  };
}

/** @throws UsageError if the order needs a layout that is neither given nor detected. */
export function requireLayout({ node }: RankedNode, { signal, layout }: LadderChoice): void {
  const isNeeded = conditionOf(signal) === 'DiskPressure' && node.hasUsageData;
  if (isNeeded && layout === 'auto' && node.pressure !== undefined && node.pressure.layout === undefined) {
    throw new UsageError(
      `the kubelet of ${node.name} does not report the sizes of its filesystems: set --image-filesystem to single, dedicated or split`,
    );
  }
}

function rowOf(placed: DistantPlace, signal: PressureSignal): RankRow {
  const { pod, now, usage, request } = placed;
  const distance = distanceOf(placed);
  const { namespace, name, priority, qosClass } = pod;
  const { rank, group, decidedBy, tied } = now;
  const amounts = {
    'ephemeral-storage': {
      usageBytes: usage,
      requestBytes: request,
      overRequestBytes: subtract(usage, request),
      distanceBytes: distance,
    },
    inodes: { requestBytes: request, usageInodes: usage },
    pids: { processes: usage },
  };
  const place = { rank, namespace, pod: name, group, decidedBy, tied, priority, qosClass };
  return written<RankRow>({ ...place, ...noAmounts, ...amounts[SIGNALS[signal].resource], distance });
}
