import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs, columns: 300 });
const terminal = startSession({ nowMs, columns: 200, isTerminal: true, environment: { NO_COLOR: '1' } });
const ago = (minutes: number): number => nowMs - minutes * minuteMs;

/** Has this usage now, in MiB, after it grew by so much a minute. */
const growing = (now: number, perMinute: number) => (timeMs: number) =>
  mi(Math.max(300, now - (perMinute * (nowMs - timeMs)) / minuteMs));

const podOf = (name: string, rest: Omit<PodSpec, 'namespace' | 'name' | 'node'>): PodSpec => ({
  ...{ namespace: 'shop', name, node: 'n1', anonymousShare: 1 },
  owner: { kind: 'StatefulSet', name: name.replace(/-\d$/, '') },
  ...rest,
});

const killedAt = (...minutes: number[]) =>
  minutes.map((one) => ({ atMs: ago(one), reason: 'OOMKilled' as const }));

/** A pod that was deployed 25 minutes ago, and the one before it. */
const deployed = (name: string, earlier: PodSpec['containers'][number]): PodSpec[] => [
  podOf(`${name}-0`, { deletedMs: ago(25), containers: [{ limit: mi(1024), ...earlier }] }),
  podOf(`${name}-1`, { createdMs: ago(25), containers: [{ limit: mi(1024), usage: growing(780, 19) }] }),
];

const limitOfPod = { memoryBytes: mi(2048), cpuCores: 1 };
const cluster = clusterOf({
  nowMs,
  nodes: [{ name: 'n1' }],
  pods: [
    podOf('resized-0', { containers: [{ limit: mi(2048), usage: growing(985, 4) }] }),
    podOf('shared-0', {
      podLevel: { requests: limitOfPod, limits: limitOfPod },
      containers: [{ usage: growing(1850, 6) }, { name: 'uploader', usage: mi(120) }],
    }),
    podOf('unseen-0', {
      podLevel: { requests: limitOfPod, limits: limitOfPod },
      containers: [{ usage: mi(100) }],
    }),
    ...deployed('warming', { usage: mi(820) }),
    ...deployed('beyond', { usage: mi(700) }),
    ...deployed('relapsing', { usage: mi(820), restarts: killedAt(100) }),
    podOf('starting-0', {
      containers: [
        { name: 'copy', role: 'init', request: mi(64), limit: mi(128), restarts: killedAt(15, 10) },
        { request: mi(384), limit: mi(1024), usage: mi(300) },
      ],
    }),
    podOf('meshed-0', {
      containers: [
        { request: mi(512), limit: mi(1024), usage: mi(480) },
        { name: 'proxy', request: mi(128), limit: mi(256), usage: mi(205), restarts: killedAt(90, 20) },
      ],
    }),
  ],
});

/** The resize is pending, and the limit of one pod's cgroup is not stored. */
function asStored(series: WrittenSeries): WrittenSeries[] {
  const { __name__: metric, pod } = series.labels;
  if (metric !== 'container_spec_memory_limit_bytes') return [series];
  if (pod === 'unseen-0') return [];
  return [pod === 'resized-0' ? { ...series, values: series.values.map(() => mi(1024)) } : series];
}

let prometheus: TestPrometheus;
let dangers: DangerList['dangers'];
const run = async (...words: string[]) =>
  (await session.run(...words, `--prometheus.url=${prometheus.url}`, '--window.duration=3h')).stdout;
const dangerOf = (name: string) => dangers.find(({ workload }) => workload?.name === name);

beforeAll(async () => {
  const period = { startMs: nowMs - 3 * hourMs, endMs: nowMs, usageStepMs: minuteMs, recentMs: 3 * hourMs };
  prometheus = await startPrometheusWith([...seriesOf(cluster, period)].flatMap(asStored));
  ({ dangers } = JSON.parse(await run('-o', 'json')));
});
afterAll(() => prometheus?.stop());
afterAll(session.end);
afterAll(terminal.end);

it('measures against the old limit while a resize is pending, and advises making room', async () => {
  expect(dangerOf('resized')).toMatchObject({ when: 'soon', left: mi(39) });
  expect(dangerOf('resized')?.cause.sentence).toContain('The resize to 2 GiB is not applied yet.');
  expect(dangerOf('resized')?.step?.command).toBe('kubectl describe node n1');
});

it('measures all containers against a pod-level limit', () => {
  expect(dangerOf('shared')).toMatchObject({
    when: 'soon',
    cause: { sentence: expect.stringMatching(/^The pod/) },
  });
  expect((dangerOf('shared')?.left ?? 0) / mi(1)).toBeCloseTo(78, 0);
});

it('does not call a pod safe whose limit is suspected but unknown', async () => {
  expect(JSON.parse(await run('pod', 'shop/unseen-0', '-o', 'json')).verdict.word).toBe('UNKNOWN');
});

it.each([
  ['below the level of the pod before', 'warming', undefined],
  ['above that level', 'beyond', 'soon'],
  ['below the level of a pod that was killed', 'relapsing', 'soon'],
])('judges growth %s', (_, name, when) => {
  expect(dangerOf(name)?.when).toBe(when);
});

it('raises only the container that was killed, by the same amount in every answer', async () => {
  const [review] = JSON.parse(await run('review', 'meshed', '--raise-limits', '-o', 'json')).workloads;
  expect(review.recommendedRequestBytes).toBe(mi(1024));
  expect(review.containers).toMatchObject([
    { name: 'app', recommendedRequestBytes: mi(512) },
    { name: 'proxy', recommendedRequestBytes: mi(512), recommendedLimitBytes: mi(512) },
  ]);
  expect(dangerOf('meshed')?.cause).toMatchObject({
    type: 'limit',
    sentence: expect.stringContaining('proxy'),
  });
  expect(await run('evictions', 'shop/meshed')).toContain('Raise the limit of proxy to 512Mi.');
  expect(await run('pod', 'shop/meshed-0')).toContain(
    '-c proxy --requests=memory=512Mi --limits=memory=512Mi',
  );
});

it.each([
  [
    'meshed',
    'Change 1 of 1 workload (workload meshed).',
    /2 OOM kills: proxy needs 512Mi, with --raise-limits$/m,
  ],
  ['starting', 'needs more than a patch.', /2 OOM kills: copy needs 256Mi, by hand$/m],
])('keeps the kills of %s open in the review, with the amount to set', async (name, headline, row) => {
  const { stdout } = await terminal.run(
    'review',
    name,
    `--prometheus.url=${prometheus.url}`,
    '--window.duration=3h',
  );
  expect(stdout).toContain(headline);
  expect(stdout).toMatch(row);
});
