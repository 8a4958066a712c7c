/** What lower requests can free, and what holds them back. `plan/review/savings.ts` decides it. */

export type SavingReason =
  | 'ready'
  | 'equal_limit'
  | 'guaranteed'
  | 'earlier_peak'
  | 'set_elsewhere'
  | 'busier_cluster'
  | 'unsafe'
  | 'little_evidence';

/** A workload whose request can be lowered. */
export interface Saving {
  /** The first thing in the way of the whole amount. */
  readonly reason: SavingReason;
  /** What all its pods would free if nothing were in the way. */
  readonly bytes: number;
  /** The part of it that the patches free. */
  readonly readyBytes: number;
}

/** What a workload adds to the totals of a plan, in addition to its entry. */
export interface Gain {
  readonly saving?: Saving | undefined;
  /** What its patch adds if clusters with the same amounts share a manifest. It is set only if that differs from its own change. */
  readonly sharedChangeBytes?: number | undefined;
}
