import { minBy, select } from '../../base/prometheus/promql.ts';
import { countdownMinutes } from '../../explain/dangers/countdowns.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { defaultWait } from './default-lines.ts';
import { podNameKey, unlessFailing, unlessOfProvider, whileNoneIsCurrent } from './promql.ts';
import { inCluster, lookUp, nameIn, run, runStep, subjectBy } from './wording.ts';

export const nearingLimitAlert = 'EvictrankContainerNearingLimit';

const pod = '{{ $labels.namespace }}/{{ $labels.pod }}';

/** The danger is one of the pod's workload, which is on one of two series, depending on `--metrics.compact`. */
const danger = `${metrics.dangerPosition.name}{kind="memory_limit"} and on (cluster, namespace, workload) (${metrics.podInfo.name}{%s} or ${metrics.podComparatorGroup.name}{%[1]s})`;

/** Each kill ends this alert, so a crash loop would reopen it for as long as the alert about the kills fires. */
const unlessReported = `unless on (${podNameKey}, container) ${metrics.containerGrowingAgain.name} # if hasKillAlert`;

const when =
  '{{ $value | humanizeDuration | reReplaceAll " 0s$" "" | printf "in %s" | reReplaceAll "^in 0s$" "at any moment" }}';

/** A notification may be read much later. */
const asOf =
  '{{ range query "time()" }} (as of {{ humanizeTimestamp .Value | printf "%.16s" }} UTC){{ end }}';

/** @param namespaces a label matcher. */
export function containerAlerts(namespaces: string): readonly Alert[] {
  const growing = select(metrics.containerLimitTimeLeft.name, namespaces);
  // The service ends a pause at the kill, which `keep_firing_for` would outlast.
  const secondsLeft = `(${growing}
or ${select(metrics.containerPausedTimeLeft.name, namespaces)} ${defaultWait}
) ${unlessFailing}
or last_over_time(${growing}[${countdownMinutes.pause}m]) ${whileNoneIsCurrent}`;
  return [
    {
      alert: nearingLimitAlert,
      severity: 'warning',
      expr: `60 * ceil(${minBy(`${podNameKey}, container`, secondsLeft)} / 60)\n${unlessReported}\n${unlessOfProvider}`,
      for: `${countdownMinutes.wait}m`,
      keepFiringFor: '0s',
      summary: `Pod ${pod}${inCluster} is growing into its memory limit.`,
      description: [
        subjectBy(podNameKey),
        `Container {{ $labels.container }} of ${pod} may be OOM-killed ${when}${asOf}.`,
        lookUp(danger, runStep, run(`kubectl evictrank ${nameIn('namespace')}/${nameIn('pod')}`)),
      ].join(''),
      page: 'pod',
    },
  ];
}
