// A service that reads each input only when it can have changed, against one that reads everything each minute.
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { Labels } from '../../../src/base/prometheus/client.ts';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import { withEvidence } from '../../../src/rank/inputs/audit/evidence.ts';
import { narrow } from '../../../src/rank/inputs/queries/scope.ts';
import { createInputCollector } from '../../../src/rank/inputs/refresh/refresh-inputs.ts';
import { schedule } from '../../../src/rank/inputs/refresh/schedule.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const refreshesPerResync = schedule.resync.mostRefreshes;
const nowMs = fixedMoment();
const at = (minute: number) => nowMs + (minute - refreshesPerResync) * minuteMs;
const [n1, n2] = ['ip-10-0-0-1', 'ip-10-0-0-2'] as const;
const app = { request: mi(100), usage: mi(150) };
const pod = (name: string, more: Partial<PodSpec> = {}): PodSpec => ({
  ...{ namespace: 'shop', name, node: n1, containers: [app] },
  owner: { kind: 'StatefulSet', name: name.replace(/-\d$/, '') },
  ...more,
});

type Change = (series: WrittenSeries) => readonly WrittenSeries[];
function during(from: number, until: number, one: WrittenSeries, isMarked = true): WrittenSeries {
  const isKept = (_: number, i: number) =>
    (one.timesMs[i] ?? 0) >= at(from) && (one.timesMs[i] ?? 0) < at(until);
  const staleAtMs = isMarked && at(until) < nowMs ? at(until) : undefined;
  return { ...one, timesMs: one.timesMs.filter(isKept), values: one.values.filter(isKept), staleAtMs };
}
const where =
  (metric: RegExp, wanted: Labels, change: Change): Change =>
  (one) =>
    metric.test(one.labels.__name__ ?? '') &&
    Object.entries(wanted).every(([key, value]) => one.labels[key] === value)
      ? change(one)
      : [one];
const begins: Change = (one) => [during(2, 99, one)];
const ends: Change = (one) => [during(-99, 2, one)];
const createdMs = at(1.5);

const atOnce: Record<string, { more?: PodSpec[]; change?: Change }> = {
  'new pods': {
    more: [
      pod('web-7d9f-x', {
        createdMs,
        owner: { kind: 'ReplicaSet', name: 'web-7d9f' },
        workload: { kind: 'Deployment', name: 'web' },
        containers: [app, { name: 'proxy', role: 'sidecar', request: mi(64) }],
        overheadBytes: mi(20),
      }),
      pod('whole-0', {
        createdMs: at(4.5),
        containers: [{ usage: mi(50) }],
        podLevel: { requests: { memoryBytes: mi(80) }, limits: {} },
      }),
    ],
  },
  'a name that returns': {
    more: [
      pod('cache-0', { deletedMs: createdMs, endsUnmarked: true }),
      pod('cache-0', {
        createdMs,
        incarnation: 'new',
        containers: [{ ...app, usage: (ms) => mi(20) + (ms - createdMs) }],
      }),
    ],
  },
  'a resize': {
    change: where(/resource_requests/, { pod: 'db-0', resource: 'memory' }, (one) => [
      { ...one, values: one.timesMs.map((timeMs) => mi(timeMs < at(2) ? 100 : 300)) },
    ]),
  },
  'a new node': { change: where(/./, { node: n2 }, begins) },
  'a node that gets more memory': {
    change: where(/^kube_node_status_(capacity|allocatable)/, { node: n1, resource: 'memory' }, (one) => [
      {
        ...one,
        values: one.values.map((bytes, i) => ((one.timesMs[i] ?? 0) < at(2) ? bytes : bytes + mi(4096))),
      },
    ]),
  },
  'a pod that loses its controller': {
    more: [pod('db-1', { createdMs })],
    change: where(/^kube_pod_info/, { pod: 'db-0' }, (one) => [
      during(-99, 2, one),
      during(2, 99, {
        ...one,
        labels: { ...one.labels, created_by_kind: '<none>', created_by_name: '<none>' },
      }),
    ]),
  },
  'a lost shard': { change: where(/^kube_/, { pod: 'db-0' }, ends) },
  'a shard that returns': { change: where(/^kube_/, { pod: 'db-0' }, begins) },
  'lost usage': { change: where(/^container_/, { pod: 'db-0' }, ends) },
  'usage that arrives': { change: where(/^container_/, { pod: 'db-0' }, begins) },
  'the first scrape of the kubelets': { change: where(/^container_/, {}, begins) },
  'a deletion without staleness markers': {
    change: where(/./, { pod: 'db-0' }, (one) => [during(-99, 2, one, false)]),
  },
};
const meshed = pod('mesh-0', { containers: [app, { name: 'proxy', role: 'sidecar', request: mi(64) }] });
const shardGap = {
  more: [meshed, { ...meshed, name: 'mesh-1' }],
  change: where(/^kube_/, { pod: 'mesh-0' }, (one) => [during(-99, 2, one), during(4, 99, one)]),
};
const atResync: typeof atOnce = {
  'an optional metric that appears': { change: where(/memory_rss/, {}, begins) },
  'a second series of usage': {
    change: where(/^container_/, { pod: 'db-0' }, (one) => [
      one,
      ...begins({
        ...one,
        labels: { ...one.labels, job: 'other' },
        values: one.values.map((bytes) => 4 * bytes),
      }),
    ]),
  },
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  const nodes = [n1, n2].map((name) => ({ name, capacityBytes: mi(4096), system: () => mi(400) }));
  const times = { startMs: at(-10), endMs: nowMs, usageStepMs: minuteMs, stateStepMs: minuteMs };
  const stores: typeof atOnce = { ...atOnce, ...atResync, shardGap, steady: {} };
  prometheus = await startPrometheusWith(
    Object.entries(stores).flatMap(([store, { more = [], change = (one: WrittenSeries) => [one] }]) => {
      const pods = [pod('db-0'), pod('log-0'), pod('log-1', { node: n2 }), ...more];
      const all = seriesOf(clusterOf({ nowMs, nodes, pods }), { ...times, externalLabels: { store } });
      return [...all].flatMap(change);
    }),
  );
});
afterAll(() => prometheus.stop());

function createReader(store: string, client = clientFor(prometheus.url)) {
  const collect = withEvidence(createInputCollector());
  const scope = narrow(plainScope, [`store="${store}"`]);
  return async (minute: number) => {
    const inputs = await collect({ client, scope, timeMs: at(minute) });
    const { nodes, problems } = buildCluster(inputs, { priorityClasses: new Map() });
    return { nodes, problems };
  };
}

/** The scores of containers are read at every fifth refresh. */
function withoutSlowInputs({ nodes, problems }: Pick<ReturnType<typeof buildCluster>, 'nodes' | 'problems'>) {
  return {
    problems,
    nodes: nodes.map((node) => ({
      ...node,
      pods: node.pods.map((one) => ({ ...one, oomScoreBytes: undefined })),
    })),
  };
}

test.each(Object.keys(atOnce))('notices %s in the same minute', async (store) => {
  const read = createReader(store);
  const first = await read(0);
  for (let minute = 1; minute < 9; minute++) {
    const [paced, fresh] = [await read(minute), await createReader(store)(minute)].map((cluster) =>
      minute % 5 === 0 ? cluster : withoutSlowInputs(cluster),
    );
    expect(paced, `minute ${minute}`).toEqual(fresh);
  }
  expect(await read(9)).not.toEqual(first);
});

test.each(Object.keys(atResync))('notices %s in the next resync, and keeps it', async (store) => {
  const read = createReader(store);
  for (let minute = -1; minute < refreshesPerResync - 2; minute++) await read(minute);
  const before = await read(refreshesPerResync - 2);
  for (const minute of [refreshesPerResync - 1, refreshesPerResync]) {
    const found = await read(minute);
    expect(found).toEqual(await createReader(store)(minute));
    expect(found).not.toEqual(before);
  }
});

test('a pod that returns after a resync missed it has its sidecar again', async () => {
  const read = createReader('shardGap');
  for (const minute of [-10, -9]) await read(minute);
  // With so many refreshes, the resync falls into the gap.
  for (let i = 0; i < refreshesPerResync; i++) await read(2.5 + i / 100);
  const request = (await read(6)).nodes[0]?.pods.find(({ name }) => name === 'mesh-0')?.requestBytes;
  expect(request).toBe(mi(164));
});

test('running pods keep their sidecars through an empty answer', async () => {
  const real = clientFor(prometheus.url);
  let isEmpty = false;
  const instant: typeof real.instant = (query) =>
    isEmpty && query.id === 'init_request' ? Promise.resolve({ rows: [], notices: [] }) : real.instant(query);
  const read = createReader('shardGap', { ...real, instant });
  await read(5);
  isEmpty = true;
  expect(withoutSlowInputs(await read(6))).toEqual(withoutSlowInputs(await createReader('shardGap')(6)));
});

test('a steady cluster is asked only for what changes', async () => {
  const client = clientFor(prometheus.url);
  const read = createReader('steady', client);
  await read(0);
  const instant = vi.spyOn(client, 'instant');
  await read(1);
  expect(instant.mock.calls.map(([{ id }]) => id).sort()).toMatchInlineSnapshot(`
    [
      "audit_gone",
      "init_request",
      "node_allocatable",
      "node_capacity",
      "node_conditions",
      "node_huge_pages",
      "node_info",
      "node_taints",
      "node_working_set",
      "node_working_set",
      "pod_phase",
      "pod_request",
      "pod_rss",
      "pod_usage",
      "pods_not_running",
      "pods_working_set",
    ]
  `);
});
