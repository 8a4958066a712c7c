import type { WorkloadException } from '../../base/config/exception-settings.ts';
import type { ConstraintsByCluster } from '../cluster/pools/constraints.ts';
import type { ClusterCapacity } from '../cluster/pools/pool-figures.ts';
import type { NodeTraits } from '../cluster/pools/pools.ts';
import type { InputProblem } from '../cluster/problems/problem.ts';
import type { PlanRow } from '../cluster/workloads/plan-row.ts';
import type { OwnerLabels } from '../cluster/workloads/teams.ts';
import type { WaitingPod } from '../cluster/workloads/workload-facts.ts';
import type { Margin, Namesake, PlanEntry } from '../cluster/workloads/workload-figures.ts';
import type { ExtraState } from '../inputs/refresh/extras.ts';
import type { PoolDay } from '../ledger/pool-days.ts';
import type { PoolWeek } from '../ledger/pool-week.ts';
import type { RankedNode } from './ranked-node.ts';
import type { WindowCoverage } from './window-coverage.ts';
import type { WorkloadSize, WorkloadSummary } from './workload-size.ts';

/**
 * The data behind every output, computed once per refresh and frozen. `Ranking` is its core, which needs none of the other parts.
 */
export interface Snapshot extends Ranking, Sizes, Plan, PoolFacts, OwnerLabels, RunFacts {}

/** The core: each pod's ratio, QoS class, group and rank, and each node's headroom. */
export interface Ranking extends WindowCoverage {
  readonly evaluatedAtMs: number;
  /** True for a time in the past. No action is advised then, because it could harm what is fine now. */
  readonly isPast?: boolean;
  readonly windowSeconds: number;
  /** Each node has its pods in eviction order. */
  readonly nodes: readonly RankedNode[];
  /** If true, every series has the label `cluster`. */
  readonly hasClusterLabel: boolean;
  readonly priorities: readonly PriorityCount[];
  /** The outcome of each query, and what is missing or contradictory in the answers. */
  readonly inputs: readonly InputState[];
  readonly problems: readonly InputProblem[];
  /** The age of the store's newest samples at the refresh; undefined = unknown, or another source. */
  readonly storeLagSeconds?: number | undefined;
}

/** Each workload's usage over the window, and the request that it needs. */
export interface Sizes {
  /** Margin of the recommended requests above the peak. */
  readonly requestMargin: Margin;
  /** The settings `review.keep-limits` and `review.raise-limits`. */
  readonly keepsLimits?: boolean;
  readonly raisesLimits?: boolean;
  /** How far back a lower request or an offer of nodes must hold. Undefined if the source has only the window. */
  readonly lookBackSeconds?: number | undefined;
  /** The file of `--config.file`, to which a user adds an exception. */
  readonly settingsFile?: string | undefined;
  /** All exceptions in the settings. A workload's summary also has the exception that applies to it. */
  readonly exceptions?: readonly WorkloadException[] | undefined;
  /** A workload without pods has 0 replicas. A family of runs has a summary, and so has each of its current runs. */
  readonly workloads: readonly WorkloadSummary[];
}

/** Which requests to change, and which nodes can go. */
interface Plan {
  /** The entry of each workload that needs a change, keyed by `workloadKeyText`. */
  readonly plan?: ReadonlyMap<string, PlanEntry> | undefined;
  /** What each workload adds to the totals, by the same keys, but without the runs of a family. It comes with the plan. */
  readonly planRows?: ReadonlyMap<string, PlanRow> | undefined;
  /** The workloads that are new or have changed since the plan was made, so that it says nothing about them. */
  readonly unplanned?: ReadonlySet<string> | undefined;
  /** True if the plan was made without checking that the pools have room for it. */
  readonly isRoomUnchecked?: true;
  readonly capacity?: readonly ClusterCapacity[] | undefined;
}

/** What the plan knows about pools. */
interface PoolFacts {
  /** The traits that decide each node's pool, keyed by cluster and node name. */
  readonly poolTraits?: ReadonlyMap<string, NodeTraits> | undefined;
  readonly poolWeek?: PoolWeek | undefined;
  /** The usage of pools before the window. While it is `unread`, no node is offered. */
  readonly poolDays?: readonly PoolDay[] | 'unread' | undefined;
  /** The namesakes in clusters that the snapshot lacks, by `workloadKeyText`. */
  readonly namesakes?: ReadonlyMap<string, readonly Namesake[]> | undefined;
  readonly constraints?: ConstraintsByCluster | undefined;
  readonly waitingPods?: readonly WaitingPod[] | undefined;
}

/** What only one run of a command or of the service has. */
interface RunFacts {
  /** The source that the command has read. Advice depends on it, because not every command works with every source. */
  readonly sourceKind?: 'prometheus' | 'live' | 'files' | 'snapshot';
  /** The options that direct printed kubectl commands to this cluster. */
  readonly kubectlFlags?: readonly string[];
  /** Printed evictrank commands also repeat these settings. */
  readonly ownFlags?: readonly string[];
  /** The state of each extra that is turned on. Only the service sets this field. */
  readonly extras?: readonly ExtraState[] | undefined;
  /** The memory limit that the service needs. It is set while the extras are off because the heap was full. */
  readonly advisedLimitBytes?: number | undefined;
  /** The clusters with nodes that `storeLagSeconds` doesn't cover. The name is '' without a cluster label. */
  readonly clustersOfUnknownLag?: readonly string[] | undefined;
}

/** The part that a snapshot file keeps. The code that writes the file sees nothing else. */
export interface SavedSnapshot
  extends Omit<Ranking, 'nodes' | 'peakCoverageRatio'>,
    Pick<Sizes, 'requestMargin'> {
  readonly nodes: readonly SavedNode[];
  readonly workloads: readonly WorkloadSize[];
}

export type SavedNode = Omit<RankedNode, 'signals' | 'pastTrends'>;

export interface InputState {
  readonly id: string;
  readonly outcome: 'ok' | 'empty' | 'failed';
  /** Such as a metric name; undefined if no source had data. */
  readonly source: string | undefined;
  readonly series: number;
  readonly error: string | undefined;
}

export interface PriorityCount {
  readonly priority: number | undefined;
  readonly priorityClass: string | undefined;
  readonly pods: number;
}

/** Returns a snapshot in which each workload is converted. */
export function mapWorkloads(
  snapshot: Snapshot,
  convert: (summary: WorkloadSummary) => WorkloadSummary,
): Snapshot {
  return { ...snapshot, workloads: Object.freeze(snapshot.workloads.map(convert)) };
}
