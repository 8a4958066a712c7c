/** On generated clusters, the terminal's rows are those of the service and of the truth, and each printed name opens. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { workloadRatiosOf } from '../../../src/show/answers/workloads/workload-ratios.ts';
import { ago, nowMs, service } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { generateWorkloads } from './generated-workloads.ts';

describe.each([1, 2, 3])('seed %i', (seed) => {
  const { pods, truth } = generateWorkloads(seed);
  let prometheus: TestPrometheus;
  beforeAll(async () => {
    const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: mi(256_000) }], pods });
    const period = { startMs: ago(26), endMs: nowMs, usageStepMs: 4 * minuteMs, recentMs: hourMs };
    prometheus = await startPrometheusWith(seriesOf(cluster, period));
  });
  afterAll(() => prometheus?.stop());

  function run(...args: string[]) {
    const environment = { NO_COLOR: '1', LANG: 'C.UTF-8' };
    const session = startSession({ nowMs, isTerminal: true, columns: 200, environment });
    const flags = [`--prometheus.url=${prometheus.url}`, '--window.duration=24h'];
    return session.run(...args, ...flags).finally(session.end);
  }

  /** Views round to whole percent, and the terminal may take an upper bound. */
  const expected = (slack: number) =>
    Object.fromEntries(
      [...truth].map(([name, { replicas, percent }]) => [
        name,
        [replicas, expect.toSatisfy((shown) => shown > percent - 1 && shown < percent * slack + 1)],
      ]),
    );

  test('the terminal has the true rows', async () => {
    const rows = [...(await run('pods')).stdout.matchAll(/^(\S+\/\S+)(?: ×(\d+))? +>?(\d+)%/gm)];
    expect(rows).toHaveLength(truth.size);
    expect(
      Object.fromEntries(rows.map(([, name, replicas = 0, percent]) => [name, [+replicas, Number(percent)]])),
    ).toEqual(expected(1.02));
  });

  test('the service has the true rows', async () => {
    const { until } = await service(prometheus.url, nowMs, { 'window.duration': '24h' });
    const { workloads } = workloadRatiosOf(await until(nowMs), { limit: 100 });
    expect(
      Object.fromEntries(
        workloads.map((row) => [`${row.namespace}/${row.workload}`, [row.replicas, 100 * (row.ratio ?? 0)]]),
      ),
    ).toEqual(expected(1));
  });

  test('each name of the table and the review opens its screen', async () => {
    const printed = (await run('pods')).stdout + (await run('review', '--verbose')).stdout;
    const names = new Set(printed.match(/\bteam\d+\/[\w:/-]+\w/g));
    expect([...names]).toEqual(expect.arrayContaining([...truth.keys()]));
    for (const name of names) {
      const { status, stdout, stderr } = await run(name);
      expect([name, status], stderr).toEqual([name, 0]);
      expect(stdout).toContain(name.replace(/\/[A-Z]\w+/, ''));
    }
  });
});
