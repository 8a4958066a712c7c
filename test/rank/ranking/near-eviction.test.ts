import { expect, it } from 'vitest';
import { judgeNode } from '../../../src/explain/advice/threats/judge-node.ts';
import {
  growingContainer,
  isNearEviction,
  projectGrowth,
  withRecentRate,
} from '../../../src/rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import { withSignalRows } from '../../../src/rank/ranking/signal-rows.ts';
import { nodeOf, podOf, snapshotOf } from './sample-snapshot.ts';

/** Growth over 10 and 30 minutes. */
const steady = (hourly: number) => [hourly / 6, hourly / 2];

// In thousandths of the capacity. A container is [growth per hour, room below its limit].
const cases = [
  ['less than 3% is left', true, 29, []],
  ['3% is left', false, 30, []],
  ['growth uses up the rest in an hour', true, 100, steady(120)],
  ['growth needs longer', false, 130, steady(120)],
  ['a quarter is left', false, 250, steady(600)],
  ['growth has stopped', false, 100, [0, 300]],
  ['growth was brief', false, 100, [30, 30]],
  ['a new node fills up', true, 100, [30, undefined]],
  ['the limit comes first', false, 100, steady(120), [120, 90]],
  ['the limit comes first and little is left', false, 15, steady(120), [120, 10]],
  ['the threshold comes before the limit', true, 100, steady(120), [120, 110]],
  ['the container has no limit', true, 100, steady(120), [120, undefined]],
  ['something else grows too', true, 100, steady(240), [120, 0]],
  ['the rest only wavers', false, 15, steady(129), [120, 10]],
  ['a container rests at its limit', true, 15, steady(0), [0, 0]],
  ['little is left even without the container', true, 15, steady(6), [6, 1]],
  ['the threshold is met', true, -1, steady(120), [120, 0]],
] as [string, boolean, number, (number | undefined)[], [number, number | undefined]?][];

it.each(cases)(
  'if %s, near eviction is %s at any size',
  (_, expected, headroom, grown, own = [0, undefined]) => {
    for (const unit of [8e6, 32e6, 128e6]) {
      const scaled = (amount: number | undefined) => amount && amount * unit;
      const [hourly, room] = own;
      const container = growingContainer(
        (minutes) => (500 - (hourly * minutes) / 60) * unit,
        room === undefined ? undefined : (500 + room) * unit,
      );
      const growth = projectGrowth(grown.map(scaled), [container]);
      expect(isNearEviction({ headroom: headroom * unit, capacity: 1000 * unit, growth })).toBe(expected);
    }
  },
);

/** Takes 100 in its first two minutes, and then `hourly`. */
const started =
  (age: number, hourly = 0) =>
  (ago: number) =>
    ago > age ? undefined : Math.min(100, 50 * (age - ago)) + (hourly * Math.max(0, age - ago - 2)) / 60;
const oldLeak = (ago: number) => 500 - 4 * ago;

it.each([
  ['new pods have leveled off', false, [3, 5, 9, 11, 14].map((age) => started(age)), 0],
  ['a pod is starting', false, [started(1), started(20)], 0],
  ['a new pod keeps growing', true, [started(8, 600)], 0],
  ['an old pod grows next to a new one', true, [oldLeak, started(5)], 0],
  ['an old pod grows, and a new one replaced another', true, [oldLeak, started(5)], -100],
  ['a service of the node grows next to a new pod', true, [started(5)], 100],
])('if %s, near eviction is %s without any limit', (_, expected, usages, otherChange) => {
  const fallen = [10, 30].map((ago) =>
    usages.reduce((sum, used) => sum + (used(0) ?? 0) - (used(ago) ?? 0), otherChange),
  );
  const growth = projectGrowth(
    fallen,
    usages.map((used) => growingContainer(used, undefined)),
  );
  expect(isNearEviction({ headroom: 150, capacity: 1000, growth })).toBe(expected);
});

it.each([
  ['is steady just above its threshold', false, 10, 0],
  ['is tight, and full in six hours', true, 40, 7],
  ['is tight, and full later', false, 40, 6],
  ['is not tight, and full in two hours', false, 200, 100],
  ['is full in an hour', true, 200, 210],
])('if a disk %s, near eviction is %s', (_, expected, headroom, hourly) => {
  const growth = projectGrowth(steady(hourly));
  expect(isNearEviction({ headroom, capacity: 1000, growth, isCollected: true })).toBe(expected);
});

it.each([
  ['began 12 minutes ago', 12, undefined],
  ['has lasted 35 minutes', 35, undefined],
  ['has a limit that it reaches only after the node is full', 12, 1200],
])('a node has five minutes left if its runaway %s', (_, age, limitBytes) => {
  const usedAgo = (minutes: number) => 1000 - 20 * Math.min(minutes, age);
  const fallen = [10, 30].map((minutes) => usedAgo(0) - usedAgo(minutes));
  const containers = [growingContainer(usedAgo, limitBytes)];
  const node = nodeOf({ workingSetBytes: 1800, pods: [podOf({ name: 'notebook', usageBytes: 1000 })] });
  const slower = projectGrowth(fallen, containers);
  const growth =
    slower && withRecentRate(slower, { headroom: 100 }, fallen, usedAgo(0) - usedAgo(3), containers);
  const ranked = withSignalRows({ ...(snapshotOf([node]).nodes[0] as RankedNode), growth });
  expect(growth).toMatchObject({ ...slower });
  expect(judgeNode(ranked)).toMatchObject([{ when: 'soon', left: 100, secondsLeft: 300 }]);
});

it.each([1, 2, 4, 8])('a single step of usage %i minutes ago is no recent rate', (age) => {
  const fallenIn = (minutes: number) => (minutes > age ? 1500 : 0);
  const fallen = [10, 30].map(fallenIn);
  const slower = projectGrowth(fallen);
  expect(slower && withRecentRate(slower, { headroom: 2100 }, fallen, fallenIn(3))).toEqual({
    hourly: 3000,
    expected: 3000,
    ending: 0,
  });
});
