import { nodeKey } from '../../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { tightRatio } from '../../../src/ranking/signal-state.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { dangerListPanel } from '../danger-list-panel.ts';
import {
  clusterDangerStats,
  importantPodsByDanger,
  nextPodOfNodes,
  nodesInDanger,
  stateOfNodes,
} from '../danger-panels.ts';
import { diskShareOf } from '../disk-panels.ts';
import { clusterEndings } from '../ending-panels.ts';
import { layOut, variables } from '../layout.ts';
import { limitPanel } from '../limit-panel.ts';
import { links } from '../links.ts';
import { states, yesIsBad } from '../look.ts';
import { stat, timeSeries } from '../panels.ts';
import { headroomOf, inClusters, nodeValue } from '../queries.ts';
import { table } from '../table.ts';

const headroom = headroomOf(inClusters);
const allocatable = nodeValue(metrics.nodeMemoryAllocatable, inClusters);
const memoryShare = `${headroom} / (${nodeValue(metrics.nodeMemoryCapacity, inClusters)} or ${allocatable})`;
const diskShare = diskShareOf(inClusters);
const overRequest = maxBy(
  `${nodeKey}, qos_class`,
  select(metrics.nodePods.name, inClusters, 'group="exceeds_request"'),
);

const spareNodes = stat({
  title: 'Spare nodes',
  description:
    'Nodes that the cluster can lose at once before a pod with a priority above 0 is evicted or fits on no node. At most 10. Not counted if nodes are added on demand.',
  noValue: 'Needs fixed nodes and priorities',
  width: 5,
  expr: `min(${select(metrics.spareNodes.name, inClusters)})`,
});

/** Idle nodes would set the scale, and those in danger would lie on the axis. */
const drawnShare = 2 * tightRatio;
const drawn = `less than ${100 * drawnShare}%`;

const trends = [
  { resource: 'Memory', share: memoryShare, needs: '' },
  { resource: 'Disk', share: diskShare, needs: '. Disk headroom needs node-exporter' },
].map(({ resource, share, needs }) =>
  timeSeries({
    title: `${resource} headroom over time`,
    isHeadroom: true,
    description: `The five nodes that came closest to their threshold, while they had ${drawn} of their capacity left. Below 0 the kubelet evicts pods.`,
    noValue: `No node is known to have had ${drawn} left${needs}`,
    width: 12,
    height: 7,
    unit: 'percentunit',
    leading: { legend: '{{cluster}} {{node}}', expr: `${share} < ${drawnShare}` },
  }),
);

const allNodes = table({
  title: 'Nodes',
  description:
    'Headroom is what is left until the first eviction. Next pod is the first that the nearest danger ends, or one of them if several are tied. Requests are a share of allocatable memory. A node reports pressure for some minutes after a shortage has ended.',
  width: 24,
  height: 10,
  sortBy: 'State',
  labels: nextPodOfNodes(inClusters),
  columns: {
    State: { expr: maxBy(nodeKey, stateOfNodes(inClusters)), shown: states },
    Node: { label: 'node', links: links.node },
    'Memory headroom': { expr: headroom, unit: 'bytes', level: 'headroom' },
    'Disk headroom': { expr: diskShare, unit: 'percentunit', level: 'headroomShare' },
    Namespace: { label: 'namespace' },
    'Next pod': { label: 'pod', links: links.nextPod },
    Requests: {
      expr: `${nodeValue(metrics.nodeMemoryRequests, inClusters)} / ${allocatable}`,
      unit: 'percentunit',
      level: 'fullness',
    },
    'Pods over request': {
      expr: `${sumBy(nodeKey, overRequest)} or 0 * (${nodeValue(metrics.nodeComplete, inClusters)} == 1)`,
    },
    'Reports pressure': { expr: nodeValue(metrics.nodePressure, inClusters), shown: yesIsBad },
  },
});

export const cluster = layOut({
  board: 'cluster',
  description: 'Which nodes are in danger, which pods are next, and what was evicted or killed?',
  from: 'now-6h',
  variables: [variables.cluster, variables.namespace, variables.priority],
  answer: [...clusterDangerStats, spareNodes, dataAge(4), nodesInDanger, ...clusterEndings],
  rows: {
    'How did it develop?': trends,
    'Which pods are in danger?': [importantPodsByDanger, limitPanel, dangerListPanel],
    'All nodes': [allNodes],
  },
});
