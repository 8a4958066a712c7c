/**
 * Finds the smallest changes that keep the chosen pods from being evicted when a node loses memory.
 *
 * `protect` assumes that all pods are at their peak at once, and that pods younger than a day reach the peak of those they
 * replaced. It raises a request to the recommended amount, or only to the current limit if that covers the peak. A leaking
 * workload gets no higher priority class, and a higher request only if it has a limit.
 */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { finishAtOnce, type Steps } from '../../../base/foundation/steps.ts';
import { count, enumerate, requestText, sentences } from '../../../base/foundation/words.ts';
import type { Pod, WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import { importantFirst } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Basis, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { arePeaksKnown } from '../../../rank/ranking/window-coverage.ts';
import { groupPods } from '../../../rank/ranking/workload-pods.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { fits } from '../remedies/counterfactuals.ts';
import { coveringRequest, highestUsage } from '../remedies/covering-request.ts';
import { type FailedCheck, failedCheck, failedChecks } from '../remedies/proposals.ts';
import { preemptionEffect } from '../remedies/side-effects.ts';
import { peakName } from '../words/peak-name.ts';
import { findChosen, type PodPlace, placeOf, type UnprotectedPod } from './chosen-pods.ts';
import { lossText, type ShortNode, shortageOf } from './short-node.ts';
import { insteadText, noRoomText, type PodChanges, podNames, tryChanges } from './trial.ts';
import {
  type ChosenPod,
  changesByPod,
  chooseChanges,
  chosenEvicted,
  memoryToMove,
  type PlannedChange,
} from './workload-changes.ts';

interface WorkloadChange extends WorkloadKey {
  readonly replicas: number;
  readonly requestBytes: number | undefined;
  /** The new request, or undefined if it doesn't change. */
  readonly newRequestBytes: number | undefined;
  /** The new priority class, or undefined if it doesn't change. */
  readonly newPriorityClass: string | undefined;
  /** The memory added for all replicas together. */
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
 * Planning takes seconds on a large cluster.
 * @param lossBytes memory that each node loses, one at a time.
 * @throws NotFoundError if no pod is chosen, UsageError if no node is as large as the loss
 */
export function* planInSteps(
  snapshot: Snapshot,
  isChosen: (pod: Pod) => boolean,
  lossBytes?: number,
): Steps<Protection> {
  const basis: Basis = arePeaksKnown(snapshot) ? 'peak' : 'now';
  const largestBytes = Math.max(...snapshot.nodes.map(({ node }) => node.capacityBytes ?? 0));
  if (lossBytes !== undefined && lossBytes > largestBytes) {
    throw new UsageError(`no node has ${readableBytes(lossBytes)} of memory to lose`);
  }
  const summaries = new Map(
    snapshot.workloads.map((summary) => [workloadKeyText(summary.workload), summary]),
  );
  const given = { basis, lossBytes, summaries };
  const { pods, chosen, unprotected, withoutStats, unknown } = yield* findChosen(
    snapshot.nodes,
    isChosen,
    given,
  );
  if (pods === 0) throw new NotFoundError('no pod that can be evicted matches the selection');
  const changes = yield* chooseChanges(chosen, snapshot, summaries);
  const { before, after, instead, afterMoving, reservations } = yield* outcomeOf(chosen, changes);
  const use = {
    peak: `every pod at its ${peakName(snapshot.windowSeconds, snapshot.workloads)}`,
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
  const evictedAfter = after.length + withoutStats.length;
  const none = unknown === 0 ? 'none' : 'none of the simulated pods';
  const evicted = [...withoutStats, ...before].toSorted((a, b) => importantFirst(a.pod, b.pod));
  const atRisk = new Set(
    [...before, ...changes.flatMap(({ chosenPods }) => chosenPods.map(({ ranked }) => ranked))].map(
      ({ pod }) => ownerKeyText(pod),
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
  // A higher priority is never tried for a leak, so it is unknown whether one would be enough.
  const cause =
    leaking.length > 0
      ? 'chosen pods are still evicted'
      : 'no request or priority is enough, because too little else can be evicted';
  return {
    summary: `If a node loses ${lossText(lossBytes)}, with ${use[basis]}, ${evicted.length} of ${count(pods, 'chosen pod')} would be evicted${unknown === 0 ? '' : `, and ${unknown} can't be simulated`}.`,
    pods,
    evictedBefore: evicted.length,
    evicted: evicted.map(placeOf),
    evictedAfter,
    evictedInstead: instead.map(placeOf),
    unprotected: [
      ...unprotected,
      ...afterMoving.map((ranked) => ({
        ...placeOf(ranked),
        reason: 'it is still evicted in the simulation',
      })),
    ],
    changes: rows,
    addedBytes,
    reservations,
    notes: sentences(
      evicted.length > 0 && `Would be evicted: ${podNames(evicted)}.`,
      leaking.length > 0 &&
        `First find out why the memory of ${enumerate(leaking)} keeps growing. Such a workload gets no higher priority, which would evict healthy pods, and a higher request only if a limit stops its growth.`,
      ...withheldRequests(after, summaries, snapshot),
      rows.length + reserved.length === 0 &&
        chosen.length > 0 &&
        `No request or priority ${unprotected.length > 0 ? 'of the other pods ' : ''}needs to change.`,
      rows.length > 0 &&
        `Change ${count(rows.length, 'workload')}: then ${evictedAfter === 0 ? `${none} would be evicted` : `${evictedAfter} would be evicted instead of ${evicted.length}`}. Cost: ${readableBytes(addedBytes)} more requested.`,
      insteadText(instead),
      rows.some(({ newPriorityClass }) => newPriorityClass !== undefined) && preemptionEffect,
      ...differencesFromReview(changes),
      lackOfRoom(changes),
      rows.length === 0 &&
        before.length > 0 &&
        'No change is advised: the requests and priority classes that were tried do not help.',
      limited.length > 0 &&
        `Raise these memory limits first, because a request can't exceed its limit: ${enumerate(limited)}.`,
      reserved.length > 0 &&
        `On ${count(reserved.length, 'node')}, ${cause}. Move pods that use this much off these nodes: ${enumerate(reserved)}. Then reserve as much for the system (systemReserved of the kubelet), so that no new pods take their place.`,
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
  for (const pod of chosen) byNode.getOrInsertComputed(pod.on, () => []).push(pod);
  for (const [on, chosenOnNode] of byNode) {
    const bytes = memoryToMove(chosenOnNode, changes);
    const evictedOn = (node: ShortNode, given: PodChanges): readonly RankedPod[] =>
      chosenEvicted(node, given).filter((one) => chosenOnNode.some(({ ranked }) => ranked === one));
    outcome.before.push(...evictedOn(on, new Map()));
    outcome.after.push(...evictedOn(on, changes));
    if (chosenOnNode.some(({ ranked }) => changes.has(ranked))) {
      outcome.instead.push(...tryChanges(on.node, [shortageOf(on)], changes).evictedInstead);
    }
    if (bytes > 0) {
      outcome.reservations.push({ node: on.node.node.name, bytes });
      outcome.afterMoving.push(...evictedOn({ ...on, missingBytes: on.missingBytes - bytes }, changes));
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

/** One sentence per reason, naming the workloads for which a check in explain/sizing/gate.ts blocks a higher request. */
function withheldRequests(
  evicted: readonly RankedPod[],
  summaries: ReadonlyMap<string, WorkloadSummary>,
  { nodes, requestMargin }: Snapshot,
): readonly string[] {
  const exceeding = evicted.filter((ranked) => highestUsage(ranked) > (ranked.pod.requestBytes ?? Infinity));
  if (exceeding.length === 0) return [];
  const podsOf = groupPods(nodes);
  const withheld = new Map<FailedCheck, string[]>();
  for (const [key, ranked] of new Map(
    exceeding.map((candidate) => [ownerKeyText(candidate.pod), candidate]),
  )) {
    const workload = { summary: summaries.get(key), replicas: podsOf.get(key) ?? [] };
    const failed = failedCheck(
      workload.summary,
      coveringRequest(highestUsage(ranked), workload, requestMargin),
    );
    if (failed !== undefined) withheld.getOrInsertComputed(failed, () => []).push(ranked.pod.workload.name);
  }
  return [...withheld].map(
    ([failed, names]) => `No request for ${enumerate(names)}: ${failedChecks[failed]}.`,
  );
}

function lackOfRoom(changes: readonly PlannedChange[]): string | undefined {
  const names = changes.flatMap(({ summary, chosenPods, change: { requestBytes } }) =>
    requestBytes !== undefined &&
    chosenPods.some(({ ranked, on }) => fits(ranked, on.node, requestBytes) === false)
      ? summary.workload.name
      : [],
  );
  if (names.length === 0) return undefined;
  return noRoomText(`some pods of ${enumerate(names)}`);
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
      `Check the HorizontalPodAutoscaler of ${enumerate(scaled)}: if it scales on memory, a higher request can mean fewer pods.`,
    lower.length > 0 &&
      `The review recommends less, which is below the peak or the current request of some pod: ${enumerate(lower)}.`,
  );
}
