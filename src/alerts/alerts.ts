import { nodeTraitKinds } from '../cluster/problem.ts';
import { oomEventsBy, oomEventsMetric } from '../inputs/sizing-inputs.ts';
import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import { evictedPods } from './evicted-pods.ts';
import {
  evictionsIn,
  headroom,
  nodeKey,
  onWatchedNodes,
  ownLabels,
  podKey,
  podNameKey,
  type RuleSettings,
  watchedNamespaces,
  workloadKey,
} from './promql.ts';
import { bytes, ifNodeEvicts, listOf, nextPods, type pages, theNode, theWorkload } from './wording.ts';

export interface Alert {
  readonly alert: string;
  readonly severity: 'info' | 'warning' | 'critical';
  readonly expr: string;
  /** How long the expression must hold; none for an event. */
  readonly for?: string;
  readonly keepFiringFor: string;
  /** Without labels, because it is the title of grouped notifications. */
  readonly summary: string;
  /** What happened and to whom, then the next step. */
  readonly description: string;
  readonly page: keyof typeof pages;
}

/** With more headroom than this share of its allocatable memory, a node is never near an eviction. */
export const nearShare = 0.25;

/** One alert per node and stage: about to evict, evicting, has evicted. */
export function nodeAlerts(settings: RuleSettings): readonly Alert[] {
  const relative = `${headroom} / ${maxBy(nodeKey, metrics.nodeMemoryAllocatable.name)}`;
  const evicted = evictedPods((reason) =>
    ownLabels(settings, ['namespace', 'pod'], select('kube_pod_status_reason', reason)),
  );
  const lastPods = `last_over_time(${select(metrics.podInfo.name, 'cluster=%q', 'node=%q')}[20m])`;
  return [
    {
      alert: 'EvictrankNodeUnderMemoryPressure',
      severity: 'critical',
      expr: `-${headroom} > 0${onWatchedNodes(settings)}`,
      // The kubelet evicts a pod every 10 s, so pressure that lasts this long is not relieved by evictions.
      for: '2m',
      keepFiringFor: '5m',
      summary: 'A node is out of memory and the kubelet is evicting pods.',
      description: `${theNode} ${ifNodeEvicts(`is ${bytes} below its eviction threshold. Next: ${nextPods(settings)}`)}. Free memory now: \`kubectl cordon {{ $labels.node }}\`, then delete or scale down a pod you can spare.`,
      page: 'node',
    },
    {
      alert: 'EvictrankNodeNearEviction',
      severity: 'warning',
      // Almost no headroom is left, or the trends of the last hour and of the last ten minutes both reach 0 within an hour.
      expr: `${headroom} > 0
and (
  ${headroom} < ${512 * 2 ** 20}
  and ${relative} < 0.05
  or
  predict_linear(${headroom}[1h:1m], 3600) < 0
  and predict_linear(${headroom}[10m:1m], 3600) < 0
  and ${relative} < ${nearShare}
)${onWatchedNodes(settings)}`,
      for: '15m',
      keepFiringFor: '5m',
      summary: 'A node is about to run out of memory.',
      description: `${theNode} ${ifNodeEvicts(`evicts its first pod if its pods use another ${bytes}. Next: ${nextPods(settings)}`)}. See what grows on the page or with \`kubectl evictrank node {{ $labels.node }}\`, and move or restart it.`,
      page: 'node',
    },
    {
      alert: 'EvictrankPodsEvicted',
      severity: 'warning',
      expr: `sum by (${nodeKey}) (
  ${evictionsIn('15m', settings)}
) > 0
unless on (${nodeKey})
last_over_time(ALERTS{alertname=~"EvictrankNodeUnder(Memory|Disk)Pressure",alertstate="firing"}[20m])${onWatchedNodes(settings)}`,
      // If the pressure lasts, the critical alert fires first.
      for: '5m',
      keepFiringFor: '5m',
      summary: 'The kubelet evicted pods.',
      description: `${theNode} evicted pods ({{ $value }} in 15 minutes). Evicted: ${listOf(
        `max by (namespace, pod) (${lastPods} and on (${podNameKey}) ${evicted})`,
        ['cluster', 'node'],
        { each: '{{ $one.Labels.namespace }}/{{ $one.Labels.pod }}', otherwise: 'no longer listed' },
      )}. \`evictrank evictions\` shows the signal and the cause of each: memory, disk, process IDs, or a storage limit of the pod.`,
      page: 'node',
    },
  ];
}

/** One alert per workload, however many pods it has. */
export function workloadAlerts(settings: RuleSettings): readonly Alert[] {
  const watched = watchedNamespaces(settings);
  const pods = (metric: { readonly name: string }, ...matchers: readonly string[]) =>
    maxBy(podKey, select(metric.name, ...matchers, watched));
  const killed = 'kube_pod_container_status_last_terminated_reason{reason="OOMKilled"}';
  const restarts = 'increase(kube_pod_container_status_restarts_total[15m])';
  const events = `increase(${select(oomEventsMetric, 'pod!=""')}[15m])`;
  return [
    {
      alert: 'EvictrankWorkloadOverRequest',
      severity: 'warning',
      expr: `${maxBy(
        workloadKey,
        `
  ${select(metrics.podInfo.name, watched)}
  * on (${podKey}) group_left ()
  (
    ${pods(metrics.podMemoryPeak)} - ${pods(metrics.podMemoryRequest)}
    and (
      ${pods(metrics.podMemoryUsageRequestRatio, 'basis="peak"')} > 1.1
      and ${pods(metrics.podTimeOverRequest)} > 0.25
      or
      ${pods(metrics.podPriority)} >= ${settings.importantPriority}
      and ${pods(metrics.podComparatorGroup, 'basis="now"', 'group="exceeds_request"')}
    )
    unless ${pods(metrics.podComparatorGroup, 'basis="now"', 'group="protected"')}
  )
`,
      )}`,
      for: '30m',
      keepFiringFor: '30m',
      summary: 'A workload uses more memory than it requests, so its pods are evicted first.',
      description: `${theWorkload} uses up to ${bytes} more memory per pod than it requests. If a node runs out of memory, the kubelet evicts them before all pods within their requests, whatever their priority. Raise the memory request: \`evictrank review\` recommends a value.`,
      page: 'workload',
    },
    {
      alert: 'EvictrankWorkloadOomKilled',
      severity: 'warning',
      expr: `${maxBy(
        workloadKey,
        `
  ${select(metrics.podInfo.name, watched)}
  * on (${podNameKey}) group_left ()
  (
    ${maxBy(podNameKey, `${ownLabels(settings, ['namespace', 'pod', 'container'], restarts)} >= 1 and on (${podNameKey}, container) ${ownLabels(settings, ['namespace', 'pod', 'container'], killed)} == 1`)}
    or
    ${oomEventsBy(podNameKey, ownLabels(settings, ['namespace', 'pod'], events))} >= 1
  )
  and on (${nodeKey})
  min by (${nodeKey}) (min_over_time(${metrics.nodeEvictionHeadroom.name}[30m])) > 0
  and on (${nodeKey})
  ${metrics.nodeMemoryAvailable.name}
`,
      )}`,
      // One notification for a leak that is killed every few hours.
      keepFiringFor: '6h',
      summary: 'A container reached its own memory limit and was killed.',
      description: `A process of ${theWorkload} was killed at the memory limit of its container while the node had memory to spare: this is not an eviction. Raise the limit or fix the leak: \`kubectl describe pods --namespace {{ $labels.namespace }}\` shows which container it was.`,
      page: 'workload',
    },
  ];
}

/** Alerts that teams don't get: about the whole cluster, and about evictrank itself, which the others depend on. */
export function serviceAlerts(): readonly Alert[] {
  const complete = (matcher = '') => maxBy(nodeKey, select(metrics.nodeComplete.name, matcher));
  const problems = select(
    metrics.inputProblems.name,
    `kind!~"node_without_usage|pod_generations_overlap|sidecar_order_unknown|order_uncertain|${nodeTraitKinds.join('|')}"`,
  );
  return [
    {
      alert: 'EvictrankNoSpareNode',
      severity: 'info',
      expr: `min by (cluster) (${metrics.spareNodes.name}) < 1`,
      for: '1h',
      keepFiringFor: '30m',
      summary: 'If one node is lost, important pods are evicted or fit on no node.',
      description:
        'If the fullest node{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is lost, its pods start on other nodes. Pods with a priority above 0 would be evicted there, or fit on no node. Add a node, or protect these pods: `evictrank protect --min-priority=1`.',
      page: 'nodes',
    },
    {
      alert: 'EvictrankAbsent',
      severity: 'warning',
      expr: `absent(${metrics.buildInfo.name})`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank is not scraped, so no other eviction alert can fire.',
      description:
        'Prometheus has no samples of evictrank. Check its pod with `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank`, and its target on the page /targets of Prometheus.',
      page: 'service',
    },
    {
      alert: 'EvictrankStale',
      severity: 'warning',
      // The refresh interval may be up to an hour.
      expr: `min by (cluster) (${metrics.sourceUp.name}) < 1
or time() - min by (cluster) (${metrics.lastRefreshTimestamp.name}) > 4000`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank gets no new data.',
      description:
        'evictrank has had no answer from Prometheus for 10 minutes and still serves the last data it received. `evictrank check` shows which query fails, and why.',
      page: 'service',
    },
    {
      alert: 'EvictrankNodesNotRanked',
      severity: 'warning',
      expr: `count by (cluster) (${complete()} < 1)`,
      for: '15m',
      keepFiringFor: '10m',
      summary: 'The memory use of some nodes is unknown, so no alert about them can fire.',
      description: `These nodes{{ with $labels.cluster }} of cluster {{ . }}{{ end }} have pods but no memory usage ({{ $value }} in total): ${listOf(
        `topk(5, ${complete('cluster=%q')} < 1)`,
        ['cluster'],
        { each: '{{ $one.Labels.node }}', otherwise: 'none left' },
      )}. Check that Prometheus scrapes the kubelet there; \`evictrank check\` names the missing metric.`,
      page: 'nodes',
    },
    {
      alert: 'EvictrankInputsIncomplete',
      severity: 'info',
      expr: `sum by (cluster) (${maxBy('cluster, kind', problems)}) > 0
or min by (cluster) (${metrics.windowCoverage.name}) < 0.9`,
      for: '2h',
      keepFiringFor: '30m',
      summary: 'Some data that evictrank needs is missing, so some pods may be ranked wrongly.',
      description:
        '`evictrank check` names each missing metric or setting, what is wrong without it, and how to add it.',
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
        'Scrape job {{ $labels.job }} renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` in the scrape job, or `honorLabels: true` in the ServiceMonitor.',
      page: 'service',
    },
  ];
}
