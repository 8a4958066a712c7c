// cspell:ignore flink taskmanager
import { expect, test } from 'vitest';
import { workloadPatch } from '../../../src/explain/sizing/workload-patch.ts';
import { workloadMatcher } from '../../../src/rank/cluster/names/workload-name.ts';
import { topController } from '../../../src/rank/cluster/workloads/owner.ts';

test.each([
  ['clicks-taskmanager-1-12', 'Deployment/clicks', 'clicks:taskmanager'],
  ['foreign', 'Deployment/clicks', 'clicks:other'],
  ['train-head-x7k2p', 'RayCluster/train', 'train:head'],
  ['train-gpu-worker-bcdfg', 'RayCluster/train', 'train:gpu-worker'],
  ['train-a100-worker-bcdf2', 'RayCluster/train', 'train:a100-worker'],
  ['model-ps-0', 'TFJob/model', 'model:ps'],
  ['main-2', 'Cluster/main', 'main'],
  ['web-7f9c8d6b5-x7k2p', 'CloneSet/web', 'web'],
  ['build-pod', 'TaskRun/build', 'build'],
  ['pi-3f9a7c8d01b2e4f6-exec-12', 'Pod/pi-driver', 'pi-driver:exec'],
  ['virt-launcher-vm-x7k2p', 'VirtualMachineInstance/vm', 'vm'],
  ['agent-abcde', 'DaemonSet/agent', 'agent'],
])('%s of %s belongs to %s', (pod, owner, workload) => {
  const [kind = '', name = ''] = owner.split('/');
  expect(topController(pod, { kind, name }, () => undefined)).toEqual({ kind, name: workload });
});

test("a role is found by its owner's name, and the owner's template is not patched for it", () => {
  const workload = { cluster: undefined, namespace: 'flink', kind: 'Deployment', name: 'clicks:taskmanager' };
  const names = ['clicks', 'deploy/clicks:taskmanager', 'clicks:other'];
  expect(names.map((name) => workloadMatcher(name)({ namespace: 'flink', workload }))).toEqual([
    true,
    true,
    false,
  ]);
  expect(workloadPatch(workload, { priorityClassName: 'high' })).toBeUndefined();
});
