/** Finds the smallest changes that keep the chosen pods from being evicted when a node loses memory. */

import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { NotFoundError, UsageError } from '../foundation/errors.ts';
import { valueAt } from '../foundation/maps.ts';
import { finishAtOnce, type Steps } from '../foundation/steps.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { nearestThreshold } from '../kubelet/headroom.ts';
import { exceptionReasons, memoryExceptionOf } from '../ranking/memory-eviction.ts';
import {
  type Basis,
  isHistoryKnown,
  type RankedNode,
  type RankedPod,
  type Snapshot,
  type WorkloadSummary,
} from '../ranking/snapshot.ts';
import { rankNodeAgain } from './node-order.ts';
import { insteadText, podNames, tryChanges } from './planner/trial.ts';
import {
  type ChosenPod,
  changesByPod,
  chooseChanges,
  chosenEvicted,
  memoryToMove,
  type PlannedChange,
  type ShortNode,
  shortageOf,
} from './planner/workload-changes.ts';
import { canSimulate } from './simulate.ts';
import { count, enumerate, requestText, sentences, windowName } from './wording.ts';

/** By default, a node loses its headroom and this share of its allocatable memory. */
const lostRatio = 0.2;

export interface PodPlace extends Pick<Pod, 'cluster' | 'node' | 'namespace'> {
  readonly pod: string;
}

export interface UnprotectedPod extends PodPlace {
  readonly reason: string;
}

export interface WorkloadChange extends WorkloadKey {
  readonly replicas: number;
  readonly requestBytes: number | undefined;
  /** Undefined = unchanged. */
  readonly newRequestBytes: number | undefined;
  /** Undefined = unchanged. */
  readonly newPriorityClass: string | undefined;
  /** For all replicas together. */
  readonly addedBytes: number;
}

export interface Protection {
  readonly summary: string;
  /** Number of chosen pods that can be evicted. */
  readonly pods: number;
  readonly evictedBefore: number;
  /** Chosen pods that are evicted without the changes, highest priority first. */
  readonly evicted: PodPlace[];
  /** Number of chosen pods that are evicted with the changes, if no pods move. */
  readonly evictedAfter: number;
  /** Pods that are evicted only with the changes. */
  readonly evictedInstead: PodPlace[];
  readonly unprotected: UnprotectedPod[];
  readonly changes: WorkloadChange[];
  readonly addedBytes: number;
  /** Memory to move away from nodes on which no request or priority is enough. */
  readonly reservations: { readonly node: string; readonly bytes: number }[];
  readonly notes: string[];
}

export function planProtection(...given: Parameters<typeof planInSteps>): Protection {
  return finishAtOnce(planInSteps(...given));
}

/**
 * A large cluster takes seconds.
 * @param lossBytes memory that each node loses, one at a time.
 * @throws NotFoundError if no pod is chosen, UsageError if no node is as large as the loss
 */
export function* planInSteps(
  snapshot: Snapshot,
  isChosen: (pod: Pod) => boolean,
  lossBytes?: number,
): Steps<Protection> {
  const basis: Basis = isHistoryKnown(snapshot.windowCoverageRatio) ? 'peak' : 'now';
  const largestBytes = Math.max(...snapshot.nodes.map(({ node }) => node.capacityBytes ?? 0));
  if (lossBytes !== undefined && lossBytes > largestBytes) {
    throw new UsageError(`no node has ${readableBytes(lossBytes)} of memory to lose`);
  }
  const summaries = new Map(snapshot.workloads.map((summary) => [workloadText(summary.workload), summary]));
  const given = { basis, lossBytes, summaries };
  const { pods, chosen, unprotected } = yield* findChosen(snapshot.nodes, isChosen, given);
  if (pods === 0) throw new NotFoundError('no pod that can be evicted matches the selection');
  const changes = yield* chooseChanges(chosen, snapshot, summaries);
  const { before, after, instead, afterMoving, reservations } = yield* outcomeOf(chosen, changes);
  const loss =
    lossBytes === undefined
      ? `its headroom and ${100 * lostRatio}% of its allocatable memory`
      : readableBytes(lossBytes);
  const use = {
    peak: `every pod at its ${windowName(snapshot.windowSeconds)} peak`,
    now: 'current use because there is no history',
  };
  const rows = changes.map(({ summary, change }) => {
    const { workload, replicas, requestBytes = 0 } = summary;
    return {
      ...workload,
      replicas,
      requestBytes: summary.requestBytes,
      newRequestBytes: change.requestBytes,
      newPriorityClass: change.priorityClass,
      addedBytes: Math.max(0, (change.requestBytes ?? 0) - requestBytes) * replicas,
    };
  });
  const evicted = before.toSorted((a, b) => b.pod.priority - a.pod.priority);
  const atRisk = new Set(
    [...before, ...changes.flatMap(({ own }) => own.map(({ ranked }) => ranked))].map(({ pod }) =>
      ownerText(pod),
    ),
  );
  const leaking = [...summaries].flatMap(([key, { workload, leak }]) =>
    leak && atRisk.has(key) ? workload.name : [],
  );
  const addedBytes = rows.reduce((sum, row) => sum + row.addedBytes, 0);
  const reserved = reservations.map(({ node, bytes }) => `${node} ${readableBytes(bytes)}`);
  const limited = changes.flatMap(({ summary: { workload, limitBytes = Infinity }, change }) =>
    (change.requestBytes ?? 0) > limitBytes ? `${workload.name} ${readableBytes(limitBytes)}` : [],
  );
  return {
    summary: `If a node loses ${loss}, with ${use[basis]}, ${before.length} of ${count(pods, 'chosen pod')} would be evicted.`,
    pods,
    evictedBefore: before.length,
    evicted: evicted.map(placeOf),
    evictedAfter: after.length,
    evictedInstead: instead.map(placeOf),
    unprotected: [
      ...unprotected,
      ...afterMoving.map((one) => named(one, 'it is still evicted in the simulation')),
    ],
    changes: rows,
    addedBytes,
    reservations,
    notes: sentences(
      evicted.length > 0 && `Would be evicted: ${podNames(evicted)}.`,
      leaking.length > 0 &&
        `Find the memory leak of ${enumerate(leaking)} first. A leak gets no higher priority, which would evict healthy pods, and a higher request only if a limit stops its growth.`,
      rows.length + reserved.length === 0 && chosen.length > 0 && 'No request or priority needs to change.',
      rows.length > 0 &&
        `Change ${count(rows.length, 'workload')}: then ${after.length === 0 ? 'none would be evicted' : `${after.length} would be evicted instead of ${before.length}`}. Cost: ${readableBytes(addedBytes)} more requested.`,
      insteadText(instead),
      ...differencesFromReview(changes),
      rows.length === 0 &&
        before.length > 0 &&
        'No change is advised: the requests and priority classes that were tried do not help.',
      limited.length > 0 &&
        `Raise these memory limits first, because a request can't exceed its limit: ${enumerate(limited)}.`,
      reserved.length > 0 &&
        `On ${count(reserved.length, 'node')}, no request or priority is enough, because too little else can be evicted. Move pods that use this much to other nodes: ${enumerate(reserved)}. Then reserve as much for the system (systemReserved of the kubelet), so that no new pods take their place.`,
      after.length > 0 &&
        isMostlyChosen(chosen) &&
        'Most pods on their nodes are chosen, and a request or priority only changes which pod is evicted. Choose fewer pods, or add nodes.',
    ),
  };
}

interface Outcome extends Pick<Protection, 'reservations'> {
  /** Chosen pods that are evicted: without the changes, with them, and with the reservations as well. */
  readonly before: RankedPod[];
  readonly after: RankedPod[];
  readonly afterMoving: RankedPod[];
  readonly instead: RankedPod[];
}

function* outcomeOf(chosen: readonly ChosenPod[], planned: readonly PlannedChange[]): Steps<Outcome> {
  const changes = changesByPod(planned);
  const outcome: Outcome = { before: [], after: [], afterMoving: [], instead: [], reservations: [] };
  const byNode = new Map<ShortNode, ChosenPod[]>();
  for (const pod of chosen) valueAt(byNode, pod.on, () => []).push(pod);
  for (const [on, own] of byNode) {
    const bytes = memoryToMove(own, changes);
    outcome.before.push(...chosenEvicted(on, new Map()));
    outcome.after.push(...chosenEvicted(on, changes));
    if (own.some(({ ranked }) => changes.has(ranked))) {
      outcome.instead.push(...tryChanges(on.node, [shortageOf(on)], changes).evictedInstead);
    }
    if (bytes > 0) {
      outcome.reservations.push({ node: on.node.node.name, bytes });
      outcome.afterMoving.push(...chosenEvicted({ ...on, missingBytes: on.missingBytes - bytes }, changes));
    }
    yield;
  }
  return outcome;
}

function isMostlyChosen(chosen: readonly ChosenPod[]): boolean {
  const nodes = [...new Set(chosen.map(({ on }) => on))];
  return (
    chosen.length >
    Math.max(
      1,
      nodes.reduce((sum, { others }) => sum + others.length, 0),
    )
  );
}

/** Explains each request that `review` doesn't recommend. */
function differencesFromReview(changes: readonly PlannedChange[]): readonly string[] {
  const raised = changes.filter(({ change }) => change.requestBytes !== undefined);
  const scaled = raised.flatMap(({ summary }) => (summary.hasMemoryAutoscaler ? summary.workload.name : []));
  const lower = raised.flatMap(({ summary: { workload, recommendedRequestBytes: bytes }, change }) =>
    bytes === undefined || bytes >= (change.requestBytes ?? 0)
      ? []
      : `${workload.name} ${requestText(bytes)}`,
  );
  const capped = raised.flatMap(({ summary: { workload, limitBytes, recommendedRequestBytes }, change }) =>
    change.requestBytes === limitBytes && recommendedRequestBytes !== limitBytes ? workload.name : [],
  );
  return sentences(
    capped.length > 0 &&
      `The new request of ${enumerate(capped)} stops at the memory limit, without the full margin.`,
    scaled.length > 0 &&
      `Adjust the HorizontalPodAutoscaler of ${enumerate(scaled)}: it scales on memory, so a higher request can mean fewer pods.`,
    lower.length > 0 &&
      `The review recommends less, which is below the peak or the current request of some pod: ${enumerate(lower)}.`,
  );
}

function placeOf({ pod: { cluster, node, namespace, name: pod } }: RankedPod): PodPlace {
  return { cluster, node, namespace, pod };
}

const named = (ranked: RankedPod, reason: string): UnprotectedPod => ({ ...placeOf(ranked), reason });

type Summaries = ReadonlyMap<string, WorkloadSummary>;

/** Chosen pods that have run for less than a day, and replaced others, may still reach the peak of those. */
function withPastPeaks(node: RankedNode, isChosen: (pod: Pod) => boolean, summaries: Summaries): RankedNode {
  const pods = node.pods.map((ranked) => {
    if (!isChosen(ranked.pod)) return ranked;
    const { peakBytes = 0, hourly } = summaries.get(ownerText(ranked.pod)) ?? {};
    if ((ranked.observedHours ?? 0) >= Math.min(24, hourly?.observedHours ?? 0)) return ranked;
    const { usageBytes = Number.POSITIVE_INFINITY } = ranked.peak;
    return usageBytes >= peakBytes ? ranked : { ...ranked, peak: { ...ranked.peak, usageBytes: peakBytes } };
  });
  return { ...node, pods };
}

/** Splits the chosen pods into those that can be protected and those that can't. */
function* findChosen(
  nodes: readonly RankedNode[],
  isChosen: (pod: Pod) => boolean,
  given: Parameters<typeof takeMemory>[2] & { readonly summaries: Summaries },
) {
  const chosen: ChosenPod[] = [];
  const unprotected: UnprotectedPod[] = [];
  let pods = 0;
  for (const found of nodes) {
    const node = withPastPeaks(found, isChosen, given.summaries);
    const own = node.pods.filter(({ pod }) => isChosen(pod) && !isCriticalPod(pod));
    pods += own.length;
    const on = own.length === 0 ? undefined : takeMemory(node, new Set(own), given);
    for (const ranked of own) {
      const candidate = on?.candidates.find(({ index }) => node.pods[index] === ranked);
      if (on === undefined) unprotected.push(named(ranked, whyNotSimulated(node)));
      else if (candidate === undefined) unprotected.push(named(ranked, 'its memory request is unknown'));
      else if (candidate.usage === undefined)
        unprotected.push(named(ranked, 'none of its containers runs, so it is evicted first'));
      else chosen.push({ ranked, candidate, on });
    }
    yield;
  }
  return { pods, chosen, unprotected };
}

function whyNotSimulated(node: RankedNode): string {
  const exception = memoryExceptionOf(node);
  if (exception !== undefined) return exceptionReasons[exception];
  return node.thresholdBytes === 0
    ? 'its node has only a soft memory threshold, which is not simulated'
    : 'memory data of its node is missing';
}

/** Undefined if memory data of the node is missing, or it has no hard threshold. */
function takeMemory(
  node: RankedNode,
  own: ReadonlySet<RankedPod | undefined>,
  { basis, lossBytes }: { readonly basis: Basis; readonly lossBytes: number | undefined },
): ShortNode | undefined {
  const { allocatableBytes = node.node.capacityBytes } = node.node;
  const nearest = nearestThreshold(node.headroom);
  if (!canSimulate(node) || nearest === undefined || allocatableBytes === undefined) return undefined;
  if (node.thresholdBytes === 0) return undefined;
  const candidates = rankNodeAgain(node, basis).map(({ candidate }) => candidate);
  return {
    node,
    basis,
    own,
    headroomBytes: nearest.bytes,
    missingBytes:
      lossBytes === undefined
        ? Math.ceil(allocatableBytes * lostRatio)
        : Math.min(lossBytes, allocatableBytes) - nearest.bytes,
    candidates,
    others: candidates.filter(({ index, isProtected }) => !isProtected && !own.has(node.pods[index])),
  };
}
