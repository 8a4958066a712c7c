import { expect, test } from 'vitest';
import { isOutsidePods } from '../../../src/explain/advice/causes/outside-pods.ts';
import { mi } from '../../plan/review/sample-review.ts';

const at = (minute: number, rest: number, change: number) => ({
  atMs: minute * 60_000,
  restBytes: mi(rest),
  changeBytes: mi(change),
  hasTurnover: change > 0,
});

test.each([
  { name: 'lasts', between: at(6, 455, 270), want: true },
  { name: 'is hidden by a change of the pods', between: at(6, 200, 270), want: true },
  { name: 'is gone in between', between: at(6, 3, 270), want: false },
])('a later calm time confirms a difference that $name: $want', ({ between, want }) => {
  const afterEviction = at(5, 459, 370);
  expect(isOutsidePods(afterEviction, [at(0, 3, 0), afterEviction, between, at(9, 455, 0)])).toBe(want);
});
