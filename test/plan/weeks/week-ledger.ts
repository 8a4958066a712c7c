/** Records the pods of a week in a real ledger, as its reader does with the answers of Prometheus. */

import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { hourAt, hourMs } from '../../../src/base/foundation/time.ts';
import type { History } from '../../../src/explain/sizing/history.ts';
import { findLeak, type LeakTrend } from '../../../src/explain/sizing/leaks.ts';
import { readLedger } from '../../../src/explain/sizing/workload-history.ts';
import type { WorkloadRef } from '../../../src/rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { KillStep } from '../../../src/rank/inputs/incidents/kill-series.ts';
import type { HourlySeries } from '../../../src/rank/inputs/queries/hours.ts';
import { listHours } from '../../../src/rank/ledger/hour-rows.ts';
import { killKey } from '../../../src/rank/ledger/kills.ts';
import {
  createLedger,
  type Ledger,
  lifeOf,
  noteTemplate,
  podsNamed,
  type TemplateSpec,
  windowAt,
} from '../../../src/rank/ledger/ledger.ts';
import { hoursOfPod, keyOfPod, peakOfPod } from '../../../src/rank/ledger/pod-peaks.ts';
import { recordColumn, recordPeaks } from '../../../src/rank/ledger/record-peaks.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { mi } from '../review/sample-review.ts';
import { type Moment, podsOf, type Week, type WeekPod } from './week.ts';

export const windowMs = 168 * hourMs;
const cycleStartMs = 483_000 * hourMs;
const keys = plainScope.labels.cadvisor;

export const timeMsOf = (hour: number): number => cycleStartMs + Math.round(hour * hourMs);

export const nameOf = ({ replica, fromHour }: WeekPod): string => `app-${replica}-${timeMsOf(fromHour)}`;

export const namespaceOf = ({ id = 'apps/app' }: Week): string => id.split('/')[0] as string;

export function workloadOf({ kind, id = 'apps/app' }: Week): WorkloadRef {
  return { kind: kind.runHours === undefined ? 'Deployment' : 'CronJob', name: id.split('/')[1] as string };
}

/** Each week must have a namespace of its own, because the names of their pods are alike. */
export function historyOf(weeks: readonly Week[], moment: Moment): History {
  const ledger = createLedger(windowMs);
  const timeMs = timeMsOf(moment.hour);
  const window = windowAt(ledger, timeMs);
  for (const week of weeks) recordWeek(ledger, week, moment);
  return {
    coverageRatio: 1,
    problems: [],
    ofPod: (pod) => peakOfPod(ledger, pod, window),
    hoursOfPod: (pod) => hoursOfPod(ledger, pod, window),
    ...readLedger(ledger, {
      window,
      areKillsKnown: true,
      hasUsageOfNow: true,
      leaks: leaksIn(ledger, timeMs),
      isLate: () => false,
      hasMemoryAutoscaler: () => false,
      stillExists: () => true,
    }),
  };
}

function recordWeek(ledger: Ledger, week: Week, moment: Moment): void {
  const timeMs = timeMsOf(moment.hour);
  const window = windowAt(ledger, timeMs);
  const namespace = namespaceOf(week);
  const pods = podsOf(week, moment);
  const spec = templateSpecOf(week);
  if (spec.creator.kind === 'ReplicaSet') recordOwner(ledger, spec, workloadOf(week));
  const seen = pods.filter(({ toHour }) => hourAt(timeMsOf(toHour) - 1) >= window.first);
  for (const pod of seen) recordLife(ledger, spec, pod);
  const podPeaks = seen.map((pod) => hourlyPeaksOf(pod, namespace, window.first));
  const containerPeaks = podPeaks.map((one) => ({ ...one, labels: { ...one.labels, container: 'app' } }));
  const answers = { keys, timeMs, podPeaks, containerPeaks, hasSpecs: true };
  finishAtOnce(recordPeaks(ledger, answers, { slices: [], running: new Set() }));
  if (week.kind.runHours !== undefined) {
    const series = podPeaks.map((one) => ({ ...one, values: one.hours.map(() => 60) }));
    recordColumn(ledger, { name: 'samples', keys, series });
    const ends = podPeaks.map((one) => ({ ...one, hours: one.hours.slice(-1), values: [1] }));
    recordColumn(ledger, { name: 'outcomes', keys, series: ends });
  }
  for (const pod of seen) recordKillsAtLimit(ledger, pod, namespace, mi(week.size.limit));
}

function templateSpecOf(week: Week): TemplateSpec {
  const { size, hasLimit } = week;
  const workload = workloadOf(week);
  const amounts = {
    requestBytes: mi(size.request) || undefined,
    limitBytes: hasLimit ? mi(size.limit) : undefined,
  };
  return {
    cluster: undefined,
    namespace: namespaceOf(week),
    creator: workload.kind === 'Deployment' ? { kind: 'ReplicaSet', name: 'app-6f7c8' } : workload,
    containers: [{ name: 'app', kind: 'container', image: 'app:1', ...amounts }],
  };
}

function recordOwner({ owners }: Ledger, { creator, namespace }: TemplateSpec, owner: WorkloadRef): void {
  owners.set(workloadKeyText({ cluster: undefined, namespace, ...creator }), owner);
}

function recordLife(ledger: Ledger, spec: TemplateSpec, pod: WeekPod): void {
  const name = nameOf(pod);
  const hours = { first: hourAt(timeMsOf(pod.fromHour)), last: hourAt(timeMsOf(pod.toHour) - 1) };
  const life = lifeOf(
    podsNamed(ledger, keyOfPod({ cluster: undefined, namespace: spec.namespace, name })),
    name,
  );
  life.specs = [{ fromHour: hours.first, template: noteTemplate(ledger, spec, hours) }];
  life.lastHour = hours.last;
}

/** Every kind peaks at the end of an hour, or just before the end of its pod or container. */
function hourlyPeaksOf(pod: WeekPod, namespace: string, firstHourOfWindow: number): HourlySeries {
  const { fromHour, toHour, killHours, usageAt } = pod;
  const offset = hourAt(cycleStartMs);
  const hours: number[] = [];
  const values: number[] = [];
  for (let start = Math.max(Math.floor(fromHour), firstHourOfWindow - offset); start < toHour; start++) {
    const ends = [Math.min(start + 1, toHour), ...killHours.filter((hour) => Math.floor(hour) === start)];
    hours.push(offset + start);
    values.push(mi(Math.max(...ends.map((end) => (end > start ? usageAt(end - 0.001) : 0)))));
  }
  return { labels: { namespace, pod: nameOf(pod) }, hours, values };
}

function recordKillsAtLimit(ledger: Ledger, pod: WeekPod, namespace: string, limitBytes: number): void {
  const name = nameOf(pod);
  const container = { cluster: undefined, namespace, name, uid: name, container: 'app' };
  const kills = pod.killHours.map(
    (hour): KillStep => ({ ...container, sign: 'restarted', atMs: timeMsOf(hour), count: 1 }),
  );
  if (kills.length > 0) ledger.killed.set(name, { steps: kills, kills });
  for (const kill of kills)
    ledger.examinedKills.set(killKey(kill), {
      evidence: { limitBytes, wasLimitHit: true },
      examinedAtMs: kill.atMs,
    });
}

function leaksIn(ledger: Ledger, timeMs: number): ReadonlyMap<string, LeakTrend> {
  return new Map(
    [...ledger.pods].flatMap(([key, { peaks }]) => {
      const leak = findLeak(listHours(peaks, windowAt(ledger, timeMs)));
      return leak ? [[key, leak] as const] : [];
    }),
  );
}
