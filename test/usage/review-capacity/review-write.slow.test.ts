import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, openSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { filesIn, folderWith, repositoryWith } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { nowMs, seriesOfPod } from '../../sources/revised-cluster.ts';
import { missingBuild } from '../../support/build.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const podOf = (name: string, request: number, use: number) =>
  seriesOfPod({ name: `${name}-1-a`, owner: `ReplicaSet/${name}-1`, containers: { app: { request, use } } });

let prometheus: TestPrometheus;
beforeAll(async () => {
  const limitsOf = (series: ReturnType<typeof podOf>) =>
    series
      .filter(({ labels }) => labels.__name__ === 'kube_pod_container_resource_requests')
      .map((one) => ({ ...one, labels: { ...one.labels, __name__: 'kube_pod_container_resource_limits' } }));
  const [guaranteed, broker] = [podOf('cache', 1024, 200), podOf('broker', 256, 470)];
  const owned = podOf('ui', 256, 470);
  const withValue = (resource: string, name: string, value: number) =>
    limitsOf(broker).map((one) => ({
      ...one,
      labels: { ...one.labels, __name__: `kube_pod_container_resource_${name}`, resource },
      values: one.values.map(() => value),
    }));
  prometheus = await startPrometheusWith([
    ...podOf('api', 256, 470),
    ...guaranteed,
    ...owned,
    ...owned.slice(0, 1).map((one) => ({
      ...one,
      labels: {
        __name__: 'kube_deployment_owner',
        namespace: 'shop',
        deployment: 'ui',
        owner_kind: 'Grafana',
        owner_name: 'main',
      },
    })),
    ...limitsOf(guaranteed),
    ...limitsOf(guaranteed).map((one) => ({
      ...one,
      labels: { ...one.labels, __name__: 'kube_pod_container_status_restarts_total' },
      values: one.values.map(() => 0),
    })),
    ...broker,
    ...withValue('cpu', 'requests', 0.25),
    ...withValue('cpu', 'limits', 1),
    ...withValue('memory', 'limits', 2 ** 30),
  ]);
});
afterAll(() => prometheus.stop());

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: { name: api, namespace: shop }
spec:
  template:
    spec:
      containers:
        - name: app
          image: api
          resources:
            requests:
              memory: 256Mi # a comment
`;

function startRepository(others: Record<string, string> = {}) {
  const session = startSession({ nowMs, environment: { PATH: process.env.PATH ?? '' } });
  onTestFinished(() => session.end());
  const root = repositoryWith({ 'api.yaml': manifest, ...others });
  const source = [`--prometheus.url=${prometheus.url}`, '--window.duration=48h'];
  return {
    session,
    text: () => filesIn(root)['api.yaml'],
    write: (...flags: string[]) => session.run('review', '--write', root, ...source, ...flags),
  };
}

it('previews the edit, and says why another workload is left out', async () => {
  const { write, text } = startRepository();
  const { stdout, stderr, status } = await write('--dry-run');
  expect(stdout).toMatch(/^- +memory: 256Mi # a comment\n\+ +memory: 536Mi # a comment$/m);
  expect(stderr).toContain('Dry run. 1 workload edited: 1 proven by rendering, 0 unproven.');
  expect(stderr).toMatch(
    /^Needs a decision:\n {2}- shop\/Deployment\/cache: could free 784Mi, .*: add --keep-limits$/m,
  );
  expect({ status, text: text() }).toEqual({ status: 0, text: manifest });
});

it('edits the file, and prints the text of a pull request', async () => {
  const { write, text } = startRepository();
  const { stdout, stderr, status } = await write();
  expect({ status, text: text() }).toEqual({ status: 0, text: manifest.replace('256Mi', '536Mi') });
  expect(stdout).toMatch(
    /^# Raise the memory of 1 workload: add 280 MiB\n\nThis pull request raises the memory request of 1 workload and changes no limit\. .* cover the peak of 1 workload/,
  );
  expect(stdout).toMatch(
    /shop\/Deployment\/api \| 256Mi → 536Mi \| 470Mi \| 1 \| low: \d+ hours \| api\.yaml \|/,
  );
  expect(stdout).toContain('UTC. Proven by rendering.');
  expect(stdout).toContain(
    '## Not in this pull request\n\n- shop/Deployment/broker: not found in this repository. It peaks at 184% of its request.',
  );
  expect(stdout).not.toContain('cache');
  expect(stderr).toContain('Not found, so try another folder:\n  - shop/Deployment/broker');
});

it('leaves a Deployment to the owner that kube_deployment_owner names', async () => {
  const { session, write } = startRepository();
  const review = async (...flags: string[]): Promise<string> =>
    (await session.run('review', `--prometheus.url=${prometheus.url}`, '--window.duration=48h', ...flags))
      .stdout;
  const { workloads, plan } = JSON.parse(await review('-o', 'json'));
  expect(workloads).toContainEqual(
    expect.objectContaining({
      workload: 'ui',
      status: 'set_elsewhere',
      recommendedRequestBytes: 536 * 2 ** 20,
      plannedRequestBytes: null,
    }),
  );
  expect(plan).toMatchObject({ patched: 2, addedBytes: 2 * 280 * 2 ** 20 });
  expect(await review('--patch')).not.toMatch(/^ +name: ui$/m);
  const { stderr } = await write();
  expect(stderr).toContain('Not found: 1.');
  expect(stderr).toContain(
    'Set elsewhere:\n  - shop/Deployment/ui: needs 536Mi, but an operator would revert a patch: set this in Grafana/main, which may also set other workloads',
  );
});

it('gives all resources to paste, so that a preset of the chart is not lost', async () => {
  const { write, session } = startRepository({ 'prod.yaml': 'resourcesPreset: small\n' });
  const settings = session.file('settings.yaml', {
    'review.release': [{ name: 'broker', chart: 'bitnami/rabbitmq', values: ['prod.yaml'] }],
  });
  expect((await write('--config.file', settings)).stderr).toContain(
    'Set the resources of app to {requests: {cpu: 250m, memory: 536Mi}, limits: {cpu: 1000m, memory: 1Gi}}',
  );
});

it('names the line of an amount that it cannot edit, also in JSON', async () => {
  const { write } = startRepository({ 'broker.tf': 'requests = {\n  memory = "256Mi"\n}\n' });
  expect((await write('--dry-run')).stderr).toContain(
    'Change the request of app from 256Mi to 536Mi, probably at broker.tf:2.',
  );
  expect(JSON.parse((await write('-o', 'json')).stdout).workloads).toContainEqual(
    expect.objectContaining({
      workload: 'broker',
      status: 'left',
      pointers: [{ file: 'broker.tf', line: 2, hasAmount: true }],
    }),
  );
});

it('refuses a release with an unknown key', async () => {
  const { status, stderr } = await startRepository().write(
    '--review.release={name: a, chart: b, valueFiles: []}',
  );
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringContaining('entry 1 has the unknown key valueFiles'),
  });
});

it.each([
  ['{name: prod, cluster: a}', 'has the unknown key cluster: use name and clusters'],
  ['{name: prod, clusters: []}', 'clusters must be a list of cluster names'],
  ['{name: overlays/prod, clusters: [a]}', 'name must be one name'],
  ['prod', 'must be written like {name: production'],
])('refuses the environment %s', async (entry, problem) => {
  const { status, stderr } = await startRepository().write(`--review.environment=${entry}`);
  expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining(problem) });
});

describe.skipIf(missingBuild() !== '')(`the process${missingBuild()}`, () => {
  const review = ['dist/main.js', 'review', '--window.duration=48h', `--at=${new Date(nowMs).toISOString()}`];
  const args = (...more: string[]) => [...review, `--prometheus.url=${prometheus.url}`, ...more];

  it('leaves no copies if a signal ends it while kustomize runs', async () => {
    const bin = folderWith({ kustomize: '#!/bin/sh\ntouch "$0.ran"\nexec sleep 300\n' });
    chmodSync(join(bin, 'kustomize'), 0o755);
    const root = repositoryWith({ 'api.yaml': manifest, 'kustomization.yaml': 'resources: [api.yaml]' });
    const env = { PATH: `${bin}:${process.env.PATH}`, TMPDIR: folderWith({}) };
    const copies = () => readdirSync(env.TMPDIR).filter((name) => name.startsWith('evictrank-'));
    const child = spawn(process.execPath, args('--write', root), { env, stdio: 'ignore' });
    onTestFinished(() => void child.kill());
    await expect.poll(() => existsSync(join(bin, 'kustomize.ran'))).toBe(true);
    expect(copies()).toHaveLength(1);
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([130, null]);
    expect(copies()).toEqual([]);
  });

  it.skipIf(!existsSync('/dev/full'))('changes no file if the text cannot be printed', async () => {
    const root = repositoryWith({ 'api.yaml': manifest });
    const child = spawn(process.execPath, args('--write', root), {
      stdio: ['ignore', openSync('/dev/full', 'w'), 'pipe'],
    });
    const [stderr] = await Promise.all([child.stderr?.toArray(), once(child, 'exit')]);
    expect(String(stderr)).toContain('cannot write (ENOSPC)');
    expect(filesIn(root)).toEqual({ 'api.yaml': manifest });
  });

  it('removes its folder of patches if a file cannot be written', async () => {
    const parent = folderWith({});
    const limited = ['-c', 'trap "" XFSZ; ulimit -f 0; exec "$@"', 'sh', process.execPath];
    const child = spawn('sh', [...limited, ...args('--patch-dir', join(parent, 'memory'))]);
    const [stderr] = await Promise.all([child.stderr.toArray(), once(child, 'exit')]);
    expect(String(stderr)).toContain('cannot write to');
    expect(readdirSync(parent)).toEqual([]);
  });
});

it('names a file that could not be read', async () => {
  const { write } = startRepository({
    'set.yaml': 'kind: ApplicationSet\nspec: [a',
    'broker.tf': 'memory = "256Mi"',
  });
  expect((await write()).stderr).toContain('Not read:\n  - set.yaml, because set.yaml is not valid YAML');
});
