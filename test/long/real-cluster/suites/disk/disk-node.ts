import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createNamespace, startControlPlane } from '../../control-plane.ts';
import { nodeAddress, startNode } from '../../node.ts';
import { installPlugin } from '../../plugin.ts';
import { until } from '../../processes.ts';

export const mib = 2 ** 20;
export const pods = '/api/v1/namespaces/disk/pods';

export interface PodObject {
  metadata: { name: string; uid: string };
  status: { phase: string; reason?: string; message?: string };
}

interface PodSetup {
  priorityClassName?: string;
  sizeLimit?: string;
  /** By container name. */
  containers?: Record<string, object>;
}

export type DiskNode = Awaited<ReturnType<typeof startDiskNode>>;

/** A cluster of one node, whose kubelet and containerd share a filesystem of 512 MiB with 8192 inodes. */
export async function startDiskNode(
  root: string,
  image: string,
  { hasControllers = false, settings = {} } = {},
) {
  const lib = join(root, 'nodes/disk/lib');
  mkdirSync(lib, { recursive: true });
  execFileSync('mkfs.ext4', ['-q', '-m0', '-b4096', '-N8192', join(root, 'disk.img'), '512M']);
  execFileSync('mount', ['-o', 'loop', join(root, 'disk.img'), lib]);
  const api = await startControlPlane(root, { hasScheduler: hasControllers, hasControllers });
  if (hasControllers) await createNamespace('disk', api);
  else {
    await api.create('/api/v1/namespaces', { metadata: { name: 'disk' } });
    await api.create('/api/v1/namespaces/disk/serviceaccounts', { metadata: { name: 'default' } });
  }
  await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'low' }, value: -100 });
  const kubelet = {
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '20%', 'nodefs.inodesFree': '10%' },
    evictionPressureTransitionPeriod: '5s',
    volumeStatsAggPeriod: '3s',
    ...settings,
  };
  const setup = { name: 'disk', pods: [], kubelet, kubeletFlags: ['--housekeeping-interval=5s'] };
  const node = await startNode(setup, nodeAddress('disk', 0), { root, image, api });
  const plugin = installPlugin(root, join(root, 'kubeconfig'));
  const log: string[] = [];
  const emptyDirOf = (uid: string) => join(lib, 'kubelet/pods', uid, 'volumes/kubernetes.io~empty-dir/data');
  return {
    api,
    emptyDirOf,
    stop: node.stop,
    evictrank: (...words: string[]) => plugin.run('evictrank', ...words),
    /** Resolves to the folder of the pod's emptyDir once it runs. */
    async startPod(name: string, pod: PodSetup = {}) {
      await api.create(pods, podManifest(name, pod));
      const uid = await until(`pod ${name}`, 240, async () => {
        const { metadata, status } = await api.get<PodObject>(`${pods}/${name}`);
        return status.phase === 'Running' ? metadata.uid : undefined;
      });
      return emptyDirOf(uid);
    },
    /** The path of a file that a container wrote to its writable layer. */
    layerFile(name: string) {
      const layers = join(lib, 'containerd/io.containerd.snapshotter.v1.overlayfs/snapshots');
      return until(`the file ${name}`, 60, async () =>
        readdirSync(layers)
          .map((layer) => join(layers, layer, 'fs', name))
          .find((path) => existsSync(path)),
      );
    },
    /** In order, from the kubelet's log. */
    evicted() {
      log.push(...node.evictionLog());
      return log.flatMap(
        (line) =>
          /pod (?:is evicted successfully|failed to evict).*pod="disk\/([^"]+)"/.exec(line)?.[1] ?? [],
      );
    },
    evictionMessage: (name: string) =>
      until(`the eviction of ${name}`, 120, async () => {
        const { status } = await api.get<PodObject>(`${pods}/${name}`);
        return status.reason === 'Evicted' ? status.message : undefined;
      }),
  };
}

export function podManifest(
  name: string,
  { priorityClassName, sizeLimit, containers = { main: {} } }: PodSetup,
) {
  return {
    metadata: { name },
    spec: {
      nodeName: 'disk',
      priorityClassName,
      hostNetwork: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      containers: Object.entries(containers).map(([name, fields]) => ({
        name,
        image: 'docker.io/library/hog:1',
        imagePullPolicy: 'Never',
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
        ...fields,
      })),
      volumes: [{ name: 'data', emptyDir: { sizeLimit } }],
    },
  };
}

let files = 0;

export function addBytes(folder: string, bytes: number) {
  execFileSync('fallocate', ['--length', String(bytes), join(folder, `file-${files++}`)]);
}

export function addInodes(folder: string, inodes: number) {
  for (let i = 0; i < inodes; i++) writeFileSync(join(folder, `file-${files++}`), '');
}

export function growFile(path: string, bytes: number) {
  appendFileSync(path, Buffer.alloc(bytes, 1));
}
