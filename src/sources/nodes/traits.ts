/** Reads the labels, roles, taints and sizes that name the pools of nodes. */

import type { Sample } from '../../base/prometheus/client.ts';
import type { KnownTraits } from '../../plan/placement/node-pools.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { zoneLabel } from '../../rank/cluster/pools/pools.ts';
import { poolLabelsOf } from '../../rank/inputs/pools/pool-labels.ts';
import { traitsQuery } from '../../rank/inputs/pools/pool-queries.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { exportedName } from '../../rank/inputs/workloads/pod-labels.ts';
import { traitsOf, zoneOf } from './node-traits.ts';

/** Long enough that a restart of kube-state-metrics renames no pool. */
const range = '15m';

/** @throws PrometheusError */
export async function readTraits(question: Question): Promise<KnownTraits> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const labels = poolLabelsOf(scope);
  const stored = await askSamples(
    'node_traits',
    traitsQuery(scope, [...new Set([...labels, exportedName(zoneLabel)])], range),
    question,
  );
  // A node that only the API has would lack its size, which names its pool if no label does.
  const known = new Set(stored.map((sample) => sample.labels[keys.node]));
  const hasPools = stored.some((sample) => labels.some((label) => sample.labels[label]));
  const samples = hasPools
    ? stored
    : [...stored, ...(await listedLabels(scope)).filter((one) => known.has(one.labels[keys.node]))];
  const byNode = Map.groupBy(samples, (sample) => joinKey(clusterOf(sample, keys), sample.labels[keys.node]));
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

/** Returns the labels of the nodes in the Kubernetes API, as rows of `traitsQuery`. */
async function listedLabels({ list, labels: { ksm: keys } }: QueryScope): Promise<Sample[]> {
  const { objects = [], cluster = '' } = (await list?.('nodes')) ?? {};
  return objects.map(({ name, scheduling }) => ({
    labels: {
      ...Object.fromEntries(
        Object.entries(scheduling.labels ?? {}).map(([key, value]) => [exportedName(key), value]),
      ),
      ...(keys.cluster !== undefined && { [keys.cluster]: cluster }),
      [keys.node]: name,
      trait: 'labels',
    },
    value: 1,
  }));
}
