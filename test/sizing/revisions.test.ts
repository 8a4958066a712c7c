import { expect, test } from 'vitest';
import { firstHourAfterLeak } from '../../src/sizing/revisions.ts';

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
