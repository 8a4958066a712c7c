import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isIdleAllDay, totaledBytes } from '../../explain/sizing/counted-pods.ts';
import { coveredDays, monthlyCaveat } from '../../explain/sizing/look-back-text.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import {
  allWorkloads,
  clusterNameOf,
  clusterNames,
  decisionIn,
  type Fleet,
  type FleetPlan,
  planFleet,
} from '../../plan/review/fleet-plan.ts';
import { namesakeKey } from '../../plan/review/namesakes.ts';
import type { ReviewPatch } from '../../plan/review/patch-plan.ts';
import { planPatchSet } from '../../plan/review/patch-set.ts';
import { namesakesIn, patchSharers } from '../../plan/review/patch-sharers.ts';
import { reachNotes } from '../../plan/review/plan-notes.ts';
import { rolloutNotes } from '../../plan/review/plan-room.ts';
import { rowOf } from '../../plan/review/plan-rows.ts';
import { type PlanAmounts, planTotalsOf } from '../../plan/review/plan-totals.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { nameOf } from '../../plan/review/review.ts';
import { coveredText } from './earlier-weeks.ts';
import { type PatchSection, patchFile } from './patch-file.ts';
import { confidenceNotes, notesOf, revisionNotes, riskNotes } from './patch-notes.ts';
import { withheldNotes } from './patch-omissions.ts';

type OtherClusters = Omit<Fleet, 'chosen'>;

/** Strategic merge patches for kustomize, one document per workload. Comments say what is left out. */
export function reviewPatches(review: ScopedReview, others: OtherClusters = {}): string {
  const { head, sections } = patchSections(review, others);
  return patchFile(head, sections);
}

export interface PatchSections {
  readonly head: readonly string[];
  readonly sections: readonly PatchSection[];
  readonly totals: PlanAmounts;
}

/** @param isOwnFile true if the patches are known to reach only the chosen cluster. */
export function patchSections(
  chosen: ScopedReview,
  others: OtherClusters = {},
  { isOwnFile } = { isOwnFile: false },
): PatchSections {
  const fleet = isOwnFile ? { chosen, cluster: others.cluster } : { ...others, chosen };
  const plan = planFleet(fleet, patchSharers(fleet));
  const totals = planTotalsOf(chosen.workloads.map((one) => rowOf(one, fleet, plan)));
  const set = planPatchSet(plan.chosen);
  const { accepted, doubted, impossible, tooLarge } = set;
  const changed = [...new Set(accepted.flatMap(plan.togetherWith))];
  const lowered = changed.flatMap(({ review, changeBytes }) => (changeBytes < 0 ? review : []));
  const notes = sentences(
    ...fleetNotes(plan),
    lowered.some((one) => monthlyCaveat(coveredDays(one))) && coveredText(lowered),
    ...withheldNotes(plan.chosen, set),
  );
  const isWithheld =
    doubted.length +
      impossible.length +
      tooLarge.length +
      set.refusals.length +
      set.missingRoom.length +
      set.leaks.length +
      set.large.length +
      plan.held.length +
      set.offers.length >
      0 || plan.chosen.workloads.some(({ heldCut }) => heldCut);
  if (changed.length === 0)
    return { head: isWithheld ? notes : [...notes, 'Nothing to change.'], sections: [], totals };
  const namesakes = namesakesIn(plan);
  const sections = changed
    .filter((change) => plan.togetherWith(change)[0] === change)
    .map((change) => sectionOf(change, namesakes.get(namesakeKey(change.review)) ?? [], plan));
  const [first] = sections;
  if (sections.length === 1 && changed[0]?.injected.length === 0 && first?.patch !== undefined)
    return {
      head: notes,
      totals,
      sections: [
        {
          ...first,
          notes: [...first.notes, 'Merge this into its manifest, or use it as a patch for kustomize.'],
        },
      ],
    };
  const usage = sentences(
    changed.some(({ patch }) => patch) &&
      'Merge each patch into its manifest, or use them as patches for kustomize.',
  );
  const clusters = clusterNames(chosen.workloads, plan);
  const place = clusters.length > 0 ? ` in ${enumerate(clusters, Infinity)}` : '';
  const isCounted = new Set(chosen.workloads);
  const byHand = changed.filter(({ review }) => isCounted.has(review));
  const sums = sentences(totalText(totals, `${place}: together this`), ...manualTotals(byHand));
  return { head: [...sums, ...usage, ...notes], sections, totals };
}

/** One patch for all clusters that make the change, with the notes of each. */
function sectionOf(change: ReviewPatch, namesakes: readonly WorkloadReview[], plan: FleetPlan): PatchSection {
  const together = plan.togetherWith(change);
  const notes = together.flatMap((one) => [
    ...notesOf(withCluster(one, plan), decisionIn(plan, one.review)?.needs),
    ...reachNotes(one),
    ...confidenceNotes(one),
    ...revisionNotes(one),
    ...riskNotes(one),
  ]);
  const sharers = together.map(({ review }) => review);
  const others = clusterNames(
    namesakes.filter((one) => !sharers.includes(one)),
    plan,
  );
  return {
    notes: sentences(
      together.length > 1 &&
        `For ${enumerate(clusterNames(sharers, plan))}, which have the same amounts, and may share a manifest. This is their highest need.`,
      plan.bystanderNote(change),
      ...(together.length > 1 ? new Set(notes) : notes),
      others.length > 0 && `It is not sized for ${enumerate(others)}, where the workload has other amounts.`,
    ),
    patch: together.find(({ patch }) => patch)?.patch,
  };
}

/** The workloads of a review have no cluster in their names if only its selector names it. */
function withCluster(change: ReviewPatch, plan: FleetPlan): ReviewPatch {
  const { review } = change;
  return {
    ...change,
    review: { ...review, workload: { ...review.workload, cluster: clusterNameOf(review, plan) } },
  };
}

function fleetNotes(plan: FleetPlan): readonly string[] {
  const clusters = clusterNames(allWorkloads(plan), plan);
  return sentences(
    clusters.length > 0 && `Measured in ${enumerate(clusters, Infinity)}.`,
    ...plan.held.map(({ note }) => `Left out: ${note}`),
    plan.held.length > 0 &&
      'If a cluster has its own overlay or values file, set its amount there. evictrank review --write does that.',
    ...comparedNotes(plan),
  );
}

/** What the changes need in the clusters that share them, but that the user didn't choose. */
export function comparedNotes({ compared }: FleetPlan): readonly string[] {
  if (compared?.all === undefined) return [];
  return [...planPatchSet(compared).needs].flatMap(([{ review }, needs]) =>
    rolloutNotes(needs).map((note) => `For ${nameOf(review)}, ${note}.`),
  );
}

function totalText({ patched, freedBytes, addedBytes }: PlanAmounts, subject: string): string | false {
  const [freed, added] = [freedBytes, addedBytes].map((bytes) => readableBytes(bytes));
  const effect =
    freedBytes > 0
      ? `frees ${freed} of requests${addedBytes > 0 ? ` and adds ${added}` : ''}`
      : `adds ${added} of requests`;
  const total = freedBytes + addedBytes > 0 ? effect : 'frees and adds nothing now';
  return patched > 0 && `${count(patched, 'workload')}${subject} ${total}.`;
}

/** No patch makes these changes, so they are in no total of the plan. */
function manualTotals(changed: readonly ReviewPatch[]): readonly string[] {
  const totalOf = (some: readonly ReviewPatch[], subject: string): string | false => {
    const rows = some.map(({ review, newRequestBytes, changeBytes, patchedChangeBytes }) => {
      const byHand = { changeBytes: changeBytes - patchedChangeBytes, isIdleAllDay: isIdleAllDay(review) };
      return { patch: { requestBytes: newRequestBytes, changeBytes: totaledBytes(byHand) } };
    });
    return totalText(planTotalsOf(rows), `${subject}: the change by hand`);
  };
  const partly = changed.filter(({ patch, injected }) => patch && injected.length > 0);
  const manual = changed.filter(({ patch }) => patch === undefined);
  return sentences(totalOf(partly, ' with injected containers'), totalOf(manual, ' without a patch'));
}
