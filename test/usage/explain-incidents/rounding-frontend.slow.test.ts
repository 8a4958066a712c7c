import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { dayMs, minuteMs } from '../../../demo/cluster/units.ts';
import { rangeUntil, timesUntil } from '../../../src/base/prometheus/range-until.ts';
import { collectDiskHour } from '../../../src/rank/inputs/incidents/node-hour.ts';
import type { EvictionRow, PastEviction } from '../../../src/show/answers/incidents/past.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { type RoundingProxy, startRoundingProxy } from '../../support/rounding-proxy.ts';

const whole = buildDemoCluster({ nowMs: fixedMoment() });
const names: readonly string[] = [caseNodes.leaky, caseNodes.underPressure, 'ip-10-0-1-100'];
const cluster = {
  ...whole,
  nodes: whole.nodes.filter(({ name }) => names.includes(name)),
  pods: whole.pods.filter(({ node }) => names.includes(node ?? '')),
};
/** The demo has scrapes on whole minutes, where rounding changes nothing. */
const shiftMs = 17_250;
const nowMs = cluster.nowMs + shiftMs + 6000;
const session = startSession({ nowMs, columns: 400 });
const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
let frontend: RoundingProxy;
beforeAll(async () => {
  const series = [...seriesOf(cluster, { startMs: cluster.nowMs - dayMs, endMs: cluster.nowMs })];
  const timesMs = Array.from({ length: 90 }, (_, i) => cluster.nowMs - (89 - i) * minuteMs);
  const labels = { __name__: 'node_filesystem_avail_bytes', node: 'storage', mountpoint: '/' };
  series.push({ labels, timesMs, values: timesMs.map((_atMs, i) => 1000 - i) });
  prometheus = await startPrometheusWith(
    series.map((one) => ({
      ...one,
      timesMs: Array.from(one.timesMs, (atMs) => atMs + shiftMs),
      staleAtMs: one.staleAtMs && one.staleAtMs + shiftMs,
    })),
  ).then(remembering);
  frontend = await startRoundingProxy(prometheus.url);
});
afterAll(async () => {
  session.end();
  await frontend?.stop();
  await prometheus?.stop();
});

/** Runs a command through the frontend, and checks that Prometheus itself leads to the same answer. */
async function run(...words: readonly string[]): Promise<string> {
  const settings = ['--window.duration=1d', `--priority-classes=${classes.join(',')}`];
  const before = frontend.ranges.length;
  const rounded = await session.run(...words, ...settings, `--prometheus.url=${frontend.url}`);
  const direct = await session.run(...words, ...settings, `--prometheus.url=${prometheus.url}`);
  expect(rounded.status, rounded.stderr).toBe(0);
  expect(rounded.stdout).toBe(direct.stdout);
  expect(frontend.ranges.length).toBeGreaterThan(before);
  expect(frontend.ranges.slice(before).filter(({ isShifted }) => isShifted)).toEqual([]);
  return rounded.stdout;
}

it.each([
  ['between steps', 0, 3.5 * minuteMs, 5],
  ['on a step', nowMs % minuteMs, 3 * minuteMs, 4],
  ['within the first step', 0, 1000, 1],
])('has the points of a period that ends %s', async (_name, earlierMs, lengthMs, count) => {
  const endMs = nowMs - earlierMs;
  const period = { startMs: endMs - lengthMs, endMs, stepMs: minuteMs };
  const rows = await rangeUntil(clientFor(frontend.url), { id: 'q', query: 'vector(time())', ...period });
  const timesMs = timesUntil(period);
  expect([timesMs.length, timesMs.at(-1)]).toEqual([count, endMs]);
  expect(rows).toEqual([{ labels: {}, timesMs, values: timesMs.map((atMs) => atMs / 1000) }]);
});

it('explains an eviction by the hour before it and the minutes after it', async () => {
  const { evictions }: { evictions: EvictionRow[] } = JSON.parse(await run('evictions', '-o', 'json'));
  const found = evictions.find(({ node }) => node === caseNodes.leaky);
  const name = `${found?.namespace}/${found?.pod}`;
  const { memory, remedies }: PastEviction = JSON.parse(await run('evictions', name, '-o', 'json'));
  expect(memory.points.filter(({ nodeBytes }) => nodeBytes !== null)).toHaveLength(61);
  expect(memory.points.at(-1)?.at).toBe(found?.after);
  expect(memory.cause).toMatch(/; up [\d.]+ [MG]iB since/);
  expect(remedies).toContainEqual(expect.stringMatching(/^Find and limit the system service/));
});

it('names what grew in node --history', async () => {
  expect(await run('node', caseNodes.underPressure, '--history')).toMatch(
    /System services use .* \(typical: /,
  );
});

it.each(['backtest', 'review'])('answers %s as Prometheus does', async (command) => {
  expect(JSON.parse(await run(command, '-o', 'json'))).not.toEqual({});
});

it('reads a disk until the requested time', async () => {
  const question = { client: clientFor(frontend.url), scope, timeMs: nowMs };
  const [mount] = await collectDiskHour({ name: 'storage', cluster: undefined }, 'nodefs', question);
  expect([mount?.timesMs.length, mount?.timesMs.at(-1), mount?.values.at(-1)]).toEqual([7, nowMs, 911]);
});
