import { finishAtOnce, mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { sentences } from '../../base/foundation/words.ts';
import { isCriticalPod, SYSTEM_CRITICAL_PRIORITY } from '../../base/kubelet/critical.ts';
import { excessiveSystemUse } from '../../explain/advice/causes/system-use.ts';
import type { Target } from '../../explain/commands/spelling.ts';
import { exceptionLookup } from '../../explain/sizing/exceptions.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import type { BoundsLookup } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { largestLike } from '../../rank/cluster/pools/node-supply.ts';
import { providerLookup } from '../../rank/cluster/workloads/amount-setters.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Unchecked } from '../../rank/inputs/facts/catalogue.ts';
import { uncheckedTexts } from '../../rank/inputs/facts/rows.ts';
import { isEvictionOff } from '../../rank/ranking/memory-eviction.ts';
import { clustersIn, type RankedNode, type RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { uncheckedIn, uncheckedPriorities } from '../../rank/ranking/unchecked.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { NodesEstimate } from '../placement/nodes-needed.ts';
import { estimateNodes } from '../placement/nodes-needed.ts';
import type { PoolSnapshot } from '../placement/pool-model.ts';
import type { WorkloadWithPods } from './excess.ts';
import type { Finding, NodeMemory } from './findings.ts';
import { clusterFindings, findAll, isWhole, memoryOfNode, nodeFindings, sumMemory } from './findings.ts';
import { patchReachLookup } from './patch-reach.ts';
import { unprovenCutsOf } from './unproven-cuts.ts';
import { amountsOf } from './workload-amounts.ts';
import { isDanger, needsByNodeSize, workloadFindings } from './workload-findings.ts';
import type { WorkloadReview } from './workload-review.ts';
import {
  alternativesOf,
  type ReviewFacts,
  type SizingSettings,
  sizeWorkload,
  withRaisedLimits,
} from './workload-sizing.ts';
import { withException } from './workload-summary.ts';

export type { WorkloadReview };

export interface NodeReview extends NodeMemory {
  readonly cluster: string | undefined;
  readonly name: string;
  readonly pods: number;
  readonly findings: readonly Finding<keyof typeof nodeFindings>[];
}

export interface ClusterReview {
  /** Sums over the measured nodes. */
  readonly memory: NodeMemory;
  readonly nodes: number;
  readonly measuredNodes: number;
  readonly findings: readonly Finding<keyof typeof clusterFindings | keyof typeof nodeFindings>[];
  readonly nodesNeeded: NodesEstimate | undefined;
  /** The memory that all recommendations would free and add. Both amounts are positive. */
  readonly freedBytes: number;
  readonly addedBytes: number;
}

export interface Review {
  readonly source: ReviewFacts['source'];
  readonly workloads: readonly WorkloadReview[];
  /** The nodes on which patches are simulated. */
  readonly rankedNodes: readonly RankedNode[];
  /** What the rehearsal of the plan knows about pools. */
  readonly pools?: PoolSnapshot;
  /** True if too little data was read to judge the room in pools. */
  readonly skipsRehearsal?: boolean;
  readonly namesakes?: Snapshot['namesakes'];
  /** Absent if quotas and LimitRanges are unknown. */
  readonly boundsOf?: BoundsLookup | undefined;
  /** All workloads, if `workloads` is filtered. The plan is made for all, so that a filter never makes a change ready. */
  readonly all?: readonly WorkloadReview[];
  /** If true, the plan also has the changes that are not worth a restart. */
  readonly includesSmall?: boolean;
  /** If true, the plan raises the request of a leaking workload even if that saves no pod. */
  readonly includesLeaks?: boolean;
  readonly nodes: readonly NodeReview[];
  readonly cluster: ClusterReview;
  /** Undefined for a snapshot file, which doesn't say what was read. */
  readonly unchecked?: readonly Unchecked[] | undefined;
  /** The length of the store's data, if that is shorter than the window. */
  readonly dataSeconds?: number | undefined;
  /** The texts of the facts that the review itself could not read, and of faults in the history. */
  readonly gaps: readonly string[];
  /** The text of a failed query, without which changes may be missing. */
  readonly failure?: string | undefined;
  /** Missing data that affects findings, but no recommended request. */
  readonly findingGaps: readonly string[];
  /** The names in exceptions that apply to no workload. */
  readonly unusedExceptions: readonly string[];
}

type ReviewedSnapshot = Pick<
  Snapshot,
  | 'nodes'
  | 'workloads'
  | 'priorities'
  | 'problems'
  | 'exceptions'
  | 'dataSeconds'
  | 'namesakes'
  | 'lookBackSeconds'
> &
  PoolSnapshot;

export function reviewCapacity(
  snapshot: ReviewedSnapshot,
  facts: ReviewFacts,
  settings: SizingSettings,
): Review {
  return finishAtOnce(reviewInSteps(snapshot, facts, settings));
}

/** A family takes the place of its runs, and gets their pods. */
function withFamilies(
  workloads: readonly WorkloadSummary[],
  podsOf: ReadonlyMap<string, readonly RankedPod[]>,
): readonly WorkloadWithPods[] {
  const groups = Map.groupBy(workloads, ({ workload, family = workload }) => workloadKeyText(family));
  return [...groups.values()].map((members) => {
    const summary = members.find((one) => !isRunOfFamily(one)) ?? (members[0] as WorkloadSummary);
    const pods = members.flatMap(({ workload }) => podsOf.get(workloadKeyText(workload)) ?? []);
    if (members.length === 1) return { summary, pods };
    const seenReplicas = members.reduce((sum, one) => sum + one.seenReplicas, 0);
    const isDoubted = members.find((one) => one.isDoubted)?.isDoubted;
    return { summary: { ...summary, replicas: pods.length, seenReplicas, isDoubted }, pods };
  });
}

function lacksClaim(
  { workload, pods }: Pick<WorkloadReview, 'workload' | 'pods'>,
  { constraints }: PoolSnapshot,
): boolean {
  const claims = constraints?.get(workload.cluster ?? '')?.claims;
  if (workload.kind !== 'StatefulSet' || claims === undefined) return false;
  return pods.length > 0 && !pods.some(({ pod }) => claims.has(`${pod.namespace}/${pod.name}`));
}

/** Workloads per step, about 20 ms. */
export const reviewedAtOnce = 100;

export function* reviewInSteps(
  snapshot: ReviewedSnapshot,
  facts: ReviewFacts,
  settings: SizingSettings,
): Steps<Review> {
  const { nodes, workloads, priorities, problems, exceptions } = snapshot;
  const faults = [
    ...(facts.faults ?? []),
    ...problems.filter(({ subject }) => subject === 'workloads').map(({ message }) => message),
  ];
  const listed = withFamilies(workloads, groupPods(nodes));
  const outliversOf = outlivers(nodes);
  const capacities = new Map(nodes.map(({ node }) => [joinKey(node.cluster, node.name), node.capacityBytes]));
  const capacityOf = ({ cluster, node }: Pod): number | undefined => capacities.get(joinKey(cluster, node));
  const exceptionOf = exceptionLookup(exceptions);
  const target: Target = snapshot;
  const reviewed = yield* mapInSteps(listed, reviewedAtOnce, ({ summary: known, pods }) => {
    // A snapshot file may have outdated exceptions.
    const summary =
      exceptions === undefined ? known : withException(known, exceptionOf(known.workload), settings);
    const sized = sizeWorkload(summary, pods, facts, settings);
    const subject = {
      ...sized,
      target,
      outlivedBy: new Set(pods.flatMap(({ pod }) => outliversOf(pod))).size,
      nodeSizes: needsByNodeSize(pods, capacityOf),
      defaultRequestsBytes: facts.defaultRequestsBytes(summary.workload),
    };
    const findings =
      summary.isStatic || summary.exception?.isIgnored ? [] : findAll(workloadFindings, subject);
    const canBeKilled = (sized.oomKills ?? 0) > 0 || pods.some(({ pod }) => !isCriticalPod(pod));
    return {
      ...sized,
      target,
      alternatives: alternativesOf(sized, facts, settings),
      withRaisedLimits: withRaisedLimits(sized, facts, settings),
      smallestNodeBytes: pods.reduce((min, { pod }) => Math.min(min, capacityOf(pod) ?? min), Infinity),
      findings,
      isInDanger: canBeKilled && findings.some(isDanger),
    };
  });
  const providerOf = providerLookup(nodes.map(({ node }) => node));
  const reachOf = patchReachLookup(
    reviewed,
    facts.templateOf,
    (one) => facts.setterOf?.(one) ?? providerOf(one),
  );
  const used = new Set(reviewed.map(({ exception }) => exception));
  const allocatable = nodes.flatMap(({ node }) => largestLike(node) ?? []);
  const changes = reviewed.map((one) => amountsOf(one).changeBytes ?? 0);
  const memories = nodes.map(memoryOfNode);
  const memory = sumMemory(memories);
  const outside = nodes.map((node) => excessiveSystemUse(node, nodes)?.bytes);
  const blamed = outside.filter((bytes) => bytes !== undefined);
  const outsideBytes =
    blamed.length > nodes.length / 2 ? blamed.reduce((sum, bytes) => sum + bytes) : undefined;
  // Pods can't move between clusters.
  const isEstimated = facts.source !== 'snapshot' && clustersIn(nodes).length === 1;
  const estimate = isEstimated ? estimateNodes(nodes, reviewed, facts) : undefined;
  return {
    source: facts.source,
    workloads: yield* mapInSteps(reviewed, reviewedAtOnce, (one) => {
      const review = { ...one, reach: reachOf(one), lacksClaim: lacksClaim(one, snapshot) };
      return Object.assign(
        review,
        unprovenCutsOf(review, facts, settings, 1000 * (snapshot.lookBackSeconds ?? 0)),
      );
    }),
    rankedNodes: nodes,
    pools: snapshot,
    namesakes: snapshot.namesakes,
    boundsOf: facts.boundsOf,
    nodes: nodes.map((node, i) => {
      const nodeMemory = memories[i] ?? memoryOfNode(node);
      const { cluster, name } = node.node;
      const findings = findAll(nodeFindings, { ...nodeMemory, outsideBytes: outside[i] });
      return { ...nodeMemory, cluster, name, pods: node.pods.length, findings };
    }),
    cluster: {
      memory,
      nodes: nodes.length,
      measuredNodes: memories.filter(isWhole).length,
      findings: [
        ...findAll(clusterFindings, {
          priorities: priorities.flatMap(({ priority, ...one }) =>
            priority !== undefined && priority < SYSTEM_CRITICAL_PRIORITY ? { ...one, priority } : [],
          ),
          unmappedPods: priorities
            .filter(({ priority }) => priority === undefined)
            .reduce((sum, { pods }) => sum + pods, 0),
          waitingPods: facts.waitingPods,
          largestAllocatableBytes: allocatable.length === 0 ? Infinity : Math.max(...allocatable),
        }),
        ...findAll(nodeFindings, { ...memory, outsideBytes }),
      ],
      nodesNeeded: estimate === undefined || 'unknown' in estimate ? undefined : estimate,
      freedBytes: changes.reduce((sum, bytes) => sum + Math.max(0, -bytes), 0),
      addedBytes: changes.reduce((sum, bytes) => sum + Math.max(0, bytes), 0),
    },
    unchecked: uncheckedIn(snapshot)?.concat(facts.unchecked),
    dataSeconds: snapshot.dataSeconds,
    gaps: [...uncheckedTexts(facts.unchecked), ...faults],
    failure:
      faults[0] ?? (facts.failure ?? problems.find(({ kind }) => kind === 'window_query_failed'))?.message,
    findingGaps: sentences(
      estimate !== undefined &&
        'unknown' in estimate &&
        `The review can't say whether memory or CPU fills the nodes: ${estimate.unknown} is unknown.`,
      ...uncheckedTexts(uncheckedPriorities(priorities)),
    ),
    unusedExceptions: (exceptions ?? [])
      .filter((one) => !used.has(one))
      .map(({ cluster, workload }) => fullName({ cluster, name: workload })),
  };
}

/** This is more memory than any node has, yet small enough that three times the amount is still an exact integer. */
const manyBytes = 2 ** 51;

/**
 * Sort key of workloads, highest first: OOM-killed ones, then others in danger, both by how soon their pods are evicted;
 * then safe ones by the memory they waste.
 */
export function dangerOf({ isInDanger, oomKills = 0, evictedAfter, effect }: WorkloadReview): number {
  if (!isInDanger) return -(effect?.changeBytes ?? manyBytes) - manyBytes;
  return (oomKills > 0 ? 3 : 1) * manyBytes - (evictedAfter.atLeast ?? manyBytes);
}

/** Finds the pods of a lower QoS class that the node evicts after a Guaranteed pod, because their priority is higher. */
function outlivers(nodes: readonly RankedNode[]): (pod: Pod) => readonly RankedPod[] {
  const evicting = nodes.filter((node) => !isEvictionOff(node));
  const byNode = new Map(evicting.map(({ node, pods }) => [joinKey(node.cluster, node.name), pods]));
  return (pod) =>
    pod.qosClass === 'Guaranteed'
      ? (byNode.get(joinKey(pod.cluster, pod.node)) ?? []).filter(
          ({ pod: other, now }) =>
            now.group === 'within_request' &&
            other.qosClass !== 'Guaranteed' &&
            (other.priority ?? -Infinity) > (pod.priority ?? Infinity),
        )
      : [];
}

export function nameOf({ workload }: Pick<WorkloadReview, 'workload'>): string {
  const { cluster, namespace, kind, name } = workload;
  return fullName({ cluster, name: `${namespace}/${kind}/${name}` });
}
