import { afterAll, beforeAll, expect, it } from 'vitest';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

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
    nodeUsed = 600,
    nodeKillAt = -1,
    restartAt = 10,
    eventAt = -1,
    reason = 'OOMKilled',
    /** The spec's limit until 20 minutes ago. */
    earlierLimit = 0,
    /** The limits of the cgroups; undefined = not stored. */
    enforced = undefined as number | undefined,
    podLimit = undefined as number | undefined,
    sidecar = 0,
    wasKilledBefore = false,
    limitEventAt = -1,
    mark = (_ago: number): number | undefined => undefined,
  },
) {
  const [own, node] = [{ namespace: 'a', pod, container: 'main' }, { node: pod }];
  const memory = { resource: 'memory' };
  return [
    series('kube_pod_info', { namespace: 'a', pod, ...node }, () => 1),
    series('kube_pod_container_status_restarts_total', own, stepAt(restartAt)),
    series('kube_pod_container_status_last_terminated_reason', { ...own, reason }, (ago) =>
      wasKilledBefore || ago <= Math.max(restartAt, 0) ? 1 : undefined,
    ),
    series('kube_pod_container_resource_limits', { ...own, ...memory }, (ago) =>
      limit ? (ago > 9 ? (ago > 20 && earlierLimit) || limit : 900) * mi : undefined,
    ),
    series('container_spec_memory_limit_bytes', own, () => enforced && enforced * mi),
    series('container_spec_memory_limit_bytes', { namespace: 'a', pod }, () => podLimit && podLimit * mi),
    series(
      'container_memory_working_set_bytes',
      { ...own, container: 'proxy' },
      () => sidecar * mi || undefined,
    ),
    series('container_memory_failcnt', { namespace: 'a', pod }, () => 0),
    series('container_memory_events_max_total', { namespace: 'a', pod }, stepAt(limitEventAt)),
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
  ['far from its limit on a node that was mostly free', { used: 100, nodeUsed: 200 }, ['limit']],
  ['below its limit on a node that was mostly free', { used: 100, nodeUsed: 200, mark: () => 110 }, ['node']],
  ['after a second spike', { used: 100, mark: () => 200, wasKilledBefore: true }, ['limit']],
  [
    'after a second spike, on a full node',
    { used: 100, mark: () => 200, wasKilledBefore: true, nodeUsed: 890 },
    ['unknown'],
  ],
  [
    'after a second spike, with page cache',
    { used: 100, mark: () => 200, wasKilledBefore: true, cache: 80 },
    ['unknown'],
  ],
  ['when its pod counted a hit of a limit', { used: 100, mark: () => 200, limitEventAt: 10 }, ['limit']],
  [
    'after a spike next to a sidecar',
    { used: 100, sidecar: 50, mark: (ago: number) => spike(ago) + 50 },
    ['limit'],
  ],
  ['whose pod reached its limit only with a sidecar', { used: 100, sidecar: 50, mark: spike }, ['unknown']],
  ['without a limit, if the limit of its pod is not stored', { limit: 0 }, ['unknown']],
  ['without a limit on a full node', { limit: 0, nodeUsed: 890 }, ['node']],
  ['in a pod whose cgroup has no limit', { limit: 0, podLimit: 0 }, ['node']],
  [
    'between an earlier limit and that of the spec',
    { used: 100, earlierLimit: 150, mark: () => 180 },
    ['unknown'],
  ],
  ['below all limits that it had', { used: 100, earlierLimit: 150, mark: () => 120 }, ['node']],
  ['from before the period', { restartAt: 30 }, []],
] as const;

const resized = /its memory limit of 200 MiB.* The resize to 400 MiB had not been applied\./;
const shared = /^It reached its pod's memory limit of 200 MiB/;

/** Each was killed at 200 MiB, which its own spec does not show. */
const otherLimits = [
  ['a pending resize', { limit: 400, enforced: 200, used: 100, mark: spike }, resized],
  [
    'a pending resize that only the mark shows',
    { limit: 400, earlierLimit: 200, used: 100, mark: spike },
    resized,
  ],
  [
    'a pod-level limit',
    { limit: 0, enforced: 200, podLimit: 200, used: 100, sidecar: 50, mark: spike },
    shared,
  ],
  [
    'a pod-level limit below the sum',
    { limit: 190, podLimit: 200, used: 100, sidecar: 50, mark: spike },
    shared,
  ],
] as const;

let prometheus: TestPrometheus;
let list: KillList;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...cases.flatMap(([, facts], i) => killed(`p${i}`, facts)),
    ...otherLimits.flatMap(([, facts], i) => killed(`q${i}`, facts)),
  ]);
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

it.each(otherLimits.map(([name, , reason], i) => ({ name, reason, i })))(
  'names the limit in force with $name',
  ({ reason, i }) => {
    expect(list.kills.filter(({ pod }) => pod === `q${i}`)).toMatchObject([
      { cause: 'limit', limitBytes: 200 * mi, reason: expect.stringMatching(reason) },
    ]);
  },
);
