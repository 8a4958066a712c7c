/** What the ledger drops, so that its memory is bounded. */

import { hourAt, hourMs } from '../../base/foundation/time.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import { mayNameReturn } from '../inputs/queries/lifetimes.ts';
import { discardFrom, type HourRow } from './hour-rows.ts';
import { understateTotals } from './hour-states.ts';
import { countOldKillsByHour, keyOfKilled, killKey, killsOf, recordKills } from './kills.ts';
import {
  firstHourOf,
  type Ledger,
  lastCompleteHour,
  type NamedPods,
  type Template,
  windowAt,
} from './ledger.ts';
import { discardNodesFrom, forgetNodes } from './node-week.ts';
import { clusterInKey } from './rename-clusters.ts';
import type { RunningKeys } from './running-keys.ts';

/**
 * The ledger keeps pod names and templates that may never be needed again, up to this many or a quarter of the number of running
 * pods, whichever is more.
 */
const minSpareEntries = 10_000;
/** Kills of the last hours are listed one by one, and may be read again from any minute on. */
const exactKillHours = 3;

/** Drops what has left the window, and the pods that are gone. The templates of those pods keep their peaks. */
export function forget(ledger: Ledger, timeMs: number, running: RunningKeys): void {
  const { first } = windowAt(ledger, timeMs);
  const { peaks, usage, kills } = ledger.cursors;
  for (const hours of [
    peaks.hours,
    usage.hours,
    kills.hours,
    ledger.summaryHours,
    ledger.partialHours,
    ledger.uncountedHours,
    ledger.totals,
  ])
    for (const hour of hours.keys()) if (hour < first) hours.delete(hour);
  recordKills(ledger, { afterMs: -Infinity, untilMs: (first - 1) * hourMs }, []);
  countOldKillsByHour(ledger, (hourAt(timeMs) - 1 - exactKillHours) * hourMs);
  const killKeys = new Set(killsOf(ledger).map(killKey));
  for (const key of ledger.examinedKills.keys()) if (!killKeys.has(key)) ledger.examinedKills.delete(key);
  const maxSpareEntries = Math.max(minSpareEntries, running.size / 4);
  if (ledger.nodeNames.size > maxSpareEntries) ledger.nodeNames.clear();
  forgetPods(ledger, { first, maxSpareEntries, running });
  forgetTemplates(ledger, { first, maxSpareEntries, running });
  const largestFirst = [...ledger.unlistedPods].sort(([, a], [, b]) => b.peakBytes - a.peakBytes);
  for (const [i, [key, { lastHour }]] of largestFirst.entries())
    if (lastHour < first || i >= maxSpareEntries) ledger.unlistedPods.delete(key);
}

interface Retention {
  /** The first hour of the window. */
  readonly first: number;
  readonly maxSpareEntries: number;
  readonly running: RunningKeys;
}

const lastHourOf = ({ lives, peaks }: NamedPods): number =>
  Math.max(peaks?.lastHour ?? 0, ...lives.map(({ lastHour }) => lastHour));

function forgetPods(ledger: Ledger, { first, maxSpareEntries, running }: Retention): void {
  const { usage, kills } = ledger.cursors;
  const isRead = (hour: number): boolean => hour < first || (usage.hours.has(hour) && kills.hours.has(hour));
  const killed = new Set(
    [...ledger.killed.values()].flatMap(({ kills }) => kills.slice(0, 1).map(keyOfKilled)),
  );
  const gone: [string, NamedPods][] = [];
  for (const [key, named] of ledger.pods) {
    if (named.lives.length > 1)
      named.lives = named.lives.filter((life) => life.lastHour >= first || life.specs.length === 0);
    if (!running.has(key) && !killed.has(key)) gone.push([key, named]);
  }
  gone.sort(([, a], [, b]) => lastHourOf(b) - lastHourOf(a));
  let kept = 0;
  for (const [key, named] of gone) {
    const lastHour = lastHourOf(named);
    const firstHour = Math.min(lastHour, ...named.lives.map(firstHourOf));
    const isSettled = isRead(firstHour - 1) && isRead(lastHour) && isRead(lastHour + 1);
    const isNeeded = lastHour >= first && (named.mayReturn || !isSettled);
    if (isNeeded && kept++ < maxSpareEntries) continue;
    ledger.pods.delete(key);
    if (named.peaks !== undefined) ledger.rows.release(named.peaks);
  }
}

function rowsOf({ podPeaks, containerPeaks, columns }: Template): HourRow[] {
  return [...(podPeaks === undefined ? [] : [podPeaks]), ...containerPeaks.values(), ...columns.values()];
}

/** Whether a template is probably used only once, as for bare pods, single Jobs and the pods of workflows. */
function isOneOff({ spec: { creator } }: Template): boolean {
  return creator.kind === 'Job' || (mayNameReturn(creator.kind) && creator.kind !== 'StatefulSet');
}

function forgetTemplates(ledger: Ledger, { first, maxSpareEntries }: Retention): void {
  const used = new Set<Template>();
  for (const { lives } of ledger.pods.values()) {
    for (const life of lives) {
      if (life.specs.length > 1)
        life.specs = life.specs.filter((_, i) => (life.specs[i + 1]?.fromHour ?? Infinity) > first);
      for (const { template } of life.specs) used.add(template);
    }
  }
  const unused = [...ledger.templates].filter(([, template]) => !used.has(template));
  let kept = 0;
  for (const [key, template] of unused.sort(([, a], [, b]) => b.lastHour - a.lastHour)) {
    const isNeeded = template.lastHour >= first && (!isOneOff(template) || kept++ < maxSpareEntries);
    if (isNeeded) continue;
    ledger.templates.delete(key);
    for (const row of rowsOf(template)) ledger.rows.release(row);
  }
  const creators = new Set(
    [...ledger.templates.values()].map(({ spec }) => workloadKeyText({ ...spec, ...spec.creator })),
  );
  for (const key of ledger.owners.keys()) if (!creators.has(key)) ledger.owners.delete(key);
}

/** Drops all facts of these clusters. The totals included them, so the next check reads what the store still has. */
export function forgetClusters(ledger: Ledger, names: readonly string[]): void {
  const isForgotten = (key: string): boolean => names.includes(clusterInKey(key));
  for (const [key, template] of ledger.templates) {
    if (!names.includes(template.spec.cluster ?? '')) continue;
    ledger.templates.delete(key);
    for (const row of rowsOf(template)) ledger.rows.release(row);
  }
  for (const [key, { peaks }] of ledger.pods) if (peaks && isForgotten(key)) ledger.rows.release(peaks);
  for (const facts of [ledger.pods, ledger.owners, ledger.killed, ledger.examinedKills, ledger.unlistedPods])
    for (const key of facts.keys()) if (isForgotten(key)) facts.delete(key);
  forgetNodes(ledger.nodeWeek, isForgotten);
  understateTotals(ledger);
}

/** Discards what was read after a time, when the clock was set back. Those hours were read before they were complete. */
export function discardAfter(ledger: Ledger, timeMs: number): void {
  const hour = hourAt(timeMs);
  discardNodesFrom(ledger.nodeWeek, hour);
  for (const cursor of Object.values(ledger.cursors)) {
    cursor.untilMs = 0;
    for (const one of cursor.hours) if (one > lastCompleteHour(timeMs)) cursor.hours.delete(one);
  }
  for (const one of ledger.totals.keys()) if (one >= hour) ledger.totals.delete(one);
  recordKills(ledger, { afterMs: timeMs, untilMs: Infinity }, []);
  for (const { peaks, lives } of ledger.pods.values()) {
    if (peaks !== undefined) discardFrom(peaks, hour);
    for (const life of lives) {
      life.specs = life.specs.filter(({ fromHour }) => fromHour < hour);
      life.lastHour = Math.min(life.lastHour, hour - 1);
    }
  }
  for (const template of ledger.templates.values()) {
    template.writes++;
    template.lastHour = Math.min(template.lastHour, hour - 1);
    for (const row of rowsOf(template)) discardFrom(row, hour);
  }
}
