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

/** Usage by the story's hour. Hours 0 to 23 are `firstDay`. */
function storyOf(usageAt: EventKind['usageAt'], releases: EventKind['releases'] = 'none') {
  const kind = { name: 'any usage', hours: 24, lengths: [24, 24] as const, releases, usageAt };
  return { kind, hours: 24, usual: 0, high: 0, storeDays: 45, releaseHours: 2400, swing: 0 };
}
const firstDay = 483_000 / 24;

test('the question about a spike leaves out the weeks around it, even if they were above the window', async () => {
  const story = storyOf((hour) => (hour === 12 ? 4000 : hour < 24 * 11 ? 2450 : 2000));
  const { lookBack } = await summaryAt(story, new Map(), 24 * 20);
  expect(lookBack).toMatchObject({ highDays: [firstDay - 1, firstDay], otherPeakBytes: mi(2450) });
});

test('the question about a raise leaves out the days after the peak', async () => {
  const story = storyOf((hour) => (hour === -36 ? 4600 : hour < 0 ? 2600 : 2000), 'at its end');
  const { earlierNeed } = await summaryAt(story, new Map(), 24 * 4);
  expect(earlierNeed?.days).toEqual([firstDay - 3, firstDay - 2]);
});

test.each([
  { name: 'waits while the window has a part of that peak', later: 2000, hour: 6, want: undefined },
  { name: 'is asked once that part has left the window', later: 2000, hour: 26, want: [firstDay] },
  { name: 'is asked if the rest of its day was ordinary', later: 1050, hour: 6, want: [firstDay] },
])('the question about an earlier peak $name', async ({ later, hour, want }) => {
  const story = storyOf((at) => ({ 1: 3000, 22: later })[at] ?? 1000);
  const { lookBack } = await summaryAt(story, new Map(), 168 + hour);
  expect(lookBack?.peakBytes).toBe(mi(3000));
  expect(lookBack?.highDays).toEqual(want);
});
