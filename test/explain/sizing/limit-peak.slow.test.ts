/** A week's peak near the limit, through Prometheus, the service and a workload's screen. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { nearLimitAdvice, nearLimitText } from '../../../src/explain/sizing/limit-peak.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import { ago, deployed, nowMs } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';
import { loopAt, named } from '../../show/service/loop-at.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const isBusy = (ms: number): boolean => ms > ago(6) && ms < ago(2);
const app = (limit: number): ContainerSpec => ({
  name: 'app',
  request: mi(1400),
  limit: mi(limit),
  usage: (ms) => mi(isBusy(ms) ? 2330 : 2000),
});
const pods = [
  deployed('near-a1-x', [12], app(2500)),
  deployed('far-a1-x', [12], app(4000)),
  deployed('paired-a1-x', [12], app(2500), { name: 'reloader', usage: mi(20) }),
  deployed('cached-a1-x', [12], app(2500)),
  deployed('flat-a1-x', [12], { ...app(2500), request: mi(2500), usage: mi(2330) }),
  deployed('lowered-a1-x', [12, 1.5], app(5000)),
  deployed('lowered-b2-x', [1.5], { ...app(2500), usage: mi(1400) }),
  deployed('equal-a1-x', [12], { ...app(2500), request: mi(2500) }),
];

const session = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
let prometheus: TestPrometheus;
beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: mi(64_000) }], pods });
  const all = [...seriesOf(cluster, { startMs: ago(12), endMs: nowMs, usageStepMs: 4 * minuteMs })];
  const [usage, cache] = ['container_memory_working_set_bytes', 'container_memory_total_active_file_bytes'];
  // One pod had much cache at its peak, and has as little as the others now.
  const caches = all
    .filter(({ labels }) => labels.__name__ === usage && labels.container === 'app')
    .map(({ labels, timesMs }) => ({
      labels: { ...labels, __name__: cache },
      timesMs,
      values: timesMs.map((ms) => mi(labels.pod === 'cached-a1-x' && isBusy(ms) ? 330 : 10)),
    }));
  prometheus = await startPrometheusWith([
    ...all.filter(({ labels }) => labels.__name__ !== cache),
    ...caches,
  ]);
});
afterAll(() => prometheus?.stop().finally(session.end));

const sentence = 'Its peak is 93% of its limit of 2500Mi.';
const flag = 'To raise that limit too, add --raise-limits to the review.';
const run = async (...words: string[]): Promise<string> =>
  (await session.run(...words, `--prometheus.url=${prometheus.url}`, '--window.duration=12h')).stdout;

test('the service says it of the largest container, and not of page cache', async () => {
  const { snapshot, gauges } = await loopAt(prometheus.url, { 'window.duration': '12h' }).at(0);
  const texts = snapshot.workloads.map((one) => [
    one.workload.name,
    nearLimitAdvice(one, snapshot.plan?.get(workloadKeyText(one.workload))),
  ]);
  expect(Object.fromEntries(texts)).toEqual({
    near: `${sentence} ${flag}`,
    far: undefined,
    paired: `The peak of container app is 93% of its limit of 2500Mi. ${flag}`,
    cached: undefined,
    // Its peak was under a higher limit.
    lowered: undefined,
    flat: sentence,
    // Its plan's note names the flag.
    equal: sentence,
  });
  const notes = named(gauges, 'workload_excess_info').filter(({ labels }) =>
    labels.note?.includes('93% of its limit'),
  );
  expect(notes.map(({ labels }) => labels.workload)).toEqual(['near', 'paired']);
});

test('the screen names the flag only if the review then raises the limit', async () => {
  const raisesLimit = async (name: string): Promise<boolean> =>
    /^ +limits:/m.test(await run('review', '-n', 'shop', name, '--patch', '--raise-limits'));
  expect(await run('shop/near')).toMatch(/^limit +Its peak is 93% .* add --raise-limits/m);
  expect(await raisesLimit('near')).toBe(true);
  expect(await run('shop/flat')).not.toContain('--raise-limits');
  expect(await raisesLimit('flat')).toBe(false);
});

test('a peak above the limit keeps its true share', () => {
  const limitPeak = { container: undefined, peakBytes: mi(2700), limitBytes: mi(2500) };
  expect(nearLimitText({ limitPeak, isNearLimit: true })).toBe('Its peak is 108% of its limit of 2500Mi.');
});
