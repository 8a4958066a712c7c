import { everyPod, nodeKey, podKey, workloadKey } from '../../src/alerts/promql.ts';
import { SYSTEM_CRITICAL_PRIORITY } from '../../src/kubelet/critical.ts';
import { maxBy, select, sumBy } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';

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

/** `vector`, one value per pod, with labels that `source` has for the pod. */
export function withLabels(vector: string, labels: string, source: string): string {
  // topk keeps one whole series per pod. While two replicas disagree for a moment, a join with both would fail.
  return `${vector} * on (${podKey}) group_left (${labels}) topk by (${podKey}) (1, ${source})`;
}

export const chosenPods = everyPod(ofChosenWorkloads);

/** Of each pod of the chosen workloads, with the labels of its workload. */
const podOfWorkload = (vector: string): string =>
  withLabels(`(${vector})`, 'workload_kind, workload', chosenPods);

/** A sum over the pods of each chosen workload. With `--metrics.compact`, only `total` covers all of them. */
export const sumOfWorkload = (total: Named, ofPods: string): string =>
  `(${workloadValue(total)} or ${sumBy(workloadKey, podOfWorkload(ofPods))})`;

/** The sum of those over all chosen workloads. It costs half as much without the labels of each pod's workload. */
export const sumOfChosen = (total: Named, ofPods: string): string =>
  `sum(${workloadValue(total)} or on (cluster) (${ofPods} and on (${podKey}) ${chosenPods}))`;

/** Has a series for each cluster whose evictrank runs with `--metrics.compact`. */
export const compactClusters = select(metrics.compact.name, inClusters);

/** Pods on a node without data have no group, so their priority decides. */
const neverEvicted = `(${select(metrics.podComparatorGroup.name, 'basis="now"', 'group="protected"', inNamespaces)} or ${select(metrics.podPriority.name, inNamespaces)} >= ${SYSTEM_CRITICAL_PRIORITY})`;

/** 1 for each pod of the chosen workloads that the kubelet can evict. */
export const evictablePods = `(${maxBy(podKey, chosenPods)} unless on (${podKey}) ${neverEvicted})`;

/** Has series for each chosen workload that only has pods that are never evicted. */
export const neverEvictedWorkloads = `(${chosenPods} unless on (${workloadKey}) (${chosenPods} unless on (${podKey}) ${neverEvicted}))`;

export const ofEvictableWorkloads = (vector: string): string =>
  `(${vector}) unless on (${workloadKey}) ${neverEvictedWorkloads}`;

/** `vector` with one more label. */
export const labeled = (vector: string, label: string, value: string): string =>
  `label_replace(${vector}, "${label}", "${value}", "", "")`;
