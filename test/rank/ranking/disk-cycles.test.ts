import { expect, test } from 'vitest';
import { turningPoints, withPrecedents } from '../../../src/rank/ranking/disk-cycles.ts';

const capacity = 1000;
/** Loses 5 an hour, from 200 down to 165, and is then collected. The threshold is at 100. */
const sawtooth = Array.from({ length: 24 }, (_, i) => ({ available: 200 - 5 * (i % 8), hadPressure: false }));

function expected(available: number, hourly: number, hours = sawtooth): number {
  const now = { available, capacity, headroom: available - 100 };
  return withPrecedents({ hourly, expected: hourly, ending: 0 }, now, turningPoints(hours, capacity))
    .expected;
}

test('growth is steady down to the level at which it ended before, and counts at once beyond it', () => {
  expect([190, 165, 160].map((available) => expected(available, 5))).toEqual([0, 0, 5]);
});

test('much faster growth has no precedent', () => {
  expect(expected(190, 40)).toBe(40);
});

test('neither a disk that only fills, nor a turn under pressure or past the threshold is a precedent', () => {
  const filling = sawtooth.map((hour, i) => ({ ...hour, available: 300 - 5 * i }));
  const evicted = sawtooth.map((hour, i) => ({ ...hour, hadPressure: i % 8 === 7 }));
  const passed = sawtooth.map((hour) => ({ ...hour, available: hour.available - 70 }));
  expect([filling, evicted, passed].map((hours) => expected(186, 5, hours))).toEqual([5, 5, 5]);
});
