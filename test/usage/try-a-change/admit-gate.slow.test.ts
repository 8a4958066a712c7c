import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { clusterFlags, containers, mi, ownedBy, workload } from '../../show/cli/placement-cluster.ts';
import { startSession } from '../../show/cli/session.ts';
import { missingBuild } from '../../support/build.ts';

const session = startSession();
afterAll(session.end);

const front = { name: 'front-0', request: 1024, usage: 900, metadata: ownedBy('StatefulSet', 'front') };
const sweeper = { name: 'sweeper', request: 0, usage: 300 };
/** 2972 MiB are not requested, and the headroom is 2496 MiB. */
const oneNode = clusterFlags(session, [{ name: 'worker', pods: [front, sweeper] }]);
const sized = (name: string, request: number, limit = request) =>
  workload(name, { containers: containers(request, limit) });
const many = (replicas: number, name = 'many') =>
  workload(name, { containers: containers(1) }, 'Deployment', replicas);
const cart = sized('cart', 64);

const admit = (items: readonly object[] | string, flags = oneNode) =>
  session.run(
    'admit',
    '-f',
    session.file('app.yaml', typeof items === 'string' ? items : { items }),
    ...flags,
  );

async function rowsOf(items: readonly object[] | string, flags = oneNode) {
  const { status, stdout } = await admit(items, [...flags, '-o', 'json']);
  return { status, rows: JSON.parse(stdout) };
}

describe('workloads are placed together', () => {
  test('fails if their requests fit only one by one', async () => {
    expect(await rowsOf(['a', 'b', 'c'].map((name) => sized(name, 1200)))).toMatchObject({
      status: 1,
      rows: [
        { pending: 0 },
        { pending: 0 },
        { pending: 1, obstacles: [{ reason: 'insufficient memory', nodes: 1 }] },
      ],
    });
  });

  test('fails if they use 2542 MiB of a headroom of 822 MiB', async () => {
    const tight = clusterFlags(session, [{ name: 'worker', pods: [{ ...sweeper, usage: 2874 }] }]);
    const all = [800, 800, 800, 142].map((size, i) => sized(`part${i}`, size));
    expect((await admit(all.slice(0, 1), tight)).status).toBe(0);
    const { status, stdout } = await admit(all, tight);
    expect(status).toBe(1);
    expect(stdout).toMatch(/-1720Mi +default\/sweeper/);
    expect(stdout).toContain('Together: 4 pods would start on 1 node, and 1 pod would be evicted.');
  });

  test('frees the room of a workload that is scaled to zero', async () => {
    const stopped = workload('front', { containers: containers(1) }, 'StatefulSet', 0);
    expect((await admit([sized('big', 3000)])).status).toBe(1);
    expect((await admit([sized('big', 3000), stopped])).status).toBe(0);
  });

  test('uses the last version of a workload, but every Job with a generated name', async () => {
    const job = { ...cart, kind: 'Job', metadata: { generateName: 'run-' } };
    expect(await rowsOf([sized('cart', 6000), cart, job, job])).toMatchObject({
      status: 0,
      rows: [{ moved: 1 }, { moved: 1 }, { moved: 1 }],
    });
  });

  test.each([
    ['by name', { priorityClassName: 'gold' }, false],
    ['as the default', {}, true],
  ])('applies a PriorityClass of the manifest %s', async (_how, spec, globalDefault) => {
    const gold = { kind: 'PriorityClass', metadata: { name: 'gold' }, value: 5000, globalDefault };
    const { rows } = await rowsOf([workload('cart', { ...spec, containers: containers(100, 2600) }), gold]);
    expect(rows).toMatchObject([{ hosts: [{ evicted: [{ pod: 'sweeper' }] }] }]);
  });
});

test.each([
  [899, 1],
  [900, 0],
])('with a limit of %i MiB for a pod that uses 900 MiB, the exit code is %i', async (limit, status) => {
  expect(await rowsOf([{ ...sized('front', limit), kind: 'StatefulSet' }])).toMatchObject({
    status,
    rows: [{ peakBytes: 900 * mi, isLimitBelowPeak: status === 1 }],
  });
});

describe('kinds', () => {
  const rollout = workload('cart', { containers: containers(200) }, 'Rollout', 2);

  test('checks a Rollout like a Deployment', async () => {
    expect(await rowsOf([rollout])).toMatchObject({
      status: 0,
      rows: [{ hosts: [{ arrived: 2, headroomBytes: 2096 * mi }] }],
    });
  });

  test('replaces the running pods of a Rollout', async () => {
    const metadata = {
      ...ownedBy('ReplicaSet', 'cart-5d8'),
      labels: { 'rollouts-pod-template-hash': '5d8' },
    };
    const full = clusterFlags(session, [
      { name: 'worker', pods: [{ name: 'cart-5d8-x', request: 3900, usage: 150, metadata }] },
    ]);
    expect(await rowsOf([rollout], full)).toMatchObject({ status: 0, rows: [{ usageBytes: 150 * mi }] });
  });

  test('fails if the pod of a DaemonSet does not fit', async () => {
    expect(await rowsOf([cart, { ...sized('scanner', 6000), kind: 'DaemonSet' }])).toMatchObject({
      status: 1,
      rows: [{ verdict: 'passes' }, { verdict: 'fails', workload: { name: 'scanner' }, pending: 1 }],
    });
  });

  const operated = {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'Prometheus',
    metadata: { name: 'longterm' },
  };
  test.each(['table', 'markdown', 'json', 'yaml'])(
    'names a custom resource as not checked in %s',
    async (format) => {
      expect((await admit([cart, operated], [...oneNode, '-o', format])).stdout).toMatch(
        /longterm[\s\S]{1,40}not[ _]checked/,
      );
    },
  );

  test.each([
    ['an object', operated],
    [
      'a rule',
      workload('spread', {
        containers: containers(1),
        topologySpreadConstraints: [{ whenUnsatisfiable: 'DoNotSchedule' }],
      }),
    ],
    ['a PriorityClass', workload('vip', { containers: containers(1), priorityClassName: 'unknown' })],
  ])('fails with --strict if %s was not checked', async (_what, object) => {
    expect((await admit([cart], [...oneNode, '--strict'])).status).toBe(0);
    expect((await admit([cart, object])).status).toBe(0);
    expect((await admit([cart, object], [...oneNode, '--strict'])).status).toBe(1);
  });

  test('fails if nothing was checked', async () => {
    expect(await rowsOf([operated])).toMatchObject({ status: 1, rows: [{ verdict: 'not_checked' }] });
  });
});

test.each(['markdown', 'json'])('names an assumed threshold in %s', async (format) => {
  const flags = [...oneNode, '-o', format];
  expect((await admit([cart], flags)).stdout).toContain('threshold is assumed to be the default');
  expect((await admit([cart], [...flags, '--kubelet.memory-threshold=50Mi'])).stdout).not.toContain(
    'threshold',
  );
});

describe('node pools', () => {
  const selecting = { nodeSelector: { pool: 'web' } };
  const pools = clusterFlags(session, [
    { name: 'web', labels: { pool: 'web' }, pods: [{ ...front, spec: selecting }] },
    { name: 'cordoned', labels: { pool: 'web' }, spec: { unschedulable: true } },
    { name: 'gpu', spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } },
    { name: 'empty' },
  ]);

  test('admit says what rules out each node', async () => {
    const { stdout } = await admit(
      [workload('cart', { ...selecting, containers: containers(1, 1, '3') })],
      pools,
    );
    expect(stdout).toContain(
      'Ruled out by: cordon (1 node), node selector (1 node), taint gpu (1 node), insufficient cpu (1 node).',
    );
  });

  test('a DaemonSet starts on cordoned nodes, but not on tainted ones', async () => {
    expect(await rowsOf([{ ...cart, kind: 'DaemonSet' }], pools)).toMatchObject({
      status: 0,
      rows: [{ hosts: [{ node: 'web' }, { node: 'cordoned' }, { node: 'empty' }] }],
    });
  });

  test('a pod with a nodeName starts there despite a NoSchedule taint', async () => {
    const { rows } = await rowsOf([workload('cart', { nodeName: 'gpu', containers: containers(1) })], pools);
    expect(rows).toMatchObject([{ hosts: [{ node: 'gpu' }] }]);
  });

  test('a redacted snapshot keeps cordons and taints, but not their names', async () => {
    const { stdout } = await session.run('snapshot', '-', '--redact', ...pools);
    expect(stdout).not.toContain('gpu');
    const answer = await admit([sized('big', 6000)], [`--snapshot=${session.file('pools.json', stdout)}`]);
    expect(answer.stdout).toContain(
      'insufficient memory (2 nodes), cordon (1 node), taint taint_1 (1 node).',
    );
  });

  test('a snapshot places pods as its source does', async () => {
    const saved = [
      `--snapshot=${session.file('all.json', (await session.run('snapshot', '-', ...pools)).stdout)}`,
    ];
    const wanted = [workload('cart', { ...selecting, containers: containers(1, 1, '3') })];
    expect(await rowsOf(wanted, saved)).toEqual(await rowsOf(wanted, pools));
    expect((await session.run('lose-node', 'web', ...saved)).stdout).toContain('node selector (1 node)');

    const { stdout } = await session.run('snapshot', '-', '--redact', ...saved);
    expect(stdout).not.toMatch(/pool|web/);
    const { rows } = await rowsOf(wanted, [`--snapshot=${session.file('redacted.json', stdout)}`]);
    expect(rows[0].obstacles[0]).toEqual({ reason: 'insufficient cpu', nodes: 2 });
    expect(rows[0].unknownFacts).toContain('node labels');
  });

  test('a node that is not ready gets no pod, even without a taint', async () => {
    const down = clusterFlags(session, [{ name: 'down', conditions: [{ type: 'Ready', status: 'False' }] }]);
    expect((await admit([cart], down)).stdout).toContain('Ruled out by: not ready (1 node).');
  });

  test.each([{ os: { name: 'windows' } }, { nodeSelector: { 'kubernetes.io/os': 'windows' } }])(
    'a pod with %j does not pass on Linux nodes',
    async (rule) => {
      const { rows } = await rowsOf([workload('iis', { ...rule, containers: containers(1) })], pools);
      expect(rows).toMatchObject([{ verdict: 'not_checked', reason: 'Windows nodes are not simulated' }]);
    },
  );

  test('lose-node keeps a pod in its pool', async () => {
    expect((await session.run('lose-node', 'web', ...pools)).stdout).toContain(
      'default/front-0 (0). Ruled out by: cordon (1 node), node selector (1 node), taint gpu (1 node).',
    );
  });
});

describe('files', () => {
  const folder = join(dirname(session.file('app.yaml', '')), 'deploy');
  mkdirSync(join(folder, 'more'), { recursive: true });
  const first = session.file('deploy/a.yaml', cart);
  const nested = session.file('deploy/more/c.json', sized('indexer', 6000));
  session.file('deploy/b.yml', sized('stock', 64));
  session.file('deploy/settings.yaml', { kind: 'ConfigMap' });
  session.file('deploy/README.md', 'a: [');

  test.each([
    ['a directory', ['-f', folder], ['cart', 'stock'], 0],
    ['subdirectories', ['-R', '-f', folder], ['cart', 'stock', 'indexer'], 1],
    ['every -f', ['-f', nested, '-f', first], ['indexer', 'cart'], 1],
  ])('reads %s', async (_what, flags, names, code) => {
    const { status, stdout } = await session.run('admit', ...flags, ...oneNode, '-o', 'json');
    expect([status, JSON.parse(stdout)]).toMatchObject([code, names.map((name) => ({ workload: { name } }))]);
  });

  test('applies merge keys, and accepts a repeated key', async () => {
    const text = `kind: Pod
metadata: { name: twins, labels: { team: red, team: red } }
spec:
  containers:
    - &worker { name: first, resources: { limits: { memory: 2000Mi } } }
    - { <<: *worker, name: second }`;
    expect(await rowsOf(text)).toMatchObject({ status: 1, rows: [{ usageBytes: 4000 * mi, pending: 1 }] });
  });

  test('asks for --nodes instead of saying that nothing fits', async () => {
    expect(await admit([cart], oneNode.slice(1))).toEqual({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('pass --nodes'),
    });
  });
});

test('keeps mentions and control characters as text in Markdown', async () => {
  const name = 'a @team\u001b[2J\n# b';
  const { stdout } = await admit(
    [sized(name, 1, 6000), { kind: name, metadata: { name } }],
    [...oneNode, '-o', 'markdown'],
  );
  expect(stdout).toContain('team');
  expect(stdout).not.toMatch(/ \\?@team|^# |[^\P{Cc}\n]/mu);
});

describe.skipIf(missingBuild())(`replicas, within 256 MB and 5 s of CPU${missingBuild()}`, () => {
  test.each([
    ['refuses a negative number', [many(-5)], 'Deployment.spec.replicas: must not be negative'],
    ['refuses a million', [many(1_000_000)], 'is more than the limit of 20,000 replicas'],
    ['refuses too many in all', [many(20_000), many(1, 'more')], 'the limit of 20,000 replicas in all'],
    ['answers at the limit', [many(20_000)], '19892 pods would fit on no node'],
  ])('%s', (_what, items, text) => {
    const program = [process.execPath, '--max-old-space-size=256', 'dist/main.js'];
    const args = ['admit', '-f', session.file('many.json', { items }), ...oneNode];
    const run = spawnSync('sh', ['-c', 'ulimit -t 5 && exec "$@"', 'sh', ...program, ...args], {
      encoding: 'utf8',
      timeout: 60_000,
    });
    expect(run.stdout + run.stderr).toContain(text);
    expect(run.status).toBe(1);
  });
});

describe('resources of a manifest', () => {
  const java = { name: 'java' };

  test.each([
    { containers: [...containers(16), java] },
    { containers: containers(16), initContainers: [{ ...java, restartPolicy: 'Always' }] },
    { containers: [{ ...java, resources: { requests: { memory: '128' } } }] },
  ])('leave the usage unknown in %j', async (spec) => {
    const { status, stdout } = await admit([workload('a', spec)]);
    expect(status).toBe(1);
    expect(stdout).toMatch(/usage is unknown.*container\sjava/s);
  });

  test.each([
    { containers: containers(16), initContainers: [java] },
    { containers: [java], resources: { requests: { memory: '64Mi' } } },
    {
      containers: [
        { ...java, resources: { requests: { memory: '1' }, limits: { memory: '1288490188800m' } } },
      ],
    },
  ])('pass in %j', async (spec) => {
    expect((await admit([workload('a', spec)])).status).toBe(0);
  });

  test.each([
    [{ limits: { memory: '128m' } }, 'memory limit of 128m is less than 1Mi'],
    [{ limits: { memory: '512' } }, 'memory limit of 512 is less than 1Mi'],
    [{ requests: { memory: '128m' } }, 'memory request of 128m is less than 1Mi'],
    [
      { requests: { memory: '2Gi' }, limits: { memory: '1Gi' } },
      'memory request of 2Gi is above its limit of 1Gi',
    ],
    [{ requests: { cpu: '2' }, limits: { cpu: '1' } }, 'cpu request of 2 is above its limit of 1'],
  ])('are refused in %j', async (resources, message) => {
    const { status, stderr } = await admit([workload('a', { containers: [{ ...java, resources }] })]);
    expect(status).toBe(1);
    expect(stderr).toContain(`container java: the ${message}`);
  });
});

test.each([
  ['MemoryPressure', 'memory-pressure'],
  ['DiskPressure', 'disk-pressure'],
  ['PIDPressure', 'pid-pressure'],
])('places no pod on a node that reports %s, even if its taint is missing', async (type, taint) => {
  const short = clusterFlags(session, [{ name: 'short', conditions: [{ type, status: 'True' }] }]);
  expect(await rowsOf([cart], short)).toMatchObject({
    status: 1,
    rows: [{ pending: 1, obstacles: [{ reason: `taint node.kubernetes.io/${taint}`, nodes: 1 }] }],
  });
});

test.each(['"replicas":1', '"memory":"96Mi"'])(
  'a variable in %s leaves only its workload unchecked',
  async (field) => {
    const text = JSON.stringify({
      items: [cart, workload('wishes', { containers: containers(96) }, 'Deployment', 1)],
    });
    const start = text.indexOf('wishes');
    const variable = field.replace(/:.*/, () => `:"\${size:=2}"`);
    const { stdout, stderr } = await admit(
      text.slice(0, start) + text.slice(start).replace(field, () => variable),
    );
    expect(stdout).toMatch(/cart.*would start/);
    expect(stdout + stderr).toMatch(/wishes.*it has the variable size/);
  },
);

// cspell:ignore nodepool
describe('suspended jobs', () => {
  const template = { spec: { containers: containers(6000) } };
  const job = (spec: object, labels = {}) => ({
    kind: 'Job',
    metadata: { name: 'purge', labels },
    spec: { template, ...spec },
  });
  const cronJob = (spec: object, ofJob = {}) => ({
    kind: 'CronJob',
    metadata: { name: 'purge' },
    spec: { ...spec, jobTemplate: { spec: { template, ...ofJob } } },
  });

  test.each([job({ suspend: true }), cronJob({ suspend: true }), cronJob({}, { suspend: true })])(
    'start no pod: %#',
    async (object) => {
      expect(await rowsOf([object])).toMatchObject({ status: 0, rows: [{ replicas: 0, isSuspended: true }] });
      expect((await admit([object])).stdout).toContain('no pod would start, because it is suspended');
    },
  );

  test.each([job({ suspend: false }), job({ suspend: true }, { 'kueue.x-k8s.io/queue-name': 'batch' })])(
    'are checked if they will run: %#',
    async (object) => {
      expect(await rowsOf([object])).toMatchObject({ status: 1, rows: [{ pending: 1, isSuspended: false }] });
    },
  );

  test('free the room of a Job, but not that of the started jobs of a CronJob', async () => {
    const running = (kind: string) =>
      clusterFlags(session, [{ name: 'worker', pods: [{ ...front, metadata: ownedBy(kind, 'purge') }] }]);
    expect((await admit([job({ suspend: true }), sized('big', 3000)], running('Job'))).status).toBe(0);
    expect((await admit([cronJob({ suspend: true }), sized('big', 3000)], running('CronJob'))).status).toBe(
      1,
    );
  });
});

describe('in a pool that adds nodes', () => {
  const agent = { name: 'agent', request: 500, usage: 100, metadata: ownedBy('DaemonSet', 'agent') };
  const labels = { 'karpenter.sh/nodepool': 'general', 'kubernetes.io/hostname': 'worker', zone: 'a' };
  const node = { name: 'worker', labels, pods: [front, agent] };
  const growing = clusterFlags(session, [node]);
  const big = (spec: object = {}, kind = 'Deployment') =>
    workload('big', { containers: containers(3000), ...spec }, kind);
  const apartBy = (topologyKey: string) => ({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey, labelSelector: { matchLabels: { app: 'big' } } },
        ],
      },
    },
  });

  test.each([
    ['fits an empty node', big()],
    ['selects the pool', big({ nodeSelector: { zone: 'a' } })],
    ['needs a node of its own', big(apartBy('kubernetes.io/hostname'))],
  ])('a pod that %s waits, and passes', async (_name, object) => {
    expect(await rowsOf([object], growing)).toMatchObject({
      status: 0,
      rows: [{ verdict: 'passes', pending: 1, waitsForNode: true }],
    });
    expect((await admit([object], growing)).stdout).toContain('1 pod would wait for a new node');
  });

  test.each([
    ['does not fit next to the DaemonSets', sized('big', 3600)],
    ['would use more than a node has', sized('big', 3000, 8000)],
    ['needs more cores than a node has', big({ containers: containers(64, 64, '3') })],
    ['selects another pool', big({ nodeSelector: { zone: 'b' } })],
    ['selects a full node', big({ nodeSelector: { 'kubernetes.io/hostname': 'worker' } })],
    ['is bound to a full node', big({ nodeName: 'worker' })],
    ['belongs to a DaemonSet', big({}, 'DaemonSet')],
    ['needs a zone of its own', big(apartBy('zone'))],
  ])('a pod that %s fails', async (_name, object) => {
    expect(await rowsOf([object], growing)).toMatchObject({
      status: 1,
      rows: [{ pending: 1, waitsForNode: false }],
    });
  });

  test('a new node has the taints of its pool, but no cordon', async () => {
    const poolWith = (spec: object) => clusterFlags(session, [{ ...node, spec }]);
    expect((await admit([cart], poolWith({ unschedulable: true }))).status).toBe(0);
    expect((await admit([cart], poolWith({ taints: [{ key: 'gpu', effect: 'NoSchedule' }] }))).status).toBe(
      1,
    );
  });

  test('--strict fails, because the new node is not simulated', async () => {
    expect((await admit([cart], [...growing, '--strict'])).status).toBe(0);
    expect((await admit([big()], [...growing, '--strict'])).status).toBe(1);
  });
});
