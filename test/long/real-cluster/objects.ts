import type { KubernetesApi } from './kubernetes-api.ts';

/** The pods and the node of a scenario from the Kubernetes API, and the kubelet's summary. */
export interface KubernetesObjects {
  readonly pods: object;
  readonly nodes: object;
  readonly summary: object;
}

export async function readObjects(
  namespace: string,
  node: string,
  api: KubernetesApi,
): Promise<KubernetesObjects> {
  const everything = {
    pods: await api.get<object>(`/api/v1/namespaces/${namespace}/pods`),
    nodes: await api.get<object>(`/api/v1/nodes?fieldSelector=metadata.name%3D${node}`),
    summary: await api.get<object>(`/api/v1/nodes/${node}/proxy/stats/summary`),
  };
  return withoutDetails(everything);
}

export function withoutDetails<T>(objects: T): T {
  return JSON.parse(JSON.stringify(objects), (key, value) =>
    leftOut.has(key) || isCpuUsage(key, value) ? undefined : value,
  );
}

/** CPU requests are text. They are kept, because they decide the QoS class. */
const isCpuUsage = (key: string, value: unknown): boolean => key === 'cpu' && typeof value === 'object';

/** Fields that are large, or describe the machine that the test ran on. */
const leftOut = new Set([
  ...['managedFields', 'volumes', 'volumeMounts', 'images', 'volume', 'network'],
  ...['machineID', 'systemUUID', 'bootID', 'kernelVersion', 'osImage', 'containerID', 'imageID'],
  ...[
    'fs',
    'runtime',
    'rlimit',
    'rootfs',
    'logs',
    'swap',
    'process_stats',
    'hostIP',
    'podIP',
    'podIPs',
    'addresses',
    'staticPodPath',
    'tolerations',
    'userDefinedMetrics',
  ],
]);
