/** What the patches of a team do in a shortage, next to what `protect` says about the same pods. */

import type { Steps } from '../../base/foundation/steps.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { type PodPlace, placeOf } from '../../explain/advice/planner/chosen-pods.ts';
import { type Protection, planInSteps } from '../../explain/advice/planner/protection.ts';
import { noRoomText } from '../../explain/advice/planner/trial.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { tryNewRequests } from '../../plan/review/new-requests.ts';
import { planPatchSet } from '../../plan/review/patch-set.ts';
import { importantFirst } from '../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { clustersIn, type RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

export interface TradeOff {
  /** The answer of `protect` for the pods of the report. */
  readonly protection: Pick<
    Protection,
    'summary' | 'pods' | 'evictedBefore' | 'evictedAfter' | 'changes' | 'unprotected'
  >;
  /** Null if no patch could be simulated. */
  readonly patches: PatchTrial | null;
}

interface PatchTrial {
  readonly raisesRequests: boolean;
  readonly saved: readonly TriedPod[];
  /** The highest priority first. */
  readonly evictedInstead: readonly TriedPod[];
  /** Not counted as saved, because their new request doesn't fit on their node. */
  readonly withoutRoom: readonly TriedPod[];
}

interface TriedPod extends PodPlace {
  /** It belongs to a workload of the report. */
  readonly isChosen: boolean;
}

/** The most pods that the nodes of the chosen pods may run in total. Planning for more would take a minute. */
const maxPods = 20_000;

/** Undefined for a whole cluster, several clusters, too many pods, or if no chosen pod can be evicted. */
export function* tradeOffInSteps(review: ScopedReview, snapshot: Snapshot): Steps<TradeOff | undefined> {
  const { filters, workloads, matching = workloads } = review;
  if (filters === undefined || clustersIn(snapshot.nodes).length > 1) return undefined;
  const chosen = new Set(matching.map(({ workload }) => workloadKeyText(workload)));
  const isChosen = (pod: RankedPod['pod']): boolean => chosen.has(ownerKeyText(pod));
  const nodes = snapshot.nodes.filter(({ pods }) =>
    pods.some(({ pod }) => isChosen(pod) && !isCriticalPod(pod)),
  );
  if (nodes.length === 0 || nodes.reduce((sum, { pods }) => sum + pods.length, 0) > maxPods) return undefined;
  const { summary, pods, evictedBefore, evictedAfter, changes, unprotected } = yield* planInSteps(
    snapshot,
    isChosen,
  );
  const { accepted } = planPatchSet({ ...review, workloads: matching });
  const plan = tryNewRequests(accepted, review.rankedNodes);
  const tried = (all: readonly RankedPod[]): readonly TriedPod[] =>
    all
      .toSorted((a, b) => importantFirst(a.pod, b.pod))
      .map((ranked) => ({ ...placeOf(ranked), isChosen: isChosen(ranked.pod) }));
  return {
    protection: { summary, pods, evictedBefore, evictedAfter, changes, unprotected },
    patches:
      plan.simulatedNodes === 0
        ? null
        : {
            raisesRequests: plan.accepted.some(({ patchedChangeBytes }) => patchedChangeBytes > 0),
            saved: tried(plan.saved),
            evictedInstead: tried(plan.evictedInstead),
            withoutRoom: tried(plan.withoutRoom),
          },
  };
}

export function tradeOffLines({ protection, patches }: TradeOff): readonly string[] {
  const { summary, evictedBefore, evictedAfter, changes, unprotected } = protection;
  const others = [...Map.groupBy(unprotected, ({ reason }) => reason)].map(
    ([reason, pods]) => `Not protected: ${count(pods.length, 'pod')}. Reason: ${reason}.`,
  );
  const isFutile = changes.length === 0 && evictedBefore > 0;
  return sentences(
    [summary, ...others].join(' '),
    patches !== null && patchesText(patches),
    changes.length > 0 &&
      `evictrank protect finds changes to ${enumerate(changes.map(({ name }) => name))} after which ${evictedAfter || 'none'} would be evicted.`,
    isFutile &&
      `evictrank protect advises no change, because it finds no request or priority that lowers this number.${patches?.raisesRequests ? ' The higher requests are still worth it: they keep the scheduler from overfilling nodes.' : ''}`,
  );
}

function patchesText({ saved, withoutRoom, evictedInstead }: PatchTrial): string {
  if (saved.length + withoutRoom.length + evictedInstead.length === 0)
    return 'With the patches of this review, the same pods are evicted.';
  const names = (pods: readonly TriedPod[]): string =>
    enumerate(
      pods.map(({ namespace, pod }) => `${namespace}/${pod}`),
      3,
    );
  return sentences(
    `The patches of this review save ${saved.length === 0 ? 'no pod' : names(saved)}.`,
    evictedInstead.length > 0
      ? `Evicted instead: ${names(evictedInstead)}.`
      : 'No other pod is evicted instead.',
    withoutRoom.length > 0 && noRoomText(names(withoutRoom)),
  ).join(' ');
}
