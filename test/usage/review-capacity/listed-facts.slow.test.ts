/** A collector keeps no series of policies, owners or node labels. A command takes them from the Kubernetes API, as far as it may. */
// cspell:ignore nodegroup
import { afterAll, beforeAll, expect, test } from 'vitest';
import { gi, mi } from '../../../demo/cluster/units.ts';
import { requireTool } from '../../../demo/tools.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { on } from '../../sources/pool-store.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import type { ReviewJson } from '../../support/review.ts';
import { weekOf } from './pool-weeks.ts';

const nodes = ['web-0', 'web-1', 'api-0', 'api-1'];
const names = ['plain', 'scaled', 'vertical', 'operated', 'bounded'];
const namespaceOf = (name: string): string => (name === 'bounded' ? 'bank' : 'shop');
const container = { name: 'app', request: gi(2), limit: gi(4), usage: mi(400) };

const pods = [
  ...names.map((name, i) => ({
    ...on(nodes[i % 4] ?? '', `${name}-a1-x`, [200], container),
    namespace: namespaceOf(name),
  })),
  {
    ...on('web-0', 'report-29000000-x', [3], { name: 'app', request: mi(100), usage: mi(400) }),
    owner: { kind: 'Job', name: 'report-29000000' },
    workload: { kind: 'CronJob', name: 'report' },
    end: { atMs: ago(2), phase: 'Succeeded' },
  } as const,
];

const templateOf = (memory: string, limits = {}) => ({
  template: { spec: { containers: [{ name: 'app', resources: { requests: { memory }, limits } }] } },
});
const inShop = (name: string) => ({ namespace: 'shop', name });
const targetOf = (name: string) => ({ kind: 'Deployment', name });
const lists: Readonly<Record<string, readonly object[]>> = {
  nodes: nodes.map((name) => ({
    metadata: { name, labels: { 'eks.amazonaws.com/nodegroup': name.slice(0, 3) } },
  })),
  deployments: names.map((name) => ({
    metadata: {
      namespace: namespaceOf(name),
      name,
      ownerReferences: name === 'operated' ? [{ kind: 'Kafka', name: 'events', controller: true }] : [],
    },
    spec: templateOf('2Gi', { memory: '4Gi' }),
  })),
  cronjobs: [{ metadata: inShop('report'), spec: { jobTemplate: { spec: templateOf('100Mi') } } }],
  horizontalpodautoscalers: [
    {
      metadata: inShop('a'),
      spec: { scaleTargetRef: targetOf('scaled'), metrics: [{ resource: { name: 'memory' } }] },
    },
  ],
  verticalpodautoscalers: [
    { metadata: inShop('a'), spec: { targetRef: targetOf('vertical') } },
    { metadata: inShop('b'), spec: { targetRef: targetOf('plain'), updatePolicy: { updateMode: 'Off' } } },
    {
      metadata: inShop('c'),
      spec: {
        targetRef: targetOf('plain'),
        resourcePolicy: { containerPolicies: [{ containerName: '*', controlledResources: ['cpu'] }] },
      },
    },
  ],
  limitranges: [
    {
      metadata: { namespace: 'bank', name: 'floor' },
      spec: { limits: [{ type: 'Container', min: { memory: '1Gi' } }] },
    },
  ],
};

const session = startSession({
  environment: { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` },
  nowMs,
});
let prometheus: TestPrometheus;
beforeAll(async () => {
  const all = weekOf(Object.fromEntries(nodes.map((name) => [name, []])), pods, 26);
  prometheus = await startPrometheusWith(
    all.filter(({ labels }) => !/lease|job_owner|node_labels/.test(labels.__name__ ?? '')),
  );
});
afterAll(async () => {
  session.end();
  await prometheus.stop();
});

async function run(...words: string[]): Promise<string> {
  const { stdout, stderr } = await session.run(
    ...words,
    '--window.duration=1d',
    `--prometheus.url=${prometheus.url}`,
  );
  expect(stdout, stderr).not.toBe('');
  return stdout;
}

/** Returns the flags for an API that answers with the status of `statusOf`. */
async function apiFlags(statusOf: (path: string) => number = () => 200, own = lists): Promise<string[]> {
  const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) => {
    const items = own[/(\w+)\?/.exec(path)?.[1] ?? ''] ?? [];
    sendJson(response, { kind: 'List', metadata: {}, items }, statusOf(path));
  });
  return ['--kubernetes.pod-specs', `--kubeconfig=${kubeconfig}`];
}

async function reviewWith(flags: readonly string[]) {
  const { workloads, facts, capacity } = JSON.parse(
    await run('review', '-o', 'json', ...flags),
  ) as ReviewJson;
  const patched = workloads.filter(({ status }) => status === 'ready');
  return {
    patched: Object.fromEntries(patched.map((one) => [one.workload, one.plannedRequestBytes])),
    unchecked: facts?.flatMap(({ id, state }) => (state === 'unchecked' && id !== 'evictions' ? id : [])),
    summary: capacity?.[0]?.summary.join(' '),
    pools: capacity?.[0]?.pools.map(({ pool }) => pool).sort(),
  };
}

test('with only series, the offer has its conditions, and each view names what was not checked once', async () => {
  const { patched, summary } = await reviewWith([]);
  expect(Object.keys(patched)).toEqual(expect.arrayContaining(names));
  expect(summary).toMatch(
    /You can remove [^.]*, if equal nodes are one pool and no disruption budget refuses[,.]/,
  );
  expect((await run('review')).match(/Not checked.*/g)).toEqual([
    'Not checked: HPAs, VPAs, LimitRanges, owners and init containers. Add --kubernetes.pod-specs.',
  ]);
  expect((await run('review', '--patch')).match(/Not checked[^.]*/g)).toEqual([
    'Not checked: HorizontalPodAutoscalers, VerticalPodAutoscalers, LimitRanges, owners of Deployments and init containers',
  ]);
});

test('the API supplies every fact, and a CronJob gets its patch', async () => {
  const flags = await apiFlags();
  expect(await reviewWith(flags)).toEqual({
    patched: { plain: expect.any(Number), bounded: gi(1), report: expect.any(Number) },
    unchecked: [],
    summary: expect.not.stringContaining('You can remove'),
    pools: ['api', 'web'],
  });
  expect(await run('review', ...flags)).not.toContain('Not checked');
  expect(await run('check', ...flags)).toMatch(/Read: .*VerticalPodAutoscalers/s);
});

test('check names the missing owners of Jobs once, and not if the API supplies them', async () => {
  expect((await run('check')).match(/kube_job_owner/g)).toHaveLength(1);
  expect(await run('check', ...(await apiFlags()))).not.toMatch(/kube_job_owner|get no patch/);
});

test('init containers with requests stay unchecked, and the flag is not advised again', async () => {
  const { spec } = templateOf('2Gi').template;
  const template = { spec: { ...spec, initContainers: spec.containers } };
  const statefulsets = [{ metadata: inShop('store'), spec: { template } }];
  const flags = await apiFlags(undefined, { ...lists, statefulsets });
  expect((await reviewWith(flags)).unchecked).toEqual(['init_containers']);
  expect(await run('check', ...flags)).not.toContain('--kubernetes.pod-specs');
  expect(await run('review', ...flags)).toContain('Not checked: init containers. See evictrank check ');
});

test('what may not be listed stays unchecked, and fails nothing', async () => {
  const { patched, unchecked } = await reviewWith(
    await apiFlags((path) => (/limitranges|verticalpod/.test(path) ? 403 : 200)),
  );
  expect(unchecked).toEqual(['vertical_autoscalers', 'limit_ranges']);
  expect(new Set(Object.keys(patched))).toEqual(new Set(['bounded', 'plain', 'report', 'vertical']));
});

test('a cluster without the definition of VerticalPodAutoscalers has none', async () => {
  const flags = await apiFlags((path) => (path.includes('autoscaling.k8s.io') ? 404 : 200));
  expect((await reviewWith(flags)).unchecked).toEqual([]);
});

test.each([
  { what: 'one equal node name', others: ['web-0', 'other'].map((name) => ({ metadata: { name } })) },
  {
    what: 'equal names of other machines',
    others: nodes.map((name) => ({ metadata: { name }, status: { nodeInfo: { systemUUID: 'other' } } })),
  },
])("another cluster's API with $what supplies nothing", async ({ others }) => {
  const flags = await apiFlags(undefined, { ...lists, nodes: others });
  expect(await reviewWith(flags)).toEqual(await reviewWith([]));
});
