/** Reads a range of hours for the selected pods, and marks those hours as read. */

import { type HourRange, hourAt, hourMs } from '../../base/foundation/time.ts';
import { forget } from '../../rank/ledger/forget.ts';
import { hoursIn, recordTotal } from '../../rank/ledger/hour-states.ts';
import { killKey, killsOf } from '../../rank/ledger/kills.ts';
import type { CursorName } from '../../rank/ledger/ledger.ts';
import { recordPodCounts } from '../../rank/ledger/pod-counts.ts';
import { confirmIfEmpty } from './empty-hours.ts';
import type { RunPart } from './lane.ts';
import { createUsageTotals, noteCreations, readUsage } from './read-usage.ts';
import { completeHours, type LedgerReading, type ReadTarget, usageQuestion } from './reading.ts';
import { minHours } from './selection.ts';
import { addOtherPods } from './store-gaps.ts';

/** @returns the hours that are complete. */
export function markRead(
  reading: LedgerReading,
  target: ReadTarget,
  { what, hours }: { readonly what: CursorName; readonly hours: HourRange },
): HourRange {
  const cursor = reading.ledger.cursors[what];
  const complete = { first: hours.first, last: Math.min(hours.last, completeHours(reading, target).last) };
  for (const hour of hoursIn(hours)) reading.backlog.rereads[what].delete(hour);
  for (const hour of hoursIn(complete)) cursor.hours.add(hour);
  if (hours.last === hourAt(target.evaluatedAtMs)) cursor.untilMs = target.evaluatedAtMs;
  return complete;
}

/**
 * @param needsDetails true to fail without the peaks of containers or a column. Otherwise the hours are noted as partial.
 * @throws PrometheusError
 */
export async function readUsageHours(
  reading: LedgerReading,
  target: ReadTarget,
  hours: HourRange,
  { runPart, needsDetails = false }: { readonly runPart: RunPart; readonly needsDetails?: boolean },
): Promise<void> {
  const { ledger, backlog, change } = reading;
  const markPartial = (): void => {
    for (const hour of hoursIn(hours)) ledger.partialHours.add(hour);
  };
  const question = {
    ...usageQuestion(reading, target, hours),
    totals: createUsageTotals(),
    tally: reading.isOnlyForRatios ? undefined : { hours, groups: new Map() },
    onPartial: needsDetails ? undefined : markPartial,
  };
  // Pods that are killed while the parts are read are newer than this read.
  const killedPods = [...backlog.killedPods];
  await change(() => noteCreations(ledger, target.pods));
  for (const part of target.selection.partsFor(Math.max(minHours, hours.last - hours.first + 1)))
    await runPart(() => readUsage(question, part));
  if (target.selection.asksForGaps) await addOtherPods(question, question.totals.podPeaks);
  if (reading.isLongLived) await confirmIfEmpty(question, question.totals.podPeaks);
  await change(() => {
    if (question.tally) recordPodCounts(ledger, question.tally);
    for (const hour of hoursIn(hours)) ledger.uncountedHours.delete(hour);
    forgetCauses(
      reading,
      hoursIn(hours).filter((hour) => backlog.rereads.usage.has(hour)),
    );
    for (const hour of needsDetails ? hoursIn(hours) : []) ledger.partialHours.delete(hour);
    const complete = markRead(reading, target, { what: 'usage', hours });
    if (hours.last === hourAt(target.evaluatedAtMs)) {
      for (const [key, { atMs }] of backlog.higherPeaks)
        if (atMs <= target.evaluatedAtMs) backlog.higherPeaks.delete(key);
      for (const name of killedPods) backlog.killedPods.delete(name);
      backlog.sampledUntilMs.changedPods = target.sampledUntilMs;
    }
    rereadListedPods(reading, target);
    if (complete.first > complete.last) return;
    const hasTotals = reading.subject === 'all' || target.selection.asksForGaps;
    for (const name of hasTotals ? (['podPeaks', 'containerPeaks', 'pods'] as const) : [])
      recordTotal(ledger, name, complete, question.totals[name]);
    forget(ledger, question.timeMs, question.running);
    for (const task of ['leaks', 'nodeLives'] as const)
      backlog.changedSince[task] = Math.min(complete.first, backlog.changedSince[task] ?? Infinity);
  });
}

/** Marks the kills of these hours to be examined again, because late samples may show their cause. */
function forgetCauses({ ledger }: LedgerReading, hours: readonly number[]): void {
  for (const kill of hours.length === 0 ? [] : killsOf(ledger)) {
    const examined = ledger.examinedKills.get(killKey(kill));
    if (examined !== undefined && hours.includes(Math.ceil(kill.atMs / hourMs)))
      ledger.examinedKills.set(killKey(kill), { ...examined, examinedAtMs: 0 });
  }
}

/**
 * Peaks are stored under a pod's template, which is unknown while the pod has only series of usage. Once kube-state-metrics lists
 * such a pod, its hours are read again.
 */
function rereadListedPods(reading: LedgerReading, target: ReadTarget): void {
  const { ledger, backlog } = reading;
  const { first, last } = completeHours(reading, target);
  for (const [key, { firstHour, lastHour }] of ledger.unlistedPods) {
    if (!ledger.pods.get(key)?.lives.some(({ specs }) => specs.length > 0)) continue;
    ledger.unlistedPods.delete(key);
    for (const hour of hoursIn({ first: Math.max(first, firstHour), last: Math.min(last, lastHour) }))
      backlog.rereads.usage.add(hour);
  }
}
