import { afterAll, beforeAll, expect, it } from 'vitest';
import { dayMs, hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import { loadConfig } from '../../src/base/config/options.ts';
import type { RangeQuery } from '../../src/base/prometheus/client.ts';
import { createPrometheusClient } from '../../src/base/prometheus/http-client.ts';
import { queryScope } from '../../src/rank/inputs/queries/scope.ts';
import type { DangerList } from '../../src/show/answers/incidents/dangers.ts';
import type { NodeList } from '../../src/show/answers/nodes/nodes.ts';
import { nodeDays } from '../../src/sources/extras/node-outlook.ts';
import { createLedgerReader } from '../../src/sources/ledger/reader.ts';
import { createPipeline } from '../../src/sources/pipeline.ts';
import { refreshOnce } from '../../src/sources/refresh-once.ts';
import { clusterFlags } from '../show/cli/placement-cluster.ts';
import { startSession } from '../show/cli/session.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';

/** Yesterday at noon. */
const nowMs = Math.floor(Date.now() / dayMs) * dayMs - 12 * hourMs;
const day = 24 * 60;
/** Every two minutes of the last three days. */
const minutesAgo = Array.from({ length: 1.5 * day + 1 }, (_, i) => 3 * day - 2 * i);
type Curve = (minutesAgo: number) => number;

const series = (name: string, labels: Record<string, string>, value: Curve = () => 1) => ({
  labels: { __name__: name, ...labels },
  timesMs: minutesAgo.map((ago) => nowMs - ago * minuteMs),
  values: minutesAgo.map(value),
});

/** A node with one pod, which can use 9000 MiB. */
function nodeWith(node: string, used: Curve, limit = 20_000) {
  const pod = { namespace: 'shop', pod: `on-${node}`, uid: node, node };
  const memory = { ...pod, container: 'app', resource: 'memory' };
  const workingSet = 'container_memory_working_set_bytes';
  return [
    series('kube_node_info', { node }),
    series('kube_node_status_capacity', { node, resource: 'memory' }, () => mi(10_000)),
    series('kube_node_status_allocatable', { node, resource: 'memory' }, () => mi(9000)),
    series('kube_pod_info', pod),
    series('kube_pod_status_phase', { ...pod, phase: 'Running' }),
    series('kube_pod_container_resource_requests', memory, () => mi(100)),
    series('kube_pod_container_resource_limits', memory, () => mi(limit)),
    series(workingSet, { ...pod, container: 'app' }, (ago) => mi(used(ago))),
    ...(node === 'bare' ? [] : [series(workingSet, { node, id: '/' }, (ago) => mi(used(ago) + 200))]),
    ...(['bare', 'brief'].includes(node)
      ? []
      : [series(workingSet, { node, id: '/kubepods' }, (ago) => mi(used(ago)))]),
  ];
}

function nodeWithDisk(node: string, available: Curve) {
  const mount = { node, instance: `${node}:9100`, device: '/dev/a', mountpoint: '/' };
  return [
    ...nodeWith(node, () => 1000),
    series('node_filesystem_size_bytes', mount, () => mi(10_000)),
    series('node_filesystem_avail_bytes', mount, (ago) => mi(available(ago))),
  ];
}

/** Its pod started eight minutes ago, and has no limit that would stop it. */
function nodeWithNewPod(node: string, used: Curve) {
  return nodeWith(node, (ago) => (ago > 8 ? 0 : used(ago))).map((one) =>
    'pod' in one.labels ? { ...one, timesMs: one.timesMs.slice(-5), values: one.values.slice(-5) } : one,
  );
}

/** 1000 MiB are left, now and a day ago. */
const leak: Curve = (ago) => Math.max(1000, 8000 - 30 * (ago % day));
const slowLeak: Curve = (ago) => Math.max(1000, 8727 - 12 * ago);
const session = startSession({ nowMs, columns: 200 });
let prometheus: TestPrometheus;
let nodes: NodeList['nodes'];
const run = (...words: string[]) => session.run(...words, `--prometheus.url=${prometheus.url}`);
const row = (name: string) => nodes.find(({ node }) => node === name);

beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...nodeWith('leaking', leak),
    ...nodeWith('limited', leak, 8100),
    ...nodeWith('saved-by-kill', slowLeak, 8950),
    series(
      'container_memory_rss',
      { namespace: 'shop', pod: 'on-saved-by-kill', node: 'saved-by-kill', container: 'app' },
      (ago) => mi(slowLeak(ago)),
    ),
    ...nodeWith('bare', leak),
    ...nodeWith('spiky', (ago) => ([day, day + 60, 2 * day].includes(ago) ? 9050 : 1000)),
    ...nodeWithNewPod('filled-up', () => 8000),
    ...nodeWithNewPod('newly-leaking', (ago) => 8000 - 30 * ago),
    ...nodeWith('full', () => 8900),
    ...nodeWith('brief', () => 1000),
    series(
      'kube_node_status_condition',
      { node: 'brief', condition: 'MemoryPressure', status: 'true' },
      (ago) => Number(ago === day),
    ),
    ...nodeWithDisk('filling', (ago) => Math.min(9000, 2500 + 30 * ago)),
    ...nodeWithDisk('filled', () => 2500),
    ...nodeWith('alerted', () => 1000),
    series('ALERTS', { node: 'alerted', alertname: 'EvictrankNodeNearEviction', alertstate: 'firing' }),
  ]);
  ({ nodes } = JSON.parse((await run('nodes', '--history', '-o', 'json')).stdout) as NodeList);
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

it.each(['leaking', 'bare'])('calls the %s node tight, because growth uses up its headroom', (name) => {
  expect(row(name)).toMatchObject({
    state: 'tight',
    nearEviction: true,
    growth: { expectedBytes: mi(1800) },
  });
});

it('knows that a container stops at its limit, also in the backtest', async () => {
  expect(row('limited')).toMatchObject({
    state: 'fine',
    nearEviction: false,
    growth: { expectedBytes: mi(100) },
  });
  const { falseAlerts } = JSON.parse((await run('backtest', '--since=30h', '-o', 'json')).stdout);
  expect(falseAlerts).toMatchObject([{ node: 'full' }, { node: 'leaking' }]);
});

it('names the growing pod and its step if only its kill keeps a node from filling', async () => {
  const { dangers } = JSON.parse((await run('-o', 'json')).stdout) as DangerList;
  const [ofPod, ofNode] = dangers.filter(({ node }) => node === 'saved-by-kill');
  expect(ofPod).toMatchObject({
    kind: 'memory_limit',
    step: { command: expect.stringContaining('on-saved-by-kill') },
  });
  expect(ofNode).toMatchObject({ kind: 'memory', when: 'any_time', step: ofPod?.step });
  expect(row('saved-by-kill')?.nearEviction).toBe(false);
  const { stdout } = await run('node', 'saved-by-kill');
  expect(stdout).toContain('shop/on-saved-by-kill grows until it is OOM-killed at its limit');
  expect(stdout).not.toMatch(/STEADY|Nothing to do|needs no action/);
});

it('counts the growth of a new pod, but not its start', () => {
  expect(row('filled-up')).toMatchObject({ state: 'fine', nearEviction: false });
  expect(row('newly-leaking')).toMatchObject({ nearEviction: true, growth: { expectedBytes: mi(1800) } });
});

it('gives a node the same state whichever alerts fire', () => {
  expect(row('alerted')).toMatchObject({ state: 'fine', nearEviction: false });
});

it('calls a node tight whose disk fills up within an hour, without any alert rule', () => {
  expect(row('filling')).toMatchObject({
    state: 'tight',
    sentence: expect.stringContaining('growing by 1.8 GiB an hour, which uses up the headroom'),
  });
  expect(row('filled')?.state).toBe('fine');
});

it('counts the days at the threshold among those with data', async () => {
  expect(row('brief')?.history).toMatchObject({ daysAtThreshold: 1, isUpperBound: true });
  expect(row('bare')?.history).toBeNull();
  expect((await run('node', 'spiky', '--verbose')).stdout).toContain(
    'on 2 of 4 dates (3 unknown). Lowest measured headroom: -50Mi.\nFirst at peaks: shop/on-spiky.',
  );
});

it('shows what grows', async () => {
  const { stdout } = await run('node', 'leaking', '--verbose');
  expect(stdout).toContain('growing by 1.8Gi an hour');
  expect(stdout).toContain('Pod shop/on-leaking uses 7.8Gi; up 1.8Gi since');
});

it('describes the past as past', async () => {
  const { stdout, stderr } = await run('nodes', '--at=-24h', '--verbose');
  expect(stdout).toMatch(/^spiky +was evicting/m);
  expect(stdout).toMatch(/^then +spiky +out of memory\n +Cause: shop\/on-spiky /m);
  expect(stderr).toContain('omit --at to see what to do now');
});

it('explains a pod and the growth of its node in the past tense', async () => {
  const { stdout } = await run('pod', 'shop/on-leaking', '--at=-24h', '--verbose');
  expect(stdout).toMatch(/could evict: it used 7\.7Gi more[\s\S]*used 7\.8Gi, request 100Mi/);
  expect(stdout).not.toMatch(/\b(now|uses|requests|is evicted)\b/i);
  expect((await run('node', 'leaking', '--at=-24h', '--verbose')).stdout).toContain(
    'was growing by 1.8Gi an hour.',
  );
});

it.each(['pods', 'pod shop/on-leaking', 'simulate 1Gi'])('marks the answer of %s as past', async (words) => {
  const { stderr } = await run(...words.split(' '), '--at=-24h');
  expect(stderr.match(/omit --at to see what to do now/g)).toHaveLength(1);
});

it('says that a node is near an eviction without growing', () => {
  expect(row('full')).toMatchObject({
    nearEviction: true,
    sentence: expect.stringContaining('a small spike'),
  });
});

it('says that "fine" does not cover growth if the source has no history', async () => {
  const files = clusterFlags(session, [
    { name: 'busy', pods: [{ name: 'big', request: 3000, usage: 3000 }] },
  ]);
  expect((await session.run('nodes', ...files)).stdout).toMatch(/busy +fine.*Not measured: .*memory growth/s);
  expect((await run('nodes')).stdout).not.toContain('memory growth');
});

it('reads only the open hours in a steady refresh, and keeps the days across midnight', async () => {
  const config = loadConfig({ flags: { 'prometheus.url': prometheus.url }, environment: {} });
  const real = createPrometheusClient(config);
  const hoursAgo = new Set<number>();
  const range = (query: RangeQuery) => {
    if (query.id === 'node_days') hoursAgo.add((nowMs - query.startMs) / hourMs);
    return real.range(query);
  };
  const backend = { client: { ...real, range }, scope: queryScope(config) };
  const ledger = createLedgerReader({ ...backend, windowMs: config.windowMs });
  const parts = { ...(await createPipeline(config, backend).nextParts()), ledger, extras: [nodeDays] };
  const refresh = (ago: number) => {
    hoursAgo.clear();
    return refreshOnce(parts, nowMs - ago * minuteMs);
  };
  await refresh(day + 100);
  expect(hoursAgo.size).toBeGreaterThan(0);
  for (const ago of [15, 10, 5]) await refresh(ago);
  expect([...hoursAgo]).toEqual([]);
  const snapshot = await refresh(0);
  expect(snapshot.nodes.at(-1)?.days).toEqual(row('spiky')?.history);
  real.close();
});
