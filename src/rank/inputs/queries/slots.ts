/** The weeks before the window are read in slots of six hours, which is fine enough to date a peak. */

import { type HourRange, hourMs } from '../../../base/foundation/time.ts';

export const hoursPerSlot = 6;
export const slotMs = hoursPerSlot * hourMs;
export const slotsPerDay = 4;

/** A slot is numbered by its end, like an hour. */
export const slotAt = (timeMs: number): number => Math.ceil(timeMs / slotMs);

export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

export const slotOfHour = (hour: number): number => Math.ceil(hour / hoursPerSlot);

export function hoursOfSlots({ first, last }: SlotRange): HourRange {
  return { first: (first - 1) * hoursPerSlot + 1, last: last * hoursPerSlot };
}

/** Four weeks touch one or two more slots than they have, which are not worth a fifth query. */
const mostSlots = 7 * slotsPerDay + 1;

/** Splits the slots into parts of about a week. */
export function weeksIn({ first, last }: SlotRange): SlotRange[] {
  return Array.from({ length: Math.max(0, Math.ceil((last - first + 1) / mostSlots)) }, (_, i) => ({
    first: first + i * mostSlots,
    last: Math.min(last, first + (i + 1) * mostSlots - 1),
  }));
}
