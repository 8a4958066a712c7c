/** A real Mimir with its default limits gives the answers of Prometheus, with the URL and the tenant alone. Amounts are in MiB. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { clientFor, failureOf } from '../../base/prometheus/settings.ts';
import { hasMimir, type Mimir, startMimirWith } from '../../support/mimir.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';
import { nowMs, release, storeOf, surge } from './month.ts';

const nodes = ['n1', 'n2', 'n4', 'n5', 'n6', 'n7'];
const batch = [{ request: mi(1024), limit: mi(12_000), usage: mi(7000) }];
const pods = [
  release('billing/ledger', surge(900, 3400, 19)),
  ...['web', 'cart', 'search', 'mail', 'login', 'feed', 'media', 'docs'].map((name, i) =>
    release(`shop/${name}`, surge(500, 500 + 20 * i, 4 * i + 1), {
      node: nodes[(i + 1) % nodes.length] ?? '',
    }),
  ),
  ...nodes.map((node) => release('payroll/batch', 0, { node, from: 17, to: 16, containers: batch })),
];
const series = () => storeOf({ labels: {}, pods, nodes, nodeGi: 16 });
const tenant = 'team-a';
const tenantFlag = `--prometheus.tenant=${tenant}`;

async function review(url: string, ...flags: string[]): Promise<ReviewJson> {
  const source = [`--prometheus.url=${url}`, ...flags];
  const json = await commandOutput(nowMs, ['review', '-o', 'json', ...source]);
  // Printed commands repeat these flags.
  return JSON.parse(json.replaceAll(source.join(' '), ''));
}

/** Starts a service, and returns a function that reads its ranks, cuts and pools, and the health of its extras. */
async function serve(url: string, ...flags: string[]): Promise<() => Promise<string[]>> {
  const service = await startServiceAt(nowMs, url, ['--refresh.interval=5s', ...flags]);
  onTestFinished(() => service.stop());
  const wanted = /^evictrank_(pod_eviction_risk_rank|workload_plan_|pool_|extra_success).*/gm;
  return async () => [...((await service.get('/metrics')).body.match(wanted) ?? [])];
}

describe.skipIf(!hasMimir)('a real Mimir (skipped without mimir in PATH or MIMIR_BIN)', () => {
  let prometheus: TestPrometheus;
  let mimir: Mimir;
  let expected: ReviewJson;
  beforeAll(async () => {
    prometheus = await startPrometheusWith(series(), { blockDays: 80 });
    mimir = await startMimirWith(series(), { tenant });
    expected = await review(prometheus.url);
  });
  afterAll(() => Promise.all([prometheus?.stop(), mimir?.stop()]));

  const countSharded = () => mimir.metric('cortex_frontend_sharded_queries_total');

  test('gives the same review, with an offer of nodes, and shards no query', async () => {
    expect(expected.capacity?.[0]?.pools[0]?.removableNodesAfterPlan).toHaveLength(1);
    expect(await review(mimir.url, tenantFlag)).toEqual(expected);
    expect(await countSharded()).toBe(0);
  });

  test('gives the service the same ranks, cuts and pools, and no extra fails', async () => {
    const [ofPrometheus, ofMimir] = [await serve(prometheus.url), await serve(mimir.url, tenantFlag)];
    const patience = { timeout: 100_000, interval: 1000 };
    await expect.poll(ofMimir, patience).toContainEqual(expect.stringMatching(/nodes_after_plan\S* 1$/));
    await expect
      .poll(async () => {
        const [gauges, right] = await Promise.all([ofMimir(), ofPrometheus()]);
        return [...new Set(gauges).symmetricDifference(new Set(right))];
      }, patience)
      .toEqual([]);
    const gauges = await ofMimir();
    expect(gauges).toContainEqual(expect.stringMatching(`plan_change_bytes.*"web".* ${mi(576 - 4096)}$`));
    expect(gauges.filter((line) => /^evictrank_extra_success.* 0$/.test(line))).toEqual([]);
  });

  const usage = { id: 'usage', query: 'count(container_memory_working_set_bytes)', timeMs: nowMs };

  test("shards if the user's header says so", async () => {
    const before = await countSharded();
    const prometheusHeaders = { 'Sharding-Control': '2' };
    await clientFor(mimir.url, { prometheusTenant: tenant, prometheusHeaders }).instant(usage);
    expect(await countSharded()).toBe(before + 2);
  });

  test('without a tenant, the error names its flag', async () => {
    expect((await failureOf(clientFor(mimir.url).instant(usage))).remedy).toContain('--prometheus.tenant');
  });

  test('a query with too many series is repeated with shards', async () => {
    const many = Array.from({ length: 160 }, (_, i) => ({
      labels: { __name__: 'container_memory_working_set_bytes', pod: `pod-${i}` },
      timesMs: [nowMs - 60_000, nowMs],
      values: [1, 1],
    }));
    const limited = await startMimirWith(many, { limits: { max_fetched_series_per_query: 50 } });
    onTestFinished(() => limited.stop());
    expect((await clientFor(limited.url).instant(usage)).rows).toEqual([{ labels: {}, value: 160 }]);
    const unsharded = clientFor(limited.url, { prometheusHeaders: { 'Sharding-Control': '0' } });
    expect((await failureOf(unsharded.instant(usage))).kind).toBe('too_large');
  });

  test('gives the same advice if a query may read only three days', async () => {
    const limits = { max_partial_query_length: '3d', max_total_query_length: '3d' };
    const limited = await startMimirWith(series(), { limits });
    onTestFinished(() => limited.stop());
    const { workloads, capacity } = await review(limited.url);
    expect({ workloads, capacity }).toEqual({ workloads: expected.workloads, capacity: expected.capacity });
    const listPods = (url: string) => commandOutput(nowMs, ['pods', '-o', 'csv', `--prometheus.url=${url}`]);
    expect(await listPods(limited.url)).toBe(await listPods(prometheus.url));
  });
});
