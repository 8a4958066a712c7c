/**
 * Compares the peaks of a workload with the requests and limits that its pods had at the time.
 *
 * Hours over an earlier request raise no finding or alert if today's request covers them.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { higherHours, highest, listHours } from '../../rank/ledger/hour-rows.ts';
import type { Ledger, Template, TemplateContainer } from '../../rank/ledger/ledger.ts';
import { peakOfPod, requestOfSpec } from '../../rank/ledger/pod-peaks.ts';
import { type CountedTemplate, countedHours } from '../../rank/ledger/todays-containers.ts';
import type { WorkloadTemplates } from '../../rank/ledger/workloads.ts';

/** Returns Infinity if a container has no limit, or not all containers are known. */
function sumOfLimits(containers: readonly TemplateContainer[]): number {
  if (containers.every(({ image }) => image === undefined)) return Infinity;
  return containers.reduce((sum, { limitBytes = Infinity }) => sum + limitBytes, 0);
}

/** Returns the limit of one pod. The pods of a workload have the same limits, except during a rollout. */
export function lowestLimitOf(current: readonly Template[]): number | undefined {
  const limits = current.map(({ spec }) =>
    sumOfLimits(spec.containers.filter(({ kind }) => kind !== 'init')),
  );
  return limits.length === 0 || limits.includes(Infinity) ? undefined : Math.min(...limits);
}

/** How far a peak may exceed the limits: a pod's working set includes its sandbox, and the kernel lets it overshoot briefly. */
export const toleratedRatio = 1.1;

/** Whether a running pod has a peak above every limit that it had. */
export function isPeakAboveLimit(
  { current, lives }: WorkloadTemplates,
  running: readonly Pod[],
  ledger: Ledger,
  window: HourRange,
): boolean {
  const maxPeakOf = ({ spec }: Template): number =>
    (sumOfLimits(spec.containers) + (spec.overheadBytes ?? 0)) * toleratedRatio;
  if (current.every((template) => highest(listHours(template.podPeaks, window)) <= maxPeakOf(template)))
    return false;
  return running.some((pod, i) => {
    const limits = lives[i]?.specs.map(({ template }) => maxPeakOf(template)) ?? [];
    return limits.length > 0 && (peakOfPod(ledger, pod, window)?.peakBytes ?? 0) > Math.max(...limits);
  });
}

/** Returns each hour's highest ratio of a pod's peak to the request that the pod had in that hour. */
export function requestRatios(
  counted: readonly CountedTemplate[],
  { all, lives }: WorkloadTemplates,
  running: readonly Pod[],
  window: HourRange,
): number[] | undefined {
  const requests = new Map(all.map((template) => [template, requestOfSpec(template.spec)]));
  const hasOtherRequests = new Set([...requests.values()].filter((bytes) => bytes !== undefined)).size > 1;
  if (!hasOtherRequests && counted.every(({ changes }) => !changes.hasRemoved && changes.added.length === 0))
    return undefined;
  // Give up if a pod's request differs from its template's. That means a pod-level request, which has no series and so no
  // history.
  const addsUp = running.every(({ requestBytes }, i) => {
    const template = lives[i]?.specs.at(-1)?.template;
    return template === undefined || (requests.get(template) ?? requestBytes) === requestBytes;
  });
  if (!addsUp) return undefined;
  return counted
    .map((one) =>
      countedHours(one, one.template.podPeaks, window).map(
        (bytes) => bytes / (requests.get(one.template) ?? Number.NaN),
      ),
    )
    .reduce(higherHours, listHours(undefined, window));
}

/**
 * Returns what a pod would request today if its container with the highest peak requested its limit, or Infinity if it has none.
 * A sidecar's limit neither stops that container, nor gives it room.
 */
export function requestCeiling(
  current: readonly Template[],
  containerHours: () => ReadonlyMap<string, readonly number[]>,
): number | undefined {
  const containers = current.flatMap(({ spec }) => spec.containers);
  // The hourly peaks of containers are slow to compute, and matter only if a container has a limit.
  const hours = containers.some(({ limitBytes }) => limitBytes !== undefined) ? containerHours() : undefined;
  const [largest] = sortBy(containers, ({ name }) => -highest(hours?.get(name) ?? []));
  if (largest === undefined) return undefined;
  const { containers: own = [] } = current.find(({ spec }) => spec.containers.includes(largest))?.spec ?? {};
  const others = own.filter((one) => one !== largest && one.kind !== 'init');
  return others.reduce((sum, { requestBytes = 0 }) => sum + requestBytes, largest.limitBytes ?? Infinity);
}
