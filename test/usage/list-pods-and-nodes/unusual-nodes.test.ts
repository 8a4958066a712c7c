import { afterAll, describe, expect, it } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const MiB = 2 ** 20;
const session = startSession({ columns: 400 });
afterAll(() => session.end());

const k3s = { allocatable: '4096Mi', nodeInfo: { kubeletVersion: 'v1.31.4+k3s1' } };
const windows = {
  allocatable: '3596Mi',
  nodeInfo: { kubeletVersion: 'v1.33.2', operatingSystem: 'windows' },
};
const linux = { allocatable: '3596Mi', nodeInfo: { kubeletVersion: 'v1.33.2' } };
const pods = [
  { namespace: 'web', name: 'front', requests: { memory: '1024Mi' }, used: 900 },
  { namespace: 'jobs', name: 'sweeper', requests: {}, used: 300 },
];
const memoryOf = (used: number) => ({ availableBytes: (4096 - used) * MiB, workingSetBytes: used * MiB });

type GivenNode = typeof linux & { used?: number; labels?: object; systemContainers?: object[] };

function run(
  { allocatable, nodeInfo, labels, used = 1500, systemContainers = [] }: GivenNode,
  ...args: string[]
) {
  const items = pods.map(({ namespace, name, requests }) => ({
    kind: 'Pod',
    metadata: { namespace, name },
    spec: { nodeName: 'worker-a', priority: 0, containers: [{ name: 'main', resources: { requests } }] },
    status: { phase: 'Running' },
  }));
  const status = { capacity: { memory: '4096Mi' }, allocatable: { memory: allocatable }, nodeInfo };
  const summary = {
    node: { nodeName: 'worker-a', memory: memoryOf(used), systemContainers },
    pods: pods.map((pod) => ({ podRef: pod, memory: { workingSetBytes: pod.used * MiB } })),
  };
  return session.run(
    ...args,
    `--pods=${session.file('pods.json', { kind: 'List', items })}`,
    `--nodes=${session.file('nodes.json', { kind: 'Node', metadata: { name: 'worker-a', labels }, status })}`,
    `--summary=${session.file('summary.json', summary)}`,
  );
}

const json = async (node: GivenNode, ...args: string[]) =>
  JSON.parse((await run(node, ...args, '-o', 'json')).stdout);
const row = async (node: GivenNode, ...args: string[]) => (await json(node, 'nodes', ...args)).nodes[0];

describe('a kubelet without a memory threshold', () => {
  it('is ranked, and says that the kernel kills instead', async () => {
    const { stdout, stderr } = await run(k3s, 'node');
    expect(stdout).toMatch(/no hard threshold.*sweeper.*front/s);
    expect(stdout).toContain('The kernel kills jobs/sweeper first');
    expect(stderr).toBe('');
  });

  it('is tight, not evicting, with 56 MiB left', async () => {
    expect(await row({ ...k3s, used: 4040 })).toMatchObject({
      state: 'tight',
      headroomBytes: 56 * MiB,
      firstToGo: null,
      thresholdSource: 'allocatable',
      memoryException: 'threshold_off',
      sentence: expect.stringContaining('OOM killer'),
    });
  });

  it('follows the setting', async () => {
    expect(await row(linux, '--kubelet.memory-threshold=worker-.*=off')).toMatchObject({
      memoryException: 'threshold_off',
    });
    expect(await row(k3s, '--kubelet.memory-threshold=3Gi')).toMatchObject({
      memoryException: null,
      state: 'evicting',
    });
  });

  it('is only suspected if memory is reserved', async () => {
    expect((await run({ ...k3s, allocatable: '3Gi' }, 'node')).stderr).toContain('k3s sets none by default');
    const rke2 = { allocatable: '3Gi', nodeInfo: { kubeletVersion: 'v1.34.1+rke2r1' } };
    expect((await run(rke2, 'node')).stderr).toContain('RKE2 sets none by default');
    expect((await run({ ...linux, allocatable: '4046Mi' }, 'node')).stderr).toContain('is lower, or off');
    expect((await run(linux, 'node')).stderr).toBe('');
  });

  it('evicts only in a simulation that sets a threshold', async () => {
    expect(await json(k3s, 'simulate', '3Gi')).toMatchObject({ evictions: [], oomLikely: true });
    expect((await json(linux, 'simulate', '3Gi', '--threshold=off')).evictions).toEqual([]);
    expect((await json(k3s, 'simulate', '3Gi', '--threshold=100Mi')).evictions).toHaveLength(2);
  });

  it('fails a manifest that exhausts its memory', async () => {
    const containers = [
      { name: 'main', resources: { requests: { memory: '1Gi' }, limits: { memory: '3Gi' } } },
    ];
    const manifest = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'big' },
      spec: { template: { spec: { containers } } },
    };
    const { status, stdout } = await run(k3s, 'admit', '-f', session.file('big.json', manifest));
    expect(stdout).toContain('Memory would run out on worker-a');
    expect(status).toBe(1);
  });
});

describe('Windows and virtual nodes', () => {
  it.each([
    ['windows', windows],
    ['windows', { ...linux, systemContainers: [{ name: 'windows-global-commit-memory' }] }],
    ['virtual', { ...k3s, nodeInfo: { kubeletVersion: 'v1.25.0-vk-azure-aci-1.6.2' } }],
    ['virtual', { ...linux, labels: { type: 'virtual-kubelet' } }],
  ])('get no verdict and no simulation: %s %#', async (memoryException, node) => {
    expect(await row(node)).toMatchObject({
      memoryException,
      state: 'unknown',
      headroomBytes: null,
      thresholdBytes: null,
    });
    expect((await run(node, 'simulate', '1Gi')).stderr).toMatch(
      /cannot be simulated: (Windows|virtual) nodes/,
    );
  });

  it('keep the order on Windows', async () => {
    expect((await run(windows, 'node')).stdout).toMatch(/Windows node, headroom unknown.*sweeper.*front/s);
  });
});
