import { expect, test } from 'vitest';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { isSteady } from '../../../src/explain/sizing/steady-usage.ts';
import { mi } from '../../plan/review/sample-review.ts';

const weekOf = (median: number, peak: number) =>
  summarizeHourlyPeaks([median, median, peak].map(mi), undefined);

test.each([
  { median: 6000, podPeaks: [9000, 4500], wantSteady: true },
  { median: 5999, podPeaks: [9000], wantSteady: false },
  { median: 9000, podPeaks: [9000, 4499], wantSteady: false },
])(
  'a median of $median and pods at $podPeaks are steady: $wantSteady',
  ({ median, podPeaks, wantSteady }) => {
    expect(isSteady({ hourly: weekOf(median, 9000) }, podPeaks.map(mi))).toBe(wantSteady);
  },
);
