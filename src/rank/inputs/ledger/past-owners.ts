/** The owners of ReplicaSets and Jobs in past hours of the ledger. */

import { formatDuration, hourMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { oneOf } from '../../../base/prometheus/promql.ts';
import { askByName, askHistoryInParts, askList, maxObjectsByName } from '../queries/ask-in-parts.ts';
import type { HoursQuestion } from '../queries/hours.ts';
import { narrow } from '../queries/scope.ts';
import { withListedOwners } from '../workloads/listed-owners.ts';
import { ownerQuery } from '../workloads/owner-inputs.ts';

/** For each kind of controller, the label that holds its name in the `kube_…_owner` series. */
export const ownedLabels = {
  ReplicaSet: 'replicaset',
  ReplicationController: 'replicationcontroller',
  Job: 'job_name',
} as const;

export type OwnedKind = keyof typeof ownedLabels;

/** The owners that controllers had in these hours. @throws PrometheusError */
export async function askOwners(
  question: HoursQuestion,
  kind: OwnedKind,
  names: readonly string[],
): Promise<readonly Sample[]> {
  const { hours, scope } = question;
  const label = ownedLabels[kind];
  const timeMs = Math.min(question.timeMs, hours.last * hourMs);
  const range = formatDuration((hours.last - hours.first + 1) * hourMs);
  const ask = (matchers: readonly string[]): Promise<readonly Sample[]> =>
    askList('owner_history', ownerQuery(narrow(scope, matchers), label, range), {
      ...question,
      timeMs,
    });
  const stored = await (names.length > maxObjectsByName
    ? askHistoryInParts(label, ask)
    : askByName(names, (some) => ask([oneOf(label, some)])));
  return kind === 'Job' ? withListedOwners(stored, names, scope) : stored;
}
