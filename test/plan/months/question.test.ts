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
    expect(lookBack?.otherPeakBytes).toBeLessThanOrEqual(mi(1.1 * 700 + 16));
  },
);
