/** The pods of a node in eviction order for any signal. */
import { UsageError } from '../foundation/errors.ts';
import type { FilesystemLayout } from '../kubelet/disk-usage.ts';
import { subtract } from '../kubelet/headroom.ts';
import { isPressureSignal, type PressureSignal, SIGNALS, type Signal } from '../kubelet/threshold.ts';
import type { PressurePlace } from '../ranking/pressure-order.ts';
import { withLayout } from '../ranking/signal-rows.ts';
import type { Basis, RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { type Ladder, type LadderPod, ladderOf } from './ladder.ts';
import { written } from './schema.ts';

/** A pod as in the API, with usage in units other than bytes. */
export interface RankRow extends LadderPod {
  readonly usageInodes?: number | null;
  readonly processes?: number | null;
}

export interface RankedLadder extends Omit<Ladder, 'pods'> {
  /** Only for signals other than memory, like the next field. */
  readonly signal?: Signal;
  readonly imageFilesystem?: FilesystemLayout;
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
} as const;

/** @throws UsageError if the layout is needed, but neither given nor detected. */
export function signalLadder(
  ranked: RankedNode,
  { signal, basis, layout }: LadderChoice,
  snapshot: Snapshot,
): RankedLadder {
  const ofMemory = ladderOf(ranked, basis, snapshot);
  if (!isPressureSignal(signal)) return ofMemory;
  const { node, signals } = layout === 'auto' ? ranked : withLayout(ranked, layout);
  const pods =
    signals[signal]?.order?.map((place) => rowOf(place, signal)) ??
    ofMemory.pods.map((pod) => ({
      ...pod,
      ...noAmounts,
      rank: null,
      group: null,
      decidedBy: null,
      tied: false,
    }));
  const ladder: RankedLadder = { ...ofMemory, ...noMemoryFacts, signal, actions: [], pods };
  const { resource } = SIGNALS[signal];
  if (resource === 'pids' || !node.hasUsageData) return ladder;
  if (node.pressure?.layout === undefined) {
    throw new UsageError(
      `the kubelet of ${node.name} does not report the sizes of its filesystems: set --image-filesystem to single, dedicated or split`,
    );
  }
  const available = node.pressure.observations[signal]?.available ?? null;
  return {
    ...ladder,
    imageFilesystem: node.pressure.layout,
    availableBytes: resource === 'inodes' ? null : available,
  };
}

function rowOf({ pod, now, usage, request }: PressurePlace, signal: PressureSignal): RankRow {
  const { namespace, name, priority, qosClass } = pod;
  const { rank, group, decidedBy, tied } = now;
  const amounts = {
    'ephemeral-storage': {
      usageBytes: usage,
      requestBytes: request,
      overRequestBytes: subtract(usage, request),
    },
    inodes: { requestBytes: request, usageInodes: usage },
    pids: { processes: usage },
  };
  const place = { rank, namespace, pod: name, group, decidedBy, tied, priority, qosClass };
  return written<RankRow>({ ...place, ...noAmounts, ...amounts[SIGNALS[signal].resource] });
}
