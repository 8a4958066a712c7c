import { expect, test } from 'vitest';
import { type NodeLife, pastNodesLookup } from '../../../src/rank/cluster/pools/node-supply.ts';

type Hours = readonly [first: number, last: number];

const pool = (label: string, lives: readonly Hours[]): NodeLife[] =>
  lives.map(([firstHour, lastHour], i) => {
    const name = `${label}-${i}`;
    return {
      name,
      firstHour,
      lastHour,
      allocatableBytes: 16,
      traits: { name, label, roles: [], taints: [] },
    };
  });
const twice = (...lives: Hours[]): Hours[] => [...lives, ...lives];
const daily = (from: number, until: number): Hours[] =>
  Array.from({ length: 7 }, (_, day) => [24 * day + from, Math.min(168, 24 * day + until)]);

test.each<[string, boolean, Hours[]]>([
  ['nodes for each day', true, [[0, 168], ...daily(8, 18)]],
  ['short nodes for jobs', true, daily(3, 3)],
  ['an autoscaler that removes the oldest node', true, [[0, 18], ...daily(8, 42)]],
  ['nodes that were added for good', false, twice([0, 168], [100, 168])],
  ['an upgrade with surge nodes', false, twice([0, 50], [50, 51], [50, 168])],
  ['two upgrades', false, twice([0, 50], [50, 51], [50, 120], [120, 120], [120, 168])],
  ['an upgrade in place', false, twice([0, 168], [50, 51])],
  [
    'briefly replaced spot nodes',
    false,
    [
      [0, 168],
      [0, 40],
      [40, 41],
      [41, 90],
      [90, 90],
      [90, 168],
    ],
  ],
  ['replaced spot nodes', false, [...twice([0, 168]), [0, 5], ...daily(4, 29)]],
])('a pool with %s scales: %s', (_, scales, lives) => {
  const pastOf = pastNodesLookup([...pool('own', lives), ...pool('fixed', [[0, 168]])]);
  const found = ['own-0', 'fixed-0'].map((name) => pastOf({ cluster: undefined, name })?.comeAndGo ?? false);
  expect(found).toEqual([scales, false]);
});

test('a pool that has scaled to zero is remembered', () => {
  const pastOf = pastNodesLookup([...pool('jobs', daily(3, 8)), ...pool('fixed', [[0, 168]])]);
  expect(pastOf({ cluster: undefined, name: 'fixed-0' })?.emptyPools).toEqual([
    { allocatableBytes: 16, taints: [] },
  ]);
});
