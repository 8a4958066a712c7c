/** The panels about evictions and OOM kills in the time range. */
import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import type { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries';
import { admittedMetric } from '../../src/alerts/evicted-pods.ts';
import { evictionsIn, nodeKey, podKey, podNameKey } from '../../src/alerts/promql.ts';
import { oomKilledReason } from '../../src/kubelet/ending-cause.ts';
import { evictedReason, terminatedByKubelet } from '../../src/kubelet/eviction-evidence.ts';
import { maxBy, oneOf, select, sumBy } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { colors } from './look.ts';
import { timeSeries } from './panels.ts';
import { inClusters, inNamespaces, nodeValue, onNode } from './queries.ts';
import { type Columns, table } from './table.ts';

interface Scope {
  /** Matchers for series of nodes. */
  readonly nodes: string;
  /** Matchers for series of pods, which have no node. */
  readonly pods: string;
  /** Matchers for `kube_pod_info`. */
  readonly placed: string;
  readonly width: number;
  readonly nodeColumn: Columns;
}

const height = 7;
/** Each step reads a series of every pod. */
const steps = 72;
const when = { unit: 'time:MMM D, HH:mm', pixels: 125 } as const;
const precision = 'The time is that of the next step: up to 5 minutes late in a range of 6 hours.';

/** The first or last step of the time range at which `vector` has a series, in milliseconds. */
function timeOf(which: 'min' | 'max', key: string, vector: string): string {
  const now = `0 * ${maxBy(key, vector)} + time()`;
  const earlier = `${which}_over_time((${now})[$__range:$__interval])`;
  return `1000 * (${which === 'min' ? `${earlier} or ${now}` : `${now} or ${earlier}`})`;
}

/** Keeps the pods that are still listed, and adds their node. */
const withNode = (vector: string, { placed }: Scope): string =>
  `(${vector}) * on (${podNameKey}) group_left (node) topk by (${podNameKey}) (1, ${maxBy(podKey, select('kube_pod_info', placed))})`;

function evictedPods(scope: Scope): PanelBuilder {
  const having = (...reasons: string[]): string =>
    select('kube_pod_status_reason', scope.pods, oneOf('reason', reasons));
  const either = having(evictedReason, terminatedByKubelet);
  const ended = `${timeOf('min', podNameKey, `${either} == 1`)} and on (${podNameKey}) (${either} == 1 unless ${either} offset $__range == 1)`;
  // A shutdown gives the second reason too, but the kubelet counts no eviction for it.
  const isShutdown = `${withNode(`${having(terminatedByKubelet)} == 1`, scope)} unless on (${nodeKey}) ${evictionsIn('$__range')} > 0`;
  const evicted = `${withNode(ended, scope)} and on (${podNameKey}) ${select(admittedMetric, scope.pods)} unless on (${podNameKey}) (${isShutdown})`;
  return table({
    title: 'Evicted pods',
    description: `Pods that were evicted in the time range and are still listed. Those of a DaemonSet are deleted at once, so only "Evictions" counts them. ${precision}`,
    noValue: 'None listed. This needs kube_pod_status_reason from kube-state-metrics',
    width: scope.width,
    height,
    sortBy: 'When',
    descending: true,
    columns: {
      When: { expr: evicted, ...when },
      Namespace: { label: 'namespace', pixels: 115 },
      Pod: { label: 'pod', links: links.eviction },
      ...scope.nodeColumn,
    },
  }).maxDataPoints(steps);
}

function killedContainers(scope: Scope): PanelBuilder {
  const withReason = (state: string): string =>
    select(`kube_pod_container_status_${state}_reason`, scope.pods, `reason="${oomKilledReason}"`);
  const restarts = select('kube_pod_container_status_restarts_total', scope.pods);
  const before = 'offset $__interval';
  const isNew = `${select('kube_pod_start_time', scope.pods)} > time() - $__interval_ms / 1000`;
  // An old kill must not count when a pod is first scraped, so a container needs an earlier sample, or a new pod.
  const justKilled = [
    `${withReason('last_terminated')} == 1 and ignoring (reason) ${restarts} > ${restarts} ${before}`,
    `${withReason('last_terminated')} == 1 and on (${podNameKey}) ${isNew}`,
    `${withReason('terminated')} == 1 unless ${withReason('terminated')} ${before} == 1`,
  ].join(' or ');
  return table({
    title: 'OOM kills',
    description: `The last kill in the time range of each container whose pod is still listed, at its limit or because the node ran out of memory. ${precision}`,
    noValue:
      'None listed. This needs kube_pod_container_status_last_terminated_reason from kube-state-metrics',
    width: scope.width,
    height,
    sortBy: 'When',
    descending: true,
    columns: {
      When: { expr: withNode(timeOf('max', `${podNameKey}, container`, justKilled), scope), ...when },
      Namespace: { label: 'namespace', pixels: 115 },
      Pod: { label: 'pod', links: links.pod },
      Container: { label: 'container', pixels: 110 },
    },
  }).maxDataPoints(steps);
}

function evictionBars({ nodes, width }: Scope): TimeSeriesBuilder {
  const counted = `${evictionsIn('$__interval')} and on (${nodeKey}) ${nodeValue(metrics.nodeComplete, nodes)}`;
  return timeSeries({
    title: 'Evictions',
    description:
      'Evictions that the kubelets counted, by signal. This includes pods that are no longer listed.',
    noValue: 'None counted. This needs kubelet_evictions from the kubelets',
    width,
    height,
    style: 'bars',
    lines: { '{{cluster}} {{eviction_signal}}': sumBy('cluster, eviction_signal', counted) },
    colorsByEnding: { 'fs\\..*': colors.other, 'pid\\..*': colors.neutral },
  });
}

const cluster: Scope = {
  nodes: inClusters,
  pods: inNamespaces,
  placed: inNamespaces,
  width: 10,
  nodeColumn: { Node: { label: 'node', links: links.node, pixels: 130 } },
};
const node: Scope = { nodes: onNode, pods: inClusters, placed: onNode, width: 9, nodeColumn: {} };

export const clusterEndings = [
  evictionBars({ ...cluster, width: 5 }),
  evictedPods(cluster),
  killedContainers({ ...cluster, width: 9 }),
];

export const nodeEndings = [evictionBars({ ...node, width: 6 }), evictedPods(node), killedContainers(node)];
