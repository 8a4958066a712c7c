/** What one workload adds to the totals of the plan. `plan/review/plan-rows.ts` decides it, and every total is a sum of rows. */

import type { PlanStatus } from './workload-figures.ts';

export type SavingReason =
  | 'ready'
  | 'equal_limit'
  | 'guaranteed'
  | 'earlier_peak'
  | 'set_elsewhere'
  | 'busier_cluster'
  | 'unsafe'
  | 'little_evidence';

export interface NewAmount {
  /** The request of one pod. */
  readonly requestBytes: number;
  /** What it adds for all pods. It is negative if it frees memory. */
  readonly changeBytes: number;
}

export interface Saving {
  readonly reason: SavingReason;
  readonly bytes: number;
}

export interface PlanRow {
  readonly status?: PlanStatus | undefined;
  /** What a patch would set if the workload had a manifest of its own. */
  readonly own?: NewAmount | undefined;
  /** What its patch sets. It differs from `own` only for a manifest that clusters may share. */
  readonly patch?: NewAmount | undefined;
  /** What it could free in addition to its patch, and the first thing in the way. */
  readonly held?: Saving | undefined;
  /** A cluster that needs more than its own cut, and may deploy the same manifest. */
  readonly busierCluster?: string | undefined;
  /** Replaces this row in a view of its cluster alone, whose file needs no patch that fits all others. Only a snapshot has it. */
  readonly inOwnFile?: PlanRow;
}

/** Whether the patch sets another amount than the workload would get alone. */
export function isSizedForOthers({ own, patch }: PlanRow): boolean {
  return own?.requestBytes !== patch?.requestBytes || own?.changeBytes !== patch?.changeBytes;
}

/** Whether a figure that counts its own amount holds only if each cluster has its own manifests. */
export function needsOwnManifest(row: PlanRow): boolean {
  return isSizedForOthers(row) || (row.own !== undefined && row.busierCluster !== undefined);
}

export function freedByPatch({ patch }: PlanRow): number {
  return Math.max(0, -(patch?.changeBytes ?? 0));
}

/** Splits what the workload can free into the part that its patch frees, and the rest. */
export function savingsOf(row: PlanRow): readonly Saving[] {
  const bytes = freedByPatch(row);
  return [...(bytes > 0 ? [{ reason: 'ready', bytes } as const] : []), ...(row.held ? [row.held] : [])];
}
