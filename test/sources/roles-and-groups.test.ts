import { afterAll, beforeAll, expect, test } from 'vitest';
import { mi } from '../../demo/cluster/units.ts';
import { loadConfig } from '../../src/base/config/options.ts';
import type { KubernetesPod } from '../../src/base/kubernetes/objects.ts';
import { isPatchable } from '../../src/explain/sizing/workload-patch.ts';
import { objectWorkloadLookup } from '../../src/rank/cluster/workloads/owner.ts';
import { findUnexportedLabels } from '../../src/show/check/workload-labels.ts';
import { clientFor } from '../base/prometheus/settings.ts';
import { plainScope } from '../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { nowMs, type RevisedPod, refresherOf, seriesOfPod } from './revised-cluster.ts';

const use = (mebibytes: number, name = 'app', request = 500) => ({ [name]: { request, use: mebibytes } });
const task = (dag: string) => ({ label_dag_id: dag, label_task_id: 'load' });
const proxy = { proxy: { use: 10 } };

const pods: RevisedPod[] = [
  ...[40, 30, 20, 10].map((from) => ({
    name: `load-${from}`,
    from,
    to: from - 2,
    labels: task('etl'),
    containers: use(3000, 'app', 4000),
  })),
  { name: 'load-0', from: 0.3, labels: task('etl'), containers: use(400) },
  { name: 'load-x', labels: task('other'), containers: use(100) },
  { name: 'run-1', owner: 'Job/run-1', to: 5, labels: { label_dagster_job: 'sync' }, containers: use(900) },
  { name: 'run-2', owner: 'Job/run-2', from: 1, labels: { label_dagster_job: 'sync' }, containers: use(200) },
  { name: 'web-a-1', owner: 'ReplicaSet/web-a', labels: task('etl'), containers: use(300) },
  { name: 'plain', containers: use(50) },
  {
    name: 'train-0',
    owner: 'RayCluster/train',
    labels: { label_ray_io_group: 'Head' },
    containers: use(5000),
  },
  { name: 'train-1', owner: 'RayCluster/train', labels: { label_ray_io_group: 'gpu' }, containers: use(600) },
  { name: 'db-0', owner: 'Cluster/db', containers: { ...use(2000, 'data'), ...proxy } },
  { name: 'db-1', owner: 'Cluster/db', containers: { ...use(100, 'arbiter'), ...proxy } },
  { name: 'db-2', owner: 'Cluster/db', to: 5, containers: { ...use(150, 'arbiter'), ...proxy } },
  { name: 'main-0', owner: 'Cluster/main', containers: { ...use(700), ...proxy } },
  { name: 'main-1', owner: 'Cluster/main', containers: use(700) },
];
const keys = { group: ['dag_id', 'task_id', 'dagster/job'], role: ['ray.io/group'] };
const peaks = {
  'Cluster/db:arbiter': 160,
  'Cluster/db:data': 2010,
  'Cluster/main': 710,
  'Deployment/web': 300,
  'Job/job=sync': 900,
  'Pod/dag_id=etl+task_id=load': 3000,
  'Pod/dag_id=other+task_id=load': 100,
  'Pod/plain': 50,
  'RayCluster/train:gpu': 600,
  'RayCluster/train:head': 5000,
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(pods.flatMap(seriesOfPod));
});
afterAll(() => prometheus.stop());

test('labels and containers decide the workload of current and deleted pods', async () => {
  const flags = { 'labels.pod-group': [keys.group.join()], 'labels.pod-role': keys.role };
  const { snapshot, workload } = await refresherOf(clientFor(prometheus.url), flags)();
  const found = snapshot.workloads.map(({ workload: { kind, name }, peakBytes = 0 }) => [
    `${kind}/${name}`,
    peakBytes / mi(1),
  ]);
  expect(Object.fromEntries(found)).toEqual(peaks);
  const group = workload('dag_id=etl+task_id=load');
  expect(group?.recommendedRequestBytes).toBeGreaterThan(mi(3000));
  expect(group?.hourly?.timeOverRequestRatio).toBe(0);
  expect(
    snapshot.workloads.filter((one) => isPatchable(one.workload)).map((one) => one.workload.name),
  ).toEqual(['web']);
});

test('pod objects have the same workloads', () => {
  const keyOf: Record<string, string> = {
    label_dagster_job: 'dagster/job',
    label_ray_io_group: 'ray.io/group',
  };
  const objects = pods.map(({ name, owner, labels = {}, containers }) => {
    const [kind, ownerName] = owner?.split('/') ?? [];
    const own = Object.entries(labels).map(([key, value]) => [
      keyOf[key] ?? key.replace('label_', ''),
      value,
    ]);
    return {
      namespace: 'shop',
      name,
      owner: kind && { kind, name: ownerName },
      labels: { 'pod-template-hash': 'a', ...Object.fromEntries(own) },
      spec: { containers: Object.keys(containers).map((one) => ({ name: one })) },
    } as unknown as KubernetesPod;
  });
  const names = objects
    .map(objectWorkloadLookup([], objects, keys))
    .map(({ kind, name }) => `${kind}/${name}`);
  expect(new Set(names)).toEqual(new Set(Object.keys(peaks)));
});

test('check names a label that is not exported', async () => {
  const scope = { ...plainScope, workloadLabels: { group: ['dag_id', 'runner'], role: [] } };
  expect(
    await findUnexportedLabels({ client: clientFor(prometheus.url), scope, evaluatedAtMs: nowMs }),
  ).toMatchObject([
    {
      message: expect.stringContaining('the label runner'),
      remedy: expect.stringContaining('the allow list below'),
    },
  ]);
});

test('a selector is rejected as the key of a label', () => {
  const flags = { 'prometheus.url': 'http://localhost:9090', 'labels.pod-group': ['app=web'] };
  expect(() => loadConfig({ flags, environment: {} })).toThrow(/keys of labels/);
});
