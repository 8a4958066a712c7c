import { expect, test } from 'vitest';
import { newNodeCheck } from '../../../src/plan/placement/new-nodes.ts';
import { restrictionScheduling } from '../../../src/rank/cluster/nodes/scheduling.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const gi = 2 ** 30;
const passing = { largestBytes: 64 * gi, largestPassingBytes: 64 * gi };

test.each([
  ['a fixed cluster', {}, 'shop', 1, false],
  ['a cluster after an upgrade', { pastNodes: { ...passing, comeAndGo: false } }, 'shop', 1, false],
  ['a pool that scales from zero', { pastNodes: { ...passing, comeAndGo: true } }, 'shop', 60, true],
  ['a pool of smaller nodes', { pastNodes: { ...passing, comeAndGo: true } }, 'shop', 65, false],
  ['Fargate', { name: 'fargate-a' }, 'shop', 100, true],
  ['Fargate, above its largest size', { name: 'fargate-a' }, 'shop', 121, false],
  ['Fargate, in a namespace that has no pod there', { name: 'fargate-a' }, 'other', 1, false],
])('tells whether a pod gets a new node in %s', (_name, node, namespace, size, expected) => {
  const { nodes } = snapshotOf([nodeOf({ ...node, pods: [podOf({ namespace: 'shop', name: 'api' })] })]);
  const pod = podOf({ namespace, name: 'new', requestBytes: size * gi });
  expect(newNodeCheck(nodes, restrictionScheduling)({ pod, scheduling: {} })).toBe(expected);
});
