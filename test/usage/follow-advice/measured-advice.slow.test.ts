/** Each workload has three days that could lead to a wrong first step. Amounts are in MiB. */
// cspell:ignore bcdfg hjklm
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { withAlertState } from '../../../src/explain/dangers/alert-state.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { service } from '../../rank/ledger/world.ts';
import { scrapesOf } from '../../show/alerts/timeline.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = Date.parse('2026-06-17T10:30:00Z');
const ago = (hours: number) => nowMs - hours * hourMs;

function podOf(
  name: string,
  release: number,
  spec: Partial<PodSpec>,
  ...containers: ContainerSpec[]
): PodSpec {
  const owner = { kind: 'ReplicaSet', name: `${name}-6f7c${release}` };
  const workload = { kind: 'Deployment', name };
  return {
    namespace: 'apps',
    name: `${owner.name}-bcdfg`,
    node: 'calm',
    owner,
    workload,
    containers,
    ...spec,
  };
}

/** The container grows from 40 to its limit until each kill. */
function killed(limit: number, periodHours: number, ...killHours: number[]): ContainerSpec {
  const periodMs = periodHours * hourMs;
  const startMs = ago((killHours[0] ?? 0) + periodHours);
  return {
    request: mi(200),
    limit: mi(limit),
    usage: (timeMs) =>
      mi(Math.round(40 + ((limit - 41) * (Math.max(0, timeMs - startMs) % periodMs)) / periodMs)),
    restarts: killHours.map((hours) => ({ atMs: ago(hours), reason: 'OOMKilled' })),
  };
}

const calm: ContainerSpec = { request: mi(200), limit: mi(512), usage: mi(190) };
const crashing = killed(512, 1, 4.1, 3.1, 2.1, 1.1, 0.1);
const released = (name: string, before: ContainerSpec, after = crashing, createdMs = ago(100)): PodSpec[] => [
  podOf(name, 1, { createdMs, deletedMs: ago(5.1) }, before),
  podOf(name, 2, { createdMs: ago(5.1) }, after),
];

/** The importer rises for 40 minutes each night. In the last night, it fills its node. */
function importerUsage(timeMs: number): number {
  const leftMs = (ago(8) - timeMs) % (24 * hourMs);
  const top = timeMs > ago(9) ? 3400 : 2600;
  return mi(Math.round(400 + (top - 400) * Math.min(1, Math.max(0, 1.2 - leftMs / (40 * minuteMs)))));
}

const cluster = clusterOf({
  nowMs,
  nodes: [
    { name: 'calm', capacityBytes: gi(32) },
    { name: 'ip-10-0-1-5.ec2.internal', capacityBytes: gi(8), allocatableBytes: gi(7) },
  ],
  pods: [
    ...released('renderer', calm),
    ...released('young', calm, crashing, ago(20)),
    ...released('always-killed', { ...calm, restarts: [{ atMs: ago(15), reason: 'OOMKilled' }] }),
    ...released('killed-twice', calm, killed(512, 2, 3.1, 1.1)),
    podOf('reloader', 1, {}, killed(600, 30, 80, 50, 20)),
    podOf(
      'gateway',
      1,
      {},
      { request: mi(256), limit: gi(1), usage: mi(400) },
      { name: 'istio-proxy', request: mi(128), limit: gi(1), usage: mi(420) },
    ),
    podOf('web', 1, { node: 'ip-10-0-1-5.ec2.internal' }, { request: gi(4), usage: mi(3800) }),
    podOf(
      'importer',
      1,
      { node: 'ip-10-0-1-5.ec2.internal', end: { atMs: ago(8), phase: 'Failed', reason: 'Evicted' } },
      { request: gi(2), usage: importerUsage },
    ),
    podOf(
      'importer',
      1,
      { name: 'importer-6f7c1-hjklm', createdMs: ago(8) },
      { request: gi(2), usage: mi(400) },
    ),
  ],
});

let prometheus: TestPrometheus;
const session = startSession({ nowMs, isTerminal: true, columns: 100, environment: { NO_COLOR: '1' } });
beforeAll(async () => {
  const period = { startMs: ago(80), endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, period));
});
afterAll(() => {
  session.end();
  return prometheus.stop();
});

async function screen(...args: string[]): Promise<string> {
  const { stdout } = await session.run(...args, `--prometheus.url=${prometheus.url}`);
  if (process.env.SHOW && !args.includes('html')) console.log(stdout);
  return stdout.replace(/\s+/g, ' ').trim();
}

describe('kills since the last rollout', () => {
  const began =
    /The OOM kills since its last rollout \(2026-06-17 05:00–06:00 UTC\) began at 2026-06-17 06:2\d UTC\. In the day or more before that rollout, it had no kill, and peaked at 190 ?MiB?\./;

  test.each([
    { view: 'the workload', args: ['apps/renderer'] },
    { view: 'its pod', args: ['apps/renderer-6f7c2-bcdfg'] },
    { view: 'evictions', args: ['evictions', 'apps/renderer'] },
    { view: 'the report', args: ['review', '-n', 'apps', 'renderer', '-o', 'html'] },
  ])('are dated before any new amount by $view', async ({ args }) => {
    const shown = (await screen(...args)).replace(/.*Change first/, '');
    expect(shown).toContain('1024Mi');
    expect(shown.slice(0, shown.indexOf('1024Mi'))).toMatch(began);
    expect(shown).not.toMatch(/rollout undo|about \d+ a day/);
  });

  test('are dated in the label that the alert prints', async () => {
    const snapshot = await (await service(prometheus.url, nowMs)).at(nowMs);
    const kills = ['renderer', 'young'].map(
      (name): PodEnd => ({
        ...{
          cluster: undefined,
          namespace: 'apps',
          name: `${name}-6f7c2-bcdfg`,
          uid: undefined,
          node: 'calm',
        },
        ...{
          afterMs: ago(0.12),
          beforeMs: ago(0.1),
          isScraped: true,
          cause: 'oom_killed',
          evidence: 'status',
        },
        workload: { kind: 'Deployment', name },
        container: 'app',
        kill: { limitBytes: mi(512) },
      }),
    );
    const [metrics = ''] = scrapesOf([withAlertState(snapshot, { kills })]);
    const fixOf = (name: string) =>
      new RegExp(`^evictrank_workload_recent_oom_kills.*workload="${name}".*fix="(.*)"`, 'm').exec(
        metrics,
      )?.[1];
    expect(fixOf('renderer')).toMatch(new RegExp(`^${began.source} .*1024Mi`));
    expect(fixOf('young')).not.toContain('rollout');
  });

  test.each(['young', 'always-killed', 'killed-twice'])('are not claimed for %s', async (name) => {
    const shown = await screen(`apps/${name}`);
    expect(shown).toContain('OOM-killed');
    expect(shown).not.toContain('last rollout');
  });
});

test('the step for growth on a calm node is to ask its owner', async () => {
  const shown = await screen('apps/reloader', '--verbose');
  expect(shown).toContain('Is its growth a leak? Yes Keep 200Mi until a release ends it.');
  expect(shown).toContain('No Request 1280Mi, which adds 1.1Gi, and give its cache or data a bound.');
  expect(shown).not.toMatch(/kubectl (set resources|patch)/);
});

test("a workload's screen names the raise of its injected sidecar, with all annotations of Istio", async () => {
  const patch = await screen('review', '-n', 'apps', 'gateway', '--patch');
  const [own = 0, sidecar = 0] = [/memory: (\d+)Mi/, /istio-proxy: (\d+)Mi/].map((amount) =>
    Number(amount.exec(patch)?.[1]),
  );
  const shown = await screen('apps/gateway');
  expect(shown).toContain(`Also raise istio-proxy to ${sidecar}Mi, for a total of ${own + sidecar}Mi.`);
  for (const text of [patch, shown])
    expect(text).toContain('sidecar.istio.io/proxyMemory, proxyMemoryLimit, proxyCPU and proxyCPULimit');
});

test('after an eviction during a nightly need, both screens advise a request', async () => {
  expect(await screen('apps/importer')).toContain('Raise the request');
  const past = await screen('evictions', 'apps/importer');
  expect(past).toContain('prevent A memory request of');
  expect(past).not.toContain('Find out why');
});

test.each([[['ip-10-0-1-5']], [['node', 'ip-10-0-1-5']]])(
  '%j finds a node by its host name',
  async (args) => {
    expect(await screen(...args)).toContain('FINE: ip-10-0-1-5.ec2.internal');
  },
);
