/** The pod that is evicted first on each node. */

import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { podKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { column } from './columns.ts';
import { withoutRequest } from './look.ts';
import { theWindow } from './panels.ts';
import { firstInLine, groupOf, inClusters, labeled, otherVictimOf } from './queries.ts';
import { table } from './table.ts';

const first = `${firstInLine(inClusters)} or ${otherVictimOf(inClusters)}`;
const ofFirst = (vector: string): string => `${vector} and on (${podKey}) (${first})`;
const inDanger = select(metrics.podDangerDistance.name, 'cause!~".*_limit"', inClusters);
const forMemory = labeled(select(metrics.podEvictionDistance.name, inClusters), 'cause', 'memory.available');
const distance = minBy(`${podKey}, cause`, `${inDanger} or on (${podKey}) ${forMemory}`);
const noRequest = `(${select(metrics.podMemoryRequest.name, inClusters)} == 0) + ${withoutRequest}`;
const ratio = maxBy(
  podKey,
  `${select(metrics.podMemoryUsageRequestRatio.name, 'basis="peak"', inClusters)} or on (${podKey}) ${noRequest}`,
);

export const nextPods = table({
  title: 'First in line on each node',
  description: `For the worst signal of the node, in all namespaces. A node has several rows if either pod may be first. Evicted after is how much more of that resource can be used, at least. Peak / request covers ${theWindow}. That ratio and the group are about memory, also if the signal is a disk.`,
  noValue: 'No node is ranked',
  width: 24,
  height: 8,
  sortBy: 'Evicted after',
  columns: {
    ...column.pod,
    ...column.evictedAfter(ofFirst(distance)),
    ...column.node,
    Signal: { label: 'cause', from: ofFirst(distance), pixels: 136 },
    ...column.ratio(ofFirst(ratio)),
    ...column.group(maxBy(`${podKey}, group`, ofFirst(groupOf(inClusters)))),
  },
});
