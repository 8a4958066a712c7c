import { expect, test } from 'vitest';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { isSteady } from '../../../src/explain/sizing/steady-usage.ts';
import { mi } from '../../plan/review/sample-review.ts';

const weekOf = (median: number, peak: number) =>
  summarizeHourlyPeaks([median, median, peak].map(mi), undefined);

/** Each pod is its peak and its hours with usage. */
test.each([
  {
    name: 'a high median and even pods',
    median: 6000,
    pods: [
      [9000, 9],
      [4500, 9],
    ],
    wantSteady: true,
  },
  { name: 'a low median', median: 5999, pods: [[9000, 200]], wantSteady: false },
  {
    name: 'young pods that differ',
    median: 9000,
    pods: [
      [9000, 71],
      [4499, 9],
    ],
    wantSteady: false,
  },
  {
    name: 'an old primary and its standby',
    median: 9000,
    pods: [
      [9000, 72],
      [2000, 72],
    ],
    wantSteady: true,
  },
  {
    name: 'one pod that has been stuck far above the others',
    median: 9000,
    pods: [
      [9000, 168],
      [400, 168],
    ],
    wantSteady: false,
  },
  {
    name: 'an old pod that is small',
    median: 9000,
    pods: [
      [9000, 9],
      [2000, 200],
    ],
    wantSteady: false,
  },
  {
    name: 'a replica that is loading',
    median: 9000,
    pods: [
      [9000, 9],
      [900, 2],
    ],
    wantSteady: true,
  },
  { name: 'an only pod that is loading', median: 9000, pods: [[900, 1]], wantSteady: true },
  {
    name: 'several pods that are all new',
    median: 9000,
    pods: [
      [900, 1],
      [900, 1],
    ],
    wantSteady: false,
  },
])('usage with $name is steady: $wantSteady', ({ median, pods, wantSteady }) => {
  const peaks = pods.map(([peak = 0, observedHours = 0]) => ({ bytes: mi(peak), observedHours }));
  expect(isSteady({ hourly: weekOf(median, 9000) }, peaks)).toBe(wantSteady);
});
