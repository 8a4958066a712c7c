import { afterAll, expect, test } from 'vitest';
import { clusterFiles, nodeList, seedFiles, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({ columns: 100 });
afterAll(session.end);
const files = seedFiles(session);

test('protect says what it takes to keep the pods of a namespace', async () => {
  const { stdout } = await session.run('protect', '-n', 'ingress', '--loss', '1200Mi', ...files);
  expect(stdout).toMatchInlineSnapshot(`
    "If a node loses 1.2Gi, with current use because there is no history, 1 of 1 chosen pod would be
    evicted.
    Would be evicted: ingress/ingress-nginx.
    Change 1 workload: then none would be evicted. Cost: 896Mi more requested.
    Evicted instead: batch/batch-import.

    WORKLOAD                   PODS  REQUEST  NEW REQUEST  NEW CLASS  ADDED
    ingress/Pod/ingress-nginx     1    256Mi       1152Mi  same       896Mi
    "
  `);
});

test('protect chooses pods by their labels', async () => {
  const [byNamespace, byLabel] = await Promise.all(
    [
      ['-n', 'ingress'],
      ['-l', 'app=ingress-nginx'],
    ].map((args) => session.run('protect', ...args, ...files)),
  );
  expect(byLabel?.stdout).toContain('of 1 chosen pod');
  expect(byLabel).toEqual(byNamespace);
});

test('protect writes patches for the containers of the workloads', async () => {
  const args = ['protect', '-n', 'ingress', '--loss', '1200Mi', '-o', 'patch'];
  const { stdout } = await session.run(...args, ...files);
  expect(stdout).toMatchInlineSnapshot(`
    "# If a node loses 1.2 GiB, with current use because there is no history, 1 of 1 chosen pod would be evicted.
    # Would be evicted: ingress/ingress-nginx.
    # Change 1 workload: then none would be evicted. Cost: 896 MiB more requested.
    # Evicted instead: batch/batch-import.
    # ingress/Pod/ingress-nginx: request 1152Mi for each pod, to be set by hand
    "
  `);
});

test('protect stops at a limit that covers the usage, as pod does', async () => {
  const mi = 2 ** 20;
  const pod = (name: string, usedMib: number, request: string, limit?: string) => ({
    ...{ namespace: 'shop', name, qosClass: 'Burstable', stats: using(usedMib * mi) },
    containers: [{ name: 'app', resources: { requests: { memory: request }, limits: { memory: limit } } }],
  });
  const cluster = clusterFiles(
    session,
    [{ ...pod('api', 480, '256Mi', '512Mi'), priority: 1 }, pod('worker', 4096, '4100Mi')],
    {
      nodes: nodeList(7000 * mi, undefined, 6000 * mi),
      nodeStats: { memory: { workingSetBytes: 4800 * mi, availableBytes: 2200 * mi } },
    },
  );
  const args = ['protect', '--min-priority=1', '--loss=4Gi', ...cluster];
  expect((await session.run(...args)).stdout).toContain('The new request of api stops at the memory limit');
  expect((await session.run('pod', 'shop/api', '--verbose', ...cluster)).stdout).toContain(
    'request of 512Mi',
  );
  expect((await session.run(...args, '-o', 'patch')).stdout).toMatch(
    /request 512Mi for each pod, to be set by hand\n$/,
  );
});

test.each([
  ['without a selection', [], 2, /choose the pods to protect/],
  ['for pods that do not exist', ['-n', 'nowhere'], 1, /namespace nowhere not found/],
  [
    'for labels that no pod has',
    ['-l', 'app=payments'],
    1,
    /no pod that can be evicted matches the selection/,
  ],
  ['for an incomplete selector', ['-l', 'app in (a'], 2, /is not a label requirement/],
  ['for an impossible loss', ['-n', 'ingress', '--loss', 'much'], 2, /--loss: "much" is not a quantity/],
])('protect fails %s', async (_what, args, status, message) => {
  const run = await session.run('protect', ...args, ...files);
  expect(run).toMatchObject({ status, stdout: '', stderr: expect.stringMatching(message) });
});

test('lose-node says which pods have no other node', async () => {
  const { stdout } = await session.run('lose-node', 'node/ip-10-0-1-8', ...files);
  expect(stdout).toMatchInlineSnapshot(`
    "Without ip-10-0-1-8, 6 pods would be lost.
    Lost, because no controller recreates them: logging/log-shipper (0), ingress/ingress-nginx (1000),
      batch/batch-import (-100), prod/api-7d9f (0), monitoring/metrics-agent (500) and 1 more.
    This is an estimate: pod affinity, topology spread and preemption are ignored. Unknown in this
      source, and not checked: allocatable pods, cordons and taints. Nodes that run only DaemonSets and
      static pods get no other pods.
    "
  `);
});
