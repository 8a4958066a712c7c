/** Amounts are in MiB, and times in hours. */
import { expect, test } from 'vitest';
import { findEndedUsage, type Generation } from '../../../src/explain/sizing/ended-usage.ts';

/** Its usage goes in a straight line from its first hour to its last. */
type Life = readonly [hours: number, from: number, to?: number, traits?: Partial<Generation>];

/** The peak that a lower request must cover, if releases with these lives followed each other. */
function coveredPeakOf(lives: readonly Life[]): number {
  let hour = 0;
  const all = lives.map(([length, from, to = from, traits], i): Generation => {
    const peaks = Array.from({ length }, (_, at) => Math.round(from + ((to - from) * at) / (length - 1)));
    return {
      revision: `r${i}`,
      images: `app:${i}`,
      hidesReleases: false,
      isRolledBack: false,
      hours: peaks.map(() => hour++),
      peaks,
      sampledBytes: Math.max(...peaks),
      ...traits,
    };
  });
  const ended = findEndedUsage(all);
  const covered = all.filter((one) => (ended.get(one) ?? 'unplaced') === 'unplaced');
  return Math.max(...covered.flatMap(({ peaks }) => peaks));
}

const calm: Life = [200, 500];
const leak: Life = [120, 500, 3400];

/** Each release starts with the usage at which the one before it ended. */
function climb(days: number): Life[] {
  const usageOn = (day: number): number => 500 + (2900 * day) / days;
  return Array.from({ length: days }, (_, day) => [24, usageOn(day), usageOn(day + 1)]);
}

/** A week whose release has a setting on for four hours. */
function weekWithSetting(images: string): Life[] {
  const usual: Life = [82, 500, 500, { images, revision: images }];
  return [usual, [4, 3400, 3400, { images, isRolledBack: true }], usual];
}

/** The hourly peaks of a leak, with load on top of it for five hours. */
const leakWithLoad = Array.from({ length: 96 }, (_, at) => 500 + 50 * at + (at >= 48 && at < 53 ? 900 : 0));

test.each<[string, readonly Life[], number]>([
  ['load that built up over daily releases', [calm, ...climb(8), calm], 3400],
  ['load that built up over two releases', [calm, ...climb(2), calm], 3400],
  ['a leak that each release started anew', [calm, leak, leak, calm], 500],
  ['load that is small next to a leak', [calm, [96, 500, 5250, { peaks: leakWithLoad }], calm], 5250],
  ['a level that lasted for several releases', [calm, [48, 3000], [48, 3400], calm], 500],
  [
    'a cache that is filling again',
    [
      [800, 3400],
      [84, 1000, 1400],
    ],
    3400,
  ],
  ['a level before pods that grow far too slowly for it', [calm, [48, 3400], [200, 500, 600]], 600],
  ['a setting that is on each week', ['a', 'b', 'c'].flatMap(weekWithSetting), 3400],
  ['a setting that was tried twice', ['a', 'b'].flatMap(weekWithSetting), 500],
  ['growth on weekdays, on the second weekend', [leak, [48, 500], leak, [30, 500]], 3400],
  ['a leak that came back, and has been gone for three days', [leak, [48, 500], leak, [72, 500]], 500],
  ['a leak that has been gone for a day', [calm, leak, [30, 500]], 500],
])('after %s, a cut covers the right peak', (_what, lives, peak) => {
  expect(coveredPeakOf(lives)).toBe(peak);
});
