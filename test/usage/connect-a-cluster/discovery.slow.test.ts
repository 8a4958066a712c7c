import { get } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { type NamedService, parseServiceChoice } from '../../../src/base/config/service-choice.ts';
import { readClusterIdentity } from '../../../src/base/kubernetes/cluster-identity.ts';
import { addressText, proxyPath } from '../../../src/base/kubernetes/services.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { findCandidates, namedCandidate } from '../../../src/sources/discovery/candidates.ts';
import { findOwnSeries } from '../../../src/sources/discovery/own-series.ts';
import { lookalikes, service, stores } from '../../base/kubernetes/chart-services.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const mi = 2 ** 20;
const hourMs = 3_600_000;
const nowMs = fixedMoment();
const pod = { namespace: 'shop', name: 'db-0', uid: 'own', startedAtMs: nowMs - 48 * hourMs };
const other = { uid: 'other', startedAtMs: pod.startedAtMs + 5_000, usedMi: 900 };

/** One node with one pod. All clusters use the same names, unless `differences` has others. */
function cluster(external: object, differences = {}) {
  const { name, uid, node, startedAtMs, usedMi, kind } = {
    ...pod,
    node: 'n1',
    usedMi: 300,
    kind: '',
    ...differences,
  };
  const own = { namespace: 'shop', pod: name };
  const state = { ...own, ...(uid && { uid }) };
  const rows: [string, object, number][] = [
    ['kube_node_info', { node }, 1],
    ['kube_node_status_capacity', { node, resource: 'memory' }, 4096 * mi],
    ['kube_node_status_allocatable', { node, resource: 'memory' }, 3500 * mi],
    ['node_memory_working_set_bytes', { node }, 1000 * mi],
    [
      'kube_pod_info',
      {
        ...state,
        node,
        priority_class: 'high',
        ...(kind && { created_by_kind: kind, created_by_name: 'db' }),
      },
      1,
    ],
    ['kube_pod_start_time', state, startedAtMs / 1000],
    ['kube_pod_status_phase', { ...state, phase: 'Running' }, 1],
    ['kube_pod_container_resource_requests', { ...state, container: 'db', resource: 'memory' }, 100 * mi],
    ['pod_memory_working_set_bytes', { ...own, node }, usedMi * mi],
  ];
  return rows
    .filter(([, , value]) => value > 0)
    .map(([__name__, labels, value]) => ({ labels: { __name__, ...labels, ...external }, value }));
}

const [a, b] = [{ cluster: 'a' }, { cluster: 'b' }];
const contents: [string, ReturnType<typeof cluster>[], string[] | RegExp][] = [
  [
    'two clusters with equal names',
    [cluster(a, other), cluster(b, { kind: 'StatefulSet' })],
    ['cluster="b"'],
  ],
  ['only this cluster', [cluster({ prometheus: 'k8s' })], []],
  ['two replicas', [cluster({ ...a, replica: '0' }), cluster({ ...a, replica: '1' })], ['cluster="a"']],
  ['a label only on the other cluster', [cluster({}), cluster(a, other)], ['cluster=""']],
  ['an unusual cluster label', [cluster({ site: 'x"y' }), cluster({ site: 'z' }, other)], ['site="x\\"y"']],
  ['no UIDs', [cluster(a, { ...other, uid: '' }), cluster(b, { uid: '' })], ['cluster="b"']],
  ['only another cluster', [cluster({}, other)], /do not match the pods of this cluster/],
  ['only another cluster, without UIDs', [cluster({}, { ...other, uid: '' })], /do not match/],
  ['twins without a label', [cluster({ job: 'x' }), cluster({ job: 'y' }, other)], /mix.*shop\/db-0/],
  ['strangers without a label', [cluster({}), cluster({}, { name: 'x', node: 'n2' })], /mix.*: n2/],
  [
    'usage only of the other cluster',
    [cluster(b, { usedMi: 0 }), cluster(a, other)],
    /not their memory usage/,
  ],
  [
    'a deleted node that was drained',
    [cluster({}), cluster({}, { name: 'x', node: 'gone', kind: 'DaemonSet' })],
    [],
  ],
  [
    'one deleted node of three',
    [cluster({}), cluster({}, { name: 'x', node: 'gone' }), cluster({}, { name: 'y', node: 'n3' })],
    [],
  ],
  ['nothing', [], /no current series of kube_pod_info/],
];
/** Each content has its own moment in one Prometheus. The first is the present. */
const momentOf = (index: number) => nowMs - index * 120_000;

/** The pod shop/cache-0, evicted three hours ago. */
function pastEviction() {
  const timesMs = Array.from({ length: 20 }, (_, i) => nowMs - 3 * hourMs + i * 60_000);
  const reason = {
    __name__: 'kube_pod_status_reason',
    namespace: 'shop',
    pod: 'cache-0',
    uid: 'old',
    reason: 'Evicted',
    ...b,
  };
  const owner = { created_by_kind: 'StatefulSet', created_by_name: 'cache' };
  return [
    ...cluster(b, { name: 'cache-0', uid: 'old' }).map(({ labels, value }) => ({
      labels: { ...labels, ...(labels.__name__ === 'kube_pod_info' && owner) },
      timesMs,
      values: timesMs.map(() => value),
    })),
    { labels: reason, timesMs, values: timesMs.map((_, i) => Number(i >= 10)) },
  ];
}

/** Ten minutes before all contents, so that some step of a range query has data, whatever the time of day. */
function earlierNode() {
  const timesMs = Array.from({ length: 11 }, (_, i) => momentOf(contents.length) - (15 - i) * 60_000);
  const labels = { __name__: 'kube_node_info', node: 'n1', instance: 'earlier', ...b };
  return { labels, timesMs, values: timesMs.map(() => 1), staleAtMs: momentOf(contents.length) - 270_000 };
}

const environment = { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` };
const session = startSession({ environment, nowMs });
let prometheus: TestPrometheus;
beforeAll(async () => {
  const written = contents.flatMap(([, clusters], index) =>
    clusters.flat().map(({ labels, value }) => ({
      labels: { ...labels, instance: String(index) },
      timesMs: [momentOf(index) - 60_000, momentOf(index)],
      values: [value, value],
      staleAtMs: momentOf(index) + 30_000,
    })),
  );
  prometheus = await startPrometheusWith([...written, ...pastEviction(), earlierNode()]);
});
afterAll(async () => {
  session.end();
  await prometheus.stop();
});

it('recognizes the query APIs of common charts, and nothing else of them', async () => {
  const found = await findCandidates(async () => ({ items: [...lookalikes, ...Object.values(stores)] }));
  expect(found.map((one) => `${one.dialect} ${addressText(one)}`)).toEqual([
    'prometheus monitoring/stack-prometheus:9090',
    'prometheus monitoring/prometheus-k8s:9090',
    'prometheus monitoring/prometheus-server:80',
    'thanos monitoring/thanos-query:9090',
    'thanos monitoring/my-query:9090',
    'victoriametrics monitoring/vm-server:8428',
    'victoriametrics monitoring/vmsingle-stack:8429',
    'victoriametrics monitoring/vm-vmselect:8481/select/0/prometheus',
    'mimir monitoring/mimir-query-frontend:8080/prometheus',
    'mimir monitoring/mimir-gateway:80/prometheus',
    'prometheus monitoring/prometheus-operated:9090',
  ]);
});

it.each([
  ['m/vm', 'vm:8481/proxy/select/0/prometheus'],
  ['m/vm/', 'vm:8481/proxy'],
  ['https:m/vm:http/select/1:2/prometheus/', 'https:vm:http/proxy/select/1:2/prometheus'],
])('completes --prometheus.service=%s from the Service', async (text, path) => {
  const named = parseServiceChoice(text) as NamedService;
  const candidate = await namedCandidate(async () => stores.vmselect, named, 'prometheus');
  expect(proxyPath(candidate)).toBe(`/api/v1/namespaces/m/services/${path}`);
});

it.each(contents)('selects this cluster, or refuses, in a store with %s', async (name, _series, expected) => {
  const config = loadConfig({ flags: { 'prometheus.url': prometheus.url }, environment: {} });
  const client = createPrometheusClient(config);
  const timeMs = momentOf(contents.findIndex(([one]) => one === name));
  const identity = { nodes: new Set(['n1', 'n3']), pods: [pod] };
  const own = findOwnSeries(identity, { client, scope: queryScope(config), timeMs }).finally(client.close);
  if (expected instanceof RegExp) await expect(own).rejects.toThrow(expected);
  else expect(await own).toEqual({ matchers: expected, strangers: name.includes('deleted') ? ['gone'] : [] });
});

/** A pod of the API that no store has. */
const unknownPod = (namespace: string, name: string, ageMs = 48 * hourMs) => ({
  metadata: { namespace, name, uid: name },
  spec: { nodeName: 'n1', containers: [] },
  status: { phase: 'Running', startTime: new Date(nowMs - ageMs).toISOString() },
});

it('samples other namespaces too if the first has the oldest pods, and fills the first page', async () => {
  const pods = (namespace: string, ageMs: number) =>
    Array.from({ length: 30 }, (_, i) => unknownPod(namespace, `p${i}`, ageMs));
  const identity = await readClusterIdentity(async (path) => {
    if (path.includes('nodes')) return { items: [] };
    if (path.includes('continue=')) return { items: pods('shop', hourMs) };
    return { items: pods('bank', 2 * hourMs), metadata: { continue: 'next' } };
  });
  expect(identity.pods.filter(({ namespace }) => namespace === 'shop')).toHaveLength(10);
});

/** An API server that proxies every Service to the Prometheus. `blind` requests get no series, `silent` ones no answer. */
async function startCluster(
  services: readonly object[],
  {
    denied = /^$/,
    silent = /^$/,
    blind = /^$/,
    events = [] as object[],
    ended = [] as object[],
    owner = '',
  } = {},
) {
  const status = { phase: 'Running', startTime: new Date(pod.startedAtMs).toISOString() };
  const documents: Record<string, object> = {
    services: { items: services },
    // The end of the name of the stack's Service.
    prometheus: stores.stack,
    nodes: { kind: 'NodeList', items: [{ metadata: { name: 'n1' } }] },
    pods: {
      kind: 'PodList',
      items: [
        {
          metadata: {
            ...pod,
            ownerReferences: owner ? [{ kind: 'StatefulSet', name: owner, controller: true }] : [],
          },
          spec: { nodeName: 'n1', containers: [], priorityClassName: 'high', priority: 1234 },
          status,
        },
        ...ended,
      ],
    },
    events: { kind: 'EventList', items: events },
    priorityclasses: { kind: 'PriorityClassList', items: [{ metadata: { name: 'high' }, value: 1234 }] },
    ...(owner && {
      summary: {
        node: { nodeName: 'n1', memory: { workingSetBytes: 1000 * mi, availableBytes: 3096 * mi } },
        pods: [{ podRef: pod, memory: { workingSetBytes: 200 * mi } }],
      },
    }),
    configz: { kubeletconfig: { evictionHard: { 'memory.available': '321Mi' } } },
  };
  const { kubeconfig, requests } = await startRecordedApi(session, (response, { path = '' }) => {
    const [, query] = /\/services\/.*?\/proxy.*?(\/api\/v1\/query.*)/.exec(path) ?? [];
    const document = documents[/(\w+)(?:\?|$)/.exec(path)?.[1] ?? ''];
    if (silent.test(path)) return;
    if (denied.test(path))
      sendJson(response, { message: query ? 'cannot get services/proxy' : 'a policy' }, 403);
    else if (query === undefined) sendJson(response, document ?? {}, document ? 200 : 404);
    else {
      const url = `${prometheus.url}${blind.test(path) ? query.replace('kube_', 'no_') : query}`;
      get(url, (answer) => answer.pipe(response.writeHead(Number(answer.statusCode))));
    }
  });
  const run = (...words: string[]) =>
    session.run(...words, '--window.duration=1h', `--kubeconfig=${kubeconfig}`);
  return { requests, run, kubeconfig };
}

describe('with nothing but a kubeconfig', () => {
  it.each([
    [
      'the peaks in its Prometheus',
      () => startCluster([stores.stack]),
      /PEAK\/REQUEST[\s\S]*shop\/db\S* \S+ +\d+%/,
    ],
    ['current usage if it has no Prometheus', () => startRecordedApi(session), /USED\/REQUEST/],
  ])('the table of pods on a terminal shows %s', async (_what, start, expected) => {
    const { kubeconfig } = await start();
    const terminal = startSession({ environment, nowMs, isTerminal: true });
    const { stdout, stderr } = await terminal
      .run('pods', '--window.duration=1h', `--kubeconfig=${kubeconfig}`)
      .finally(terminal.end);
    expect(stdout, stderr).toMatch(expected);
  });

  it.each([
    [['review', '-o', 'wide'], /shop\/StatefulSet\/db /],
    [['node', 'n1', '--at=-30s', '--verbose'], /threshold 321Mi[\s\S]*shop\/db-0 +1234 .* 300Mi/],
    [['node', '--basis=peak'], /shop\/db-0 +1234 .* 300Mi/],
    [['pods', '--peaks'], /PEAK[\s\S]*shop\/db-0/],
    [['backtest', '--since=1h'], /^0 of 0 pods[^.]+\.[^.]+them\.\n\n/],
    [['evictions', '--since=1h', '-o', 'json'], /"evictions": ?\[\]/],
    [['check', '--prometheus.service=auto'], /^1 running pod on 1 node(?![\s\S]*--priority-classes)/],
  ])('%j answers for this cluster, with GET only', async (words, expected) => {
    const { run, requests } = await startCluster([...lookalikes, stores.stack]);
    const { stdout, stderr } = await run(...words);
    expect(stderr).toContain(
      'using Prometheus at the Service monitoring/stack-prometheus:9090, only series with cluster="b"\n',
    );
    expect(stdout).toMatch(expected);
    expect(new Set(requests.map(({ method }) => method))).toEqual(new Set(['GET']));
    const queries = requests
      .map(({ path }) => decodeURIComponent(path ?? ''))
      .filter((path) => path.includes('query='));
    // Only the search itself looks at other clusters.
    expect(queries.filter((query) => !query.includes('cluster="b"'))).toHaveLength(4);
  });

  it('prefers the longer history, and sends it no credentials of a URL', async () => {
    const { run, requests } = await startCluster([stores.stack, stores.mimir], {
      blind: /stack.*query_range/,
    });
    const settings = session.file('settings.yaml', {
      'prometheus.url': `${prometheus.url}/?key=secret`,
      'prometheus.header': ['X-Key: secret'],
      'prometheus.bearer-token-file': session.file('token', 'secret'),
    });
    const { stderr, status } = await run('nodes', '--prometheus.service=auto', `--config.file=${settings}`);
    expect(stderr).toContain('using Mimir at the Service monitoring/mimir-query-frontend:8080/prometheus');
    expect(status).toBe(0);
    expect(JSON.stringify(requests)).not.toContain('secret');
    expect(requests.find(({ path }) => path?.includes('mimir'))?.headers['x-scope-orgid']).toBe('anonymous');
  });

  it("skips a team's Prometheus, unless it is named", async () => {
    const ended = [unknownPod('bank', 'ledger-0'), unknownPod('bank', 'ledger-1')];
    const { run } = await startCluster([stores.stack], { ended });
    expect(await run('review')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('stack-prometheus:9090: it lacks 2 of 3 sampled pods, in bank'),
    });
    expect(await run('nodes', '--prometheus.service=monitoring/stack-prometheus:9090')).toMatchObject({
      status: 0,
      stderr: expect.stringContaining('has only a part of this cluster'),
    });
  });

  it('uses a Prometheus that lacks only pods that have just started', async () => {
    const ended = [unknownPod('bank', 'ledger-0', 20_000), unknownPod('bank', 'ledger-1', 20_000)];
    const { run } = await startCluster([stores.stack], { ended });
    expect((await run('nodes', '--prometheus.service=auto')).status).toBe(0);
  });

  it('shows why the kubelets are denied, and uses the Prometheus', async () => {
    const { run, requests } = await startCluster([stores.stack], { denied: /nodes\/n1\/proxy/ });
    const { stdout, stderr, status } = await run('pod', 'shop/db-0');
    expect(stderr).toMatch(/403 to "get nodes\/proxy": a policy .*\nevictrank: using Prometheus/);
    expect(stdout).toContain('300Mi');
    expect(stdout).not.toContain('snapshot');
    expect(status).toBe(0);
    expect(requests.filter(({ path }) => path?.startsWith('/api/v1/services'))).toHaveLength(1);
  });

  it.each([[[]], [['--prometheus.service=auto']]])(
    'node %j takes denied classes from pods, and shows each denial once',
    async (flags) => {
      const { run } = await startCluster([stores.stack], { denied: /nodes\/n1\/proxy|priorityclasses/ });
      const { stdout, stderr } = await run('node', 'n1', '--verbose', ...flags);
      expect(stdout).toMatch(/shop\/db-0 +1234 /);
      expect(stderr.match(/(?<=403 to ")[^"]+/g)?.sort()).toEqual([
        'get nodes/proxy',
        'list priorityclasses',
      ]);
      expect(stderr).not.toMatch(/ranks are right|priority 0/);
    },
  );

  it('does not guess a denied class whose pods have different values', async () => {
    const spec = { containers: [], priorityClassName: 'high', priority: 5 };
    const ended = [
      { metadata: { namespace: 'shop', name: 'old', uid: 'old' }, spec, status: { phase: 'Failed' } },
    ];
    const { run } = await startCluster([stores.stack], { denied: /priorityclasses/, ended });
    expect((await run('nodes', '--prometheus.service=auto')).stderr).toContain(
      'PriorityClass high is unknown',
    );
  });

  it('searches the history for an eviction that pods and events do not show', async () => {
    const { run } = await startCluster([stores.stack]);
    const { stderr, status } = await run('evictions', 'shop/gone', '--since=1h');
    expect(stderr).toMatch(/using Prometheus.*\n.*shop\/gone/);
    expect(status).toBe(1);
  });

  const evicted = {
    involvedObject: { kind: 'Pod', namespace: 'shop', name: 'fresh-0', uid: 'fresh' },
    reason: 'Evicted',
    message: 'The node was low on resource: memory. ',
    source: { component: 'kubelet', host: 'n1' },
    lastTimestamp: new Date(nowMs - 5_000).toISOString(),
  };
  it.each([
    [[], /^Known only from pods and events\n[\s\S]*shop\/fresh-0 +n1 +memory +event/],
    [['-o', 'json', '--prometheus.service=auto'], /"pod": ?"fresh-0"[\s\S]*show 1 eviction that/],
    [['-o', 'csv'], /shop,fresh-0,n1/],
    [['shop/fresh-0', '--prometheus.service=auto'], /shop\/fresh-0 was evicted/],
    [['--at=-30s'], /^No /],
  ])('evictions %j adds what only an event of the period shows', async (words, expected) => {
    const { run } = await startCluster([stores.stack], { events: [evicted] });
    expect((await run('evictions', '--since=1h', ...words)).stdout).toMatch(expected);
  });

  it.each([
    [[], true],
    [['--prometheus.service=auto'], false],
    [['--prometheus.service=none'], false],
  ])('evictions NAME -o json %j suggests the history: %s', async (flags, expected) => {
    const { run } = await startCluster([stores.stack], { events: [evicted] });
    const { stderr } = await run('evictions', 'shop/fresh-0', '--since=1h', '-o', 'json', ...flags);
    expect(stderr.includes('add --prometheus.service=auto')).toBe(expected);
  });

  it('protect suggests the history', async () => {
    const { kubeconfig } = await startRecordedApi(session);
    const { stderr } = await session.run('protect', '-n', 'mixed', '--kubeconfig', kubeconfig);
    expect(stderr).toContain('add --prometheus.service=auto to plan with peaks');
  });

  const oomKilled = {
    metadata: { namespace: 'shop', name: 'cache-0', uid: 'new' },
    spec: { nodeName: 'n1', containers: [{ name: 'db' }] },
    status: {
      phase: 'Failed',
      containerStatuses: [
        {
          name: 'db',
          state: { terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt: evicted.lastTimestamp } },
        },
      ],
    },
  };
  const preempted = (agoMs: number, uid = 'new') => ({
    ...evicted,
    involvedObject: { ...evicted.involvedObject, name: 'cache-0', uid },
    reason: 'Preempted',
    message: 'Preempted by a pod on node n1',
    lastTimestamp: new Date(nowMs - agoMs).toISOString(),
  });
  it.each([
    ['an eviction in Prometheus before an OOM kill', '4h', { ended: [oomKilled] }, 'EVICTED: '],
    ['an eviction in Prometheus before a later preemption', '4h', { events: [preempted(0)] }, 'EVICTED: '],
    [
      'the event if both records are of one ending',
      '4h',
      { events: [preempted(170 * 60_000, 'old')] },
      'was preempted',
    ],
    ['the OOM kill if the period has no eviction', '1h', { ended: [oomKilled] }, 'OOM-KILLED'],
    [
      'the OOM kill if the history fails',
      '4h',
      { ended: [oomKilled], denied: /kubelet_evictions/ },
      'OOM-KILLED',
    ],
  ])('evictions NAME shows %s', async (_name, since, objects, expected) => {
    const { run } = await startCluster([stores.stack], objects);
    const { stdout, stderr } = await run('evictions', 'shop/cache-0', `--since=${since}`);
    expect(stdout.split('\n')[0], stderr).toContain(expected);
    expect(stderr.includes('this answer has no history')).toBe('denied' in objects);
  });

  const evictedEvent = (name: string, minutesAgo: number, uid = `${name}-${minutesAgo}`) => ({
    ...evicted,
    involvedObject: { ...evicted.involvedObject, name, uid },
    lastTimestamp: new Date(nowMs - minutesAgo * 60_000).toISOString(),
  });
  /** Shows that deleted pods with such names belong to the StatefulSet. */
  const sibling = {
    metadata: {
      ...{ namespace: 'shop', name: 'cache-2', uid: 'sibling' },
      ownerReferences: [{ kind: 'StatefulSet', name: 'cache', controller: true }],
    },
    spec: { containers: [] },
    status: { phase: 'Pending' },
  };
  // Prometheus has the eviction of cache-0, 170 minutes ago.
  describe.each([[[]], [['--prometheus.service=auto']]])('evictions NAME %j', (flags) => {
    it.each([
      ['sts/cache', 'cache-1', 200, 'Prometheus'],
      ['sts/cache', 'cache-1', 100, 'the event'],
      ['cache-0', 'cache-0', 200, 'Prometheus'],
      ['cache-0', 'cache-0', 100, 'the event'],
    ])(
      'explains the newest of %s, with an event of %s %i minutes ago, from %s',
      async (name, pod, minutes, from) => {
        const { run } = await startCluster([stores.stack], {
          events: [evictedEvent(pod, minutes)],
          ended: [sibling],
        });
        const { stdout, stderr } = await run(
          'evictions',
          `shop/${name}`,
          '--since=4h',
          '-o',
          'json',
          ...flags,
        );
        expect(stdout, stderr).toContain(`"pod": "${from === 'Prometheus' ? 'cache-0' : pod}"`);
        expect(stdout).toContain(`"evidence": "${from === 'Prometheus' ? 'status' : 'event'}"`);
      },
    );

    it('says that a newer eviction may be missing if the other record fails', async () => {
      const denied = flags.length === 0 ? /kubelet_evictions/ : /\/events/;
      const { run } = await startCluster([stores.stack], { events: [evictedEvent('cache-0', 200)], denied });
      expect(await run('evictions', 'shop/cache-0', '--since=4h', ...flags)).toMatchObject({
        stdout: expect.stringContaining(
          flags.length === 0 ? 'shop/cache-0 was evicted' : 'EVICTED: shop/cache-0',
        ),
        stderr: expect.stringContaining(flags.length === 0 ? 'has no history' : 'may be missing'),
      });
    });
  });

  it('evictions NAME shows the event if Prometheus has the same eviction a little later', async () => {
    const { run } = await startCluster([stores.stack], { events: [evictedEvent('cache-0', 173, 'old')] });
    const { stdout } = await run('evictions', 'shop/cache-0', '--since=4h', '-o', 'json');
    expect(stdout).toContain('"evidence": "event"');
  });

  it('evictions NAME -o json does not search for a Prometheus while the evicted pod exists', async () => {
    const status = { phase: 'Failed', reason: 'Evicted', message: evicted.message };
    const { run, requests } = await startCluster([stores.stack], { ended: [{ ...oomKilled, status }] });
    expect((await run('evictions', 'shop/cache-0', '--since=4h', '-o', 'json')).stdout).toContain(
      '"pod": "cache-0"',
    );
    expect(requests.filter(({ path }) => path?.includes('services'))).toEqual([]);
  });

  it('says that evictions may be missing if events are denied', async () => {
    const { run } = await startCluster([stores.stack], { denied: /\/events/ });
    expect(await run('evictions', '--since=1h')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/may be missing: .*events/),
    });
  });

  it("the command of a ratio alert reads a workload's history from the cluster's Prometheus", async () => {
    const { run } = await startCluster([stores.stack], { owner: 'db' });
    const { stdout, stderr } = await run('shop/db');
    expect(stdout, stderr).toContain('It peaked at 300Mi');
    const without = await startCluster([], { owner: 'db' });
    expect(await without.run('shop/db')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('shop/db-0'),
    });
  });

  it('plans from the Prometheus if the kubelets are denied', async () => {
    const { run } = await startCluster([stores.stack], { denied: /nodes\/n1\/proxy/ });
    const words = ['protect', '-n', 'shop', '--loss=4Gi', '-o', 'patch'];
    const { stdout } = await run(...words, '--prometheus.service=auto');
    expect(stdout).toContain('db-0');
    expect(await run(...words)).toMatchObject({ status: 0, stdout });
  });

  const many = Array.from({ length: 15 }, (_, i) => service(`p${i}`, { app: 'prometheus' }, { web: 9090 }));
  it.each([
    ['there is none', lookalikes, {}, [], /^evictrank: found no Prometheus, .*--prometheus.url/],
    [
      'Services may not be listed',
      [],
      { denied: /services/ },
      [],
      /"list services": a policy .*\n.*--prometheus.service=/,
    ],
    [
      'the proxy is denied',
      [stores.stack],
      { denied: /proxy/ },
      [],
      /permission to get services\/proxy in the namespace monitoring/,
    ],
    ['the named one is missing', [], {}, ['--prometheus.service=a/b'], /the Service a\/b does not exist/],
    [
      'none answers',
      many,
      { silent: /proxy/ },
      ['--prometheus.timeout=1s'],
      /p11:9090: no answer within 1 s.*\n.*did not try 3 more/,
    ],
  ])('review fails with the cause if %s', async (_name, services, faults, flags, expected) => {
    const { run } = await startCluster(services, faults);
    expect(await run('review', ...flags)).toEqual({
      status: 1,
      stdout: '',
      stderr: expect.stringMatching(expected),
    });
  });
});
