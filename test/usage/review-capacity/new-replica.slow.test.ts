/** Each generated week is run twice: as it is, and with one more replica that started in the last hour. Amounts are in MiB. */
// cspell:ignore bcdf bcdfghjklmnpqrstvwxz
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, runReview } from '../../support/review.ts';

const nowMs = fixedMoment();
const ago = (hours: number) => nowMs - hours * hourMs;

const drawn = await fc.sample(
  fc.record({
    request: fc.constantFrom(512, 1024, 8192),
    usual: fc.constantFrom(400, 900, 5200),
    hasLimit: fc.boolean(),
    replicas: fc.constantFrom(1, 2, 2, 3, 5),
    /** The usage of the other replicas, as a share of the first one's. */
    othersShare: fc.constantFrom(1, 1, 0.4),
    rolloutHoursAgo: fc.constantFrom(undefined, 10, 60),
    peakHoursAgo: fc.constantFrom([], [], [48], [5], [120, 48], [153, 129, 105, 81, 57, 33, 9]),
    peakFactor: fc.constantFrom(1.7, 4, 8),
    doAllPeak: fc.boolean(),
    newMinutes: fc.integer({ min: 6, max: 59 }),
    newShare: fc.constantFrom(0.1, 0.2, 0.4, 1),
  }),
  { numRuns: Number(process.env.EVICTRANK_FUZZ_RUNS ?? 18) },
);
type Week = (typeof drawn)[number];

/** Few random weeks are decided by the peaks of their pods, so two of three are made so. */
const kinds: readonly Partial<Week>[] = [
  {},
  { usual: 5200, request: 1024, hasLimit: false, peakHoursAgo: [] },
  { usual: 900, request: 1024, replicas: 2, doAllPeak: true, peakFactor: 4, peakHoursAgo: [48] },
];
const weeks = drawn.map((week, index): Week => ({ ...week, ...kinds[index % kinds.length] }));

function podsOf(week: Week, name: string, hasNewReplica: boolean): PodSpec[] {
  const { request, usual, hasLimit, replicas, rolloutHoursAgo, peakHoursAgo } = week;
  const podOf = (index: number, release: number, usage: (timeMs: number) => number): PodSpec => {
    const owner = { kind: 'ReplicaSet', name: `${name}-6f7c${release}` };
    return {
      namespace: 'apps',
      name: `${owner.name}-bcdf${'bcdfghjklmnpqrstvwxz'[index]}`,
      node: name,
      owner,
      workload: { kind: 'Deployment', name },
      containers: [
        {
          request: mi(request),
          limit: hasLimit ? gi(64) : undefined,
          usage: (timeMs) => mi(Math.round(usage(timeMs))),
        },
      ],
    };
  };
  const isAtPeak = (timeMs: number) =>
    peakHoursAgo.some((hours) => timeMs >= ago(hours + 0.5) && timeMs < ago(hours));
  const pods = Array.from({ length: replicas }).flatMap((_, index) => {
    const usage = (timeMs: number) =>
      (index === 0 || week.doAllPeak) && isAtPeak(timeMs)
        ? usual * week.peakFactor
        : usual * (index === 0 ? 1 : week.othersShare);
    if (rolloutHoursAgo === undefined) return podOf(index, 1, usage);
    return [
      { ...podOf(index, 0, usage), deletedMs: ago(rolloutHoursAgo) },
      { ...podOf(index, 1, usage), createdMs: ago(rolloutHoursAgo) },
    ];
  });
  const started = {
    ...podOf(replicas, 1, () => usual * week.newShare),
    createdMs: ago(week.newMinutes / 60),
  };
  return hasNewReplica ? [...pods, started] : pods;
}

const workloads = weeks.flatMap((week, index) => [
  { week, name: `before${index}`, hasNewReplica: false },
  { week, name: `after${index}`, hasNewReplica: true },
]);
const cluster = clusterOf({
  nowMs,
  priorityClasses: { standard: 1 },
  nodes: workloads.map(({ name }) => ({ name, capacityBytes: gi(512) })),
  pods: workloads.flatMap(({ week, name, hasNewReplica }) => podsOf(week, name, hasNewReplica)),
});

function* weekSeries() {
  for (const series of seriesOf(cluster, { startMs: ago(170), endMs: nowMs, usageStepMs: 4 * minuteMs }))
    if (!/^container_memory_(?!working_set)/.test(series.labels.__name__ ?? '')) yield series;
}

let prometheus: TestPrometheus;
let review: ReviewJson;
beforeAll(async () => {
  prometheus = await startPrometheusWith(weekSeries());
  review = await runReview(cluster, prometheus.url);
});
afterAll(() => prometheus.stop());

function adviceFor(name: string) {
  const row = review.workloads.find(({ workload }) => workload === name);
  if (row === undefined) throw new Error(`the review lacks ${name}`);
  const { replicas, status, recommendedRequestBytes, plannedRequestBytes } = row;
  return { replicas, status, recommendedRequestBytes, plannedRequestBytes };
}

test('a replica that started in the last hour changes no amount per pod, and raises or ends no question', () => {
  for (const [index, week] of weeks.entries())
    expect
      .soft(adviceFor(`after${index}`), JSON.stringify(week))
      .toEqual({ ...adviceFor(`before${index}`), replicas: week.replicas + 1 });
});

test('the weeks have both patches and questions', () => {
  const statuses = weeks.map((_week, index) => adviceFor(`before${index}`).status);
  expect(statuses).toEqual(expect.arrayContaining(['ready', 'needs_decision']));
});
