/** Finds the smallest changes that keep the chosen pods from being evicted when a node loses memory. */

import type { PodCandidate } from '../cluster/memory-candidates.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { NotFoundError, UsageError } from '../foundation/errors.ts';
import { groupBy } from '../foundation/maps.ts';
import { finishAtOnce } from '../foundation/steps.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { leastFreed, nearestThreshold } from '../kubelet/headroom.ts';
import { compareByPolicy, memoryPolicy } from '../kubelet/rank.ts';
import { exceptionReasons, memoryExceptionOf } from '../ranking/memory-eviction.ts';
import { roundUp } from '../ranking/recommendation.ts';
import {
  type Basis,
  isHistoryKnown,
  type RankedNode,
  type RankedPod,
  type Snapshot,
  type WorkloadSummary,
} from '../ranking/snapshot.ts';
import { higherClasses } from './counterfactuals.ts';
import { coveringRequest } from './covering-request.ts';
import { rankNodeAgain } from './node-order.ts';
import { canSimulate, simulateEvictions } from './simulate.ts';
import { count, enumerate, sentences, windowName } from './wording.ts';

/** A node that has lost memory. */
interface ShortNode {
  readonly node: RankedNode;
  readonly basis: Basis;
  /** Its chosen pods. */
  readonly own: ReadonlySet<RankedPod | undefined>;
  readonly headroomBytes: number;
  /** Memory that is still missing if all other pods are evicted. */
  reservedBytes: number;
  /** Memory that evictions must free. */
  readonly missingBytes: number;
  readonly candidates: readonly PodCandidate[];
  /** Candidates that are not chosen and can be evicted. */
  readonly others: readonly PodCandidate[];
}

interface ChosenPod {
  readonly ranked: RankedPod;
  readonly candidate: PodCandidate;
  readonly on: ShortNode;
}

/** What changes for a workload; empty = nothing. */
interface Change {
  readonly requestBytes?: number;
  readonly priority?: number;
  readonly priorityClass?: string | undefined;
}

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
): Generator<undefined, Protection> {
  const basis: Basis = isHistoryKnown(snapshot.windowCoverageRatio) ? 'peak' : 'now';
  const largestBytes = Math.max(...snapshot.nodes.map(({ node }) => node.capacityBytes ?? 0));
  if (lossBytes !== undefined && lossBytes > largestBytes) {
    throw new UsageError(`no node has ${readableBytes(lossBytes)} of memory to lose`);
  }
  const summaries = new Map(snapshot.workloads.map((summary) => [workloadText(summary.workload), summary]));
  const given = { basis, lossBytes, summaries };
  const { pods, chosen, unprotected } = yield* findChosen(snapshot.nodes, isChosen, given);
  if (pods === 0) throw new NotFoundError('no pod that can be evicted matches the selection');
  const changes = yield* planChanges(chosen, snapshot, summaries);
  const nodes = [...new Set(chosen.map(({ on }) => on))];
  const changeOf = new Map(changes.flatMap(({ own, change }) => own.map(({ ranked }) => [ranked, change])));
  let evictedWithChanges = 0;
  const evictedBefore: RankedPod[] = [];
  const evictedAfter: RankedPod[] = [];
  for (const on of nodes) {
    evictedBefore.push(...evictedFrom(on, new Map(), 0));
    const after = evictedFrom(on, changeOf, on.reservedBytes);
    evictedAfter.push(...after);
    evictedWithChanges += on.reservedBytes === 0 ? after.length : evictedFrom(on, changeOf, 0).length;
    yield;
  }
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
  const evicted = evictedBefore.toSorted((a, b) => b.pod.priority - a.pod.priority);
  const leaking = changes.flatMap(({ summary: { workload, leak } }) => (leak ? workload.name : []));
  const addedBytes = rows.reduce((sum, row) => sum + row.addedBytes, 0);
  const reservations = nodes.flatMap(({ node: { node }, reservedBytes: bytes }) =>
    bytes === 0 ? [] : [{ node: node.name, bytes }],
  );
  const reserved = reservations.map(({ node, bytes }) => `${node} ${readableBytes(bytes)}`);
  const limited = changes.flatMap(({ summary: { workload, limitBytes = Infinity }, change }) =>
    (change.requestBytes ?? 0) > limitBytes ? `${workload.name} ${readableBytes(limitBytes)}` : [],
  );
  return {
    summary: `If a node loses ${loss}, with ${use[basis]}, ${evictedBefore.length} of ${count(pods, 'chosen pod')} would be evicted.`,
    pods,
    evictedBefore: evictedBefore.length,
    evicted: evicted.map(placeOf),
    unprotected: [
      ...unprotected,
      ...evictedAfter.map((one) => named(one, 'it is still evicted in the simulation')),
    ],
    changes: rows,
    addedBytes,
    reservations,
    notes: sentences(
      evicted.length > 0 &&
        `Would be evicted: ${enumerate(evicted.map(({ pod }) => `${pod.namespace}/${pod.name}`))}.`,
      leaking.length > 0 &&
        `Find the memory leak of ${enumerate(leaking)} first: until then, no request is enough for long.`,
      rows.length + reserved.length === 0 && chosen.length > 0 && 'No request or priority needs to change.',
      rows.length > 0 &&
        `Change ${count(rows.length, 'workload')}: then ${evictedWithChanges === 0 ? 'none would be evicted' : `${evictedWithChanges} would still be evicted, but less memory must move`}. Cost: ${readableBytes(addedBytes)} more requested.`,
      limited.length > 0 &&
        `Raise these memory limits first, because a request can't exceed its limit: ${enumerate(limited)}.`,
      reserved.length > 0 &&
        `On ${count(reserved.length, 'node')}, no request or priority is enough, because too little else can be evicted. Move pods that use this much to other nodes: ${enumerate(reserved)}. Then reserve as much for the system (systemReserved of the kubelet), so that no new pods take their place.`,
    ),
  };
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
    reservedBytes: 0,
    missingBytes:
      lossBytes === undefined
        ? Math.ceil(allocatableBytes * lostRatio)
        : Math.min(lossBytes, allocatableBytes) - nearest.bytes,
    candidates,
    others: candidates.filter(({ index, isProtected }) => !isProtected && !own.has(node.pods[index])),
  };
}

/**
 * Finds the cheapest changes: reserves the least memory, then changes the fewest priority classes, then requests the least
 * memory. No chosen pod may be evicted, so what is evicted before one of them doesn't depend on the others: the best changes
 * for each workload are the best for all.
 */
function* planChanges(chosen: readonly ChosenPod[], snapshot: Snapshot, summaries: Summaries) {
  const groups = groupBy(chosen, ({ ranked }) => ownerText(ranked.pod));
  const workloads = [...groups].flatMap(([key, own]) => {
    const summary = summaries.get(key);
    if (summary === undefined) return [];
    return [{ own, summary, possible: possibleChanges(own, snapshot, summary) }];
  });
  for (const { own, possible } of workloads) {
    for (const pod of own) {
      const bytes = roundUp(pod.on.missingBytes - freedBefore(pod, possible.at(-1)));
      pod.on.reservedBytes = Math.max(pod.on.reservedBytes, bytes);
    }
    yield;
  }
  const changes = [];
  for (const { own, summary, possible } of workloads) {
    const change = possible.find((one) =>
      own.every((pod) => freedBefore(pod, one) + pod.on.reservedBytes >= pod.on.missingBytes),
    );
    if (change !== undefined && change !== possible[0]) changes.push({ own, summary, change });
    yield;
  }
  return changes;
}

/**
 * Possible changes of a workload, the cheapest first. A request is raised to cover the peak or not at all, because less would
 * soon be exceeded again. A higher class protects only pods within their request, so it comes with that request.
 */
function possibleChanges(
  own: readonly ChosenPod[],
  snapshot: Snapshot,
  summary: WorkloadSummary,
): readonly Change[] {
  const isCovered = own.every(({ candidate: { usage = 0, request } }) => usage <= request);
  const peakBytes = Math.max(...own.map(({ candidate }) => candidate.usage ?? 0));
  const requestBytes = Math.max(
    coveringRequest(peakBytes, summary, snapshot.requestMargin),
    ...own.map(({ candidate }) => candidate.request),
  );
  const covering = isCovered ? {} : { requestBytes };
  const classes = own.slice(0, 1).flatMap(({ ranked }) => higherClasses(ranked, snapshot));
  return [
    {},
    ...(isCovered ? [] : [covering]),
    ...classes.map(({ priority, priorityClass }) => ({ ...covering, priority, priorityClass })),
  ];
}

/** The least memory that is freed before the kubelet evicts a chosen pod. */
function freedBefore({ candidate, on }: ChosenPod, change: Change = {}): number {
  const { requestBytes: request = candidate.request, priority = candidate.priority } = change;
  const changed = { ...candidate, request, priority };
  return on.others.reduce(
    (sum, other) => (compareByPolicy(other, changed, memoryPolicy) < 0 ? sum + leastFreed(other) : sum),
    0,
  );
}

/** The chosen pods that the simulator evicts from a node. */
function evictedFrom(
  { node, basis, own, headroomBytes, missingBytes }: ShortNode,
  changes: ReadonlyMap<RankedPod, Change>,
  reservedBytes: number,
): readonly RankedPod[] {
  let addedBytes = 0;
  const pods = node.pods.map((ranked) => {
    const { namespace, name: pod, usageBytes: before = 0 } = ranked.pod;
    const { usageBytes } = ranked[basis];
    addedBytes += (usageBytes ?? 0) - before;
    return { namespace, pod, usageBytes, ...changes.get(ranked) };
  });
  const extraPodUsageBytes = headroomBytes + missingBytes - reservedBytes - addedBytes;
  const { evictions } = simulateEvictions(node, { pods, extraPodUsageBytes });
  return evictions.flatMap(({ candidate }) => {
    const ranked = node.pods[candidate.index];
    return ranked !== undefined && own.has(ranked) ? [ranked] : [];
  });
}
