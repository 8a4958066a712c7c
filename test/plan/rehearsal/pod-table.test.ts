/** The table of pods by the hour, and the quotas and offers that read it. */

import { describe, expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { autoscalerKind } from '../../../src/base/kubernetes/autoscalers.ts';
import type { QuotaScope } from '../../../src/base/kubernetes/namespace-policies.ts';
import {
  countedPods,
  growthIn,
  isIdleAllDay,
  podRowOf,
  totaledBytes,
} from '../../../src/explain/sizing/counted-pods.ts';
import { boundsExceededByReview } from '../../../src/plan/review/raises.ts';
import { type MemoryQuota, noBounds } from '../../../src/rank/cluster/pods/namespace-bounds.ts';
import { idleAs, nodesOf, sample } from './sample-pools.ts';

const now = 168;

/** @param podsAt takes the hour of the window, which begins at noon on a Sunday. */
function workloadWith(podsAt: (hour: number) => number, kind = 'Deployment') {
  return {
    workload: { cluster: undefined, namespace: 'shop', kind, name: 'api' },
    replicas: podsAt(now),
    requestBytes: gi(1),
    podCounts: { firstHour: 0, hours: Uint32Array.from({ length: now + 1 }, (_, hour) => podsAt(hour)) },
  };
}

const isDay = (hour: number): boolean => (hour + 4) % 24 < 8;
const added = (hour: number): number => (hour < 100 ? 0 : 4);

describe('if the first noon and the first night came again', () => {
  test.each<[string, ((hour: number) => number)[], number[], number[]]>([
    ['a daily rhythm adds nothing', [(hour) => (isDay(hour) ? 10 : 2)], [0], [0]],
    ['one more pod adds one', [(hour) => (hour === now ? 11 : isDay(hour) ? 10 : 2)], [1], [1]],
    ['a new service keeps its rhythm', [(hour) => added(hour) / (isDay(hour) ? 1 : 4)], [4], [1]],
    ['green takes the place of blue', [added, (hour) => 4 - added(hour)], [4, -4], [4, -4]],
    ['a loss only makes up for a gain', [added, (hour) => 12 - 3 * added(hour)], [4, -4], [4, -4]],
    ['a weekend is no loss', [added, (hour) => (hour > 10 && hour < 130 ? 8 : 0)], [4, 0], [4, 0]],
  ])('%s', (_name, workloads, atNoon, atNight) => {
    const rows = workloads.map((podsAt) => podRowOf(workloadWith(podsAt)));
    expect([0, 12].map((hour) => growthIn(rows, hour).map((pods) => pods + 0))).toEqual([atNoon, atNight]);
  });
});

test.each([
  { idleHours: 1, isIdle: false },
  { idleHours: 2, isIdle: true },
])(
  'an hourly job without a pod in the last $idleHours hours has stopped: $isIdle',
  ({ idleHours, isIdle }) => {
    expect(isIdleAllDay(workloadWith((hour) => Number(hour <= now - idleHours), 'CronJob'))).toBe(isIdle);
  },
);

test.each([
  { hours: 2, pods: 5 },
  { hours: 6, pods: 10 },
])('a DaemonSet that doubled for $hours hours counts with $pods pods', ({ hours, pods }) => {
  const podsAt = (hour: number): number => (hour >= 150 && hour < 150 + hours ? 10 : 5);
  expect(countedPods(workloadWith(podsAt, 'DaemonSet'))).toBe(pods);
});

test.each([
  { name: 'has stopped for good', runs: (hoursAgo: number) => hoursAgo > 5, freed: 0 },
  { name: 'runs each day', runs: (hoursAgo: number) => hoursAgo % 24 > 5, freed: 3 },
])('the cut of a service that $name frees $freed GiB', ({ runs, freed }) => {
  const idle = idleAs({ name: 'old', request: 4, peak: 1 });
  const pods = { old: (hoursAgo: number) => Number(runs(hoursAgo)) };
  const entry = sample(nodesOf(2, { pods: [{ name: 'api', request: 1 }] }), undefined, { idle, pods }).entry(
    'old',
  );
  expect(Math.abs(totaledBytes(entry ?? { changeBytes: Number.NaN }))).toBe(gi(freed));
});

describe('a quota', () => {
  const api = { name: 'api', request: 1, peak: 2 };
  const etl = { name: 'etl', kind: 'CronJob', request: 6 };
  const during = (from: number, until: number, pods: number, others: number) => (hoursAgo: number) =>
    hoursAgo % 24 >= from && hoursAgo % 24 < until ? pods : others;
  function refusals({ review }: ReturnType<typeof sample>, quota: Partial<MemoryQuota>): string[] {
    const quotas = [{ name: 'team', resource: 'memory', hardBytes: 0, usedBytes: 0, ...quota }];
    return boundsExceededByReview({ ...review, boundsOf: () => ({ ...noBounds, quotas }) });
  }

  test.each([
    { hard: 10, wanted: [] },
    {
      hard: 9,
      wanted: [expect.stringMatching(/adds 5120Mi .* has 4096Mi of 9216Mi left in its fullest hour/)],
    },
  ])("of $hard GiB takes the day's pods without the job that runs now", ({ hard, wanted }) => {
    const pods = { api: during(8, 16, 5, 1), etl: during(0, 2, 1, 0) };
    const night = sample([{ size: 40, pods: [api, etl] }], undefined, { pods });
    expect(refusals(night, { hardBytes: gi(hard), usedBytes: gi(7) })).toEqual(wanted);
  });

  test.each([
    { jobs: 1, hard: 7.5, refused: 1 },
    { jobs: 3, hard: 8, refused: 0 },
  ])('leaves room for the largest of $jobs idle jobs in one hour', ({ jobs, hard, refused }) => {
    const names = Array.from({ length: jobs }, (_, i) => `etl${i}`);
    const byDay = sample([{ size: 40, pods: [api] }], undefined, {
      idle: names.flatMap((name) => idleAs({ ...etl, name })),
      pods: Object.fromEntries(names.map((name) => [name, during(10, 10.3, 1, 0)])),
    });
    expect(refusals(byDay, { hardBytes: gi(hard), usedBytes: gi(1) })).toHaveLength(refused);
  });

  test.each<[Partial<QuotaScope>, number]>([
    [{ scopeName: 'Terminating' }, 0],
    [{ scopeName: 'NotTerminating' }, 1],
    [{ scopeName: 'PriorityClass', operator: 'In', values: ['high'] }, 0],
    [{ scopeName: 'PriorityClass', operator: 'NotIn', values: ['high'] }, 1],
    [{ scopeName: 'CrossNamespacePodAffinity' }, 1],
  ])('with the scope %j refuses %i raises of a Deployment', (scope, refused) => {
    const scopes = [{ scopeName: '', operator: 'Exists', values: [], ...scope } satisfies QuotaScope];
    const full = { hardBytes: gi(8), usedBytes: gi(8), scopes };
    expect(refusals(sample([{ pods: [api] }]), full)).toHaveLength(refused);
  });

  test.each([
    { name: 'unknown scopes', quota: {}, refused: 0 },
    { name: 'no scope', quota: { scopes: [] }, refused: 1 },
  ])('with $name that an idle job has exceeded refuses $refused raises', ({ quota, refused }) => {
    const byDay = sample([{ size: 40, pods: [{ ...api, peak: 1, namespace: 'other' }] }], undefined, {
      idle: idleAs({ ...etl, request: 2, peak: 3 }),
      pods: { etl: during(10, 12, 1, 0) },
    });
    expect(refusals(byDay, { hardBytes: gi(1), ...quota })).toHaveLength(refused);
  });
});

test('the answer names the workload whose peak keeps all nodes', () => {
  const facts = { api: { hasMemoryAutoscaler: true, recommendedRequestBytes: undefined, peakBytes: gi(6) } };
  const { summary } = sample(nodesOf(4, { pods: [{ name: 'api', request: 1 }] }), undefined, {
    facts,
  });
  expect(summary).toContain("Keep all nodes, because each pod of shop/api may reach its workload's peak.");
});

test.each([
  ['Utilization', true],
  ['AverageValue', false],
])("an autoscaler's memory target of the type %s depends on the request: %s", (type, isOnMemory) => {
  const metrics = [{ resource: { name: 'memory', target: { type } } }];
  const spec = { scaleTargetRef: { kind: 'Deployment', name: 'api' }, metrics };
  const listed = autoscalerKind.schema.parse({ metadata: { namespace: 'shop', name: 'api' }, spec });
  expect(listed).toMatchObject({ isOnMemory });
});
