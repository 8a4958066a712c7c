/** Finds out which revision the peak of a workload is from, and leaves out releases that were rolled back. */
import { joinKey } from '../cluster/keys.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { hasRole } from '../cluster/role.ts';
import { ownerText, type SizingFacts, workloadText } from '../cluster/workload.ts';
import { groupBy } from '../foundation/maps.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import type { Question } from '../inputs/ask-in-parts.ts';
import { hourMs } from '../inputs/hours.ts';
import {
  askPeaksOfPods,
  askPodsOfRevisions,
  askRevisionHours,
  hasRevisions,
  type ReleaseQuestion,
  runningHourAt,
} from '../inputs/release-inputs.ts';
import { highest } from '../sizing/revisions.ts';
import {
  earlierRevisionsAt,
  findRolledBack,
  type Revision,
  type RevisionNotes,
} from '../sizing/rollbacks.ts';
import type { PeakWindow } from '../window/peak-window.ts';

export interface Releases extends RevisionNotes {
  /** For each hour in which a rolled-back revision ran, the peak of the other pods; NaN = there were none. */
  readonly otherPeaks: ReadonlyMap<number, number>;
  /** The hours in which such a revision had pods. */
  readonly undoneHours: readonly number[];
}

export interface KnownPast {
  readonly window: PeakWindow;
  readonly oomKills: SizingFacts['oomKills'];
  /** Without what is left out for other reasons. */
  readonly countedHours: (workload: WorkloadKey, hours: readonly number[]) => readonly number[];
}

/** Limits the queries of an hour. The largest differences come first. */
const mostAsked = 100;
/** A peak of replaced pods this far above that of the current ones may be due to another revision. */
const apartRatio = 1.1;
/** The revision to which a release was rolled back may have last run before the window. */
const earlierHours = 72;
/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 500;

interface Suspect {
  readonly workload: WorkloadKey;
  readonly hours: readonly number[];
  readonly excessBytes: number;
}

/** By `workloadText`. @throws PrometheusError */
export async function readReleases(
  question: Question,
  pods: readonly Pod[],
  known: KnownPast,
): Promise<ReadonlyMap<string, Releases>> {
  const found = new Map<string, Releases>();
  const suspects = await finishInTurns(findSuspects(pods, known));
  for (const { workload, hours } of suspects.slice(0, mostAsked)) {
    const firstHour = runningHourAt(question.timeMs) + 1 - hours.length;
    const releases = await askReleases({ ...question, workload, firstHour }, hours);
    if (releases.peakRevisions.length + releases.rolledBack.length > 0)
      found.set(workloadText(workload), releases);
  }
  return found;
}

/** @param hours of a window at `nowMs`. */
export function withoutRolledBack(
  hours: readonly number[],
  otherPeaks: Releases['otherPeaks'],
  nowMs: number,
): number[] {
  const firstHour = runningHourAt(nowMs) + 1 - hours.length;
  return hours.map((bytes, i) => Math.min(bytes, otherPeaks.get(firstHour + i) ?? bytes));
}

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The parts of a period outside these hours, which are named by their end. */
export function keptPeriods({ fromMs, untilMs }: Period, hours: readonly number[]): Period[] {
  const periods: Period[] = [];
  let startMs = fromMs;
  for (const hour of hours.toSorted((a, b) => a - b)) {
    periods.push({ fromMs: startMs, untilMs: (hour - 1) * hourMs });
    startMs = Math.max(startMs, hour * hourMs);
  }
  return [...periods, { fromMs: startMs, untilMs }].filter((one) => one.untilMs > one.fromMs);
}

/** Workloads whose peak or kills may be from pods that were replaced. */
function* findSuspects(all: readonly Pod[], { window, oomKills, countedHours }: KnownPast): Steps<Suspect[]> {
  const suspects: Suspect[] = [];
  let seen = 0;
  for (const pods of groupBy(all, ownerText).values()) {
    if (seen++ % workloadsAtOnce === 0) yield;
    const [first] = pods;
    if (first === undefined || !hasRevisions(first.workload.kind) || hasRole(first.workload.name)) continue;
    const workload = { cluster: first.cluster, namespace: first.namespace, ...first.workload };
    const measured = window.workloadHours(workload);
    if (measured === undefined) continue;
    const hours = countedHours(workload, measured);
    const ownBytes = highest(pods.map((pod) => window.podPeak(pod)?.peakBytes ?? 0));
    if (highest(hours) > ownBytes * apartRatio || oomKills(workload))
      suspects.push({ workload, hours, excessBytes: highest(hours) - ownBytes });
  }
  return suspects.sort((a, b) => b.excessBytes - a.excessBytes);
}

async function askReleases(question: ReleaseQuestion, hours: readonly number[]): Promise<Releases> {
  const { firstHour, timeMs } = question;
  const revisions = await askRevisions({ ...question, firstHour: firstHour - earlierHours });
  const undone = findRolledBack(revisions).filter((one) => one.hours.some((hour) => hour >= firstHour));
  const otherPeaks = undone.length === 0 ? new Map() : await askOtherPeaks(question, undone);
  const counted = withoutRolledBack(hours, otherPeaks, timeMs);
  const peakHour = firstHour + counted.lastIndexOf(highest(counted));
  const others = revisions.filter((one) => !undone.includes(one));
  return {
    peakRevisions: earlierRevisionsAt(others, peakHour, runningHourAt(timeMs) + 1),
    rolledBack: undone.map(({ name }) => name),
    otherPeaks,
    undoneHours: undone.flatMap((one) => one.hours),
  };
}

async function askRevisions(question: ReleaseQuestion): Promise<Revision[]> {
  const rows = groupBy(await askRevisionHours(question), ({ container, name }) => joinKey(container, name));
  return [...rows.values()].map((own) => ({
    name: own[0]?.name ?? '',
    line: own[0]?.container ?? '',
    hours: own.map(({ hour }) => hour).sort((a, b) => a - b),
  }));
}

async function askOtherPeaks(
  question: ReleaseQuestion,
  undone: readonly Revision[],
): Promise<Map<number, number>> {
  const { ksm, cadvisor } = question.scope.labels;
  const firstHour = Math.max(question.firstHour, Math.min(...undone.map(({ hours }) => hours[0] ?? 0)));
  const since = { ...question, firstHour };
  const names = undone.map(({ name }) => name);
  const [undonePods, allPods, peaks] = await Promise.all([
    askPodsOfRevisions(since, names),
    askPodsOfRevisions(since),
    askPeaksOfPods(since),
  ]);
  const ownPods = new Set(allPods.map(({ labels }) => labels[ksm.pod]));
  const otherPeaks = new Map<number, number>();
  const leftOut = new Set<string>();
  for (const { labels, hour } of undonePods) {
    // cAdvisor and the recording rule may still count a deleted pod for the next hour.
    for (const own of [hour, hour + 1]) {
      otherPeaks.set(own, Number.NaN);
      leftOut.add(joinKey(labels[ksm.pod], String(own)));
    }
  }
  for (const { labels, hour, value } of peaks) {
    const pod = labels[cadvisor.pod];
    if (!ownPods.has(pod) || !otherPeaks.has(hour) || leftOut.has(joinKey(pod, String(hour)))) continue;
    otherPeaks.set(hour, Math.max(value, otherPeaks.get(hour) || 0));
  }
  // An hour that has not begun has no peaks yet.
  otherPeaks.delete(runningHourAt(question.timeMs) + 1);
  return otherPeaks;
}
