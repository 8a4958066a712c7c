import { quietKinds } from '../cluster/problem.ts';
import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { nodeKey } from './promql.ts';
import { listOf } from './wording.ts';

/** Of the instances that name no cluster, because they have had no data yet. */
const withoutData = (vector: string): string =>
  `${vector} unless on (job, instance) ${metrics.clusterUp.name}`;

/** Alerts that teams don't get: about the whole cluster, and about evictrank itself, which the others depend on. */
export function serviceAlerts(): readonly Alert[] {
  const complete = (matcher = '') => maxBy(nodeKey, select(metrics.nodeComplete.name, matcher));
  const problems = select(metrics.inputProblems.name, `kind!~"${quietKinds.join('|')}"`);
  return [
    {
      alert: 'EvictrankNoSpareNode',
      severity: 'info',
      expr: `min by (cluster) (${metrics.spareNodes.name}) < 1`,
      for: '1h',
      keepFiringFor: '30m',
      summary: 'If one node is lost, pods with a priority above 0 are evicted or fit on no node.',
      description:
        'If the fullest node{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is lost, its pods start on other nodes. Pods with a priority above 0 would be evicted there, or fit on no node. Add a node, or see which pods are affected: `evictrank lose-node NODE`.',
      page: 'nodes',
    },
    {
      alert: 'EvictrankAbsent',
      severity: 'warning',
      expr: `absent(${metrics.buildInfo.name})`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank is not scraped, so evictions are not predicted.',
      description:
        'Prometheus has no samples of evictrank. Check its pod with `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank`, and its target on the page /targets of Prometheus.',
      page: 'service',
    },
    {
      alert: 'EvictrankClusterAbsent',
      severity: 'warning',
      // If no instance is left, EvictrankAbsent fires instead.
      expr: `group by (cluster) (last_over_time(${select(metrics.clusterUp.name, 'cluster!=""')}[1d]))
unless on (cluster) ${metrics.clusterUp.name}
and on () ${metrics.buildInfo.name}`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'A cluster is no longer ranked, so its evictions are not predicted.',
      description:
        'No evictrank reports cluster {{ $labels.cluster }}, although one did within the last day. Check that its instance runs and is scraped, and that the cluster still writes to the store.',
      page: 'service',
    },
    {
      alert: 'EvictrankStale',
      severity: 'warning',
      // The refresh interval may be up to an hour.
      expr: `min by (cluster) (${metrics.clusterUp.name} or (${withoutData(metrics.sourceUp.name)})) < 1
or time() - min by (cluster) (${metrics.lastRefreshTimestamp.name}) > 4000`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank gets no new data.',
      description:
        'evictrank has had no answer from Prometheus for 10 minutes and still serves the last data it received. `evictrank check --prometheus.url=URL` shows which query fails, and why.',
      page: 'service',
    },
    {
      alert: 'EvictrankNodesNotRanked',
      severity: 'warning',
      expr: `count by (cluster) (${complete()} < 1)`,
      for: '15m',
      keepFiringFor: '10m',
      summary: 'Some nodes are not ranked, because the memory usage of their pods is unknown.',
      description: `These nodes{{ with $labels.cluster }} of cluster {{ . }}{{ end }} have pods whose memory usage is unknown ({{ $value }} in total): ${listOf(
        `topk(5, ${complete('cluster=%q')} < 1)`,
        ['cluster'],
        { each: '{{ $one.Labels.node }}', otherwise: 'none left' },
      )}. Check that Prometheus scrapes the kubelet there; \`evictrank check --prometheus.url=URL\` names the missing metric.`,
      page: 'nodes',
    },
    {
      alert: 'EvictrankInputsDisagree',
      severity: 'warning',
      expr: `${maxBy('cluster', select(metrics.inputProblems.name, 'kind=~"sources_disagree|clusters_mixed"'))} > 0`,
      for: '15m',
      keepFiringFor: '10m',
      summary:
        'The inputs of evictrank contradict each other, so the eviction order of some nodes is uncertain.',
      description:
        'Pods are missing from kube-state-metrics or the kubelets, or have two values. `evictrank check --prometheus.url=URL` names the nodes, the pods and the remedy.',
      page: 'service',
    },
    {
      alert: 'EvictrankInputsIncomplete',
      severity: 'info',
      expr: `${maxBy('cluster', metrics.clusterInputProblems.name)} > 0
or sum by (cluster) (${maxBy('cluster, kind', withoutData(problems))}) > 0
or min by (cluster) (${metrics.windowCoverage.name}) < 0.9`,
      for: '2h',
      keepFiringFor: '30m',
      summary: 'Some data that evictrank needs is missing, so some pods may be ranked wrongly.',
      description:
        '`evictrank check --prometheus.url=URL` names each missing metric or setting, what is wrong without it, and how to add it.',
      page: 'service',
    },
    {
      alert: 'EvictrankLabelsRenamed',
      severity: 'warning',
      expr: `count by (cluster, job) (${select(metrics.podInfo.name, 'exported_namespace!=""')}) > 0`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank is scraped without honor_labels, so alerts name the wrong pods.',
      description:
        'Scrape job {{ $labels.job }} renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` in the scrape job, or `honorLabels: true` in the ServiceMonitor. If Prometheus overrides that, as on OpenShift, set `serviceMonitor.restoreLabels` in the chart.',
      page: 'service',
    },
  ];
}
