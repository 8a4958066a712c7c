/** The pod that is evicted first on each node. */

import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { podKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { evictedNow, groups, withoutRequest } from './look.ts';
import { theWindow } from './panels.ts';
import { firstInLine, groupOf, inClusters, inNamespaces, labeled, otherVictimOf } from './queries.ts';
import { ratioColumns, table } from './table.ts';

const first = `${firstInLine(inClusters, inNamespaces)} or ${otherVictimOf(inClusters, inNamespaces)}`;
const ofFirst = (vector: string): string => `${vector} and on (${podKey}) (${first})`;
const inDanger = select(metrics.podDangerDistance.name, 'cause!~".*_limit"', inNamespaces);
const forMemory = labeled(
  select(metrics.podEvictionDistance.name, inNamespaces),
  'cause',
  'memory.available',
);
const distance = minBy(`${podKey}, cause`, `${inDanger} or on (${podKey}) ${forMemory}`);
const noRequest = `(${select(metrics.podMemoryRequest.name, inNamespaces)} == 0) + ${withoutRequest}`;
const ratio = maxBy(
  podKey,
  `${select(metrics.podMemoryUsageRequestRatio.name, 'basis="peak"', inNamespaces)} or on (${podKey}) ${noRequest}`,
);

export const nextPods = table({
  title: 'First in line on each node',
  description: `For the worst signal of the node. A node has several rows if either pod may be first. Evicted after is how much more of that resource can be used, at least. Peak / request covers ${theWindow}. That ratio and the group are about memory, also if the signal is a disk.`,
  noValue: 'No pod of the chosen namespaces is first in line',
  width: 24,
  height: 8,
  sortBy: 'Evicted after',
  labels: [maxBy(`${podKey}, group`, ofFirst(groupOf(inNamespaces)))],
  columns: {
    Pod: { label: 'pod', links: links.pod },
    'Evicted after': { expr: ofFirst(distance), unit: 'bytes', shown: evictedNow, pixels: 125 },
    Node: { label: 'node', links: links.node },
    Signal: { label: 'cause', pixels: 135 },
    ...ratioColumns(ofFirst(ratio), { pixels: 115 }),
    'Memory group': { label: 'group', shown: groups, pixels: 135 },
    Namespace: { label: 'namespace' },
  },
});
