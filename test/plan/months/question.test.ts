import { expect, test } from 'vitest';
import { mi } from '../review/sample-review.ts';
import { type EventKind, eventKinds } from './events.ts';
import { summaryAt } from './month-advice.ts';

const kind = eventKinds.find(({ name }) => name === 'a slow leak of one pod') as EventKind;

test.each([120, 126, 132, 138])(
  'the question about a leak of %i hours includes its first days',
  async (hours) => {
    const story = { kind, hours, usual: 700, high: 1200, storeDays: 45, releaseHours: 168, swing: 0 };
    const { lookBack } = await summaryAt(story, new Map(), 24 * 12);
    expect(lookBack?.highDays?.length).toBeLessThanOrEqual(6);
    expect(lookBack?.otherPeakBytes).toBeLessThanOrEqual(mi(1.1 * 700));
  },
);

test('the question about a raise includes the days on which the earlier revision began to grow', async () => {
  const story = { kind, hours: 72, usual: 2000, high: 4600, storeDays: 45, releaseHours: 2400, swing: 0 };
  const { earlierNeed } = await summaryAt(story, new Map(), 24 * 4);
  expect(earlierNeed?.days.length).toBeGreaterThanOrEqual(3);
});
