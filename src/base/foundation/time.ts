import { UsageError } from './errors.ts';

/** Milliseconds since the epoch. Passed as an argument, so that tests can set the time. */
export type Clock = () => number;

export const systemClock: Clock = () => Date.now();

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/**
 * Hours from `first` to `last`, inclusive, numbered by their end: hour h is the 3,600 s until h × 3,600 s after the epoch.
 * A sample exactly on the hour belongs to the hour that ends, as in Prometheus 3, where a range is (t−1h, t]. In Prometheus
 * 2 it is [t−1h, t], so the sample counts for both hours.
 */
export interface HourRange {
  readonly first: number;
  readonly last: number;
}

/** The number of the hour that contains a time. */
export function hourAt(timeMs: number): number {
  return Math.floor(timeMs / hourMs) + 1;
}

/** Prometheus' duration units (model/time.go of prometheus/common). A day always has 24 hours, a year 365 days. */
const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: minuteMs,
  h: hourMs,
  d: dayMs,
  w: 604_800_000,
  y: 31_536_000_000,
};
const durationPattern = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;
const units = ['y', 'w', 'd', 'h', 'm', 's', 'ms'] as const;

/** Parses a Prometheus duration (`30s`, `1h30m`, `7d`) into milliseconds; undefined if it is invalid. */
export function parseDurationMs(text: string): number | undefined {
  const match = durationPattern.exec(text);
  if (match === null || text === '') return undefined;
  return units.reduce((sum, unit, i) => sum + Number(match[i + 1] ?? 0) * (unitMs[unit] ?? 0), 0);
}

/** Formats milliseconds as Prometheus does: `1h30m`, `0s`. */
export function formatDuration(ms: number): string {
  let rest = Math.round(ms);
  let text = '';
  for (const unit of units) {
    const size = unitMs[unit] ?? 1;
    // Weeks and years are used only without a remainder: 10d, not 1w3d.
    if ((unit === 'y' || unit === 'w') && rest % size !== 0) continue;
    const count = Math.floor(rest / size);
    if (count > 0) text += `${count}${unit}`;
    rest -= count * size;
  }
  return text === '' ? '0s' : text;
}

/** Parses a time: `03:10` (the most recent one, UTC), `03:10+01:00`, `-6h`, or RFC 3339. @throws UsageError */
export function parseMoment(text: string, nowMs: number): number {
  const [, hours = '', minutes, zone = 'Z'] = /^([01]?\d|2[0-3]):(\d\d)(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  const onFirstDayMs = minutes
    ? Date.parse(`1970-01-01T${hours.padStart(2, '0')}:${minutes}${zone}`)
    : Number.NaN;
  const agoMs = text.startsWith('-') ? parseDurationMs(text.slice(1)) : undefined;
  const isDate = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/.test(text);
  const momentMs = Number.isFinite(onFirstDayMs)
    ? onFirstDayMs + Math.floor((nowMs - onFirstDayMs) / dayMs) * dayMs
    : agoMs === undefined
      ? Date.parse(isDate ? text : '')
      : nowMs - agoMs;
  if (momentMs <= nowMs) return momentMs;
  const isFuture = momentMs > nowMs;
  throw new UsageError(`${text} is ${isFuture ? 'in the future' : 'not a time'}`, {
    remedy: 'write it like 03:10 (UTC), -6h or 2026-12-17T03:10:00Z',
  });
}

/** `2026-12-17 03:10:15 UTC` */
export function formatMoment(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/** The day in UTC, such as 2027-01-06. */
export function formatDate(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
