import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { clusterFlags, containers, mi, ownedBy, workload } from '../../show/cli/placement-cluster.ts';
import { answerRecorded, startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const port = (more: object = {}) => ({
  containers: [{ ...containers(1)[0], ports: [{ containerPort: 80, ...more }] }],
});
const front = { name: 'front-0', request: 1024, usage: 900, metadata: ownedBy('StatefulSet', 'front') };
const oneNode = clusterFlags(session, [{ name: 'worker', pods: [front] }]);
const app = (spec: object, replicas = 3) => workload('app', spec, 'Deployment', replicas);
const sized = (size: number, replicas = 3) => app({ containers: containers(size) }, replicas);
const bare = app({ containers: [{ name: 'main' }] });
const range = (limit: object, name = 'rules') => ({
  kind: 'LimitRange',
  metadata: { name },
  spec: { limits: [{ type: 'Container', ...limit }] },
});
const quota = (hard: object, more: object = {}) => ({
  kind: 'ResourceQuota',
  metadata: { name: 'team' },
  spec: { hard, ...more },
});
const autoscaler = (spec: object, name = 'app') => ({
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'scaler' },
  spec: { scaleTargetRef: { kind: 'Deployment', name }, ...spec },
});

const admit = (items: readonly object[], flags = oneNode) =>
  session.run('admit', '-f', session.file('app.json', { items }), ...flags);

async function firstRow(items: readonly object[], flags = oneNode) {
  const { status, stdout, stderr } = await admit(items, [...flags, '-o', 'json']);
  return { status, stderr, ...JSON.parse(stdout)[0] };
}

async function saved(flags: readonly string[]): Promise<string[]> {
  return [`--snapshot=${session.file('saved.json', (await session.run('snapshot', '-', ...flags)).stdout)}`];
}

describe('autoscalers', () => {
  const keda = { kind: 'ScaledObject', spec: { scaleTargetRef: { name: 'app' }, minReplicaCount: 2 } };
  test.each([
    [
      'the minimum',
      1,
      autoscaler({ minReplicas: 4, maxReplicas: 9 }),
      { replicas: 4, pending: 1, status: 1 },
    ],
    ['the maximum', 5, autoscaler({ maxReplicas: 2 }), { replicas: 2, scaledBy: 'scaler', status: 0 }],
    ['zero replicas', 0, autoscaler({ minReplicas: 4 }), { replicas: 0 }],
    ['the replicas, if another workload is scaled', 1, autoscaler({ minReplicas: 4 }, 'b'), { replicas: 1 }],
    ['the minimum of KEDA', 1, keda, { replicas: 2 }],
  ])('uses %s', async (_what, replicas, scaler, expected) => {
    expect(await firstRow([sized(900, replicas), scaler])).toMatchObject(expected);
  });

  test('refuses a minimum above the limit of replicas', async () => {
    const { stderr } = await admit([sized(1), autoscaler({ minReplicas: 2e9 })]);
    expect(stderr).toContain('more than the limit of 20,000 replicas');
  });
});

describe('LimitRanges', () => {
  const defaults = range({ default: { memory: '200Mi' } });

  test('give their defaults to pods of their namespace', async () => {
    expect(await firstRow([bare, defaults])).toMatchObject({ limitBytes: 200 * mi, defaultsFrom: ['rules'] });
    const elsewhere = { ...defaults, metadata: { name: 'rules', namespace: 'other' } };
    expect(await firstRow([bare, elsewhere])).toMatchObject({ limitBytes: null, defaultsFrom: [] });
  });

  test('refuse pods above the maximum', async () => {
    const { status, stdout } = await admit([sized(1024), range({ max: { memory: '256Mi' } })]);
    expect(status).toBe(1);
    expect(stdout).toContain('no pod would start. The API server would refuse 3 of 3 pods.');
    expect(stdout).toContain(
      'LimitRange rules: container main has the memory limit 1Gi, but the maximum is 256Mi',
    );
  });

  test('with a misspelled type are an error', async () => {
    const { stderr } = await admit([bare, range({ type: 'container' })]);
    expect(stderr).toContain('LimitRange.spec.limits[0].type: must be Container, Pod');
  });

  test('with different defaults are not checked', async () => {
    const { uncheckedRules } = await firstRow([bare, defaults, range({ max: { memory: '1Gi' } }, 'other')]);
    expect(uncheckedRules).toEqual(['conflicting LimitRange defaults']);
  });
});

describe('quotas', () => {
  const twoGi = quota({ 'requests.memory': '2Gi' });

  test('count the other pods of the namespace', async () => {
    expect(await firstRow([sized(400), twoGi])).toMatchObject({
      status: 1,
      moved: 2,
      refused: 1,
      refusals: [
        'ResourceQuota team: requests.memory would be at 1824Mi of 2Gi, and another pod needs 400Mi',
      ],
    });
  });

  test('do not count the pods that are replaced', async () => {
    const next = workload('front', { containers: containers(1024) }, 'StatefulSet', 2);
    expect(await firstRow([next, twoGi], [...oneNode, '--strict'])).toMatchObject({ status: 0, refused: 0 });
  });

  test('are only partly checked with a snapshot', async () => {
    expect(await firstRow([sized(400), twoGi], await saved(oneNode))).toMatchObject({
      refused: 1,
      uncheckedRules: ['ResourceQuota team'],
      stderr: expect.stringContaining('LimitRanges and ResourceQuotas of the cluster'),
    });
  });

  test('with an unknown scope are not checked', async () => {
    const scoped = quota({ pods: 0 }, { scopes: ['CrossNamespacePodAffinity'] });
    expect(await firstRow([sized(1), scoped])).toMatchObject({
      refused: 0,
      uncheckedRules: ['ResourceQuota team'],
    });
  });

  test('are read from the file of pods, unless the manifest replaces them', async () => {
    const pods = oneNode.find((flag) => flag.startsWith('--pods='))?.slice('--pods='.length) ?? '';
    const items = [...JSON.parse(readFileSync(pods, 'utf8')).items, quota({ pods: 2 })];
    const flags = [...oneNode, `--pods=${session.file('with-quota.json', { items })}`];
    expect(await firstRow([sized(1)], flags)).toMatchObject({ refused: 2 });
    expect(await firstRow([sized(1), quota({ pods: 4 })], flags)).toMatchObject({ refused: 0 });
  });

  test('are read from a running cluster, where a denied list is not checked', async () => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, ...rest) => {
      const [, list] = /\/namespaces\/default\/(\w+)/.exec(request.path ?? '') ?? [];
      if (list === undefined) return answerRecorded(response, request, ...rest);
      if (list === 'limitranges') return sendJson(response, {}, 403);
      const lists = {
        resourcequotas: [quota({ pods: 2 })],
        horizontalpodautoscalers: [autoscaler({ minReplicas: 5 })],
      };
      return sendJson(response, { items: Reflect.get(lists, list) ?? [] });
    });
    expect(await firstRow([sized(1)], [`--kubeconfig=${kubeconfig}`])).toMatchObject({
      replicas: 5,
      refused: 3,
      uncheckedRules: ['LimitRanges in the cluster'],
      stderr: expect.stringContaining('you need permission to list limitranges'),
    });
  });
});

describe('host ports', () => {
  const holder = { ...front, spec: port({ hostPort: 80, hostIP: '10.0.0.1' }) };
  const taken = clusterFlags(session, [{ name: 'worker', pods: [holder] }]);

  test.each([
    ['of hostNetwork', { ...port(), hostNetwork: true }, 2],
    ['that are written', port({ hostPort: 80 }), 2],
    ['only if there are any', port(), 0],
  ])('%s allow one pod on a node', async (_what, spec, pending) => {
    expect(await firstRow([app(spec)])).toMatchObject({ pending, uncheckedRules: [] });
  });

  test.each([
    [{}, [{ reason: 'host port 80', nodes: 1 }]],
    [{ protocol: 'UDP' }, []],
    [{ hostIP: '10.0.0.2' }, []],
  ])('of running pods are compared with %j, also in a snapshot', async (more, obstacles) => {
    for (const flags of [taken, await saved(taken)])
      expect((await firstRow([app(port({ hostPort: 80, ...more }), 1)], flags)).obstacles).toEqual(obstacles);
  });
});

test.each([
  ['test', 0],
  ['test-success', 0],
  ['post-install, test', 1],
])('with an unsized pod of the Helm hook "%s", the exit code is %i', async (hook, code) => {
  const metadata = { name: 'ping', annotations: { 'helm.sh/hook': hook } };
  const ping = { kind: 'Pod', metadata, spec: { containers: [{ name: 'probe' }] } };
  const { status, stderr } = await admit([sized(1), ping], [...oneNode, '--strict']);
  expect([status, stderr.includes('only helm test creates them: default/Pod/ping')]).toEqual([
    code,
    code === 0,
  ]);
});
