/** The terminal on a cluster whose kubelets have no memory threshold, as with k3s or kind. */
import { afterAll, describe, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const MiB = 2 ** 20;
const environment = { NO_COLOR: '1', LANG: 'C.UTF-8' };
const session = startSession({ isTerminal: true, columns: 120, environment });
afterAll(() => {
  session.end();
});

/** The kubelet evicts `cloud` first, because of its priority. The kernel kills `storage` first, because it is larger. */
const apps = [
  { name: 'cloud', used: 520, priority: 0 },
  { name: 'storage', used: 1400, priority: 1e9 },
  { name: 'flux', used: 192, request: 64, priority: 2e9 },
  { name: 'mail', used: 100, request: 200, priority: 0 },
];

/** Says for each node whether it has a threshold. Each runs all apps, in a namespace with its name. */
type Nodes = Readonly<Record<string, boolean>>;

function run(nodes: Nodes, line: string) {
  const items = Object.entries(nodes).flatMap(([node, hasThreshold]) => [
    {
      kind: 'Node',
      metadata: { name: node },
      status: { capacity: { memory: '8192Mi' }, allocatable: { memory: hasThreshold ? '8000Mi' : '8192Mi' } },
    },
    ...apps.map(({ name, request, priority }) => ({
      kind: 'Pod',
      metadata: { namespace: node, name },
      spec: {
        nodeName: node,
        priority,
        containers: [{ name: 'main', resources: { requests: request ? { memory: `${request}Mi` } : {} } }],
      },
      status: { phase: 'Running' },
    })),
  ]);
  const list = (kind: string) => ({ kind: 'List', items: items.filter((item) => item.kind === kind) });
  const summaries = Object.keys(nodes).map((node) =>
    session.file(`${node}.json`, {
      node: { nodeName: node, memory: { availableBytes: 5120 * MiB, workingSetBytes: 3072 * MiB } },
      pods: apps.map(({ name, used }) => ({
        podRef: { namespace: node, name },
        memory: { workingSetBytes: used * MiB, rssBytes: used * MiB },
      })),
    }),
  );
  return session.run(
    ...line.split(' '),
    `--pods=${session.file('pods.json', list('Pod'))}`,
    `--nodes=${session.file('nodes.json', list('Node'))}`,
    ...summaries.map((file) => `--summary=${file}`),
  );
}

const namesIn = (screen: string): string[] => screen.match(/(?<=^[\d ]*)\w+\/\w+/gm) ?? [];
const flat = (screen: string): string => screen.replaceAll(/\s+/g, ' ');

describe('if no node has a threshold', () => {
  const nodes = { mini: false, nuc: false };

  test("a node's screen has the kernel's order, with its critical pods", async () => {
    const { stdout } = await run(nodes, 'node mini');
    expect(stdout).toMatch(/no eviction threshold, so the kernel kills.*\n# +KILL ORDER +USES +REQUESTS\n/);
    expect(namesIn(stdout)).toEqual(['mini/storage', 'mini/cloud', 'mini/flux', 'mini/mail']);
    expect(stdout).not.toContain('does not apply');
  });

  test("nodes names the kernel's first pod", async () => {
    expect(flat((await run(nodes, 'nodes')).stdout)).toContain('mini fine 5Gi mini/storage');
  });

  test("a pod's screen doesn't call it first in line by the kubelet's rank", async () => {
    expect(flat((await run(nodes, 'mini/cloud')).stdout)).toContain('its node has 5Gi of memory left.');
    expect(flat((await run({ mini: true }, 'mini/cloud')).stdout)).toContain('this pod is first in line');
  });

  test('pods lists a critical workload by its ratio, and a critical pod', async () => {
    const { stdout } = await run({ mini: false }, 'pods');
    expect(namesIn(stdout)).toEqual(['mini/flux', 'mini/storage', 'mini/cloud', 'mini/mail']);
    expect(stdout).not.toContain('Not listed');
    expect(namesIn((await run(nodes, 'pods --node mini')).stdout)).toContain('mini/flux');
  });

  test.each(['pods', 'pods --sort-by name', 'pods -o wide', 'nodes', 'node mini'])(
    '%s says so once, and reports no data gap',
    async (line) => {
      const { stdout, stderr } = await run(nodes, line);
      expect(flat(stdout + stderr).match(/eviction threshold/g)).toHaveLength(1);
      expect(stderr).not.toMatch(/evictionHard|data gap/);
    },
  );
});

describe('if only some nodes have a threshold', () => {
  const nodes = { mini: false, nuc: true };

  test('each node has its own order', async () => {
    const [list, mini, nuc] = [
      await run(nodes, 'nodes'),
      await run(nodes, 'node mini'),
      await run(nodes, 'node nuc'),
    ];
    expect(list.stdout.match(/\w+\/\w+/g)?.sort()).toEqual(['mini/storage', 'nuc/cloud']);
    expect(list.stdout).toContain('mini has no eviction threshold');
    expect(namesIn(mini.stdout)[0]).toBe('mini/storage');
    expect(namesIn(nuc.stdout)).toEqual(['nuc/cloud', 'nuc/storage', 'nuc/mail']);
    expect(nuc.stdout).toContain('EVICTION ORDER');
  });

  test('the legend of pods names the nodes on which ranks have no effect', async () => {
    const screen = flat((await run(nodes, 'pods')).stdout);
    expect(screen).toContain('Rank 1 is evicted first on its node. mini has no eviction threshold');
    expect(screen).toContain('Not listed: 2 workloads that are never evicted.');
    expect((await run(nodes, 'pods -n nuc')).stdout).not.toContain('threshold');
  });
});
