import { expect, test } from 'vitest';
import { listTemplates } from '../../../src/base/kubernetes/workload-templates.ts';
import type { TemplateLookup } from '../../../src/plan/review/patch-reach.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { memory, mi, settings } from './sample-review.ts';

/** The patch of the first workload. Each is written NAMESPACE/KIND/NAME, with the names of its sidecars, and requests too much. */
function patchOf(workloads: Record<string, string[]>, templateOf?: TemplateLookup): string {
  const pods = Object.entries(workloads).map(([id, sidecars]) => {
    const [namespace = '', kind = '', name = ''] = id.split('/');
    const requestBytes = mi(2000 + 500 * sidecars.length);
    return podOf({ namespace, name, workload: { kind, name }, requestBytes, usageBytes: mi(400) });
  });
  const specOf = ({ namespace, workload }: Pod) => ({
    containers: [
      { name: 'app', requests: memory(2000) },
      ...(workloads[`${namespace}/${workload.kind}/${workload.name}`] ?? []).map((name) => ({
        name,
        requests: memory(500),
      })),
    ],
    initContainers: [],
  });
  const node = nodeOf({ capacityBytes: mi(64_000), allocatableBytes: mi(64_000), pods });
  const snapshot = snapshotOf([node], { peaks: Object.fromEntries(pods.map(({ name }) => [name, mi(400)])) });
  const facts = { ...noFacts, source: 'prometheus' as const, unchecked: [], specOf, templateOf };
  const review = reviewCapacity(snapshot, facts, settings);
  return reviewPatches({
    ...review,
    workloads: review.workloads.filter(({ workload }) => workload.name === pods[0]?.name),
  });
}

const patched = (text: string) => [...text.matchAll(/^ +- name: "?([\w-]+)/gm)].map(([, name]) => name);
const template =
  (containers: string[], owner?: string): TemplateLookup =>
  (workload) => ({ ...workload, containers, owner });

test('adds no doubt to a Deployment with one container', () => {
  const text = patchOf({ 'a/Deployment/api': [], 'b/Deployment/web': [], 'c/Deployment/feed': [] });
  expect(patched(text)).toEqual(['app']);
  expect(text).not.toMatch(/webhook|operator/);
});

test('leaves out a sidecar that unrelated workloads share', () => {
  const text = patchOf({
    'a/Deployment/api': ['fuse'],
    'a/Deployment/web': ['fuse'],
    'b/Deployment/feed': ['fuse'],
  });
  expect(patched(text)).toEqual(['app']);
  expect(text).toMatch(/fuse: \d+Mi, to be set in the webhook/);
});

test('patches the sidecar of one application in several namespaces, and says that it may be injected', () => {
  const text = patchOf({
    'a/Deployment/api': ['nginx'],
    'b/Deployment/api': ['nginx'],
    'c/Deployment/api': ['nginx'],
  });
  expect(new Set(patched(text))).toEqual(new Set(['app', 'nginx']));
  expect(text).toContain('if a webhook injects nginx,');
});

test('trusts the template more than any name', () => {
  const text = patchOf(
    { 'a/StatefulSet/db': ['fuse', 'cloud-sql-proxy'] },
    template(['app', 'cloud-sql-proxy']),
  );
  expect(patched(text)).toEqual(['app', 'cloud-sql-proxy']);
  expect(text).not.toContain('# if ');
});

test('makes no patch for containers whose pod has amounts of its own', () => {
  const withPodLevel: TemplateLookup = (workload) => {
    const found = template(['app'])(workload);
    return found && { ...found, hasPodLevelMemory: true };
  };
  const text = patchOf({ 'a/Deployment/ui': [] }, withPodLevel);
  expect(patched(text)).toEqual([]);
  expect(text).toContain('set this in spec.resources of its template');
});

test('makes no patch for a workload with an owner', () => {
  const text = patchOf({ 'a/Deployment/ui': [] }, template(['app'], 'Grafana/main'));
  expect(patched(text)).toEqual([]);
  expect(text).toMatch(
    /app: request 2000Mi → .*\n# an operator would revert a patch: set this in Grafana\/main, which may also set other workloads/,
  );
});

test.each([
  [{ 'a/StatefulSet/db': [] }],
  [{ 'a/Deployment/main-grafana': [], 'b/Deployment/grafana-operator': [] }],
])('says that an operator may own the first of %j', (workloads) =>
  expect(patchOf(workloads)).toContain('if an operator owns it'),
);

test('reads the containers and the owner of workloads', async () => {
  const spec = { template: { spec: { containers: [{ name: 'app' }], initContainers: [{ name: 'setup' }] } } };
  const metadata = {
    namespace: 'a',
    name: 'x',
    ownerReferences: [{ kind: 'Backup', name: 'b', controller: true }],
  };
  const expected = [{ namespace: 'a', name: 'x', containers: ['app', 'setup'], owner: 'Backup/b' }];
  const apiWith = (own: object) => async () => ({ items: [{ metadata, spec: own }] });
  expect(await listTemplates(apiWith(spec), 'Deployment')).toMatchObject(expected);
  expect(await listTemplates(apiWith({ jobTemplate: { spec } }), 'CronJob')).toMatchObject(expected);
});
