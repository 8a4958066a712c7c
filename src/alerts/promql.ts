import { oneOf, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';

/** Settings of the rules. */
export interface RuleSettings {
  /** Only alert about pods in these namespaces and the nodes they run on; empty = the whole cluster. */
  readonly namespaces: readonly string[];
  /** Address of the page, without a trailing slash. */
  readonly externalUrl: string;
  /** Label with the cluster on the series of kube-state-metrics, the kubelet and cAdvisor. */
  readonly clusterLabel: string;
  /** Pods of this priority and above must never exceed their request. */
  readonly importantPriority: number;
  /** Added to every alert. */
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Labels that identify a pod, a node, … in `by (…)` and `on (…)`. PromQL treats a missing `cluster` label as empty, so the
 * same rules work for one cluster and for many.
 */
export const nodeKey = 'cluster, node';
export const podKey = 'cluster, namespace, pod, node';
export const workloadKey = 'cluster, namespace, workload_kind, workload';
/** Labels of a pod in kube-state-metrics and cAdvisor. */
export const podNameKey = 'cluster, namespace, pod';

/** Headroom of each node: the smaller of its two signals. */
export const headroom = `min by (${nodeKey}) (${metrics.nodeEvictionHeadroom.name})`;

/** Matcher for alerts about workloads. Without kube-system, because users can't change what runs there. */
export function watchedNamespaces({ namespaces }: RuleSettings): string {
  return namespaces.length === 0 ? 'namespace!="kube-system"' : oneOf('namespace', namespaces);
}

/** Restricts an alert about nodes to those that run pods of the team, or ran them until they were evicted. */
export function onWatchedNodes(settings: RuleSettings): string {
  if (settings.namespaces.length === 0) return '';
  const pods = select(metrics.podInfo.name, watchedNamespaces(settings));
  return `\nand on (${nodeKey}) last_over_time(${pods}[15m])`;
}

/**
 * Restores labels of kube-state-metrics and cAdvisor that a scrape without `honor_labels` renames to `exported_…`.
 */
export function ownLabels(
  { clusterLabel }: Pick<RuleSettings, 'clusterLabel'>,
  labels: readonly ('namespace' | 'pod' | 'container')[],
  expression: string,
): string {
  const sources = labels.map((label) => [label, `exported_${label}`] as const);
  const renamed = clusterLabel === 'cluster' ? sources : [['cluster', clusterLabel] as const, ...sources];
  return renamed.reduce(
    (inner, [label, source]) => `label_replace(${inner}, "${label}", "$1", "${source}", "(.+)")`,
    expression,
  );
}

/** The windows of the alert and of Grafana, each with its length in seconds. */
const windowSeconds = { '15m': '900', $__range: '$__range_s', $__interval: '$__interval_ms / 1000' } as const;

/**
 * Evictions that the kubelets counted within `window`, by node and signal.
 *
 * The kubelet exports a signal only after its first eviction (a CounterVec, pkg/kubelet/metrics/metrics.go), which `increase`
 * would miss. So this subtracts the value at the start, or 0 if there was none but the kubelet was scraped or had not started.
 * The last value of a deleted node still counts. The node is in the label `node` or, without relabeling, in `instance`.
 */
export function evictionsIn(window: keyof typeof windowSeconds, { clusterLabel = 'cluster' } = {}): string {
  const counter = 'kubelet_evictions';
  const last = `(${counter} or last_over_time(${counter}[${window}]))`;
  const before = `(${counter} offset ${window} <= ${last} or 0 * ${last})`;
  // Nearly every target has this metric, so only the usual jobs of kubelets are read.
  const started = select('process_start_time_seconds', 'job=~".*kubelet.*|kubernetes-nodes"');
  const isNew = `last_over_time(${started}[${window}]) > time() - ${windowSeconds[window]}`;
  const counted = `${last} - ${before} and on (${clusterLabel}, job, instance) (up offset ${window} == 1 or ${isNew})`;
  const named = `label_replace(label_join(${counted}, "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?")`;
  return `max by (${nodeKey}, eviction_signal) (${ownLabels({ clusterLabel }, [], named)})`;
}
