import { afterAll, expect, test } from 'vitest';
import { clusterFiles, seedFiles, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({ columns: 100 });
afterAll(session.end);
const files = seedFiles(session);

test('simulate shows the worked example step by step', async () => {
  const { stdout, stderr } = await session.run('simulate', '--extra-node-usage', '2600Mi', ...files);
  expect(stderr).toMatch(/^.*the memory threshold is assumed to be the default, 100Mi, on ip-10-0-1-8/);
  expect(stdout).toMatchInlineSnapshot(`
    "If 2600Mi more is used outside the pods of ip-10-0-1-8:
    ip-10-0-1-8: headroom -1.2Gi, limited by the node, hard threshold 100Mi met
    #  EVICTED                GROUP            BEFORE   AFTER
    1  logging/log-shipper    over request    -1266Mi  -966Mi
    2  ingress/ingress-nginx  over request     -966Mi  -186Mi
    3  batch/batch-import     within request   -186Mi  1414Mi
    Then the headroom is 1.4Gi: the pressure is over.
    3 pods left; prod/api-7d9f would be next.
    The node would be 1.1Gi short of memory, so the kernel's OOM killer may act before the kubelet
    evicts; it chooses by oom_score_adj and usage, not in this order.
    "
  `);
});

test.each([
  [['1024m'], 'Did you mean 1024Mi?'],
  [['--extra-pod-usage', '-100Gi'], 'The pods of ip-10-0-1-8 can use at most'],
  [['--pod', 'prod/api-7d9f,request=500Gi'], 'cannot run on ip-10-0-1-8'],
  [['--pod', 'prod/api-7d9f,usage=999Ti'], "A pod's usage cannot exceed"],
  [['--threshold', '500Gi'], 'The threshold cannot exceed'],
])('%j gets a message instead of a result', async (words, message) => {
  const { stdout, stderr } = await session.run('simulate', ...words, ...files);
  expect([stdout, stderr]).toEqual(['', expect.stringContaining(message)]);
});

test('more usage than the node has is the cause of a pressure that lasts', async () => {
  const { stdout } = await session.run('simulate', '1Ti', ...files, '-o', 'json');
  expect(stdout).toContain('still under pressure: no eviction frees the 1 TiB that you added.');
});

test('less usage is a negative amount', async () => {
  const run = await session.run('simulate', '--extra-pod-usage', '-1Gi', ...files, '-o', 'yaml');
  expect(run.stdout).toContain('evictions: []');
});

test('a request above the limit gets a note, also if the usage stays', async () => {
  const containers = [{ name: 'c', resources: { limits: { memory: '512Mi' } } }];
  const limited = clusterFiles(
    session,
    [{ namespace: 'a', name: 'web', node: 'n1', containers, stats: using(1) }],
    { nodeStats: { memory: { availableBytes: 2 ** 31, workingSetBytes: 2 ** 30 } } },
  );
  const noteFor = async (request: string) => {
    const { stdout } = await session.run(
      'simulate',
      '--pod',
      `a/web,request=${request}`,
      ...limited,
      '-o',
      'json',
    );
    return stdout.includes('Kubernetes refuses a request above the limit, which is 512 MiB for a/web.');
  };
  expect([await noteFor('512Mi'), await noteFor('513Mi')]).toEqual([false, true]);
});

test('a change of a pod selects its node', async () => {
  const pods = ['n1', 'n2'].map((node) => ({
    namespace: 'a',
    name: `on-${node}`,
    node,
    containers: [{ name: 'c' }],
    stats: using(1),
  }));
  const run = await session.run('simulate', '--pod', 'a/on-n2,usage=1Gi', ...clusterFiles(session, pods));
  expect(run.stderr).toContain('node n2 cannot be simulated');
});
