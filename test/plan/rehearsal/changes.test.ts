import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { rehearseChanges } from '../../../src/plan/rehearsal/changes.ts';
import { basicResources, podsOf } from '../../../src/plan/rehearsal/model.ts';
import { rollOut } from '../../../src/plan/rehearsal/rollout.ts';
import { hasPlentyOfRoom } from '../../../src/plan/rehearsal/room.ts';
import { hostOf } from '../../../src/plan/rehearsal/scheduler.ts';
import { randomOfTrial } from '../../../src/plan/rehearsal/trial-random.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { busier, nodesOf, type Past, type SamplePod, sample } from './sample-pools.ts';

const api = { name: 'api', request: 7 };
const db = { name: 'db', kind: 'StatefulSet', namespace: 'data', request: 1, peak: 4 };
const twoNodes = (everywhere: SamplePod, once: SamplePod = db) => [
  { pods: [everywhere, once] },
  { pods: [everywhere] },
];

test('holds back a raise without room, until the advised node is added', () => {
  const { entry, review } = sample(twoNodes(api));
  expect(entry('db')).toMatchObject({
    status: 'unsafe',
    requestBytes: undefined,
    note: 'needs 4096Mi, but pool main may have no room for its pods: add a node',
  });
  expect(reviewPatches(review)).toMatch(/^# Left out: data\/StatefulSet\/db needs 4096Mi.*\n$/);
  expect(sample([...twoNodes(api), { pods: [] }]).entry('db')).toMatchObject({
    status: 'ready',
    note: undefined,
  });
});

test('a pool that scales keeps its raises', () => {
  expect(sample(twoNodes(api).map((node) => ({ ...node, isOfKarpenter: true }))).entry('db')?.status).toBe(
    'ready',
  );
});

test.each([
  { peak: 4, wantStatus: 'unsafe' },
  { peak: 2, wantStatus: 'ready' },
])('a DaemonSet that needs $peak GiB in a pool that scales is $wantStatus', ({ peak, wantStatus }) => {
  const pods = [api, { name: 'agent', kind: 'DaemonSet', request: 1, peak }];
  expect(sample(nodesOf(3, { pods, isOfKarpenter: true })).entry('agent')?.status).toBe(wantStatus);
});

test('a cut and a raise do not block each other', () => {
  const { entry } = sample(twoNodes({ ...api, request: 9, peak: 1 }, { ...db, peak: 7 }));
  expect([entry('api')?.status, entry('db')?.status]).toEqual(['ready', 'ready']);
});

test('a cut does not count on a raise that is held back', () => {
  const { entry } = sample([
    {
      pods: [
        { ...api, request: 9, peak: 3 },
        { ...db, peak: 8 },
      ],
    },
  ]);
  expect([entry('api')?.status, entry('db')?.status]).toEqual(['unsafe', 'unsafe']);
});

test('another pool is no room', () => {
  expect(sample([...twoNodes(api), { pods: [], label: 'other' }]).entry('db')?.status).toBe('unsafe');
});

test('of two raises that only fit alone, one is held back', () => {
  const { entry } = sample([{ pods: [{ ...api, request: 4 }, db, { ...db, name: 'cache', peak: 3 }] }]);
  expect([entry('db')?.status, entry('cache')?.status]).toEqual(['ready', 'unsafe']);
});

test('lower requests come first if a raise needs their room', () => {
  const { entry, review } = sample(twoNodes({ ...api, peak: 2 }));
  expect(entry('db')).toMatchObject({
    status: 'ready',
    note: 'roll out the lower requests of shop/api first, to make room',
  });
  const dbFirst = chooseWorkloads(review, {
    namespaces: [],
    kinds: [],
    findings: [],
    sort: 'added',
    top: undefined,
  });
  expect(reviewPatches(dbFirst)).toMatch(/Apply the lower requests first.*name: api.*name: db/s);
});

test("a review of one namespace does not count on the others' lower requests", () => {
  const { entry, review } = sample(twoNodes({ ...api, peak: 2 }));
  const ofData = chooseWorkloads(review, {
    namespaces: ['data'],
    kinds: [],
    findings: [],
    sort: 'name',
    top: undefined,
  });
  expect(entry('db', ofData)).toMatchObject({
    status: 'unsafe',
    note: expect.stringContaining('whole cluster'),
  });
});

test.each<{ wantWords: string; everywhere: SamplePod; once: SamplePod }>([
  { wantWords: 'add --keep-limits', everywhere: { ...api, peak: 2, limit: 7 }, once: db },
  { wantWords: 'set elsewhere', everywhere: { ...api, peak: 2, kind: 'Workflow' }, once: db },
  { wantWords: 'node n0 may have no room', everywhere: api, once: { ...db, kind: 'DaemonSet' } },
])('says what makes room: $wantWords', ({ wantWords, everywhere, once }) => {
  expect(sample(twoNodes(everywhere, once)).entry('db')).toMatchObject({
    status: 'unsafe',
    note: expect.stringContaining(wantWords),
  });
});

test('names the downtime if the surge pod of a single replica lacks room', () => {
  expect(sample([{ pods: [{ ...api, request: 5, peak: 6 }] }]).entry('api')).toMatchObject({
    status: 'ready',
    note: expect.stringMatching(/its only pod may have to stop.*downtime/),
  });
});

test.each<{ name: string; wantStatus: string; past: Past }>([
  { name: 'pods of the busiest time', wantStatus: 'unsafe', past: busier({ memory: gi(12), pods: 12 }) },
  {
    name: 'requests that have been lowered since',
    wantStatus: 'ready',
    past: busier({ memory: gi(12) }, 120),
  },
])('with $name, a raise is $wantStatus', ({ wantStatus, past }) => {
  expect(sample(twoNodes({ ...api, request: 3 }), past).entry('db')?.status).toBe(wantStatus);
});

test('a pool with a held-back raise gives up no node', () => {
  const nodes = [
    ...nodesOf(9, { pods: [{ ...api, request: 2 }] }),
    {
      pods: [
        { ...api, request: 2 },
        { ...db, peak: 9 },
      ],
    },
  ];
  expect(sample(nodes).pool).toMatchObject({ removableNodes: [], removalLimit: { kind: 'held_raises' } });
});

test('if the bound shows plenty of room, no trial fails', async () => {
  const sizes = fc.tuple(fc.nat(25), fc.nat(25), fc.nat(50));
  const pools = fc.array(fc.array(sizes, { maxLength: 4 }), { minLength: 1, maxLength: 6 });
  let skipped = 0;
  await fc.assert(
    fc.property(pools, fc.nat(100), (layout, trial) => {
      const nodes = layout.map((pods, i) => ({
        name: `n${i}`,
        allocatable: [100, 100, 10],
        usableBytes: 100,
        accepts: 'all' as const,
        pods: pods.map(([memory, cpu, peakBytes], j) => ({
          workload: { key: `${i}-${j}`, needsSurge: true },
          requests: [memory, cpu, 1],
          peakBytes,
        })),
      }));
      const pool = { name: 'main', resources: basicResources, nodes, busyPods: [] };
      const changes = new Map(
        podsOf(pool).map(({ workload, peakBytes, requests: [memory = 0] }) => [
          workload.key,
          { requestBytes: peakBytes, isRaise: peakBytes > memory },
        ]),
      );
      if (!hasPlentyOfRoom(pool, changes)) return;
      skipped++;
      const result = finishAtOnce(
        rollOut(
          nodes.map((node) => hostOf(node)),
          changes,
          'any',
          randomOfTrial(trial),
        ),
      );
      expect(result).toEqual({ pending: new Map(), withoutSurge: new Set() });
    }),
    { numRuns: 300 },
  );
  expect(skipped).toBeGreaterThan(30);
});

test('the raises of jobs that run at different times must each find room', () => {
  const podOf = (key: string, memory: number) => ({
    workload: { key },
    requests: [memory, 0, 1],
    peakBytes: 0,
  });
  const node = {
    name: 'n0',
    allocatable: [10, 10, 10],
    usableBytes: 10,
    accepts: 'all' as const,
    pods: [podOf('api', 5)],
  };
  const raises = Object.entries({ morning: 4, noon: 4, night: 6 });
  const pool = {
    name: 'main',
    resources: basicResources,
    nodes: [node],
    busyPods: [],
    idlePods: raises.map(([key]) => podOf(key, 1)),
  };
  const changes = new Map(raises.map(([key, requestBytes]) => [key, { requestBytes, isRaise: true }]));
  expect([...finishAtOnce(rehearseChanges([pool], changes)).heldBack.keys()]).toEqual(['night']);
});

test('a raise for ordinary days is not held back by a runaway that it does not cover', () => {
  const podOf = (key: string, memory: number, peakBytes = memory) => ({
    workload: { key },
    requests: [memory, 0, 1],
    peakBytes,
  });
  const nodes = [[podOf('invoices', 2, 21)], [podOf('api', 6)], [podOf('db', 20)]].map((pods, i) => ({
    name: `n${i}`,
    allocatable: [24, 10, 10],
    usableBytes: 24,
    accepts: i === 0 ? ('none' as const) : ('all' as const),
    pods,
  }));
  const pool = { name: 'main', resources: basicResources, nodes, busyPods: [] };
  const changes = new Map([['invoices', { requestBytes: 12, isRaise: true }]]);
  expect(hasPlentyOfRoom(pool, changes)).toBe(false);
  expect(finishAtOnce(rehearseChanges([pool], changes)).heldBack).toEqual(new Map());
});

test.each([
  { name: 'pods that need their request', neighbor: api },
  {
    name: 'idle pods of the template',
    neighbor: { ...api, name: 'sandbox-b7k9q', kind: 'Sandbox', peak: 2 },
  },
])('a pod from a shared template needs an unknown number of nodes next to $name', ({ neighbor }) => {
  const sandbox = { ...db, name: 'sandbox-x2x4z', kind: 'Sandbox' };
  expect(sample(twoNodes(neighbor, sandbox)).entry(sandbox.name)?.note).toMatch(/: add nodes$/);
});
