/** A few fleets whose labels change; `npm run test:soak` runs more. */
import { expect, test } from 'vitest';
import { testFleetSeeds } from './fleet-run.ts';
import { fleetEvents, fleetStoryOf } from './fleet-story.ts';

// In 1002, another label names the only cluster that still runs.
const seeds = [1, 2, 3, 4, 1002];

testFleetSeeds(seeds);

test('these seeds have every event', () => {
  const history = seeds.flatMap((seed) => fleetStoryOf(seed).history).join('\n');
  expect(Object.keys(fleetEvents).filter((name) => !history.includes(name))).toEqual([]);
});
