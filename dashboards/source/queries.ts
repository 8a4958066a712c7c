import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { maxDetailedDangers } from '../../src/explain/dangers/list.ts';
import { nodeKey, podKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';

// "All" is `.*` in every variable: unlike `.+` it matches an absent label too, so one expression serves stores with and
// without a `cluster` label. Each selector needs its own matchers, because Prometheus reads both sides of a join in full.
export const inClusters = 'cluster=~"$cluster"';
export const onNode = `${inClusters},node="$node"`;
export const inNamespaces = `${inClusters},namespace=~"$namespace"`;
export const ofChosenWorkloads = `${inNamespaces},workload=~"$workload"`;
/** Static pods have their node in place of a workload. */
export const notStatic = 'workload_kind!="Node"';

interface Named {
  readonly name: string;
}

/** The series of several metrics. Google's and Azure's managed Prometheus refuse a pattern for the name. */
export function anyOf(all: readonly Named[], ...matchers: readonly string[]): string {
  return `(${all.map(({ name }) => select(name, ...matchers)).join(' or ')})`;
}

/** One value per node, however many replicas of evictrank or Prometheus there are. */
export const nodeValue = ({ name }: Named, ...matchers: readonly string[]): string =>
  maxBy(nodeKey, select(name, ...matchers));

/** One value per pod. */
export const podValue = ({ name }: Named, ...matchers: readonly string[]): string =>
  maxBy(podKey, select(name, ...matchers));

/** One value per chosen workload. All but the number of replicas apply to each pod. */
export const workloadValue = ({ name }: Named, matchers = ofChosenWorkloads): string =>
  maxBy(workloadKey, select(name, matchers));

/** The smaller of the two signals. */
export const headroomOf = (matchers: string): string =>
  `min by (${nodeKey}) (${select(metrics.nodeEvictionHeadroom.name, matchers)})`;

/** For graphs of headroom, because a shortage can begin and end between two points. */
export const lowestOfNode = ({ name }: Named, matchers: string): string =>
  `min by (${nodeKey}) (${inStep('min', select(name, matchers))})`;

/** For graphs of usage. */
export const highestBy = (key: string, { name }: Named, matchers: string): string =>
  maxBy(key, inStep('max', select(name, matchers)));

/** The comparator group of each pod. */
export const groupOf = (matchers: string): string =>
  select(metrics.podComparatorGroup.name, 'basis="now"', matchers);

export const evictableOf = (matchers: string): string => groupOf(`${matchers},group!="protected"`);

/** If replicas disagree for a moment, the worse state counts. */
export const stateOf = (matchers: string): string =>
  `min by (${nodeKey}) (${select(metrics.nodeState.name, matchers)})`;

/** With a fraction that sorts nodes of one state as the list of dangers does, and those without an entry last. */
export function sortableStateOf(matchers: string): string {
  const position = `min by (${nodeKey}) (${select(metrics.dangerPosition.name, matchers)})`;
  return `${stateOf(matchers)} + ${position} / ${2 * maxDetailedDangers} or ${stateOf(matchers)} + 0.9`;
}

/** Only a node without a memory threshold has ranks of the kernel. */
export const memoryRankOf = (matchers: string): string =>
  `(${select(metrics.podKernelRank.name, matchers)} or on (${nodeKey}) ${select(metrics.podEvictionRiskRank.name, 'basis="now"', matchers)})`;

/** The nodes on which a pod of unknown priority may be evicted before the pod of rank 1. */
function withOpenOrder(nodes: string): string {
  const rank = select(metrics.podEvictionRiskRank.name, 'basis="now"', nodes);
  const unranked = `(${evictableOf(nodes)} unless on (${podKey}) ${rank})`;
  const ofFirst = `(${groupOf(nodes)} and on (${podKey}) ${rank} == 1)`;
  return `(${unranked} and on (${nodeKey}, group) ${ofFirst} unless on (${nodeKey}) ${select(metrics.podKernelRank.name, nodes)})`;
}

/** The pods that are first in line for the worst signal of their node. */
export function firstInLine(nodes: string): string {
  const state = select(metrics.nodeState.name, nodes);
  const inDanger = `${select(metrics.nodeDangerPod.name, nodes)} and on (${nodeKey}) ${state} <= ${stateNumbers.tight}`;
  const calm = `${memoryRankOf(nodes)} == 1 and on (${nodeKey}) ${state} > ${stateNumbers.tight} unless on (${nodeKey}) ${withOpenOrder(nodes)}`;
  return `${inDanger} or ${calm}`;
}

/** The pod that the kernel may kill instead of the first in line, if memory is the worst signal of its node. */
export function otherVictimOf(nodes: string): string {
  const ofMemory = select(metrics.nodeState.name, nodes, 'kind="memory"');
  return `${select(metrics.nodeOtherVictim.name, nodes)} and on (${nodeKey}) ${ofMemory}`;
}

/** One of the first in line for each node. */
export const nextPodOf = (matchers: string): string =>
  `topk by (${nodeKey}) (1, ${maxBy(podKey, firstInLine(matchers))})`;

/**
 * The value at the end of the time range, in every step. Grafana rounds `end()` down to a step, which can be before evictrank
 * was installed.
 */
export const atEnd = (selector: string): string => `${selector} @ \${${'__to:date:seconds'}}`;

/** Over the step that starts at each point. With the step before, a week would lack up to its last hour. */
export const inStep = (kind: 'min' | 'max' | 'last', selector: string): string =>
  `${kind}_over_time(${selector}[$__interval] offset -$__interval)`;

/** `vector` with one more label. */
export const labeled = (vector: string, label: string, value: string): string =>
  `label_replace(${vector}, "${label}", "${value}", "", "")`;

/** Appends a text to the cluster's name, which would otherwise read as the subject of the sentence that follows it. */
export const afterCluster = (text: string, vector: string): string =>
  `label_replace(${vector}, "cluster", "$1${text}", "cluster", "(.+)")`;

/** A workload without pods has no replicas, and a new one has no peak. */
export const workloadMarks: readonly Named[] = [metrics.workloadReplicas, metrics.workloadMemoryPeak];

/** Selectors that together have every workload. */
export function everyWorkload(...matchers: readonly string[]): readonly string[] {
  return workloadMarks.map(({ name }) => select(name, ...matchers));
}

export function seenWithin(range: string, selectors: readonly string[]): string {
  return selectors.map((selector) => `last_over_time(${selector}[${range}])`).join(' or ');
}
