import { expect, it } from 'vitest';
import { earliestSeconds, isWarmUp, secondsUntilLimit } from '../../../src/rank/ranking/limit-growth.ts';

const day = 1440;
/** Share of the limit by the minute since the container started. */
type Curve = (minute: number) => number;

const leftAt = (curve: Curve, minute: number) =>
  secondsUntilLimit((ago) => (ago > minute ? undefined : 1e9 * curve(minute - ago)), 1e9);
/** The minutes in which the alert fires, after its wait. */
const warnings = (curve: Curve, minutes: number) =>
  Array.from({ length: minutes }, (_, minute) => minute).filter((minute) =>
    [0, 1, 2].every((ago) => leftAt(curve, minute - ago) !== undefined),
  );
const noise = (minute: number) => 0.002 * Math.sin(minute * 12.9898) ** 3;

it.each<[string, Curve, number, number]>([
  ['16 minutes from nothing', (minute) => 0.02 + minute / 16.3, 16, 4],
  ['20 minutes from half its limit', (minute) => 0.5 + minute / 40, 20, 8],
  ['the same after a quiet day', (minute) => 0.5 + Math.max(0, minute - day) / 40, day + 20, 8],
  ['five hours', (minute) => 0.1 + (0.9 * minute) / 300 + noise(minute), 300, 60],
  ['four days', (minute) => 0.4 + (0.6 * minute) / (4 * day) + noise(minute), 4 * day, 480],
])('announces a leak of %s, with the time left', (_, curve, killedAt, lead) => {
  const first = warnings(curve, killedAt)[0] ?? killedAt;
  expect(killedAt - first).toBeGreaterThanOrEqual(lead);
  expect((leftAt(curve, first) ?? 0) / 60 / (killedAt - first)).toBeCloseTo(1, 0);
});

it.each<[string, Curve]>([
  ['a steady JVM at 97%', (minute) => 0.97 + noise(minute)],
  ['a container that fills up in its first 8 minutes', (minute) => Math.min(0.95, minute / 8)],
  ['a heap that warms up within an hour', (minute) => 0.95 * (1 - Math.exp(-minute / 12))],
  ['a cache that warms up within a day', (minute) => 0.95 * (1 - Math.exp(-minute / 300))],
  ['a single step', (minute) => (minute < 200 ? 0.5 : 0.95)],
])('is silent for %s', (_, curve) => {
  expect(warnings(curve, 2 * day)).toEqual([]);
});

it.each<[string, Curve, number]>([
  ['garbage collections', (minute) => 0.6 + (0.35 * (minute % 20)) / 20 - minute * 1e-7, 20],
  ['a daily load', (minute) => 0.7 - 0.27 * Math.cos((2 * Math.PI * minute) / day), day],
])('is silent for %s after the first cycle', (_, curve, period) => {
  expect(warnings(curve, 3 * day).filter((minute) => minute >= period)).toEqual([]);
});

it.each([
  ['at the limit', 0, [], 600],
  ['at the near end of the range', 15, [], 150],
  ['at once, if all the room may be held', 30, [], 0],
  ['where an earlier run ended', 0, [40, 90], 300],
  ['at the limit, once it has passed that', 0, [78], 600],
])('ends the countdown %s', (_, unsureBytes, earlierPeaks, seconds) => {
  expect(earliestSeconds(600, 100, { usedBytes: 80, unsureBytes, earlierPeaks })).toBe(seconds);
});

it.each([
  ['in its last minutes', { usedBytes: 70, secondsLeft: 300 }],
  ['near its limit', { usedBytes: 92, secondsLeft: 3000 }],
])('never takes growth for a warm-up %s', (_, growth) => {
  const known = { limitBytes: 100, mostSecondsLeft: 3000, sinceMs: 0 };
  expect(isWarmUp({ ...known, usedBytes: 70, secondsLeft: 3000 }, 95)).toBe(true);
  expect(isWarmUp({ ...known, ...growth }, 95)).toBe(false);
});
