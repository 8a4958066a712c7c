import { oomEventsMetric } from '../inputs/sizing-inputs.ts';
import { oomKilledReason } from '../kubelet/ending-cause.ts';
import { groupBy, maxBy, select } from '../prometheus/promql.ts';
import type { Alert } from './alert.ts';
import { everyPod, ownLabels, podNameKey, type RuleSettings, workloadKey } from './promql.ts';
import { theWorkload } from './wording.ts';
import { ofWorkload, raiseLimit } from './workload-wording.ts';

const containerKey = `${podNameKey}, container`;
const windowSeconds = '900';

/** Containers that were OOM-killed within so many seconds. */
function killed(settings: RuleSettings, seconds: string, matcher = ''): string {
  const reason = (state: string): string =>
    select(`kube_pod_container_status_${state}_reason`, `reason="${oomKilledReason}"`, matcher);
  const restarts = select('kube_pod_container_status_restarts_total', matcher);
  const events = select(oomEventsMetric, 'pod!=""', matcher);
  const ago = `offset ${seconds}s`;
  // An old kill must not count when a pod is first scraped, so a container needs an earlier sample, or a new pod.
  const isNew = `${select('kube_pod_start_time', matcher)} > time() - ${seconds}`;
  const before = `(${restarts} ${ago} or 0 * ${restarts} and ignoring (container) ${isNew})`;
  const signs = `
    ${restarts} > ${before} and ignoring (reason) ${reason('last_terminated')} == 1
    or (${reason('terminated')} == 1 unless ${reason('terminated')} ${ago} == 1) and ignoring (reason) ${before}
    or ${events} > ${events} ${ago}
  `;
  return groupBy(containerKey, ownLabels(settings, ['namespace', 'pod', 'container'], signs));
}

/** A finished pod leaves evictrank's series at once. */
const recentPods = (matcher: string): string => everyPod(matcher, '30m');

const podsOfJobs = (settings: RuleSettings, matcher = ''): string =>
  ownLabels(settings, ['namespace', 'pod'], select('kube_pod_info', 'created_by_kind="Job"', matcher));

/** The pods of Jobs with the labels of their workloads. One that is killed within seconds may never be ranked. */
function unrankedPods(settings: RuleSettings, watched: string): string {
  const copy = (expression: string, to: string, from: string): string =>
    `label_replace(${expression}, "${to}", "$1", "${from}", "(.+)")`;
  const cronJobs = ownLabels(settings, ['namespace'], 'kube_job_owner{owner_kind="CronJob"}');
  const pods = copy(podsOfJobs(settings), 'job_name', 'created_by_name');
  const owners = groupBy('cluster, namespace, job_name, owner_kind, owner_name', cronJobs);
  const scheduled = `${pods} * on (cluster, namespace, job_name) group_left (owner_kind, owner_name) ${owners}`;
  const named = (expression: string, prefix: string): string =>
    copy(copy(expression, 'workload', `${prefix}_name`), 'workload_kind', `${prefix}_kind`);
  return `(${named(scheduled, 'owner')} or on (${podNameKey}) ${named(podsOfJobs(settings), 'created_by')})
    and on (cluster, namespace) ${recentPods(watched)}`;
}

/** Sets `$last` to the containers of the workload that were killed, the latest first, with the time as the value. */
function lastKills(settings: RuleSettings): string {
  const own = `${recentPods(ofWorkload)} or ${podsOfJobs(settings, 'created_by_name=~"%[4]s(-[0-9]+)?"')}`;
  const format = `timestamp(${killed(settings, '%[6]d', '%[5]s=%[2]q')})`;
  const workload = '$labels.cluster $labels.namespace $labels.workload_kind $labels.workload';
  const within = (seconds: string): string => `(printf $format ${workload} $label ${seconds})`;
  // Outside the subquery, because evictrank may have started after the kill.
  const ofOwn = `(printf \`${own.replaceAll(/\s+/g, ' ')}\` ${workload})`;
  const latest = `printf "sort_desc((max_over_time(%s[15m:1m]) or %s) and on (${podNameKey}) (%s))" ${within('60')} ${within(windowSeconds)} ${ofOwn} | query`;
  // A scrape without honor_labels renames the label.
  return `{{ $format := \`${format.replaceAll(/\s+/g, ' ')}\` }}{{ $last := "" }}{{ range $label := args "namespace" "exported_namespace" }}{{ with ${latest} }}{{ $last = . }}{{ end }}{{ end }}`;
}

/** Rules can't examine the moment of a kill, so the cause is left to `evictrank evictions`. */
function description(settings: RuleSettings): string {
  const limitsWith = (prefix: string): string =>
    `kube_pod_container_resource_limits{resource="memory",${prefix}namespace=%[1]q,${prefix}pod=%[2]q,${prefix}container=%[3]q}`;
  const limit = `printf \`max(${limitsWith('')} or ${limitsWith('exported_')}) / 1024^2 > 0\` .Labels.namespace .Labels.pod .Labels.container | query`;
  const time = '{{ .Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }}';
  return [
    lastKills(settings),
    `The kernel killed a process of ${theWorkload}{{ with $last }}{{ with first . }}: container {{ .Labels.container }} of pod {{ .Labels.pod }}, at about ${time}. `,
    `{{ with ${limit} }}It reached its memory limit of {{ . | first | value | printf "%.0f" }}Mi, or the node ran out of memory. ${raiseLimit}`,
    '{{ else }}It has no known memory limit. Without one, the node ran out of memory: request what each pod there uses. {{ end }}',
    '`evictrank evictions {{ .Labels.namespace }}/{{ .Labels.pod }}` shows the evidence and what to do.{{ end }}',
    '{{ else }}. `evictrank evictions --kills --namespace {{ $labels.namespace }}` shows the container and the cause.{{ end }}',
  ].join('');
}

/** @param watched label matchers that choose the namespaces. */
export function killAlert(settings: RuleSettings, watched: string): Alert {
  return {
    alert: 'EvictrankWorkloadOomKilled',
    severity: 'warning',
    expr: maxBy(
      workloadKey,
      `
  (
    ${recentPods(watched)}
    or on (${podNameKey})
    ${unrankedPods(settings, watched)}
  )
  and on (${podNameKey})
  ${killed(settings, windowSeconds)}
`,
    ),
    // One notification for a leak that is killed every few hours.
    keepFiringFor: '6h',
    summary: 'A container was OOM-killed.',
    description: description(settings),
    page: 'workload',
  };
}
