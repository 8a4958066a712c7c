import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findInPath } from '../../../../../demo/tools.ts';
import { obtain, run } from '../../../../support/tool-cache.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import {
  type ClusterNode,
  containerdConfig,
  followLog,
  kubeletConfig,
  makeNodeFolder,
  memorySetter,
  type NodeSetup,
  untilReady,
} from '../../node.ts';
import type { NodeAddress } from '../../observers.ts';
import { start } from '../../processes.ts';
import { nodeMib } from '../../scenarios.ts';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Saves time of the emulated CPU. */
const slowKubelet = {
  nodeStatusUpdateFrequency: '30s',
  nodeLeaseDurationSeconds: 240,
  fileCheckFrequency: '5m',
};

/** Downloads the kernel, and returns the environment that `startGuest` needs. */
export async function prepareGuest(): Promise<Readonly<Record<string, string>>> {
  const missing = ['qemu-system-x86_64', 'depmod', 'mkfs.ext4'].filter(
    (name) => findInPath([name], process.env.PATH) === undefined,
  );
  if (missing.length > 0) {
    throw new Error(`Missing: ${missing.join(', ')}. Run: apt-get install qemu-system-x86 kmod e2fsprogs`);
  }
  const kernel = await obtain('guest-kernel-bookworm', async (folder) => {
    await run('sh', [here('kernel.sh'), folder]);
  });
  return { GUEST_KERNEL: kernel };
}

/** Starts a node with its own kernel and cgroup v2 (boot.sh), and waits until it is ready. */
export async function startGuest(
  setup: Pick<NodeSetup, 'name' | 'pods'>,
  { node: name, ip }: NodeAddress,
  { root, image, api }: { root: string; image: string; api: KubernetesApi },
): Promise<ClusterNode> {
  const folder = makeNodeFolder(root, setup);
  writeFileSync(join(folder, 'containerd.toml'), containerdConfig(folder));
  // qemu forwards connections to another address of the guest than the node's.
  const config = kubeletConfig({ ...setup, kubelet: slowKubelet }, '0.0.0.0', folder);
  writeFileSync(join(folder, 'kubelet.json'), JSON.stringify(config));
  const pid = start(join(folder, 'node.log'), 'sh', [here('boot.sh'), name, String(nodeMib), folder], {
    HOG_IMAGE: image,
    NODE_IP: ip,
  });
  await untilReady(name, api);
  return {
    name,
    folder,
    setMemory: memorySetter(folder),
    evictionLog: followLog(join(folder, 'kubelet.log')),
    stop: () => process.kill(pid, 'SIGKILL'),
  };
}
