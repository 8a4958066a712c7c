import { afterAll, beforeAll, expect, test } from 'vitest';
import { hourMs } from '../../../demo/cluster/units.ts';
import { keptOpen } from '../../../src/base/foundation/kept-open.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import { prometheusSource } from '../../../src/show/cli/reading/choose-source.ts';
import { previewPlan } from '../../../src/sources/extras/plan.ts';
import { policies } from '../../../src/sources/extras/policies.ts';
import { loadSource } from '../../../src/sources/load.ts';
import { buildOrdinaryCluster } from '../../ordinary/cluster.ts';
import { ordinarySeries } from '../../ordinary/series.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const cluster = buildOrdinaryCluster({
  nowMs,
  workloads: [
    { path: 'shop/agent', request: 100, limit: 200, peak: 70, kind: 'DaemonSet' },
    {
      path: 'shop/api',
      replicas: 3,
      request: 256,
      limit: 2000,
      peak: 700,
      priorityClass: 'business-critical',
    },
  ],
});
let prometheus: TestPrometheus;

// The fleet has this cluster twice, on different machines, and the collector of b drops all limits.
beforeAll(async () => {
  const series = [...ordinarySeries(cluster, { startMs: nowMs - 2 * hourMs, endMs: nowMs })];
  prometheus = await startPrometheusWith(
    series.flatMap((one) => {
      const names = one.labels.__name__ === 'kube_pod_container_resource_limits' ? ['a'] : ['a', 'b'];
      return names.map((name) => ({
        ...one,
        labels: { ...one.labels, cluster: name, ...(one.labels.system_uuid && { system_uuid: name }) },
      }));
    }),
  );
});
afterAll(() => prometheus?.stop());

async function run(...words: readonly string[]): Promise<string> {
  const session = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
  const { stdout } = await session.run(
    ...words,
    `--prometheus.url=${prometheus.url}`,
    '--window.duration=3h',
  );
  return stdout.replaceAll(/\s+/g, ' ');
}

test('the review patches only in the cluster that has series of limits', async () => {
  const text = await run('review', 'api', '--labels.cluster=cluster', '-o', 'json');
  expect(JSON.parse(text).workloads).toMatchObject([
    { cluster: 'a', status: 'ready' },
    { cluster: 'b', status: 'needs_decision' },
  ]);
  expect(text).toContain('Prometheus has no series of kube_pod_container_resource_limits in b.');
});

test("the service's planner patches only in the cluster that has series of limits", async () => {
  const given = { 'prometheus.url': prometheus.url, 'labels.cluster': 'cluster', 'window.duration': '3h' };
  const ignore = (): void => undefined;
  const source = prometheusSource(given, { note: ignore, terminal: { environment: {} } });
  const { snapshot } = await loadSource(
    source,
    {
      clock: () => nowMs,
      environment: {},
      prompt: ignore,
      note: ignore,
      kubectl: keptOpen(),
      withProgress: (task) => task(ignore),
    },
    { needsWindow: true, extras: [policies, previewPlan] },
  );
  const statuses = ['a', 'b'].map(
    (name) =>
      snapshot.plan?.get(
        workloadKeyText({ cluster: name, namespace: 'shop', kind: 'Deployment', name: 'api' }),
      )?.status,
  );
  expect(statuses).toEqual(['ready', 'needs_decision']);
});

test.each([
  ['a workload', 'api', 'All are first in line on their nodes.'],
  ['a pod', cluster.pods.findLast(({ name }) => name.startsWith('api'))?.name, 'rank 1'],
])('the screen of %s has a rank that no value of its class can change', async (_what, name, place) => {
  const words = [`shop/${name}`, '--prometheus.selector=cluster="a"'];
  for (const flags of [[], ['--priority-classes=business-critical=1000']]) {
    const text = await run(...words, ...flags);
    expect(text).toContain(place);
    expect(text).not.toContain('at the earliest');
  }
});
