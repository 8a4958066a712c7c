/** The past of single workloads. Only the few whose hourly peaks raise a question are asked about. */
import type { Sample, Series } from '../prometheus/client.ts';
import { groupBy, labelMatcher, maxBy, oneOf, overRange, quoteRegex } from '../prometheus/promql.ts';
import { askSamples, type Backend, type Question } from './ask-in-parts.ts';
import { type HourRange, hourMs } from './hours.ts';
import { scopeOfName } from './lifetimes.ts';
import { inCluster, narrow, type QueryScope, series } from './scope.ts';
import { containerSeries, podCgroupSeries, usageKeys } from './usage-sources.ts';

interface Named {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
}

/** Also matches the pods of owners whose name starts alike. */
function containersOfOwner(scope: QueryScope, { cluster, namespace, name }: Named): string {
  const keys = scope.labels.cadvisor;
  const pods = [
    labelMatcher(keys.namespace, '=', namespace),
    labelMatcher(keys.pod, '=~', `${quoteRegex(name)}-.+`),
  ];
  return containerSeries(narrow(inCluster(scope, cluster), pods));
}

/** The containers that pods named after an owner had in the hour before the time. @throws PrometheusError */
export async function askEarlierContainers(question: Question, owner: Named): Promise<string[]> {
  const { container } = question.scope.labels.cadvisor;
  const query = groupBy([container], overRange(containersOfOwner(question.scope, owner), '1h'));
  return (await askSamples('earlier_containers', query, question)).map(
    ({ labels }) => labels[container] ?? '',
  );
}

/** The containers in the specs of some pods of one namespace, whether they run or not. @throws PrometheusError */
export async function askSpecContainers(
  question: Question,
  pods: readonly [Named, ...Named[]],
  kind: 'container' | 'init_container',
): Promise<Set<string>> {
  const [{ cluster, namespace }] = pods;
  const keys = question.scope.labels.ksm;
  const names = oneOf(
    keys.pod,
    pods.map(({ name }) => name),
  );
  const info = series(
    inCluster(question.scope, cluster),
    `kube_pod_${kind}_info`,
    labelMatcher(keys.namespace, '=', namespace),
    names,
  );
  const samples: readonly Sample[] = await askSamples(
    'spec_containers',
    groupBy([keys.container], info),
    question,
  );
  return new Set(samples.map(({ labels }) => labels[keys.container] ?? ''));
}

/** Hourly peaks by pod and container. @throws PrometheusError */
export function askOwnerContainerHours(
  backend: Backend,
  owner: Named,
  hours: HourRange,
): Promise<readonly Series[]> {
  const { scope } = backend;
  const by = [...usageKeys(scope), scope.labels.cadvisor.container];
  return askHourly(
    backend,
    'container_hours',
    maxBy(by, overRange(containersOfOwner(scope, owner), '1h')),
    hours,
  );
}

/** Hourly peaks of a pod's anonymous memory; undefined if it isn't stored. @throws PrometheusError */
export async function askRssHours(
  backend: Backend,
  pod: Named,
  hours: HourRange,
): Promise<Series | undefined> {
  const scope = scopeOfName(backend.scope, pod);
  const metric = 'container_memory_rss';
  const ofPod = `max(${overRange(podCgroupSeries(scope, metric), '1h')})`;
  const ofContainers = maxBy(
    [scope.labels.cadvisor.container],
    overRange(containerSeries(scope, metric), '1h'),
  );
  return (await askHourly(backend, 'rss_hours', `${ofPod} or sum(${ofContainers})`, hours))[0];
}

async function askHourly(
  { client }: Backend,
  id: string,
  query: string,
  { first, last }: HourRange,
): Promise<readonly Series[]> {
  return (await client.range({ id, query, startMs: first * hourMs, endMs: last * hourMs, stepMs: hourMs }))
    .rows;
}

/** One value for each hour, oldest first; NaN = no data. */
export function hoursOfSeries({ timesMs, values }: Series, { first, last }: HourRange): number[] {
  const hours = new Array<number>(last - first + 1).fill(Number.NaN);
  for (const [i, timeMs] of timesMs.entries()) {
    const at = Math.round(timeMs / hourMs) - first;
    if (at in hours) hours[at] = values[i] ?? Number.NaN;
  }
  return hours;
}
