import type { Labels } from '../../../base/prometheus/client.ts';
import type { LabelKeys } from '../../inputs/queries/scope.ts';
import { podSpecsRemedy } from './order-doubts.ts';
import { firstFew, type InputProblem, problem } from './problem.ts';

const dependsOnOrder =
  'depends on the order of init containers, which no metric shows. Sidecars are assumed to start first, so it may be too high';

/** What is assumed about a pod if its series are ambiguous. */
const assumptions = {
  sidecar_order_unknown: {
    kind: 'sidecar_order_unknown',
    subject: 'init_request',
    text: (pods: string) => `the request of ${pods} ${dependsOnOrder}`,
    remedy: `scrape kube-scheduler's /metrics/resources, which has the exact request, or ${podSpecsRemedy}`,
  },
  disk_sidecar_order: {
    kind: 'sidecar_order_unknown',
    subject: 'init_disk_request',
    text: (pods: string) => `the ephemeral-storage request of ${pods} ${dependsOnOrder}`,
    remedy: 'read the running cluster instead of Prometheus for the exact order',
  },
  pod_generations_overlap: {
    kind: 'pod_generations_overlap',
    subject: 'pods',
    text: (pods: string) =>
      `old and new series overlap for ${pods} recreated with the same name. The newest is shown, and a running one before a pending one`,
    remedy: 'wait: the old series expire within five minutes',
  },
} as const;

/** One problem for all the pods that an assumption applies to. */
export function assumptionProblems(
  assumption: keyof typeof assumptions,
  pods: readonly Labels[],
  keys: LabelKeys,
): InputProblem[] {
  if (pods.length === 0) return [];
  const { kind, subject, text, remedy } = assumptions[assumption];
  const names = firstFew(pods.map((labels) => `${labels[keys.namespace]}/${labels[keys.pod]}`));
  const nodes = [...new Set(pods.map((labels) => labels[keys.node] ?? ''))];
  const message = `${text(pods.length === 1 ? '1 pod' : `${pods.length} pods`)}: ${names}`;
  return [problem(kind, { subject, nodes, message, remedy })];
}
