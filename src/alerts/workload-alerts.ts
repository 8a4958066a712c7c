import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import { overRequestThresholds } from '../service/metrics/pods-at-risk.ts';
import type { Alert } from './alert.ts';
import { killAlert } from './kill-alert.ts';
import { podKey, type RuleSettings, watchedNamespaces, workloadKey } from './promql.ts';
import { bytes, theWorkload } from './wording.ts';
import { leakCause, lowerRequest, overRequestRisk, raiseRequest } from './workload-wording.ts';

/**
 * One alert per workload, however many pods it has.
 * @param watched label matchers that choose the namespaces.
 */
export function workloadAlerts(
  settings: RuleSettings,
  watched: string = watchedNamespaces(settings),
): readonly Alert[] {
  const workloads = (metric: { readonly name: string }): string =>
    maxBy(workloadKey, select(metric.name, watched));
  const request = workloads(metrics.workloadMemoryRequest);
  const pods = (metric: { readonly name: string }, ...matchers: readonly string[]) =>
    maxBy(podKey, select(metric.name, ...matchers, watched));
  return [
    {
      alert: 'EvictrankWorkloadOverRequest',
      severity: 'warning',
      // The ratios are about the request of each hour. The alert ends as soon as a resize covers the peak.
      expr: `${maxBy(
        workloadKey,
        `
  ${select(metrics.podInfo.name, watched)}
  * on (${podKey}) group_left ()
  (
    ${pods(metrics.podMemoryPeak)} - ${pods(metrics.podMemoryRequest)}
    and (
      ${pods(metrics.podMemoryUsageRequestRatio, 'basis="peak"')} > @ratio@
      and ${pods(metrics.podTimeOverRequest)} > @timeOver@
      unless ${pods(metrics.podMemoryPeak)} / ${pods(metrics.podMemoryRequest)} <= @ratio@
      or
      ${pods(metrics.podPriority)} >= @priority@
      and ${pods(metrics.podComparatorGroup, 'basis="now"', 'group="exceeds_request"')}
    )
    unless ${pods(metrics.podComparatorGroup, 'basis="now"', 'group="protected"')}
  )
`,
      )}
unless ${maxBy(workloadKey, select(metrics.workloadException.name, 'exception="ignore"', watched))}`,
      thresholds: {
        ratio: {
          kind: 'factor',
          default: String(overRequestThresholds.ratio),
          help: 'peak / request is above this',
        },
        timeOver: {
          kind: 'share',
          default: String(overRequestThresholds.timeOver),
          help: 'share of hours over the request is above this',
        },
        priority: {
          kind: 'priority',
          default: String(settings.importantPriority),
          help: 'from this priority on, any usage over the request fires',
        },
      },
      for: '30m',
      keepFiringFor: '30m',
      summary: 'A workload uses more memory than it requests.',
      description: `${theWorkload} uses up to ${bytes} more memory per pod than it requests.${leakCause}${overRequestRisk} ${raiseRequest}`,
      page: 'workload',
    },
    {
      alert: 'EvictrankWorkloadFarBelowRequest',
      severity: 'info',
      // Compares with the recommendation too, because that can be far above the peak, as for init containers.
      expr: `(
  ${request}
  - ${workloads(metrics.workloadMemoryRecommendedRequest)} > @unusedPerPod@
) * ${workloads(metrics.workloadReplicas)} > @unused@
and ${workloads(metrics.workloadMemoryPeak)}
  / ${request} < @ratio@
and ${workloads(metrics.workloadWindowCoverage)} >= @coverage@
unless ${workloads(metrics.workloadMemoryPeakRequestRatio)} >= @ratio@`,
      thresholds: {
        ratio: { kind: 'share', default: '0.5', help: 'peak / request is below this' },
        unused: {
          kind: 'memory',
          default: '1Gi',
          help: 'the recommended request frees more than this in total',
        },
        unusedPerPod: { kind: 'memory', default: '64Mi', help: 'and more than this per pod' },
        coverage: { kind: 'share', default: '0.98', help: 'at least this share of the window has data' },
      },
      for: '1h',
      keepFiringFor: '1h',
      summary: 'A workload requests far more memory than it uses.',
      description: `${theWorkload} stayed far below its memory request in every measured hour. Its pods together request ${bytes} more than recommended. The scheduler keeps that memory from other pods. ${lowerRequest}`,
      page: 'workload',
    },
    killAlert(settings, watched),
  ];
}
