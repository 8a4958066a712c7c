/**
 * All that was ever read of the pods with one workload's names in one cluster. A row is only added to: the higher value wins, and
 * a slot leaves only when it is older than the look-back. So neither a store's retention nor a gap in it takes a peak or a kill back.
 */

import { hoursOfSlots, hoursPerSlot, type SlotRange, slotMs, slotOfHour } from '../inputs/queries/slots.ts';
import { type EarlierTemplate, joinTemplates } from './earlier-templates.ts';
import { type HourRow, highest, listHours, peakAt, raise } from './hour-rows.ts';

/** No container can have these names. */
export const wholePod = '';
export const suspectedKill = 'OOMKilled';

export interface PastRow {
  readonly cluster: string | undefined;
  /** The peaks of `wholePod` and of each container, and 1 for a `suspectedKill`. These rows count slots instead of hours. */
  readonly peaks: Map<string, HourRow>;
  /** The owners, limits, kills and runs behind those peaks. Only the few workloads whose advice depends on them have any. */
  templates: readonly EarlierTemplate[];
}

/** The slots at both ends of a look-back are partly outside it. */
export const slotsIn = (lookBackMs: number): number => Math.ceil(lookBackMs / slotMs) + 2;

export interface SlotValue {
  /** A key of `PastRow.peaks`. */
  readonly of: string;
  readonly slot: number;
  readonly value: number;
}

/** Returns whether the value is higher than the known one. */
export function addPeak({ peaks }: PastRow, { of, slot, value }: SlotValue, slotsKept: number): boolean {
  const row = peaks.getOrInsertComputed(of, () => ({
    block: { slots: new Float32Array(slotsKept).fill(Number.NaN), hoursKept: slotsKept },
    start: 0,
    lastHour: 0,
  }));
  const known = peakAt(row, slot) || 0;
  raise(row, slot, value);
  return peakAt(row, slot) > known;
}

/** Adds what templates show in these slots, as a search by name would have found it. */
export function addPeaksOf(
  row: PastRow,
  templates: readonly EarlierTemplate[],
  { slots, slotsKept }: { readonly slots: SlotRange; readonly slotsKept: number },
): void {
  const period = hoursOfSlots(slots);
  function addHours(of: string, hours: HourRow): void {
    const all = listHours(hours, period);
    for (let slot = slots.first, i = 0; slot <= slots.last; slot++, i += hoursPerSlot) {
      const value = highest(all.slice(i, i + hoursPerSlot));
      if (value > 0) addPeak(row, { of, slot, value }, slotsKept);
    }
  }
  for (const { podPeaks, containerPeaks, kills } of templates) {
    if (podPeaks) addHours(wholePod, podPeaks);
    if (containerPeaks.size > 1) for (const [name, hours] of containerPeaks) addHours(name, hours);
    for (const { hour } of kills)
      addPeak(row, { of: suspectedKill, slot: slotOfHour(hour), value: 1 }, slotsKept);
  }
}

/** @param slots the whole look-back. */
export function addTemplates(row: PastRow, templates: readonly EarlierTemplate[], slots: SlotRange): void {
  if (templates.length > 0)
    row.templates = joinTemplates([...row.templates, ...templates], hoursOfSlots(slots));
}

export function valuesIn({ peaks }: PastRow, { first, last }: SlotRange): SlotValue[] {
  const values: SlotValue[] = [];
  for (const [of, row] of peaks)
    for (let slot = first; slot <= last; slot++) {
      const value = peakAt(row, slot);
      if (value > 0) values.push({ of, slot, value });
    }
  return values;
}

export function forgetBefore(rows: Map<string, PastRow>, firstSlot: number): void {
  for (const [key, row] of rows) {
    if (row.peaks.values().every(({ lastHour: lastSlot }) => lastSlot < firstSlot)) rows.delete(key);
    else row.templates = row.templates.filter(({ lastHour }) => slotOfHour(lastHour) >= firstSlot);
  }
}
