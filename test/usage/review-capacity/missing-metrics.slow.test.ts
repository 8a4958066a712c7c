/**
 * Missing data is never good news. This cluster has many reasons not to lower a request or remove a node. The review and the
 * page are asked again without each of its metrics, and with a shorter history. They may then only say less, or name the gap.
 */
// cspell:ignore persistentvolumeclaims

import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { unseal } from '../../../src/base/foundation/sealed.ts';
import { sentences } from '../../../src/base/foundation/words.ts';
import { allOfObjects, factCatalogue } from '../../../src/rank/inputs/facts/catalogue.ts';
import type { FactRow } from '../../../src/rank/inputs/facts/rows.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import type { EvictionList } from '../../../src/show/answers/incidents/past.ts';
import type { PodExplanation } from '../../../src/show/answers/pods/pod-explanation.ts';
import type { PoolList } from '../../../src/show/answers/pools/pools.ts';
import type { Status } from '../../../src/show/answers/status.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';
import { on, only, range } from '../../sources/pool-store.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import type { ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';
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
    one(
      'kube_resourcequota',
      { namespace: 'vault', resourcequota: 'all', resource: 'pods', type: 'hard' },
      10,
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
// The collector has an allow-list, so nothing vouches for a metric without series.
const series = [...weekOf(nodes, pods, hours), ...objectSeries()].filter(
  ({ labels }) => labels.__name__ !== allOfObjects,
);
const metrics = [...new Set(series.map(({ labels }) => labels.__name__ ?? ''))];

let prometheus: TestPrometheus;
let whole: Answers;

type PlannedRow = Pick<
  WorkloadList['workloads'][number],
  'status' | 'oomKills' | 'plannedChangeBytes' | 'plannedRequestBytes'
> & { readonly workload: string };

/** What the review or the page says. */
interface View {
  readonly workloads: readonly PlannedRow[];
  readonly capacity: PoolList['capacity'];
  readonly facts: readonly FactRow[];
  /** The facts that the patches name as not checked. */
  readonly caveat: string;
  /** Events of which the view says that there were none, and pods that it calls safe. */
  readonly calm: readonly string[];
}

type Answers = Readonly<Record<'review' | 'page', View | undefined>>;

const caveatIn = (patches: string): string =>
  /^# .*(?:Not checked|not collected).*/m.exec(patches)?.[0] ?? '';

/** Returns undefined if the review refuses to answer. */
async function reviewAt(url: string): Promise<View | undefined> {
  const session = startSession({ nowMs });
  onTestFinished(session.end);
  const words = ['review', '--window.duration=1d', `--prometheus.url=${url}`];
  const { status, stdout, stderr } = await session.run(...words, '--output=json');
  if (status !== 0) return void expect(stderr).toMatch(/no series/);
  const { workloads, capacity, facts, window } = JSON.parse(stdout) as ReviewJson;
  // Only a cut that the whole store doesn't get needs a caveat.
  const hasOtherCut = workloads.some((one) => isCut(one) && stemOf(one) !== 'large');
  const patches = hasOtherCut ? (await session.run(...words, '--patch')).stdout : '';
  const calm = (['evictions', 'oomKills'] as const).filter((events) => unseal(window[events].count) === 0);
  return {
    workloads,
    capacity: capacity as View['capacity'],
    facts: facts ?? [],
    caveat: caveatIn(patches),
    calm,
  };
}

/**
 * Returns undefined if the service has no data.
 * @param pools what the page must come to offer. On a busy machine, its first offers are from before its plan.
 */
async function pageAt(url: string, pools?: ReturnType<typeof offersIn>): Promise<View | undefined> {
  const flags = ['--window.duration=1d', '--refresh.interval=1h'];
  const service = await startServiceAt(nowMs, url, flags, '/-/healthy');
  onTestFinished(service.stop);
  const get = <Answer>(path: string): Promise<Answer> => service.json(`/api/v1/${path}`);
  const { ready } = await service.statusWhen(({ lastRefresh }) => lastRefresh.outcome !== null);
  if (!ready) return undefined;
  const isDone = ({ data }: Status): boolean =>
    !!data?.facts &&
    ['plan', 'removable_nodes'].every((extra) =>
      data.extras.some(({ name, ageSeconds }) => name === extra && ageSeconds !== null),
    );
  const patience = { timeout: 90_000, interval: 100 };
  await vi.waitUntil(async () => isDone(await get('status')), patience);
  if (pools) await vi.waitFor(async () => expect(offersIn(await get('pools'))).toEqual(pools), patience);
  const [kills, evictions, killed, patches] = await Promise.all([
    get<KillList>('kills?since=1d'),
    get<EvictionList>('evictions?since=1d'),
    Promise.all(['killed', 'sidecar'].map((name) => get<PodExplanation>(`pods/shop/${name}-a1-p0`))),
    service.get('/api/v1/workloads?format=patch'),
  ]);
  // A time before the data says nothing about a pod.
  const before = await service.get(
    `/api/v1/pods/shop/large-a1-p0?at=${new Date(ago(hours + 2)).toISOString()}`,
  );
  expect(before.body).toContain('Prometheus has no data of pods');
  return {
    workloads: (await get<WorkloadList>('workloads')).workloads,
    capacity: (await get<PoolList>('pools')).capacity,
    facts: (await get<Status>('status')).data?.facts ?? [],
    caveat: caveatIn(patches.body),
    calm: sentences(
      kills.kills.length === 0 && kills.isCollected && kills.caveats.length === 0 && 'oomKills',
      evictions.evictions.length + evictions.unattributed.length + evictions.caveats.length === 0 &&
        'evictions',
      killed.some(({ verdict }) => verdict?.level === 'safe') && 'a killed pod',
    ),
  };
}

async function answersAt(url: string, asksPage = true): Promise<Answers> {
  const [review, page] = await Promise.all([reviewAt(url), asksPage ? pageAt(url) : undefined]);
  return { review, page };
}

/** Every selector names its metric, so renaming one in all queries removes it from the store. */
async function storeWithout(metric: string): Promise<string> {
  const proxy = await startWireServer((response, { path = '', form }) => {
    form.set('query', (form.get('query') ?? '').replaceAll(new RegExp(`\\b${metric}\\b`, 'g'), 'removed'));
    response.sendDate = false;
    fetch(prometheus.url + path, { method: 'POST', body: form })
      .then(async (answer) => sendJson(response, await answer.json(), answer.status))
      .catch(() => response.destroy());
  });
  return proxy.url;
}

beforeAll(async () => {
  prometheus = await remembering(await startPrometheusWith(series));
});
afterAll(() => prometheus.stop());

/** Without owners, a workload has the name of its ReplicaSet or pod. */
const stemOf = ({ workload }: PlannedRow): string => workload.split('-')[0] ?? '';
const poolsOf = ({ capacity }: Pick<View, 'capacity'>) => capacity?.flatMap((cluster) => cluster.pools) ?? [];
const offersIn = (view: Pick<View, 'capacity'>) =>
  poolsOf(view).map((one) => [one.pool, one.removableNodes?.length, one.removableNodesAfterPlan?.length]);
const isCut = ({ status, plannedChangeBytes }: PlannedRow): boolean =>
  status === 'ready' && (plannedChangeBytes ?? 0) < 0;
const uncheckedIn = (view?: View): FactRow[] =>
  view?.facts.filter(({ state }) => state === 'unchecked') ?? [];

function offered(view: View, field: 'removableNodes' | 'removableNodesAfterPlan'): number {
  return poolsOf(view).reduce((sum, pool) => sum + (pool[field]?.length ?? 0), 0);
}

/** Lists what a view claims beyond the one that has all series, without naming the gap in the same place. */
function betterNews(view: View | undefined, full: View | undefined): string[] {
  if (view === undefined || full === undefined) return [];
  const gaps = uncheckedIn(view).filter(({ id }) => !uncheckedIn(full).some((one) => one.id === id));
  const news = [...view.calm.map((subject) => `calm about ${subject}`)];
  for (const workload of view.workloads) {
    const known = full.workloads.find((one) => stemOf(one) === stemOf(workload));
    const rightBytes = (known && isCut(known) ? known.plannedRequestBytes : null) ?? Infinity;
    const isLower = isCut(workload) && (workload.plannedRequestBytes ?? 0) < rightBytes;
    if (isLower && (known?.oomKills || !gaps.some(({ name }) => view.caveat.includes(name))))
      news.push(`lowers ${stemOf(workload)}`);
    if (known?.oomKills && workload.oomKills === 0) news.push(`no kills of ${stemOf(workload)}`);
  }
  const hasCondition = /You can remove [^.]*, if /.test(view.capacity?.[0]?.summary.join(' ') ?? '');
  for (const field of ['removableNodes', 'removableNodesAfterPlan'] as const)
    if (offered(view, field) > offered(full, field) && !hasCondition) news.push(`more ${field}`);
  return news;
}

const newsIn = ({ review, page }: Answers) => ({
  review: betterNews(review, whole.review),
  page: betterNews(page, whole.page),
});

test('with all metrics, only one workload is lowered, and only one pool shrinks', async () => {
  const review = (await reviewAt(prometheus.url)) as View;
  whole = { review, page: await pageAt(prometheus.url, offersIn(review)) };
  for (const view of [whole.review, whole.page] as View[]) {
    expect(view.workloads.filter(isCut).map(stemOf)).toEqual(['large']);
    expect(poolsOf(view).flatMap(({ pool, removableNodes }) => (removableNodes?.length ? pool : []))).toEqual(
      ['roomy'],
    );
    expect(view.capacity?.[0]?.summary.join(' ')).toMatch(/You can remove 1 of 21 nodes now\./);
    expect(view).toMatchObject({ calm: [], caveat: '' });
  }
});

/** A service takes seconds to start, and shares its plan with the review. So the page is asked without the series of each fact. */
const ofFacts = Object.values(factCatalogue).flatMap(({ needs }) =>
  needs.map(({ metric }) => metric as string),
);

test.each(metrics)('without %s, no view has better news', async (metric) => {
  const asksPage = ofFacts.includes(metric) || metric === 'kube_node_labels';
  expect(newsIn(await answersAt(await storeWithout(metric), asksPage))).toEqual({ review: [], page: [] });
});

test('without the reasons of init containers, only a workload with a native sidecar loses its cut', async () => {
  const url = await storeWithout('kube_pod_init_container_status_last_terminated_reason');
  const { workloads = [], facts = [] } = (await reviewAt(url)) ?? {};
  expect(workloads.filter(isCut).map(stemOf)).toEqual(['large']);
  expect(workloads.filter(({ oomKills }) => oomKills === null).map(stemOf)).toEqual(['sidecar']);
  expect(facts.find(({ id }) => id === 'sidecar_kills')?.state).toBe('unchecked');
  const session = startSession({ nowMs });
  onTestFinished(session.end);
  const { stdout } = await session.run(
    'review',
    '--patch',
    '--window.duration=1d',
    `--prometheus.url=${url}`,
  );
  expect(caveatIn(stdout)).toBe('# Not checked: OOM kills of sidecars. See evictrank check.');
});

test('with a shorter history, no view has better news, and each names the real period', async () => {
  const short = await startPrometheusWith(series.flatMap((one) => only(one, (ms) => ms > ago(10))));
  const { url, stop } = await remembering(short);
  onTestFinished(stop);
  const answers = await answersAt(url);
  expect(newsIn(answers)).toEqual({ review: [], page: [] });
  for (const view of [answers.review, answers.page])
    expect(uncheckedIn(view)[0]?.reason).toMatch(/^Prometheus has data for only 1[01] hours of 1 day$/);
  const session = startSession({ nowMs });
  onTestFinished(session.end);
  const { stdout, stderr } = await session.run('evictions', '--kills', `--prometheus.url=${url}`);
  expect(stdout + stderr).toMatch(/Prometheus has data for only 1[01] hours of 7 days/);
  expect((await session.run('shop/large', `--prometheus.url=${url}`)).stdout).toMatch(
    /^1[01] h .*no OOM kills/m,
  );
});
