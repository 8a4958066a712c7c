import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { type Eviction, evictUntilRelieved } from '../../../base/kubelet/evictions.ts';
import {
  type Headroom,
  type MemorySignal,
  memoryThreshold,
  type NearestThreshold,
  type NodeMemory,
  nearestThreshold,
  subtract,
} from '../../../base/kubelet/headroom.ts';
import { rulesOfKubelet } from '../../../base/kubelet/kubelet-version.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { isRankOpen, type RankFields, rankFields } from '../../../base/kubelet/place.ts';
import { type DecidedBy, memoryPolicy, type RankedCandidate } from '../../../base/kubelet/rank.ts';
import { readMinimumReclaim, readThreshold, type ThresholdValue } from '../../../base/kubelet/threshold.ts';
import { mayOvertake, rankPods } from '../../../base/kubelet/unknown-priority.ts';
import type { Platform } from '../../../rank/cluster/nodes/platform.ts';
import {
  memoryCandidates,
  type PodCandidate,
  type RankablePod,
} from '../../../rank/cluster/pods/memory-candidates.ts';
import { exceptionReasons } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { nameOf } from '../nodes/node-order.ts';
import { softText } from '../nodes/node-state.ts';
import { priorityStep } from '../words/uncertain-rank.ts';
import { type PodChange, type Scenario, ScenarioError } from './scenario.ts';

interface SimulatedNode
  extends Pick<RankedNode, 'complete' | 'thresholdBytes' | 'headroom' | 'softThreshold' | 'minimumReclaims'> {
  readonly node: Pick<NodeMemory, 'capacityBytes' | 'availableBytes'> & {
    readonly name: string;
    readonly platform?: Platform | undefined;
    readonly workingSetBytes?: number | undefined;
    readonly kubeletVersion?: string | undefined;
  };
  readonly pods: readonly { readonly pod: RankablePod }[];
}

/** `index` of a candidate is that of the pod on the node. */
interface SimulatedRun {
  readonly evictions: readonly Eviction<PodCandidate>[];
  /** In eviction order, protected pods last. */
  readonly survivors: readonly RankedCandidate<PodCandidate>[];
  /** Indexes of pods with an unknown rank. */
  readonly unplaced: readonly number[];
  /** The headroom after the last eviction. */
  readonly headroomBytes: number;
  /** All evictable pods were evicted, and the threshold is still met. */
  readonly underPressure: boolean;
  // The following are values before the first eviction.
  readonly headroom: Headroom;
  readonly nearest: NearestThreshold;
  readonly availableBytes: number | undefined;
  readonly thresholdBytes: number;
}

/** Whether enough is known about a node to simulate changes of its pods at its own threshold. */
export function canSimulate<T extends SimulatedNode>(
  node: T,
): node is T & { readonly thresholdBytes: number } {
  const { complete, thresholdBytes, headroom } = node;
  return complete && thresholdBytes !== undefined && nearestThreshold(headroom) !== undefined;
}

/**
 * Simulates which pods the kubelet evicts from a node in a scenario. Fast enough for thousands of scenarios.
 * @throws ScenarioError for an unknown pod, or if data of the node is missing.
 * @throws UsageError for a threshold that the kubelet of the node refuses.
 */
export function simulateEvictions(node: SimulatedNode, scenario: Scenario): SimulatedRun {
  if (node.node.platform !== undefined) throw unknownNode(node, exceptionReasons[node.node.platform]);
  if (!node.complete) throw unknownNode(node, 'usage or requests of its pods are unknown');
  const bytesOf = (value: ThresholdValue): number => {
    const bytes = memoryThreshold(node.node, value);
    if (bytes === undefined) throw unknownNode(node, 'its size is unknown');
    return bytes;
  };
  const rules = rulesOfKubelet(node.node.kubeletVersion);
  const thresholdBytes =
    scenario.threshold === undefined
      ? node.thresholdBytes
      : bytesOf(readThreshold(scenario.threshold, rules));
  const changes = changesByIndex(node, scenario.pods ?? []);
  let podBytes = scenario.extraPodUsageBytes ?? 0;
  for (const [index, { usageBytes }] of changes) {
    if (usageBytes !== undefined) podBytes += usageBytes - (node.pods[index]?.pod.usageBytes ?? 0);
  }
  const nodeBytes = podBytes + (scenario.extraNodeUsageBytes ?? 0);
  const raisedBytes = (thresholdBytes ?? 0) - (node.thresholdBytes ?? 0);
  const headroom: Headroom = {
    nodeBytes: subtract(node.headroom.nodeBytes, nodeBytes + raisedBytes),
    podsBytes: subtract(node.headroom.podsBytes, podBytes + raisedBytes),
  };
  const nearest = nearestThreshold(headroom);
  if (nearest === undefined || thresholdBytes === undefined) {
    throw unknownNode(node, 'its available memory is unknown');
  }
  if (nearest.isUpperBound && scenario.extraNodeUsageBytes) {
    throw unknownNode(
      node,
      'only the memory of its pods is known, so the effect of more usage outside of them is unknown',
    );
  }
  const { placed, unplaced } = memoryCandidates(
    node.pods.map(({ pod }) => pod),
    (index) => changes.get(index),
  );
  const reclaimBytes =
    scenario.minimumReclaim === undefined
      ? (node.minimumReclaims?.['memory.available'] ?? 0)
      : bytesOf(readMinimumReclaim(scenario.minimumReclaim));
  const order = rankPods(placed, memoryPolicy);
  const outcome =
    thresholdBytes === 0
      ? { evictions: [], survivors: order, headroomBytes: nearest.bytes, underPressure: false }
      : evictUntilRelieved(order, nearest.bytes, reclaimBytes);
  return {
    ...outcome,
    unplaced,
    headroom,
    nearest,
    availableBytes: subtract(node.node.availableBytes, nodeBytes),
    thresholdBytes,
  };
}

/** The evicted pods, and those of unknown priority that may be evicted in their place. */
export function possibleEvictions({
  evictions,
  survivors,
}: SimulatedRun): readonly RankedCandidate<PodCandidate>[] {
  const early = survivors.filter(
    ({ standing }) => isRankOpen(standing) && evictions.some((one) => mayOvertake(standing, one.standing)),
  );
  return [...evictions, ...early];
}

function changesByIndex({ node, pods }: SimulatedNode, changes: readonly PodChange[]) {
  const byIndex = new Map<number, PodChange>();
  for (const change of changes) {
    const name = `${change.namespace}/${change.pod}`;
    const index = pods.findIndex(({ pod }) => pod.name === change.pod && pod.namespace === change.namespace);
    if (index < 0) throw new ScenarioError('unknown_pod', `pod ${name} is not on node ${node.name}`);
    if (byIndex.has(index)) throw new UsageError(`pod ${name} is given twice`);
    byIndex.set(index, change);
  }
  return byIndex;
}

function unknownNode({ node }: SimulatedNode, why: string): ScenarioError {
  return new ScenarioError('node_incomplete', `node ${node.name} cannot be simulated: ${why}`);
}

/** memory.available when the simulated node has this headroom. */
export function availableAt({ availableBytes, nearest }: SimulatedRun, headroomBytes: number): number | null {
  return subtract(availableBytes, nearest.bytes - headroomBytes) ?? null;
}

interface SimulatedEviction extends SimulatedPod {
  /** False if this eviction would be unnecessary if the pods evicted earlier also freed their page cache, or if a pod of unknown priority came first. */
  readonly isCertain: boolean;
  readonly headroomBeforeBytes: number;
  readonly headroomAfterBytes: number;
  readonly availableBeforeBytes: number | null;
  readonly availableAfterBytes: number | null;
}

/** Amounts are those after the last eviction; null = unknown. */
export interface Simulation {
  readonly evictions: SimulatedEviction[];
  /** In eviction order, then pods with an unknown rank, then protected pods. */
  readonly survivors: SimulatedPod[];
  readonly headroomBytes: number;
  readonly limitedBy: MemorySignal;
  readonly availableBytes: number | null;
  readonly thresholdBytes: number;
  readonly underPressure: boolean;
  /** The kernel's OOM killer may act before the kubelet. */
  readonly oomLikely: boolean;
  readonly notes: string[];
}

/** The answer of the API and of `evictrank simulate`. @throws ScenarioError, UsageError */
export function simulateScenario(node: SimulatedNode, scenario: Scenario): Simulation {
  const run = simulateEvictions(node, scenario);
  const { nearest, headroomBytes, thresholdBytes, underPressure } = run;
  const unplaced = run.unplaced.flatMap((index) => node.pods[index]?.pod ?? []);
  const evictable = run.survivors.filter(({ standing }) => standing.group !== 'protected').length;
  return {
    evictions: run.evictions.map((eviction) => ({
      ...simulatedPod(eviction),
      isCertain: eviction.isCertain,
      headroomBeforeBytes: eviction.headroomBeforeBytes,
      headroomAfterBytes: eviction.headroomAfterBytes,
      availableBeforeBytes: availableAt(run, eviction.headroomBeforeBytes),
      availableAfterBytes: availableAt(run, eviction.headroomAfterBytes),
    })),
    survivors: run.survivors.map(simulatedPod).toSpliced(evictable, 0, ...unplaced.map(unplacedPod)),
    headroomBytes,
    limitedBy: nearest.signal,
    availableBytes: availableAt(run, headroomBytes),
    thresholdBytes,
    underPressure,
    oomLikely: missingMemory(run) > 0,
    notes: [...notesOn(run, scenario), ...softNotes(node, availableAt(run, headroomBytes), headroomBytes)],
  };
}

function softNotes({ node, softThreshold: soft }: SimulatedNode, endBytes: number | null, hardBytes: number) {
  if (soft === undefined || endBytes === null) return [];
  const headroomBytes = soft.headroomBytes + endBytes - (node.availableBytes ?? 0);
  return headroomBytes < hardBytes
    ? [`Only the hard threshold is simulated. ${softText({ ...soft, headroomBytes })}.`]
    : [];
}

/** A pod in the result of a simulation. It has no group if its rank is unknown. */
interface SimulatedPod extends RankFields {
  readonly namespace: string;
  readonly pod: string;
  readonly group: ComparatorGroup | null;
  readonly decidedBy: DecidedBy | null;
  readonly usageBytes: number | null;
  readonly requestBytes: number | null;
}

function simulatedPod({ candidate, standing }: RankedCandidate<PodCandidate>): SimulatedPod {
  const { group, decidedBy = null, rank } = standing;
  const { namespace, name: pod, usage: usageBytes = null, request: requestBytes } = candidate;
  return { namespace, pod, group, decidedBy, ...rankFields(rank), usageBytes, requestBytes };
}

function unplacedPod({ namespace, name: pod, usageBytes }: RankablePod): SimulatedPod {
  return {
    namespace,
    pod,
    group: null,
    decidedBy: null,
    ...rankFields(undefined),
    usageBytes: usageBytes ?? null,
    requestBytes: null,
  };
}

/** By how much the usage exceeds the memory of the node or of its pods; 0 or less if it doesn't. */
export function missingMemory({ nearest, thresholdBytes }: SimulatedRun): number {
  return -(nearest.bytes + thresholdBytes);
}

/** Added usage belongs to no pod, so it outlasts all evictions. */
function lastingPressure({ headroomBytes }: SimulatedRun, scenario: Scenario): string {
  if (headroomBytes >= 0)
    return 'All evictable pods are gone, but that frees less than the minimum reclaim, so the node stays under pressure.';
  const addedBytes = (scenario.extraPodUsageBytes ?? 0) + (scenario.extraNodeUsageBytes ?? 0);
  const cause =
    headroomBytes + addedBytes >= 0
      ? `no eviction frees the ${readableBytes(addedBytes)} that you added`
      : 'system services and the pods that are never evicted leave less than the threshold';
  return `All evictable pods are gone, but the node is still under pressure: ${cause}.`;
}

function notesOn(run: SimulatedRun, scenario: Scenario): string[] {
  const { nearest, unplaced, evictions, underPressure } = run;
  const missingBytes = missingMemory(run);
  const whose = nearest.signal === 'memory.available' ? 'The node would be' : 'The pods together would be';
  if (run.thresholdBytes === 0) {
    return sentences(
      "The kubelet has no hard memory threshold, so the kernel's OOM killer acts instead. Its order is an estimate, and a pod that grows moves up in it.",
      missingBytes > 0 &&
        `${whose} ${readableBytes(missingBytes)} short of memory. Only the first kill is simulated, and more may follow.`,
      nearest.isUpperBound &&
        'Only the memory of the pods is known, not that of the whole node, so memory may run out earlier.',
    );
  }
  const open = [...evictions, ...run.survivors].filter(({ standing }) => isRankOpen(standing));
  const uncertain = evictions.filter(({ isCertain }) => !isCertain).length;
  const [are, they] = unplaced.length === 1 ? ['is', 'it'] : ['are', 'they'];
  return sentences(
    missingBytes > 0 &&
      `${whose} ${readableBytes(missingBytes)} short of memory, so the kernel's OOM killer may act before the kubelet evicts; it chooses by oom_score_adj and usage, not in this order.`,
    open.length > 0 &&
      `The priority of ${enumerate(open.map(({ candidate }) => nameOf(candidate)))} is unknown. Such a pod is simulated as the last of its group, but may be evicted first. ${priorityStep}`,
    uncertain > 0 &&
      open.length === 0 &&
      `The last ${uncertain === 1 ? 'eviction' : `${uncertain} evictions`} may not happen: pods evicted earlier may also free their page cache.`,
    unplaced.length > 0 &&
      `The memory request of ${count(unplaced.length, 'pod')} ${are} unknown, so ${they} may be evicted at any time.`,
    nearest.isUpperBound &&
      'Only the memory of the pods is known, not that of the whole node, so evictions may begin earlier.',
    underPressure && lastingPressure(run, scenario),
  );
}
