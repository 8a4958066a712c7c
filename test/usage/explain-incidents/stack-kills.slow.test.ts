import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { weekMs } from '../../../demo/cluster/units.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startQueryFrontend } from '../../support/query-frontend.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs });

let prometheus: TestPrometheus;
beforeAll(async () => {
  const whole = buildDemoCluster({ nowMs });
  const pods = whole.pods.filter(({ name }) => name.startsWith('transcoder-'));
  const nodes = whole.nodes.filter(({ name }) => pods.some(({ node }) => node === name));
  const all = seriesOf(
    { ...whole, pods, nodes },
    { startMs: nowMs - weekMs, endMs: nowMs, recentMs: weekMs },
  );
  // What kube-prometheus-stack drops by default.
  prometheus = await startPrometheusWith(
    [...all].filter(
      ({ labels: { id, pod, __name__ } }) => !(id && !pod) && !__name__?.startsWith('container_spec'),
    ),
  );
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

it('names the limit as the cause without the root cgroup', async () => {
  const { stdout } = await session.run(
    'evictions',
    '--kills',
    '-o',
    'json',
    `--prometheus.url=${prometheus.url}`,
  );
  expect((JSON.parse(stdout) as KillList).kills.map(({ cause }) => cause)).toEqual(Array(8).fill('limit'));
});

it.each([
  [/oom_events_total\{pod!=""\}/, 'Add --kills for 8 OOM kills'],
  [/oom_events_total/, 'The OOM kills of this period could not be read'],
])('if %s times out, evictions says "%s"', async (slow, note) => {
  const frontend = await startQueryFrontend(prometheus.url);
  frontend.slow = slow;
  const { stdout, stderr, status } = await session.run('evictions', `--prometheus.url=${frontend.url}`);
  expect([status, stdout + stderr]).toEqual([0, expect.stringContaining(note)]);
  expect(frontend.asked.filter(({ form }) => slow.test(form.get('query') ?? '')).length).toBeOneOf([1, 4]);
});
