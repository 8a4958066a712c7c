import type { NodeDetail } from '../src/answers/nodes.ts';
import type { Status } from '../src/answers/status.ts';
import type { ProblemKind } from '../src/cluster/problem.ts';
import { compareText } from '../src/foundation/text.ts';
import { makeCluster } from './cluster.ts';

const unread: readonly ProblemKind[] = [
  'priority_classes_unread',
  'kubelet_thresholds_unread',
  'pod_specs_unread',
];

/** What the service has not read from the Kubernetes API of a cluster with so many nodes. */
export async function missingFromKubernetes(serviceUrl: string, nodes: number): Promise<string[]> {
  const ask = async <Answer>(path: string): Promise<Answer> =>
    (await (await fetch(`${serviceUrl}/api/v1/${path}`)).json()) as Answer;
  const problems = (await ask<Status>('status')).data?.problems ?? [];
  const missing = problems.filter(({ kind }) => unread.includes(kind)).map(({ message }) => message);
  // Kubelets are read in this order. A request for all nodes would add to the next refresh.
  const last = makeCluster({ pods: 0, nodes })
    .nodes.map(({ name }) => name)
    .sort(compareText)
    .at(-1);
  const { thresholdSource } = await ask<NodeDetail>(`nodes/${last}`);
  return thresholdSource === 'kubelet' ? missing : [...missing, `the thresholds of ${last}`];
}
