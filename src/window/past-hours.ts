import { clusterOf, joinKey } from '../cluster/keys.ts';
import type { OwnedPod } from '../cluster/pod.ts';
import { workloadLookup } from '../cluster/workload.ts';
import { formatDuration } from '../foundation/time.ts';
import { type Backend, mostByName, type Question } from '../inputs/ask-in-parts.ts';
import { type HourRange, hourMs } from '../inputs/hours.ts';
import { collectOwners } from '../inputs/owner-inputs.ts';
import type { UsageSource } from '../inputs/usage-sources.ts';
import type { Series } from '../prometheus/client.ts';

/** Highest usage of pods in each hour. @param sources in order of preference. @throws PrometheusError */
export async function askPastPeaks(
  { client, scope }: Backend,
  sources: readonly UsageSource[],
  { first, last }: HourRange,
): Promise<readonly Series[]> {
  const found: Series[][] = [];
  // If a source started later, the hours before come from the others.
  let missingUntil = last;
  for (const source of sources) {
    if (missingUntil < first) break;
    const { rows } = await client.range({
      id: 'pod_peak_history',
      query: source.peakQuery(scope, '1h'),
      startMs: first * hourMs,
      endMs: missingUntil * hourMs,
      stepMs: hourMs,
    });
    found.push([...rows]);
    for (const { timesMs } of rows) {
      missingUntil = Math.min(missingUntil, Math.round((timesMs[0] ?? 0) / hourMs) - 1);
    }
  }
  return found.flat();
}

/** Pods that existed in these hours, by key. @throws PrometheusError */
export function askPastPods(
  backend: Backend,
  { first, last }: HourRange,
  podNames: readonly string[],
): Promise<ReadonlyMap<string, OwnedPod>> {
  const range = formatDuration((last - first + 1) * hourMs);
  return askPodsInRange({ ...backend, timeMs: last * hourMs }, range, podNames);
}

/** The same for a range that ends at any time. @throws PrometheusError */
export async function askPodsInRange(
  { client, scope, timeMs }: Question,
  range: string,
  podNames: readonly string[],
): Promise<ReadonlyMap<string, OwnedPod>> {
  const keys = scope.labels.ksm;
  const question = { client, scope, range, timeMs };
  const owners = await collectOwners(podNames.length > mostByName ? question : { ...question, podNames });
  const workloadOf = workloadLookup(owners);
  const pods = new Map<string, OwnedPod>();
  for (const sample of owners.rows.pods.samples) {
    const cluster = clusterOf(sample, keys);
    const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = sample.labels;
    pods.set(joinKey(cluster, namespace, name), { cluster, namespace, name, workload: workloadOf(sample) });
  }
  return pods;
}
