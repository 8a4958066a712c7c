/** What the plan says about one workload. `review/plan.ts` decides it, and every view shows it. */

/** The display name of each status, in the order in which views list them. */
export const planStatuses = {
  ready: 'Ready',
  needs_decision: 'Needs a decision',
  fix_the_code: 'Fix the code',
  set_elsewhere: 'Set elsewhere',
  unsafe: 'Unsafe',
} as const;

export type PlanStatus = keyof typeof planStatuses;

export const planStatusIds = Object.keys(planStatuses) as [PlanStatus, ...PlanStatus[]];

export interface PlanEntry {
  readonly status: PlanStatus;
  /** What is left for a person to do or to know. Only a ready workload may have none. */
  readonly note: string | undefined;
  /** The request of one pod with the patch. Undefined without a patch. */
  readonly requestBytes: number | undefined;
  /** What the patch adds for all its pods; negative = freed, 0 without a patch. */
  readonly changeBytes: number;
}
