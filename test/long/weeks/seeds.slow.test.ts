/**
 * A few of the weeks; `npm run test:soak -- weeks` runs a hundred. They call vi.mock, and naming that here gives this file
 * a process of its own.
 */
import { expect, test } from 'vitest';
import { nodeEvents, podShapes, rhythms } from './pools.ts';
import { testWeeks } from './run.ts';
import { fixes, stories } from './stories.ts';
import { describeWeek, weekOf } from './week.ts';

testWeeks([1, 2, 3, 17], { mustExercise: true });

test('twenty weeks have every kind of pool, story and fix', () => {
  const text = Array.from({ length: 20 }, (_, i) => describeWeek(weekOf(i + 1))).join();
  const names = [nodeEvents, podShapes, rhythms, stories].flatMap((table) => Object.keys(table));
  expect(
    [...names, ...fixes, 'karpenter', 'cluster-autoscaler', 'backfill'].filter(
      (name) => !text.includes(name),
    ),
  ).toEqual([]);
});
