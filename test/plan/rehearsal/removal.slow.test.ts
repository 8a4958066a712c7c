import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { spareCounter } from '../../../src/plan/placement/spare-nodes.ts';
import { zoneOf } from '../../../src/sources/nodes/node-traits.ts';
import { busier, nodesOf, type Past, type SampleNode, sample } from './sample-pools.ts';

const api = { name: 'api', request: 2 };
const light = { pods: [api] };

test('series give people a number and a command, and programs the names', () => {
  const { pool, summary, cluster } = sample(nodesOf(4, { pods: [{ ...api, cpu: 500 }] }));
  expect(summary).toMatch(/^Enough memory: .* You can remove 2 of 4 nodes now\. The 2 nodes have 20 GiB\.$/);
  expect(pool).toMatchObject({
    removableNodes: ['n0', 'n1'],
    checkCommand: 'kubectl evictrank lose-node n0 n1',
  });
  expect(pool?.advice).toBe(
    '2 nodes can go, but no more, because the pool needs two nodes to survive a failure.',
  );
  expect(cluster).toMatchObject({
    namingCommand: 'kubectl evictrank review --kubernetes.pod-specs',
    drainCommands: [],
  });
});

test('does not stop at ten nodes', () => {
  // 60 pods fill 12 nodes, and one more may fail.
  const { pool } = sample(nodesOf(60, light));
  expect([pool?.spareNodes, pool?.removableNodes.length]).toEqual([10, 47]);
});

const withoutCounts: Past = (today) => ({ ...today, requests: { memory: today.requests?.memory ?? 0 } });

test.each<{ wantReason: string; node: SampleNode; past?: Past }>([
  { wantReason: 'waiting for CPU', node: { pods: [{ ...api, cpu: 2500 }] } },
  { wantReason: 'waiting for memory', node: light, past: busier({ memory: gi(16), pods: 8 }) },
  {
    wantReason: 'within the pod limit',
    node: { ...light, maxPods: 17 },
    past: busier({ memory: gi(1), pods: 52 }),
  },
  { wantReason: 'overload', node: { pods: [{ name: 'worker', request: 1, peak: 6 }] } },
  {
    wantReason: 'the StatefulSet shop/api runs each pod on a node of its own',
    node: { pods: [{ ...api, kind: 'StatefulSet' }] },
  },
  { wantReason: 'run the control plane', node: { ...light, roles: ['etcd'] } },
  { wantReason: 'a pod that must stay', node: { pods: [{ ...api, kind: 'Pod' }] } },
  { wantReason: 'scales by itself', node: { ...light, isOfKarpenter: true } },
  { wantReason: 'too short', node: light, past: (today, hoursAgo) => (hoursAgo < 48 ? today : undefined) },
  {
    wantReason: 'gaps',
    node: light,
    past: (today, hoursAgo) => (hoursAgo < 48 || hoursAgo > 72 ? today : undefined),
  },
  {
    wantReason: 'gaps',
    node: light,
    past: (today, hoursAgo) => (Math.abs((hoursAgo % 24) - 10) > 2 ? today : undefined),
  },
  { wantReason: 'unknown how close its nodes came to their pod limit', node: light, past: withoutCounts },
])('keeps all of four nodes: $wantReason', ({ wantReason, node, past }) => {
  const { pool, summary } = sample(nodesOf(4, node), past);
  expect(pool?.removableNodes).toEqual([]);
  expect(pool?.removalLimit.reason).toContain(wantReason);
  expect(summary).not.toContain('You can remove');
});

test.each(['Deployment', 'Workflow'])('keeps the nodes that only the raise of a %s needs', (kind) => {
  // One pod requests too much and can't be patched, and the other too little.
  const pods = [
    { name: 'job', kind: 'Workflow', request: 3, peak: 0.5 },
    { name: 'api', kind, request: 0.5, peak: 3 },
  ];
  const { pool } = sample(nodesOf(4, { pods }));
  expect(pool?.removableNodes).toEqual([]);
  expect(pool?.removalLimit.reason).toContain('with the requests that are planned or wait for a decision');
});

test('does not count on a lucky order', () => {
  // Two nodes hold 7 + 3 × 1 each, but only if the large pods arrive first.
  const small = { name: 'small', request: 1 };
  const large = { pods: [{ name: 'large', request: 7 }] };
  expect(
    sample([...nodesOf(2, large), ...nodesOf(2, { pods: [small, small, small] })]).pool?.removableNodes,
  ).toEqual([]);
});

test('drains a node first whose memory is taken by system services', () => {
  const nodes = [...nodesOf(7, light), { pods: [api, { name: 'dns', request: 0.25 }], system: 8.5 }];
  expect(sample(nodes).pool?.removableNodes).toEqual(['n7', 'n0', 'n1', 'n2', 'n3']);
});

test('keeps a node in each zone, and the control plane', () => {
  const nodes = [...'123344'].map((zone, i) => ({ ...light, zone, roles: i === 2 ? ['control-plane'] : [] }));
  expect(sample(nodes).pool?.removableNodes).toEqual(['n3', 'n4']);
});

test.each([
  { labels: { provider_id: 'aws:///eu-west-1a/i-0123' }, wantZone: 'eu-west-1a' },
  { labels: { provider_id: 'gce://shop/europe-west1-b/node-1' }, wantZone: 'europe-west1-b' },
  { labels: { provider_id: 'azure:///subscriptions/1/resourceGroups/shop' }, wantZone: undefined },
  { labels: { label_topology_kubernetes_io_zone: 'north' }, wantZone: 'north' },
])('the zone of $labels is $wantZone', ({ labels, wantZone }) => {
  expect(zoneOf([{ labels, value: 1 }])).toBe(wantZone);
});

test('spare nodes hold at the busiest time', () => {
  const { pool } = sample(nodesOf(4, light), busier({ memory: gi(16), pods: 8 }));
  expect([pool?.spareNodesNow, pool?.spareNodes]).toEqual([3, 1]);
});

test('the sums of spare nodes lose the largest node first', () => {
  const { pool } = sample(
    [...nodesOf(3, light), { ...light, size: 40 }],
    busier({ memory: gi(24), pods: 12 }),
  );
  expect(pool?.spareNodes).toBe(0);
});

test('pods that overlap for one sample make no busiest time, unless that recurs', () => {
  const spike = busier({ memory: gi(24), pods: 12 }, 0.01);
  expect(sample(nodesOf(4, light), spike).pool).toMatchObject({
    busiest: { requestedBytes: gi(8) },
    peakRequestedRatio: 0.2,
    spareNodes: 3,
    removableNodes: ['n0', 'n1'],
  });
  const daily: Past = (today, hoursAgo) => spike(today, 48 + (hoursAgo % 24));
  expect(sample(nodesOf(4, light), daily).pool?.removableNodes).toEqual([]);
});

test('pods without requests spread over the other nodes', () => {
  const pods = ['a', 'b', 'c', 'd'].map((name) => ({ name, request: 0, peak: 3 }));
  expect(sample(nodesOf(5, { pods })).pool?.spareNodesNow).toBeGreaterThan(0);
});

test.each([
  { size: 1, wantWords: 'Enough memory for the pods that run: ', wantRemovable: 2 },
  { size: 1, wantWords: 'shop/job waits for a node', wantRemovable: 2 },
  { size: 9, wantWords: 'Memory is short: shop/job waits for 9 GiB', wantRemovable: 0 },
  { size: 90, wantWords: 'shop/job waits for 90 GiB. More nodes would not fix this.', wantRemovable: 2 },
])('a Pending pod of $size GiB: $wantWords', ({ size, wantWords, wantRemovable }) => {
  const waitingPods = [{ cluster: undefined, namespace: 'shop', name: 'job', requestBytes: gi(size) }];
  const { summary, pool } = sample(nodesOf(4, light), undefined, { waitingPods });
  expect(summary).toContain(wantWords);
  expect(pool?.removableNodes).toHaveLength(wantRemovable);
});

test('the answer names a node that nearly fills', () => {
  expect(sample([...nodesOf(3, light), { ...light, system: 9.75 }]).summary).toContain(
    'System services fill n3',
  );
});

test.each<{ wantWords: string; nodes: SampleNode[] }>([
  {
    wantWords: 'lower its requests with review --keep-limits',
    nodes: nodesOf(3, { pods: [{ ...api, request: 8, limit: 8, peak: 2 }] }),
  },
  {
    wantWords: 'The recommended changes make that room',
    nodes: nodesOf(3, { pods: [{ ...api, request: 8, peak: 2 }] }),
  },
  { wantWords: 'Is a single node', nodes: [light] },
  {
    wantWords: 'would move to a pool that scales',
    nodes: [
      ...nodesOf(2, { pods: [{ name: 'db', request: 6 }] }),
      { ...light, label: 'auto', isOfKarpenter: true },
    ],
  },
])('does not advise another node: $wantWords', ({ wantWords, nodes }) => {
  const { pool } = sample(nodes);
  expect(pool?.advice).toContain(wantWords);
  expect(pool?.advice).not.toMatch(/add (a node|nodes)/);
});

test('advises another node if nothing else helps', () => {
  expect(sample(nodesOf(3, { pods: [{ ...api, request: 8 }] })).pool?.advice).toContain('add a node');
});

test.each([
  { lastNode: 'n0', wantRemovable: 0 },
  { lastNode: 'n4', wantRemovable: 2 },
])(
  'a large job between its runs counts in the pool of its last node, $lastNode',
  ({ lastNode, wantRemovable }) => {
    const nodes = [...nodesOf(4, light), { ...light, label: 'batch' }];
    const idle = sample([
      { pods: [{ name: 'report', kind: 'CronJob', request: 8 }] },
    ]).review.pools?.workloads?.map((job) => ({ ...job, replicas: 0, lastHour: 0, lastNode }));
    expect(sample(nodes, undefined, { idle }).pool?.removableNodes).toHaveLength(wantRemovable);
  },
);

test('a gap whose hours other days show is a caution', () => {
  const { pool } = sample(nodesOf(4, light), (today, hoursAgo) =>
    hoursAgo < 48 || hoursAgo > 52 ? today : undefined,
  );
  expect(pool?.advice).toMatch(/^2 nodes can go.* Its history has a gap of 4 hours/);
});

test('a short history names the flag that gives an answer', () => {
  const { pool } = sample(nodesOf(4, light), (today, hoursAgo) => (hoursAgo < 146 ? today : undefined));
  expect(pool?.advice).toContain('add --window.duration=6d');
});

test('promises no node for cuts that are not patched', () => {
  const { pool, entry } = sample(nodesOf(6, { pods: [{ ...api, request: 5.5, peak: 4.5 }] }));
  expect([entry('api'), pool?.removableNodesAfterPlan]).toEqual([undefined, []]);
});

test('counts the nodes that only the plan frees', () => {
  const { pool } = sample(nodesOf(6, { pods: [{ ...api, request: 9, peak: 2 }] }));
  expect([pool?.removableNodes.length, pool?.removableNodesAfterPlan.length]).toEqual([0, 3]);
});

test.each([
  { request: 2, wantWords: 'check the minimum size of main' },
  { request: 7, wantWords: 'An autoscaler runs all 4 nodes' },
])(
  'a pool that scales, and stays at four nodes with $request GiB requested on each: $wantWords',
  ({ request, wantWords }) => {
    const nodes = nodesOf(4, { pods: [{ ...api, request }] });
    const { poolWeek } = sample(nodes).snapshot;
    Object.assign(poolWeek?.pools.get('')?.get('main') ?? {}, { scales: true });
    expect(sample(nodes, undefined, { poolWeek }).summary).toContain(wantWords);
  },
);

test('three replicas keep three nodes while their rules are unknown', () => {
  const { pool } = sample([...nodesOf(3, light), ...nodesOf(2, { pods: [] })]);
  expect(pool).toMatchObject({ removableNodes: ['n3', 'n4'], removalLimit: { kind: 'three_replicas' } });
});

test.each(['history_late', 'history_unread'] as const)(
  'does not say to keep all nodes while late samples hold the lower requests back: %s',
  (abstention) => {
    const nodes = nodesOf(4, { pods: [{ name: 'api', request: 9, peak: 1 }] });
    const workloads = sample(nodes).snapshot.workloads.map((workload) => ({
      ...workload,
      recommendedRequestBytes: undefined,
      abstention,
      missingEvidence: 'history_late' as const,
    }));
    const { pool, summary } = sample(nodes, undefined, { workloads });
    expect(summary).toContain('Whether nodes can be removed from main is unknown.');
    expect(pool?.advice).toContain('the newest samples are late');
  },
);

test('does not promise that one node is enough if waiting pods or the busiest time would fill it', () => {
  const nodes = nodesOf(3, { pods: [{ ...api, request: 8 }] });
  const waitingPods = ['a', 'b'].map((name) => ({
    cluster: undefined,
    namespace: 'shop',
    name,
    requestBytes: gi(4),
  }));
  const { pool, summary } = sample(nodes, undefined, { waitingPods });
  expect(summary).toContain('Memory is short: shop/a and shop/b wait for memory.');
  expect(pool?.advice).toContain('add nodes');
  expect(sample(nodes, busier({ memory: gi(8), pods: 1 })).pool?.advice).toContain('add nodes');
});

test.each([
  { priority: 0, wantSpare: 0 },
  { priority: -1, wantSpare: 3 },
])(
  'next to one pod with a high priority, nodes that are full of priority $priority leave $wantSpare spare',
  ({ priority, wantSpare }) => {
    const full = { pods: [{ ...api, request: 9 }] };
    const { snapshot } = sample([
      ...nodesOf(3, full),
      { pods: [...full.pods, { name: 'monitor', request: 0.25 }] },
    ]);
    const nodes = snapshot.nodes.map((node) => ({
      ...node,
      pods: node.pods.map(({ pod, ...rest }) => ({
        ...rest,
        pod: { ...pod, priority: pod.workload.name === 'monitor' ? 1000 : priority },
      })),
    }));
    expect(finishAtOnce(spareCounter(nodes)(nodes)).count).toBe(wantSpare);
  },
);

const drained = { pods: [{ name: 'agent', kind: 'DaemonSet', request: 0.125 }], isCordoned: true };

test.each([
  {
    open: nodesOf(2, { pods: [api, api] }),
    wantRemovable: [],
    wantWords: '2 of 4 nodes are drained. Keep the others.',
  },
  {
    open: nodesOf(3, { pods: [api, api] }),
    wantRemovable: [],
    wantWords: '2 of 5 nodes are drained. Keep the others.',
  },
  {
    open: nodesOf(4, light),
    wantRemovable: ['n2', 'n3'],
    wantWords: '2 of 6 nodes are drained. You can remove 2 of 4 nodes now.',
  },
])('drained nodes are neither room nor offered again (%#)', ({ open, wantRemovable, wantWords }) => {
  const { pool, summary } = sample([drained, drained, ...open]);
  expect(pool).toMatchObject({ drainedNodes: ['n0', 'n1'], removableNodes: wantRemovable });
  expect(summary).toContain(wantWords);
  expect(pool?.advice).toContain('Uncordon them if a pod waits');
});

test('does not advise deleting a drained node that the pool needs', () => {
  const { pool } = sample([drained, ...nodesOf(3, { pods: [{ ...api, request: 8 }] })]);
  expect(pool?.advice).toContain('To survive a failure, uncordon');
  expect(pool?.advice).not.toContain('delete');
});

test('a node that must stay also stays after the plan', () => {
  const nodes = [
    { pods: [{ name: 'shell', kind: 'Pod', request: 0.25 }] },
    ...nodesOf(6, { pods: [{ ...api, request: 9, peak: 2 }] }),
  ];
  const { pool } = sample(nodes);
  expect([pool?.removableNodes, pool?.removableNodesAfterPlan]).toEqual([[], ['n1', 'n2', 'n3', 'n4']]);
});

test('replicas that keep apart need a spare node even if theirs are not the fullest', () => {
  const member = { pods: [{ name: 'db', kind: 'StatefulSet', request: 0.5 }] };
  // No replica fits on the fullest node, and its own pod fits on any other.
  const fullest = { pods: [{ name: 'shell', kind: 'Pod', request: 5, cpu: 1000 }], maxPods: 1 };
  const { pool } = sample([fullest, member, member, ...nodesOf(2, { pods: [] })]);
  expect(pool).toMatchObject({ removableNodes: ['n3'], removalLimit: { kind: 'stateful_set' } });
});

test.each([
  { roles: [], wantReason: 'each remaining node is the last of its zone' },
  { roles: ['etcd'], wantReason: 'each remaining node runs the control plane or is the last of its zone' },
])('names only the reasons that apply: $wantReason', ({ roles, wantReason }) => {
  const nodes = [...'1234'].map((zone, i) => ({ ...light, zone, roles: i === 0 ? roles : [] }));
  expect(sample(nodes).pool?.removalLimit.reason).toBe(wantReason);
});
