import type { EarlierRequests } from '../cluster/hourly-specs.ts';
import { joinKey } from '../cluster/keys.ts';
import type { OwnedPod } from '../cluster/pod.ts';
import { workloadText } from '../cluster/workload.ts';
import type { HourRange } from '../inputs/hours.ts';
import type { OwnHours } from './own-hours.ts';
import type { PeakRow, WindowState } from './peak-rows.ts';
import type { PeakWindow, PodPeak } from './peak-window.ts';

/** Reads the current rows, so it is valid only until the next update. */
export function viewWindow(
  { rows, readHours }: WindowState,
  living: ReadonlyMap<object, PeakRow>,
  { first, last }: HourRange,
  own: OwnHours,
): Omit<PeakWindow, 'problems'> {
  const { hoursKept } = rows;
  const read = [...readHours].filter((hour) => hour >= first && hour <= last).length;
  const unread = last - first + 1 - read;
  const rowOf = (pod: Pick<OwnedPod, 'cluster' | 'namespace' | 'name'>): PeakRow | undefined =>
    living.get(pod) ?? rows.pods.get(joinKey(pod.cluster, pod.namespace, pod.name));
  return {
    coverageRatio: (hoursKept - 1 - unread) / (hoursKept - 1),
    podPeak(pod, earlier) {
      const row = rowOf(pod);
      const hours = row && own.hoursOf(row, rows);
      const peak = hours && summarize(hours, pod.requestBytes);
      if (!hours || !peak || earlier === undefined || pod.requestBytes === undefined) return peak;
      const ratios = ratiosOf(hours, first, earlier, pod.requestBytes);
      const over = ratios.filter((ratio) => ratio > 1).length;
      const highest = Math.max(0, ...ratios.filter(Number.isFinite));
      return { ...peak, timeOverRequestRatio: over / peak.observedHours, requestRatio: highest };
    },
    workloadHours: (workload) => listHours(rows.workloads.get(workloadText(workload))),
    hoursOfName: (pod) => listHours(rowOf(pod)),
  };
}

/** `Array.from` takes ten times as long for typed arrays. */
function listHours(row: PeakRow | undefined): number[] | undefined {
  if (row === undefined) return undefined;
  const hours = new Array<number>(row.hours.length);
  for (let i = 0; i < hours.length; i++) hours[i] = row.hours[i] ?? Number.NaN;
  return hours;
}

/** The peak of each hour divided by the request of that hour. */
function ratiosOf(
  hours: Float32Array,
  firstHour: number,
  earlier: EarlierRequests,
  todayBytes: number,
): number[] {
  return Array.from(
    hours,
    (bytes, i) => bytes / (earlier.find(({ lastHour }) => lastHour >= firstHour + i)?.bytes ?? todayBytes),
  );
}

/** A peak that equals the request is not above it. */
function summarize(hours: Float32Array, requestBytes: number | undefined): PodPeak | undefined {
  let peakBytes = Number.NEGATIVE_INFINITY;
  let observed = 0;
  let above = 0;
  // An iterator is slower, and the largest clusters have 25 million hours.
  for (let i = 0; i < hours.length; i++) {
    const bytes = hours[i] as number;
    if (Number.isNaN(bytes)) continue;
    observed++;
    if (bytes > peakBytes) peakBytes = bytes;
    if (requestBytes !== undefined && bytes > requestBytes) above++;
  }
  if (observed === 0) return undefined;
  const timeOverRequestRatio = requestBytes === undefined ? undefined : above / observed;
  return { peakBytes, timeOverRequestRatio, observedHours: observed };
}
