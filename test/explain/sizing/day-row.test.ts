import { expect, test } from 'vitest';
import { daysOf } from '../../../src/explain/sizing/day-row.ts';

/** @param now the hour of the day. */
function daysOfJob(ranOn: (day: number) => boolean, now: number) {
  const period = { first: 24 * 20_000 + now + 1, last: 24 * 20_035 + now };
  const hours = Array.from({ length: 35 * 24 }, (_, i) => {
    const hour = period.first - 1 + i;
    return hour % 24 === 2 && ranOn(Math.floor(hour / 24) - 20_000) ? 1e9 : Number.NaN;
  });
  return daysOf(hours, { period, all: [], current: [], skipped: [], killsOf: () => [], isInRuns: true }).days;
}

test.each([
  ['every day', () => true, 35],
  ['on working days', (day: number) => day % 7 < 5, 35],
  ['every week', (day: number) => day % 7 === 5, 35],
  ['every week but one', (day: number) => day % 7 === 5 && day !== 19, 28],
  ['every day, in a store that lacks 20 days', (day: number) => day < 5 || day >= 25, 15],
])('a job that ran %s covers the same days at any hour', (_when, ranOn, want) => {
  expect([1, 6, 14, 23].map((now) => daysOfJob(ranOn, now))).toEqual([want, want, want, want]);
});

test('a single run says nothing about the days after it', () => {
  expect(daysOfJob((day) => day === 19, 6)).toBe(1);
});
