import type { ClusterNode } from './node.ts';
import type { PodRow } from './scenarios.ts';

const image = 'docker.io/library/hog:1';

/** A RuntimeClass with overhead and containerd's default handler. */
export const runtimeClass = (overhead: number): object => ({
  apiVersion: 'node.k8s.io/v1',
  kind: 'RuntimeClass',
  metadata: { name: `overhead-${overhead}` },
  handler: 'runc',
  overhead: { podFixed: { memory: `${overhead}Mi` } },
});

/** Files in the node's memory folder, each with the MiB that a container uses. */
export function memoryFiles({ name, use, more = [], sidecar }: PodRow): Readonly<Record<string, number>> {
  return Object.fromEntries([
    [name, use],
    ...(sidecar === undefined ? [] : [[`${name}.sidecar`, sidecar.use]]),
    ...more.map((one, index) => [`${name}.${index}`, one.use]),
  ]);
}

interface PodManifest {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  readonly metadata: object;
  readonly spec: object;
}

export function controllerManifest({ name, controller }: PodRow, { spec }: PodManifest): object {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: controller,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function placement({ isStatic, controller, isScheduled }: PodRow, node: string): object {
  if (isStatic) return {};
  if (controller === undefined && !isScheduled) return { nodeName: node };
  return {
    nodeSelector: { 'kubernetes.io/hostname': node },
    tolerations: [{ key: 'node.kubernetes.io/memory-pressure', operator: 'Exists' }],
  };
}

export function manifest(
  row: PodRow,
  namespace: string,
  { name: node, folder }: Pick<ClusterNode, 'name' | 'folder'>,
): PodManifest {
  const { name, request, state, init, cache, overhead, sidecar } = row;
  const hold = (file: string): string[] => ['hold', `/memory/${file}`];
  const main = container('main', hold(name), request, row.isGuaranteed);
  if (cache !== undefined) main.args.push('/cache/file', String(cache.size));
  if (state === 'crashing') main.args = ['exit', '1'];
  if (state === 'without image') main.image = 'docker.io/library/missing:1';
  const initArgs = state === 'initializing' ? hold(name) : ['exit', String(init?.use)];
  const env = row.exitsWithZero ? [{ name: 'HOG_GRACEFUL', value: '1' }] : [];
  const initContainers = [
    ...(init === undefined && state !== 'initializing'
      ? []
      : [container('init', initArgs, init?.request ?? request)]),
    ...(sidecar === undefined
      ? []
      : [
          { ...container('sidecar', hold(`${name}.sidecar`), sidecar.request), restartPolicy: 'Always', env },
        ]),
  ];
  const emptyDir = cache?.volume === 'memory' ? { medium: 'Memory' } : {};
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace },
    spec: {
      ...placement(row, node),
      ...(row.podRequests === undefined ? {} : { resources: { requests: row.podRequests } }),
      ...(row.priority === undefined ? {} : { priorityClassName: row.priority }),
      ...(overhead === undefined ? {} : { runtimeClassName: `overhead-${overhead}` }),
      hostNetwork: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      initContainers,
      containers: [
        { ...main, env },
        ...(row.more ?? []).map((one, index) =>
          container(`more-${index}`, hold(`${name}.${index}`), one.request),
        ),
      ],
      volumes: [
        { name: 'memory', hostPath: { path: `${folder}/memory` } },
        {
          name: 'cache',
          ...(cache?.volume === 'hostPath' ? { hostPath: { path: `${folder}/disk` } } : { emptyDir }),
        },
      ],
    },
  };
}

function container(name: string, args: string[], request: number | undefined, isGuaranteed = false) {
  const requests =
    request === undefined ? {} : { memory: `${request}Mi`, ...(isGuaranteed && { cpu: '10m' }) };
  return {
    name,
    image,
    imagePullPolicy: 'Never',
    args,
    resources: { requests, ...(isGuaranteed && { limits: requests }) },
    volumeMounts: [
      { name: 'memory', mountPath: '/memory', readOnly: true },
      { name: 'cache', mountPath: '/cache' },
    ],
  };
}
