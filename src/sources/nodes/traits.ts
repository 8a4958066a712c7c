/** Reads the labels, roles, taints and sizes that name the pools of nodes. */

import { groupBy } from '../../base/foundation/maps.ts';
import type { KnownTraits } from '../../plan/placement/node-pools.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { zoneLabel } from '../../rank/cluster/pools/pools.ts';
import { traitsQuery } from '../../rank/inputs/pools/pool-queries.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { exportedName } from '../../rank/inputs/workloads/pod-labels.ts';
import { poolLabelsOf, traitsOf, zoneOf } from './node-traits.ts';

/** Long enough that a restart of kube-state-metrics renames no pool. */
const range = '15m';

/** @throws PrometheusError */
export async function readTraits(question: Question): Promise<KnownTraits> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const labels = poolLabelsOf(scope);
  const samples = await askSamples(
    'node_traits',
    traitsQuery(scope, [...new Set([...labels, exportedName(zoneLabel)])], range),
    question,
  );
  const byNode = groupBy(samples, (sample) => joinKey(clusterOf(sample, keys), sample.labels[keys.node]));
  return new Map(
    [...byNode].map(([key, nodeSamples]) => [
      key,
      {
        ...traitsOf(nodeSamples[0]?.labels[keys.node] ?? '', nodeSamples, labels),
        zone: zoneOf(nodeSamples),
      },
    ]),
  );
}
