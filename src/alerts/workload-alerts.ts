import { oomEventsBy, oomEventsMetric } from '../inputs/sizing-inputs.ts';
import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import {
  nodeKey,
  ownLabels,
  podKey,
  podNameKey,
  type RuleSettings,
  watchedNamespaces,
  workloadKey,
} from './promql.ts';
import { bytes, theWorkload } from './wording.ts';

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
