/** Which revisions one workload had in each hour, and what their pods used. */

import { formatDuration } from '../foundation/time.ts';
import type { Sample } from '../prometheus/client.ts';
import { groupBy, labelMatcher, maxBy, oneOf, overRange, quoteRegex, sumBy } from '../prometheus/promql.ts';
import { askSamples, type Question } from './ask-in-parts.ts';
import { hourMs } from './hours.ts';
import { inCluster, narrow, series } from './scope.ts';
import { containerSeries, podCgroupSeries } from './usage-sources.ts';

/** The label that tells revisions apart, and what follows the workload's name and a dash in the names of its pods. */
const ofControllers = { metric: 'kube_pod_info', label: 'created_by_name', suffix: '.+' };
/** Their revision is only in a pod label, which is not exported by default. */
const ofImages = { metric: 'kube_pod_container_info', label: 'image' };

const revisionSources = new Map([
  ['Deployment', ofControllers],
  ['Rollout', ofControllers],
  ['DeploymentConfig', ofControllers],
  ['StatefulSet', { ...ofImages, suffix: '[0-9]+' }],
  ['DaemonSet', { ...ofImages, suffix: '[^-]+' }],
]);

/** Kubernetes cuts a longer prefix of a generated name, also in the middle of a ReplicaSet's hash. */
const longestPrefix = 58;

export const hasRevisions = (kind: string): boolean => revisionSources.has(kind);

export interface ReleaseQuestion extends Question {
  readonly workload: Readonly<Record<'namespace' | 'kind' | 'name', string>> & {
    readonly cluster: string | undefined;
  };
  /** The first hour to read. The last is the running one. */
  readonly firstHour: number;
}

/** The value of a series in one hour, which is named by its end. */
export interface HourSample extends Pick<Sample, 'labels' | 'value'> {
  readonly hour: number;
}

export interface RevisionHour {
  readonly name: string;
  /** Empty for a revision of the whole pod. */
  readonly container: string;
  readonly hour: number;
}

export const runningHourAt = (timeMs: number): number => Math.floor(timeMs / hourMs) + 1;

function sourceOf({ workload }: ReleaseQuestion): typeof ofControllers {
  return revisionSources.get(workload.kind) ?? ofControllers;
}

function scopeOf(question: ReleaseQuestion, exporter: 'ksm' | 'cadvisor'): ReleaseQuestion['scope'] {
  const { scope, workload } = question;
  const keys = scope.labels[exporter];
  const prefix = quoteRegex(`${workload.name}-`.slice(0, longestPrefix));
  return narrow(inCluster(scope, workload.cluster), [
    labelMatcher(keys.namespace, '=', workload.namespace),
    labelMatcher(keys.pod, '=~', `${prefix}${sourceOf(question).suffix}`),
  ]);
}

function revisionSeries(question: ReleaseQuestion, ...matchers: readonly string[]): string {
  const { metric, label } = sourceOf(question);
  // The pods of `api-agent` have names like those of `api`.
  const own =
    label === ofControllers.label
      ? [
          labelMatcher('created_by_kind', '=~', 'ReplicaSet|ReplicationController'),
          labelMatcher(label, '=~', `${quoteRegex(question.workload.name)}-[^-]+`),
        ]
      : [];
  return series(scopeOf(question, 'ksm'), metric, `${label}!=""`, ...own, ...matchers);
}

/** The revisions that run now have the hour after the running one. @throws PrometheusError */
export async function askRevisionHours(question: ReleaseQuestion): Promise<RevisionHour[]> {
  const source = sourceOf(question);
  const container = source === ofControllers ? undefined : question.scope.labels.ksm.container;
  const queryOf = (range?: string): string =>
    groupBy([source.label, container], overRange(revisionSeries(question), range));
  const [past, present] = await Promise.all([
    askHours(question, 'revision_hours', queryOf),
    askSamples('revision_hours', queryOf(), question),
  ]);
  const hour = runningHourAt(question.timeMs) + 1;
  return [...past, ...present.map(({ labels }) => ({ labels, hour }))].map(({ labels, hour }) => ({
    name: labels[source.label] ?? '',
    container: (container && labels[container]) ?? '',
    hour,
  }));
}

/**
 * The hours in which pods were of these revisions, with the labels of kube-state-metrics.
 * @param names undefined = all revisions.
 * @throws PrometheusError
 */
export function askPodsOfRevisions(
  question: ReleaseQuestion,
  names?: readonly string[],
): Promise<HourSample[]> {
  const selector = revisionSeries(question, ...(names ? [oneOf(sourceOf(question).label, names)] : []));
  const { pod } = question.scope.labels.ksm;
  return askHours(question, 'revision_pods', (range) => groupBy([pod], overRange(selector, range)));
}

/** The hourly peaks of each pod with a name like those of the workload, with the labels of cAdvisor. @throws PrometheusError */
export function askPeaksOfPods(question: ReleaseQuestion): Promise<HourSample[]> {
  const scope = scopeOf(question, 'cadvisor');
  const { pod, container } = scope.labels.cadvisor;
  return askHours(question, 'revision_peaks', (range) => {
    const containers = maxBy([pod, container], overRange(containerSeries(scope), range));
    return `${maxBy([pod], overRange(podCgroupSeries(scope), range))} or ${sumBy([pod], containers)}`;
  });
}

async function askHours(
  question: ReleaseQuestion,
  id: string,
  queryOf: (range: string) => string,
): Promise<HourSample[]> {
  const { client, firstHour, timeMs } = question;
  const running = runningHourAt(timeMs);
  const endMs = (running - 1) * hourMs;
  const startMs = Math.min(firstHour * hourMs, endMs);
  const [{ rows }, latest] = await Promise.all([
    client.range({ id, query: queryOf('1h'), startMs, endMs, stepMs: hourMs }),
    askSamples(
      id,
      queryOf(formatDuration(Math.max(60, Math.ceil((timeMs - endMs) / 1000)) * 1000)),
      question,
    ),
  ]);
  return [
    ...rows.flatMap(({ labels, timesMs, values }) =>
      Array.from(timesMs, (atMs, i) => ({ labels, value: values[i] ?? 0, hour: Math.round(atMs / hourMs) })),
    ),
    ...latest.map(({ labels, value }) => ({ labels, value, hour: running })),
  ];
}
