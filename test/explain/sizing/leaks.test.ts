import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { findLeak } from '../../../src/explain/sizing/leaks.ts';

const week = (bytesAt: (hour: number) => number): number[] =>
  Array.from({ length: 168 }, (_, i) => bytesAt(i));

describe('a leak', () => {
  test.each<[string, number[], number]>([
    ['is found if memory grows all week', week((hour) => 1000 + hour * 50), 0],
    ['is found despite restarts', week((hour) => 600 + (hour % 12) * 300), 13],
    ['is found despite noise', week((hour) => 1000 + hour * 50 + 600 * Math.sin(hour * hour)), 0],
    [
      'is found behind a daily curve',
      week((hour) => 1000 + hour * 6 + 400 * Math.sin((hour / 12) * Math.PI)),
      0,
    ],
    ['is found behind spikes', week((hour) => 1000 + hour * 6 + (hour % 8 === 0 ? 5000 : 0)), 0],
    ['is found in the last two days alone', week((hour) => 600 + (hour < 120 ? 0 : hour % 12) * 300), 3],
    [
      'is found if it passes the level of earlier days',
      week((hour) => (hour < 118 ? 3000 : 400 + (hour - 118) * 60)),
      0,
    ],
    [
      'is found below an earlier spike',
      week((hour) => (hour === 50 ? 9000 : 400 + Math.max(0, hour - 118) * 44)),
      0,
    ],
    ['is found despite gaps', week((hour) => (hour % 7 === 0 ? Number.NaN : 1000 + hour * 50)), 0],
  ])('%s', (_what, hours, resets) => {
    expect(findLeak(hours)).toMatchObject({ resets });
  });

  test('has the growth of the growing stretches', () => {
    expect(findLeak(week((hour) => 600 + (hour % 12) * 300))?.growthBytesPerHour).toBe(300);
  });

  test('has the growth of its days if spikes hide that of its hours', () => {
    const hours = week((hour) => 1000 + hour * 6 + (hour % 8 === 0 ? 5000 : 0));
    expect(findLeak(hours)?.growthBytesPerHour).toBeCloseTo(6);
  });

  test.each<[string, number[]]>([
    ['a flat line', week(() => 1000)],
    ['a daily curve', week((hour) => 1000 + 400 * Math.sin((hour / 24) * 2 * Math.PI))],
    ['a spike every six hours', week((hour) => (hour % 6 === 0 ? 1000 : 240 + (hour % 5)))],
    ['one step up', week((hour) => (hour < 80 ? 500 : 1000))],
    ['a cache that fills within hours and stays', week((hour) => Math.min(1000, 200 + hour * 100))],
    ['a cache that fills all week, more and more slowly', week((hour) => 1000 * Math.log(hour + 2))],
    ['a cache that fills for four days and stays', week((hour) => Math.min(1000, 200 + hour * 8))],
    ['a cache that is almost full', week((hour) => 1000 * (1 - Math.exp(-hour / 50)))],
    ...[122, 118, 100, 72].map((restart): [string, number[]] => [
      `a cache that has refilled for ${168 - restart} hours, to less than it held`,
      week((hour) => (hour < restart ? 3000 : 400 + (2200 * (hour - restart)) / (168 - restart))),
    ]),
    ['a database that grows by 40% a week', week((hour) => 1000 + hour * 2.4)],
    ['slow growth that will not matter this week', week((hour) => 1000 + hour)],
    ['two steps up', week((hour) => 1000 + (hour > 48 ? 500 : 0) + (hour > 96 ? 500 : 0))],
    ['a week that starts with a quiet weekend', week((hour) => (hour < 48 ? 500 : 1000 + hour))],
    ['a month of growth by 20% a week', Array.from({ length: 720 }, (_, hour) => 1000 + hour * 1.2)],
    ['twelve hours of data', Array.from({ length: 12 }, (_, hour) => 100 + hour * 100)],
    ['a day without a restart', Array.from({ length: 30 }, (_, hour) => 100 + hour * 100)],
    ['a slow drift around a release that halves usage', week((hour) => (hour < 84 ? 1000 : 400) + hour)],
    ['half a day with three restarts', Array.from({ length: 12 }, (_, hour) => 200 + (hour % 3) * 300)],
    [
      'more users on each of three days',
      Array.from({ length: 72 }, (_, hour) => 500 + 300 * Math.floor(hour / 24)),
    ],
    [
      'busy and quiet days in turn',
      week((hour) => [1000, 600, 1400, 700, 1500, 900, 2200][Math.floor(hour / 24)] ?? 0),
    ],
    ['no data', week(() => Number.NaN)],
  ])('is not found in %s', (_what, hours) => {
    expect(findLeak(hours)).toBeUndefined();
  });

  test('is not found in noise', async () => {
    const noise = fc.array(fc.integer({ min: 800, max: 1000 }), { minLength: 168, maxLength: 168 });
    await fc.assert(fc.property(noise, (hours) => findLeak(hours) === undefined));
  });
});
