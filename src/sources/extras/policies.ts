/** What decides whether a patch would be admitted and kept: quotas, LimitRanges, operators and vertical autoscalers. */

import type { PrometheusClient } from '../../base/prometheus/client.ts';
import { withWitness } from '../../base/prometheus/witness.ts';
import type { ReviewFacts } from '../../plan/review/workload-sizing.ts';
import { boundsFromSeries } from '../../rank/cluster/pods/namespace-bounds.ts';
import { settersFromSeries } from '../../rank/cluster/workloads/amount-setters.ts';
import { planInputIds } from '../../rank/inputs/catalogue/catalogue.ts';
import { collectInputs } from '../../rank/inputs/refresh/collect.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import { withListedPolicies } from './listed-policies.ts';
import type { SnapshotExtra } from './snapshot-extra.ts';

export interface Policies extends Pick<ReviewFacts, 'boundsOf' | 'setterOf'> {
  /** The clusters that existed when the policies were read. */
  readonly clusters: readonly (string | undefined)[];
}

/** Policies that vanished in the last 20 minutes still count, because their shard of kube-state-metrics may be down. */
function withVanished(client: PrometheusClient): PrometheusClient {
  return {
    range: (query) => client.range(query),
    instant: (query) =>
      client.instant({ ...query, query: `(${query.query}) or last_over_time((${query.query})[20m:1m])` }),
  };
}

export const policies: SnapshotExtra<Policies> = {
  name: 'policies',
  subject: 'plan',
  what: 'quotas, LimitRanges and autoscalers',
  cost: 'There is no plan.',
  keptMinutes: 60,
  needsNoWeek: true,
  interval: every(30, 'Quotas, LimitRanges, owners of Deployments and vertical autoscalers'),
  isTriggered: ({ snapshot }, last) =>
    clustersIn(snapshot.nodes).some((name) => !last.clusters.includes(name)),
  async run(question, { snapshot, witness }) {
    const client = withVanished(witness ? withWitness(question.client, witness) : question.client);
    const { rows } = await collectInputs(planInputIds, { ...question, client, isOptional: true });
    const [error] = planInputIds.flatMap((id) => rows[id].error ?? []);
    if (error !== undefined) throw error;
    const stored = { boundsOf: boundsFromSeries(rows), setterOf: settersFromSeries(rows) };
    const all = await withListedPolicies(stored, rows, question.scope.list);
    return { ...all, clusters: clustersIn(snapshot.nodes) };
  },
};
