/**
 * A decision is a question that only a workload's owner can answer, because the series look the same for both answers. It has
 * the measured facts, and what each answer costs. `decide.ts` finds it, and every view shows these texts.
 */

import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { Margin, PlanEntry } from '../../rank/cluster/workloads/workload-figures.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { Target } from '../commands/spelling.ts';

export const decisionKinds = [
  'growth',
  'earlier_revisions',
  'large_raise',
  'rare_peak',
  'limit',
  'earlier_peak',
] as const;

export interface Decision {
  readonly kind: (typeof decisionKinds)[number];
  readonly question: string;
  /** What was measured, in sentences. */
  readonly facts: readonly string[];
  readonly answers: readonly [yes: Answer, no: Answer];
  /** If no patch can change the request, a sentence that names the place in which to change it. */
  readonly note: string | undefined;
  /** The difference between the answers, for all pods. */
  readonly effectBytes: number;
}

export interface Answer {
  readonly label: 'Yes' | 'No';
  /** A sentence with the amount, and with what it frees or adds. */
  readonly step: string;
  /** The request of one pod. Undefined if no node has room for it. */
  readonly requestBytes: number | undefined;
  /** What that adds for all pods; negative = freed. */
  readonly changeBytes: number | undefined;
  readonly risk: string;
  /** Undefined if nothing that can be copied would help. */
  readonly copy: Copy | undefined;
}

export interface Copy {
  readonly kind: 'command' | 'exception';
  readonly text: string;
  /** A sentence that tells the user where to add the text. */
  readonly place: string;
}

export type DecisionFacts = Partial<WorkloadSummary> & { readonly workload: WorkloadKey };

export interface DecisionContext {
  /** Without the plan's entry, there is no question about an earlier peak or a limit. */
  readonly entry?: Pick<PlanEntry, 'heldCut' | 'killFix' | 'placeNote'> | undefined;
  readonly margin?: Margin | undefined;
  /** What was read, which decides how a command names the workload. */
  readonly target?: Target | undefined;
  /** The hour of each eviction for memory. */
  readonly evictedHours?: readonly number[] | undefined;
}

/** What differs between the kinds. */
export interface Asked extends Pick<Decision, 'kind' | 'question' | 'facts'> {
  readonly yes: Omit<Answer, 'label'>;
  readonly no: Omit<Answer, 'label'>;
}
