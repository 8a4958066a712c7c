/** The table of where the unused memory is. Every view shows these rows, and the page computes them for the workloads that it lists. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count } from '../../base/foundation/words.ts';
import {
  type PlanRow,
  type Saving,
  type SavingReason,
  savingsOf,
} from '../../rank/cluster/workloads/plan-row.ts';

/** In the order of the table. */
export const savingReasons = {
  ready: { words: 'ready', step: 'review --write FOLDER' },
  equal_limit: {
    words: 'the request equals the limit',
    step: 'set review.keep-limits, or add --keep-limits',
  },
  guaranteed: { words: 'the limit must fall too', step: '--limits alone, if the review advises it' },
  earlier_peak: { words: 'an earlier peak', step: 'review --verbose asks their owners' },
  set_elsewhere: { words: 'set elsewhere', step: 'review --write FOLDER edits or names it' },
  busier_cluster: {
    words: 'another cluster needs more',
    step: 'separate files, review.environment, then --write',
  },
  unsafe: { words: 'not safe now', step: 'review --verbose says why' },
  little_evidence: { words: 'too little evidence yet', step: '' },
} as const satisfies Record<SavingReason, { readonly words: string; readonly step: string }>;

export const savingReasonIds = Object.keys(savingReasons) as [SavingReason, ...SavingReason[]];

export interface SavingRow extends Saving {
  readonly workloads: number;
}

/** A workload's ready part is in the first row, and its rest in one other. Empty rows are left out. */
export function savingRowsOf(rows: readonly PlanRow[]): readonly SavingRow[] {
  const savings = Map.groupBy(rows.flatMap(savingsOf), ({ reason }) => reason);
  return savingReasonIds.flatMap((reason) => {
    const own = savings.get(reason) ?? [];
    const bytes = own.reduce((total, one) => total + one.bytes, 0);
    return own.length === 0 ? [] : { reason, workloads: own.length, bytes };
  });
}

interface SavingTable {
  readonly title: string;
  readonly rows: readonly SavingCells[];
}

export type SavingCells = Readonly<Record<'amount' | 'workloads' | 'reason' | 'step', string>>;

export const savingColumns = [
  { title: 'Memory', align: 'right', text: ({ amount }: SavingCells) => amount },
  { title: 'In', align: 'right', text: ({ workloads }: SavingCells) => workloads },
  { title: 'State', text: ({ reason }: SavingCells) => reason },
  { title: 'Step', text: ({ step }: SavingCells) => step },
] as const;

/** Returns undefined if everything is ready, because the plan's headline then says it all. */
export function savingTable(rows: readonly SavingRow[]): SavingTable | undefined {
  const heldBytes = rows.reduce((sum, { reason, bytes }) => sum + (reason === 'ready' ? 0 : bytes), 0);
  if (heldBytes === 0) return undefined;
  const isFurther = rows.some(({ reason }) => reason === 'ready');
  return {
    title: `A ${isFurther ? 'further ' : ''}saving of up to ${readableBytes(heldBytes)} is held back`,
    rows: rows.map(({ reason, workloads, bytes }) => ({
      amount: readableBytes(bytes),
      workloads: count(workloads, 'workload'),
      reason: savingReasons[reason].words,
      step: savingReasons[reason].step,
    })),
  };
}
