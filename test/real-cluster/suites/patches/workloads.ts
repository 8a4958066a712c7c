import type { ClusterNode } from '../../node.ts';
import { controllerManifest, manifest } from '../../pods.ts';
import type { PodRow } from '../../scenarios.ts';

const controller = 'Deployment';

/** Each exceeds its request by more than `filler`, so without a change they are evicted first. */
export const shop: readonly PodRow[] = [
  { name: 'sidecar', controller, request: 30, use: 20, sidecar: { request: 20, use: 100 } },
  {
    name: 'two-containers',
    controller: 'StatefulSet',
    request: 20,
    use: 70,
    more: [{ request: 10, use: 40 }],
  },
  { name: 'pod-level', controller, podRequests: { memory: '30Mi' }, use: 100 },
  { name: 'restarts', controller, request: 30, use: 90 },
  { name: 'best-effort', controller, use: 80 },
];

export const filler: PodRow = { name: 'filler', controller, request: 590, use: 600 };

export function workloadManifest(row: PodRow, namespace: string, node: ClusterNode): object {
  const pod = manifest(row, namespace, node);
  const extras = row.name === 'restarts' && {
    resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }],
    // Without any limit in the cluster, the review can't tell whether their series are collected.
    resources: { requests: { memory: `${row.request}Mi` }, limits: { memory: '200Mi' } },
  };
  const containers = (pod.spec as { containers: object[] }).containers.map((one) => ({ ...one, ...extras }));
  const workload = controllerManifest(row, { ...pod, spec: { ...pod.spec, containers } });
  return { ...workload, metadata: { name: row.name, namespace } };
}
