/** A node without a memory threshold, on which the test makes the kernel kill containers. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { nodeAddress, startNode } from '../../node.ts';
import { until } from '../../processes.ts';
import { followKills, type KernelKill } from './kernel-log.ts';
import {
  heldMib,
  largestSpikeMib,
  type PlannedContainer,
  type PlannedTrial,
  podsMib,
  type TestNode,
  testNodes,
  type Usage,
} from './plan.ts';
import type { TrueKill } from './recording.ts';

export interface KillNode {
  /** Removes the previous pods, and creates these. */
  replacePods(containers: readonly PlannedContainer[]): Promise<void>;
  /** Sets the usage, and waits until the kubelet reports it. Returns unplanned kills, which a busy machine can cause. */
  prepare(trial: PlannedTrial): Promise<readonly TrueKill[]>;
  /** Uses up memory until the kernel kills, and waits until the pod's status shows that. */
  provoke(trial: PlannedTrial): Promise<readonly TrueKill[]>;
}

interface Termination {
  readonly terminated?: { readonly containerID: string; readonly reason: string };
}

interface ListedPod {
  readonly metadata: { readonly name: string };
  readonly status: {
    readonly containerStatuses?: readonly {
      readonly name: string;
      readonly containerID?: string;
      readonly state: Termination & { readonly running?: object };
      readonly lastState: Termination;
    }[];
  };
}

interface Summary {
  readonly pods: readonly {
    readonly podRef: { readonly name: string };
    readonly containers?: readonly {
      readonly name: string;
      readonly memory?: { readonly rssBytes?: number };
    }[];
  }[];
}

const mib = 1024 ** 2;
/** Share of its limit by which a container grows each second. */
const creepRatio = 0.005;
const fileOf = ({ pod, name }: PlannedContainer): string => `${pod}.${name}`;

/** With a reservation, only pods can fill the cgroup of all pods. Otherwise, a process outside pods fills the node. */
const spikePod: PlannedContainer = {
  pod: 'spike',
  name: 'main',
  request: largestSpikeMib,
  limit: largestSpikeMib,
};

/** Whether a container's anonymous memory is the planned amount, plus a little for each of its processes. */
export function isAsPlanned(rssBytes: number | undefined, amountMib: number, workers = 0): boolean {
  const extra = (rssBytes ?? Number.NaN) / mib - amountMib;
  return extra > -1 && extra < 3 * (workers + 1);
}

export async function startKillNode(
  testNode: TestNode,
  cluster: { root: string; image: string; api: KubernetesApi },
): Promise<KillNode> {
  const { name, reservedMib } = testNode;
  const { api } = cluster;
  const kubelet = {
    // As on k3s, thresholds for disk replace the default ones.
    evictionHard: { 'nodefs.available': '1%' },
    systemReserved: { memory: `${reservedMib}Mi` },
    featureGates: { KubeletCrashLoopBackOffMax: true },
    crashLoopBackOff: { maxContainerRestartPeriod: '1s' },
  };
  const address = nodeAddress(name, testNodes.indexOf(testNode));
  const setup = {
    name,
    pods: [],
    kubelet,
    mib: podsMib + reservedMib,
    kubeletFlags: ['--housekeeping-interval=2s', '--v=1'],
  };
  const node = await startNode(setup, address, cluster);
  const cgroup = `/${process.env.CLUSTER_CGROUP}/${name}`;
  const newKills = followKills(cgroup);
  const podsPath = `/api/v1/namespaces/${name}/pods`;
  const statuses = async () =>
    (await api.get<{ items: ListedPod[] }>(podsPath)).items.flatMap(({ metadata, status }) =>
      (status.containerStatuses ?? []).map((one) => ({ ...one, pod: metadata.name })),
    );
  const held = (): number => {
    const stat = readFileSync(`/sys/fs/cgroup/memory${cgroup}/memory.stat`, 'utf8');
    return (
      [...stat.matchAll(/^total_(?:rss|shmem) (\d+)/gm)].reduce((sum, [, bytes]) => sum + Number(bytes), 0) /
      mib
    );
  };
  const set = (container: PlannedContainer, amount: number): void =>
    node.setMemory(fileOf(container), amount / (container.workers ?? 1));
  const setSpike = (amount: number): void =>
    node.setMemory(reservedMib === 0 ? 'daemon' : fileOf(spikePod), Math.min(amount, largestSpikeMib - 8));
  const create = async (containers: readonly PlannedContainer[]): Promise<void> => {
    for (const container of containers) set(container, 0);
    for (const [pod, own] of Map.groupBy(containers, (container) => container.pod))
      await api.create(podsPath, manifest(pod, own, node));
  };

  const isReported = async (usage: Usage): Promise<boolean> => {
    const { pods } = await api.get<Summary>(`/api/v1/nodes/${name}/proxy/stats/summary`);
    const running = (await statuses()).filter(({ state }) => state.running !== undefined);
    return [...usage].every(([{ pod, name, workers = 0 }, amount]) => {
      const stats = pods
        .find(({ podRef }) => podRef.name === pod)
        ?.containers?.find((one) => one.name === name);
      return (
        isAsPlanned(stats?.memory?.rssBytes, amount, workers) &&
        running.some((one) => one.pod === pod && one.name === name)
      );
    });
  };

  const inStatus = ({ containerId, ...kill }: KernelKill): Promise<TrueKill> =>
    until(`the end of container ${containerId} in a pod's status`, 60, async () => {
      for (const { pod, name: container, state, lastState } of await statuses()) {
        const end = [state, lastState].find(({ terminated }) =>
          terminated?.containerID.endsWith(containerId),
        );
        if (end?.terminated) return { ...kill, pod, container, reason: end.terminated.reason };
      }
      return undefined;
    });

  await api.create('/api/v1/namespaces', { metadata: { name } });
  if (reservedMib > 0) await create([spikePod]);
  let current: Usage = new Map();
  let pods: readonly string[] = [];
  return {
    async replacePods(containers) {
      for (const pod of pods) await api.remove(`${podsPath}/${pod}`);
      // The kubelet rejects new pods while it still counts the requests of the old ones.
      await until('the end of the previous pods', 90, async () => {
        const { items } = await api.get<{ items: ListedPod[] | null }>(`/api/v1/nodes/${name}/proxy/pods`);
        return held() < 20 && !items?.some(({ metadata }) => pods.includes(metadata.name));
      });
      [current, pods] = [new Map(), [...new Set(containers.map(({ pod }) => pod))]];
      await create(containers);
    },
    async prepare({ kind, usage, grower }) {
      // Containers shrink before others grow, so that the node does not fill up in between.
      const smaller = new Map(
        [...usage].map(([one, amount]) => [one, Math.min(amount, current.get(one) ?? 0)]),
      );
      for (const [container, amount] of smaller) set(container, amount);
      await until('less usage', 60, async () => held() < heldMib(smaller) + 60);
      for (const [container, amount] of usage) set(container, amount);
      current = usage;
      if (kind === 'jump on a full node')
        setSpike(podsMib - 50 - heldMib(new Map(usage).set(grower, grower.limit ?? 0)));
      const unplanned: TrueKill[] = [];
      await until(`the usage on ${name} in the kubelet's summary`, 120, async () => {
        const isReady = await isReported(usage);
        const kills = await Promise.all(newKills().map(inStatus));
        unplanned.push(...kills);
        return isReady && kills.length === 0;
      });
      return unplanned;
    },
    async provoke({ kind, usage, grower }) {
      const kills = [...newKills()];
      if (kills.length > 0) throw new Error(`The kernel killed before the trial: ${JSON.stringify(kills)}`);
      if (grower === undefined) setSpike(podsMib - held() + 2);
      else if (kind !== 'creep') set(grower, (grower.limit ?? 0) + 20);
      for (const startMs = Date.now(); kills.length === 0; kills.push(...newKills())) {
        const seconds = (Date.now() - startMs) / 1000;
        if (seconds > 90) throw new Error(`The kernel killed nothing on ${name}`);
        if (kind === 'creep')
          set(grower, (usage.get(grower) ?? 0) + seconds * creepRatio * (grower.limit ?? 0));
        await delay(25);
      }
      setSpike(0);
      if (grower !== undefined) set(grower, usage.get(grower) ?? 0);
      // Before the memory is released, the kernel may kill again.
      await delay(300);
      return Promise.all([...kills, ...newKills()].map(inStatus));
    },
  };
}

function manifest(
  pod: string,
  containers: readonly PlannedContainer[],
  node: { name: string; folder: string },
): object {
  const isInMemory = containers.some(({ file }) => file?.isInMemory);
  return {
    metadata: { name: pod },
    spec: {
      nodeName: node.name,
      hostNetwork: true,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      restartPolicy: containers.some(({ runsOnce }) => runsOnce) ? 'Never' : 'Always',
      containers: containers.map(containerSpec),
      volumes: [
        { name: 'memory', hostPath: { path: `${node.folder}/memory` } },
        { name: 'cache', emptyDir: isInMemory ? { medium: 'Memory' } : {} },
      ],
    },
  };
}

function containerSpec(container: PlannedContainer): object {
  const { name, request, limit, workers, file } = container;
  const amounts = (memory: number | undefined) =>
    memory === undefined ? {} : { memory: `${memory}Mi`, ...(request === limit && { cpu: '500m' }) };
  const target = `/memory/${fileOf(container)}`;
  return {
    name,
    image: 'docker.io/library/hog:1',
    imagePullPolicy: 'Never',
    args:
      workers === undefined
        ? ['hold', target, ...(file === undefined ? [] : ['/cache/file', String(file.mib)])]
        : ['fork', target, String(workers)],
    resources: { requests: amounts(request), limits: amounts(limit) },
    volumeMounts: [
      { name: 'memory', mountPath: '/memory', readOnly: true },
      { name: 'cache', mountPath: '/cache' },
    ],
  };
}
