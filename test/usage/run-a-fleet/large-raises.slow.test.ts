/** A workload without a limit needs a large raise in two clusters. Its owner answers for one cluster at a time. */
import { afterAll, expect, it } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildWorkers } from '../../../demo/cluster/demo-nodes.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { podsOf } from '../../../demo/cluster/workload.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const clusters = { eu: 1024, us: 512 };
const stepMs = 2 * minuteMs;

const prometheus = await startPrometheusWith(
  Object.entries(clusters).flatMap(([cluster, request]) => {
    const nodes = buildWorkers(2);
    const workloads = {
      feed: { request: mi(request), usage: mi(6000) },
      // Without any limit in the store, their series would seem to be missing.
      cache: { request: mi(256), limit: mi(512), usage: mi(200) },
    };
    const pods = Object.entries(workloads).flatMap(([name, amounts]) => {
      const containers = () => [{ name: 'app', ...amounts }];
      const spec = { kind: 'Deployment', namespace: 'shop', name, replicas: 1, containers } as const;
      return podsOf(spec, () => nodes[0]?.name, { nowMs });
    });
    const period = { startMs: nowMs - 28 * 60 * minuteMs, endMs: nowMs };
    return [
      ...seriesOf(
        { nowMs, nodes, pods, priorityClasses: {}, autoscalers: [] },
        { ...period, usageStepMs: stepMs, stateStepMs: stepMs, externalLabels: { cluster } },
      ),
    ];
  }),
);
const environment = { EVICTRANK_PROMETHEUS_URL: prometheus.url, EVICTRANK_WINDOW_DURATION: '26h' };
const session = startSession({ nowMs, columns: 200, environment });
afterAll(async () => {
  session.end();
  await prometheus.stop();
});

it('prints a command for each cluster, which patches only the raise of that cluster', async () => {
  const { stdout } = await session.run('review', '--output=json');
  const commands = new Set(stdout.match(/(?<=evictrank )review \S+ --patch --include-large/g));
  expect(commands).toEqual(
    new Set(['eu', 'us'].map((name) => `review ${name}/shop/feed --patch --include-large`)),
  );
  const patch = await session.run('review', 'eu/shop/feed', '--include-large', '--patch');
  expect(patch.stdout.match(/Raises .* from \S+/g), patch.stdout).toEqual([
    expect.stringMatching(/feed from 1024Mi$/),
  ]);
});
