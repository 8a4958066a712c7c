/** The table that splits unused memory by what holds it back. Every view shows these rows. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count } from '../../base/foundation/words.ts';
import {
  type PlanRow,
  type Saving,
  type SavingReason,
  savingsOf,
} from '../../rank/cluster/workloads/plan-row.ts';

interface ReasonTexts {
  readonly words: string;
  /** @param review is the command, as its medium spells it. */
  readonly step: (review: string) => string;
  /** Replaces the step in the web UI, where the row links to its workloads. */
  readonly onPage?: string;
}

/** In the order of the table. In a terminal of 80 columns, only the rows with the longest steps may take two lines. */
export const savingReasons: Readonly<Record<SavingReason, ReasonTexts>> = {
  ready: {
    words: 'ready',
    step: (review) => `Run ${review} --write FOLDER.`,
    onPage: 'Open these workloads, and choose Download patches.',
  },
  equal_limit: {
    words: 'the request equals the limit',
    step: () => 'Set review.keep-limits, or add --keep-limits.',
  },
  guaranteed: {
    words: 'the limit must fall too',
    step: (review) => `Run ${review} --limits if it is advised.`,
  },
  earlier_peak: {
    words: 'an earlier peak',
    step: (review) => `Run ${review} --verbose to decide.`,
    onPage: "Answer the question on each workload's page.",
  },
  set_elsewhere: {
    words: 'set elsewhere',
    step: (review) => `Run ${review} --write FOLDER to find it.`,
    onPage: 'Change each amount at the place that its status names.',
  },
  busier_cluster: {
    words: 'another cluster needs more',
    step: (review) => `Use separate files, set review.environment, and run ${review} --write FOLDER.`,
  },
  unsafe: {
    words: 'not safe now',
    step: (review) => `Run ${review} --verbose to see why.`,
    onPage: 'Read why in the status of each workload.',
  },
  little_evidence: { words: 'too little evidence yet', step: () => '' },
};

export const reviewCommand = 'kubectl evictrank review';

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

export interface SavingCells extends Readonly<Record<'amount' | 'workloads' | 'reason' | 'step', string>> {
  readonly id: SavingReason;
}

export const savingColumns = [
  { title: 'Memory', align: 'right', text: ({ amount }: SavingCells) => amount },
  { title: 'In', align: 'right', text: ({ workloads }: SavingCells) => workloads },
  { title: 'State', text: ({ reason }: SavingCells) => reason },
  { title: 'Step', text: ({ step }: SavingCells) => step },
] as const;

/** Returns undefined if everything is ready, because the plan's headline then says it all. */
export function savingTable(rows: readonly SavingRow[], review = reviewCommand): SavingTable | undefined {
  const heldBytes = rows.reduce((sum, { reason, bytes }) => sum + (reason === 'ready' ? 0 : bytes), 0);
  if (heldBytes === 0) return undefined;
  const isFurther = rows.some(({ reason }) => reason === 'ready');
  return {
    title: `A ${isFurther ? 'further ' : ''}saving of up to ${readableBytes(heldBytes)} is held back`,
    rows: rows.map(({ reason, workloads, bytes }) => ({
      id: reason,
      amount: readableBytes(bytes),
      workloads: count(workloads, 'workload'),
      reason: savingReasons[reason].words,
      step: savingReasons[reason].step(review),
    })),
  };
}
