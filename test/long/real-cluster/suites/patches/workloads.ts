import type { ClusterNode } from '../../node.ts';
import { controllerManifest, manifest, memoryFiles } from '../../pods.ts';
import type { PodRow } from '../../scenarios.ts';

const controller = 'Deployment';

/** Each exceeds its request, so without a change they are evicted first. */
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

/** The review lowers a request, lowers a limit, and raises a limit. */
export const sized: readonly PodRow[] = [
  { name: 'oversized', controller, request: 200, use: 30 },
  { name: 'guaranteed', controller, request: 200, use: 40, isGuaranteed: true },
  { name: 'tight-limit', controller, request: 30, use: 60 },
];

/** So far within its request that only a higher class makes the shop outlive it. */
export const filler: PodRow = { name: 'filler', controller, request: 800, use: 600 };

/** Only classes in use are advised. */
const withClass: PodRow = { name: 'with-class', controller, request: 10, use: 20, priority: 'high' };

export const rows: readonly PodRow[] = [...shop, ...sized, filler, withClass];

export function namespaceOf(row: PodRow): string {
  if (shop.includes(row)) return 'shop';
  return sized.includes(row) ? 'sized' : 'other';
}

export function usedMib(row: PodRow): number {
  return Object.values(memoryFiles(row)).reduce((sum, mib) => sum + mib);
}

const containerExtras: Readonly<Record<string, object>> = {
  restarts: { resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }] },
  'tight-limit': { resources: { requests: { memory: '30Mi' }, limits: { memory: '80Mi' } } },
};

export function workloadManifest(row: PodRow, node: ClusterNode): object {
  const namespace = namespaceOf(row);
  const pod = manifest(row, namespace, node);
  const extras = containerExtras[row.name];
  const containers = (pod.spec as { containers: object[] }).containers.map((one) => ({ ...one, ...extras }));
  const workload = controllerManifest(row, { ...pod, spec: { ...pod.spec, containers } });
  return { ...workload, metadata: { name: row.name, namespace } };
}
