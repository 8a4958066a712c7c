/**
 * Reads the most memory that each cgroup has held since it started. A review needs it before it lowers a
 * limit or advises a lower one.
 */

import { maxBy } from '../../base/prometheus/promql.ts';
import type { CorrectionFacts } from '../../plan/review/corrections.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { containerSeries, podCgroupSeries, usageKeys } from '../../rank/inputs/queries/usage-sources.ts';

/** @throws PrometheusError */
export async function readHighWaterMarks(question: Question): Promise<CorrectionFacts['markOf']> {
  const { scope } = question;
  const keys = scope.labels.cadvisor;
  const read = async (id: string, metric: string): Promise<ReadonlyMap<string, number>> => {
    const series = `${containerSeries(scope, metric)} or ${podCgroupSeries(scope, metric)}`;
    const samples = await askSamples(id, maxBy([...usageKeys(scope), keys.container], series), question);
    return new Map(
      samples.map((sample) => {
        const {
          [keys.namespace]: namespace,
          [keys.pod]: pod,
          [keys.container]: container = '',
        } = sample.labels;
        return [joinKey(clusterOf(sample, keys), namespace, pod, container), sample.value];
      }),
    );
  };
  const [marks, caches] = await Promise.all([
    read('high_water_marks', 'container_memory_max_usage_bytes'),
    read('container_caches', 'container_memory_cache'),
  ]);
  return ({ cluster, namespace, name }, container = '') => {
    const key = joinKey(cluster, namespace, name, container);
    const bytes = marks.get(key);
    // On cgroup v2, kernels before 5.19 have no mark, and cAdvisor exports 0.
    return bytes ? { bytes, withoutCacheBytes: bytes - (caches.get(key) ?? 0) } : undefined;
  };
}
