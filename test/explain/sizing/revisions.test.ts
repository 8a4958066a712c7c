import { expect, test } from 'vitest';
import { firstHourAfterCut, firstHourAfterLeak } from '../../../src/explain/sizing/revisions.ts';

const hours = (length: number, bytes: (hour: number) => number) => Array.from({ length }, (_, i) => bytes(i));
const leak = hours(96, (hour) => 400 + (hour % 24) * 150);
const slowLeak = hours(120, (hour) => 400 + hour * 30);

test.each([
  ['flat usage of new pods', [...leak, ...hours(72, () => 400)], 72, 96],
  ['a second rollout after the fix', [...leak, ...hours(72, () => 400)], 10, 96],
  ['less than a day', [...leak, ...hours(20, () => 400)], 20, undefined],
  ['the pods that leaked', [...leak, ...hours(72, () => 400)], 168, undefined],
  ['new pods that leak too', [...slowLeak, ...hours(48, (hour) => 400 + hour * 30)], 48, undefined],
  ['an earlier peak that was no leak', [...hours(96, () => 3000), ...hours(72, () => 400)], 72, undefined],
])('the end of a leak, with %s', (_what, all, podHours, first) => {
  expect(firstHourAfterLeak(all, podHours)).toBe(first);
});

const high = hours(48, () => 3000);
const low = (length: number) => hours(length, () => 500);

test.each([
  ['days of low usage under a lower limit', [...high, ...low(96)], 768, 48],
  ['a weekend', [...high, ...low(60)], 768, undefined],
  ['the earlier limit', [...high, ...low(96)], 4096, undefined],
  ['a weekly peak', [...low(24), ...high, ...low(96)], 768, undefined],
  ['a limit that holds the usage down', [...high, ...hours(96, () => 2000)], 2048, undefined],
])('a cut for good, with %s', (_what, all, limit, first) => {
  expect(firstHourAfterCut(all, limit)).toBe(first);
});
