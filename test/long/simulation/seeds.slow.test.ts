/**
 * A few seeds of the simulation; `npm run test:soak` runs hundreds. The simulation calls vi.mock, and naming that here
 * gives this file a process of its own.
 */
import { expect, test } from 'vitest';
import { events } from './events.ts';
import { faults } from './faults.ts';
import { planOf } from './plan.ts';
import { testSeeds } from './run.ts';

// Each has found a fault: with a lag, a backfill, downsampling, a missing shard, or changes in the cluster.
testSeeds(
  [
    3, 6, 13, 15, 17, 20, 22, 24, 43, 50, 63, 67, 81, 105, 108, 120, 122, 143, 158, 171, 180, 218, 244, 291,
    2033, 2037, 2048, 2053, 2057, 7002, 13036, 92012, 93139,
  ],
  {
    mustExercise: true,
  },
);

test('a hundred seeds have every event and every fault', () => {
  const histories = Array.from({ length: 100 }, (_, i) => planOf(i + 1).history);
  const names = new Set(histories.flat().map(({ name }) => name));
  expect(
    [...Object.keys(events), ...Object.keys(faults), 'one query'].filter((name) => !names.has(name)),
  ).toEqual([]);
});
