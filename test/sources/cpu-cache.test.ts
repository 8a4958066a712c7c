import { afterAll, beforeAll, expect, test } from 'vitest';
import { createExtraRunner } from '../../src/rank/inputs/refresh/extra-runner.ts';
import type { Snapshot } from '../../src/rank/ranking/snapshot.ts';
import { cpu } from '../../src/sources/extras/cpu.ts';
import { applyExtras, applyExtrasOnce } from '../../src/sources/extras/snapshot-extra.ts';
import { clientFor } from '../base/prometheus/settings.ts';
import { mi } from '../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../rank/ranking/sample-snapshot.ts';
import { fixedMoment } from '../support/moment.ts';
import { plainScope as scope } from '../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { countSpareNodes } from '../support/spare-nodes.ts';

const startMs = fixedMoment() - 120_000;
const laterMs = startMs + 60_000;
const cores = (__name__: string, labels: object, value: number, timeMs = startMs) => ({
  labels: { __name__, resource: 'cpu', ...labels },
  timesMs: [timeMs],
  values: [value],
});

/** Each node has one replica, and memory for many. */
function clusterOf(names: readonly string[], evaluatedAtMs: number) {
  const replica = {
    workload: { kind: 'Deployment', name: 'api' },
    priority: 1,
    usageBytes: mi(10),
    requestBytes: mi(20),
  };
  const sizes = { capacityBytes: mi(4096), allocatableBytes: mi(4000), workingSetBytes: mi(100) };
  const nodes = names.map((name) =>
    nodeOf({ name, ...sizes, pods: [podOf({ ...replica, name, uid: name, node: name })] }),
  );
  return { ...snapshotOf(nodes), evaluatedAtMs };
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    cores(
      'kube_pod_container_resource_requests',
      { namespace: 'default', pod: 'a', uid: 'a', container: 'app' },
      1.5,
    ),
    ...['a', 'b'].map((node) => cores('kube_node_status_allocatable', { node }, 2)),
    cores('kube_node_status_allocatable', { node: 'c' }, 3, laterMs),
  ]);
});
afterAll(() => prometheus.stop());

test('spare nodes are limited by CPU, also on a node that was just added', async () => {
  const runner = createExtraRunner();
  const withCpu = (snapshot: Snapshot) =>
    applyExtras([cpu], { client: clientFor(prometheus.url), scope }, { snapshot, runner });
  const first = clusterOf(['a', 'b'], startMs);
  expect(countSpareNodes(first.nodes)).toBe(1);
  expect(countSpareNodes((await withCpu(first)).nodes)).toBe(0);
  expect(countSpareNodes((await withCpu(clusterOf(['a', 'b', 'c'], laterMs))).nodes)).toBe(1);
});

test('a failed query is reported, and the refresh continues', async () => {
  const backend = { client: clientFor(`${prometheus.url}/missing`), scope };
  const { snapshot } = await applyExtrasOnce([cpu], backend, { snapshot: clusterOf(['a', 'b'], startMs) });
  expect(snapshot.problems).toMatchObject([{ kind: 'input_failed', subject: 'cpu' }]);
});
