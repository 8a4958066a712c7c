import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { createEvictionWatch } from '../../../src/sources/incidents/eviction-watch.ts';
import { findEndHistory } from '../../../src/sources/incidents/series-ends.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { backends, type Store } from '../../support/backends.ts';
import { collectorShapes } from '../../support/collector-shapes.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';

/** Times are numbers of scrapes. Each node is one case, and most pods end at scrape 22. */
const [end, scrapes, stepMs] = [22, 50, 30_000];
const nowMs = fixedMoment() - 1234;
const sinceMs = nowMs - scrapes * stepMs;

function series(
  metric: string,
  labels: Record<string, string>,
  from: number,
  until: number,
  valueAt = (_at: number) => 1,
): WrittenSeries {
  const all = Array.from({ length: until - from }, (_, i) => from + i);
  const staleAtMs = until < scrapes ? sinceMs + until * stepMs : undefined;
  return {
    labels: { __name__: metric, ...labels },
    timesMs: all.map((at) => sinceMs + at * stepMs),
    values: all.map(valueAt),
    staleAtMs,
  };
}

function pod(
  node: string,
  name: string,
  { kind = 'ReplicaSet', from = 0, until = scrapes, endsAt = end, reasons = [] as string[] },
) {
  const id = { namespace: node, pod: name, uid: `${name}-${from}` };
  return [
    series('kube_pod_info', { ...id, node, created_by_kind: kind, created_by_name: name }, from, until),
    series('kube_pod_created', id, from, until, () => 1_700_000_000 + from),
    series('kube_pod_status_phase', { ...id, phase: 'Succeeded' }, from, until, (at) => Number(at >= endsAt)),
    ...both.map((reason) =>
      series('kube_pod_status_reason', { ...id, reason }, from, until, (at) =>
        Number(at >= endsAt && reasons.includes(reason)),
      ),
    ),
  ];
}
const recreated = (node: string, name: string) => [
  ...pod(node, name, { kind: 'StatefulSet', until: end }),
  ...pod(node, name, { kind: 'StatefulSet', from: end, endsAt: scrapes }),
];
const counter = (node: string, signal = 'memory.available', from = end, until = scrapes) =>
  series('kubelet_evictions', { node, eviction_signal: signal }, from, until);
const condition = (node: string, name: string, status: string) =>
  series('kube_node_status_condition', { node, condition: name, status }, end, scrapes);
const terminated = ['TerminationByKubelet'];
const both = ['Evicted', ...terminated];

const cases: Record<string, (node: string) => WrittenSeries[]> = {
  exit0: (node) => [
    ...pod(node, 'web', { reasons: terminated }),
    ...recreated(node, 'db'),
    counter(node),
    condition(node, 'MemoryPressure', 'true'),
  ],
  noreason: (node) => [...pod(node, 'web', {}), ...pod(node, 'job', { kind: 'Job' }), counter(node)],
  shutdown: (node) => [
    ...pod(node, 'web', { reasons: terminated }),
    condition(node, 'MemoryPressure', 'true'),
    condition(node, 'Ready', 'false'),
  ],
  rejected: (node) => pod(node, 'web', { from: end, reasons: ['Evicted'] }),
  deleted: (node) => [
    ...pod(node, 'web', { reasons: both, until: end + 1 }),
    counter(node, undefined, end, end + 1),
  ],
  returned: (node) => [...recreated(node, 'db'), counter(node)],
  rivals: (node) => [...recreated(node, 'db'), ...recreated(node, 'queue'), counter(node)],
  drain: (node) => [
    ...recreated(node, 'db'),
    counter(node),
    series('kube_node_spec_unschedulable', { node }, end, scrapes),
  ],
  rollout: (node) => [
    ...recreated(node, 'db'),
    counter(node),
    series(
      'kube_statefulset_metadata_generation',
      { namespace: node, statefulset: 'db' },
      0,
      scrapes,
      (at) => (at < end ? 1 : 2),
    ),
  ],
  signals: (node) => [
    ...pod(node, 'disk', { reasons: both }),
    ...pod(node, 'limit', { reasons: ['Evicted'] }),
    ...pod(node, 'memory', { reasons: both, endsAt: end + 1 }),
    ...[
      counter(node, 'nodefs.available'),
      counter(node, 'emptydirfs.limit'),
      counter(node, undefined, end + 1),
    ],
  ],
  together: (node) => [
    ...pod(node, 'a', { reasons: both }),
    ...pod(node, 'b', { reasons: both }),
    counter(node),
    counter(node, 'nodefs.available'),
  ],
};
const world = Object.entries(cases).flatMap(([node, make]) => [
  series('kube_node_info', { node }, 0, node === 'deleted' ? end + 1 : scrapes),
  ...make(node),
]);
/** Cases for the service only. */
const watched = [
  ...['late', 'burst', 'last'].map((node) => series('kube_node_info', { node }, 0, scrapes)),
  ...pod('late', 'disk', { reasons: both }),
  counter('late', 'nodefs.available', end + 1),
  ...['a', 'b', 'disk'].flatMap((name) => pod('burst', name, { reasons: both })),
  series('kubelet_evictions', { node: 'burst', eviction_signal: 'memory.available' }, end, scrapes, () => 3),
  ...pod('last', 'limit', { reasons: both }),
  counter('last'),
];
const shapes = { 'kube-state-metrics 2.19': () => world, ...collectorShapes };
const withoutCounter = ['Grafana k8s-monitoring', 'Azure Monitor'];

describe.each(Object.entries(backends))('in %s', (_name, start) => {
  let store: Store;
  beforeAll(async () => {
    store = await start(
      Object.entries({ ...shapes, watched: () => watched }).flatMap(([cluster, reshape]) =>
        reshape(world).map((one) => ({ ...one, labels: { ...one.labels, cluster } })),
      ),
    );
  });
  afterAll(() => store?.stop());

  async function historyOf(...clusters: string[]) {
    const keys = { ...plainScope.labels.ksm, cluster: 'cluster' };
    const scope = {
      labels: { ksm: keys, cadvisor: keys, scheduler: keys },
      matchers: `cluster=~"${clusters.join('|')}"`,
    };
    const history = await findEndHistory(
      { client: clientFor(store.url, { prometheusDialect: store.dialect }), scope },
      { sinceMs, nowMs },
    );
    const lines = history.evictions.map(
      (one) => `${one.node}/${one.name} ${one.evidence} ${one.signal ?? one.possibleSignals ?? '?'}`,
    );
    return { ...history, lines: lines.toSorted() };
  }

  it.each([
    ['exit0', ['1']],
    ['shutdown', []],
  ])('the service counts the case %s as %j', async (namespace, ranks) => {
    const scope = { ...plainScope, matchers: 'cluster="prometheus chart"' };
    const watch = createEvictionWatch({
      client: clientFor(store.url, { prometheusDialect: store.dialect }),
      scope,
    });
    const snapshot = snapshotOf([
      nodeOf({ name: namespace, pods: [podOf({ namespace, name: 'web', uid: 'web-0' })] }),
    ]);
    const counted = [];
    for (const at of [end - 1, end, end + 1]) counted.push(...(await watch(snapshot, sinceMs + at * stepMs)));
    expect(counted).toEqual(ranks);
  });

  /** Each list starts with the largest user. */
  const usages = {
    memory: ['a', 'b', 'memory', 'limit', 'disk'],
    disk: ['a', 'disk', 'b', 'limit', 'memory'],
  };
  it.each([
    ['by the order of its signal', 'signals', 'prometheus chart', true, ['unknown', '2', '3']],
    ['as unknown without disk usage', 'signals', 'prometheus chart', false, ['unknown', 'unknown', '3']],
    ['as unknown if two signals are possible', 'together', 'prometheus chart', true, ['unknown', 'unknown']],
    ['as unknown without a counter', 'signals', 'Azure Monitor', true, ['unknown', 'unknown', 'unknown']],
    ['once the counter is scraped', 'late', 'watched', true, ['2']],
    ['among the remaining pods', 'burst', 'watched', true, ['1', '1', '3']],
    ['as later after rank 3', 'last', 'watched', true, ['later']],
  ])('the service counts each eviction %s', async (_title, node, shape, hasDisk, ranks) => {
    const watch = createEvictionWatch({
      client: clientFor(store.url, { prometheusDialect: store.dialect }),
      scope: { ...plainScope, matchers: `cluster="${shape}"` },
    });
    const pods = usages.memory.map((name, i) => ({
      ...podOf({ namespace: node, name, uid: `${name}-0`, usageBytes: 600 - i, requestBytes: 100 }),
      diskAndPids: {
        diskRequestBytes: 0,
        disk: undefined,
        processes: undefined,
        diskTotalBytes: 600 - usages.disk.indexOf(name),
      },
    }));
    const diskAndPids = { layout: 'single', hasOnlyPodTotals: true, observations: {} } as const;
    const snapshot = snapshotOf([nodeOf({ name: node, pods, ...(hasDisk && { diskAndPids }) })]);
    const counted = [];
    for (const after of [-1, 0, 1, 8, 9])
      counted.push(...(await watch(snapshot, sinceMs + (end + after) * stepMs)));
    expect(counted).toEqual(ranks);
  });

  describe('the history of evictions', () => {
    it.each(Object.keys(shapes).filter((name) => !withoutCounter.includes(name)))(
      'agrees with the counters for %s',
      async (shape) => {
        const { lines, unattributed, unchecked } = await historyOf(shape);
        expect(lines).toEqual([
          'deleted/web status memory.available',
          'exit0/web condition memory.available',
          'noreason/web probable memory.available',
          'returned/db probable memory.available',
          'signals/disk status nodefs.available',
          'signals/limit status emptydirfs.limit',
          'signals/memory status memory.available',
          'together/a status memory.available,nodefs.available',
          'together/b status memory.available,nodefs.available',
        ]);
        expect(unattributed.map(({ node, count }) => `${node} ${count}`).toSorted()).toEqual([
          'drain 1',
          'rivals 1',
          'rollout 1',
        ]);
        expect(unchecked).toEqual([]);
      },
    );

    it.each(withoutCounter)('reports the missing counter for %s', async (shape) => {
      const { lines, unchecked } = await historyOf(shape);
      const others = ['signals/disk', 'signals/limit', 'signals/memory', 'together/a', 'together/b'];
      expect(lines).toEqual([
        'deleted/web status ?',
        'exit0/web probable ?',
        ...others.map((name) => `${name} status ?`),
      ]);
      expect(unchecked.flatMap(({ metrics }) => metrics)).toEqual(['kubelet_evictions']);
    });

    it('does not match a counter with a pod on the same node of another cluster', async () => {
      const { evictions } = await historyOf('Azure Monitor', 'prometheus chart');
      expect(evictions.filter(({ node }) => node === 'returned').map(({ cluster }) => cluster)).toEqual([
        'prometheus chart',
      ]);
    });
  });
});
