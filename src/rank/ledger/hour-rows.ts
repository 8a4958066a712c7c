import type { HourRange } from '../../base/foundation/time.ts';

/**
 * A ring buffer with the peaks of the last hours. An hour's slot is its number modulo `hoursKept`, so nothing moves when a new
 * hour begins.
 */
export interface HourRow {
  readonly block: RowBlock;
  /**
   * The index of the row's first slot in its block. A typed array view for each row would take more memory than the rest of it.
   */
  readonly start: number;
  /** The newest hour with data; 0 = none. */
  lastHour: number;
}

/** Rows share larger arrays: with 150,000 separate ones, garbage collection takes half a second. */
interface RowBlock {
  /** NaN means no data. A 32-bit float holds any multiple of a 4 KiB page exactly, up to 64 GiB. */
  readonly slots: Float32Array;
  readonly hoursKept: number;
}

export interface RowPool {
  readonly hoursKept: number;
  take(): HourRow;
  release(row: HourRow): void;
}

const rowsPerBlock = 1024;

export function createRowPool(hoursKept: number): RowPool {
  const free: HourRow[] = [];
  return {
    hoursKept,
    take() {
      if (free.length === 0) {
        const block = { slots: new Float32Array(rowsPerBlock * hoursKept).fill(Number.NaN), hoursKept };
        for (let i = 0; i < rowsPerBlock; i++) free.push({ block, start: i * hoursKept, lastHour: 0 });
      }
      return free.pop() as HourRow;
    },
    release({ block, start }) {
      block.slots.fill(Number.NaN, start, start + hoursKept);
      free.push({ block, start, lastHour: 0 });
    },
  };
}

/** Returns a row of its own that is only as long as the hours with data, or undefined if there are none. */
export function rowOfHours(hours: readonly number[], firstHour: number): HourRow | undefined {
  const hasData = (value: number): boolean => value >= 0;
  const [from, to] = [hours.findIndex(hasData), hours.findLastIndex(hasData)];
  if (from < 0) return undefined;
  const hoursKept = to - from + 1;
  const slots = new Float32Array(hoursKept);
  for (let i = from; i <= to; i++) slots[(firstHour + i) % hoursKept] = hours[i] as number;
  return { block: { slots, hoursKept }, start: 0, lastHour: firstHour + to };
}

/** NaN = no data. */
export function peakAt({ block: { slots, hoursKept }, start, lastHour }: HourRow, hour: number): number {
  return hour > lastHour || hour <= lastHour - hoursKept
    ? Number.NaN
    : (slots[start + (hour % hoursKept)] as number);
}

/** Sets the peak of an hour, unless a higher one is known. */
export function raise(row: HourRow, hour: number, bytes: number): void {
  const { slots, hoursKept } = row.block;
  if (!(bytes >= 0) || hour <= row.lastHour - hoursKept) return;
  for (let later = Math.max(row.lastHour, hour - hoursKept) + 1; later <= hour; later++)
    slots[row.start + (later % hoursKept)] = Number.NaN;
  row.lastHour = Math.max(row.lastHour, hour);
  // The value is rounded down if 32 bits are not enough, so that a pod that uses exactly its request doesn't seem to exceed it.
  const kept = bytes > 2 ** 36 && Math.fround(bytes) !== bytes ? bytes * (1 - 2 ** -24) : bytes;
  // `!(a >= b)` also replaces NaN.
  if (!(peakAt(row, hour) >= kept)) slots[row.start + (hour % hoursKept)] = kept;
}

/** Forgets this hour and all later ones. */
export function discardFrom(row: HourRow, hour: number): void {
  const { slots, hoursKept } = row.block;
  for (let later = Math.max(hour, row.lastHour - hoursKept + 1); later <= row.lastHour; later++)
    slots[row.start + (later % hoursKept)] = Number.NaN;
  row.lastHour = Math.min(row.lastHour, hour - 1);
}

/** `listHours` copies this list of NaN, which is many times faster than filling a new one. */
let emptyHours: readonly number[] = [];

/** One value for each hour of the range, oldest first; NaN = no data. */
export function listHours(row: HourRow | undefined, { first, last }: HourRange): number[] {
  const length = last - first + 1;
  if (emptyHours.length < length) emptyHours = Array.from({ length }, () => Number.NaN);
  const hours = emptyHours.slice(0, length);
  if (row === undefined) return hours;
  const { start, lastHour } = row;
  const { slots, hoursKept } = row.block;
  const from = Math.max(first, lastHour - hoursKept + 1);
  // The loop avoids a division for each hour, because the largest clusters have 25 million hourly peaks.
  for (let hour = from, at = from % hoursKept; hour <= Math.min(last, lastHour); hour++) {
    hours[hour - first] = slots[start + at] as number;
    at = at + 1 === hoursKept ? 0 : at + 1;
  }
  return hours;
}

interface HourCounts {
  /** 0 if no hour has data. */
  peakBytes: number;
  observedHours: number;
  /** Hours with a peak above the given size. */
  hoursOver: number;
}

/**
 * Summarizes a range without copying it. The loop has no call and no division, because the largest clusters have 25 million
 * hourly peaks.
 */
export function countHours(row: HourRow, { first, last }: HourRange, overBytes: number): HourCounts {
  const { start, lastHour } = row;
  const { slots, hoursKept } = row.block;
  const from = Math.max(first, lastHour - hoursKept + 1);
  let peakBytes = 0;
  let observedHours = 0;
  let hoursOver = 0;
  for (let left = Math.min(last, lastHour) - from + 1, at = from % hoursKept; left > 0; left--) {
    const bytes = slots[start + at] as number;
    if (bytes >= 0) observedHours++;
    if (bytes > peakBytes) peakBytes = bytes;
    hoursOver += Number(bytes > overBytes);
    at = at + 1 === hoursKept ? 0 : at + 1;
  }
  return { peakBytes, observedHours, hoursOver };
}

/** The higher value of each hour; NaN only if neither has one. */
export function higherHours(a: readonly number[], b: readonly number[]): number[] {
  const higher = a.slice();
  for (let i = 0; i < higher.length; i++) {
    const other = b[i] as number;
    if (!((higher[i] as number) >= other) && !Number.isNaN(other)) higher[i] = other;
  }
  return higher;
}

/** The indexes of the hours with data. */
export function placesWithData(hours: readonly number[]): number[] {
  const places: number[] = [];
  for (let i = 0; i < hours.length; i++) if ((hours[i] as number) >= 0) places.push(i);
  return places;
}

/** Returns the highest value, or 0 if no hour has data. */
export function highest(hours: readonly number[]): number {
  let most = 0;
  for (let i = 0; i < hours.length; i++) if ((hours[i] as number) > most) most = hours[i] as number;
  return most;
}
