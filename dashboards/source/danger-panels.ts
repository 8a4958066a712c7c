/** The panels about the nearest danger of nodes and pods, whether that is memory, disk or a limit. */
import { nodeKey, podKey } from '../../src/alerts/promql.ts';
import { maxBy, minBy, select } from '../../src/prometheus/promql.ts';
import type { NodeState } from '../../src/ranking/signal-row.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { causes, stateNumbers, states, yesIsBad } from './look.ts';
import { stat } from './panels.ts';
import { inClusters, inNamespaces, labeled, onNode, podValue } from './queries.ts';
import { type Columns, table } from './table.ts';

const inDanger = 'state=~"evicting|tight"';
const forMemory = 'cause="memory.available"';

/** While two replicas disagree for a moment, `topk` keeps one series of each node or pod. */
const onePer = (key: string, labels: string, vector: string): string =>
  `topk by (${key}) (1, ${maxBy(`${key}, ${labels}`, vector)})`;

const dangerOf = (...matchers: readonly string[]): string => select(metrics.nodeDanger.name, ...matchers);

/** The key in `states` for each node, with the label `cause`. If replicas disagree, the worse state counts. */
export function stateOfNodes(matchers: string): string {
  const numbered = Object.entries(stateNumbers).map(
    ([state, number]) => `${number} * ${dangerOf(matchers, `state="${state}"`)}`,
  );
  return `bottomk by (${nodeKey}) (1, ${minBy(`${nodeKey}, cause`, numbered.join(' or '))})`;
}

/** The pod that the nearest danger of each node ends first. Only nodes in danger export it. */
export function nextPodOfNodes(matchers: string): string {
  const forNodesOfMemory = (rank: string): string =>
    `${rank} == 1 and on (${nodeKey}) ${dangerOf(matchers, forMemory)}`;
  const candidates = [
    select(metrics.nodeDangerPod.name, matchers),
    forNodesOfMemory(select(metrics.podKernelRank.name, matchers)),
    forNodesOfMemory(select(metrics.podEvictionRiskRank.name, 'basis="now"', matchers)),
  ];
  return onePer(nodeKey, 'namespace, pod', candidates.join(` or on (${nodeKey}) `));
}

/** A value of the danger that `stateOfNodes` names. */
const amountOf = ({ name }: { readonly name: string }, matchers: string): string =>
  minBy(nodeKey, `${select(name, matchers)} and on (${nodeKey}, cause) ${stateOfNodes(matchers)}`);

/** @param others matches the nodes of which one must exist for the count to be 0 and not unknown. */
const countOf = (state: NodeState, others: string): string =>
  `count(${stateOfNodes(inClusters)} == ${stateNumbers[state]}) or 0 * count(${dangerOf(inClusters, others)})`;
const known = 'state!="unknown"';
const noState = 'Unknown. Run evictrank check';

export const clusterDangerStats = [
  stat({
    title: 'Nodes evicting',
    description: 'Nodes with a signal below its threshold, for memory or disk.',
    noValue: noState,
    width: 5,
    expr: countOf('evicting', known),
    level: 'noneIsGoodElseBad',
  }),
  stat({
    title: 'Nodes tight',
    description:
      'Nodes that are close to a threshold, are growing toward one, report pressure, or have a pod near its own limit.',
    noValue: noState,
    width: 5,
    expr: countOf('tight', known),
    level: 'noneIsGood',
  }),
  stat({
    title: 'Nodes unknown',
    description:
      'Nodes whose data is missing, Windows nodes and virtual nodes. They may be in danger. `evictrank check` says what is missing.',
    width: 5,
    expr: countOf('unknown', ''),
    level: 'anyIsWarning',
  }),
];

const ofEndangered = (vector: string): string =>
  `(${vector}) and on (${nodeKey}) ${dangerOf(inClusters, inDanger)}`;
const diskNear = `label_replace(${select(metrics.nodeDiskNearEviction.name, inClusters)}, "cause", "$1", "signal", "(.+)")`;
const memoryNear = labeled(select(metrics.nodeNearEviction.name, inClusters), 'cause', 'memory.available');
const near = maxBy(
  nodeKey,
  `(${diskNear} or ${memoryNear}) and on (${nodeKey}, cause) ${dangerOf(inClusters, inDanger)}`,
);

export const nodesInDanger = table({
  title: 'Nodes in danger',
  description:
    'Every node that is evicting or tight, with its nearest danger. Headroom is what is left until the threshold or limit. Near eviction is the condition of the alerts. The next pod for disk needs ephemeral_storage_pod_usage.',
  noValue: 'No node is known to be in danger',
  width: 24,
  height: 7,
  sortBy: 'State',
  labels: ofEndangered(nextPodOfNodes(inClusters)),
  columns: {
    State: { expr: ofEndangered(stateOfNodes(inClusters)), shown: states },
    Node: { label: 'node', links: links.node },
    Signal: { label: 'cause', shown: causes },
    Headroom: {
      expr: ofEndangered(amountOf(metrics.nodeDangerDistance, inClusters)),
      unit: 'bytes',
      level: 'headroom',
      pixels: 120,
    },
    'Of capacity': {
      expr: ofEndangered(amountOf(metrics.nodeDangerDistanceRatio, inClusters)),
      unit: 'percentunit',
      level: 'headroomShare',
    },
    'Near eviction': { expr: near, shown: yesIsBad },
    Namespace: { label: 'namespace' },
    'Next pod': { label: 'pod', links: links.nextPod },
  },
});

export const nodeDangerStats = [
  stat({
    title: 'State',
    description: 'The state of the nearest danger of this node: memory, disk, or a limit of one of its pods.',
    width: 5,
    expr: maxBy(nodeKey, stateOfNodes(onNode)),
    legend: '{{cluster}} {{node}}',
    shown: states,
  }),
  stat({
    title: 'Nearest danger',
    description:
      'The worst signal, or the kind of limit that a pod is near. Without any danger, it is memory.',
    width: 5,
    expr: `label_replace(${stateOfNodes(onNode)}, "cause", "$1 limit", "cause", "(.+)_limit")`,
    legend: '{{cluster}} {{cause}}',
    isName: true,
  }),
  stat({
    title: 'Headroom',
    description:
      'What is left until that threshold or limit. Negative while the kubelet evicts. For inodes, see "Disk headroom over time".',
    noValue: 'Not known in bytes',
    width: 4,
    expr: amountOf(metrics.nodeDangerDistance, onNode),
    unit: 'bytes',
    level: 'headroom',
  }),
  stat({
    title: 'Next pod',
    description:
      'The pod that this danger ends first, or one of them if several are tied. For disk, it needs ephemeral_storage_pod_usage.',
    noValue: 'Unknown, or no pod can be evicted',
    width: 7,
    expr: nextPodOfNodes(onNode),
    legend: '{{cluster}} {{namespace}}/{{pod}}',
    isName: true,
  }),
];

interface PodDangers {
  /** With the label `cause`. */
  readonly causes: string;
  readonly rank: string;
  readonly distance: string;
}

/** Only pods in danger export it. That of the others is the eviction for memory, if their node has a threshold. */
function dangersOfPods(pods: string, nodes: string): PodDangers {
  const exported = select(metrics.podDanger.name, pods);
  const ofOthers = (vector: string): string =>
    `${vector} unless on (${podKey}) ${exported} unless on (${nodeKey}) ${select(metrics.nodeMemoryException.name, nodes)}`;
  const distance = podValue(metrics.podEvictionDistance, pods);
  // With --metrics.compact, the danger of a pod without a distance may be another one.
  const undetailed = `(${select(metrics.podComparatorGroup.name, 'workload!=""', pods)} unless on (${podKey}) ${distance})`;
  const memoryRank = `${ofOthers(podValue(metrics.podEvictionRiskRank, 'basis="now"', pods))} unless on (${podKey}) ${undetailed}`;
  return {
    causes: `(${onePer(podKey, 'cause', exported)} or ${labeled(memoryRank, 'cause', 'memory.available')})`,
    rank: `(${podValue(metrics.podDangerRank, pods)} or ${memoryRank})`,
    distance: `(${podValue(metrics.podDangerDistance, pods)} or ${ofOthers(distance)})`,
  };
}

const distanceMeaning =
  'Distance is how much more of that resource can be used, at least, before the pod is evicted or killed. Rank 1 is evicted first on its node. Rank and distance for disk need ephemeral_storage_pod_usage. With --metrics.compact, only pods at risk are listed.';
const podNames: Columns = { Namespace: { label: 'namespace' }, Pod: { label: 'pod', links: links.pod } };

const here = dangersOfPods(onNode, onNode);

export const podsOfNodeByDanger = table({
  title: 'Pods by nearest danger',
  description: distanceMeaning,
  noValue:
    'No pod is ranked: the memory usage of this node is missing, or the kubelet evicts none of its pods',
  width: 12,
  height: 8,
  sortBy: 'Distance',
  labels: here.causes,
  columns: {
    Distance: { expr: here.distance, unit: 'bytes', level: 'headroom' },
    Signal: { label: 'cause', shown: causes, pixels: 145 },
    Rank: { expr: here.rank, pixels: 75 },
    ...podNames,
  },
});

const anywhere = dangersOfPods(inNamespaces, inClusters);
const priority = podValue(metrics.podPriority, inNamespaces);
const important = `${priority} >= $priority`;
/** A pod in danger whose distance is unknown may be the closest. */
const closest = `bottomk(100, (${anywhere.distance} or 0 * ${podValue(metrics.podDanger, inNamespaces)}) and ${important})`;
const ofClosest = (vector: string): string => `${vector} and on (${podKey}) ${closest}`;

export const importantPodsByDanger = table({
  title: 'Important pods by nearest danger',
  description: `The 100 important pods that are closest to an eviction or a limit. ${distanceMeaning}`,
  noValue: 'No pod has this priority or a higher one. Lower "Minimum priority" at the top',
  width: 24,
  height: 9,
  sortBy: 'Distance',
  labels: ofClosest(anywhere.causes),
  columns: {
    Distance: { expr: ofClosest(anywhere.distance), unit: 'bytes', level: 'headroom' },
    Signal: { label: 'cause', shown: causes },
    Rank: { expr: ofClosest(anywhere.rank) },
    ...podNames,
    Node: { label: 'node', links: links.node },
    Priority: { expr: ofClosest(priority) },
    'Memory usage': { expr: ofClosest(podValue(metrics.podMemoryUsage, inNamespaces)), unit: 'bytes' },
    'Memory request': { expr: ofClosest(podValue(metrics.podMemoryRequest, inNamespaces)), unit: 'bytes' },
  },
});
