/** Reads the high-water marks of the whole look-back. A mark ends with its container, but the task that caused it may return. */

import { hourAt } from '../../base/foundation/time.ts';
import { maxBy, overRange } from '../../base/prometheus/promql.ts';
import { skippedHours } from '../../explain/sizing/exceptions.ts';
import type { CorrectionFacts } from '../../plan/review/corrections.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { slotAt, slotMs } from '../../rank/inputs/queries/slots.ts';
import { containerSeries, podCgroupSeries, usageKeys } from '../../rank/inputs/queries/usage-sources.ts';
import { askNamedPeaks } from '../../rank/inputs/workloads/named-peaks.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

/** The marks without the page cache of their time, which the kernel would have freed under a lower limit. */
function marksQuery(scope: QueryScope, range: string): string {
  const highest = (metric: string): string =>
    maxBy(
      [...usageKeys(scope), scope.labels.cadvisor.container],
      [containerSeries, podCgroupSeries]
        .map((series) => overRange(series(scope, metric), range))
        .join(' or '),
    );
  const marks = highest('container_memory_max_usage_bytes');
  return `${marks} - ${highest('container_memory_cache')} or ${marks}`;
}

/** Searches by name for the workloads that may get a lower request, and so a lower limit. A flag can size an autoscaled one. @throws PrometheusError */
export async function readEarlierMarks(
  { workloads, lookBackSeconds = 0, windowSeconds }: Snapshot,
  question: Question,
): Promise<CorrectionFacts['earlierMarkOf']> {
  const wanted = workloads.flatMap(
    ({ workload, exception, requestBytes = 0, recommendedRequestBytes = Infinity, hasMemoryAutoscaler }) => {
      const names =
        recommendedRequestBytes < requestBytes || hasMemoryAutoscaler ? podNamesOf(workload) : undefined;
      return names
        ? { ...names, namespace: workload.namespace, workload, skipped: skippedHours(exception) }
        : [];
    },
  );
  const { timeMs } = question;
  const slots = {
    first: slotAt(timeMs - 1000 * Math.max(lookBackSeconds, windowSeconds)),
    last: slotAt(timeMs),
  };
  const marks = new Map<string, number>();
  const search = { ...question, id: 'high_water_marks', usage: marksQuery, slots };
  await askNamedPeaks(wanted, search, ({ workload, skipped }, found) => {
    if (found.cluster !== (workload.cluster ?? found.cluster)) return;
    const key = joinKey(workloadKeyText(workload), found.container);
    for (const [i, slot] of found.slots.entries()) {
      const hour = hourAt(slot * slotMs);
      if (skipped.every(({ first, last }) => hour < first || hour > last))
        marks.set(key, Math.max(marks.get(key) ?? 0, found.bytes[i] ?? 0));
    }
  });
  return (workload, container = '') => marks.get(joinKey(workloadKeyText(workload), container));
}
