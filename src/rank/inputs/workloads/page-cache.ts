/** Queries for the active page cache of pods. They are empty if the kubelet doesn't export it. */

import { hourMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { labelMatcher, maxBy, oneOf, sumBy } from '../../../base/prometheus/promql.ts';
import type { Question } from '../queries/ask-in-parts.ts';
import { activeCacheMetric, workingSetMetric } from '../queries/memory-kinds.ts';
import { inCluster, narrow, type QueryScope } from '../queries/scope.ts';
import { containerSeries, usageKeys } from '../queries/usage-sources.ts';
import { startingWith } from './usage-steps.ts';

const id = 'page_cache';
const maxPods = 2_000;
const maxNamespacesByName = 20;

function byPod(scope: QueryScope, metric: string): string {
  const keys = usageKeys(scope);
  return sumBy(keys, maxBy([...keys, scope.labels.cadvisor.container], containerSeries(scope, metric)));
}

/** Returns the pods with the most cache now. @throws PrometheusError */
export async function askLargestCaches(
  { client, scope, timeMs }: Question,
  namespaces: readonly string[],
): Promise<readonly Sample[]> {
  const matchers =
    namespaces.length > maxNamespacesByName ? [] : [oneOf(scope.labels.cadvisor.namespace, namespaces)];
  const query = `topk(${maxPods}, ${byPod(narrow(scope, matchers), activeCacheMetric)})`;
  return (await client.instant({ id, query, timeMs })).rows;
}

export interface PeakHour {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly podPrefix: string;
  readonly hour: number;
}

interface CacheSample {
  readonly podName: string;
  readonly usageBytes: number;
  readonly cacheBytes: number | undefined;
}

/** Returns each pod's usage and cache at the minute of the hour in which its usage was highest. @throws PrometheusError */
export async function askCacheAtPeaks(
  { client, scope, timeMs }: Question,
  { cluster, namespace, podPrefix, hour }: PeakHour,
): Promise<CacheSample[]> {
  const keys = scope.labels.cadvisor;
  const pods = narrow(inCluster(scope, cluster), [
    labelMatcher(keys.namespace, '=', namespace),
    labelMatcher(keys.pod, '=~', startingWith([podPrefix])),
  ]);
  const period = { id, startMs: (hour - 1) * hourMs, endMs: Math.min(timeMs, hour * hourMs), stepMs: 60_000 };
  const [usage, cache] = await Promise.all([
    client.range({ ...period, query: byPod(pods, workingSetMetric) }),
    client.range({ ...period, query: byPod(pods, activeCacheMetric) }),
  ]);
  const cacheByPod = new Map(cache.rows.map((row) => [row.labels[keys.pod], row]));
  return usage.rows.map(({ labels, timesMs, values }) => {
    const podName = labels[keys.pod] ?? '';
    const usageBytes = Math.max(...values);
    const peakMs = timesMs[values.indexOf(usageBytes)] ?? 0;
    const podCache = cacheByPod.get(podName);
    return { podName, usageBytes, cacheBytes: podCache?.values[podCache.timesMs.indexOf(peakMs)] };
  });
}
