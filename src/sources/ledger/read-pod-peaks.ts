/** Reads all that the core needs of the past: the hourly peaks of pods, and the requests of those that were resized. */

import { finishInBackground } from '../../base/foundation/background.ts';
import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import { withWitness } from '../../base/prometheus/witness.ts';
import { addUp, type HourlyTotal } from '../../rank/inputs/incidents/hour-totals.ts';
import { askRecentPeaks, askResizedRequests } from '../../rank/inputs/ledger/changed-pods.ts';
import { askPodPeaks, askSlicePeaks } from '../../rank/inputs/ledger/peak-inputs.ts';
import { partsOfAll } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { HourlySeries } from '../../rank/inputs/queries/hours.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import { valuesOf } from '../../rank/inputs/workloads/owner-inputs.ts';
import { hoursIn, rangesOf, recordTotal } from '../../rank/ledger/hour-states.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import type { LifeSlice } from '../../rank/ledger/record-peaks.ts';
import { recordPodPeaks } from '../../rank/ledger/record-pod-peaks.ts';
import { recordSpecs } from '../../rank/ledger/record-specs.ts';
import { confirmIfEmpty } from './empty-hours.ts';
import { noteHigherPeaks } from './higher-peaks.ts';
import { markRead } from './read-hours.ts';
import { askSpecsOfPart, noteCreations, type UsageQuestion } from './read-usage.ts';
import { type LedgerReading, overlapMs, type ReadTarget, usageQuestion } from './reading.ts';
import { minHours, partsByName, scopeOfPart } from './selection.ts';
import { addOtherPods } from './store-gaps.ts';
import { witnessOf } from './witness.ts';

/** @throws PrometheusError */
export async function readPeakHours(
  reading: LedgerReading,
  target: ReadTarget,
  hours: HourRange,
): Promise<void> {
  const { ledger, backlog, scope, change } = reading;
  const question = usageQuestion(reading, target, hours);
  const total: HourlyTotal = new Map();
  await change(() => noteCreations(ledger, target.pods));
  for (const part of target.selection.partsFor(Math.max(minHours, hours.last - hours.first + 1))) {
    const [peaks, resized] = await Promise.all([
      askPodPeaks({ ...question, scope: scopeOfPart(scope, 'cadvisor', part) }, question.usage),
      askResizedRequests({ ...question, scope: scopeOfPart(scope, 'ksm', part) }),
    ]);
    addUp(total, peaks);
    await addPeaks(question, peaks);
    await readRequests(question, valuesOf(resized, scope.labels.ksm.pod));
  }
  if (target.selection.asksForGaps) await addOtherPods(question, total);
  if (reading.isLongLived) await confirmIfEmpty(question, total);
  await change(() => {
    const complete = markRead(reading, target, { what: 'peaks', hours });
    // If the extras have read an hour, its total is left alone. It records what the templates were given, which the check of the
    // history compares with the store.
    const unreadHours = hoursIn(complete).filter((hour) => !ledger.cursors.usage.hours.has(hour));
    for (const some of reading.subject === 'all' ? rangesOf(unreadHours) : [])
      recordTotal(ledger, 'podPeaks', some, total);
    if (hours.last !== hourAt(target.evaluatedAtMs)) return;
    backlog.sampledUntilMs.peaks = target.sampledUntilMs;
    // Whole hours don't show which pods are new or have a new peak, so the extras must read all of them.
    if (ledger.cursors.usage.untilMs < target.evaluatedAtMs) delete backlog.sampledUntilMs.changedPods;
    noteResizes(reading, target);
  });
}

/** The number of pods in one query is limited, because these answers arrive while two snapshots are in memory. */
const recentPodsAtOnce = 16_000;

/** Reads the minutes since the last refresh. @throws PrometheusError */
export async function readRecentPeaks(
  reading: LedgerReading,
  target: ReadTarget,
  readUntilMs: number,
): Promise<void> {
  const { ledger, backlog, change } = reading;
  const { evaluatedAtMs: timeMs } = target;
  const sinceMs = readUntilMs - overlapMs;
  const question = usageQuestion(reading, target, { first: hourAt(sinceMs), last: hourAt(timeMs) });
  const witness = witnessOf(reading, target);
  const client = witness ? withWitness(reading.client, witness) : reading.client;
  await change(() => noteCreations(ledger, target.pods));
  for (const part of partsOfAll(target.pods.length / recentPodsAtOnce)) {
    const scope = narrow(reading.scope, part(reading.scope.labels.cadvisor.pod));
    for await (const peaks of askRecentPeaks({ ...question, client, scope, sinceMs }, question.usage)) {
      await finishInBackground(noteHigherPeaks(reading, peaks, timeMs));
      await addPeaks(question, peaks, sinceMs);
    }
  }
  noteResizes(reading, target);
  await readRequests(question, [...backlog.resizedPods.keys()]);
  for (const [name, atMs] of backlog.resizedPods) if (atMs < sinceMs) backlog.resizedPods.delete(name);
  ledger.cursors.peaks.untilMs = timeMs;
  backlog.sampledUntilMs.peaks = target.sampledUntilMs;
}

function noteResizes({ ledger, backlog }: LedgerReading, { pods, evaluatedAtMs }: ReadTarget): void {
  for (const pod of pods) {
    const named = ledger.pods.get(keyOfPod(pod));
    if (named === undefined || pod.requestBytes === undefined) continue;
    if ((named.requestBytes ?? pod.requestBytes) !== pod.requestBytes) {
      backlog.resizedPods.set(pod.name, evaluatedAtMs);
      named.resizedHour = hourAt(evaluatedAtMs);
    }
    named.requestBytes = pod.requestBytes;
  }
}

async function addPeaks(
  question: UsageQuestion,
  podPeaks: readonly HourlySeries[],
  sinceMs = 0,
): Promise<void> {
  const { ledger, change, scope, timeMs, running, usage } = question;
  const keys = scope.labels.cadvisor;
  const shared: LifeSlice[] = [];
  await change(() => recordPodPeaks(ledger, { keys, timeMs, podPeaks, running, sinceMs }, shared));
  const found = await askSlicePeaks(question, usage, shared);
  await change(() => {
    for (const { slice, podBytes } of found)
      slice.life.firstPeaks = { ...slice.life.firstPeaks, [slice.hour]: podBytes };
  });
}

/** Also reads the hour before and after. Hours that are never read count with the nearest known spec. */
async function readRequests(question: UsageQuestion, names: readonly string[]): Promise<void> {
  const { ledger, change, timeMs } = question;
  const hours = { first: question.hours.first - 1, last: Math.min(question.hours.last + 1, hourAt(timeMs)) };
  const client: PrometheusClient = {
    instant: (query) => question.client.instant({ ...query, id: 'pod_requests' }),
    range: (query) => question.client.range({ ...query, id: 'pod_requests' }),
  };
  for (const part of partsByName(names)) {
    const answers = await askSpecsOfPart({ ...question, client, hours }, part);
    await change(() => recordSpecs(ledger, answers));
  }
}
