import { expect, test } from 'vitest';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { changedRequests } from '../../../src/rank/ledger/changed-requests.ts';
import { createRowPool, raise } from '../../../src/rank/ledger/hour-rows.ts';
import type { Life, Template } from '../../../src/rank/ledger/ledger.ts';
import { emptyMoment, type PoolWeek } from '../../../src/rank/ledger/pool-week.ts';
import { sumByPool } from '../../../src/sources/nodes/restated-sums.ts';

const window = { first: 0, last: 168 };
const stepMs = 300_000;
const moments = new Map([0, stepMs].map((atMs) => [atMs, { ...emptyMoment(), requests: {} }]));
const week: PoolWeek = {
  sampling: { requestsMs: stepMs, readTimesMs: new Map() },
  startMs: 0,
  endMs: window.last * 3_600_000,
  pools: new Map([['', new Map([['main', { taints: '', scales: false, moments }]])]]),
  poolOfNode: new Map(),
};

function template(kind: string, requestBytes: number, firstHour: number, lastHour = 168): Template {
  const containers = [{ name: 'app', kind: 'container', requestBytes } as const];
  const spec = { cluster: undefined, namespace: 'shop', creator: { kind, name: 'app' }, containers };
  return { spec, firstHour, lastHour, writes: 0, containerPeaks: new Map(), columns: new Map() };
}

/**
 * Returns what is added to the busier of two past moments. Each running pod is the list of the templates that it has had.
 * @param quietPods the number of pods at the other moment.
 */
function addedTo(pastBytes: number[], all: Template[], pods: Template[][], quietPods = 0): number {
  const latest = pods.flatMap((own) => own.slice(-1));
  const running = latest.map(({ spec }) => ({ requestBytes: spec.containers[0]?.requestBytes }) as Pod);
  const lives = pods.map(
    (own): Life => ({
      uid: '',
      lastHour: 168,
      specs: own.map((one) => ({ fromHour: one.firstHour, template: one })),
    }),
  );
  const changes = changedRequests({ all, current: [...new Set(latest)], lives }, running, window) ?? [];
  const spans = pastBytes.map((requestBytes, i) => ({
    node: 'n0',
    requestBytes,
    firstMs: 0,
    lastMs: i < quietPods ? stepMs : 0,
  }));
  const known = new Map(changes.map(({ key, hours }) => [key, { hours, readAtMs: 0, spans }]));
  const [sums] = finishAtOnce(sumByPool(changes, known, week)).values();
  return sums?.get(0) ?? 0;
}

test.each([
  { name: 'was just resized', firstHour: 168, isResized: true, past: [1, 1, 1, 1], wantAdded: 5 },
  { name: 'has always been larger', firstHour: 0, isResized: false, past: [1, 1, 1, 6], wantAdded: 0 },
  { name: 'is the first of a rollout', firstHour: 168, isResized: false, past: [1, 1, 1, 1], wantAdded: 20 },
])('restates the past next to a replica that $name', ({ firstHour, isResized, past, wantAdded }) => {
  const [small, large] = [template('StatefulSet', 1, 0), template('StatefulSet', 6, firstHour)];
  expect(addedTo(past, [small, large], [[small], [small], isResized ? [small, large] : [large]])).toBe(
    wantAdded,
  );
});

test.each([
  { name: 'were replaced', smallHour: 0, largeHour: 165, wantAdded: 15 },
  { name: 'were an earlier step of the run', smallHour: 160, largeHour: 165, wantAdded: 0 },
  { name: 'alternate with the larger ones', smallHour: 0, largeHour: 20, wantAdded: 0 },
])("restates an operator's smaller pods that $name", ({ smallHour, largeHour, wantAdded }) => {
  const [small, large] = [template('Workflow', 1, smallHour, 164), template('Workflow', 6, largeHour)];
  expect(addedTo([1, 1, 1], [small, large], [[large]])).toBe(wantAdded);
});

test.each([
  { name: 'ran on for a while', hours: [159, 160, 161, 162, 163], wantAdded: 15 },
  { name: 'started again', hours: [140, 163], wantAdded: 0 },
])("restates an operator's smaller pods that $name after a large one began", ({ hours, wantAdded }) => {
  const podPeaks = createRowPool(170).take();
  for (const hour of hours) raise(podPeaks, hour, 1);
  const [small, large] = [{ ...template('Workflow', 1, 0, 163), podPeaks }, template('Workflow', 6, 160)];
  expect(addedTo([1, 1, 1], [small, large], [[large]])).toBe(wantAdded);
});

test('one old pod that still runs does not hide a raise from the pods of the night', () => {
  const [small, large] = [template('ReplicaSet', 1, 0), template('ReplicaSet', 4, 163)];
  expect(addedTo(Array(24).fill(1), [small, large], [[small], [large], [large]], 3)).toBe(23 * 3);
});

test.each([
  { busy: 24, quiet: 24, old: 1, pods: 6, today: 4, wantSum: 96 },
  { busy: 24, quiet: 6, old: 1, pods: 6, today: 4, wantSum: 96 },
  { busy: 24, quiet: 0, old: 1, pods: 6, today: 4, wantSum: 96 },
  { busy: 6, quiet: 6, old: 4, pods: 24, today: 1, wantSum: 24 },
  { busy: 6, quiet: 2, old: 4, pods: 6, today: 1, wantSum: 6 },
])('$quiet to $busy pods of $old count as $wantSum once there are $pods of $today', (row) => {
  const [old, today] = [template('ReplicaSet', row.old, 0, 100), template('ReplicaSet', row.today, 100)];
  const added = addedTo(
    Array(row.busy).fill(row.old),
    [old, today],
    Array(row.pods).fill([today]),
    row.quiet,
  );
  expect(row.busy * row.old + added).toBeCloseTo(row.wantSum);
});

test('the replicas of a Deployment are counted across its releases', () => {
  const release = (name: string, one: Template) => ({
    ...one,
    spec: { ...one.spec, creator: { kind: 'ReplicaSet', name } },
  });
  const old = ['a', 'b'].map((name) => release(name, template('ReplicaSet', 4, 0, 100)));
  const today = template('ReplicaSet', 1, 100);
  const templates = { all: [...old, today], current: [today], lives: [] };
  const changes = changedRequests(templates, Array(8).fill({ requestBytes: 1 }), window) ?? [];
  const spans = Array(4).fill({ node: 'n0', requestBytes: 4, firstMs: 0, lastMs: 0 });
  const known = new Map(changes.map(({ key, hours }) => [key, { hours, readAtMs: 0, spans }]));
  const [sums] = finishAtOnce(sumByPool(changes, known, week)).values();
  expect([...(sums?.values() ?? [])]).toEqual([8 * -3]);
});

test.each([
  { kind: 'ReplicaSet', todayFromHour: 100, wantAdded: -3 },
  { kind: 'CronJob', todayFromHour: 100, wantAdded: 0 },
  // The larger pod came after today's template, and was rolled back.
  { kind: 'ReplicaSet', todayFromHour: -5, wantAdded: 0 },
])(
  'the cut of a $kind in hour $todayFromHour adds $wantAdded to hour 0',
  ({ kind, todayFromHour, wantAdded }) => {
    const [old, today] = [template(kind, 4, 0, 100), template(kind, 1, todayFromHour)];
    expect(addedTo([4], [old, today], [[today]])).toBe(wantAdded);
  },
);
