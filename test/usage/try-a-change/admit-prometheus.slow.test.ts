import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { containers, mi, workload } from '../../show/cli/placement-cluster.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const cluster = buildDemoCluster({ nowMs: fixedMoment() });
const { nowMs } = cluster;
const session = startSession({ nowMs });
const ofNode = (index: number, __name__: string, labels: object = {}) => ({
  labels: { __name__, node: cluster.nodes.at(index)?.name ?? '', ...labels },
  timesMs: [nowMs],
  values: [1],
});

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...seriesOf(cluster, { startMs: nowMs - 120_000, endMs: nowMs, usageStepMs: 120_000 }),
    ofNode(-1, 'kube_node_spec_unschedulable'),
    ofNode(-2, 'kube_node_spec_taint', { key: 'team', value: 'data', effect: 'NoSchedule' }),
  ]);
});
afterAll(() => prometheus.stop());
afterAll(session.end);

async function admit(manifest: object) {
  const flags = ['-n', 'payments', '-o', 'json', `--prometheus.url=${prometheus.url}`];
  const { status, stdout } = await session.run('admit', '-f', session.file('app.json', manifest), ...flags);
  return { status, ...JSON.parse(stdout)[0] };
}

test('fails a limit of 64Mi for payments/settlement of the demo', async () => {
  const answer = await admit(workload('settlement', { containers: containers(64) }));
  expect(answer).toMatchObject({ status: 1, isLimitBelowPeak: true, pending: 0 });
  expect(answer.peakBytes).toBeGreaterThan(200 * mi);
});

test('filters by CPU, cordons and taints, and names node labels as unknown', async () => {
  const { obstacles, unknownFacts } = await admit(
    workload('new', { nodeSelector: { pool: 'web' }, containers: containers(1, 1, '100') }),
  );
  expect(obstacles[0].reason).toBe('insufficient cpu');
  expect(obstacles).toContainEqual({ reason: 'cordon', nodes: 1 });
  expect(obstacles).toContainEqual({ reason: 'taint team', nodes: 1 });
  expect(unknownFacts).toContain('node labels');
});
