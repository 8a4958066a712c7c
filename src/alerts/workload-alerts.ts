import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import { overRequestThresholds } from '../service/metrics/pods-at-risk.ts';
import type { Alert } from './alert.ts';
import { type RuleSettings, unlessStale, watchedNamespaces, workloadKey } from './promql.ts';
import { theWorkload } from './wording.ts';
import { belowRequestText, killedText, overRequestText } from './workload-wording.ts';

/**
 * One alert per workload, however many pods it has.
 * @param watched label matchers that choose the namespaces.
 */
export function workloadAlerts(
  settings: RuleSettings,
  watched: string = watchedNamespaces(settings),
): readonly Alert[] {
  const request = metrics.workloadMemoryRequest.name;
  return [
    {
      alert: 'EvictrankWorkloadOverRequest',
      severity: 'warning',
      // The alerts about its kills report a leak that has had some.
      expr: maxBy(
        workloadKey,
        `
  ${select(metrics.workloadMemoryPeak.name, watched)} - ${request} > 0
  and (
    (${metrics.workloadAdjustedPeakRatio.name} or ${metrics.workloadMemoryPeakRequestRatio.name}) > @ratio@
    and ${metrics.workloadTimeOverRequest.name} > @timeOver@
    or ${metrics.workloadExcessPriority.name} >= @priority@
  )
  unless ${metrics.workloadLeakKills.name}
`,
      ),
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
      // One alert for an important workload that is over its request at each daily peak.
      keepFiringFor: '24h',
      summary: `${theWorkload} exceeds its memory request.`,
      description: overRequestText,
      page: 'workload',
    },
    {
      alert: 'EvictrankWorkloadFarBelowRequest',
      severity: 'info',
      // Compares with the advised request too, because that can be far above the peak, as for init containers.
      expr: maxBy(
        workloadKey,
        `
  (${select(request, watched)} - ${metrics.workloadAdvisedRequest.name} > @unusedPerPod@)
  * ${metrics.workloadReplicas.name} > @unused@
  and ${metrics.workloadMemoryPeak.name} / ${request} < @ratio@
  and ${metrics.workloadWindowCoverage.name} >= @coverage@
  unless ${metrics.workloadMemoryPeakRequestRatio.name} >= @ratio@
`,
      ),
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
      summary: `${theWorkload} requests too much memory.`,
      description: belowRequestText,
      page: 'workload',
    },
    {
      alert: 'EvictrankWorkloadOomKilled',
      severity: 'warning',
      expr: `${maxBy(workloadKey, `${select(metrics.workloadRecentKills.name, watched)} ${unlessStale}`)} > 0`,
      // One notification for a leak that is killed every few hours.
      keepFiringFor: '6h',
      summary: `${theWorkload} was OOM-killed.`,
      description: killedText,
      page: 'kills',
    },
  ];
}
