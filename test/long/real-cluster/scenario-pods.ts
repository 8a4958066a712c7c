import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesApi, PodObject } from './kubernetes-api.ts';
import type { ClusterNode } from './node.ts';
import { controllerManifest, manifest, runtimeClass } from './pods.ts';
import { until } from './processes.ts';
import type { PodRow, Scenario } from './scenarios.ts';

/** Creates the pods in a namespace with the name of the scenario, waits for them, and resizes them. */
export async function startPods(scenario: Scenario, node: ClusterNode, api: KubernetesApi): Promise<void> {
  const path = `/api/v1/namespaces/${scenario.name}/pods`;
  await api.create('/api/v1/namespaces', { metadata: { name: scenario.name } });
  for (const row of scenario.pods) await createPod(row, scenario.name, node, api);
  await until(`the pods of ${scenario.name}`, 900, async () => {
    const { items } = await api.get<{ items: PodObject[] }>(path);
    return scenario.pods.every((row) => items.some((pod) => hasState(pod, row)));
  });
  for (const { name, resizeTo } of scenario.pods) {
    if (resizeTo === undefined) continue;
    const containers = [{ name: 'main', resources: { requests: { memory: `${resizeTo}Mi` } } }];
    await api.patch(`${path}/${name}/resize`, { spec: { containers } });
  }
}

async function createPod(
  row: PodRow,
  namespace: string,
  node: ClusterNode,
  api: KubernetesApi,
): Promise<void> {
  const pod = manifest(row, namespace, node);
  if (row.overhead !== undefined) {
    await api.create('/apis/node.k8s.io/v1/runtimeclasses', runtimeClass(row.overhead));
  }
  if (row.isStatic) {
    writeFileSync(join(node.folder, 'static-pods', `${row.name}.json`), JSON.stringify(pod));
  } else if (row.controller !== undefined) {
    const path = `/apis/apps/v1/namespaces/${namespace}/${row.controller.toLowerCase()}s`;
    await api.create(path, controllerManifest(row, pod));
  } else {
    // Pods are rejected until the namespace has its service account.
    await until(`pod ${row.name}`, 120, async () => {
      await api.create(`/api/v1/namespaces/${namespace}/pods`, pod);
      return true;
    });
  }
}

function hasState({ metadata, status }: PodObject, { name, state, isStatic, controller }: PodRow): boolean {
  if (metadata.name !== name && !((isStatic || controller) && metadata.name.startsWith(`${name}-`)))
    return false;
  const main = status.containerStatuses?.[0];
  switch (state) {
    case 'crashing':
      // After six restarts, the kubelet waits 300 s before the next one, which is long enough for its eviction.
      return (main?.restartCount ?? 0) >= 6 && main?.state.waiting !== undefined;
    case 'without image':
      return main?.state.waiting?.reason === 'ErrImageNeverPull';
    case 'initializing':
      return status.initContainerStatuses?.[0]?.state.running !== undefined;
    default:
      return status.containerStatuses?.every(({ ready }) => ready) ?? false;
  }
}
