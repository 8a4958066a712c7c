/** What the plan says about a change, next to its status. Each note starts in lowercase and has no period. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { enumerate, sentences } from '../../base/foundation/words.ts';
import { failedRunsText } from '../../explain/advice/words/kill-wording.ts';
import { fitsNodes, mayLowerLimits } from '../../explain/sizing/gate.ts';
import { injectorOf } from '../../explain/sizing/injected-containers.ts';
import { ordinaryEntry, type PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { startDoubt } from '../../explain/sizing/start-check.ts';
import { isPatchable } from '../../explain/sizing/workload-patch.ts';
import { unknownOwnerOf } from '../../rank/cluster/names/pod-names.ts';
import { hasRole, isGroup } from '../../rank/cluster/names/role.ts';
import type { AmountSetter } from '../../rank/cluster/workloads/amount-setters.ts';
import { editedResourceOf } from './edited-resource.ts';
import type { Offer } from './offers.ts';
import { highestBytes, limitChangeOf, planReviewPatch, type ReviewPatch, sizedParts } from './patch-plan.ts';
import type { WorkloadReview } from './review.ts';

const overwrites: Readonly<Record<AmountSetter['kind'], string>> = {
  operator: 'an operator would revert a patch',
  autoscaler: 'an autoscaler overwrites its requests',
  provider: 'the provider would revert a patch',
  webhook: 'an autoscaler or a webhook changes the amounts of its pods',
  pod_level: 'its pods have pod-level resources',
};

/** One resource can own several workloads, such as the shards of a Prometheus, which may need different amounts. */
const sharedResourceNote = ', which may also set other workloads';

/** Where to set the amount. Undefined if that is the workload's own template. */
export function placeNote(
  { workload, reach, family }: WorkloadReview,
  change?: ReviewPatch,
): string | undefined {
  if (family !== undefined) return 'each run is created anew: set this in the template of the runs';
  if (isGroup(workload.name))
    return 'these pods have no template in the cluster: set this where they are created';
  const resource = editedResourceOf(workload);
  if (resource !== undefined) return `an operator creates these pods: set this in ${resource}`;
  if (hasRole(workload.name)) return 'an operator creates these pods: change this role in its settings';
  if (workload.kind === 'Pod') return 'it has no template: set this where the pod is created';
  if (workload.kind === 'Job') return "a Job can't be changed: change it at its source";
  const owner = unknownOwnerOf(workload);
  if (owner !== undefined)
    return `its owner is unknown: set this in ${owner}, or collect kube_${workload.kind.toLowerCase()}_owner to get a patch`;
  if (!isPatchable(workload))
    return `evictrank has no patch for its kind: edit the ${workload.kind}, or what creates it`;
  if (reach.setter !== undefined)
    return `${overwrites[reach.setter.kind]}: set this in ${reach.setter.place}${reach.setter.kind === 'operator' ? sharedResourceNote : ''}`;
  const [injected] = change?.own.length === 0 ? change.injected : [];
  return (
    injected &&
    `${injected.name} is injected: set this in ${injectorOf(injected.name) ?? 'the webhook that adds it'}`
  );
}

/** Why a limit keeps the request from the recommendation. Undefined if none does. */
export function heldLimitNote(review: WorkloadReview, offer?: Offer): string | undefined {
  const held = sizedParts(review).filter(({ isLimitHeld }) => isLimitHeld);
  if (held.length === 0) return undefined;
  if (needsHigherLimit(review)) return 'its limit is lower: add --raise-limits';
  const doubt = held.find(({ limitDoubt }) => limitDoubt)?.limitDoubt;
  if (doubt !== undefined) return `its limit stays: ${doubt}${offer ? `; use ${offer.flag} instead` : ''}`;
  const isGuaranteed = review.pods.some(({ pod }) => pod.qosClass === 'Guaranteed');
  const equal = `${isGuaranteed ? 'it is Guaranteed only while ' : ''}its request equals its limit`;
  const flag = offer?.flag ?? uncheckedLimitFlag(review);
  if (flag !== undefined) {
    const reason = isStartChecked(review) ? equal : `${equal}, and ${startDoubt}`;
    // If the amount is set elsewhere, the note continues with that place.
    return offer || placeNote(review) === undefined ? `${reason}: add ${flag}` : reason;
  }
  if (!mayLowerLimits(review)) return 'its limit stays, because its OOM kills are unknown';
  const tried = review.alternatives?.flatMap(({ sized }) => sized.podLevel ?? sized.containers);
  const refusal = tried?.find(({ limitDoubt }) => limitDoubt)?.limitDoubt;
  return `${equal}${refusal ? `, which stays: ${refusal}` : ''}`;
}

/** Only a review reads the high-water marks, which show how much memory a container needs to start. */
function isStartChecked({ alternatives = [] }: WorkloadReview): boolean {
  return alternatives.some(({ flag }) => flag === '--limits');
}

/** Returns the flag with which a review would try a cut that needs a lower limit, if this plan could not try it. */
function uncheckedLimitFlag(review: WorkloadReview): string | undefined {
  const isHeld = sizedParts(review).some(({ isLimitHeld }) => isLimitHeld) && !needsHigherLimit(review);
  return isHeld && mayLowerLimits(review) && !isStartChecked(review) ? '--limits' : undefined;
}

/** Returns the flag that a cut without a patch needs, if a limit of the same amount holds it back. */
export function heldCutFlag(
  review: WorkloadReview,
  entry: PlanEntry,
  offer: Offer | undefined,
): string | undefined {
  const { recommendation, requestBytes = 0 } = review;
  const { status } = entry.heldCut ? ordinaryEntry(entry) : entry;
  const isOpen = status === 'needs_decision' || status === 'set_elsewhere';
  const isCut = (recommendation.requestBytes ?? Infinity) < requestBytes;
  if (!isOpen || !isCut || entry.isRefused || entry.requestBytes !== undefined) return undefined;
  return offer?.flag ?? uncheckedLimitFlag(review);
}

/** Returns whether `--raise-limits` would patch the limit that the workload's peak is near. The review checks the room. */
export function canRaiseNearLimit(review: WorkloadReview): boolean {
  const { limitPeak, withRaisedLimits, leak } = review;
  if (limitPeak === undefined || withRaisedLimits === undefined || leak !== undefined) return false;
  const change = planReviewPatch({ ...review, ...withRaisedLimits });
  if (change?.patch === undefined || change.isSmall || !fitsNodes(review, highestBytes(change))) return false;
  return change.own.some(
    (part) => part.name === (limitPeak.container ?? part.name) && limitChangeOf(part) > 0,
  );
}

/** Checks each container, because each has its own limit, and the pod's total doesn't show whether one is too low. */
export function needsHigherLimit(review: WorkloadReview): boolean {
  return sizedParts(review).some(({ isRaiseHeld }) => isRaiseHeld);
}

/** Why containers get more than their peaks need. */
export function correctionNotes(review: WorkloadReview): readonly string[] {
  return sizedParts(review).flatMap(({ name, floorSource, limitDoubt, recommendedRequestBytes = 0 }) =>
    sentences(
      floorSource && `${name} needs ${formatMebibytes(recommendedRequestBytes)} for ${floorSource}`,
      limitDoubt && `${name} keeps its limit: ${limitDoubt}`,
    ),
  );
}

/** A run that failed for an unknown reason may have been killed at the limit, which a higher request doesn't help. */
export function failedRunNotes(review: WorkloadReview): readonly string[] {
  const { failedRuns, recommendation, limitBytes = Infinity } = review;
  if (!failedRuns) return [];
  const isHeld = needsHigherLimit(review);
  const isAtLimit = isHeld || recommendation.requestBytes === limitBytes;
  const limit = `the request reaches its limit, which may have killed it${isHeld ? ': add --raise-limits' : ''}`;
  return sentences(failedRunsText(failedRuns), isAtLimit && limit);
}

/** A StatefulSet stops a pod before it starts the new one. */
export function restartNotes({ workload, replicas, lacksClaim }: WorkloadReview): readonly string[] {
  return sentences(
    workload.kind === 'StatefulSet' && replicas === 1 && 'its only pod is down during the restart',
    lacksClaim && 'it has no persistent volume, so the restart deletes any data in an emptyDir',
  );
}

/** Names the raises of injected containers, which the patch of the other containers leaves out. */
export function injectedRaiseNotes({ injected, patchedBytes = 0 }: ReviewPatch): readonly string[] {
  let totalBytes = patchedBytes;
  return injected.flatMap(({ name, requestBytes = 0, recommendedRequestBytes = 0 }) => {
    if (recommendedRequestBytes <= requestBytes) return [];
    totalBytes += recommendedRequestBytes - requestBytes;
    const place = injectorOf(name) ?? 'the webhook that adds it';
    return `also raise ${name} to ${formatMebibytes(recommendedRequestBytes)}, for a total of ${formatMebibytes(totalBytes)}. It is injected, so set that in ${place}`;
  });
}

/** Names the downtime of a patch, what could undo it, and what series alone cannot rule out. */
export function reachNotes({ review, own, patch }: ReviewPatch): readonly string[] {
  const { reach } = review;
  const doubted = reach.mayBeInjected.filter((name) => own.some((one) => one.name === name));
  if (patch === undefined) return [];
  return sentences(
    ...restartNotes(review),
    reach.mayBeOwned &&
      reach.setter === undefined &&
      `if an operator owns it, set this in the operator's resource${sharedResourceNote}`,
    doubted.length > 0 &&
      `if a webhook injects ${enumerate(doubted)}, set that there first, and then remove it from this patch`,
  );
}
