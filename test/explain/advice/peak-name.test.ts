import { expect, test } from 'vitest';
import { peakName } from '../../../src/explain/advice/words/peak-name.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';

test.each([
  [168, '7-day peak'],
  [72, 'peak so far (3 days of data)'],
  [49, 'peak so far (2 days of data)'],
  [1, 'peak so far (at most 1 hour of data)'],
  [0, 'known peak'],
])('with %i hours of data, advice speaks of the %s', (hours, name) => {
  const hourly = summarizeHourlyPeaks(Array(hours).fill(1), 1);
  expect(peakName(168 * 3600, [{ hourly }])).toBe(name);
});
