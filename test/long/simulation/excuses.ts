/** Which wrong or missing statement a reported problem excuses: only one about its own topic, cluster and nodes. */
import type { ServiceAnswers } from './product.ts';
import { rankQueries } from './queries.ts';

const ofPresent = ['store_lags', 'sources_disagree', 'audit'];

/** The kinds and subjects of problems. */
const topics = {
  pods: [...ofPresent, ...rankQueries],
  headroom: [
    ...ofPresent,
    'node_capacity',
    'node_allocatable',
    'node_working_set',
    'pods_working_set',
    'node_names',
  ],
  growth: ['nodes'],
  limits: [...ofPresent, 'limits'],
  history: ['store_lags', 'pod_peak', 'workloads'],
  evictions: ['store_lags', 'evictions'],
} satisfies Record<string, readonly string[]>;

export type Topic = keyof typeof topics;

/** A failed refresh excuses everything, because the service then says that its answers are old. */
export function isExcused(
  service: ServiceAnswers | undefined,
  about: readonly Topic[],
  node?: string,
): boolean {
  const names = about.flatMap((topic) => topics[topic]);
  return (
    service?.problems.some(
      ({ raisesAlert, kind, subject, nodes }) =>
        raisesAlert &&
        (names.includes(kind) || names.includes(subject)) &&
        (node === undefined || nodes === undefined || nodes.includes(node)),
    ) ?? true
  );
}
