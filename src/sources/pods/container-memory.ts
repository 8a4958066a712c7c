import { PrometheusError } from '../../base/prometheus/failures.ts';
import { maxBy, minBy, overRange, withLabel } from '../../base/prometheus/promql.ts';
import type { MemoryByContainer } from '../../rank/cluster/pods/container-memory.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { scopeOfName } from '../../rank/inputs/queries/lifetimes.ts';
import {
  anonymousMetric,
  cgroupLimitMetric,
  fieldsIn,
  fieldsQuery,
  kindQueries,
  withoutCacheQuery,
  workingSetMetric,
} from '../../rank/inputs/queries/memory-kinds.ts';
import { containerSeries, sampledSince } from '../../rank/inputs/queries/usage-sources.ts';

/** The memory of one pod's containers, in one query. Undefined if it fails. */
export async function readContainerMemory(
  pod: Pod,
  question: Question,
  windowMs: number | undefined,
): Promise<MemoryByContainer | undefined> {
  const { container } = question.scope.labels.cadvisor;
  const scope = scopeOfName(question.scope, pod);
  const select = (metric: string): string => containerSeries(scope, metric);
  const seconds = Math.floor(Math.min(windowMs ?? 0, question.timeMs - (pod.createdAtMs ?? 0)) / 1000);
  // After a restart, the series of the killed container may still be fresh.
  const now = (metric: string): string => minBy([container], sampledSince(select(metric), pod.createdAtMs));
  const peak = (metric: string): string => overRange(select(metric), `${seconds}s`);
  const withoutCache = withLabel(
    'kind',
    'held',
    `max_over_time(${withoutCacheQuery(select)}[${seconds}s:5m])`,
  );
  const query = fieldsQuery({
    ...kindQueries(now),
    enforcedBytes: minBy([container], `${select(cgroupLimitMetric)} > 0`),
    ...(seconds > 0 && {
      peakBytes: maxBy([container], peak(workingSetMetric)),
      peakHeldBytes: maxBy([container], `${peak(anonymousMetric)} or ${withoutCache}`),
    }),
  });
  try {
    const rows = Map.groupBy(
      await askSamples('container_memory', query, question),
      ({ labels }) => labels[container] ?? '',
    );
    return new Map([...rows].map(([name, containerRows]) => [name, fieldsIn(containerRows)]));
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}
