import { closeSync, fstatSync, mkdirSync, openSync, readSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { KubernetesApi } from './kubernetes-api.ts';
import type { NodeAddress } from './observers.ts';
import { memoryFiles } from './pods.ts';
import { start, until } from './processes.ts';
import { nodeMib, type Scenario, thresholdMib } from './scenarios.ts';

export interface ClusterNode {
  /** Name in the cluster. */
  readonly name: string;
  /** Its path is the same inside and outside the node. */
  readonly folder: string;
  /** Sets how many MiB a container uses, or the process `daemon` outside the pods. */
  setMemory(file: string, mib: number): void;
  /** Lines that the kubelet's eviction manager has logged since the last call. */
  evictionLog(): readonly string[];
  stop(): void;
}

export interface NodeSetup extends Pick<Scenario, 'name' | 'pods' | 'kubelet'> {
  /** Default: `nodeMib`. */
  readonly mib?: number;
  /** They override those of node.sh. */
  readonly kubeletFlags?: readonly string[];
  /** Default: none, so pods need `hostNetwork`. */
  readonly podNetwork?: PodNetwork;
}

export interface PodNetwork {
  /** Folder with the programs of the CNI plugins. */
  readonly programs: string;
  /** Configuration of the plugin that connects pods. */
  readonly plugin: object;
}

/** The kubelet rejects 127.0.0.0/8 as the address of a node. node.sh adds this one to the loopback device. */
export function nodeAddress(node: string, index: number): NodeAddress {
  return { node, ip: `192.0.2.${index + 1}` };
}

/** Starts a containerd and a kubelet that see a machine of their own (node.sh), and waits until the node is ready. */
export async function startNode(
  scenario: NodeSetup,
  { node: name, ip }: NodeAddress,
  { root, image, api }: { root: string; image: string; api: KubernetesApi },
): Promise<ClusterNode> {
  const folder = makeNodeFolder(root, scenario);
  writeFileSync(join(folder, 'containerd.toml'), containerdConfig(folder, scenario.podNetwork));
  writeFileSync(join(folder, 'kubelet.json'), JSON.stringify(kubeletConfig(scenario, ip, folder)));

  const script = fileURLToPath(new URL('node.sh', import.meta.url));
  const namespaces = ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const pid = start(
    join(folder, 'node.log'),
    // In a session of its own, so that it gets its own share of a busy machine's CPU.
    'setsid',
    [
      'unshare',
      ...namespaces,
      'sh',
      script,
      name,
      String(scenario.mib ?? nodeMib),
      folder,
      ...(scenario.kubeletFlags ?? []),
    ],
    { HOG_IMAGE: image, NODE_IP: ip },
  );
  await untilReady(name, api);
  return {
    ...{ name, folder, setMemory: memorySetter(folder) },
    evictionLog: followLog(join(folder, 'kubelet.log')),
    stop: () => process.kill(pid, 'SIGKILL'),
  };
}

/** Creates the folder with the files that the containers and the kubelet of a node read. */
export function makeNodeFolder(root: string, { name, pods, podNetwork }: NodeSetup): string {
  const folder = join(root, 'nodes', name);
  for (const part of ['memory', 'disk', 'network', 'static-pods']) {
    mkdirSync(join(folder, part), { recursive: true });
  }
  // The node isn't ready without a network, even if all pods are in the host's network.
  const network = {
    cniVersion: '0.4.0',
    name: 'pods',
    plugins: [podNetwork?.plugin ?? { type: 'loopback' }],
  };
  writeFileSync(join(folder, 'network/10-pods.conflist'), JSON.stringify(network));
  const setMemory = memorySetter(folder);
  setMemory('daemon', 1);
  for (const [file, mib] of pods.flatMap((pod) => Object.entries(memoryFiles(pod)))) setMemory(file, mib);
  return folder;
}

export function memorySetter(folder: string): ClusterNode['setMemory'] {
  return (file, mib) => {
    const path = join(folder, 'memory', file);
    writeFileSync(`${path}.new`, String(Math.round(mib)));
    renameSync(`${path}.new`, path);
  };
}

export async function untilReady(name: string, api: KubernetesApi): Promise<void> {
  await until(`node ${name}`, 600, async () => {
    const { status } = await api.get<{ status: { conditions: { type: string; status: string }[] } }>(
      `/api/v1/nodes/${name}`,
    );
    return status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True') || undefined;
  });
}

export function containerdConfig(folder: string, podNetwork?: PodNetwork): string {
  return `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.devmapper"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/hog:1"
  disable_apparmor = true
  restrict_oom_score_adj = true
  stream_server_address = "127.0.0.1"
  [plugins."io.containerd.grpc.v1.cri".cni]
    conf_dir = "${folder}/network"
    bin_dir = "${podNetwork?.programs ?? '/opt/cni/bin'}"
`;
}

export function kubeletConfig(scenario: NodeSetup, address: string, folder: string): object {
  return {
    kind: 'KubeletConfiguration',
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    ...{ address, healthzBindAddress: address },
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    cgroupDriver: 'cgroupfs',
    failSwapOn: false,
    makeIPTablesUtilChains: false,
    oomScoreAdj: 0,
    nodeStatusUpdateFrequency: '4s',
    ...scenarioConfig(scenario, folder),
  };
}

/** Settings of the kubelet both here and on kind. */
export function scenarioConfig({ kubelet }: NodeSetup, folder: string): object {
  return {
    staticPodPath: join(folder, 'static-pods'),
    fileCheckFrequency: '5s',
    evictionHard: { 'memory.available': `${thresholdMib}Mi` },
    ...kubelet,
  };
}

/** Returns a function that reads the lines of the eviction manager written since its last call. */
export function followLog(path: string): () => readonly string[] {
  let position = 0;
  let unfinished = '';
  return () => {
    const file = openSync(path, 'r');
    const buffer = Buffer.alloc(fstatSync(file).size - position);
    position += readSync(file, buffer, 0, buffer.length, position);
    closeSync(file);
    const lines = (unfinished + buffer.toString()).split('\n');
    unfinished = lines.pop() ?? '';
    return lines.filter((line) => /eviction.manager|helpers\.go/i.test(line));
  };
}
