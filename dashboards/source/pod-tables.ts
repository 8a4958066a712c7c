/** The tables of pods on Workloads. They read only series that every pod has with --metrics.compact. */

import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { everyPod, nodeKey, podKey, podNameKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';
import { links } from './links.ts';
import { colors, groups, type Shown, states } from './look.ts';
import { rankCaveat, theWindow } from './panels.ts';
import { describedPods, ofPickedPods } from './pickers.ts';
import { podsWithoutRank, podsWithoutRequest, podsWithRequest, rankNow } from './pod-sets.ts';
import { groupOf, inClusters, inNamespaces } from './queries.ts';
import { type Columns, ratioColumns, table } from './table.ts';

const maxPods = 1000;
const cutOff = `the first ${maxPods.toLocaleString('en-US')}`;

const among = (rows: string, vector: string): string => `${vector} and on (${podNameKey}) ${rows}`;

const classes = maxBy(`${podNameKey}, qos_class`, everyPod(inNamespaces));

const labelsOf = (rows: string): string[] => [
  among(rows, classes),
  among(rows, maxBy(`${podKey}, group`, groupOf(inNamespaces))),
];

/** The state is negative if it is about disk, because a plain "Evicting" would contradict the node's free memory. */
const nodeState = minBy(
  nodeKey,
  `-${select(metrics.nodeState.name, inClusters, 'kind=~"disk|inodes"')} or ${select(metrics.nodeState.name, inClusters)}`,
);
const nodeStates: Shown = {
  ...states,
  ...Object.fromEntries(Object.entries(states).map(([number, look]) => [`-${number}`, look])),
  [-stateNumbers.evicting]: { text: 'Evicting (disk)', color: colors.bad },
  [-stateNumbers.tight]: { text: 'Tight (disk)', color: colors.warning },
};

/** These columns say how close a pod is to an eviction. */
function urgencyColumns(rows: string): Columns {
  const ofItsNode = (vector: string): string => `0 * ${rows} + on (${nodeKey}) group_left () ${vector}`;
  return {
    Rank: { expr: among(rows, minBy(podKey, rankNow)), pixels: 56 },
    Node: { label: 'node', links: links.node },
    'Node state': { expr: ofItsNode(nodeState), shown: nodeStates, pixels: 108 },
  };
}

const urgencyMeaning = `Rank 1 is evicted first on its node, once that node runs out of memory. That is urgent if the node is Tight or Evicting. ${rankCaveat} To see further pods, use the pickers at the top.`;

const size = { width: 24, height: 9 } as const;
const pod = { label: 'pod', links: links.pod } as const;
const labelColumns: Columns = {
  Namespace: { label: 'namespace' },
  'QoS class': { label: 'qos_class' },
  'Group now': { label: 'group', shown: groups },
};

const highest = `topk(${maxPods}, ${ofPickedPods(podsWithRequest)})`;
const unrequested = `bottomk(${maxPods}, ${ofPickedPods(podsWithoutRequest)})`;
const listed = `(${highest} or ${unrequested})`;

/** This value stands for the ratio of a pod without a request, and sorts it after all real ratios. */
const noRatio = -1;

export const podTableTitle = `Running pods by their own memory peak / request (${cutOff})`;

export const podTable = table({
  ...size,
  title: podTableTitle,
  description: `Peak / request is the pod's highest working set in ${theWindow}, divided by its memory request. A young pod has only its own life. Pods without a request have no ratio, and follow the others. Of those, the table has ${cutOff} in line. Pods without a rank have their own table below. ${urgencyMeaning}`,
  noValue: 'No evictable pod matches the choices at the top',
  sortBy: 'Peak / request',
  descending: true,
  labels: labelsOf(listed),
  columns: {
    Pod: pod,
    ...ratioColumns(`${highest} >= 0 or 0 * ${unrequested} + ${noRatio}`, {
      shown: { [noRatio]: { text: 'No request', color: colors.over } },
      fullBar: 4,
      pixels: 131,
    }),
    ...labelColumns,
    ...urgencyColumns(listed),
  },
})
  // The id of the released panel, which links name.
  .id(112_575_136);

const unranked = `topk(${maxPods}, ${among(describedPods, podsWithoutRank)})`;

export const unrankedTableTitle = `Pods without a rank (${cutOff}, whichever group is chosen)`;

export const unrankedTable = table({
  ...size,
  title: unrankedTableTitle,
  description:
    'The kubelet never evicts static and system-critical pods. What they use above their request gets other pods evicted. A pod without a group is on a node that lacks data. A pod of another group has a PriorityClass of unknown value: set --priority-classes. Pods without a request are not listed.',
  noValue: 'None found',
  sortBy: 'Peak / request',
  descending: true,
  labels: labelsOf(unranked),
  columns: {
    Pod: pod,
    ...ratioColumns(unranked),
    ...labelColumns,
    Node: { label: 'node', links: links.node },
  },
});
