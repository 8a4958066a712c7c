/** The table of where the unused memory is. Every view shows these rows, and the page computes them for the workloads that it lists. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count } from '../../base/foundation/words.ts';
import type { Saving, SavingReason } from '../../rank/cluster/workloads/savings.ts';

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

/** Each workload is in one row. Empty rows are left out. */
export function savingRowsOf(savings: readonly Saving[]): readonly SavingRow[] {
  return savingReasonIds.flatMap((reason) => {
    const own = savings.filter((one) => one.reason === reason);
    const sum = (field: 'bytes' | 'readyBytes'): number => own.reduce((total, one) => total + one[field], 0);
    return own.length === 0
      ? []
      : { reason, workloads: own.length, bytes: sum('bytes'), readyBytes: sum('readyBytes') };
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
  if (rows.every(({ reason }) => reason === 'ready')) return undefined;
  const total = readableBytes(rows.reduce((sum, { bytes }) => sum + bytes, 0));
  return {
    title: `Requests can be lowered by up to ${total}`,
    rows: rows.map(({ reason, workloads, bytes, readyBytes }) => {
      const { words, step } = savingReasons[reason];
      const part = reason !== 'ready' && readyBytes > 0 ? ` (${readableBytes(readyBytes)} ready)` : '';
      return {
        amount: readableBytes(bytes),
        workloads: count(workloads, 'workload'),
        reason: words + part,
        step,
      };
    }),
  };
}
