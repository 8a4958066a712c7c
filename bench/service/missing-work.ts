import { compareText } from '../../src/base/foundation/text.ts';
import type { ProblemKind } from '../../src/rank/cluster/problems/problem.ts';
import type { NodeDetail } from '../../src/show/answers/nodes/nodes.ts';
import type { Status } from '../../src/show/answers/status.ts';
import { makeCluster } from '../cluster.ts';
import type { ClusterSize } from '../start-wire-server.ts';
import type { RefreshLine } from './measured-service.ts';

const unread: readonly ProblemKind[] = [
  'priority_classes_unread',
  'kubelet_thresholds_unread',
  'pod_specs_unread',
];

async function ask<Answer>(serviceUrl: string, path: string): Promise<Answer> {
  const response = await fetch(`${serviceUrl}/api/v1/${path}`);
  if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`);
  return (await response.json()) as Answer;
}

export const statusOf = (serviceUrl: string): Promise<Status> => ask(serviceUrl, 'status');

/** What the service has not read or computed. A build that leaves out work must not count as cheap. */
export async function missingWork(
  serviceUrl: string,
  refresh: RefreshLine,
  { nodes }: ClusterSize,
): Promise<string[]> {
  const { problems = [], extras = [] } = (await statusOf(serviceUrl)).data ?? {};
  const missing = problems.filter(({ kind }) => unread.includes(kind)).map(({ message }) => message);
  if (refresh.windowCoverageRatio < 1) missing.push('the window is not full');
  if (!refresh.plannedChanges) missing.push('there is no plan');
  for (const { name, error } of extras)
    if (error !== null) missing.push(`the extra ${name} reports: ${error}`);
  // Kubelets are read in this order. A request for all nodes would add to the next refresh.
  const last = makeCluster({ pods: 0, nodes })
    .nodes.map(({ name }) => name)
    .sort(compareText)
    .at(-1);
  const { thresholdSource } = await ask<NodeDetail>(serviceUrl, `nodes/${last}`);
  return thresholdSource === 'kubelet' ? missing : [...missing, `the thresholds of ${last} are unknown`];
}
