import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import type { Labels } from '../../../src/base/prometheus/client.ts';
import { nodeActions } from '../../../src/explain/advice/planner/actions.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { withEvidence } from '../../../src/rank/inputs/audit/evidence.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { createInputCollector } from '../../../src/rank/inputs/refresh/refresh-inputs.ts';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { createPipeline } from '../../../src/sources/pipeline.ts';
import { refreshOnce } from '../../../src/sources/refresh-once.ts';
import type { RefreshParts } from '../../../src/sources/refresh-parts.ts';
import { UnusableInputsError } from '../../../src/sources/unusable-inputs.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { json } from '../../support/wire-cluster.ts';

const nowMs = fixedMoment();
const [n1, n2] = ['ip-10-0-0-1', 'ip-10-0-0-2'] as const;
const podOf = (
  id: string,
  node: string,
  request: number,
  usage: number,
  more: Partial<PodSpec> = {},
): PodSpec => {
  const [namespace = '', name = ''] = id.split('/');
  const workload = { kind: 'StatefulSet', name: name.replace(/-\d$/, '') };
  return {
    namespace,
    name,
    node,
    owner: workload,
    containers: [{ request: mi(request), usage: mi(usage) }],
    ...more,
  };
};
const pods = [
  podOf('shop/hog-0', n1, 200, 2900),
  podOf('shop/pay-0', n1, 600, 550),
  podOf('ops/log-0', n1, 50, 100),
  podOf('shop/hog-1', n2, 200, 300),
  podOf('data/db-0', n2, 1000, 900),
  podOf('ops/log-1', n2, 50, 80),
];
const trueOrders: Record<string, string> = { [n1]: 'hog-0 log-0 pay-0', [n2]: 'hog-1 log-1 db-0' };

type Change = (series: WrittenSeries) => readonly WrittenSeries[];
type Part = (labels: Labels) => boolean;
const isState: Part = ({ __name__ = '' }) => __name__.startsWith('kube_');
const isUsage: Part = ({ __name__ = '' }) => __name__.startsWith('container_');
const of =
  (pod: string, part: Part = () => true): Part =>
  (labels) =>
    labels.pod === pod && part(labels);
const where =
  (part: Part, change: Change): Change =>
  (one) =>
    part(one.labels) ? change(one) : [one];
const drop: Change = () => [];
const relabel =
  (change: (labels: Labels) => Labels): Change =>
  (one) => [{ ...one, labels: { ...one.labels, ...change(one.labels) } }];
const double =
  (labels: Labels, factor = 1): Change =>
  (one) => [
    one,
    { ...one, labels: { ...one.labels, ...labels }, values: one.values.map((value) => value * factor) },
  ];
/** Without a staleness marker. */
const endBefore =
  (minutes: number): Change =>
  ({ labels, timesMs, values }) => {
    const kept = timesMs.filter((timeMs) => timeMs <= nowMs - minutes * minuteMs);
    return [{ labels, timesMs: kept, values: values.slice(0, kept.length) }];
  };
const exportNode = where(
  isState,
  relabel(({ node = '' }) => ({ node: n1, exported_node: node })),
);
const withoutNodeLabel = where(
  isUsage,
  relabel(() => ({ node: '' })),
);

/** Gives the series of each node and its pods their own value of a label. */
const byNode = (label: string, part: Part = () => true): Change =>
  where(
    part,
    relabel((labels) => ({
      [label]: labels.node ?? pods.find(({ name }) => name === labels.pod)?.node ?? n1,
    })),
  );
/** A second cluster with the same workloads on other nodes. */
const secondCluster =
  (label: string): Change =>
  (one) => {
    const { node, instance, uid } = one.labels;
    const own = Object.entries({ node, instance, uid }).flatMap(([name, value]) =>
      value ? [[name, `${value}b`]] : [],
    );
    return double({ ...Object.fromEntries(own), [label]: 'stage' })({
      ...one,
      labels: { ...one.labels, [label]: 'prod' },
    });
  };
const exportNamespace = (part: Part) =>
  where(
    part,
    relabel(({ namespace = '' }) => ({ namespace: 'monitoring', exported_namespace: namespace })),
  );
const web = [n1, n2].map((node, i) =>
  podOf(`shop/web-7d9f${i}-x`, node, 50, 40, {
    owner: { kind: 'ReplicaSet', name: `web-7d9f${i}` },
    workload: { kind: 'Deployment', name: 'web' },
  }),
);

interface Store {
  readonly capacityMib?: number;
  readonly changes?: readonly Change[];
  readonly more?: readonly PodSpec[];
}

const churn = [0.2, 0.7, 1.5, 2.5, 3.5, 4.5, 5.5].flatMap((minutes, i) => {
  const atMs = nowMs - minutes * minuteMs;
  return [
    podOf(`jobs/ended-${i}`, n2, 10, 50, { deletedMs: atMs }),
    podOf(`jobs/started-${i}`, n2, 10, 50, { createdMs: atMs }),
    podOf(`jobs/short-${i}`, n2, 10, 50, { createdMs: atMs - 1.2 * minuteMs, deletedMs: atMs }),
    podOf(`jobs/moved-${i}`, n1, 10, 5, { deletedMs: atMs }),
    podOf(`jobs/moved-${i}`, n2, 10, 90, { createdMs: atMs, incarnation: 'new' }),
  ];
});

const stores = {
  whole: {},
  churn: { more: churn, changes: [where(isUsage, (one) => [{ ...one, staleAtMs: undefined }])] },
  lateState: {
    more: [podOf('jobs/new-0', n2, 10, 500, { createdMs: nowMs - minuteMs })],
    changes: [where(of('new-0', isState), drop)],
  },
  replicas: { changes: [double({ replica: 'b' })] },
  byAddress: { changes: [withoutNodeLabel] },
  shortHostName: {
    changes: [
      where(
        isState,
        relabel(({ node }) => (node === undefined ? {} : { node: `${node}.ec2.internal` })),
      ),
    ],
  },
  emptyCgroup: {
    more: [podOf('shop/hog-7', n2, 10, 0)],
    changes: [where(of('hog-7', isState), drop)],
  },
  nodeShutDown: {
    changes: [
      where((labels) => isUsage(labels) && labels.node === n2, drop),
      where(
        ({ node, condition }) => node === n2 && condition === 'Ready',
        relabel(({ status }) => ({ status: status === 'true' ? 'unknown' : 'true' })),
      ),
    ],
  },
  shard: { changes: [where(of('hog-0', isState), drop)] },
  shardByAddress: { changes: [where(of('hog-0', isState), drop), withoutNodeLabel] },
  namespaces: { changes: [where((labels) => isState(labels) && labels.namespace === 'data', drop)] },
  invisible: { changes: [where(of('hog-0'), drop)] },
  staleUsage: { changes: [where(of('db-0', isUsage), endBefore(4))] },
  noStats: { changes: [where(of('log-1', isUsage), drop)] },
  noStatsAtAll: { more: [podOf('shop/ghost-0', n2, 10, 20)], changes: [where(of('ghost-0', isUsage), drop)] },
  unscrapedNode: { changes: [where((labels) => isUsage(labels) && labels.node === n2, drop)] },
  hiddenUsage: { changes: [where(of('pay-0', isUsage), drop)] },
  lostUsage: { changes: [where(of('log-1', isUsage), endBefore(9))] },
  lostNamespace: { more: [podOf('own/small-0', n2, 10, 20)], changes: [where(of('small-0', isUsage), drop)] },
  twoUsages: { changes: [where(of('db-0', isUsage), double({ job: 'other' }, 3))] },
  elsewhere: {
    changes: [
      where(
        of('db-0', isState),
        relabel(() => ({ node: n1 })),
      ),
    ],
  },
  unmarked: { changes: [where(of('hog-1'), endBefore(3))] },
  exported: { changes: [exportNode] },
  clusters: { changes: [relabel(() => ({ cluster: 'prod' })), double({ cluster: 'stage' })] },
  env: { changes: [secondCluster('env')] },
  envOfDeployments: {
    more: web,
    changes: [
      secondCluster('env'),
      where(
        ({ env, pod }) => env === 'stage' && pod !== undefined,
        relabel(({ pod }) => ({ pod: `b${pod}` })),
      ),
    ],
  },
  k8s_cluster: { changes: [secondCluster('k8s_cluster')] },
  envCopy: { more: web, changes: [double({ env: 'prod' })] },
  zones: { changes: [byNode('zone')] },
  // Each node is listed by another shard than its pods, and the Deployment by both.
  shards: {
    more: web,
    changes: [
      byNode('zone', isState),
      where(
        ({ __name__ }) => __name__ === 'kube_node_info',
        relabel(({ node }) => ({ zone: node === n1 ? n2 : n1 })),
      ),
      where(
        ({ __name__ }) => __name__ === 'kube_replicaset_owner',
        double({ zone: n2, replicaset: 'web-old' }),
      ),
    ],
  },
  exportedByState: { changes: [exportNamespace(isState)] },
  exportedByUsage: { changes: [exportNamespace(isUsage)] },
  invisibleOnLarge: {
    capacityMib: 8192,
    more: [podOf('own/big-0', n2, 10, 1500)],
    changes: [where(of('big-0'), drop), where(({ __name__ = '' }) => /active_file/i.test(__name__), drop)],
  },
  labeledCopy: { changes: [double({ cluster: 'prod' })] },
  unlabeledCluster: {
    changes: [
      where(
        ({ node, pod = '' }) => node === n2 || pods.some((one) => one.name === pod && one.node === n2),
        relabel(() => ({ cluster: 'stage' })),
      ),
    ],
  },
  onlyOtel: {
    changes: [
      where(({ __name__ }) => __name__ !== 'kube_pod_info', drop),
      relabel(() => ({ __name__: 'k8s_pod_phase' })),
    ],
  },
  otel: {
    changes: [
      where(
        isUsage,
        relabel(({ __name__ = '' }) => ({ __name__: __name__.replace('container', 'k8s_pod') })),
      ),
    ],
  },
} satisfies Record<string, Store>;

const subjects = fc.oneof(
  fc.constantFrom(...pods).map(({ name }): Part => of(name)),
  fc.constantFrom('shop', 'ops', 'data').map(
    (name): Part =>
      (labels) =>
        labels.namespace === name,
  ),
  fc.constantFrom(n1, n2).map(
    (name): Part =>
      (labels) =>
        labels.node === name,
  ),
);
const metrics = [
  'kube_',
  'kube_pod_info',
  'kube_pod_status_phase',
  'kube_pod_container_resource_requests',
  'container_',
];
const faults = {
  dropped: drop,
  'ended 4 minutes ago': endBefore(4),
  'ended 7 minutes ago': endBefore(7),
  'on the other node': relabel(({ node }) => (node === undefined ? {} : { node: node === n1 ? n2 : n1 })),
  renamed: relabel(({ __name__ }) => ({ __name__: `old_${__name__}` })),
  doubled: double({ job: 'other' }),
  'doubled with other values': double({ job: 'other' }, 4),
};
const damages = await fc.sample(
  fc.tuple(subjects, fc.constantFrom(...metrics), fc.constantFrom(...Object.entries(faults)), fc.boolean()),
  { seed: 46, numRuns: 60 },
);

function* stored(
  id: string,
  { changes = [], more = [], capacityMib = 4096 }: Store,
): Generator<WrittenSeries> {
  const nodes = [n1, n2].map((name) => ({ name, capacityBytes: mi(capacityMib), system: () => mi(400) }));
  const times = {
    startMs: nowMs - 12 * minuteMs,
    endMs: nowMs,
    usageStepMs: minuteMs,
    stateStepMs: minuteMs,
  };
  const cluster = clusterOf({ nowMs, nodes, pods: [...pods, ...more] });
  for (const one of seriesOf(cluster, { ...times, externalLabels: { store: id } })) {
    yield* changes.reduce<readonly WrittenSeries[]>((all, change) => all.flatMap(change), [one]);
  }
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...Object.entries<Store>(stores).flatMap(([id, store]) => [...stored(id, store)]),
    ...damages.flatMap(([subject, metric, [, fault], isExported], i) => {
      const part: Part = (labels) => subject(labels) && (labels.__name__ ?? '').startsWith(metric);
      return [...stored(`${i}`, { changes: [where(part, fault), ...(isExported ? [exportNode] : [])] })];
    }),
  ]).then(remembering);
});
afterAll(() => prometheus.stop());

async function read(id: string, more: Partial<RefreshParts> = {}, url = prometheus.url): Promise<Snapshot> {
  const flags = { 'prometheus.url': url, 'prometheus.selector': `store="${id}"` };
  const config = loadConfig({ flags, environment: {} });
  const parts = await createPipeline(config, {
    client: clientFor(url),
    scope: queryScope(config),
  }).nextParts();
  return refreshOnce({ ...parts, ...more }, nowMs);
}

const orderOf = (ranked: RankedNode) => ranked.pods.map(({ pod }) => pod.name).join(' ');
const doubtsOf = ({ nodes }: Snapshot) => nodes.map(({ node }) => node.orderDoubts?.join() ?? '');
const statesOf = ({ nodes }: Snapshot) => nodes.map(({ signals }) => signals['memory.available'].state);
const unsized = ({ workloads }: Snapshot) =>
  workloads.filter(({ abstention }) => abstention === 'doubtful_inputs').map(({ workload }) => workload.name);
const advisesDeletion = (snapshot: Snapshot) =>
  nodeActions(snapshot.nodes[0] as RankedNode, snapshot).some(({ command }) => command.includes('delete'));

test.each([
  'whole',
  'churn',
  'lateState',
  'replicas',
  'labeledCopy',
  'envCopy',
  'zones',
  'shards',
  'byAddress',
  'shortHostName',
  'emptyCgroup',
  'nodeShutDown',
  'noStatsAtAll',
])('a healthy cluster is quiet: %s', async (id) => {
  const snapshot = await read(id);
  expect(doubtsOf(snapshot)).toEqual(['', '']);
  expect(snapshot.problems.filter(({ kind }) => kind !== 'pod_generations_overlap')).toEqual([]);
  expect(unsized(snapshot)).toEqual([]);
});

test.each([
  ['shard', ['pods_unlisted', ''], ['hog']],
  ['shardByAddress', ['pods_unlisted', ''], ['hog']],
  ['namespaces', ['', 'pods_unlisted'], []],
  ['invisible', ['memory_unexplained', ''], []],
  ['invisibleOnLarge', ['', 'memory_unexplained'], []],
  ['staleUsage', ['', 'usage_missing'], []],
  ['lostUsage', ['', 'usage_missing'], ['log']],
  ['hiddenUsage', ['usage_missing', ''], ['pay']],
  ['lostNamespace', ['', 'usage_missing'], ['small']],
  ['twoUsages', ['', 'two_values'], ['db']],
  ['elsewhere', ['node_differs', 'node_differs'], []],
])('doubts only the nodes and workloads concerned: %s', async (id, doubts, workloads) => {
  const snapshot = await read(id);
  expect(doubtsOf(snapshot)).toEqual(doubts);
  expect(unsized(snapshot)).toEqual(workloads);
  expect(statesOf(snapshot)[1]).toBe(doubts[1] === '' ? 'fine' : 'unknown');
  expect(snapshot.problems.map(({ kind }) => kind)).toEqual(['sources_disagree']);
});

test('names the pod of a missing shard, and advises no deletion of another', async () => {
  expect(advisesDeletion(await read('whole'))).toBe(true);
  const snapshot = await read('shard');
  expect(statesOf(snapshot)[0]).toBe('tight');
  expect(advisesDeletion(snapshot)).toBe(false);
  expect(snapshot.problems[0]?.message).toContain('does not list: shop/hog-0');
  expect(doubtsOf(await read('shard', { node: n1 }))).toEqual(['pods_unlisted']);
  expect(doubtsOf(await read('shard', { node: n2 }))).toEqual(['']);
});

test('knows no peak of a pod whose name other series have too', async () => {
  const flags = [`--prometheus.url=${prometheus.url}`, '--prometheus.selector=store="twoUsages"'];
  const { workloads }: ReviewJson = JSON.parse(
    await commandOutput(nowMs, ['review', '-o', 'json', ...flags]),
  );
  const rowOf = (name: string) => workloads.find(({ workload }) => workload === name);
  expect(rowOf('db')).toMatchObject({ peakBytes: null, timeOverRequestRatio: null, findings: [] });
  expect(rowOf('pay')?.peakBytes).toBeGreaterThanOrEqual(mi(550));
});

test('finds the memory of a node by its short host name', async () => {
  const headrooms = ({ nodes }: Snapshot) => nodes.map(({ headroom }) => headroom);
  const whole = headrooms(await read('whole'));
  expect(headrooms(await read('shortHostName'))).toEqual(whole);
  expect(headrooms(await read('shortHostName', { node: `${n2}.ec2.internal` }))).toEqual(whole.slice(1));
});

test('does not size a workload by its other pods if one runs without stats', async () => {
  const snapshot = await read('noStats');
  expect(doubtsOf(snapshot)).toEqual(['', '']);
  expect(snapshot.problems).toEqual([]);
  expect(unsized(snapshot)).toEqual(['log']);
});

test('still sizes the workloads that have a pod on a node without usage', async () => {
  const snapshot = await read('unscrapedNode');
  expect(snapshot.problems.map(({ kind }) => kind)).toEqual(['node_without_usage']);
  expect(unsized(snapshot)).toEqual([]);
});

test('notices a second cluster if only one of the two has a label', async () => {
  const snapshot = await read('unlabeledCluster');
  expect(doubtsOf(snapshot)).toEqual(['clusters_mixed', 'clusters_mixed']);
  expect(unsized(snapshot)).toHaveLength(snapshot.workloads.length);
  expect(snapshot.problems[0]?.message).toContain('the label cluster (stage) only for some nodes');
});

test.each([
  ['env', 'env'],
  ['envOfDeployments', 'env'],
  ['k8s_cluster', 'k8s_cluster'],
])('notices clusters that differ in another label: %s', async (id, label) => {
  const snapshot = await read(id);
  expect(doubtsOf(snapshot)).toEqual(Array(4).fill('clusters_mixed'));
  expect(unsized(snapshot)).toHaveLength(snapshot.workloads.length);
  expect(snapshot.problems[0]?.message).toContain(`2 values of the label ${label} (prod, stage)`);
});

test.each(['exportedByState', 'exportedByUsage'])(
  'gives one remedy for a renamed namespace: %s',
  async (id) => {
    const { problems, nodes } = await read(id);
    expect(problems).toMatchObject([{ remedy: expect.stringContaining('namespace=exported_namespace') }]);
    expect(nodes.map(({ complete }) => complete)).toEqual([false, false]);
  },
);

test('leaves out a deleted pod in a store without staleness markers', async () => {
  const snapshot = await read('unmarked');
  expect(snapshot.nodes.map(orderOf)).toEqual([trueOrders[n1], 'log-1 db-0']);
  expect(snapshot.problems).toEqual([]);
});

test('reads exported_node if only that label is renamed, also in later refreshes', async () => {
  const collect = withEvidence(createInputCollector());
  for (const more of [{}, { collect }, { collect }]) {
    const snapshot = await read('exported', more);
    expect(snapshot.nodes.map(orderOf)).toEqual(Object.values(trueOrders));
    expect(statesOf(snapshot)).toEqual(['tight', 'fine']);
    expect(snapshot.problems).toMatchObject([
      { kind: 'labels_renamed', remedy: expect.stringContaining('=exported_node') },
    ]);
  }
  expect((await read('exported', { node: n2 })).nodes.map(orderOf)).toEqual([trueOrders[n2]]);
});

test('sizes no workload if two clusters share the store', async () => {
  const snapshot = await read('clusters');
  expect(doubtsOf(snapshot)).toEqual(['clusters_mixed', 'clusters_mixed']);
  expect(unsized(snapshot)).toHaveLength(snapshot.workloads.length);
  expect(snapshot.problems).toMatchObject([{ remedy: expect.stringContaining('--labels.cluster=cluster') }]);
  const review = reviewCapacity(
    snapshot,
    { ...noFacts, unchecked: [] },
    { margin: 0.15, changesLimits: false },
  );
  expect(reviewPatches(review)).toMatch(/^# Left out: 4 workloads with .* contradictory series .*\n$/);
});

test("says that the store has OpenTelemetry's names", async () => {
  expect((await read('otel')).problems[0]?.message).toMatch(
    /OpenTelemetry.*k8s_pod_memory_working_set_bytes/,
  );
});

test.each([[[]], [['--kills']], [['shop/hog-0']]])(
  'evictions %s refuses a store without pods',
  async (words) => {
    const session = startSession({ nowMs });
    onTestFinished(() => session.end());
    const run = (id: string) =>
      session.run(
        'evictions',
        ...words,
        `--prometheus.url=${prometheus.url}`,
        `--prometheus.selector=store="${id}"`,
      );
    expect(await run('onlyOtel')).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining("OpenTelemetry's"),
    });
    expect(await run('none')).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining('no series of kube_pod_info'),
    });
  },
);

describe('with the default dialect', () => {
  async function warningProxy(warning: string, pattern: RegExp): Promise<string> {
    const backend = await startWireBackend(async (request, response) => {
      const body = new URLSearchParams(Buffer.concat(await request.toArray()).toString());
      const answer = await fetch(`${prometheus.url}${request.url}`, { method: 'POST', body });
      const warnings = pattern.test(body.get('query') ?? '') ? [warning] : [];
      json({ ...((await answer.json()) as object), warnings })(request, response);
    });
    return backend.url;
  }

  test.each([/kube_pod_info/, /container_memory_rss/, /timestamp/])(
    'a partial answer of Thanos for %s fails the refresh',
    async (pattern) => {
      const url = await warningProxy(
        'receive series from Addr: 10.0.0.7:10901: rpc error: code = Unavailable',
        pattern,
      );
      await expect(read('whole', {}, url)).rejects.toMatchObject({ kind: 'partial' });
    },
  );

  test.each([
    ['zone b is left out', 'backend_warning'],
    ['PromQL warning: failed to mix histograms', ''],
  ])('the warning "%s" gives the doubt "%s"', async (warning, doubt) => {
    const url = await warningProxy(warning, /kube_pod_info/);
    expect(doubtsOf(await read('whole', {}, url))).toEqual([doubt, doubt]);
  });
});

test('whatever part of the series is damaged, the order of each node is the true one or marked', async () => {
  const outcomes = { right: 0, marked: 0, wrong: [] as string[] };
  for (const [i, [, metric, [fault]]] of damages.entries()) {
    const snapshot = await read(`${i}`).catch((error: unknown) => {
      if (!(error instanceof UnusableInputsError)) throw error;
    });
    for (const [name, order] of Object.entries(trueOrders)) {
      const ranked = snapshot?.nodes.find(({ node }) => node.name === name);
      const isReported = snapshot?.problems.some(({ kind }) => kind === 'sources_disagree') ?? true;
      // One small pod that never had any series looks like a pod of which the kubelet has no stats, and is shown as one.
      const first = ranked?.pods[0];
      const isWithoutStats =
        first?.now.group === 'no_stats' &&
        first.pod.name.startsWith('log') &&
        /^(dropped|renamed)$/.test(fault);
      if (isWithoutStats && metric === 'container_') outcomes.marked++;
      else if (ranked === undefined ? isReported : !ranked.complete || ranked.node.orderDoubts)
        outcomes.marked++;
      else if (ranked !== undefined && orderOf(ranked) === order) outcomes.right++;
      else outcomes.wrong.push(`${i}: ${metric} ${fault}: ${name} has ${ranked && orderOf(ranked)}`);
    }
  }
  expect(outcomes.wrong).toEqual([]);
  expect(Math.min(outcomes.right, outcomes.marked)).toBeGreaterThan(20);
});
