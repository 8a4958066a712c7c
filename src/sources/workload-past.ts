/** Finds out what in the hourly peaks of workloads is not their need: page cache, fixed leaks, and usage that was cut for good. */
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, type SizingFacts } from '../cluster/workload.ts';
import { groupBy } from '../foundation/maps.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import type { Question } from '../inputs/ask-in-parts.ts';
import { type HourRange, hourMs } from '../inputs/hours.ts';
import { askRssHours, hoursOfSeries } from '../inputs/revision-inputs.ts';
import { findLeak, findLeaks, type LeakTrend } from '../sizing/leaks.ts';
import { firstHourAfterCut, firstHourAfterLeak, highest } from '../sizing/revisions.ts';
import type { PeakWindow } from '../window/peak-window.ts';

/** Hours are numbered as in `HourRange`, so that a correction stays valid while the window moves. */
export interface Correction {
  /** Earlier hours had a leak that is fixed, or usage that was cut for good. */
  readonly firstHour?: number;
}

/** By `workloadText`. */
export interface WorkloadPast {
  readonly leaks: ReadonlyMap<string, LeakTrend>;
  readonly corrections: ReadonlyMap<string, Correction>;
}

export const noPast: WorkloadPast = { leaks: new Map(), corrections: new Map() };

/** Limits the queries of an hour. The largest leaks come first. */
const mostAsked = 200;
/** A peak of replaced pods this far above that of the current ones may be due to a leak that is fixed. */
const apartRatio = 1.2;
/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 500;

/** A workload whose peak is from pods that were replaced. */
interface Changed {
  readonly key: string;
  readonly workload: WorkloadKey;
  readonly hours: readonly number[];
  readonly podHours: number;
}

/** @throws PrometheusError */
export async function readWorkloadPast(
  question: Question,
  pods: readonly Pod[],
  window: PeakWindow,
  limitOf: SizingFacts['limitBytes'],
): Promise<WorkloadPast> {
  const corrections = new Map<string, Correction>();
  const fixedLeaks = new Set<string>();
  const changed = await finishInTurns(findChanged(pods, window));
  for (const one of changed) {
    const range = completeHours(question.timeMs, one.hours);
    const afterLeak = firstHourAfterLeak(one.hours, one.podHours);
    if (afterLeak !== undefined) fixedLeaks.add(one.key);
    const fixedAt = afterLeak ?? firstHourAfterCut(one.hours, limitOf(one.workload) ?? Infinity);
    if (fixedAt !== undefined) corrections.set(one.key, { firstHour: range.first + fixedAt });
  }
  const leaks = new Map<string, LeakTrend>();
  const growing = await finishInTurns(findLeaks(pods, window));
  for (const [i, { pod, leak, hours }] of growing.entries()) {
    const key = ownerText(pod);
    if (leaks.has(key) || fixedLeaks.has(key)) continue;
    const rss = i < mostAsked ? await askRss(question, pod, hours) : undefined;
    if (rss === undefined || findLeak(rss) !== undefined) leaks.set(key, leak);
  }
  return { leaks, corrections };
}

/** @param hours of a window at `nowMs`. */
export function correctHours(
  hours: readonly number[],
  { firstHour = 0 }: Correction,
  nowMs: number,
): number[] {
  const { first } = completeHours(nowMs, hours);
  return hours.map((bytes, i) => (first + i < firstHour ? Number.NaN : bytes));
}

/** The last hour of a window is still running. */
function completeHours(nowMs: number, hours: readonly number[]): HourRange {
  const last = Math.floor(nowMs / hourMs);
  return { first: last + 2 - hours.length, last };
}

function workloadOf({ cluster, namespace, workload }: Pod): WorkloadKey {
  return { cluster, namespace, ...workload };
}

function* findChanged(all: readonly Pod[], window: PeakWindow): Steps<Changed[]> {
  const changed: Changed[] = [];
  let seen = 0;
  for (const [key, [first, ...others]] of groupBy(all, ownerText)) {
    if (seen++ % workloadsAtOnce === 0) yield;
    const hours = first && window.workloadHours(workloadOf(first));
    if (first === undefined || hours === undefined) continue;
    const pods = [first, ...others] as const;
    const peaks = pods.flatMap((pod) => window.podPeak(pod) ?? []);
    const ownBytes = highest(peaks.map(({ peakBytes }) => peakBytes));
    if (peaks.length === 0 || highest(hours) <= ownBytes * apartRatio) continue;
    const podHours = highest(peaks.map(({ observedHours }) => observedHours));
    changed.push({ key, workload: workloadOf(first), hours, podHours });
  }
  return changed;
}

/** Share of a pod's hours for which its anonymous memory must be known. */
const enoughRssRatio = 0.9;

/** Undefined = unknown. @param hours the pod's working set. */
async function askRss(question: Question, pod: Pod, hours: readonly number[]): Promise<number[] | undefined> {
  if (pod.rssBytes === undefined) return undefined;
  const range = completeHours(question.timeMs, hours);
  const row = await askRssHours(question, pod, range);
  const knownHours = hours.filter((bytes) => bytes >= 0).length;
  return row !== undefined && row.values.length >= knownHours * enoughRssRatio
    ? hoursOfSeries(row, range)
    : undefined;
}
