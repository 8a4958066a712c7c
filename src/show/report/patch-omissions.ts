/** The comments at the head of a patch file: what is left out, and the risks of the whole set. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { podNames } from '../../explain/advice/planner/trial.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { freedWith } from '../../plan/review/flagged-cut.ts';
import { keptLimitText } from '../../plan/review/kill-findings.ts';
import { heldCutText } from '../../plan/review/open-decisions.ts';
import { type ReviewPatch, sizedParts } from '../../plan/review/patch-plan.ts';
import { namesOf, type PatchSet } from '../../plan/review/patch-set.ts';
import { needsHigherLimit } from '../../plan/review/plan-notes.ts';
import { downtimeText, type RolloutNeeds } from '../../plan/review/plan-room.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { nameOf } from '../../plan/review/review.ts';
import { exceptionNotes } from './text.ts';
import { uncheckedNote } from './unchecked.ts';
import { unsizedJobRemarks } from './unsized-jobs.ts';

/** What is left out, and the risks of the rest. */
export function withheldNotes(review: ScopedReview, set: PatchSet): readonly string[] {
  const { large, tooLarge, crowdedOut, killsUnknown, crowding, displaced, refusals } = set;
  const killing = review.workloads.flatMap((one) => {
    const text = keptLimitText(one);
    return text === undefined ? [] : `${nameOf(one)} (${text})`;
  });
  return sentences(
    killing.length > 0 &&
      `Warning: these keep the limit at which they were OOM-killed: ${killing.join(', ')}.`,
    ...[...refusals, ...set.missingRoom].map((reason) => `Left out: ${reason}`),
    ...review.workloads.flatMap((one) =>
      sizedParts(one).map(
        ({ name, limitDoubt }) =>
          limitDoubt && `The limit of ${name} in ${nameOf(one)} stays: ${limitDoubt}.`,
      ),
    ),
    large.length > 0 &&
      `Left out, because the raise needs a decision (see --include-large): ${listOf(large)}.`,
    tooLarge.length > 0 &&
      `Left out, because the pods would not fit on the nodes that they must run on: ${listOf(tooLarge)}. Use larger nodes, or a DaemonSet for each node pool.`,
    crowdedOut.length > 0 &&
      `Left out, because the pods would not fit on their nodes next to the DaemonSets that are raised here: ${namesOf(crowdedOut)}. Use larger nodes, or a DaemonSet for each node pool.`,
    killsUnknown.length > 0 &&
      `Limits are not lowered, because OOM kills are unknown (see evictrank check): ${listOf(killsUnknown)}.`,
    ...heldNotes(review, set),
    ...cautionNotes(review, set),
    crowding.length > 0 &&
      `Not lowered, because the scheduler would add pods to nodes that lack the memory for them: ${namesOf(crowding)}.${displaced.length > 0 ? ` That would evict ${podNames(displaced)}.` : ''}`,
    ...set.awaitingCuts,
  );
}

/** Returns the warnings and omissions that the statuses of the plan don't show. */
export function cautionNotes(
  review: ScopedReview,
  { doubted, impossible, risky, small, leaks, needs }: PatchSet,
): readonly string[] {
  const having = (need: keyof RolloutNeeds): ReviewPatch[] =>
    [...needs].flatMap(([change, known]) => (known[need] ? change : []));
  const afterCuts = having('needsCutsFirst');
  const withoutSurge = having('lacksSurge');
  const stopped = having('risksDowntime').map((change) => change.review);
  return sentences(
    afterCuts.length > 0 &&
      `Apply the lower requests first, and wait for their rollouts. The pods of ${namesOf(afterCuts)} need that room.`,
    withoutSurge.length > 0 &&
      `Set maxUnavailable to 1 for these rollouts, because a surge pod may find no room: ${listOf(withoutSurge.map((change) => change.review))}.`,
    stopped.length > 0 && downtimeText(listOf(stopped)),
    doubted.length > 0 &&
      `Left out: ${count(doubted.length, 'workload')} with incomplete or contradictory series (see evictrank check).`,
    impossible.length > 0 &&
      `Left out, because the peak is above the limit of its time or the memory of any node: ${listOf(impossible)}.`,
    risky.length > 0 &&
      `Risk: this lowers the limits of ${namesOf(risky)}. To keep these limits and their requests, use --raise-limits instead of --limits.`,
    leaks.length > 0 &&
      `Left out, because they keep growing, and a higher request saves no pod or evicts others (see --include-leaks): ${namesOf(leaks)}.`,
    ...heldCutNotes(review),
    ...unsizedJobRemarks(review),
    ...exceptionNotes(review.workloads, review),
    uncheckedNote(review),
    ...review.gaps.map((gap) => `Incomplete: ${gap}`),
    small > 0 && `Left out: ${count(small, 'change')} too small to be worth a restart (see --include-small).`,
  );
}

function heldCutNotes({ workloads }: ScopedReview): readonly string[] {
  return workloads.flatMap((one) =>
    one.heldCut ? `An earlier peak holds ${nameOf(one)} back. ${heldCutText(one)}` : [],
  );
}

function heldNotes(review: ScopedReview, { held, offers }: PatchSet): readonly string[] {
  const offered = new Set(offers.map(({ change }) => change.review.workload));
  const lower = held.filter((one) => !needsHigherLimit(one) && !offered.has(one.workload));
  const higher = held.filter(needsHigherLimit);
  return sentences(
    higher.length > 0 && `Held back by their limits (--raise-limits raises them): ${listOf(higher)}`,
    ...[...Map.groupBy(offers, ({ flag }) => flag)].map(([flag, flagOffers]) => {
      const bytes = freedWith(flag, review.workloads, review);
      const effect = bytes > 0 ? `${flag} frees ${readableBytes(bytes)}` : `see ${flag}`;
      return `Held back by their limits (${effect}): ${listOf(flagOffers.map(({ change }) => change.review))}`;
    }),
    lower.length > 0 && `Held back by their limits (a request that equals its limit stays): ${listOf(lower)}`,
  );
}

function listOf(workloads: readonly WorkloadReview[]): string {
  return workloads.map(nameOf).join(', ');
}
