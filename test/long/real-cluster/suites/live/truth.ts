/** What happened in a run, from sources other than evictrank: the scenarios, the kubelets and the API server. */
import { evictionsInLog, type LoggedEviction } from '../../kubelet-log.ts';

/** The name that stands for the process outside the pods. */
export const systemService = 'daemon';

/** While it lasts, every eviction on its node is caused by `culprit`. */
export interface Episode {
  /** A workload, or `systemService`. */
  readonly culprit: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface ContainerAtLimit {
  readonly namespace: string;
  readonly workload: string;
}

export interface KilledProgram extends ContainerAtLimit {
  readonly title: string;
  readonly killedAtMs: number;
  readonly limitMib: number;
  /** From the kernel's log. */
  readonly cause: 'limit' | 'node';
  readonly isLeak: boolean;
}

/** What only some scenarios cause. */
export interface Outcome {
  /** True if the node's first eviction ends a slow leak. */
  readonly isLeak?: true;
  /** True if nothing is wrong with the node or its namespace. */
  readonly isQuiet?: true;
  readonly killed?: readonly KilledProgram[];
  /** Programs that stay near their limits without harm. */
  readonly healthy?: readonly (ContainerAtLimit & {
    readonly title: string;
    readonly workingSetRatio: number;
  })[];
  readonly leakIntoLimit?: ContainerAtLimit & { readonly killedAtMs: number };
  readonly cacheAtLimit?: ContainerAtLimit & { readonly workingSetRatio: number };
}

export interface NodeTruth extends Outcome {
  readonly scenario: string;
  readonly node: string;
  readonly namespace: string;
  readonly capacityMib: number;
  /** Workload or `systemService` → the most that it was told to use. */
  readonly peakMib: Readonly<Record<string, number>>;
  readonly episodes: readonly Episode[];
  readonly kubeletRestartsMs: readonly number[];
  /** Lines of the eviction manager. */
  readonly log: readonly string[];
  /** Why the scenario did not run to its end. */
  readonly failure?: string;
}

export interface CreatedPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Empty without a controller. */
  readonly ownerUid: string;
}

export interface Truth {
  readonly seed: string;
  readonly startMs: number;
  readonly endMs: number;
  /** Program → version. */
  readonly versions: Readonly<Record<string, string>>;
  readonly nodes: readonly NodeTruth[];
  /** Oldest first. */
  readonly pods: readonly CreatedPod[];
}

export function evictionsOn({ log }: Pick<NodeTruth, 'log'>): readonly LoggedEviction[] {
  return evictionsInLog(log);
}

/** The names of `Dice` have no hyphen, and controllers add one. */
export function workloadOf(pod: string): string {
  return pod.replace(/-.*/, '');
}
