import { afterAll, beforeAll, expect, it } from 'vitest';
import type { KillList } from '../../src/answers/kills.ts';
import { startSession } from '../cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs });
const mi = 2 ** 20;

/** A sample every minute for half an hour. `value` gets how many minutes ago; undefined is no sample. */
function series(name: string, labels: Record<string, string>, value: (ago: number) => number | undefined) {
  const minutes = Array.from({ length: 31 }, (_, i) => 30 - i).filter((ago) => value(ago) !== undefined);
  const timesMs = minutes.map((ago) => nowMs - ago * 60_000);
  return { labels: { __name__: name, ...labels }, timesMs, values: minutes.map((ago) => value(ago) ?? 0) };
}

const stepAt = (minute: number) => (ago: number) => Number(ago <= minute);

/** A pod with its own node of 1000 MiB. It restarted 10 minutes ago. */
function killed(
  pod: string,
  {
    limit = 200,
    request = 200,
    used = 199,
    growth = 0,
    cache = 0,
    nodeUsed = 300,
    nodeKillAt = -1,
    restartAt = 10,
    eventAt = -1,
    reason = 'OOMKilled',
    mark = (_ago: number): number | undefined => undefined,
  },
) {
  const [own, node] = [{ namespace: 'a', pod, container: 'main' }, { node: pod }];
  const memory = { resource: 'memory' };
  return [
    series('kube_pod_info', { namespace: 'a', pod, ...node }, () => 1),
    series('kube_pod_container_status_restarts_total', own, stepAt(restartAt)),
    series('kube_pod_container_status_last_terminated_reason', { ...own, reason }, (ago) =>
      ago <= Math.max(restartAt, 0) ? 1 : undefined,
    ),
    series(
      'kube_pod_container_resource_limits',
      { ...own, ...memory },
      (ago) => (ago > 9 ? limit : 900) * mi,
    ),
    series('kube_pod_container_resource_requests', { ...own, ...memory }, () => request * mi),
    series(
      'container_memory_working_set_bytes',
      own,
      (ago) => (ago > 10 ? used - growth * (ago - 11) : 20) * mi,
    ),
    series('container_memory_total_active_file_bytes', own, (ago) => (ago > 10 ? cache : 0) * mi),
    series(
      'container_memory_max_usage_bytes',
      { namespace: 'a', pod },
      (ago) => mark(ago) && (mark(ago) ?? 0) * mi,
    ),
    series('container_memory_cache', { namespace: 'a', pod }, () => cache * mi),
    series('container_oom_events_total', { ...own, id: pod }, stepAt(eventAt)),
    series('container_oom_events_total', { ...node, id: '/' }, stepAt(nodeKillAt)),
    series('kube_node_status_capacity', { ...node, ...memory }, () => 1000 * mi),
    series('kube_node_status_allocatable', { ...node, ...memory }, () => 900 * mi),
    series('node_memory_working_set_bytes', node, () => nodeUsed * mi || undefined),
  ].filter(({ values }) => values.length > 0);
}

const spike = (ago: number) => (ago > 10 ? 100 : 200);

const cases = [
  ['near a limit that was raised afterwards', {}, ['limit']],
  ['far from its limit on a node with memory', { used: 100 }, ['unknown']],
  ['steady near its limit and over its request', { request: 50, used: 190 }, ['unknown']],
  ['steady near its limit and within its request', { used: 195 }, ['unknown']],
  ['at its limit on a node without samples', { nodeUsed: 0 }, ['unknown']],
  ['after a spike to its limit', { used: 100, mark: spike }, ['limit']],
  ['after page cache filled its limit', { used: 100, cache: 80, mark: spike }, ['unknown']],
  ['long after a spike to its limit', { used: 100, mark: () => 200 }, ['unknown']],
  ['of a pod that never reached its limit', { used: 190, mark: () => 192 }, ['node']],
  ['with a kernel that keeps no peak', { used: 100, mark: () => 0 }, ['unknown']],
  [
    'with a peak only from before',
    { used: 100, mark: (ago: number) => (ago > 10 ? 100 : undefined) },
    ['unknown'],
  ],
  [
    'with a peak only from after',
    { used: 100, mark: (ago: number) => (ago > 10 ? undefined : 20) },
    ['unknown'],
  ],
  ['steady at its limit and over its request', { request: 50, used: 199 }, ['limit']],
  ['growing near its limit and over its request', { request: 50, used: 190, growth: 5 }, ['limit']],
  ['near its limit only with page cache', { cache: 120 }, ['unknown']],
  ['near its limit on a full node', { nodeUsed: 890 }, ['unknown']],
  ['far from its limit on a full node', { used: 100, nodeUsed: 890 }, ['unknown']],
  ['while the node counted a kill', { used: 100, nodeKillAt: 10 }, ['node']],
  ['long after the node counted a kill', { used: 100, nodeKillAt: 20 }, ['unknown']],
  ['near its limit while the node counted a kill', { nodeKillAt: 10 }, ['unknown']],
  ['that cAdvisor counted too', { eventAt: 11 }, ['limit']],
  ['of a child process', { restartAt: -1, eventAt: 10, reason: 'Error' }, ['limit']],
  ['from before the period', { restartAt: 30 }, []],
] as const;

let prometheus: TestPrometheus;
let list: KillList;
beforeAll(async () => {
  prometheus = await startPrometheusWith(cases.flatMap(([, facts], i) => killed(`p${i}`, facts)));
  const words = ['evictions', '--kills', '--since=25m', '-o', 'json', `--prometheus.url=${prometheus.url}`];
  list = JSON.parse((await session.run(...words)).stdout);
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

it.each(cases.map(([name, , causes], i) => ({ name, causes, i })))(
  'a kill $name: $causes',
  ({ causes, i }) => {
    expect(list.kills.filter(({ pod }) => pod === `p${i}`).map(({ cause }) => cause)).toEqual(causes);
  },
);
