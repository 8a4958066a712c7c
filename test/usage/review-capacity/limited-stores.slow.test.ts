/** A store that hides, refuses or moves its earlier weeks gives the same cuts and offers as one that doesn't. Amounts are in MiB. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { dayMs, hourMs, mi } from '../../../demo/cluster/units.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { longestRangeMs } from '../../../src/base/prometheus/store-limits.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { startSession } from '../../show/cli/session.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { hasThanos, startDownsampledThanos } from '../../support/thanos.ts';
import { startVictoriaMetricsWith } from '../../support/victoriametrics.ts';
import { ago, nowMs, release, storeOf, surge } from './month.ts';

const nodes = ['n1', 'n2', 'n4', 'n5', 'n6', 'n7'];
const batch = [{ request: mi(1024), limit: mi(12_000), usage: mi(7000) }];
const pods = [
  release('billing/ledger', surge(900, 3400, 19)),
  release('shop/web', 500, { node: 'n2' }),
  ...nodes.map((node) => release('payroll/batch', 0, { node, from: 17, to: 16, containers: batch })),
];
const cluster = (from: number, to = 0) =>
  storeOf({ labels: { cluster: 'prod' }, pods, nodes, nodeGi: 16, from, to });

const run = async (url: string, ...args: string[]) =>
  (await commandOutput(nowMs, [...args, `--prometheus.url=${url}`])).replace(/\s+/g, ' ');

async function advice(url: string, ...flags: string[]) {
  const { workloads, capacity }: ReviewJson = JSON.parse(await run(url, 'review', '-o', 'json', ...flags));
  const [ledger, web] = ['ledger', 'web'].map(
    (name) => Number(workloads.find(({ workload }) => workload === name)?.recommendedRequestBytes) / mi(1),
  );
  return { ledger, web, nodes: capacity?.[0]?.pools[0]?.removableNodesAfterPlan.length };
}
const withPeaks = { ledger: 3776, web: 576, nodes: 2 };
const withoutPeaks = { ledger: 1008, web: 576, nodes: 4 };

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(cluster(22), { blockDays: 80 });
});
afterAll(() => prometheus?.stop());

interface Times {
  readonly form: URLSearchParams;
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** Puts a frontend before a store. `handle` may change the form, or return an error's text, or `empty`. */
async function through(handle: (times: Times) => string | undefined, target = prometheus.url) {
  const { url } = await startWireServer((response, { path, form }) => {
    const [startMs = 0, endMs = 0] = ['start', 'end'].map(
      (name) => 1000 * Number(form.get(name) ?? form.get('time')),
    );
    const error = handle({ form, startMs, endMs, stepMs: 1000 * Number(form.get('step')) });
    if (error === 'empty') return sendJson(response, { status: 'success', data: { result: [] } });
    if (error !== undefined) return sendJson(response, { status: 'error', error }, 400);
    fetch(`${target}${path}`, { method: 'POST', body: form })
      .then(async (answer) => sendJson(response, await answer.json(), answer.status))
      .catch(() => response.destroy());
  });
  return url;
}

/** Mimir moves the start of a range to its retention, and all steps with it. */
const keptSince =
  (oldestMs: number) =>
  ({ form, startMs, endMs, stepMs }: Times) => {
    if (endMs < oldestMs) return 'empty';
    if (stepMs > 0 && startMs < oldestMs) form.set('start', String(oldestMs / 1000));
    return undefined;
  };

test('the offer and check say how many days they cover', async () => {
  expect(await advice(prometheus.url)).toEqual(withPeaks);
  expect(await run(prometheus.url, 'review')).toContain('The offer covers 22 days.');
  expect(await run(prometheus.url, 'check')).toMatch(
    /The backend is Prometheus or a compatible store\..* the store has 22 days of data\. Lower requests .* keep 35 days/,
  );
  const whole = await run(prometheus.url, 'check', '--review.look-back=21d');
  expect(whole).toContain('It has all 21 days that a lower request should cover.');
  expect(whole).not.toContain('the store has');
});

test.each([7.1, 3])('a query that reads more than the allowed %d days is split', async (days) => {
  const url = await through(({ form, startMs, endMs }) =>
    endMs - startMs + longestRangeMs(form.get('query') ?? '') > days * dayMs
      ? 'the query time range exceeds the limit (query length: 200h, limit: 170h)'
      : undefined,
  );
  expect(await advice(url)).toEqual(withPeaks);
});

test('names the oldest data although instant queries may read only 32 days', async () => {
  const url = await through(({ form }) =>
    form.has('time') && longestRangeMs(form.get('query') ?? '') > 32 * dayMs
      ? 'use a range query'
      : undefined,
  );
  const session = startSession({ nowMs });
  onTestFinished(session.end);
  const { stderr } = await session.run('nodes', '--at=-30d', `--prometheus.url=${url}`);
  const oldestMs = Date.parse(
    /the oldest data is from (.+ UTC)/.exec(stderr.replace(/\s+/g, ' '))?.[1] ?? '',
  );
  expect(Math.abs(oldestMs - ago(22))).toBeLessThanOrEqual(hourMs);
});

test('the cache asks again for the days of pools that had no series', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-backfill-'));
  const cache = `--window.cache=${folder.path}/cache`;
  let oldestMs = ago(12);
  const url = await through((times) => keptSince(oldestMs)(times));
  expect(await advice(url, cache)).toEqual(withoutPeaks);
  oldestMs = 0;
  expect(await advice(url, cache)).toEqual(withPeaks);
});

test('a second review asks again only for the days that the store lacks', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-short-'));
  const cache = `--window.cache=${folder.path}/cache`;
  const endsMs: number[] = [];
  const url = await through(({ form, endMs }) => {
    if (endMs < ago(9) && form.has('query')) endsMs.push(endMs);
    return undefined;
  });
  await advice(url, cache);
  endsMs.length = 0;
  expect(await advice(url, cache)).toEqual(withPeaks);
  expect(endsMs.length).toBeGreaterThan(0);
  expect(endsMs.filter((endMs) => endMs > ago(22))).toEqual([]);
});

test('the cache of a shorter look-back hides nothing from a longer one', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-shorter-'));
  const cache = `--window.cache=${folder.path}/cache`;
  expect(await advice(prometheus.url, cache, '--review.look-back=8d')).toEqual(withoutPeaks);
  expect(await advice(prometheus.url, cache)).toEqual(withPeaks);
});

test('the cache asks again for the days that one cluster of a fleet lacked', async () => {
  const fleet = [
    ...storeOf({ labels: { cluster: 'test' }, pods: pods.slice(1, 2), nodes, nodeGi: 16, from: 22 }),
    ...cluster(22, 12).map((one) => ({ ...one, labels: { ...one.labels, block: 'imported' } })),
    ...cluster(12),
  ].map((one) => ({ ...one, labels: { ...one.labels, store: 'fleet' } }));
  const store = await startPrometheusWith(fleet, { blockDays: 80 });
  onTestFinished(() => store.stop());
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-backfill-'));
  let isImported = false;
  const url = await through(({ form }) => {
    const query = form.get('query');
    if (query && !isImported) form.set('query', query.replaceAll('store="fleet"', '$&,block=""'));
    return undefined;
  }, store.url);
  const flags = [`--window.cache=${folder.path}/cache`, '--prometheus.selector=store="fleet"'];
  expect(await advice(url, ...flags)).toEqual(withoutPeaks);
  isImported = true;
  expect(await advice(url, ...flags)).toEqual(withPeaks);
});

test('a review claims only the days that it has read, and lists each of them', async () => {
  const store = await startPrometheusWith([...cluster(22, 15), ...cluster(11)], { blockDays: 80 });
  onTestFinished(() => store.stop());
  const [peakDay, gapDay] = [formatDate(ago(19) + hourMs), formatDate(ago(13))];
  const skip = `--review.exception={workload: shop/web, skip: [${peakDay}], reason: test}`;
  const { workloads }: ReviewJson = JSON.parse(await run(store.url, 'review', '-o', 'json', skip));
  const [ledger, web] = ['ledger', 'web'].map((name) => workloads.find(({ workload }) => workload === name));
  expect(ledger?.lookBack?.days).toBe(19);
  expect(ledger?.dailyPeaks?.map(({ date }) => date)).toEqual(
    Array.from({ length: 36 }, (_, i) => formatDate(ago(35 - i))),
  );
  const dayOf = (row: typeof web, wanted: string) => {
    const { date: _, peakBytes, ...rest } = row?.dailyPeaks?.find(({ date }) => date === wanted) ?? {};
    return { peak: peakBytes && Math.round(peakBytes / mi(1)), ...rest };
  };
  expect(dayOf(ledger, peakDay)).toEqual({ peak: 3400, oomKills: 0, isRead: true, isSkipped: false });
  expect(dayOf(web, peakDay)).toEqual({ peak: 500, oomKills: 0, isRead: true, isSkipped: true });
  expect(dayOf(web, gapDay)).toEqual({ peak: null, oomKills: 0, isRead: false, isSkipped: false });
  expect(await run(store.url, 'review')).toContain('Lower requests cover up to 19 days');
});

test('no hour is lost if the store moves the steps of a range', async () => {
  // The first week of the look-back ends here.
  const endMs = Math.ceil(ago(28) / (6 * hourMs)) * 6 * hourMs;
  const before = (hours: number) => (nowMs - endMs + hours * hourMs) / dayMs;
  const moved = [
    release('billing/ledger', surge(900, 3400, before(4))),
    // This one has no earlier pod, so an answer without its last hours is empty.
    release('shop/web', 2000, { hash: '5d8b7c9f64', from: before(4), to: before(2) }),
    release('shop/web', 500, { from: 10 }),
  ];
  const store = await startPrometheusWith(storeOf({ labels: {}, pods: moved, from: 31 }), { blockDays: 80 });
  onTestFinished(() => store.stop());
  const url = await through(keptSince(endMs - 2 * dayMs - 5 * hourMs), store.url);
  expect(await advice(url)).toMatchObject({ ledger: 3776, web: 2240 });
  expect(await run(url, 'review', '--patch', '-n', 'shop')).toContain('memory: 2240Mi');
});

test('a VictoriaMetrics that refuses days beyond its retention is read from there', async () => {
  const store = await startVictoriaMetricsWith(cluster(22), [
    '-retentionPeriod=24d',
    '-denyQueriesOutsideRetention',
  ]);
  onTestFinished(() => store.stop());
  const dialect = '--prometheus.dialect=victoriametrics';
  expect(await advice(store.url, dialect)).toEqual(withPeaks);
  expect(await advice(store.url, dialect, '--prometheus.selector=cluster="prod"')).toEqual(withPeaks);
  expect(await run(store.url, 'check', dialect)).toMatch(/is VictoriaMetrics\..* the store has 22 days/);
});

describe.skipIf(!hasThanos)(
  'a real Thanos with raw samples for 14 days (skipped without thanos in PATH or THANOS_BIN)',
  () => {
    let thanos: Awaited<ReturnType<typeof startDownsampledThanos>>;
    beforeAll(async () => {
      thanos = await startDownsampledThanos(cluster(22, 14), cluster(14));
    });
    afterAll(() => thanos?.stop());

    test('gives its downsampled weeks to a review with the URL alone', async () => {
      expect(await advice(thanos.url)).toEqual(withPeaks);
      expect(await run(thanos.url, 'review')).toContain('The offer covers 22 days.');
    });

    test('hides them from the dialect prometheus', async () => {
      expect(await advice(thanos.url, '--prometheus.dialect=prometheus')).toEqual(withoutPeaks);
    });

    test('is named by check, with all its days', async () => {
      expect(await run(thanos.url, 'check')).toMatch(/The backend is Thanos\..* the store has 22 days/);
    });
  },
);
