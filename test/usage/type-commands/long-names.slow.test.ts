/** Every table of the terminal, on the ordinary cluster with each style of names. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import { nameStyles } from '../../ordinary/node-names.ts';
import { type OrdinaryStore, startOrdinaryStore } from '../../ordinary/prometheus.ts';
import { type SessionResult, startSession } from '../../show/cli/session.ts';

const worker = 'payments-production/order-fulfillment-worker';

const manifest = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace: 'storefront-production', name: 'product-catalog-nightly-import' },
  spec: { containers: [{ name: 'app', resources: { requests: { memory: '100Mi' } } }] },
};

/** NODE, POD and FILE stand for a node, a pod and that manifest. */
const commands = [
  '--verbose',
  'nodes',
  'nodes --history',
  'nodes --signal nodefs.available',
  'pods',
  'pods --peaks',
  'pods --sort-by ratio',
  'pods --sort-by node',
  'pods --sort-by distance',
  'NODE',
  'NODE --verbose',
  'POD --verbose',
  `${worker} --verbose`,
  'evictions --kills',
  'alerts --preview',
  'review',
  'review --verbose',
  'lose-node NODE',
  'simulate 11Gi --node NODE',
  'protect -n payments-production',
  'admit -f FILE',
  'backtest',
  'simulate 11Gi',
  'check',
];

/** Returns the pods and workloads on a screen, and the nodes at either end of a row. */
function namesIn(screen: string): string[] {
  const paths = screen.match(/(?<=^| {2})[a-z][\w-]*\/\S*\w(?= |$)/gm) ?? [];
  const nodes = screen.match(/^\S+(?= +fine )|(?<=(?:over|within) +\d+=? {2})[a-z]\S+$/gm) ?? [];
  return [...paths, ...nodes];
}

describe.each(nameStyles)('with the names of %s', (style) => {
  let store: OrdinaryStore;
  /** Some commands read this instead of Prometheus, which is faster. */
  let snapshot: string;
  beforeAll(async () => {
    store = await startOrdinaryStore({ style, hours: 30, isRemembering: true });
    snapshot = (await run('snapshot -')).stdout;
  });
  afterAll(() => store?.prometheus.stop());

  async function run(
    command: string,
    columns?: number,
    isSaved = /^(pods|simulate|protect)/.test(command),
  ): Promise<SessionResult> {
    const { nowMs, nodes, pods } = store.cluster;
    const session = startSession({
      nowMs,
      environment: { NO_COLOR: '1' },
      ...(columns && { columns, isTerminal: true }),
    });
    const names: Record<string, string | undefined> = {
      NODE: nodes[0]?.name,
      POD: pods.find(({ workload }) => worker.endsWith(workload.name))?.name,
      FILE: session.file('pod.json', manifest),
    };
    const words = command.split(' ').flatMap((word) => names[word] ?? (word || []));
    const source = isSaved
      ? ['--snapshot', session.file('snapshot.json', snapshot)]
      : [...store.flags, '--window.duration=26h'];
    const result = await session.run(...words, ...source).finally(session.end);
    expect(result.status, result.stderr).toBe(0);
    return result;
  }

  test.each(commands)('no line of "%s" wraps, and no name is cut', async (command) => {
    for (const columns of [80, 120]) {
      const { stdout } = await run(command, columns);
      // Commands, flags and exceptions stay whole, so that they can be copied.
      const lines = stdout
        .split('\n')
        .filter((line) => !/kubectl |evictrank .*--|^--|^ +- \{workload: /.test(line));
      expect(lines.filter(({ length }) => length > columns)).toEqual([]);
      expect(stdout).not.toMatch(/\w…|…\w/);
    }
  });

  test.each(['pods', 'nodes', 'review'])('evictrank NAME accepts each name in %s', async (command) => {
    const narrow = namesIn((await run(command, 80)).stdout);
    const wide = namesIn((await run(command, 120)).stdout);
    expect(Math.min(narrow.length, wide.length)).toBeGreaterThan(5);
    for (const name of new Set([...narrow, ...wide]))
      expect((await run(name, 120, true)).stdout).toContain(name.split('/').at(-1));
  });

  test.each([80, 120])('pods has every workload over its request at %i columns', async (columns) => {
    const { pods }: PodList = JSON.parse((await run('pods -o json')).stdout);
    const over = pods.filter(({ group }) => group === 'exceeds_request');
    const { stdout } = await run('pods', columns);
    const names = namesIn(stdout);
    expect(over).toHaveLength(25);
    const unlisted = over.filter(
      ({ namespace, pod }) => !names.some((name) => `${namespace}/${pod}`.startsWith(name)),
    );
    expect(unlisted.filter(({ requestBytes }) => requestBytes !== 0)).toEqual([]);
    expect(stdout.replaceAll('\n', ' ')).toMatch(
      /Not listed: \d+ workloads that are never evicted, and 4 smaller workloads without a request\./,
    );
  });

  test.each([60, 80, 100, 200])('pods names its window once at %i columns', async (columns) => {
    expect((await run('pods', columns)).stdout.match(/26-hour/gi)).toHaveLength(1);
  });

  test.each([60, 80, 100])("a node's order has the group at %i columns", async (columns) => {
    expect((await run('NODE', columns, true)).stdout).toMatch(/EVICTION ORDER .*GROUP/);
  });

  test('a narrow list of nodes names the workload of each next pod', async () => {
    const { stdout } = await run('nodes', 80, true);
    const workloads = store.cluster.pods.map(({ namespace, workload }) => `${namespace}/${workload.name}`);
    const names = stdout.match(/\S+\/\S+/g) ?? [];
    expect(names.length).toBeGreaterThan(3);
    expect(workloads).toEqual(expect.arrayContaining(names));
  });

  test('-o wide, --no-headers and a pipe have whole names', async () => {
    for (const { stdout } of [
      await run('nodes -o wide', 80),
      await run('nodes --no-headers', 80),
      await run('nodes'),
    ])
      for (const { name } of store.cluster.nodes) expect(stdout).toContain(name);
  });

  test('the first screen leads to the requests, and leaves process IDs to --verbose', async () => {
    const { stdout } = await run('', 80);
    expect(stdout).toMatch(
      /^Nothing is in danger now\.\n25 pods use more than they request, so they are evicted first\.\n/,
    );
    for (const next of ['pods', 'review']) expect(stdout).toContain(`evictrank ${next} ${store.flags[0]}`);
    expect((await run('--verbose', 80)).stdout).toContain('process IDs');
  });

  test('evictions answers in one line', async () => {
    const { stdout, stderr } = await run('evictions --since 1d', 80);
    expect(stdout + stderr).toBe('No evictions found in this period. Add --kills for 1 OOM kill.\n');
  });
});
