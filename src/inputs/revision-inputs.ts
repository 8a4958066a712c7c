/** The past of single workloads. Only the few whose hourly peaks raise a question are asked about. */
import type { Series } from '../prometheus/client.ts';
import { maxBy, overRange } from '../prometheus/promql.ts';
import type { Backend } from './ask-in-parts.ts';
import { type HourRange, hourMs } from './hours.ts';
import { scopeOfName } from './lifetimes.ts';
import { containerSeries, podCgroupSeries } from './usage-sources.ts';

interface Named {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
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
