/** The totals of the plan, and their words. The page computes them too, for the rows that it shows. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { type PlanStatus, planStatusIds } from '../../explain/sizing/plan-entry.ts';
import {
  isSizedForOthers,
  type NewAmount,
  needsOwnManifest,
  type PlanRow,
} from '../../rank/cluster/workloads/plan-row.ts';

export interface PlanAmounts {
  /** Workloads with a patch. */
  readonly patched: number;
  /** The memory that the patches free and add. Both amounts are positive. */
  readonly freedBytes: number;
  readonly addedBytes: number;
}

export interface PlanTotals extends PlanAmounts {
  /** Workloads by status. */
  readonly statuses: Readonly<Record<PlanStatus, number>>;
  /** What the changes would do if each cluster had its own manifests. It is set only if that differs. */
  readonly separate?: PlanAmounts | undefined;
  /** True if a cut is too deep for a cluster that was not reviewed, so that the amounts need separate manifests. */
  readonly assumesSeparate?: true;
}

function amountsOf(changes: readonly NewAmount[]): PlanAmounts {
  const sum = (sign: 1 | -1): number =>
    changes.reduce((total, { changeBytes }) => total + Math.max(0, sign * changeBytes), 0);
  return { patched: changes.length, freedBytes: sum(-1), addedBytes: sum(1) };
}

export function planTotalsOf(rows: readonly PlanRow[]): PlanTotals {
  const counts = planStatusIds.map((id) => [id, rows.filter(({ status }) => status === id).length]);
  return {
    ...amountsOf(rows.flatMap(({ patch }) => patch ?? [])),
    statuses: Object.fromEntries(counts) as PlanTotals['statuses'],
    ...(rows.some(isSizedForOthers) && { separate: amountsOf(rows.flatMap(({ own }) => own ?? [])) }),
    ...(rows.some((row) => needsOwnManifest(row) && !isSizedForOthers(row)) && { assumesSeparate: true }),
  };
}

interface Asides {
  /** Text after each amount in the headline, such as its price. */
  readonly freed?: string;
  readonly added?: string;
  readonly scope?: string;
}

/** The first sentences of every view. */
export function planHeadline(totals: PlanTotals, workloads: number, asides: Asides = {}): string {
  return sentences(patchesText(totals, workloads, asides), separateText(totals)).join(' ');
}

function patchesText(totals: PlanTotals, workloads: number, asides: Asides): string {
  const { patched, freedBytes, addedBytes } = totals;
  const all = `${count(workloads, 'workload')}${asides.scope ?? ''}`;
  const open = Object.values(totals.statuses).reduce((sum, one) => sum + one, 0);
  if (patched + open === 0) return `No change to make in ${all}.`;
  if (patched === 0) return `${open} of ${all} ${open === 1 ? 'needs' : 'need'} more than a patch.`;
  const effects = sentences(
    freedBytes > 0 && `frees ${readableBytes(freedBytes)}${asides.freed ?? ''}`,
    addedBytes > 0 && `adds ${readableBytes(addedBytes)}${asides.added ?? ''}`,
  );
  return `Change ${patched} of ${all}${effects.length > 0 ? `. That ${enumerate(effects)}` : ''}.`;
}

/** Says what depends on whether clusters share their manifests. */
export function separateText({ separate, assumesSeparate }: PlanTotals): string | undefined {
  if (assumesSeparate)
    return 'This needs separate manifests for each cluster, so the patch file may free less.';
  if (separate === undefined) return undefined;
  const { freedBytes, addedBytes } = separate;
  const effects = `free ${freedBytes > 0 ? readableBytes(freedBytes) : 'nothing'} and add ${addedBytes > 0 ? readableBytes(addedBytes) : 'nothing'}`;
  return `With separate manifests for each cluster, the changes would ${effects}.`;
}
