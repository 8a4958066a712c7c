/** Chooses changes for many workloads at once, and keeps only those that save pods in the simulator. */

import type { Steps } from '../../../base/foundation/steps.ts';
import { leastFreed } from '../../../base/kubelet/headroom.ts';
import { compareByPolicy, memoryPolicy } from '../../../base/kubelet/rank.ts';
import { atLatest } from '../../../base/kubelet/unknown-priority.ts';
import type { PodCandidate } from '../../../rank/cluster/pods/memory-candidates.ts';
import { importantFirst } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { groupPods } from '../../../rank/ranking/workload-pods.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { roundUp } from '../../sizing/memory-amount.ts';
import { coveringRequest } from '../remedies/covering-request.ts';
import { type Change, proposeChanges } from '../remedies/proposals.ts';
import { type ShortNode, shortageOf } from './short-node.ts';
import { evictedBy, type PodChanges } from './trial.ts';

export interface ChosenPod {
  readonly ranked: RankedPod;
  readonly candidate: PodCandidate;
  readonly on: ShortNode;
}

export interface PlannedChange {
  readonly chosenPods: readonly ChosenPod[];
  readonly summary: WorkloadSummary;
  readonly change: Change;
}

/**
 * For each workload, the cheapest change that makes the most of its pods safe. A pod is safe if pods that are not chosen
 * free enough before its turn. That doesn't depend on other changes, so if all pods can be safe, no plan is cheaper.
 */
export function* chooseChanges(
  chosen: readonly ChosenPod[],
  snapshot: Snapshot,
  summaries: ReadonlyMap<string, WorkloadSummary>,
): Steps<readonly PlannedChange[]> {
  const podsOf = groupPods(snapshot.nodes);
  const planned: PlannedChange[] = [];
  for (const [key, chosenPods] of Map.groupBy(chosen, ({ ranked }) => ownerKeyText(ranked.pod))) {
    const summary = summaries.get(key);
    if (summary === undefined) continue;
    const isCovered = chosenPods.every(({ candidate: { usage = 0, request } }) => usage <= request);
    const peakBytes = chosenPods.reduce((most, { candidate }) => Math.max(most, candidate.usage ?? 0), 0);
    const requestBytes = isCovered
      ? undefined
      : coveringRequest(peakBytes, { summary, replicas: podsOf.get(key) ?? [] }, snapshot.requestMargin);
    // During a rollout, priorities may differ, and none may be lowered.
    const { ranked } = chosenPods.reduce((a, b) => (importantFirst(b.candidate, a.candidate) < 0 ? b : a));
    const change = mostHelpful(chosenPods, proposeChanges(ranked, { summary, requestBytes }, snapshot));
    if (change !== undefined) planned.push({ chosenPods, summary, change });
    yield;
  }
  return yield* withoutUseless(planned);
}

function mostHelpful(chosenPods: readonly ChosenPod[], proposed: readonly Change[]): Change | undefined {
  const unsafeWith = (change: Change): number =>
    chosenPods.filter((pod) => missingAtTurn(pod, change) > 0).length;
  let best: Change | undefined;
  let fewest = unsafeWith({});
  for (const change of proposed) {
    if (fewest === 0) break;
    const unsafe = unsafeWith(change);
    if (unsafe < fewest) [best, fewest] = [change, unsafe];
  }
  if (best !== undefined) return best;
  // No change makes a pod safe alone, but fewer may be evicted if others go first. The simulator decides.
  return proposed.find((change) =>
    chosenPods.some((pod) => Math.max(0, missingAtTurn(pod, change)) < missingAtTurn(pod)),
  );
}

/** Drops the changes that save no pod. If some chosen pods are evicted anyway, a change may only swap one for another. */
function* withoutUseless(planned: readonly PlannedChange[]): Steps<readonly PlannedChange[]> {
  const kept = new Set(planned);
  const changes = changesByPod(planned);
  let sizeBefore: number;
  do {
    sizeBefore = kept.size;
    for (const one of kept) {
      const withIt = yield* countEvicted(one.chosenPods, changes);
      // Keep a change with which its nodes evict no chosen pod, because that is not certain without it.
      if (withIt === 0) continue;
      for (const { ranked } of one.chosenPods) changes.delete(ranked);
      if ((yield* countEvicted(one.chosenPods, changes)) <= withIt) kept.delete(one);
      else for (const { ranked } of one.chosenPods) changes.set(ranked, one.change);
    }
  } while (kept.size < sizeBefore);
  const changed = [...kept].flatMap(({ chosenPods }) => chosenPods);
  const after = yield* countEvicted(changed, changes);
  return after === 0 || after < (yield* countEvicted(changed, new Map())) ? [...kept] : [];
}

/** Counts all chosen pods that are evicted from the nodes that run `pods`. */
function* countEvicted(pods: readonly ChosenPod[], changes: PodChanges): Steps<number> {
  let evicted = 0;
  for (const on of new Set(pods.map((pod) => pod.on))) {
    evicted += chosenEvicted(on, changes).length;
    yield;
  }
  return evicted;
}

export function changesByPod(planned: readonly PlannedChange[]): Map<RankedPod, Change> {
  return new Map(
    planned.flatMap(({ chosenPods, change }) => chosenPods.map(({ ranked }) => [ranked, change])),
  );
}

/** What other pods must free by leaving a node, so that its chosen pods are safe. */
export function memoryToMove(
  chosenPods: readonly ChosenPod[],
  changes: ReadonlyMap<RankedPod, Change>,
): number {
  return roundUp(Math.max(0, ...chosenPods.map((pod) => missingAtTurn(pod, changes.get(pod.ranked)))));
}

/** Memory that may still be missing when the kubelet reaches a chosen pod. */
function missingAtTurn({ candidate, on }: ChosenPod, change: Change = {}): number {
  const { requestBytes: request = candidate.request, priority = candidate.priority } = change;
  // Unknown priorities are taken at their worst for this pod.
  const changed = { ...candidate, request, priority: priority ?? Number.NEGATIVE_INFINITY };
  return on.others.reduce(
    (bytes, other) =>
      compareByPolicy(atLatest(other), changed, memoryPolicy) < 0 ? bytes - leastFreed(other) : bytes,
    on.missingBytes,
  );
}

export function chosenEvicted(on: ShortNode, changes: PodChanges): readonly RankedPod[] {
  return [...evictedBy(on.node, [shortageOf(on)], changes)].filter((ranked) => on.chosen.has(ranked));
}
