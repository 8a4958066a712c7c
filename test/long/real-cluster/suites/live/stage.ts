import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { mebibyte } from '../../../../../src/base/foundation/byte-units.ts';
import { createNamespace } from '../../control-plane.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { type ClusterNode, startNode } from '../../node.ts';
import type { NodeAddress } from '../../observers.ts';
import { until } from '../../processes.ts';
import type { Dice } from './dice.ts';
import { type Episode, evictionsOn, type NodeTruth, type Outcome, workloadOf } from './truth.ts';
import { collectionOf, type Workload, workloadManifest } from './workloads.ts';

/** The kubelet's default. */
const thresholdMib = 100;

export interface StageSetup {
  readonly scenario: string;
  readonly address: NodeAddress;
  readonly capacityMib: number;
  readonly dice: Dice;
}

export interface Cluster {
  readonly root: string;
  readonly image: string;
  readonly api: KubernetesApi;
}

export interface Growth {
  readonly culprit: string;
  readonly byMib: number;
  /** How long it takes to grow by `byMib`. */
  readonly seconds: number;
  /** How long it keeps the memory afterward. */
  readonly holdSeconds?: number;
}

interface ListedPod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: {
    readonly phase: string;
    readonly containerStatuses?: readonly {
      readonly lastState: { readonly terminated?: { readonly reason: string; readonly finishedAt: string } };
    }[];
  };
}

interface Summary {
  readonly node: { readonly memory: { readonly availableBytes: number } };
  readonly pods: readonly {
    readonly podRef: { readonly name: string };
    readonly memory?: { readonly workingSetBytes: number };
  }[];
}

export const sleep = (seconds: number): Promise<void> => delay(seconds * 1000);

/** The node and the namespace of a scenario. It keeps the truth about what the scenario does there. */
export class Stage {
  readonly dice: Dice;
  readonly node: ClusterNode;
  private readonly setup: StageSetup;
  private readonly api: KubernetesApi;
  private readonly namespace: string;
  private readonly workloads = new Map<string, Workload>();
  private readonly usedMib = new Map<string, number>();
  private readonly peakMib: Record<string, number> = {};
  private readonly episodes: Episode[] = [];
  private readonly kubeletRestartsMs: number[] = [];
  private readonly log: string[] = [];

  private constructor(setup: StageSetup, node: ClusterNode, api: KubernetesApi) {
    this.setup = setup;
    this.node = node;
    this.api = api;
    this.dice = setup.dice;
    this.namespace = setup.dice.name();
  }

  /** The kubelet has its default intervals, unlike those of the other suites. */
  static async start(setup: StageSetup, cluster: Cluster): Promise<Stage> {
    const node = await startNode(
      {
        name: setup.address.node,
        mib: setup.capacityMib,
        pods: [],
        kubelet: {
          evictionHard: { 'memory.available': `${thresholdMib}Mi` },
          nodeStatusUpdateFrequency: '10s',
        },
        kubeletFlags: ['--housekeeping-interval=10s', '--kernel-memcg-notification=false'],
      },
      setup.address,
      cluster,
    );
    const stage = new Stage(setup, node, cluster.api);
    await createNamespace(stage.namespace, cluster.api);
    return stage;
  }

  get capacityMib(): number {
    return this.setup.capacityMib;
  }

  say(line: string): void {
    console.log(`${new Date().toISOString().slice(11, 19)} ${this.setup.scenario}: ${line}`);
  }

  /** Returns the name of the workload. */
  async create(workload: Workload): Promise<string> {
    const name = this.dice.name();
    if (workload.namespace !== undefined) await createNamespace(workload.namespace, this.api);
    this.workloads.set(name, workload);
    this.use(name, workload.use);
    const namespace = this.namespaceOf(name);
    await this.api.create(
      collectionOf(workload.kind, namespace),
      workloadManifest(name, workload, namespace, this.node),
    );
    return name;
  }

  /** Creates the workloads, and returns their names once they run. */
  async run<const List extends readonly Workload[]>(
    ...workloads: List
  ): Promise<{ [I in keyof List]: string }> {
    const names: string[] = [];
    for (const workload of workloads) names.push(await this.create(workload));
    for (const name of names) await this.untilRunning(name);
    return names as { [I in keyof List]: string };
  }

  async remove(name: string): Promise<void> {
    await this.api.remove(this.pathOf(name));
  }

  async rollOut(name: string): Promise<void> {
    this.say(`rollout of ${name}`);
    const annotations = { restartedAt: new Date().toISOString() };
    await this.api.patch(this.pathOf(name), { spec: { template: { metadata: { annotations } } } });
  }

  async untilRunning(name: string): Promise<void> {
    await until(`a running pod of ${name}`, 240, async () =>
      (await this.podsOf(name)).some(
        ({ metadata, status }) => status.phase === 'Running' && !metadata.deletionTimestamp,
      ),
    );
  }

  /** Undefined if the kernel has not killed the workload's container. */
  async killedAtMs(name: string): Promise<number | undefined> {
    const [pod] = await this.podsOf(name);
    const ended = pod?.status.containerStatuses?.[0]?.lastState.terminated;
    return ended?.reason === 'OOMKilled' ? Date.parse(ended.finishedAt) : undefined;
  }

  async headroomMib(): Promise<number> {
    return (await this.summary()).node.memory.availableBytes / mebibyte - thresholdMib;
  }

  /** Waits until all workloads use their memory, which can take long on a busy machine. None may have ended. */
  async settledHeadroomMib(): Promise<number> {
    const leftMib = [...this.usedMib.values()].reduce(
      (left, mib) => left - mib,
      this.capacityMib - thresholdMib,
    );
    await until('the memory of the pods', 240, async () => (await this.headroomMib()) <= leftMib);
    await sleep(10);
    return this.headroomMib();
  }

  async workingSetMib(name: string): Promise<number> {
    const pod = (await this.summary()).pods.find(({ podRef }) => workloadOf(podRef.name) === name);
    return (pod?.memory?.workingSetBytes ?? 0) / mebibyte;
  }

  use(name: string, mib: number): void {
    this.node.setMemory(name, mib);
    this.usedMib.set(name, mib);
    this.peakMib[name] = Math.max(this.peakMib[name] ?? 0, mib);
  }

  /** Lets the culprit grow until `isDone`, and then returns it to its earlier usage. */
  async grow(
    { culprit, byMib, seconds, holdSeconds = 0 }: Growth,
    isDone: () => Promise<boolean>,
  ): Promise<void> {
    const [fromMs, baseMib] = [Date.now(), this.usedMib.get(culprit) ?? 1];
    this.say(`${culprit} grows by ${Math.round(byMib)} MiB in ${Math.round(seconds)} s`);
    try {
      await until(`the effect of ${culprit}`, seconds + 300, async () => {
        const share = seconds === 0 ? 1 : Math.min(1, (Date.now() - fromMs) / 1000 / seconds);
        this.use(culprit, baseMib + share * byMib);
        return isDone();
      });
      await sleep(holdSeconds);
    } finally {
      this.use(culprit, baseMib);
      this.episodes.push({ culprit, fromMs, untilMs: Date.now() });
    }
  }

  /** Grows until the kubelet has chosen `count` pods of `victim`. */
  async growUntilEvicted(growth: Growth, victim = growth.culprit, count = 1): Promise<void> {
    const before = this.evictedPods().length;
    const evicted = (): readonly string[] => this.evictedPods().slice(before);
    await this.grow(
      growth,
      async () => evicted().filter((pod) => workloadOf(pod) === victim).length >= count,
    );
    this.say(`evicted ${evicted().join(', ')}`);
  }

  /** Returns once the kubelet is stopping. */
  async restartKubelet(downSeconds: number): Promise<void> {
    this.say(`the kubelet stops for ${downSeconds} s`);
    await writeFile(join(this.node.folder, 'kubelet.pause'), String(downSeconds));
    this.kubeletRestartsMs.push(Date.now());
  }

  truth(outcome: Outcome | Pick<NodeTruth, 'failure'>): NodeTruth {
    const { namespace, capacityMib, peakMib, episodes, kubeletRestartsMs } = this;
    return {
      ...{ scenario: this.setup.scenario, node: this.node.name, namespace, capacityMib },
      ...{ peakMib, episodes, kubeletRestartsMs, log: this.readLog(), ...outcome },
    };
  }

  namespaceOf(name: string): string {
    return this.workloads.get(name)?.namespace ?? this.namespace;
  }

  private pathOf(name: string): string {
    return `${collectionOf(this.workloads.get(name)?.kind ?? 'Pod', this.namespaceOf(name))}/${name}`;
  }

  private async podsOf(name: string): Promise<readonly ListedPod[]> {
    const { items } = await this.api.get<{ items: ListedPod[] }>(collectionOf('Pod', this.namespaceOf(name)));
    return items.filter(({ metadata }) => workloadOf(metadata.name) === name);
  }

  private summary(): Promise<Summary> {
    return until('the kubelet’s stats', 120, () =>
      this.api.get<Summary>(`/api/v1/nodes/${this.node.name}/proxy/stats/summary?only_cpu_and_memory=true`),
    );
  }

  private readLog(): readonly string[] {
    this.log.push(...this.node.evictionLog().filter((line) => line.includes('"Evicting pod"')));
    return this.log;
  }

  private evictedPods(): readonly string[] {
    return evictionsOn({ log: this.readLog() }).map(({ pod }) => pod);
  }
}
