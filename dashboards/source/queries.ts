import { nodeKey, podKey, workloadKey } from '../../src/alerts/promql.ts';
import { mostDetailed } from '../../src/dangers/list.ts';
import { maxBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/service/metrics/overview-gauges.ts';

// "All" is `.*` in every variable: unlike `.+` it matches an absent label too, so one expression serves stores with and
// without a `cluster` label.
export const inClusters = 'cluster=~"$cluster"';
export const onNode = `${inClusters},node="$node"`;
export const inNamespaces = `${inClusters},namespace=~"$namespace"`;
export const ofChosenWorkloads = `${inNamespaces},workload=~"$workload"`;

interface Named {
  readonly name: string;
}

/** One value per node, however many replicas of evictrank or Prometheus there are. */
export const nodeValue = ({ name }: Named, ...matchers: readonly string[]): string =>
  maxBy(nodeKey, select(name, ...matchers));

/** One value per pod. */
export const podValue = ({ name }: Named, ...matchers: readonly string[]): string =>
  maxBy(podKey, select(name, ...matchers));

/** One value per chosen workload. All but the number of replicas apply to each pod. */
export const workloadValue = ({ name }: Named): string => maxBy(workloadKey, select(name, ofChosenWorkloads));

/** The smaller of the two signals. */
export const headroomOf = (matchers: string): string =>
  `min by (${nodeKey}) (${select(metrics.nodeEvictionHeadroom.name, matchers)})`;

/** The comparator group of each pod. */
export const groupOf = (matchers: string): string =>
  select(metrics.podComparatorGroup.name, 'basis="now"', matchers);

/** If replicas disagree for a moment, the worse state counts. */
export const stateOf = (matchers: string): string =>
  `min by (${nodeKey}) (${select(metrics.nodeState.name, matchers)})`;

/** With a fraction that sorts nodes of one state as the list of dangers does, and those without an entry last. */
export function sortableStateOf(matchers: string): string {
  const position = `min by (${nodeKey}) (${select(metrics.dangerPosition.name, matchers)})`;
  return `${stateOf(matchers)} + ${position} / ${2 * mostDetailed} or ${stateOf(matchers)} + 0.9`;
}

/** Only a node without a memory threshold has ranks of the kernel. */
export const memoryRankOf = (matchers: string): string =>
  `(${select(metrics.podKernelRank.name, matchers)} or on (${nodeKey}) ${select(metrics.podEvictionRiskRank.name, 'basis="now"', matchers)})`;

/** The first in line for the worst signal of each node. */
export function nextPodOf(matchers: string): string {
  const state = metrics.nodeState.name;
  const inDanger = `${select(metrics.nodeDangerPod.name, matchers)} and on (${nodeKey}) ${state} <= ${stateNumbers.tight}`;
  const calm = `${memoryRankOf(matchers)} == 1 and on (${nodeKey}) ${state} > ${stateNumbers.tight}`;
  return `topk by (${nodeKey}) (1, ${maxBy(podKey, `${inDanger} or ${calm}`)})`;
}

/**
 * What the kubelets counted since the last step, also while evictrank was not running. A kubelet exports a signal only after
 * its first eviction, which `increase` would miss. The node is in the label `node` or, without relabeling, in `instance`.
 */
export function countedEvictions(matchers: string): string {
  const [counter, before] = ['kubelet_evictions', 'offset $__interval'];
  const counted = [
    `${counter} - ${counter} ${before} >= 0`,
    `1 * ${counter} and on (cluster, job, instance) up ${before} == 1`,
    `${counter} - last_over_time(${counter}[15m] ${before}) >= 0`,
  ].join(' or ');
  const named = `label_replace(label_join(${counted}, "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?")`;
  const nodes = `last_over_time(${select(metrics.nodeComplete.name, matchers)}[$__range] @ end())`;
  return `${maxBy(`${nodeKey}, eviction_signal`, named)} and on (${nodeKey}) ${nodes}`;
}

/** `vector` with one more label. */
export const labeled = (vector: string, label: string, value: string): string =>
  `label_replace(${vector}, "${label}", "${value}", "", "")`;
