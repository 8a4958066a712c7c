import { quietKinds } from '../cluster/problem.ts';
import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { problemName } from './problem-names.ts';
import { everyPod, nodeKey } from './promql.ts';
import { inCluster, listOf } from './wording.ts';

/** Of the instances that name no cluster, because they have had no data yet. */
const withoutData = (vector: string): string =>
  `${vector} unless on (job, instance) ${metrics.clusterUp.name}`;

const check = '`kubectl evictrank check --prometheus.service=auto`';
const findPod = '`kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank`';

/** Problems have no cluster label of their own, so those of the cluster's instances are named. */
function problemsOf(matcher: string, otherwise: string): string {
  const kinds = `${select(metrics.inputProblems.name, matcher)} > 0`;
  const instances = `${select(metrics.clusterUp.name, 'cluster=%[1]q')} or ${select(metrics.sourceUp.name, 'cluster=%[1]q')}`;
  const own = `max by (kind) (${kinds} and on (job, instance) (${instances}))`;
  return listOf(own, ['cluster'], { each: problemName, otherwise });
}

const fullest = `printf \`topk(1, ${maxBy('node', select(metrics.nodeMemoryRequests.name, 'cluster=%q'))})\` $labels.cluster | query`;

/** Alerts that teams don't get: about the whole cluster, and about evictrank itself, which the others depend on. */
export function serviceAlerts(): readonly Alert[] {
  const complete = (matcher = '') => maxBy(nodeKey, select(metrics.nodeComplete.name, matcher));
  const notQuiet = `kind!~"${quietKinds.join('|')}"`;
  const contradictions = 'kind=~"sources_disagree|clusters_mixed"';
  const problems = select(metrics.inputProblems.name, notQuiet);
  return [
    {
      alert: 'EvictrankNoSpareNode',
      severity: 'info',
      expr: `min by (cluster) (${metrics.spareNodes.name}) < 1`,
      for: '1h',
      keepFiringFor: '30m',
      summary: 'If one node is lost, pods with a priority above 0 are evicted or fit on no node.',
      description: `If the fullest node${inCluster} is lost, its pods start on other nodes. Pods with a priority above 0 would be evicted there, or fit on no node. {{ with ${fullest} }}\`evictrank lose-node {{ . | first | label "node" }}\` shows which. {{ end }}Add a node, or lower the requests that \`evictrank review\` finds too high.`,
      page: 'nodes',
    },
    {
      alert: 'EvictrankAbsent',
      severity: 'warning',
      expr: `absent(${metrics.buildInfo.name})`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank is not scraped, so evictions are not predicted.',
      description: `Prometheus has no samples of evictrank. The links of this alert may be down with it, so these are all the steps. 1. Find its pod: ${findPod}. 2. If it is not ready, \`kubectl describe\` and \`kubectl logs --previous\` of that pod show why. 3. If it is ready, look for its target on the page /targets of Prometheus. If there is none, the ServiceMonitor or scrape job selects by the wrong labels.`,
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
      description: `No evictrank reports cluster {{ $labels.cluster }}, although one did within the last day. 1. Check that its instance runs: ${findPod}. 2. Look for its target on the page /targets of Prometheus. 3. Check that the cluster still writes to the store. If it was removed on purpose, silence this alert for a day.`,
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
      description: `evictrank has had no answer from Prometheus for 10 minutes and still serves the last data it received. The link shows the error of the last refresh, and ${check} runs every query.`,
      page: 'service',
    },
    {
      alert: 'EvictrankNodesNotRanked',
      severity: 'warning',
      expr: `count by (cluster) (${complete()} < 1)`,
      for: '15m',
      keepFiringFor: '10m',
      summary: 'Some nodes are not ranked, because the memory usage of their pods is unknown.',
      description: `The memory usage of pods is unknown on {{ $value }} node{{ if gt $value 1.0 }}s{{ end }}${inCluster}{{ if gt $value 5.0 }}, such as{{ else }}:{{ end }} ${listOf(
        `topk(5, ${complete('cluster=%q')} < 1)`,
        ['cluster'],
        { each: '{{ $one.Labels.node }}', otherwise: 'none left' },
      )}. Check that Prometheus scrapes the kubelet there. The link and ${check} name the missing metric.`,
      page: 'service',
    },
    {
      alert: 'EvictrankInputsDisagree',
      severity: 'warning',
      expr: `${maxBy('cluster', select(metrics.inputProblems.name, contradictions))} > 0`,
      for: '15m',
      keepFiringFor: '10m',
      summary:
        'The inputs of evictrank contradict each other, so the eviction order of some nodes is uncertain.',
      description: `The inputs${inCluster} contradict each other: ${problemsOf(contradictions, 'the details are no longer known')}. The link and ${check} name the nodes, the pods and the remedy.`,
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
      description: `Data${inCluster} is incomplete: ${problemsOf(notQuiet, 'less than 90% of the history could be read')}. The link and ${check} name each missing metric or setting, and how to add it.`,
      page: 'service',
    },
    {
      alert: 'EvictrankLabelsRenamed',
      severity: 'warning',
      expr: `count by (cluster, job) ${everyPod('exported_namespace!=""')} > 0`,
      for: '10m',
      keepFiringFor: '5m',
      summary: 'evictrank is scraped without honor_labels, so alerts name the wrong pods.',
      description:
        'Scrape job {{ $labels.job }} renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` in the scrape job, or `honorLabels: true` in the ServiceMonitor. If Prometheus overrides that, as on OpenShift, set `serviceMonitor.restoreLabels` in the chart.',
      page: 'service',
    },
  ];
}
