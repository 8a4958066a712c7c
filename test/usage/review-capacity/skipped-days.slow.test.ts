/** Days that an owner skips don't count for a workload's amounts, and all others do. Ratios stay as they were measured. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { repositoryWith } from '../../plan/repository/sample-repository.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';

const nowMs = fixedMoment();
const startMs = nowMs - 14 * dayMs;
const midnight = (daysAgo: number) => (Math.floor(nowMs / dayMs) - daysAgo) * dayMs;
const day = (daysAgo: number) => formatDate(midnight(daysAgo));

/** Each peak lasts for most of the given hour of its day. */
const usageOf =
  (usual: number, ...peaks: [daysAgo: number, hour: number, mib: number][]) =>
  (timeMs: number) => {
    const isNow = ([daysAgo, hour]: (typeof peaks)[number]) =>
      Math.abs(timeMs - midnight(daysAgo) - (hour + 0.5) * hourMs) < 20 * minuteMs;
    return mi(peaks.find(isNow)?.[2] ?? usual);
  };
const oversized = (...peaks: [number, number, number][]) => ({
  request: mi(6144),
  limit: mi(8192),
  usage: usageOf(1500, ...peaks),
});

const stories: Record<string, [ContainerSpec, skip: string]> = {
  calm: [oversized(), day(1)],
  earlier: [oversized([11, 0, 5200], [11, 23, 5200]), day(11)],
  recent: [oversized([4, 0, 5200], [3, 23, 5200]), `${day(4)}/${day(3)}`],
  'month-end': [oversized([11, 12, 5200], [10, 0, 2400]), day(11)],
  'day-before': [oversized([4, 23, 2400], [3, 12, 5200]), day(3)],
  killed: [
    { ...oversized(), restarts: [{ atMs: midnight(11) + 12 * hourMs, reason: 'OOMKilled' }] },
    day(11),
  ],
  'just-killed': [
    { ...oversized(), restarts: [{ atMs: midnight(2) + 12 * hourMs, reason: 'OOMKilled' }] },
    day(2),
  ],
  runaway: [{ request: mi(1024), usage: usageOf(790, [2, 12, 6000]) }, day(2)],
  short: [{ request: mi(512), usage: usageOf(790, [2, 12, 3000]) }, day(2)],
  'all-skipped': [oversized(), `${day(15)}/${day(0)}`],
};
const pods = Object.entries(stories).map(
  ([name, [container]]): PodSpec => ({
    namespace: 'shop',
    name: `${name}-0`,
    node: 'n1',
    owner: { kind: 'StatefulSet', name },
    containers: [container],
    createdMs: startMs - dayMs,
  }),
);
const skips = Object.entries(stories).map(
  ([name, [, skip]]) => `--review.exception={workload: shop/${name}, skip: [${skip}], reason: load tests}`,
);

let prometheus: TestPrometheus;
let plain: ReviewJson;
let skipping: ReviewJson;

const run = (...args: string[]) => commandOutput(nowMs, [...args, `--prometheus.url=${prometheus.url}`]);
const rowOf = ({ workloads }: ReviewJson, name: string) => workloads.find((one) => one.workload === name);
const amountOf = (review: ReviewJson, name: string) =>
  Number(rowOf(review, name)?.recommendedRequestBytes) / mi(1);

beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: gi(128) }], pods });
  const period = { startMs, endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await remembering(await startPrometheusWith(seriesOf(cluster, period)));
  plain = JSON.parse(await run('review', '-o', 'json'));
  skipping = JSON.parse(await run('review', '-o', 'json', ...skips));
});
afterAll(() => prometheus?.stop());

test.each(['earlier', 'recent', 'killed'])('%s gets the amount of a workload without that peak', (name) => {
  expect(amountOf(plain, name)).toBeGreaterThan(5200);
  expect(amountOf(skipping, name)).toBe(amountOf(plain, 'calm'));
  expect(rowOf(skipping, name)?.status).toBe('ready');
});

test.each(['month-end', 'day-before'])('%s still covers the hour next to its skipped day', (name) => {
  expect(amountOf(skipping, name)).toBeGreaterThan(2400);
  expect(amountOf(skipping, name)).toBeLessThan(3200);
});

test.each([
  ['runaway', null],
  ['earlier', 'ready'],
])('the exception that the question about %s prints answers it', async (name, status) => {
  expect(rowOf(plain, name)?.status).toBe('needs_decision');
  const entry = /\{workload: [^}]*skip.*?\}/.exec(await run(`shop/${name}`))?.[0].replace('""', 'test');
  const answered = JSON.parse(await run('review', '-o', 'json', `--review.exception=${entry}`));
  expect(rowOf(answered, name)?.status).toBe(status);
});

test('a kill on a skipped day of the window is shown, and neither raises nor lowers the request', () => {
  expect(rowOf(skipping, 'just-killed')).toMatchObject({
    oomKills: 1,
    plannedRequestBytes: null,
    killFixRequestBytes: null,
  });
});

test('nothing is advised if all days are skipped', () => {
  expect(rowOf(skipping, 'all-skipped')).toMatchObject({ status: null, recommendedRequestBytes: null });
});

test('peaks and ratios stay as they were measured', async () => {
  const peaks = ({ workloads }: ReviewJson) =>
    Object.fromEntries(workloads.map((one) => [one.workload, one.peakBytes]));
  expect(peaks(skipping)).toEqual(peaks(plain));
  expect(await run('review', ...skips)).toMatch(/shop\/recent +6144Mi +→ \d+Mi +85%/);
  expect(await run('pods', '-o', 'json', ...skips)).toBe(await run('pods', '-o', 'json'));
  expect(await run('shop/recent', ...skips)).toContain(
    'It peaked at 5200Mi in the last 7 days, 85% of its request.',
  );
});

test('a review says that its lower requests leave out skipped days', async () => {
  const noteOf = async (...flags: string[]): Promise<string | undefined> =>
    /Lower requests cover .*?\./s.exec(await run('review', ...flags))?.[0].replace(/\s+/g, ' ');
  expect(await noteOf()).toMatch(/the last \d+ days, so a monthly peak may be missing\.$/);
  expect(await noteOf(...skips)).toMatch(/the last \d+ days, except on skipped days, so/);
});

test('a pull request says that a higher request leaves out skipped days', async () => {
  const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: short, namespace: shop}
spec:
  template:
    spec:
      containers:
        - name: app
          image: app
          resources:
            requests:
              memory: 512Mi
`;
  const root = repositoryWith({ 'short.yaml': manifest });
  const args = ['review', '--write', root, `--prometheus.url=${prometheus.url}`, ...skips];
  expect(await commandOutput(nowMs, args, { PATH: process.env.PATH ?? '' })).toContain(
    'The new requests cover the peak of 1 workload, except on skipped days.',
  );
});

test('a snapshot lowers nothing once its skipped days count again', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-'));
  const file = join(folder.path, 'snapshot.json');
  await run('snapshot', file, ...skips);
  const reviewWith = async (...flags: string[]): Promise<ReviewJson> =>
    JSON.parse(await commandOutput(nowMs, ['review', '-o', 'json', '--snapshot', file, ...flags]));
  const { peakBytes, recommendedRequestBytes, exception } = rowOf(skipping, 'recent') ?? {};
  expect(rowOf(await reviewWith(), 'recent')).toMatchObject({
    peakBytes,
    recommendedRequestBytes,
    exception,
  });
  expect(rowOf(await reviewWith(skips[0] ?? ''), 'recent')?.recommendedRequestBytes).toBeNull();
});

test('the service advises the same, and exports the measured ratio', async () => {
  const service = await startServiceAt(nowMs, prometheus.url, skips);
  try {
    const planned = ({ workloads }: ReviewJson | WorkloadList) =>
      Object.fromEntries(workloads.map((one) => [one.workload, one.plannedRequestBytes]));
    await vi.waitFor(
      async () => expect(planned(await service.json('/api/v1/workloads'))).toEqual(planned(skipping)),
      { timeout: 60_000, interval: 500 },
    );
    const { body } = await service.get('/metrics');
    expect(body).toMatch(/^evictrank_workload_memory_peak_bytes\{.*"recent".* 545/m);
    expect(body).toMatch(/^evictrank_workload_memory_peak_request_ratio\{.*"recent".* 0\.846/m);
    expect(body).toMatch(/^evictrank_workload_exception_info\{.*"recent".*"skip"/m);
  } finally {
    await service.stop();
  }
});
