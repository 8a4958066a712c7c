/** Compares the peaks of a workload with the requests and limits that its pods had at the time. */

import type { Pod } from '../cluster/pod.ts';
import type { RequestCut } from '../cluster/workload-figures.ts';
import type { HourRange } from '../inputs/queries/hours.ts';
import { higherHours, highest, listHours } from '../ledger/hour-rows.ts';
import type { Ledger, Template, TemplateContainer } from '../ledger/ledger.ts';
import { peakOfPod, requestOfSpec } from '../ledger/pod-peaks.ts';
import type { WorkloadTemplates } from '../ledger/workloads.ts';
import type { CountedTemplate } from './todays-containers.ts';

/** Infinity if one of them has no limit, or they are not all known. */
function sumOfLimits(containers: readonly TemplateContainer[]): number {
  if (containers.every(({ image }) => image === undefined)) return Infinity;
  return containers.reduce((sum, { limitBytes = Infinity }) => sum + limitBytes, 0);
}

/** Of one pod. The pods of a workload have the same limits, except during a rollout. */
export function lowestLimitOf(current: readonly Template[]): number | undefined {
  const limits = current.map(({ spec }) =>
    sumOfLimits(spec.containers.filter(({ kind }) => kind !== 'init')),
  );
  return limits.length === 0 || limits.includes(Infinity) ? undefined : Math.min(...limits);
}

/** Returns the largest cut first. A template that ran next to today's, as a canary does, had only some pods, so those hours don't count. */
export function requestCuts({ all, current }: WorkloadTemplates): readonly RequestCut[] | undefined {
  if (current.length === 0 || all.length === current.length) return undefined;
  const todayBytes = Math.max(...current.map(({ spec }) => requestOfSpec(spec) ?? Infinity));
  const rolledOutHour = Math.min(...current.map(({ firstHour }) => firstHour)) + 1;
  const cuts = all
    .map(({ spec, firstHour, lastHour }) => ({
      first: firstHour,
      last: Math.min(lastHour, rolledOutHour),
      bytes: (requestOfSpec(spec) ?? 0) - todayBytes,
    }))
    .filter(({ first, last, bytes }) => bytes > 0 && first <= last);
  return cuts.length > 0 ? cuts.sort((a, b) => b.bytes - a.bytes) : undefined;
}

/** How far a peak may exceed the limits: a pod's working set includes its sandbox, and the kernel lets it overshoot briefly. */
const toleratedRatio = 1.1;

/** Whether a running pod has a peak above every limit that it had. */
export function isPeakAboveLimit(
  { current, lives }: WorkloadTemplates,
  running: readonly Pod[],
  ledger: Ledger,
  window: HourRange,
): boolean {
  const mostOf = ({ spec }: Template): number =>
    (sumOfLimits(spec.containers) + (spec.overheadBytes ?? 0)) * toleratedRatio;
  if (current.every((one) => highest(listHours(one.podPeaks, window)) <= mostOf(one))) return false;
  return running.some((pod, i) => {
    const limits = lives[i]?.specs.map(({ template }) => mostOf(template)) ?? [];
    return limits.length > 0 && (peakOfPod(ledger, pod, window)?.peakBytes ?? 0) > Math.max(...limits);
  });
}

/** Each hour is judged by the request of that hour. */
export function requestRatios(
  counted: readonly CountedTemplate[],
  { all, lives }: WorkloadTemplates,
  running: readonly Pod[],
  window: HourRange,
): number[] | undefined {
  const requests = new Map(all.map((one) => [one, requestOfSpec(one.spec)]));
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
    .map(({ template }) =>
      listHours(template.podPeaks, window).map((bytes) => bytes / (requests.get(template) ?? Number.NaN)),
    )
    .reduce(higherHours, listHours(undefined, window));
}
