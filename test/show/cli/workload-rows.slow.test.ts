/** The terminal's table of `pods`, whose rows have the ratios of workloads. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { layoutOf } from '../../../src/show/cli/terminal/terminal.ts';
import { workloadTable } from '../../../src/show/cli/views/ratio-table.ts';
import { workloadRows } from '../../../src/show/cli/views/workload-rows.ts';
import { readPrometheus } from '../../../src/sources/prometheus.ts';
import { readWorkloadPeaks } from '../../../src/sources/workloads/peaks.ts';
import { rarestPrefixes } from '../../../src/sources/workloads/run-prefixes.ts';
import { ago, flaky, inMi, nowMs } from '../../rank/ledger/world.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startSession } from './session.ts';

/** Amounts are in MiB, and the life is in hours ago. */
interface Story {
  readonly life?: readonly [from: number, until?: number];
  readonly request?: number;
  readonly usage: number;
  /** Its usage between 14 and 13 hours ago. */
  readonly night?: number;
  readonly kind?: string;
  readonly priorityClass?: string;
}

/** A Deployment's pod is named `namespace/workload-hash-suffix`, and any other `namespace/workload-suffix`. */
function pod(path: string, story: Story): PodSpec {
  const { life: [from, until] = [40], request = 1000, usage, night = usage, kind = 'Deployment' } = story;
  const [namespace = '', name = ''] = path.split('/');
  const owner = name.replace(/-\w+$/, '');
  const isDeployed = kind === 'Deployment';
  const usageAt = (ms: number): number => mi(ms > ago(14) && ms < ago(13) ? night : usage);
  return {
    namespace,
    name,
    incarnation: String(from),
    node: 'n1',
    priorityClass: story.priorityClass,
    owner: { kind: { Deployment: 'ReplicaSet', CronJob: 'Job' }[kind] ?? kind, name: owner },
    workload: { kind, name: isDeployed || kind === 'CronJob' ? owner.replace(/-\w+$/, '') : owner },
    containers: [{ ...(request > 0 && { request: mi(request) }), usage: usageAt }],
    createdMs: ago(from),
    deletedMs: until === undefined ? undefined : ago(until),
  };
}

const pods = [
  pod('moved/importer-6f7c-x2kq9', { life: [40, 7], usage: 420, night: 4100 }),
  pod('moved/importer-6f7c-m4cv8', { life: [7], usage: 420 }),
  pod('idle/worker-6f7c-x2kq9', { usage: 300, night: 4000 }),
  ...Array.from({ length: 45 }, (_, i) =>
    pod(`busy/service${i}-6f7c-b7n4d`, { life: [2], request: 500, usage: i < 8 ? 560 : 330 }),
  ),
  ...[10, 50, 30, 20, 40].map((usage) => pod(`free/tool${usage}-6f7c-b7n4d`, { request: 0, usage })),
  pod('free/player-6f7c-x2kq9', { life: [40, 7], request: 0, usage: 4, night: 5000 }),
  pod('free/player-6f7c-m4cv8', { life: [7], request: 0, usage: 4 }),
  pod('free/backup-29000000-x2kq9', { life: [12, 11], request: 0, usage: 1600, kind: 'CronJob' }),

  pod('cases/undone-6f7c-x2kq9', { life: [40, 15], usage: 500 }),
  pod('cases/undone-9d8b-p5wz7', { life: [15, 12], usage: 3000 }),
  pod('cases/undone-6f7c-m4cv8', { life: [12], usage: 500 }),
  pod('cases/raised-6f7c-x2kq9', { life: [40, 2], request: 250, usage: 800 }),
  pod('cases/raised-9d8b-m4cv8', { life: [2], usage: 790 }),
  pod('cases/young-6f7c-x2kq9', { life: [6.5, 3], usage: 450 }),
  pod('cases/young-9d8b-m4cv8', { life: [3], usage: 450 }),
  pod('cases/api-6f7c-x2kq9', { usage: 600 }),
  pod('cases/api-migrate-p5wz7', { life: [20, 19], usage: 660, kind: 'Job' }),
  pod('cases/api-worker-6f7c-x2kq9', { life: [40, 5], usage: 700 }),
  pod('cases/api-worker-9d8b-m4cv8', { life: [5], usage: 650 }),
  pod('cases/db-0', { life: [40, 7], usage: 300, night: 900, kind: 'StatefulSet' }),
  pod('cases/db-0', { life: [7], usage: 300, kind: 'StatefulSet' }),

  pod('cases/slightly-6f7c-x2kq9', { life: [40, 15], usage: 400 }),
  pod('cases/slightly-9d8b-p5wz7', { life: [15, 12], usage: 440 }),
  pod('cases/slightly-6f7c-m4cv8', { life: [12], usage: 400 }),
  // The peak of its predecessor counts against the workload's request, not against its own.
  pod('cases/store-0', { life: [40, 7], request: 500, usage: 100, night: 340, kind: 'StatefulSet' }),
  pod('cases/store-0', { life: [7], request: 500, usage: 100, kind: 'StatefulSet' }),
  pod('cases/store-1', { usage: 100, kind: 'StatefulSet' }),

  pod('resized/api-6f7c-x2kq9', { life: [5], request: 844, usage: 735 }),
  pod('resized/api-6f7c-m4cv8', { request: 576, usage: 570 }),

  pod('platform/operator-6f7c-x2kq9', {
    request: 500,
    usage: 3000,
    priorityClass: 'system-cluster-critical',
  }),
  pod('platform/console-6f7c-x2kq9', { usage: 100 }),

  pod('billing/invoices-29000000-x2kq9', { life: [12, 11], usage: 2300, kind: 'CronJob' }),

  pod('builds/agent-x2kq9-b7n4d', { life: [20, 19], request: 0, usage: 5, kind: 'Job' }),
  pod('builds/agent-m4cv8-b7n4d', { life: [1], request: 0, usage: 5, kind: 'Job' }),
  pod('builds/agent-p5wz7-b7n4d', { life: [1], request: 0, usage: 5, kind: 'Job' }),

  // Until its history is read, the first of these takes the last row. The second then seems to deserve it.
  ...['a', 'b'].flatMap((name) => [
    pod(`crowded/${name}-6f7c-x2kq9`, { usage: 10 }),
    pod(`crowded/${name}-migrate-p5wz7`, { life: [20, 19], usage: name === 'a' ? 990 : 900, kind: 'Job' }),
  ]),
  ...Array.from({ length: 40 }, (_, i) =>
    pod(`crowded/other${i}-6f7c-b7n4d`, { life: [2], usage: i < 9 ? 950 : 20 }),
  ),

  pod('ci/runner-x2kq9-b7n4d', { life: [20, 19], usage: 950, kind: 'Job' }),
  pod('ci/runner-m4cv8-b7n4d', { life: [1], usage: 200, kind: 'Job' }),
  pod('ci/runner-p5wz7-b7n4d', { life: [1], usage: 100, kind: 'Job' }),
];

let prometheus: TestPrometheus;
beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: mi(64_000) }], pods });
  const period = { startMs: ago(26), endMs: nowMs, usageStepMs: 4 * minuteMs, recentMs: hourMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, period));
});
afterAll(() => prometheus?.stop());

function outputOf(line: string, isTerminal = true) {
  const environment = { NO_COLOR: '1', LANG: 'C.UTF-8' };
  const session = startSession({ nowMs, isTerminal, columns: 200, environment });
  const flags = [`--prometheus.url=${prometheus.url}`, '--window.duration=24h'];
  return session.run(...line.split(' '), ...flags).finally(session.end);
}

const run = async (line: string, isTerminal = true): Promise<string> =>
  (await outputOf(line, isTerminal)).stdout;

/** Each row up to its QoS class. */
const rowsOf = (screen: string): string[] =>
  screen.match(/^\w+\/.*?(?= +(Burstable|BestEffort|no pod))/gm)?.map((row) => row.replaceAll(/ +/g, ' ')) ??
  [];

test('starts with the highest ratios and peaks, although their pods are idle or gone', async () => {
  const screen = await run('pods');
  expect(rowsOf(screen)).toEqual([
    'moved/importer ×1 410%',
    'idle/worker ×1 400%',
    'cases/undone ×1 300%',
    'billing/invoices 230%',
    ...[0, 1, 2, 3, 4, 5, 6, 7].map((i) => expect.stringMatching(`^busy/service${i} ×1 112% \\(\\d h\\)$`)),
    'free/player ×1 4.9Gi, no request',
    'free/backup 1.6Gi, no request',
    'free/tool50 ×1 50.3Mi, no request',
    'free/tool40 ×1 40.3Mi, no request',
    'free/tool30 ×1 30.3Mi, no request',
  ]);
  expect(screen.replaceAll('\n', ' ')).toContain(
    'Not listed: 1 workload that is never evicted, 3 smaller workloads without a request, and 89 within their request.',
  );
});

test('follows a raise, counts a rollback, leaves out similar names, and marks only a young workload', async () => {
  expect(rowsOf(await run('pods -n cases'))).toEqual([
    'cases/undone ×1 300%',
    'cases/db ×1 90%',
    'cases/raised ×1 80%',
    'cases/api-worker ×1 70%',
    'cases/api ×1 60%',
    expect.stringMatching(/^cases\/young ×1 45% \(\d h\)$/),
    'cases/slightly ×1 44%',
    'cases/store ×2 34%',
  ]);
});

test('gives a family of runs one row', async () => {
  expect(rowsOf(await run('pods -n ci'))).toEqual([expect.stringMatching(/^ci\/runner ×2 95%/)]);
});

test('gives a family without a request one row', async () => {
  const row = expect.stringMatching(/^builds\/agent ×2 5\.3Mi \(\d+ h\), no request$/);
  expect(rowsOf(await run('pods -n builds'))).toEqual([row]);
  expect(rowsOf(await run('pods -n builds --qos BestEffort'))).toEqual([row]);
});

test('lists a CronJob between its runs, also in a namespace without pods', async () => {
  const { stdout, stderr } = await outputOf('pods -n billing');
  expect(stdout).toMatch(/^billing\/invoices +230% +Burstable +no pod +-$/m);
  expect(stdout + stderr).not.toMatch(/no effect|found/);
  expect((await outputOf('pods -n billings')).stderr).toContain('namespace billings not found');
  expect(await run('pods --qos Burstable')).not.toContain('billing');
});

test('lists a workload that is never evicted only with a filter, and last', async () => {
  const screen = await run('pods -n platform');
  expect(rowsOf(screen)).toEqual(['platform/console ×1 10%', 'platform/operator ×1 600%']);
  expect(screen).toMatch(/600% +Burstable +never evicted +-/);
});

test('shows no less than the ratio of a pod with a smaller request, and its screen says why', async () => {
  const table = await run('pods -n resized');
  expect(rowsOf(table)).toEqual(['resized/api ×2 99%']);
  expect(table.replaceAll(/\s+/g, ' ')).toContain(
    'For resized/api, the ratio is that of a pod with a smaller request.',
  );
  expect((await run('resized/api')).replaceAll(/\s+/g, ' ')).toContain(
    'One pod requests only 576Mi, and peaked at 99% of that.',
  );
});

test('reads the history of a row that moves up because another one fell', async () => {
  expect(rowsOf(await run('pods -n crowded')).at(-1)).toMatch(/^crowded\/other\d+ ×1 2%/);
});

test('keeps the highest ratios, also if they are those of jobs without a pod', () => {
  const api = podOf({ name: 'api-1', workload: { kind: 'Deployment', name: 'api' }, usageBytes: 250 });
  const idle = Array.from({ length: 50 }, (_, i) => ({
    workload: { cluster: undefined, namespace: 'ci', kind: 'CronJob', name: `job${i}` },
    requestBytes: 100,
    peakBytes: 300,
    hourly: undefined,
  }));
  const ranked = snapshotOf([nodeOf({ pods: [api] })]).nodes.flatMap((node) => node.pods);
  const { shown } = workloadRows(ranked, { peaks: idle, idle, peakOfPod: ({ now }) => now.usageBytes });
  expect(shown.map(({ pods }) => pods.length)).toEqual(Array(40).fill(0));
});

function rowCounts(over: number, withoutRequest: number, isFiltered = false) {
  const named = (prefix: string, length: number, requestBytes: number) =>
    Array.from({ length }, (_, i) => podOf({ name: `${prefix}${i}`, requestBytes, usageBytes: 250 + i }));
  const pods = [...named('over', over, 100), ...named('free', withoutRequest, 0)];
  const ranked = snapshotOf([nodeOf({ pods })]).nodes.flatMap((node) => node.pods);
  const { shown } = workloadRows(ranked, undefined, { isFiltered });
  return [100, 0].map((bytes) => shown.filter(({ requestBytes }) => requestBytes === bytes).length);
}

test('tiny workloads without a request get rows only with a filter, and push out no ratio above 100%', () => {
  expect(rowCounts(4, 32)).toEqual([4, 5]);
  expect(rowCounts(4, 32, true)).toEqual([4, 32]);
  expect(rowCounts(36, 14)).toEqual([36, 5]);
  expect(rowCounts(50, 14)).toEqual([40, 3]);
});

test('a job that runs every minute costs the others no row', () => {
  const runs = (prefix: string, length: number) => Array(length).fill({ namespace: 'ops', prefix });
  expect(rarestPrefixes([...runs('ping', 10_080), ...runs('sync', 2016), ...runs('nightly', 7)])).toEqual({
    prefixes: [...runs('nightly', 1), ...runs('sync', 1)],
    hasTooManyRuns: true,
  });
});

test('tells the same workload in two clusters apart', () => {
  const nodes = ['prod', 'staging'].map((cluster) =>
    nodeOf({
      cluster,
      pods: [
        podOf({ cluster, namespace: 'shop', name: 'api-1', workload: { kind: 'Deployment', name: 'api' } }),
      ],
    }),
  );
  const layout = layoutOf({ isOutputTerminal: true, environment: { NO_COLOR: '1' }, columns: 120 });
  const { shown } = workloadRows(
    snapshotOf(nodes).nodes.flatMap((node) => node.pods),
    undefined,
  );
  expect(rowsOf(workloadTable(shown, undefined, layout).join('\n'))).toEqual([
    expect.stringMatching(/^prod\/shop\/api ×1/),
    expect.stringMatching(/^staging\/shop\/api ×1/),
  ]);
});

test("keeps a pod's own ratio, and gives a person that of its workload too", async () => {
  expect(rowsOf(await run('pods -n moved deploy/importer'))).toEqual([
    expect.stringMatching(/^moved\/importer-6f7c-m4cv8 42% \(\d h\) 410%$/),
  ]);
  expect(await run('pods -n cases deploy/api-worker')).not.toContain('WORKLOAD');
  const piped = await run('pods -n moved -o wide', false);
  expect(piped).toContain(' 42% ');
  expect(piped).not.toContain('410%');
});

async function presentOnFlakyStore() {
  const flags = { 'prometheus.url': prometheus.url, 'window.duration': '24h' };
  const config = loadConfig({ flags, environment: {} });
  const wire = flaky(prometheus.url);
  const backend = { client: wire.client, scope: queryScope(config) };
  const source = { kind: 'prometheus', config, priorityClassFiles: [] } as const;
  const { snapshot } = await readPrometheus(source, backend, { atMs: nowMs, extras: [] });
  return { wire, backend, snapshot };
}

test('a family keeps its row if the search for other runs fails', async () => {
  const { wire, backend, snapshot } = await presentOnFlakyStore();
  const own = snapshot.nodes.flatMap((node) => node.pods).filter(({ pod }) => pod.namespace === 'builds');
  wire.fails = (id, text) => id === 'owner_history' && text.includes('created_by_kind!~');
  const runs = { namespace: 'builds', filtersPods: false };
  const known = await readWorkloadPeaks({ snapshot, pods: own.map(({ pod }) => pod), runs }, backend);
  expect(known.failure).toContain('timed out');
  expect(workloadRows(own, known).shown.map(({ pods }) => pods.length)).toEqual([2]);
});

test('reads the history only if the bounds are apart, and keeps to the running pods if that fails', async () => {
  const { wire, backend, snapshot } = await presentOnFlakyStore();
  const read = (name: string) => {
    const own = snapshot.nodes.flatMap((node) => node.pods).filter(({ pod }) => pod.workload.name === name);
    return readWorkloadPeaks({ snapshot, pods: own.map(({ pod }) => pod) }, backend);
  };
  wire.fails = (id) => id !== 'pod_peak';
  const raised = await read('raised');
  expect([inMi(raised.peaks[0]?.peakBytes), raised.failure]).toEqual([800, undefined]);
  const known = await read('a');
  expect(known.failure).toContain('timed out');
  const own = snapshot.nodes.flatMap((node) => node.pods).filter(({ pod }) => pod.workload.name === 'a');
  const layout = layoutOf({
    isOutputTerminal: true,
    environment: { NO_COLOR: '1', LANG: 'C.UTF-8' },
    columns: 120,
  });
  expect(rowsOf(workloadTable(workloadRows(own, known).shown, 86_400, layout).join('\n'))).toEqual([
    'crowded/a ×1 ≥ 1%',
  ]);
});
