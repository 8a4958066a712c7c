import { minBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { podNameKey, unlessStale } from './promql.ts';
import { inCluster, lookUp, nameIn, run, runStep, subjectBy } from './wording.ts';

export const nearingLimit = {
  name: 'EvictrankContainerNearingLimit',
  waitMinutes: 2,
  keepFiringMinutes: 10,
} as const;

const pod = '{{ $labels.namespace }}/{{ $labels.pod }}';

/** The danger is one of the pod's workload, which is on one of two series, depending on `--metrics.compact`. */
const danger = `${metrics.dangerPosition.name}{kind="memory_limit"} and on (cluster, namespace, workload) (${metrics.podInfo.name}{%s} or ${metrics.podComparatorGroup.name}{%[1]s})`;

/** An alert repeats its last text while it continues, which may be after the kill. */
const asOf =
  '{{ range query "time()" }} (as of {{ humanizeTimestamp .Value | printf "%.16s" }} UTC){{ end }}';

/** @param namespaces a label matcher. */
export function containerAlerts(namespaces: string): readonly Alert[] {
  return [
    {
      alert: nearingLimit.name,
      severity: 'warning',
      expr: `60 * ceil(${minBy(`${podNameKey}, container`, `${select(metrics.containerLimitTimeLeft.name, namespaces)} ${unlessStale}`)} / 60)`,
      for: `${nearingLimit.waitMinutes}m`,
      keepFiringFor: `${nearingLimit.keepFiringMinutes}m`,
      summary: `Pod ${pod}${inCluster} is growing into its memory limit.`,
      description: [
        subjectBy(podNameKey),
        `Container {{ $labels.container }} of ${pod} may be OOM-killed in {{ $value | humanizeDuration | reReplaceAll " 0s$" "" }}${asOf}.`,
        lookUp(danger, runStep, run(`kubectl evictrank ${nameIn('namespace')}/${nameIn('pod')}`)),
      ].join(''),
      page: 'pod',
    },
  ];
}
