import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { capacityInSteps } from '../../../src/plan/placement/capacity.ts';
import { loseNodes } from '../../../src/plan/placement/node-loss.ts';
import { weekFigures } from '../../../src/plan/placement/pool-moments.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import { type NodeTraits, poolNameOf } from '../../../src/rank/cluster/pools/pools.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { capacityRows } from '../../../src/show/answers/pools/pool-rows.ts';
import { widePoolTable } from '../../../src/show/answers/pools/pool-table.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { countSpareNodes } from '../../support/spare-nodes.ts';

// cspell:ignore nodegroup
const tainted = (key: string, value?: string): Partial<NodeTraits> => ({
  taints: [{ key, value, effect: 'NoSchedule' }],
});

test.each<[string, Partial<NodeTraits>]>([
  ['general', { label: 'general', ...tainted('spot') }],
  ['worker-16Gi', { capacityBytes: gi(15.1), roles: ['worker'] }],
  ['worker-16Gi', tainted('ToBeDeletedByClusterAutoscaler', '1767225600')],
  ['worker-16Gi', tainted('node.kubernetes.io/unschedulable')],
  ['worker-16Gi', tainted('node.cluster.x-k8s.io/uninitialized')],
  ['worker-16Gi', tainted('eks.amazonaws.com/nodegroup', 'unschedulable')],
  ['batch-16Gi', tainted('dedicated', 'batch')],
  ['gpu-16Gi', tainted('example.com/gpu', 'present')],
  ['control-plane-16Gi', { roles: ['master'], ...tainted('node-role.kubernetes.io/control-plane') }],
  ['fargate', { name: 'fargate-ip-10-0-0-1' }],
])('the pool is %s for %j', (name, traits) => {
  expect(poolNameOf({ name: 'n', roles: [], taints: [], capacityBytes: gi(16), ...traits })).toBe(name);
});

/** Nodes of 10 GiB, each with a pod that requests so many. */
function clusterOf(requests: readonly number[]): Snapshot {
  return snapshotOf(
    requests.map((request, i) =>
      nodeOf({
        name: `n${i}`,
        capacityBytes: gi(11),
        allocatableBytes: gi(10),
        workingSetBytes: gi(1),
        pods: [podOf({ name: `p${i}`, node: `n${i}`, usageBytes: gi(1), requestBytes: gi(request) })],
      }),
    ),
  );
}

test('nodes without requests are spare', () => {
  expect(countSpareNodes(clusterOf([2, 0, 0]).nodes)).toBe(2);
});

test('pods may leave a node of their pool that was tainted for maintenance', () => {
  const taints = [{ key: 'maintenance', effect: 'NoSchedule' }];
  const restrictions = { taints, maxPods: 110, isCordoned: false };
  const nodes = clusterOf([3, 1, 1]).nodes.map((ranked) =>
    ranked.node.name === 'n0' ? { ...ranked, node: { ...ranked.node, restrictions } } : ranked,
  );
  const traits = new Map(
    nodes.map(({ node: { name } }) => [joinKey('', name), { name, label: 'web', roles: [], taints: [] }]),
  );
  expect(finishAtOnce(capacityInSteps({ nodes, poolTraits: traits }))[0]?.spareNodesNow).toBe(2);
});

test.each([20, 400])('the spare nodes among %i agree with lose-node', (length) => {
  const { nodes } = clusterOf(Array.from({ length }, (_, i) => (i < 3 ? 1 : 6)));
  const full = nodes.filter(({ requestsBytes }) => requestsBytes === gi(6));
  expect(countSpareNodes(nodes)).toBe(3);
  expect([3, 4].map((count) => loseNodes(nodes, full.slice(0, count)).pending.length)).toEqual([0, 1]);
});

test('the table shows what the plan changes, and what is unknown', () => {
  const { nodes, workloads } = clusterOf([9, 9, 9]);
  const entry = { status: 'ready', note: undefined, requestBytes: gi(4), changeBytes: -gi(5) } as const;
  const plan = new Map(workloads.map(({ workload }) => [workloadKeyText(workload), entry]));
  const { columns, rows } = widePoolTable(
    capacityRows(finishAtOnce(capacityInSteps({ nodes, plan })), 86_400),
    86_400,
  );
  expect(rows.map((row) => columns.map(({ text }) => text(row)))).toEqual([
    ['worker-12Gi', '3', '30 GiB', '90%', '?', '40%', '0 → 1', '?', 'full'],
  ]);
});

test('a peak is a lower bound if nodes were not measured', () => {
  const moment = {
    atMs: 0,
    nodes: 2,
    allocatableBytes: 20,
    measuredBytes: 10,
    usedBytes: 8,
    wholeNodes: 0,
    requests: undefined,
  };
  expect(weekFigures([moment], { ...moment, usedBytes: 0 }, true)).toMatchObject({
    peakRatio: 0.4,
    peakAccuracy: 'at_least',
  });
});
