/** Gives each workload its row: its own amount, the amount that its patch sets, and what holds the rest back. */

import { finishAtOnce, mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { isIdleAllDay, totaledBytes } from '../../explain/sizing/counted-pods.ts';
import {
  freedByPatch,
  type NewAmount,
  type PlanRow,
  type Saving,
  type SavingReason,
} from '../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Decision } from './decision.ts';
import { decisionIn, type Fleet, isMade, isWorthwhile, planFleet, planFleetInSteps } from './fleet-plan.ts';
import { sizedParts } from './patch-plan.ts';
import { patchSharers } from './patch-sharers.ts';
import { planOf } from './plan.ts';
import { type Review, reviewedAtOnce, type WorkloadReview } from './review.ts';
import { freedBy, wholeCutOf } from './unproven-cuts.ts';

/** A workload that adds nothing to any total has no row. */
export type PlanRows = ReadonlyMap<WorkloadReview, PlanRow>;

const known = new WeakMap<ReturnType<typeof planOf>, PlanRows>();

/** Returns the rows for the review's patch file. They are computed once for each plan. */
export function rowsOf(review: Review): PlanRows {
  return known.getOrInsertComputed(planOf(review), () => {
    const fleet = { chosen: review };
    return finishAtOnce(rowsUnder(fleet, isFleet(review) ? planFleet(fleet, patchSharers(fleet)) : fleet));
  });
}

/**
 * Returns the rows for the file of all clusters, each with the row for the file of its own cluster, if that differs. One plan
 * stands for all of those files, because a plan for each would take too long in a large fleet.
 */
export function* servedRows(review: Review): Steps<PlanRows> {
  const fleet = { chosen: review };
  if (!isFleet(review)) return yield* rowsUnder(fleet, fleet);
  const sharers = patchSharers(fleet);
  const forAll = yield* planFleetInSteps(fleet, sharers);
  const forEach = sharers.some(({ refusal }) => refusal)
    ? yield* planFleetInSteps(fleet, patchSharers(fleet, { isForSeveral: false }))
    : forAll;
  const rows = new Map(yield* rowsUnder(fleet, forAll));
  for (const [one, row] of rows) {
    const [alone, change] = [decisionIn(fleet, one), decisionIn(forEach, one)?.change];
    // A cluster's own file lacks the changes that only other clusters need.
    const isOwn =
      change &&
      isMade(alone) &&
      (row.own?.requestBytes === change.patchedBytes || isWorthwhile(change, fleet));
    const inOwnFile = rowOf(one, fleet, isOwn ? forEach : undefined);
    if (row.patch?.requestBytes !== inOwnFile.patch?.requestBytes) rows.set(one, { ...row, inOwnFile });
  }
  return rows;
}

/** Returns the rows by `workloadKeyText`, as a snapshot has them. */
export function rowsByKey(rows: PlanRows): ReadonlyMap<string, PlanRow> {
  return new Map(rows.entries().map(([{ workload }, row]) => [workloadKeyText(workload), row]));
}

function isFleet(review: Review): boolean {
  return new Set((review.all ?? review.workloads).map(({ workload }) => workload.cluster)).size > 1;
}

function* rowsUnder(fleet: Fleet, written: Fleet): Steps<PlanRows> {
  const rows = yield* mapInSteps(
    [...planOf(fleet.chosen).keys()],
    reviewedAtOnce,
    (one) => [one, rowOf(one, fleet, written)] as const,
  );
  return new Map(rows.filter(([, { status, patch, held }]) => status ?? patch ?? held));
}

/**
 * @param apart judges each cluster by itself.
 * @param written is the plan of the patches or edits, which gives clusters that share a manifest their highest need.
 */
export function rowOf(workload: WorkloadReview, apart: Fleet, written: Fleet | undefined): PlanRow {
  const decision = decisionIn(apart, workload);
  const { status, busierCluster } = decision?.entry ?? {};
  const own = patchedAmount(decision);
  const patch = written === apart ? own : patchedAmount(written && decisionIn(written, workload));
  const whole = decision && wholeSavingOf(workload, decision);
  const held = whole && restOf(whole, freedByPatch({ patch }));
  return { status, own, patch, held, busierCluster: busierCluster?.cluster };
}

/**
 * Returns the row for a pull request, in which an edit takes the place of the patch. An edit may also reach an amount that is set
 * elsewhere. The pull request lists the patches that it lacks, so they don't count as held back.
 */
export function withEdit(row: PlanRow, edit: NewAmount | undefined): PlanRow {
  const furtherBytes = Math.max(0, freedByPatch({ patch: edit }) - freedByPatch(row));
  return { ...row, patch: edit, held: row.held && restOf(row.held, furtherBytes) };
}

function restOf({ reason, bytes }: Saving, freedBytes: number): Saving | undefined {
  return bytes > freedBytes ? { reason, bytes: bytes - freedBytes } : undefined;
}

function patchedAmount(decision: Decision | undefined): NewAmount | undefined {
  const entry = decision?.entry;
  if (entry?.requestBytes === undefined) return undefined;
  return { requestBytes: entry.requestBytes, changeBytes: totaledBytes(entry) };
}

/** Returns what the workload would free if nothing were in the way, and the first thing that may be. */
function wholeSavingOf(review: WorkloadReview, decision: Decision): Saving | undefined {
  // Users can't change what a provider manages.
  if (isIdleAllDay(review) || review.reach.setter?.kind === 'provider') return undefined;
  const [reason, bytes] = obstacleTo(review, decision) ?? [];
  if (reason === undefined || bytes === undefined) return undefined;
  const status = decision.entry?.status;
  return { reason: status === 'set_elsewhere' || status === 'unsafe' ? status : reason, bytes };
}

function obstacleTo(
  review: WorkloadReview,
  { entry, change, obstacle, offer }: Decision,
): readonly [SavingReason, number] | undefined {
  const { unprovenBytes, heldCut, isBurstable } = review;
  if (unprovenBytes !== undefined) return [heldCut ? 'earlier_peak' : 'little_evidence', unprovenBytes];
  if (entry === undefined || review.leak) return undefined;
  // Only a review can try `--limits`, so no row depends on that offer.
  if (offer?.flag === '--keep-limits') return ['equal_limit', freedBy(offer.change)];
  const wholeBytes = wholeCutOf(review)?.freedBytes ?? 0;
  const madeBytes = change && !obstacle ? freedBy(change) : 0;
  const needsLimit = !isBurstable && sizedParts(review).some((part) => part.isLimitHeld && !part.limitDoubt);
  if (wholeBytes > madeBytes) return [needsLimit ? 'guaranteed' : 'unsafe', wholeBytes];
  // If the patches free less than its own patch, they are sized for another cluster.
  return [change?.patch ? 'busier_cluster' : 'set_elsewhere', madeBytes];
}
