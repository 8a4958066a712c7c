import { startJitterSeconds } from '../inputs/history/kubelet-restarts.ts';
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

/**
 * One series for each pod, with the labels of its workload and its QoS class. With `--metrics.compact`, most pods have them
 * only on their group.
 * @param range includes the pods that existed within it.
 */
export function everyPod(matchers: string, range?: string): string {
  const [info, group] = [
    select(metrics.podInfo.name, matchers),
    select(metrics.podComparatorGroup.name, 'workload!=""', matchers),
  ].map((selector) => (range === undefined ? selector : `last_over_time(${selector}[${range}])`));
  return `(${info} or on (${podKey}) ${group})`;
}

/** Restricts an alert about nodes to those that run pods of the team, or ran them until they were evicted. */
export function onWatchedNodes(settings: RuleSettings): string {
  if (settings.namespaces.length === 0) return '';
  return `\nand on (${nodeKey}) ${everyPod(watchedNamespaces(settings), silence)}`;
}

/** Longer than the alerts about evictrank wait. */
const silence = '20m';

/** The last value by node, so that missing data is no recovery. Restrict it, or it outlasts a node that was removed. */
export function lastKnown(byNode: string): string {
  return `last_over_time(${byNode}[${silence}:1m])`;
}

/** Restricts `lastKnown` to clusters that evictrank has no data of. */
export const whileSilent = `unless on (cluster) ${metrics.clusterUp.name} # silence is no recovery`;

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

/** The steps of the alert and of Grafana, each with its length in seconds. */
const stepSeconds = {
  '1m': '60',
  '15m': '900',
  $__range: '$__range_s',
  $__interval: '$__interval_ms / 1000',
} as const;

/** For how long a kubelet may go without a scrape, or a new one without its first. */
const gapSeconds = 900;

/**
 * What each counter of evictions gained within `step`. If the kubelet restarted in that time, this is only what it counted since.
 *
 * The kubelet exports a signal only after its first eviction (a CounterVec, pkg/kubelet/metrics/metrics.go), and after a restart it
 * may reach its old count by the next scrape. `increase` misses both. So this subtracts the earlier value of the same process,
 * or 0 if there was none but the kubelet was scraped or had not started. The last value of a deleted node still counts.
 */
function countedWithin(step: keyof typeof stepSeconds, clusterLabel: string): string {
  const counter = 'kubelet_evictions';
  const target = `(${clusterLabel}, job, instance)`;
  const lastBefore = (metric: string): string => `last_over_time(${metric}[${gapSeconds}s] offset ${step})`;
  const last = `(${counter} or last_over_time(${counter}[${step}]))`;
  const scraped = `min by ${target} (up offset ${step}) == 1`;
  const before = `(${counter} offset ${step} or ${lastBefore(counter)} unless on ${target} ${scraped})`;
  // Nearly every target has this metric, so only the usual jobs of kubelets are read.
  const started = select('process_start_time_seconds', 'job=~".*kubelet.*|kubernetes-nodes"');
  const restarted = `max by ${target} (${started} > ${lastBefore(started)} + ${startJitterSeconds})`;
  // Without staleness markers, the counter of the old process lingers.
  const isRenewed = `timestamp(${counter}) > on ${target} group_left () ${restarted}`;
  const isNew = `last_over_time(${started}[${step}]) > time() - ${stepSeconds[step]} - ${gapSeconds}`;
  return `${last} - (${before} unless ${isRenewed}) >= 0 or 1 * ${last} and on ${target} (${before} or ${scraped} or ${isNew})`;
}

/**
 * Evictions that the kubelets counted within `window`, by node and signal. The alert's window is also added up by the minute, so that
 * no restart loses a count. That sum lacks the running minute and gaps in scraping, so the larger count is taken.
 * The node is in the label `node` or, without relabeling, in `instance`.
 */
export function evictionsIn(
  window: '15m' | '$__range' | '$__interval',
  { clusterLabel = 'cluster' } = {},
): string {
  const whole = countedWithin(window, clusterLabel);
  const byMinute = `sum_over_time((${countedWithin('1m', clusterLabel)})[${window}:1m])`;
  // The label keeps `or` from dropping one of the two.
  const counted = window === '15m' ? `${whole} or label_replace(${byMinute}, "by", "minute", "", "")` : whole;
  const named = `label_replace(label_join(${counted}, "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?")`;
  return `max by (${nodeKey}, eviction_signal) (${ownLabels({ clusterLabel }, [], named)})`;
}
