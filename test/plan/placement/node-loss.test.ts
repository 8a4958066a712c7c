import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { nearestThreshold } from '../../../src/base/kubelet/headroom.ts';
import { simulateScenario } from '../../../src/explain/advice/simulation/simulate.ts';
import { loseNodes } from '../../../src/plan/placement/node-loss.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { countSpareNodes } from '../../support/spare-nodes.ts';

const settings = { threshold: { quantity: parseQuantity('1') } };

const arbitraryPods = fc.array(
  fc.record({
    node: fc.constantFrom('n0', 'n1', 'n2'),
    kind: fc.constantFrom('Deployment', 'Deployment', 'Deployment', 'DaemonSet', 'Pod'),
    priority: fc.integer({ min: 0, max: 2 }),
    usageBytes: fc.integer({ min: 0, max: 30 }),
    requestBytes: fc.integer({ min: 0, max: 30 }),
  }),
  { minLength: 1, maxLength: 14 },
);

const clusterOf = (pods: readonly ReturnType<typeof podOf>[]) =>
  snapshotOf(
    ['n0', 'n1', 'n2'].map((name) => {
      const own = pods.filter(({ node }) => node === name);
      const used = own.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0);
      return nodeOf({
        name,
        pods: own,
        capacityBytes: 110,
        allocatableBytes: 100,
        workingSetBytes: used + 5,
      });
    }),
    { settings },
  ).nodes;

/** A simple version of the scheduler's rules, one pod at a time. */
function replay(pods: readonly ReturnType<typeof podOf>[]) {
  const after = pods.filter(({ node }) => node !== 'n0');
  const open = ['n1', 'n2'].filter((name) =>
    after.some(({ node, workload }) => node === name && workload.kind !== 'DaemonSet'),
  );
  const moving = pods
    .filter(({ node, workload }) => node === 'n0' && workload.kind === 'Deployment')
    .toSorted(
      (a, b) =>
        Number(b.priority) - Number(a.priority) ||
        (b.requestBytes ?? 0) - (a.requestBytes ?? 0) ||
        (a.name < b.name ? -1 : 1),
    );
  let pending = 0;
  for (const pod of moving) {
    const rooms = open.map((name) => ({
      name,
      free: after.reduce((free, one) => (one.node === name ? free - (one.requestBytes ?? 0) : free), 100),
      // For the score, a missing request counts as 200Mi.
      scored: after.reduce(
        (sum, other) => (other.node === name ? sum + (other.requestBytes || 200 * 2 ** 20) : sum),
        0,
      ),
    }));
    // A pod without a request fits even on a node that is overcommitted.
    const best = rooms
      .sort((a, b) => a.scored - b.scored)
      .find(({ free }) => Math.max(0, free) >= (pod.requestBytes ?? 0));
    if (best === undefined) pending++;
    else after.push({ ...pod, node: best.name });
  }
  return { nodes: clusterOf(after), pending };
}

test('places the pods of a lost node, and evicts others, as a simple replay does', async () => {
  await assertProperty(
    fc.property(arbitraryPods, (facts) => {
      const pods = facts.map(({ kind, ...pod }, i) =>
        podOf({ ...pod, name: `p${i}`, workload: { kind, name: `w${i}` } }),
      );
      const nodes = clusterOf(pods);
      const result = loseNodes(nodes, nodes.slice(0, 1));
      const replayed = replay(pods);
      expect(result.pending).toHaveLength(replayed.pending);
      for (const host of result.hosts) {
        const node = replayed.nodes.find(({ node: { name } }) => name === host.node);
        if (node === undefined) throw new Error('no such node');
        expect(host.headroomBytes).toBe(nearestThreshold(node.headroom)?.bytes);
        const before = nodes.find(({ node: { name } }) => name === host.node);
        const anyway = before && simulateScenario(before, {}).evictions.map(({ pod }) => pod);
        const evicted = simulateScenario(node, {}).evictions.map(({ pod }) => pod);
        expect(host.evicted.map(({ pod }) => pod)).toEqual(evicted.filter((pod) => !anyway?.includes(pod)));
      }
    }),
    500,
  );
});

test('does not restart a bare pod, and places no pods on a node without data', () => {
  const bare = podOf({ name: 'bare', node: 'n0', workload: { kind: 'Pod', name: 'bare' } });
  const blind = nodeOf({ name: 'n1', pods: [podOf({ name: 'x', node: 'n1', usageBytes: undefined })] });
  const { nodes } = snapshotOf([
    nodeOf({ name: 'n0', pods: [bare, podOf({ name: 'web', node: 'n0' })] }),
    blind,
  ]);
  expect(loseNodes(nodes, nodes.slice(0, 1))).toMatchObject({
    lost: ['n0'],
    moved: 0,
    pending: [{ pod: 'web' }],
    ended: [{ pod: 'bare' }],
    hosts: [],
    unknownNodes: ['n1'],
  });
});

test.each([
  ['none if the other nodes have no room for its pods', [60, 60], 1, 0],
  ['one if losing two is too many', [30, 30, 30], 1, 1],
  ['all but one if one node has room for everything', [10, 10, 10, 10], 1, 3],
  ['counted for all pods if none has a priority', [60, 60], 0, 0],
])('the number of spare nodes is %s', (_what, usage, priority, expected) => {
  const nodes = usage.map((usageBytes, i) => {
    const pod = podOf({ name: `p${i}`, node: `n${i}`, usageBytes, requestBytes: 10, priority });
    return nodeOf({
      name: `n${i}`,
      pods: [pod],
      capacityBytes: 90,
      allocatableBytes: 90,
      workingSetBytes: usageBytes,
    });
  });
  expect(countSpareNodes(snapshotOf(nodes, { settings }).nodes)).toBe(expected);
});

const taints = [{ key: 'team', effect: 'NoSchedule' }];
test.each([
  ['is open', {}, {}, 1],
  ['is cordoned', {}, { isCordoned: true }, 0],
  ['may run no more pods', {}, { maxPods: 1 }, 0],
  ['is tainted', {}, { taints }, 0],
  ['has the same taint', { taints }, { taints }, 1],
])('counts the spare nodes if the other node %s', (_what, first, second, expected) => {
  const nodes = [first, second].map((restrictions, i) =>
    nodeOf({
      name: `n${i}`,
      pods: [podOf({ name: `p${i}`, node: `n${i}`, usageBytes: 10, requestBytes: 20 - i, priority: 1 })],
      capacityBytes: 90,
      allocatableBytes: 90,
      workingSetBytes: 10,
      restrictions: { maxPods: 110, isCordoned: false, taints: [], ...restrictions },
    }),
  );
  expect(countSpareNodes(snapshotOf(nodes, { settings }).nodes)).toBe(expected);
});
