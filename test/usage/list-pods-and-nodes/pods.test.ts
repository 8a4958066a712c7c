// cspell:ignore thumbnailer
import { afterAll, expect, test } from 'vitest';
import { percentText } from '../../../src/base/foundation/percent-text.ts';
import { clusterFiles, seedFiles, using } from '../../show/cli/kubectl-output.ts';
import { type SessionResult, startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);
const files = seedFiles(session);
const history = ['--snapshot', 'test/released/recorded/6876542/snapshot-peaks.json.gz'];

async function listed(...args: string[]) {
  const { stdout, stderr, status } = await session.run(...args, '-o', 'json');
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout).pods as { pod: string; [field: string]: unknown }[];
}
const names = async (...args: string[]) => (await listed(...args)).map(({ pod }) => pod);

test.each([
  ['app=redis-cache', ['redis-cache']],
  ['app in (redis-cache, log-shipper),app != redis-cache', ['log-shipper']],
  ['app,!tier,tier notin (a,b),app==api-7d9f', ['api-7d9f']],
  ['tier', []],
])('selects pods with -l %s', async (selector, expected) => {
  expect(await names('pods', '-l', selector, ...files)).toEqual(expected);
});

test.each([
  ['memory', ['batch-import', 'redis-cache']],
  ['{.metadata.name}', ['api-7d9f', 'batch-import']],
  ['.spec.priority', ['batch-import', 'log-shipper']],
  ['DISTANCE', ['log-shipper', 'ingress-nginx']],
])('sorts by %s', async (key, first) => {
  expect((await names('pods', '--sort-by', key, ...files)).slice(0, 2)).toEqual(first);
});

test('selects pods by node and QoS class', async () => {
  expect(await names('pods', '--node', 'node/ip-10-0-1-8', '--qos', 'besteffort', ...history)).toEqual([
    'log-shipper',
  ]);
});

test.each([
  ['--node=node-8', 'did you mean ip-10-0-1-8?'],
  ['--qos=high', 'Guaranteed, Burstable, BestEffort'],
  ['--team=shop', '--team needs a Prometheus'],
])('refuses %s', async (flag, text) => {
  const { status, stderr } = await session.run('pods', flag, ...files);
  expect(status).not.toBe(0);
  expect(stderr).toContain(text);
});

test('keeps the column that it is sorted by on a narrow terminal', async () => {
  const narrow = startSession({ isTerminal: true, columns: 80 });
  expect((await narrow.run('pods', '--sort-by=distance', ...history).finally(narrow.end)).stdout).toContain(
    'EVICTED AFTER',
  );
});

test('sorts by ratio, pods without a request first', async () => {
  const pods = (await listed('pods', '--sort-by', 'ratio', ...history)).filter(
    (one) => one.peakBytes && one.requestBytes !== null,
  );
  const ratios = pods.map((one) => Number(one.peakBytes) / Number(one.requestBytes));
  expect(ratios[0]).toBe(Number.POSITIVE_INFINITY);
  expect(ratios).toEqual(ratios.toSorted((a, b) => b - a));
});

test('-o wide adds class, group and history, one word per cell', async () => {
  const { stdout } = await session.run('pods', '-n', 'ingress', '-o', 'wide', ...history);
  expect(stdout).toMatchInlineSnapshot(`
    "POD                    PRIORITY  NODE         #  EVICTED AFTER  LIMITED BY   USED  REQUEST  QOS        GROUP          PEAK  PEAK/REQUEST  HOURS OVER  PEAK-RANK
    ingress/ingress-nginx      1000  ip-10-0-1-8  2          1.1Gi  memory      780Mi    256Mi  Burstable  over-request  780Mi          305%        100%          2
    "
  `);
});

test('-o wide says why it has no peaks', async () => {
  const { stdout, stderr } = await session.run('pods', '-o', 'wide', ...files);
  expect(stdout).toMatch(/QOS +GROUP\n/);
  expect(stderr).toContain('peaks are omitted');
});

test('lists the pods of a workload, and explains the closest to eviction', async () => {
  const pods = await names('pods', '--workload', 'Deployment/pricing', ...history);
  expect(pods.length).toBeGreaterThan(1);
  expect(await names('pods', 'deploy/pricing', ...history)).toEqual(pods);
  expect(await names('deployment.apps/pricing', ...history)).toEqual(pods);
  const { stdout } = await session.run('pod', 'deploy/pricing', ...history);
  expect(stdout.split('\n')[1]).toContain(pods[0]);
});

test('review takes the same spellings', async () => {
  const { stdout } = await session.run(
    'review',
    'deploy/pricing',
    '--kind',
    'deploy',
    '-o',
    'csv',
    ...history,
  );
  expect(stdout.trim().split('\n').slice(1)).toEqual([expect.stringContaining('Deployment,pricing')]);
});

test.each(['pod', 'pods'])('%s jobs/NAME explains a pod in a namespace called jobs', async (command) => {
  const own = clusterFiles(session, [
    { namespace: 'jobs', name: 'a', containers: [{ name: 'c' }], stats: using(1) },
  ]);
  expect((await session.run(command, 'jobs/a', ...own)).stdout).toMatch(/^.*\npod +jobs\/a on node-1\n/);
});

test.each([
  [['-l', 'app=a', ...history], 1, /this snapshot has no labels.*--workload/s],
  [['-l', 'a=b,', ...files], 2, /not a label requirement/],
  [['--sort-by', 'cpu', ...files], 2, /Allowed choices are distance/],
  [['--sort-by', 'peak', ...files], 1, /peaks are unknown.*--prometheus.url/s],
  [['--peaks', '--signal', 'disk', ...files], 2, /only memory has peaks/],
  [['ds/a', '--workload', 'b', ...files], 2, /two workloads/],
  [['sts/pricing', ...history], 1, /did you mean \S+\/Deployment\/pricing/],
])('fails with a remedy, case %#', async (args, status, message) => {
  expect(await session.run('pods', ...args)).toEqual({
    status,
    stdout: '',
    stderr: expect.stringMatching(message),
  });
});

test('a percentage is not rounded to never, always or at the request', () => {
  expect([0, 0.001, 0.999, 1, 1.001, 3.05].map(percentText).join(' ')).toBe('0% <1% >99% 100% >100% 305%');
});

test('selects by the labels in a snapshot, unless it is redacted', async () => {
  const file = session.file('labels.json', '');
  const choice = ['-l', 'app=redis-cache', '--snapshot', file];
  await session.run('snapshot', file, ...files);
  expect(await names('pods', ...choice)).toEqual(['redis-cache']);
  expect((await session.run('protect', ...choice)).stdout).toMatch(/\b1\s+chosen\s+pod\b/);
  await session.run('snapshot', file, '--redact', ...files);
  expect((await session.run('pods', ...choice)).stderr).toContain('this snapshot has no labels');
});

async function onTerminal(columns: number, ...args: string[]): Promise<SessionResult> {
  const terminal = startSession({
    isTerminal: true,
    columns,
    environment: { NO_COLOR: '1', LANG: 'C.UTF-8' },
  });
  return terminal.run(...args).finally(terminal.end);
}
const demo = ['--snapshot', 'test/released/recorded/a752fb6/snapshot-peaks.json.gz'];

test('starts with the highest ratios, and folds replicas across nodes', async () => {
  const { stdout } = await onTerminal(120, 'pods', ...demo);
  const rows = stdout.match(/^\w+\/.*/gm)?.map((row) => row.replaceAll(/ +/g, ' '));
  expect(rows?.slice(0, 6)).toEqual([
    'monitoring/profiler ×1 594% Burstable within 2',
    'ingress/ingress ×1 305% Burstable over 2',
    'search/reindex ×1 274% Burstable over 3',
    'search/indexer ×3 225% Burstable over 1',
    'shop/checkout ×4 218% Burstable over 2',
    'payments/fraud-scorer ×2 184% Burstable over 3',
  ]);
});

test('has a legend that says how to list all, and mentions the dangers other than memory', async () => {
  const { stdout, stderr } = await onTerminal(80, 'pods', ...demo);
  expect(stdout).toMatch(
    /\nRank 1.*\nNot listed: .*\n.*Add \| cat for all workloads, or --sort-by ratio\sfor\seach\spod\.\n1 pod is close to a memory limit/,
  );
  expect(stderr).toMatch(/another signal is worse on\s+ip-10-0-2-101/);
});

test('names a node in danger, with a command that shows its eviction order', async () => {
  const { stdout } = await onTerminal(200, 'pods', ...demo);
  const [, command = ''] = /^ip-10-0-1-61 .* in danger.*kubectl evictrank (.*)\nWORKLOAD/.exec(stdout) ?? [];
  expect(command).toContain('--snapshot=');
  expect((await onTerminal(200, ...command.split(' '))).stdout).toContain('EVICTION ORDER');
});

test.each([
  { flag: '--sort-by=ratio', wantFirst: 'ingress/ingress-nginx' },
  { flag: '--node=ip-10-0-1-8', wantFirst: 'logging/log-shipper' },
  { flag: '--sort-by=distance', wantFirst: 'media/thumbnailer' },
])('starts with $wantFirst for $flag', async ({ flag, wantFirst }) => {
  const { stdout } = await onTerminal(120, 'pods', flag, ...demo);
  expect(/^\w+\/\S+/m.exec(stdout)?.[0]).toContain(wantFirst);
});

test.each(['--verbose', 'pods'])('%s promises no eviction on nodes without a threshold', async (word) => {
  expect((await onTerminal(120, word, ...files)).stdout).toContain('evicted first');
  const { stdout } = await onTerminal(120, word, ...files, '--kubelet.memory-threshold=off');
  expect(stdout).toMatch(/request/);
  expect(stdout).not.toContain('evicted first');
});

test('repeats the input files in a printed command, and offers no review of them', async () => {
  const { stdout } = await onTerminal(120, ...files);
  const [, command = ''] = /kubectl evictrank (pods --pods=.*)/.exec(stdout) ?? [];
  expect(command).toContain('--summary=');
  expect(await session.run(...command.split(' '))).toEqual(await session.run('pods', ...files));
  expect(stdout).not.toContain('evictrank review');
});

test.each(['deploy/captions', '--sort-by=ratio', '--peaks'])('names each replica with %s', async (word) => {
  const { stdout } = await onTerminal(80, 'pods', '-n', 'media', word, ...demo);
  expect(new Set(stdout.match(/^media\/captions-\S+/gm)).size).toBe(8);
});

test('lists every workload in a pipe, with the legend on standard error', async () => {
  const { stdout, stderr } = await session.run('pods', ...demo);
  const { workloads } = JSON.parse((await session.run('review', '-o', 'json', ...demo)).stdout);
  const names = stdout.match(/^[\w-]+\/\S+/gm) ?? [];
  expect(workloads.length).toBeGreaterThan(43);
  // Static pods belong to their node, and have no row.
  for (const { namespace, workload, workloadKind } of workloads)
    if (workloadKind !== 'Node') expect(names).toContain(`${namespace}/${workload}`);
  expect(stdout).toMatch(/^kube-system\/.* never evicted +-$/m);
  expect(stdout).not.toContain('Rank 1');
  expect(stderr).toContain('Rank 1 is evicted first');
});

test('prints only the rows of the same table with --no-headers', async () => {
  const rowsOf = async (...flags: string[]) =>
    (await session.run('pods', ...flags, ...demo)).stdout.replaceAll(/ +/g, ' ');
  const [, rows] = (await rowsOf()).split(/^WORKLOAD .*\n/m);
  expect(await rowsOf('--no-headers')).toBe(rows);
});

test.each([60, 80, 110, 140])('wraps the description in --help once at %i columns', async (columns) => {
  const lines = (await onTerminal(columns, '--help')).stdout.split('\n\n')[1]?.split('\n') ?? [];
  expect(lines.length).toBeGreaterThan(1);
  for (const line of lines.slice(0, -1)) expect(line.length).toBeGreaterThan(Math.min(columns, 100) - 15);
});
