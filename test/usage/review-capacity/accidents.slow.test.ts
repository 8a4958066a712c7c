/** Each story is a week in which one workload has an accident, or a real need that resembles one. Amounts are in MiB. */
// cspell:ignore bcdf bcdfghjklmnpqrstvwxz
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, runReview } from '../../support/review.ts';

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

const evictedAt = (hours: number): Partial<PodSpec> => ({
  end: { atMs: ago(hours), phase: 'Failed', reason: 'Evicted' },
});

/** A pod without a limit that leaks 10,500 MiB in two days. */
function leakingPod(fromHours: number, rest: Partial<StoryPod> = {}): StoryPod {
  const usage = (timeMs: number) =>
    mi(Math.round(500 + (10_500 * (timeMs - ago(fromHours))) / (48 * hourMs)));
  return { containers: [{ request: gi(1), usage }], createdMs: ago(fromHours), ...rest };
}

/** The first of the replicas has the peaks. */
function replicas(count: number, first: NonNullable<Parameters<typeof app>[0]>): StoryPod[] {
  return Array.from({ length: count }, (_, index) => ({
    containers: [app(index === 0 ? first : { ...first, peakHours: [] })],
  }));
}

const stories = [
  {
    name: 'kills-since-this-morning',
    pods: onePod(
      app({ limit: 2048, usual: 700, peak: 2000, peakHours: [11.5, 9, 6.5, 4, 1.5], isKilled: true }),
    ),
    wantStatus: 'needs_decision',
    wantPatched: 2048,
    wantKillFix: 2944,
  },
  {
    name: 'every-start-peaks',
    pods: [0, 1].flatMap(() => [
      { release: 0, containers: [app({ usual: 800 })], deletedMs: ago(72.5) },
      { release: 1, containers: [app({ usual: 800, peak: 3000, peakHours: [72] })], createdMs: ago(72.5) },
    ]),
    wantStatus: 'ready',
    wantPatched: 3520,
  },
  {
    name: 'query-kills-both-replicas',
    pods: [0, 1].flatMap(() => onePod(app({ limit: 6144, peak: 6140, peakHours: [48], isKilled: true }))),
    wantStatus: 'needs_decision',
  },
  {
    name: 'one-of-five-spikes',
    pods: replicas(5, { request: 512, limit: 2048, usual: 410, peak: 1150, peakHours: [48] }),
    wantStatus: 'needs_decision',
  },
  {
    name: 'one-of-five-less-than-doubles',
    pods: replicas(5, { request: 512, usual: 410, peak: 700, peakHours: [48] }),
    wantStatus: 'needs_decision',
  },
  {
    name: 'one-of-five-outlives-the-peak',
    pods: [
      ...onePod(app({ request: 512, usual: 410, peak: 1150, peakHours: [120, 48] })),
      ...replicas(4, { request: 512, usual: 410 }).map((pod) => ({ ...pod, createdMs: ago(24) })),
    ],
    wantStatus: 'ready',
    wantPatched: 1536,
  },
  {
    name: 'one-of-five-spikes-twice',
    pods: replicas(5, { request: 256, usual: 200, peak: 2500, peakHours: [120, 48] }),
    wantStatus: 'needs_decision',
  },
  {
    name: 'one-of-five-is-killed',
    pods: replicas(5, { request: 256, limit: 512, usual: 89, peak: 510, peakHours: [48], isKilled: true }),
    wantStatus: 'needs_decision',
  },
  {
    name: 'leak-and-rollouts',
    pods: [
      leakingPod(172, evictedAt(124)),
      leakingPod(124, { release: 1, deletedMs: ago(120) }),
      leakingPod(120, { release: 2, deletedMs: ago(117) }),
      leakingPod(117, { release: 3, ...evictedAt(69) }),
      leakingPod(69, { release: 3, ...evictedAt(21) }),
      leakingPod(21, { release: 3 }),
    ],
    wantStatus: 'needs_decision',
  },
  {
    name: 'replicas-leak-in-turn',
    pods: Array.from({ length: 17 }, (_, index) =>
      leakingPod(5 + 12 * index, index < 3 ? {} : evictedAt(12 * index - 31)),
    ),
    wantStatus: 'needs_decision',
  },
  {
    name: 'runaway-takes-a-day',
    pods: [
      {
        containers: [
          {
            request: gi(1),
            usage: (timeMs: number) =>
              mi(600 + Math.round(Math.max(0, (10_000 * (timeMs - ago(36))) / (24 * hourMs)))),
          },
        ],
        ...evictedAt(12),
      },
      { containers: [app({ usual: 600 })], createdMs: ago(12) },
    ],
    wantStatus: 'needs_decision',
  },
  {
    name: 'grows-on-its-first-day',
    pods: [
      { containers: [app({ peak: 6600, peakHours: [0.6] })], createdMs: ago(5), ...evictedAt(0.6) },
      { containers: [app({})], createdMs: ago(0.6) },
    ],
    wantStatus: 'needs_decision',
  },
  {
    name: 'fills-its-node-daily',
    pods: onePod(app({ peak: 19_500, peakHours: [153, 129, 105, 81, 57, 33, 9] })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'large-but-steady',
    pods: onePod(app({ usual: 6000 })),
    wantStatus: 'needs_decision',
  },
  {
    name: 'steady-while-a-pod-starts',
    pods: [...onePod(app({ usual: 6000 })), { containers: [app({ usual: 0.25 })], createdMs: ago(0.5) }],
    wantStatus: 'needs_decision',
  },
  {
    name: 'primary-with-small-standbys',
    pods: [6000, 2600, 2600].flatMap((usual) => onePod(app({ usual }))),
    wantStatus: 'needs_decision',
  },
  {
    name: 'steady-while-a-replica-loads',
    pods: [...replicas(2, { usual: 6000 }), { containers: [app({ usual: 900 })], createdMs: ago(0.1) }],
    wantStatus: 'needs_decision',
  },
  {
    name: 'large-with-killed-sidecar',
    pods: onePod(
      app({ peak: 6000, peakHours: [120, 72, 24] }),
      app({
        name: 'logs',
        request: 128,
        limit: 256,
        usual: 80,
        peak: 250,
        peakHours: [96, 48],
        isKilled: true,
      }),
    ),
    wantStatus: 'needs_decision',
  },
  {
    name: 'large-below-a-limit',
    pods: onePod(
      app({ limit: 8192, peak: 6000, peakHours: [120, 72, 24] }),
      app({ name: 'logs', request: 128, usual: 80 }),
    ),
    wantStatus: 'ready',
    wantPatched: 6823,
  },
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
    name: 'cache-on-replaced-nodes',
    pods: growingPods({ lifeHours: 24, peak: 3072, rollsOut: false }),
    wantStatus: 'ready',
    wantPatched: 3584,
  },
  {
    name: 'cache-refills',
    pods: onePod({
      ...app({ limit: 4096 }),
      usage: (timeMs) => mi(timeMs < ago(50) ? 3000 : Math.round(400 + (44 * (timeMs - ago(50))) / hourMs)),
    }),
    wantStatus: 'ready',
    wantPatched: 3328,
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
  nodes: stories.map((_story, index) => ({ name: `node-${index}`, capacityBytes: gi(20) })),
  pods: stories.flatMap(({ name, kind = 'Deployment', pods }, place) =>
    pods.map(({ release = 0, ...pod }: StoryPod, index) => {
      const owner =
        kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-6f7c${release}` } : { kind, name };
      return {
        ...pod,
        namespace: 'apps',
        name: `${owner.name}-bcdf${'bcdfghjklmnpqrstvwxz'[index]}`,
        node: `node-${place}`,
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
const terminal = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
beforeAll(async () => {
  prometheus = await startPrometheusWith(storySeries());
  review = await runReview(cluster, prometheus.url);
});
afterAll(() => {
  session.end();
  terminal.end();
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

async function output(...args: string[]): Promise<string> {
  const { stdout } = await terminal.run(...args, `--prometheus.url=${prometheus.url}`);
  return stdout.replace(/\s+/g, ' ');
}

test('a large raise keeps its amount in JSON, and its findings ask the owner', () => {
  const question =
    'on most days, it peaks about as high. Does it need 10.7Gi per pod? If so, request 12032Mi, which adds 10.8 GiB. If not, keep 1024Mi, and set a limit against a leak or a runaway';
  const { recommendedRequestBytes, findings = [] } = rowOf('leak-and-rollouts') ?? {};
  expect(recommendedRequestBytes).toBe(mi(12_032));
  expect(findings[0]).toMatchObject({ id: 'under_requested', remedy: question });
});

test('the screen of a large raise asks its owner', async () => {
  const shown = await output('apps/leak-and-rollouts');
  expect(shown).toMatch(
    /^apps\/leak-and-rollouts: Does it need 10\.7Gi per pod\? It peaked at 10\.7Gi, and was evicted\. On most days, it peaks about as high\./,
  );
  expect(shown).toContain(
    `Run this to check the room, and to print the patch: kubectl evictrank review -n apps leak-and-rollouts --patch --include-large --prometheus.url=${prometheus.url} No Keep 1024Mi, and set a limit against a leak or a runaway. Only a limit keeps it from filling its node.`,
  );
});

test('a large raise does not hide the step for a killed sidecar', async () => {
  const shown = await output('apps/large-with-killed-sidecar');
  expect(shown).toContain(' --patch --include-large --raise-limits ');
  expect(shown).toContain(
    'Its container logs was OOM-killed, and needs a higher limit of 512Mi in either case.',
  );
});

test('the review lists large raises, and asks for no nodes', async () => {
  const shown = await output('review');
  expect(shown).toMatch(
    /apps\/replicas-leak-in-turn [^;]* It peaked at \S+ On most days, it peaks about as high\. Does it need \S+ per pod\? If so, request \d+Mi/,
  );
  expect(shown).not.toMatch(/add (a|\d+) node|larger nodes|Memory is short/);
});

test('only --include-large patches a large raise', async () => {
  const patch = (...flags: string[]) => output('review', 'leak-and-rollouts', '--patch', ...flags);
  expect(await patch()).toBe(
    '# Left out, because the raise needs a decision (see --include-large): apps/Deployment/leak-and-rollouts. ',
  );
  expect(await patch('--include-large')).toContain('memory: 12032Mi');
});

test('steady usage gets its large raise with --include-large', async () => {
  const url = `--prometheus.url=${prometheus.url}`;
  const included = JSON.parse((await session.run('review', '-o', 'json', '--include-large', url)).stdout);
  for (const name of [
    'large-but-steady',
    'steady-while-a-pod-starts',
    'primary-with-small-standbys',
    'steady-while-a-replica-loads',
  ])
    expect(rowOf(name, included), name).toMatchObject({ status: 'ready', plannedRequestBytes: mi(6656) });
});

test('a snapshot keeps the amounts, the rare peak and the large raise', async () => {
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
  for (const name of ['runaway-on-two-days', 'leak-and-rollouts'])
    expect(rowOf(name, stored)?.findings).toEqual(rowOf(name)?.findings);
});
