import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { replayLimitAlert } from '../../src/show/alerts/replay-limits.ts';
import { askCandidates, askSuspectsSince } from '../../src/sources/outlook/limit-candidates.ts';
import { clientFor } from '../base/prometheus/settings.ts';
import { startSession } from '../show/cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { plainScope } from '../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';

const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const { nowMs } = cluster;
const session = startSession({ nowMs, columns: 500 });

let prometheus: TestPrometheus;
beforeAll(async () => {
  const period = { startMs: nowMs - 2 * hourMs, endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, period));
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

const text = async (...args: string[]) =>
  (await session.run(...args, `--prometheus.url=${prometheus.url}`, '--window.duration=1h')).stdout;
const json = async (...args: string[]) => JSON.parse(await text(...args, '-ojson'));

it("replays an alert for the demo's leak, and none for its healthy workloads", async () => {
  const backend = { client: clientFor(prometheus.url), scope: plainScope };
  const alerts = await replayLimitAlert(backend, { sinceMs: nowMs - 2 * hourMs, nowMs });
  expect(new Set(alerts.map(({ pod }) => pod.split('-')[0]))).toEqual(new Set(['indexer']));
  expect(alerts.at(-1)?.untilMs).toBeGreaterThan(nowMs - 2 * minuteMs);
});

it('gives only the leaking container a time left, in the list and for the pod', async () => {
  const { nearMemoryLimits } = await json('pods');
  const growing = nearMemoryLimits.filter(({ secondsLeft }: { secondsLeft?: number }) => secondsLeft);
  expect(growing).toMatchObject([{ namespace: 'search', limitBytes: 4608 * 2 ** 20 }]);
  const shown = await text('pod', `search/${growing[0].pod}`, '--verbose');
  expect(shown).toMatch(/below its memory limit of 4.5Gi.* OOM-killed in about 38m/s);
  expect(shown).toMatch(/ 4608Mi +\d\d% +\d\d% +\d+Mi$/m);
});

it('simulates an OOM kill, and no eviction, for usage above the limit', async () => {
  const simulated = await json('simulate', '--pod=prod/api-7d9f,usage=2Gi');
  expect(simulated).toMatchObject({ evictions: [], oomKills: [{ pod: 'api-7d9f', limitBytes: 2 ** 30 }] });
  expect((await json('simulate', '--pod=prod/api-7d9f,usage=1Gi')).oomKills).toEqual([]);
  expect((await json('simulate', '--pod=prod/api-7d9f,request=2Gi,usage=2Gi')).evictions).not.toEqual([]);
});

it('finds the same candidates among the suspects as among all containers', async () => {
  const [client, scope] = [clientFor(prometheus.url), plainScope];
  const period = { startMs: nowMs - 2 * hourMs, endMs: nowMs, stepMs: 5 * minuteMs };
  const ask = async (query: string) => (await client.range({ id: 'test', query, ...period })).rows;
  const suspects = await askSuspectsSince(period.startMs, { client, scope, timeMs: nowMs });
  const everyPod = await prometheus.query('last_over_time(container_memory_rss{pod!=""}[3h])', nowMs);
  const ofAll = await askCandidates(everyPod, scope, ask);
  expect(ofAll).not.toEqual([]);
  expect(new Set(await askCandidates(suspects, scope, ask))).toEqual(new Set(ofAll));
  expect(suspects.length).toBeLessThan(20);
});
