/** Reads a trace file. scripts/sizing/README.md describes the format. */
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { EvictrankError } from '../../src/base/foundation/errors.ts';

export class TraceError extends EvictrankError {
  override readonly name = 'TraceError';
}

const LONGEST_MINUTES = 366 * 24 * 60;

export interface TraceSamples {
  readonly minutes: readonly number[];
  /** The bytes of each series at these minutes; NaN = no data. */
  readonly series: readonly (readonly number[])[];
}

/** @throws TraceError */
export function parseSamples(text: string): TraceSamples {
  const [header = [], ...rows] = text
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(',').slice(1));
  const minutes = header.map((cell) => numberOf(cell, 1));
  if (minutes.length === 0 || !minutes.every((minute) => minute <= LONGEST_MINUTES)) {
    throw new TraceError('line 1 must have a title and the minute of each column, within one year');
  }
  const series = rows.map((cells, row) => {
    if (cells.length !== minutes.length) {
      throw new TraceError(
        `line ${row + 2} has ${cells.length} values, but the header has ${minutes.length}`,
      );
    }
    return cells.map((cell) => numberOf(cell, row + 2) * mebibyte);
  });
  return { minutes, series };
}

/** The hourly peaks of each series, in bytes; NaN = no data. @throws TraceError */
export function parseTrace(text: string): number[][] {
  const { minutes, series } = parseSamples(text);
  const length = Math.floor(minutes.reduce((a, b) => Math.max(a, b)) / 60) + 1;
  return series.map((samples) => {
    const hours = new Array<number>(length).fill(Number.NaN);
    for (const [column, minute] of minutes.entries()) {
      const bytes = samples[column] ?? Number.NaN;
      const hour = Math.floor(minute / 60);
      if (!Number.isNaN(bytes)) hours[hour] = Math.max(hours[hour] || 0, bytes);
    }
    return hours;
  });
}

/** NaN for an empty cell. */
function numberOf(cell: string, line: number): number {
  if (cell.trim() === '') return Number.NaN;
  const value = Number(cell);
  if (value >= 0 && Number.isFinite(value)) return value;
  throw new TraceError(`line ${line}: ${JSON.stringify(cell.slice(0, 20))} is not a number of 0 or more`);
}
