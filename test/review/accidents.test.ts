/** Each story is a week in which one workload has an accident, or a real need that resembles one. Amounts are in MiB. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../demo/cluster/pod.ts';
import { gi, hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import { startSession } from '../cli/session.ts';
import { clusterOf } from '../support/cluster.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { type ReviewJson, runReview } from '../support/review.ts';

const nowMs = fixedMoment();
const ago = (hours: number) => nowMs - hours * hourMs;

/** The container uses `peak` for half an hour before each time in `peakHours`. */
function app({
  name = 'app',
  request = 1024,
  limit = 0,
  usual = 400,
  peak = 0,
  peakHours = [] as number[],
  isKilled = false,
}): ContainerSpec {
  const isAtPeak = (timeMs: number) =>
    peakHours.some((hours) => timeMs >= ago(hours + 0.5) && timeMs < ago(hours));
  return {
    name,
    request: mi(request),
    limit: mi(limit) || undefined,
    usage: (timeMs) => mi(isAtPeak(timeMs) ? peak : usual),
    restarts: isKilled ? peakHours.map((hours) => ({ atMs: ago(hours), reason: 'OOMKilled' })) : [],
  };
}

type StoryPod = Pick<PodSpec, 'containers'> & Partial<PodSpec> & { release?: number };

const onePod = (...containers: ContainerSpec[]): StoryPod[] => [{ containers }];

/** Each pod grows from 500 to `peak`, and is then replaced. */
function growingPods({
  lifeHours,
  peak,
  rollsOut,
}: {
  lifeHours: number;
  peak: number;
  rollsOut: boolean;
}): StoryPod[] {
  return Array.from({ length: 192 / lifeHours + 1 }, (_, index) => {
    const createdMs = ago(9 + index * lifeHours);
    const endMs = createdMs + lifeHours * hourMs;
    const usage = (timeMs: number) =>
      mi(Math.round(500 + ((peak - 500) * (timeMs - createdMs)) / (endMs - createdMs)));
    const ending: Partial<PodSpec> = rollsOut
      ? { deletedMs: endMs }
      : { end: { atMs: endMs, phase: 'Failed', reason: 'Evicted' } };
    return {
      containers: [{ request: gi(1), usage }],
      createdMs,
      release: rollsOut ? index : 0,
      ...(index > 0 && ending),
    };
  });
}

const stories = [
  {
    name: 'bad-release',
    pods: [
      { release: 0, containers: [app({})], deletedMs: ago(72) },
      { release: 1, containers: [app({ usual: 5000 })], createdMs: ago(72), deletedMs: ago(69) },
      { release: 2, containers: [app({})], createdMs: ago(69) },
    ],
    wantStatus: 'needs_decision',
  },
  {
    name: 'agent-buffers-once',
    kind: 'DaemonSet',
    pods: onePod(app({ request: 160, usual: 90, peak: 4096, peakHours: [96] })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'killed-at-generous-limit',
    pods: onePod(app({ limit: 6144, peak: 6140, peakHours: [72], isKilled: true })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'killed-between-samples',
    pods: onePod(app({ limit: 6144, peak: 400, peakHours: [72], isKilled: true })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'sidecar-buffers-in-outage',
    pods: onePod(
      app({ request: 512 }),
      app({
        name: 'logs',
        request: 128,
        limit: 1024,
        usual: 80,
        peak: 1020,
        peakHours: [98, 97],
        isKilled: true,
      }),
    ),
    wantStatus: 'needs_decision',
  },
  {
    name: 'runaway-on-two-days',
    pods: onePod(app({ peak: 12_000, peakHours: [120, 48] })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'low-request-and-runaway',
    pods: onePod(app({ request: 256, usual: 600, peak: 6144, peakHours: [72] })),
    wantStatus: 'needs_decision',
    wantPatched: 688,
  },
  {
    name: 'low-request-and-runaway-sidecar',
    pods: onePod(
      app({ request: 256, usual: 600 }),
      app({ name: 'logs', request: 128, usual: 80, peak: 6144, peakHours: [72] }),
    ),
    wantStatus: 'needs_decision',
    wantPatched: 806,
  },
  {
    name: 'evicted-leak',
    pods: growingPods({ lifeHours: 48, peak: 11_000, rollsOut: false }),
    wantStatus: 'needs_decision',
  },
  {
    name: 'heap-fills-after-rollouts',
    pods: growingPods({ lifeHours: 24, peak: 3072, rollsOut: true }),
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'refilling-cache',
    pods: growingPods({ lifeHours: 24, peak: 3072, rollsOut: false }),
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'crash-loop',
    pods: onePod(
      app({ request: 512, limit: 1024, peak: 1020, peakHours: [3.2, 2.2, 1.2, 0.2], isKilled: true }),
    ),
    wantStatus: 'needs_decision',
    wantPatched: 1024,
    wantKillFix: 1792,
  },
  {
    name: 'new-level-after-a-spike',
    pods: [
      { release: 0, containers: [app({})], deletedMs: ago(10) },
      { release: 1, containers: [app({ usual: 1800, peak: 6000, peakHours: [9] })], createdMs: ago(10) },
    ],
    wantStatus: 'needs_decision',
    wantPatched: 2240,
  },
  {
    name: 'need-every-night',
    pods: onePod(app({ peak: 3072, peakHours: [153, 129, 105, 81, 57, 33, 9] })),
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'need-twice-a-week',
    pods: onePod(app({ peak: 3072, peakHours: [120, 48] })),
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'need-since-this-morning',
    pods: [
      { release: 0, containers: [app({})], deletedMs: ago(8) },
      { release: 1, containers: [app({ usual: 3072 })], createdMs: ago(8) },
    ],
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'need-near-its-limit',
    pods: onePod(app({ request: 512, limit: 1024, usual: 560, peak: 1020, peakHours: [72], isKilled: true })),
    wantStatus: 'needs_decision',
    wantPatched: 1024,
    wantKillFix: 1792,
  },
];

const cluster = clusterOf({
  nowMs,
  priorityClasses: { standard: 1 },
  nodes: [0, 1, 2, 3, 4].map((index) => ({ name: `node-${index}`, capacityBytes: gi(20) })),
  pods: stories.flatMap(({ name, kind = 'Deployment', pods }, place) =>
    pods.map(({ release = 0, ...pod }: StoryPod, index) => {
      const owner =
        kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-6f7c${release}` } : { kind, name };
      return {
        ...pod,
        namespace: 'apps',
        name: `${owner.name}-bcdf${index}`,
        node: `node-${place % 5}`,
        owner,
        workload: { kind, name },
      };
    }),
  ),
});

function* storySeries() {
  for (const series of seriesOf(cluster, { startMs: ago(170), endMs: nowMs, usageStepMs: 4 * minuteMs }))
    if (!/^container_memory_(?!working_set)/.test(series.labels.__name__ ?? '')) yield series;
}

let prometheus: TestPrometheus;
let review: ReviewJson;
const session = startSession({ nowMs });
beforeAll(async () => {
  prometheus = await startPrometheusWith(storySeries());
  review = await runReview(cluster, prometheus.url);
});
afterAll(() => {
  session.end();
  return prometheus.stop();
});

const rowOf = (name: string, { workloads } = review) => workloads.find(({ workload }) => workload === name);

test.each(stories)('$name is $wantStatus', ({ name, wantStatus, wantPatched, wantKillFix }) => {
  expect(rowOf(name)).toMatchObject({
    status: wantStatus,
    plannedRequestBytes: wantPatched ? mi(wantPatched) : null,
    killFixRequestBytes: wantKillFix ? mi(wantKillFix) : null,
  });
});

test('a rare peak and its kill are still reported as measured', () => {
  expect(rowOf('killed-at-generous-limit')).toMatchObject({
    oomKills: 1,
    recommendedRequestBytes: mi(1024),
    containers: [{ peakBytes: mi(6140), recommendedRequestBytes: mi(1024) }],
    findings: [{ id: 'oom_killed' }, { id: 'one_spike' }],
  });
});

test('a floor that covers the peak is the decision', async () => {
  const exception = JSON.stringify({ workload: 'apps/bad-release', floor: '6Gi', reason: 'weekly import' });
  const { stdout } = await session.run(
    'review',
    '-o',
    'json',
    `--review.exception=${exception}`,
    `--prometheus.url=${prometheus.url}`,
  );
  expect(rowOf('bad-release', JSON.parse(stdout))).toMatchObject({
    status: 'ready',
    plannedRequestBytes: gi(6),
  });
});

test('a snapshot keeps the amounts and the rare peak', async () => {
  const { stdout: snapshot } = await session.run('snapshot', '-', `--prometheus.url=${prometheus.url}`);
  const { stdout } = await session.run(
    'review',
    '-o',
    'json',
    '--snapshot',
    session.file('week.json', snapshot),
  );
  const stored = JSON.parse(stdout);
  for (const { name } of stories)
    expect(rowOf(name, stored)?.recommendedRequestBytes, name).toBe(rowOf(name)?.recommendedRequestBytes);
  expect(rowOf('runaway-on-two-days', stored)?.findings).toEqual(rowOf('runaway-on-two-days')?.findings);
});
