import { expect, test } from 'vitest';
import { gibibyte } from '../../../src/base/foundation/byte-units.ts';
import type { PoolCapacity } from '../../../src/rank/cluster/pools/pool-figures.ts';
import { capacityRows } from '../../../src/show/answers/pools/pool-rows.ts';
import { poolTable, tableNotes } from '../../../src/show/answers/pools/pool-table.ts';
import { type Clusters, poolList } from '../../../src/show/answers/pools/pools.ts';
import { written } from '../../../src/show/answers/schema.ts';

const atMs = Date.parse('2026-12-15T14:10:00Z');
const amounts = {
  nodes: 10,
  allocatableBytes: 100 * gibibyte,
  requestedBytes: 63 * gibibyte,
  usageBytes: 44 * gibibyte,
};
const busiest = { ...amounts, atMs };
const none = {
  nodes: [],
  afterPlan: [],
  afterPlanBytes: 0,
  ofNodes: 10,
  limit: { kind: 'last_nodes' },
} as const;
const general: PoolCapacity = {
  ...amounts,
  pool: 'general',
  busiest,
  unknownRequests: 0,
  plannedBytes: amounts.requestedBytes,
  peakRatio: 0.44,
  peakRequestedRatio: 0.63,
  peakAccuracy: 'measured',
  spareNodes: 2,
  plannedSpareNodes: undefined,
  evictions: 0,
  fillsFirst: 'memory',
  isAutoscaled: false,
  verdict: 'balanced',
  removal: none,
};

type Change = Partial<PoolCapacity>;

/** The cluster has the figures of its first pool. */
function answerFor(...changes: readonly Change[]): Clusters {
  const pools = changes.map((change) => ({ ...general, ...change }));
  return capacityRows([{ ...general, ...changes[0], pools, waitingPods: [] }], 7 * 86_400);
}

test('opens with whether there is enough, and names a full pool next to a roomy one', () => {
  const removal = { ...none, nodes: ['n1'], afterPlan: ['n1', 'n2'], afterPlanBytes: 20 * gibibyte };
  expect(answerFor({ removal }, { pool: 'db', spareNodes: 0 })[0]?.summary).toEqual([
    'Enough memory: pods used at most 44% of 100 GiB, and requested 63%.',
    'You can remove 1 of 10 nodes now, and up to 2 after the changes. The 2 nodes have 20 GiB.',
    'There is no room for a node failure in db.',
  ]);
});

test('says that OOM kills are unknown only for the cluster that lacks them', () => {
  const clusters = ['a', 'b'].map((cluster) => ({ ...general, cluster, pools: [general], waitingPods: [] }));
  const unchecked = [{ fact: 'oom_kills', cluster: 'a', reason: 'no series' }] as const;
  expect(capacityRows(clusters, 86_400, { unchecked }).map(({ summary }) => summary[0])).toEqual([
    'Enough memory (OOM kills unknown): pods used at most 44% of 100 GiB.',
    'Enough memory: pods used at most 44% of 100 GiB, and requested 63%.',
  ]);
});

test.each<[Change, string]>([
  [{ busiest: undefined }, 'enough memory is unknown'],
  [{ removal: { ...none, limit: { kind: 'short_history' } } }, 'removed from general is unknown'],
  [{ spareNodes: 1 }, 'Keep all nodes'],
  [
    { spareNodes: 1, removal: { ...none, limit: { kind: 'unknown_driver' } } },
    'removed from general is unknown. Spare nodes: 1.',
  ],
  [
    { spareNodes: 1, plannedSpareNodes: 2, removal: { ...none, limit: { kind: 'unknown_driver' } } },
    'removed from general is unknown. Spare nodes: 1 now, and 2 after the changes.',
  ],
  [{ spareNodes: 0, peakRatio: 0.95 }, 'Memory is short in general'],
  [
    { spareNodes: undefined, spareLimit: { kind: 'unknown' }, removal: undefined },
    'removed from general is unknown',
  ],
  [{ spareNodes: undefined, isAutoscaled: true }, 'An autoscaler runs all 10 nodes.'],
])('does not advise removing nodes with %j', (change, words) => {
  const summary = answerFor(change)[0]?.summary.join(' ');
  expect(summary).toContain(words);
  expect(summary).not.toContain('You can remove');
});

const fixed: Change = { pool: 'system', nodes: 3, spareNodes: 1 };
const scaling = (addedGibibytes: number): Change => ({
  isAutoscaled: true,
  spareNodes: undefined,
  plannedBytes: amounts.requestedBytes + addedGibibytes * gibibyte,
});

test.each<[Change[], string]>([
  [
    [scaling(23), { ...fixed, plannedBytes: 0 }],
    'An autoscaler runs 10 of 13 nodes. The patches add a net 23 GiB of requests there, about as much as 2 of those nodes hold.',
  ],
  [
    [scaling(-2), { ...fixed, isGuessed: true }],
    'An autoscaler runs at least 10 of 13 nodes. The patches free a net 2 GiB of requests there, less than one of those nodes holds.',
  ],
  [[{ ...scaling(0), plannedBytes: undefined }, fixed], 'An autoscaler runs 10 of 13 nodes.'],
  [[scaling(23), { ...fixed, nodes: 11 }], 'Keep the nodes of the fixed pools.'],
  [
    [
      { ...fixed, nodes: 2, removal: { ...none, nodes: ['n'], afterPlan: ['n'], afterPlanBytes: gibibyte } },
      scaling(0),
    ],
    expect.stringMatching(/^An autoscaler runs 10 of 12 nodes\. You can remove 1 of /),
  ],
])('says who owns the nodes, and what the plan does to them: %#', (pools, line) => {
  expect(answerFor(...pools)[0]?.summary.slice(1)).toEqual([line]);
});

const workload = { namespace: 'shop', workload: 'api' };
const underRequested: Change = {
  verdict: 'under_requested',
  mostOverRequests: { ...busiest, usageBytes: 73 * gibibyte },
  largestIncrease: { ...workload, changeBytes: gibibyte },
};

test.each<{ wantWords: string; change: Change }>([
  {
    wantWords: 'that would overload n1, where system services use 9 GiB',
    change: { spareNodes: 0, spareLimit: { kind: 'overload', node: 'n1', systemBytes: 9 * gibibyte } },
  },
  {
    wantWords: "too little memory for the pods' requests on Tue 14:10 UTC",
    change: { spareNodes: 0, spareLimit: { kind: 'memory', atMs } },
  },
  {
    wantWords: 'Cannot lose a node: that would leave too few devices (gpu)',
    change: { spareNodes: 0, spareLimit: { kind: 'device', resource: 'gpu' } },
  },
  {
    wantWords:
      "even after the plan: that would leave too little CPU for the pods' requests. To survive a failure, add a node",
    change: {
      spareNodes: 0,
      spareLimit: { kind: 'memory' },
      failureRemedy: { kind: 'add_node', limit: { kind: 'cpu' } },
    },
  },
  { wantWords: 'uncordon or add nodes', change: { spareNodes: 0, failureRemedy: { kind: 'uncordon' } } },
  {
    wantWords: 'Lowering shop/api frees 7 GiB',
    change: {
      verdict: 'over_requested',
      plannedBytes: 56 * gibibyte,
      largestDecrease: { ...workload, changeBytes: -7 * gibibyte },
    },
  },
  { wantWords: "The changes to running pods don't close that gap", change: underRequested },
  { wantWords: 'The plan raises their requests', change: { ...underRequested, plannedBytes: 75 * gibibyte } },
])('gives the reason: $wantWords', ({ wantWords, change }) => {
  expect(answerFor(change)[0]?.pools[0]?.advice).toContain(wantWords);
});

test('explains only the symbols that the table has, and says which pools are guessed', () => {
  expect(tableNotes(poolTable(answerFor({})))).toEqual([]);
  const guessed: Change = { pool: 'worker-16Gi', isGuessed: true, peakAccuracy: 'estimated', spareNodes: 0 };
  expect(tableNotes(poolTable(answerFor({}, guessed)))).toEqual([
    '"~" is an estimate.',
    expect.stringMatching(/^worker-16Gi is guessed.*--labels.node-pool/),
  ]);
});

test('has exactly the fields of the schema', () => {
  const answer = written<unknown>(answerFor({ nodeNames: ['n1'], spareLimit: { kind: 'cpu', atMs } }));
  expect(poolList.shape.capacity.parse(answer)).toEqual(answer);
});

test('a pool that survives a failure says only why it keeps its nodes', () => {
  expect(answerFor({ spareNodes: 1, spareLimit: { kind: 'memory' } })[0]?.pools[0]?.advice).toBe(
    'No node can be removed, because the pool needs two nodes to survive a failure.',
  );
});

test.each([
  [40, true],
  [61, false],
])('if the plan leaves %i of 63 GiB, pods are said to request too much: %s', (planned, isSaid) => {
  const [cluster] = answerFor({ verdict: 'over_requested', plannedBytes: planned * gibibyte });
  expect(cluster?.pools[0]?.advice?.includes('request much more')).toBe(isSaid);
});

test.each<{ full: string[]; change?: Change; wantWords: RegExp }>([
  { full: ['n1'], wantWords: /^Enough memory.* had room, node n1 was full. More nodes would not fix this.$/ },
  { full: ['n1'], change: { hasHeldRaises: true }, wantWords: /node n1 was full.$/ },
  { full: ['n1'], change: { failureRemedy: { kind: 'add_nodes' } }, wantWords: /node n1 was full.$/ },
  { full: ['n1', 'n2'], wantWords: /^Memory is short in general: n1 and n2 ran low/ },
])(
  'counts the evictions, and says whether more nodes help, if $full were full with $change',
  ({ full, change, wantWords }) => {
    const fullNodes = full.map((name) => ({ name, headroomBytes: 0 }));
    const pools = [{ ...general, ...change, nodeNames: ['n1', 'n2'] }];
    const [cluster] = capacityRows([{ ...general, evictions: 2, pools, fullNodes, waitingPods: [] }], 86_400);
    expect(cluster?.summary.join(' ')).toMatch(wantWords);
    expect(cluster?.summary[0]).toContain('2 pods were evicted for memory.');
  },
);

test('the lowest sample of a full node is only a bound', () => {
  const fullNodes = [{ name: 'mini', headroomBytes: 117 * 2 ** 20 }];
  const pools = [general, { ...general, pool: 'small', nodes: 1, nodeNames: ['mini'], spareNodes: 1 }];
  const [cluster] = capacityRows([{ ...general, pools, fullNodes, waitingPods: [] }], 86_400);
  expect(cluster?.summary[0]).toContain('Memory is short in small: node mini had at most 117 MiB left.');
});

test('a pool that devices fill says so, and is not told to lower its requests', () => {
  const plannedBytes = 30 * gibibyte;
  const [cluster] = answerFor({
    fillsFirst: 'devices',
    verdict: 'over_requested',
    spareNodes: 1,
    plannedBytes,
  });
  expect(cluster?.pools[0]?.advice).toMatch(/failure\. Devices fill its nodes before memory does\.$/);
});

test.each([
  [0, 0, ['0', '0']],
  [0, 3, ['0', '?']],
  [2, 3, ['?', '?']],
])(
  'without evidence, a pool with %i and then %i spare nodes can remove %j',
  (spareNodes, plannedSpareNodes, wantCells) => {
    const removal = { ...none, limit: { kind: 'short_history' } } as const;
    const { columns, rows } = poolTable(answerFor({ spareNodes, plannedSpareNodes, removal }));
    expect(rows.flatMap((row) => columns.slice(-2).map(({ text }) => text(row)))).toEqual(wantCells);
  },
);

test('does not advise naming pools if each has one node', () => {
  const single: Change = { isGuessed: true, nodes: 1 };
  expect(tableNotes(poolTable(answerFor(single, { ...single, pool: 'other' })))).toEqual([]);
});

test('the price is that of the nodes', () => {
  const pools = [{ ...general, removal: { ...none, afterPlan: ['n1'], afterPlanBytes: 10 * gibibyte } }];
  const [cluster] = capacityRows([{ ...general, pools }], 86_400, {
    priceText: (bytes) => `${bytes / gibibyte} EUR`,
  });
  expect(cluster?.summary[1]).toBe(
    'You can remove up to 1 of 10 nodes after the changes, but none before. That node has 10 GiB, which costs 10 EUR.',
  );
});
