/**
 * Missing data is never good news. This cluster has many reasons not to lower a request or remove a node. The review is repeated
 * without each of its metrics, and may then only say less.
 */
// cspell:ignore persistentvolumeclaims
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';
import { on, range } from '../../sources/pool-store.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import type { ReviewJson } from '../../support/review.ts';
import { present, weekOf } from './pool-weeks.ts';

const hours = 27;
const always = [200];
const oversized: ContainerSpec = { name: 'app', request: gi(1), usage: mi(200) };
const fitting: ContainerSpec = { name: 'app', request: mi(256), usage: mi(220) };
const kill = { atMs: ago(5), reason: 'OOMKilled' } as const;

/** Only `roomy` can give up a node. Each other pool is named after what keeps its nodes. */
const pools = ['roomy', 'cpu', 'memory', 'night', 'volumes', 'budget', 'cordon'];
const onEach = (pool: string, name: string, life: number[], container: ContainerSpec): PodSpec[] =>
  range(3).map((i) => on(`${pool}-${i}`, `${name}${i}-a1-p0`, life, container));
const single = (name: string, ...containers: ContainerSpec[]): PodSpec => ({
  ...on('memory-0', `${name}-a1-p0`, always, oversized),
  containers,
});

const pods: PodSpec[] = [
  ...onEach('roomy', 'web', always, fitting),
  ...onEach('cpu', 'encoder', always, { ...fitting, cpuRequest: 2.5 }),
  ...onEach('memory', 'cache', always, { name: 'app', request: gi(7), usage: gi(6) }),
  ...onEach('night', 'idle', always, fitting),
  ...onEach('night', 'worker', [14, 11], { name: 'app', request: gi(9), usage: gi(8) }),
  ...onEach('volumes', 'db', always, fitting),
  ...onEach('budget', 'quorum', always, fitting).map((pod) => ({ ...pod, namespace: 'vault' })),
  ...onEach('cordon', 'proxy', always, { name: 'app', request: gi(4), usage: gi(3.4) }),
  // Of these, only `large` may get the full cut.
  single('large', oversized),
  single('killed', oversized, { ...oversized, name: 'agent', limit: gi(1), restarts: [kill] }),
  single('sidecar', oversized, {
    ...oversized,
    name: 'mesh',
    role: 'sidecar',
    limit: gi(1),
    restarts: [kill],
  }),
  single('migrating', oversized, { name: 'migrate', role: 'init', request: gi(1) }),
  single('scaled', oversized),
  single('vertical', oversized),
  single('operated', oversized),
  { ...single('bounded', oversized), namespace: 'bounded' },
  { ...single('evicted', fitting), end: { atMs: ago(3), phase: 'Failed', reason: 'Evicted' } },
];

function objectSeries(): WrittenSeries[] {
  const one = (__name__: string, labels: Record<string, string>, value = 1): WrittenSeries => {
    const series = present({ __name__, ...labels }, hours);
    return { ...series, values: series.values.map(() => value) };
  };
  const namespace = 'shop';
  const autoscaler = { namespace, horizontalpodautoscaler: 'scaled' };
  const budget = { namespace: 'vault', poddisruptionbudget: 'quorum' };
  return [
    one('kube_horizontalpodautoscaler_info', {
      ...autoscaler,
      scaletargetref_kind: 'Deployment',
      scaletargetref_name: 'scaled',
    }),
    one('kube_horizontalpodautoscaler_spec_target_metric', { ...autoscaler, metric_name: 'memory' }, 75),
    one('kube_horizontalpodautoscaler_spec_max_replicas', autoscaler, 5),
    one('kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode', {
      namespace,
      verticalpodautoscaler: 'vertical',
      target_kind: 'Deployment',
      target_name: 'vertical',
      update_mode: 'Auto',
    }),
    one('kube_deployment_owner', {
      namespace,
      deployment: 'operated',
      owner_kind: 'Kafka',
      owner_name: 'events',
      owner_is_controller: 'true',
    }),
    one(
      'kube_limitrange',
      { namespace: 'bounded', limitrange: 'floor', type: 'Container', resource: 'memory', constraint: 'min' },
      gi(1),
    ),
    one('kube_poddisruptionbudget_status_pod_disruptions_allowed', budget, 0),
    one('kube_poddisruptionbudget_status_expected_pods', budget, 3),
    ...['cordon-1', 'cordon-2'].map((node) =>
      one('kube_node_spec_taint', { node, key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }),
    ),
    ...pools.flatMap((pool) =>
      range(3).map((i) =>
        one('kube_node_spec_unschedulable', { node: `${pool}-${i}` }, Number(pool === 'cordon' && i > 0)),
      ),
    ),
    ...range(3).flatMap((i) => {
      const claim = { namespace, persistentvolumeclaim: `data-${i}` };
      return [
        one('kube_pod_spec_volumes_persistentvolumeclaims_info', { ...claim, pod: `db${i}-a1-p0` }),
        one('kube_persistentvolumeclaim_info', { ...claim, volumename: `pv-${i}` }),
        one('kube_persistentvolume_info', { persistentvolume: `pv-${i}`, local_path: '/data' }),
      ];
    }),
  ];
}

const nodes = Object.fromEntries(pools.flatMap((pool) => range(3).map((i) => [`${pool}-${i}`, []])));
const series = [...weekOf(nodes, pods, hours), ...objectSeries()];
const metrics = [...new Set(series.map(({ labels }) => labels.__name__ ?? ''))];

let prometheus: TestPrometheus;
let whole: ReviewJson;

/** Returns undefined if the review refuses to answer. */
async function reviewAt(url: string): Promise<ReviewJson | undefined> {
  const session = startSession({ nowMs });
  const words = ['review', '--output=json', '--window.duration=1d', `--prometheus.url=${url}`];
  const { status, stdout, stderr } = await session.run(...words).finally(session.end);
  if (status === 0) return JSON.parse(stdout) as ReviewJson;
  expect(stderr).toMatch(/no series/);
  return undefined;
}

/** Every selector names its metric, so renaming one in all queries removes it from the store. */
async function storeWithout(metric: string): Promise<string> {
  const proxy = await startWireServer((response, { path = '', form }) => {
    form.set('query', (form.get('query') ?? '').replaceAll(new RegExp(`\\b${metric}\\b`, 'g'), 'removed'));
    fetch(prometheus.url + path, { method: 'POST', body: form })
      .then(async (answer) => sendJson(response, await answer.json(), answer.status))
      .catch(() => response.destroy());
  });
  return proxy.url;
}

beforeAll(async () => {
  prometheus = await startPrometheusWith(series);
  whole = (await reviewAt(prometheus.url)) as ReviewJson;
});
afterAll(() => prometheus.stop());

type Workload = ReviewJson['workloads'][number];

/** Without owners, a workload has the name of its ReplicaSet or pod. */
const stemOf = ({ workload }: Workload): string => workload.split('-')[0] ?? '';
const poolsOf = ({ capacity }: ReviewJson) => capacity?.flatMap((cluster) => cluster.pools) ?? [];
const isCut = ({ status, plannedChangeBytes }: Workload): boolean =>
  status === 'ready' && (plannedChangeBytes ?? 0) < 0;

function offered(review: ReviewJson, field: 'removableNodes' | 'removableNodesAfterPlan'): number {
  return poolsOf(review).reduce((sum, pool) => sum + (pool[field]?.length ?? 0), 0);
}

/** Lists what a review claims beyond the review that has all metrics. */
function betterNews(review: ReviewJson): string[] {
  const news: string[] = [];
  for (const workload of review.workloads) {
    const known = whole.workloads.find((one) => stemOf(one) === stemOf(workload));
    const rightBytes = (known && isCut(known) ? known.plannedRequestBytes : null) ?? Infinity;
    if (isCut(workload) && (workload.plannedRequestBytes ?? 0) < rightBytes)
      news.push(`lowers ${stemOf(workload)}`);
    if (known?.oomKills && workload.oomKills === 0) news.push(`no kills of ${stemOf(workload)}`);
  }
  if (offered(review, 'removableNodes') > offered(whole, 'removableNodes')) news.push('offers more nodes');
  if (offered(review, 'removableNodesAfterPlan') > offered(whole, 'removableNodesAfterPlan'))
    news.push('offers more nodes after the changes');
  for (const events of ['evictions', 'oomKills'] as const)
    if (review.window[events].count === 0) news.push(`no ${events}`);
  return news;
}

test('with all metrics, only one workload is lowered, and only one pool shrinks', () => {
  expect(whole.workloads.filter(isCut).map(stemOf)).toEqual(['large']);
  expect(poolsOf(whole).flatMap(({ pool, removableNodes }) => (removableNodes?.length ? pool : []))).toEqual([
    'roomy',
  ]);
  expect(whole.window).toMatchObject({ evictions: { count: 1 }, oomKills: { count: 2 } });
});

const moreNodes = ['offers more nodes', 'offers more nodes after the changes'];

/** What a review still claims without these metrics. docs/reference/inputs.md lists them for users. */
const unnoticed: Readonly<Record<string, readonly string[]>> = {
  kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode: ['lowers vertical'],
  kube_deployment_owner: ['lowers operated'],
  kube_limitrange: ['lowers bounded'],
  kube_node_labels: moreNodes,
  kube_pod_init_container_resource_requests: ['lowers migrating'],
  kube_pod_init_container_status_restarts_total: ['lowers sidecar', 'no kills of sidecar'],
  kube_poddisruptionbudget_status_pod_disruptions_allowed: moreNodes,
};

test.each(metrics)('without %s, the review has no better news', async (metric) => {
  const review = await reviewAt(await storeWithout(metric));
  expect(review ? betterNews(review) : []).toEqual(unnoticed[metric] ?? []);
});

test.each(['last_terminated_reason', 'restarts_total'])(
  'without %s, a workload that never restarted keeps its cut',
  async (name) => {
    const review = await reviewAt(await storeWithout(`kube_pod_container_status_${name}`));
    expect(review?.workloads.filter(isCut).map(stemOf)).toEqual(['large']);
  },
);
