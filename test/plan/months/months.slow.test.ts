/** Each kind of event ages from day 1 to day 40. CONTRIBUTING.md says how to read and update the table. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { eventKinds, type Story } from './events.ts';
import { changesIn, faultsOf } from './faults.ts';
import { adviceByDay } from './month-advice.ts';

const stores = [10, 45];
const schedules = [168, 24];

const lineOf = ({ kind, storeDays, releaseHours }: Story, amounts: readonly number[]) =>
  `${kind.name.padEnd(31)} ${storeDays}d ${releaseHours === 24 ? 'daily ' : 'weekly'}  ${changesIn(amounts)}\n`;

test('the advice that is followed is that of months.txt, and has no fault', async () => {
  const [lines, faults] = [[] as string[], [] as string[]];
  for (const kind of eventKinds)
    for (const storeDays of stores)
      for (const releaseHours of schedules) {
        const story = {
          kind,
          storeDays,
          releaseHours,
          usual: 700,
          high: 3000,
          hours: kind.hours,
          swing: 0.1,
        };
        const followed = await adviceByDay(story, true);
        lines.push(lineOf(story, followed));
        faults.push(...(await faultsOf(story, followed)).map((fault) => `${lineOf(story, [])}${fault}`));
      }
  expect(faults).toEqual([]);
  await expect(lines.join('')).toMatchFileSnapshot('months.txt');
}, 300_000);

test.each(eventKinds)(
  'after $name of any size, calm days raise nothing, and a need stays covered',
  async (kind) => {
    const sizes = fc.record({
      usual: fc.integer({ min: 150, max: 1000 }),
      factor: fc.integer({ min: 3, max: 6 }),
      hours: fc.integer({ min: kind.lengths[0], max: kind.lengths[1] }),
      storeDays: fc.constantFrom(...stores),
      releaseHours: fc.constantFrom(...schedules),
      swing: fc.constantFrom(0, 0.1, 0.3),
    });
    await fc.assert(
      fc.asyncProperty(sizes, async ({ factor, ...size }) => {
        const story = { ...size, kind, high: factor * size.usual };
        expect(await faultsOf(story, await adviceByDay(story, true))).toEqual([]);
      }),
      { numRuns: Number(process.env.EVICTRANK_FUZZ_RUNS ?? 3), endOnFailure: true },
    );
  },
);
