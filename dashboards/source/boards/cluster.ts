import { maxBy, minBy, select, sumBy } from '../../../src/base/prometheus/promql.ts';
import { tightRatio } from '../../../src/rank/ranking/signal-state.ts';
import { nodeKey } from '../../../src/show/alerts/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { column } from '../columns.ts';
import { allDangers, dangerTiles, firstDangers, importantPods, nodeCounts } from '../danger-panels.ts';
import { endTables, killRate, timeLine, timeLineVariables } from '../ending-panels.ts';
import { choice, idOf, layOut, variables } from '../layout.ts';
import { limitPanel } from '../limit-panel.ts';
import { counted, nodeFailures, states, yesIsBad } from '../look.ts';
import { nextPods } from '../next-pods.ts';
import { minStep, timeSeries, week } from '../panels.ts';
import {
  headroomOf,
  inClusters,
  inNamespaces,
  lowestOfNode,
  nodeValue,
  sortableStateOf,
} from '../queries.ts';
import { stat, textSizes } from '../stats.ts';
import { table } from '../table.ts';

const headroom = headroomOf(inClusters);
const diskShare = minBy(nodeKey, select(metrics.nodeDiskHeadroomRatio.name, inClusters));
const overRequest = maxBy(
  `${nodeKey}, qos_class`,
  select(metrics.nodePods.name, inClusters, 'group="exceeds_request"'),
);

/** The tile keeps the id of its first title, so that links to it still work. */
const spareNodes = stat({
  title: 'Spare nodes now',
  description:
    'Nodes whose pods the rest of the cluster has room for now, up to 10. A pod with a local volume may still be unable to move: `evictrank lose-node` shows that. Pods with a negative priority are ignored. There is no count if nodes are added on demand.',
  noValue: 'Not counted',
  width: 6,
  ...counted('node'),
  shown: nodeFailures,
  expr: `min(${select(metrics.spareNodes.name, inClusters)})`,
}).id(idOf({ type: 'stat', title: 'Spare nodes' }));

/** Idle nodes would set the scale, and those in danger would lie on the axis. */
const drawnShare = 2 * tightRatio;
const drawn = `less than ${100 * drawnShare}%`;

const trend = timeSeries({
  title: 'Headroom over time',
  isHeadroom: true,
  description: `The five nodes that came closest to a threshold for memory or disk, while they had ${drawn} of their capacity left. Each point is the lowest value of its step. Below 0 the kubelet evicts pods.`,
  noValue: `No node is known to have had ${drawn} left`,
  width: 24,
  height: 8,
  unit: 'percentunit',
  leading: {
    legend: '{{cluster}} {{node}}',
    expr: `${lowestOfNode(metrics.nodeDangerDistanceRatio, inClusters)} < ${drawnShare}`,
  },
}).interval(minStep);

const allNodes = table({
  title: 'Nodes',
  description:
    'Memory and disk are what is left until the first eviction. Lowest sample and Days at 0 are about memory in the window, 7 days by default. They miss a shortage between two scrapes. Uncertain is about the eviction order. Pods over counts those over their request. A node reports pressure for some minutes after a shortage has ended.',
  width: 24,
  height: 10,
  sortBy: 'State',
  columns: {
    ...column.node,
    State: { expr: sortableStateOf(inClusters), shown: states, hasFractions: true, pixels: 85 },
    'Memory left': { expr: headroom, unit: 'bytes', level: 'headroom' },
    'Lowest sample': {
      expr: nodeValue(metrics.nodeLowestHeadroom, inClusters),
      unit: 'bytes',
      level: 'headroom',
    },
    'Days at 0': {
      expr: nodeValue(metrics.nodeDays, 'threshold="reached"', inClusters),
      level: 'anyIsWarning',
    },
    'Disk left': { expr: diskShare, unit: 'percentunit', level: 'headroomShare' },
    'Pods over': {
      expr: `${sumBy(nodeKey, overRequest)} or 0 * (${nodeValue(metrics.nodeComplete, inClusters)} == 1)`,
      level: 'anyIsOver',
    },
    Uncertain: { expr: nodeValue(metrics.nodeOrderUncertain, inClusters), pixels: 86, shown: yesIsBad },
    Pressure: { expr: nodeValue(metrics.nodePressure, inClusters), shown: yesIsBad },
  },
});

/** The danger of a node concerns all its pods, so this picker applies only to the tables of pods in collapsed rows. */
const namespaces = choice(
  'namespace',
  'Namespace in details',
  select(metrics.workloadReplicas.name, inClusters),
  'all',
);

export const cluster = layOut({
  board: 'cluster',
  description: 'Is anything in danger, and who is next?',
  from: `now-${week}`,
  // The time line reads a week at each refresh.
  refresh: '2m',
  pagePath: 'overview',
  variables: [variables.cluster, namespaces, variables.priority, ...timeLineVariables],
  answer: [
    nodeCounts,
    ...[spareNodes, dataAge(4)].map((panel) => panel.height(3).text(textSizes(14, 26))),
    firstDangers,
    timeLine,
    nextPods,
  ],
  details: {
    'All dangers': [...dangerTiles, ...allDangers],
    'All nodes': [allNodes, trend],
    'Evicted and killed pods': [...endTables(inNamespaces), killRate(inNamespaces)],
    'Important pods and limits': [importantPods, limitPanel],
  },
});
