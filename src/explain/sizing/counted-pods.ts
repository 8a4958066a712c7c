/**
 * The table of which pods ran in each hour. A workload's row has the most pods that it had at once. Pools and quotas sum one
 * hour of it at a time, after `growthIn` has brought that hour up to date. No amount may depend on the hour of the review.
 */
import { count } from '../../base/foundation/words.ts';
import type { PodCounts, WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { comesInRuns } from './time-over.ts';

type Counted = Pick<WorkloadSummary, 'workload' | 'replicas' | 'podCounts'>;

export interface PodRow {
  readonly requestBytes: number;
  podsIn(hour: number): number;
  /** The pods that ran for the whole hour. The others may not have run together with those of another workload. */
  surePodsIn(hour: number): number;
  /** The pods that it has gained since that hour, or lost for good if negative. Undefined if that is always 0. */
  readonly gainedSince: ((hour: number) => number) | undefined;
}

const hoursOfDay = 24;

export const isJob = (summary: Pick<WorkloadSummary, 'workload' | 'family'>): boolean =>
  summary.workload.kind === 'Job' || comesInRuns(summary);

const daemonHours = new WeakMap<PodCounts, Uint32Array>();

/** While nodes are replaced, a DaemonSet briefly runs on old and new ones. So its number must hold for three hours in a row. */
function hoursOf({ workload, podCounts }: Counted): Uint32Array | undefined {
  if (podCounts === undefined || workload.kind !== 'DaemonSet') return podCounts?.hours;
  return daemonHours.getOrInsertComputed(podCounts, () =>
    podCounts.hours.map((_, i, all) => Math.min(...all.subarray(Math.max(0, i - 2), i + 1))),
  );
}

/** @param share the part of the workload that the row is about, such as its pods in one pool. */
export function podRowOf(
  summary: Counted & Pick<WorkloadSummary, 'family' | 'requestBytes'>,
  share = 1,
): PodRow {
  const { replicas, requestBytes = 0, podCounts } = summary;
  const hours = hoursOf(summary) ?? Uint32Array.of(replicas);
  const gains = gainsOf(hours, replicas);
  const placeOf = (hour: number): number =>
    Math.min(Math.max(0, hour - (podCounts?.firstHour ?? 0)), hours.length - 1);
  const podsIn = (hour: number): number => Math.ceil(share * (hours[placeOf(hour)] as number));
  const hasRuns = isJob(summary);
  return {
    requestBytes,
    podsIn,
    surePodsIn: (hour) => (hasRuns ? 0 : Math.min(podsIn(hour - 1), podsIn(hour), podsIn(hour + 1))),
    gainedSince: gains && ((hour) => Math.ceil(share * (gains[placeOf(hour)] as number))),
  };
}

/**
 * Compares today's pods with the range that the workload had from the window's start until a day after each hour. A daily or
 * weekly rhythm stays within that range, so only a number outside of it is a gain or a loss. Returns undefined if
 * there is none.
 */
function gainsOf(hours: Uint32Array, podsNow: number): readonly number[] | undefined {
  // Once it has had today's number for a day, each hour of the day shows how many pods it has then.
  const since = hours.findIndex((pods) => pods >= podsNow);
  const ofDay: number[] = [];
  for (let i = since; i >= 0 && i < hours.length; i++)
    ofDay[i % hoursOfDay] = Math.max(ofDay[i % hoursOfDay] ?? 0, hours[i] as number);
  const firstDay = hours.subarray(0, hoursOfDay);
  let [fewest, most] = [Math.min(...firstDay), Math.max(...firstDay)];
  if (fewest <= podsNow && podsNow <= most) return undefined;
  return Array.from(hours, (pods, i) => {
    const dayLater = hours[i + hoursOfDay] ?? podsNow;
    [fewest, most] = [Math.min(fewest, dayLater), Math.max(most, dayLater)];
    if (fewest > podsNow) return podsNow === 0 ? -pods : podsNow - fewest;
    return Math.max(0, Math.min(podsNow, ofDay[i % hoursOfDay] ?? podsNow) - most);
  });
}

/**
 * Returns how many more pods each row would have if the hour came again. What one workload has lost only makes up for what
 * others have gained, as after a switch from blue to green, so no hour becomes smaller than it was.
 */
export function growthIn(rows: readonly PodRow[], hour: number): readonly number[] {
  const gains = rows.map((row) => row.gainedSince?.(hour) ?? 0);
  let gainedBytes = rows.reduce((sum, row, i) => sum + row.requestBytes * Math.max(0, gains[i] as number), 0);
  return rows.map(({ requestBytes }, i) => {
    const pods = Math.max(gains[i] as number, -Math.floor(gainedBytes / (requestBytes || Infinity)));
    gainedBytes += Math.min(0, pods) * requestBytes;
    return pods;
  });
}

/** The last day is the running hour, and the 24 before it. */
function podsOfLastDay(summary: Counted): number {
  return Math.max(summary.replicas, ...(hoursOf(summary)?.subarray(-hoursOfDay - 1) ?? [1]));
}

/** Whether it had no pod for a day, or has stopped after it always had some. */
export function isIdleAllDay(summary: Counted): boolean {
  const hours = summary.replicas === 0 ? hoursOf(summary) : undefined;
  const end = hours?.indexOf(0) ?? -1;
  // The running hour shows no stop, because the pod of an hourly job may still come.
  const idle = end > hoursOfDay ? hours?.subarray(end) : undefined;
  const hasStopped = idle !== undefined && idle.length > 1 && idle.every((pods) => pods === 0);
  return hasStopped || podsOfLastDay(summary) === 0;
}

/** Returns the pods that its change counts with: the most that it had at once in the last day, or else in the window. */
export function countedPods(summary: Counted): number {
  return podsOfLastDay(summary) || Math.max(1, ...(hoursOf(summary) ?? []));
}

/** Returns the part of a change that counts in totals. A workload that stays idle holds no memory, so its cut frees none. */
export function totaledBytes(change: {
  readonly changeBytes: number;
  readonly isIdleAllDay?: boolean;
}): number {
  return change.isIdleAllDay ? Math.max(0, change.changeBytes) : change.changeBytes;
}

/** Completes "frees 2 GiB in". */
export function countedPodsText(summary: Counted): string {
  const [pods, { workload, replicas }] = [countedPods(summary), summary];
  const text =
    pods === 1 && (workload.kind === 'CronJob' || replicas === 0) ? 'each pod' : count(pods, 'pod');
  return isIdleAllDay(summary) ? `${text} when it runs again` : text;
}
