/** The tables of pods on Workloads. They read only series that every pod has with --metrics.compact. */

import { minBy, select } from '../../src/base/prometheus/promql.ts';
import { everyPod, nodeKey, podNameKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';
import { column } from './columns.ts';
import { colors, type Shown, states, unknownRatio, withoutRequest } from './look.ts';
import { theWindow } from './panels.ts';
import { describedPods, ofPickedPods } from './pickers.ts';
import { podsWithoutRank, podsWithoutRequest, podsWithRequest } from './pod-sets.ts';
import { evictableOf, groupOf, inClusters, inNamespaces } from './queries.ts';
import { podRanks, rankMeaning } from './ranks.ts';
import { type Columns, table } from './table.ts';

const maxPods = 1000;
const cutOff = `the first ${maxPods.toLocaleString('en-US')}`;

const among = (rows: string, vector: string): string => `${vector} and on (${podNameKey}) ${rows}`;

/** One for each pod, also while replicas disagree. */
const onePerPod = (label: string, vector: string): string =>
  `topk by (${podNameKey}) (1, group by (${podNameKey}, ${label}) (${vector}))`;

/** The class and group come with the ratio, so that an export of the first query has them. */
function described(ratios: string, groups: string): string {
  const withLabel = (label: string, vector: string): string =>
    `* on (${podNameKey}) group_left (${label}) ${onePerPod(label, vector)}`;
  return `(${ratios}) ${withLabel('qos_class', everyPod(inNamespaces))} ${withLabel('group', groups)}`;
}

const ratioColumns = (expr: string): Columns => ({
  ...column.ratio(expr),
  ...column.qosClass(expr),
  ...column.group(expr),
});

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

/** As a label, the state needs no query of its own, which would have to choose the pods again. */
const stateLabel = `count_values by (${nodeKey}) ("state", ${nodeState}) or on (${nodeKey}) group by (${nodeKey}) (${select(metrics.nodeComplete.name, inClusters)})`;

const urgencyMeaning = `Rank 1 is evicted first on its node, once that node runs out of memory. That is urgent if the node is Tight or Evicting. ${rankMeaning} To see further pods, use the pickers at the top.`;

const size = { width: 24, height: 9 } as const;

const highest = `topk(${maxPods}, ${ofPickedPods(podsWithRequest)})`;
const unrequested = `bottomk(${maxPods}, ${ofPickedPods(podsWithoutRequest)})`;
const listed = `(${highest} or ${unrequested})`;

const ratios = `clamp_min(${highest}, ${unknownRatio}) or 0 * ${unrequested} + ${withoutRequest}`;
const rows = `${described(ratios, groupOf(inNamespaces))} * on (${nodeKey}) group_left (state) (${stateLabel})`;

export const podTableTitle = `Running pods by their own memory peak / request (${cutOff})`;

export const podTable = table({
  ...size,
  title: podTableTitle,
  description: `Peak / request is the pod's highest working set in ${theWindow}, divided by its memory request. A young pod has only its own life. Pods without a request have no ratio, and follow the others. Of those, the table has ${cutOff} in line. Pods without a rank have their own table below. ${urgencyMeaning}`,
  noValue: 'No evictable pod matches the choices at the top',
  sortBy: 'Peak / request',
  descending: true,
  columns: {
    ...column.pod,
    ...ratioColumns(rows),
    ...column.memoryRank(among(listed, podRanks(inNamespaces, evictableOf(inNamespaces)))),
    ...column.node,
    'Node state': { label: 'state', from: rows, shown: nodeStates, pixels: 116 },
  },
})
  // The id of the released panel, which links name.
  .id(112_575_136);

const unranked = `topk(${maxPods}, ${among(describedPods, podsWithoutRank)})`;

const groupIfAny = `${groupOf(inNamespaces)} or on (${podNameKey}) ${select(metrics.podInfo.name, inNamespaces)}`;

export const unrankedTableTitle = `Pods without a rank (${cutOff}, whichever group is chosen)`;

export const unrankedTable = table({
  ...size,
  title: unrankedTableTitle,
  description:
    'The kubelet never evicts static and system-critical pods. What they use above their request gets other pods evicted. A pod without a group is on a node that lacks data. A pod of another group has a PriorityClass of unknown value: set --priority-classes. Pods without a request are not listed.',
  noValue: 'Every chosen pod has a rank',
  sortBy: 'Peak / request',
  descending: true,
  columns: { ...column.pod, ...ratioColumns(described(unranked, groupIfAny)), ...column.node },
});
