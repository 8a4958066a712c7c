/** Finds out what in the hourly peaks of workloads is not their need: page cache, removed containers and fixed leaks. */
import { podKey } from '../cluster/keys.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerNameOf } from '../cluster/role.ts';
import { ownerText } from '../cluster/workload.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import { compareText } from '../foundation/text.ts';
import type { Question } from '../inputs/ask-in-parts.ts';
import { type HourRange, hourMs } from '../inputs/hours.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import {
  askEarlierContainers,
  askOwnerContainerHours,
  askRssHours,
  askSpecContainers,
  hoursOfSeries,
} from '../inputs/revision-inputs.ts';
import { findLeak, findLeaks, type LeakTrend } from '../sizing/leaks.ts';
import { firstHourAfterLeak, highest, hoursWithoutRemoved, isRemoved } from '../sizing/revisions.ts';
import { askPastPods } from '../window/past-hours.ts';
import type { PeakWindow } from '../window/peak-window.ts';

/** Hours are numbered as in `HourRange`, so that a correction stays valid while the window moves. */
export interface Correction {
  /** Earlier hours had a leak that is fixed. */
  readonly firstHour?: number;
  /** Containers that the template no longer has, and whose work no other one took over under a new name. */
  readonly removed?: ReadonlySet<string>;
  /** The most that the current containers used, in the hours in which removed ones ran. */
  readonly mostBytes?: ReadonlyMap<number, number>;
}

/** By `workloadText`. */
export interface WorkloadPast {
  readonly leaks: ReadonlyMap<string, LeakTrend>;
  readonly corrections: ReadonlyMap<string, Correction>;
}

export const noPast: WorkloadPast = { leaks: new Map(), corrections: new Map() };

/** Limits the queries of an hour. The largest leaks and differences come first. */
const mostAsked = 200;
/** A peak of replaced pods this far above that of the current ones may be due to another template. */
const apartRatio = 1.2;
/** Enough to show the containers of a template, and few enough for one query. */
const podsAsked = 20;
/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 500;

/** A workload whose peak is from pods that were replaced. */
interface Changed {
  readonly key: string;
  readonly pods: readonly [Pod, ...Pod[]];
  readonly hours: readonly number[];
  readonly podHours: number;
  readonly excessBytes: number;
}

/** @throws PrometheusError */
export async function readWorkloadPast(
  question: Question,
  pods: readonly Pod[],
  window: PeakWindow,
): Promise<WorkloadPast> {
  const corrections = new Map<string, Correction>();
  const changed = await finishInTurns(findChanged(pods, window));
  for (const [i, one] of changed.entries()) {
    const range = completeHours(question.timeMs, one.hours);
    const fixedAt = firstHourAfterLeak(one.hours, one.podHours);
    if (fixedAt !== undefined) corrections.set(one.key, { firstHour: range.first + fixedAt });
    else if (i < mostAsked) {
      const correction = await askWithoutRemoved(question, one, range);
      if (correction !== undefined) corrections.set(one.key, correction);
    }
  }
  const leaks = new Map<string, LeakTrend>();
  const growing = await finishInTurns(findLeaks(pods, window));
  for (const [i, { pod, leak, hours }] of growing.entries()) {
    const key = ownerText(pod);
    if (leaks.has(key) || corrections.get(key)?.firstHour !== undefined) continue;
    const rss = i < mostAsked ? await askRss(question, pod, hours) : undefined;
    if (rss === undefined || findLeak(rss) !== undefined) leaks.set(key, leak);
  }
  return { leaks, corrections };
}

/** @param hours of a window at `nowMs`. */
export function correctHours(
  hours: readonly number[],
  { firstHour = 0, mostBytes }: Correction,
  nowMs: number,
): number[] {
  const { first } = completeHours(nowMs, hours);
  return hours.map((bytes, i) =>
    first + i < firstHour ? Number.NaN : Math.min(bytes, mostBytes?.get(first + i) ?? bytes),
  );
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
    changed.push({ key, pods, hours, podHours, excessBytes: highest(hours) - ownBytes });
  }
  return changed.sort((a, b) => b.excessBytes - a.excessBytes || compareText(a.key, b.key));
}

/** Undefined if no container was removed since the peak, or that is unknown. */
async function askWithoutRemoved(
  question: Question,
  { key, pods, hours }: Changed,
  range: HourRange,
): Promise<Correction | undefined> {
  const [first, ...others] = pods;
  const owner = { ...workloadOf(first), name: ownerNameOf(first.workload.name) };
  const some = [first, ...others.slice(0, podsAsked - 1)] as const;
  const peakMs = Math.min(question.timeMs, (range.first + hours.indexOf(highest(hours))) * hourMs);
  const earlier = await askEarlierContainers({ ...question, timeMs: peakMs }, owner);
  if (earlier.length < 2) return undefined;
  const [containers, initContainers] = await Promise.all([
    askSpecContainers(question, some, 'container'),
    askSpecContainers(question, some, 'init_container'),
  ]);
  const template = { containers, initContainers };
  if (containers.size === 0 || !earlier.some((name) => isRemoved(name, template))) return undefined;
  const keys = question.scope.labels.cadvisor;
  const rows = await askOwnerContainerHours(question, owner, range);
  const owners = await askPastPods(question, range, valuesOf(rows, keys.pod));
  const byPod = new Map<string, Map<string, number[]>>();
  for (const row of rows) {
    const name = podKey(row, keys) ?? '';
    const pod = owners.get(name);
    if (pod === undefined || ownerText(pod) !== key) continue;
    valueAt(byPod, name, () => new Map()).set(row.labels[keys.container] ?? '', hoursOfSeries(row, range));
  }
  // A container that runs now is not removed, even if the pods that were asked about lack it.
  const isStillRunning = [...byPod.values()].some((pod) =>
    [...pod].some(([name, own]) => isRemoved(name, template) && (own.at(-1) ?? Number.NaN) >= 0),
  );
  if (isStillRunning) return undefined;
  const most = hoursWithoutRemoved([...byPod.values()], template, hours.length - 1);
  const whole = [...byPod.values()].filter((pod) => [...containers].every((name) => pod.has(name)));
  const mostBytes = new Map(
    most.flatMap((bytes, i) => (Number.isNaN(bytes) ? [] : [[range.first + i, bytes] as const])),
  );
  if (mostBytes.size === 0) return undefined;
  const removed = new Set(
    whole.flatMap((pod) => [...pod.keys()].filter((name) => isRemoved(name, template))),
  );
  return { mostBytes, removed };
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
