/** Weeks are generated from a known need, stored in a real Prometheus, and reviewed together. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, reviewOutput, runReview } from '../../support/review.ts';

const nowMs = fixedMoment();
const ago = (hours: number) => nowMs - hours * hourMs;
const oldestHours = 160;
const nodeSizes = { large: 1_000_000, small: 2500 };

const events = [
  'none',
  'renamed',
  'removed',
  'rolled back',
  'killed',
  'killed and raised',
  'too large',
] as const;

/** Amounts in Mi, times in hours ago. */
const traits = fc.noBias(
  fc.record({
    need: fc.integer({ min: 100, max: 3000 }),
    proxyNeed: fc.constantFrom(0, 40, 200),
    /** Usage outside the daily peak, in percent of the need. */
    calm: fc.integer({ min: 60, max: 100 }),
    /** Of the old and the current pods, in percent of the need. */
    requests: fc.tuple(fc.integer({ min: 30, max: 140 }), fc.integer({ min: 30, max: 300 })),
    isGuaranteed: fc.boolean(),
    changedAt: fc.integer({ min: 30, max: 100 }),
    lastRolloutAt: fc.option(fc.integer({ min: 2, max: 20 }), { nil: undefined, freq: 2 }),
    gapAt: fc.option(fc.integer({ min: 10, max: 150 }), { nil: undefined, freq: 2 }),
  }),
);

const kinds = ['Deployment', 'StatefulSet', 'RayCluster'] as const;
const cases = kinds.flatMap((kind) =>
  events.flatMap((event) => (kind === 'RayCluster' && event !== 'none' ? [] : [{ kind, event }])),
);
const weeks = (await fc.sample(traits, { numRuns: cases.length })).map((own, i) => {
  const { kind, event } = cases[i] ?? { kind: 'Deployment', event: 'none' };
  return {
    ...own,
    kind,
    event,
    name: `w${i}`,
    ...(event === 'too large' && { kind: 'DaemonSet', need: 2300 }),
  };
});
type Week = (typeof weeks)[number];

/** What the app needs at its daily peak. A limit that kills it hides that from the samples. */
const isKilled = ({ event }: Week) => event.startsWith('killed');
const killingLimit = ({ need }: Week) => Math.round(need * 0.9);

function appOf(week: Week, isOld: boolean): ContainerSpec {
  const { need, calm, requests, event, changedAt, isGuaranteed } = week;
  const isCutOff = event === 'killed' || (event === 'killed and raised' && isOld);
  const limit = isCutOff ? killingLimit(week) : need * 3;
  const wanted = event === 'too large' ? 300 : Math.round((need * requests[isOld ? 0 : 1]) / 100);
  return {
    name: event === 'renamed' && isOld ? 'main' : 'app',
    image: 'app:1',
    request: mi(isGuaranteed && event !== 'too large' ? limit : Math.min(wanted, limit)),
    limit: mi(limit),
    usage: (timeMs) =>
      mi(Math.round(isCutOff ? need / 3 : timeMs % dayMs < 5 * hourMs ? need : (need * calm) / 100)),
    restarts: isCutOff && isOld ? [{ atMs: ago(changedAt + 8), reason: 'OOMKilled' }] : [],
  };
}

function podsOf(week: Week): PodSpec[] {
  const { name, kind, event, need, proxyNeed, changedAt, lastRolloutAt } = week;
  const proxy = proxyNeed ? [{ name: 'proxy', request: mi(50), limit: mi(500), usage: mi(proxyNeed) }] : [];
  const extra = event === 'removed' ? [{ name: 'extra', request: mi(need), usage: mi(need * 2) }] : [];
  const current = [appOf(week, false), ...proxy];
  const bad = [{ ...appOf(week, false), image: 'app:2', usage: mi(Math.round(need * 2.5)) }, ...proxy];
  const revisions = [
    { from: 999, hash: 'a1', containers: [appOf(week, true), ...proxy, ...extra] },
    ...(event === 'rolled back' ? [{ from: changedAt + 3, hash: 'b2', containers: bad }] : []),
    { from: changedAt, hash: event === 'rolled back' ? 'a1' : 'c3', containers: current },
    ...(lastRolloutAt === undefined ? [] : [{ from: lastRolloutAt, hash: 'd4', containers: current }]),
  ];
  const pods = revisions.map(({ from, hash, containers }, i): PodSpec => {
    const next = revisions[i + 1];
    const suffix = { Deployment: `${hash}-x${i}`, StatefulSet: '0', RayCluster: 'head-0' }[kind] ?? `x${i}`;
    return {
      namespace: 'shop',
      name: `${name}-${suffix}`,
      incarnation: String(i),
      node:
        event === 'too large' && name === tooLarge[0]?.name
          ? 'small'
          : event === 'too large'
            ? 'small2'
            : 'large',
      owner: kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-${hash}` } : { kind, name },
      workload: { kind, name },
      containers,
      createdMs: ago(from),
      deletedMs: next && ago(next.from),
    };
  });
  const worker = { name: `${name}-worker-0`, containers: [{ request: mi(need), usage: mi(need * 5) }] };
  return kind === 'RayCluster' ? [...pods, { ...(pods.at(-1) as PodSpec), ...worker }] : pods;
}

/** Workloads whose samples may not show their need, and healthy ones that look similar. All request twice their need. */
const habits = {
  'crash loop': /crashes/,
  'short job': /too few samples/,
  canary: /too briefly/,
  'stuck container': /never seen/,
  'job of minutes': undefined,
  'crashed last week': undefined,
  'runs by day': undefined,
} as const;
const moments = await fc.sample(
  fc.noBias(fc.tuple(fc.integer({ min: 300, max: 3000 }), fc.integer({ min: 0, max: 59 }))),
  { numRuns: 2 },
);
const partlySeen = Object.entries(habits).flatMap(([habit, reason], i) =>
  moments.map(([need, minute], j) => ({
    habit: habit as keyof typeof habits,
    reason,
    need,
    minute,
    name: `p${i}x${j}`,
  })),
);

function runsOf({ habit, need, minute, name }: (typeof partlySeen)[number]): PodSpec[] {
  const [starting, working] = [mi(need / 10), mi(need)];
  const isJob = habit.includes('job');
  const pod = (run: number, fromMs: number, minutes: number, ...containers: ContainerSpec[]): PodSpec => ({
    namespace: 'shop',
    name: `${name}-${run}-x`,
    node: 'large',
    owner: isJob ? { kind: 'Job', name: `${name}-${run}` } : { kind: 'ReplicaSet', name: `${name}-a1` },
    workload: { kind: isJob ? 'CronJob' : 'Deployment', name },
    containers: containers.map((one) => ({ request: 2 * working, limit: 2 * working, ...one })),
    createdMs: fromMs,
    ...(isJob && { end: { atMs: fromMs + minutes * minuteMs, phase: 'Succeeded' } }),
    deletedMs: fromMs + (minutes + (isJob ? 10 : 0)) * minuteMs,
  });
  const runs = (everyHours: number, minutes: number, usage: number) =>
    Array.from({ length: Math.floor(150 / everyHours) }, (_, run) =>
      pod(run, ago(2 + run * everyHours) + minute * minuteMs, minutes, { usage }),
    );
  const crashes = (from: number, until: number) =>
    Array.from({ length: (from - until) * 4 }, (_, i) => ({
      atMs: ago(from - i / 4),
      reason: 'Error' as const,
    }));
  const lasting = (...containers: ContainerSpec[]) => [
    pod(0, ago(60) + minute * minuteMs, 1e6, ...containers),
  ];
  return {
    'crash loop': () => lasting({ usage: starting, restarts: crashes(59, 0) }),
    'short job': () => runs(5, 6, starting),
    canary: () => runs(5, 20, starting),
    'stuck container': () => lasting({ usage: starting }, { name: 'worker', usage: 'none' }),
    'job of minutes': () => runs(5, 15, working),
    'crashed last week': () => lasting({ usage: working, restarts: crashes(59, 50) }),
    'runs by day': () => runs(24, 600, working),
  }[habit]();
}

const tooLarge = weeks.filter(({ event }) => event === 'too large');
const cluster = clusterOf({
  nowMs,
  priorityClasses: { high: 1000 },
  nodes: Object.entries({ ...nodeSizes, small2: nodeSizes.small }).map(([name, size]) => ({
    name,
    capacityBytes: mi(size),
  })),
  pods: [...weeks.flatMap(podsOf), ...partlySeen.flatMap(runsOf)],
});

/** cAdvisor is not scraped for three hours. */
function withGap(series: WrittenSeries): WrittenSeries {
  const { __name__: metric = '', pod = '' } = series.labels;
  const gapAt = weeks.find(({ name }) => pod.startsWith(`${name}-`))?.gapAt;
  if (gapAt === undefined || !metric.startsWith('container_')) return series;
  const isKept = (_: number, i: number) => Math.abs((series.timesMs[i] ?? 0) - ago(gapAt)) > 1.5 * hourMs;
  return {
    ...series,
    timesMs: [...series.timesMs].filter(isKept),
    values: [...series.values].filter(isKept),
  };
}

interface PatchedContainer {
  readonly name: string;
  readonly resources: Partial<Record<'requests' | 'limits', { readonly memory: string }>>;
}

let prometheus: TestPrometheus;
let review: ReviewJson;
let patches: ReadonlyMap<string, readonly PatchedContainer[]>;
beforeAll(async () => {
  const period = { startMs: ago(oldestHours), endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith([...seriesOf(cluster, period)].map(withGap));
  review = await runReview(cluster, prometheus.url);
  const text = await reviewOutput(cluster, prometheus.url, [
    '--patch',
    '--limits',
    '--include-small',
    '--include-large',
  ]);
  const documents = parseAllDocuments(text).flatMap((one) => one.toJS() ?? []);
  patches = new Map(documents.map(({ metadata, spec }) => [metadata.name, spec.template.spec.containers]));
});
afterAll(() => prometheus.stop());

const rowOf = ({ name }: Week) =>
  review.workloads.find(({ workload }) => [name, `${name}:head`].includes(workload));
const bytesOf = (given: { memory: string } | undefined) =>
  given && quantityToNumber(parseQuantity(given.memory));
const fitting = weeks.filter((week) => !tooLarge.includes(week));

test.each(fitting)('$kind, $event: the recommendation covers the need', (week) => {
  const least = isKilled(week) ? killingLimit(week) : week.need + week.proxyNeed;
  expect(rowOf(week)?.recommendedRequestBytes).toBeGreaterThan(mi(least));
});

test.each(fitting.filter((week) => !isKilled(week)))('$kind, $event: it adds only a margin', (week) => {
  const highest = week.event === 'rolled back' ? Math.round(week.need * 2.5) : week.need;
  const need = highest + week.proxyNeed;
  const swing = highest - (week.need * week.calm) / 100;
  const { peakBytes, recommendedRequestBytes } = rowOf(week) ?? {};
  expect(peakBytes).toBeLessThan(mi(need + 1));
  expect(recommendedRequestBytes).toBeLessThan(mi(need + 1.25 * (need * 0.1 + 18 + swing)));
});

test.each(fitting)('$kind, $event: its patch passes the gate', (week) => {
  const current = podsOf(week).findLast(({ name }) => !name.includes('worker'))?.containers ?? [];
  const changes = patches.get(week.name) ?? [];
  expect(current.map(({ name }) => name)).toEqual(expect.arrayContaining(changes.map(({ name }) => name)));
  for (const { name, request = 0, limit = 0 } of current) {
    const { requests, limits } = changes.find((one) => one.name === name)?.resources ?? {};
    const [newRequest, newLimit] = [bytesOf(requests) ?? request, bytesOf(limits) ?? limit];
    const need = name === 'proxy' ? week.proxyNeed : isKilled(week) ? killingLimit(week) : week.need;
    expect(newLimit).toBeGreaterThan(mi(need));
    expect(newLimit).toBeGreaterThanOrEqual(newRequest);
    if (isKilled(week)) expect(Math.min(newRequest - request, newLimit - limit)).toBeGreaterThanOrEqual(0);
  }
});

test.each(partlySeen)('$habit: nothing is lowered without evidence', ({ name, need, reason }) => {
  const row = review.workloads.find(({ workload }) => workload === name);
  if (reason === undefined) {
    expect(row?.recommendedRequestBytes).toBeGreaterThan(mi(need));
    expect(row?.recommendedRequestBytes).toBeLessThan(mi(2 * need));
    return;
  }
  expect(row).toMatchObject({
    recommendedRequestBytes: null,
    noRecommendation: expect.stringMatching(reason),
  });
  expect(patches.has(name)).toBe(false);
});

test('a DaemonSet that would outgrow its node gets no advice, and a role no patch', () => {
  expect(tooLarge.map((week) => rowOf(week)?.noRecommendation)).toEqual(
    tooLarge.map(() => expect.stringContaining('does not fit')),
  );
  const withheld = weeks.filter(({ kind }) => kind === 'DaemonSet' || kind === 'RayCluster');
  expect(withheld.filter(({ name }) => patches.has(name))).toEqual([]);
  expect(patches.size).toBeGreaterThan(weeks.length / 2);
});

test('the snapshot behind metrics, API and page has the same requests, even with a longer window', async () => {
  const { snapshot } = JSON.parse(
    await reviewOutput(cluster, prometheus.url, ['--window.duration=14d'], 'snapshot'),
  );
  const stored = snapshot.workloads.map(
    (one: { workload: { name: string }; recommendedRequestBytes?: number }) => [
      one.workload.name,
      one.recommendedRequestBytes ?? null,
    ],
  );
  expect(Object.fromEntries(stored)).toEqual(
    Object.fromEntries(
      review.workloads
        .filter(({ replicas }) => replicas > 0)
        .map((one) => [one.workload, one.recommendedRequestBytes]),
    ),
  );
});
