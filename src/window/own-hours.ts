/**
 * A row holds the peaks of a name. Those of a pod begin with its creation: earlier hours are left out, and the hours that
 * it may share with a predecessor are read again for its lifetime alone. Its workload keeps all of them.
 */
import { joinKey, podKey } from '../cluster/keys.ts';
import { groupBy } from '../foundation/maps.ts';
import { formatDuration } from '../foundation/time.ts';
import { askSamples } from '../inputs/ask-in-parts.ts';
import { hourMs } from '../inputs/hours.ts';
import { askOfEach, type CreatedPod, scopeOfName } from '../inputs/lifetimes.ts';
import type { PeakRow, PeakRows } from './peak-rows.ts';
import type { WindowPod } from './peak-window.ts';
import type { PeakReading } from './read-peaks.ts';

/** The hour of the creation and the next one, for which the recording rule may count a predecessor's peak. */
const sharedHours = 2;

/** One of the first hours of a pod. */
interface SharedHour extends CreatedPod {
  readonly hour: number;
  /** Undefined = not read, or the backend no longer has its samples; NaN = the pod has none. */
  peakBytes: number | undefined;
  readAtMs: number;
  isFinal: boolean;
}

export interface OwnHoursQuestion {
  readonly nowMs: number;
  /** Later hours may still get samples. */
  readonly lastCompleteHour: number;
  /** The rows have no newer samples, so an hour that was read since is not read again. */
  readonly followedUntilMs: number;
  readonly timeLimitMs: number;
}

export interface OwnHours {
  /** Begins a refresh, and forgets the pods that are gone. */
  follow(living: ReadonlyMap<WindowPod, PeakRow>, rows: PeakRows): void;
  /** Newest first, until the time limit. Hours that are not complete are always read. @throws PrometheusError */
  read(reading: PeakReading, question: OwnHoursQuestion): Promise<void>;
  /** The part of a row that belongs to its living pod. */
  hoursOf(row: PeakRow, rows: PeakRows): Float32Array;
}

/** Hours asked for at once, so that the time limit is checked in between. */
const hoursAtOnce = 500;

export function createOwnHours(): OwnHours {
  /** Only of pods whose name may return, and that were created in the window. */
  let shared = new Map<PeakRow, readonly SharedHour[]>();

  return {
    follow(living, rows) {
      const before = shared;
      const oldestMs = (rows.runningHour() - rows.hoursKept - sharedHours) * hourMs;
      shared = new Map();
      for (const [{ cluster, namespace, name, createdAtMs }, row] of living) {
        if (createdAtMs === undefined || createdAtMs < oldestMs) continue;
        const known = before.get(row);
        const isSame = known !== undefined && known[0]?.createdAtMs === createdAtMs;
        shared.set(row, isSame ? known : firstHoursOf({ cluster, namespace, name, createdAtMs }));
      }
    },
    async read(reading, question) {
      const { rows } = reading;
      const untilMs = performance.now() + question.timeLimitMs;
      const isDue = ({ isFinal, readAtMs }: SharedHour): boolean =>
        !isFinal && readAtMs < question.followedUntilMs;
      const due = [...shared]
        .flatMap(([row, hours]) =>
          hours.filter((one) => isDue(one) && (row.hours[rows.indexOf(one.hour)] ?? -1) >= 0),
        )
        .sort((a, b) => b.hour - a.hour);
      for (let from = 0; from < due.length; from += hoursAtOnce) {
        const isComplete = (due[from]?.hour ?? 0) <= question.lastCompleteHour;
        if (from > 0 && isComplete && performance.now() >= untilMs) return;
        const byHour = groupBy(due.slice(from, from + hoursAtOnce), ({ hour }) => `${hour}`);
        await Promise.all([...byHour].map(([hour, pods]) => readHour(reading, question, Number(hour), pods)));
      }
    },
    hoursOf(row, rows) {
      const hours = shared.get(row);
      if (hours?.[0] === undefined) return row.hours;
      const firstAt = Math.max(0, rows.indexOf(hours[0].hour));
      const own = row.hours.slice().fill(Number.NaN, 0, firstAt);
      const hasPredecessor = row.hours.subarray(0, firstAt).some((bytes) => bytes >= 0);
      for (const { hour, peakBytes } of hours) {
        const at = rows.indexOf(hour);
        const isInWindow = at >= 0 && at < own.length;
        if (isInWindow && (peakBytes !== undefined || hasPredecessor)) own[at] = peakBytes ?? Number.NaN;
      }
      return own;
    },
  };
}

function firstHoursOf({ cluster, namespace, name, createdAtMs }: CreatedPod): SharedHour[] {
  const first = Math.floor(createdAtMs / hourMs) + 1;
  return Array.from({ length: sharedHours }, (_, i) => {
    return {
      cluster,
      namespace,
      name,
      createdAtMs,
      hour: first + i,
      peakBytes: undefined,
      readAtMs: 0,
      isFinal: false,
    };
  });
}

async function readHour(
  { client, scope, usage }: PeakReading,
  { nowMs, lastCompleteHour }: OwnHoursQuestion,
  hour: number,
  pods: readonly SharedHour[],
): Promise<void> {
  const timeMs = Math.min(nowMs, hour * hourMs);
  const queryOf = (pod: CreatedPod): string => {
    // Prometheus 2 includes the start of a range, where the last sample of the predecessor may be.
    const startMs = Math.max(pod.createdAtMs + 1, (hour - 1) * hourMs);
    const range = formatDuration(Math.max(1, timeMs - startMs));
    return usage.peakQuery(scopeOfName(scope, pod), range, pod.createdAtMs);
  };
  const samples = await askOfEach(pods, queryOf, (query) =>
    askSamples('pod_peak', query, { client, scope, timeMs }),
  );
  const peaks = new Map(samples.map((sample) => [podKey(sample, scope.labels.cadvisor), sample.value]));
  // No backend has dropped the samples of the last hours yet.
  const withoutSamples = hour > lastCompleteHour - sharedHours ? Number.NaN : undefined;
  for (const pod of pods) {
    pod.peakBytes = peaks.get(joinKey(pod.cluster, pod.namespace, pod.name)) ?? withoutSamples;
    pod.readAtMs = nowMs;
    pod.isFinal = hour <= lastCompleteHour;
  }
}
