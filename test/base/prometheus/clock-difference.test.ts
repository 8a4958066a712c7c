import { expect, test } from 'vitest';
import { clockAhead } from '../../../src/base/prometheus/clock-difference.ts';

const header = new Date(100_000).toUTCString();

test.each([
  ['a slow query', header, 40_000, 160_000, 0],
  ['a clock that is ahead', header, 161_000, 170_000, 60_000],
  ['a clock that is behind', header, 30_000, 40_000, -60_000],
  ['a missing header', undefined, 0, 0, undefined],
])('gives only the certain difference for %s', (_what, date, sentMs, receivedMs, expected) => {
  expect(clockAhead(date, sentMs, receivedMs)).toBe(expected);
});
