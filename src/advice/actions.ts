/** What to do about a node or a pod in danger: commands to copy, each tried in the simulator first. */

import type { Pod } from '../cluster/pod.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { leastFreed } from '../kubelet/headroom.ts';
import { tightBytes } from '../ranking/signal-state.ts';
import type { FoundPod, RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { type Action, cordon, deletePod, listServices, requestActions } from './commands.ts';
import { fits, placeText } from './counterfactuals.ts';
import { findOutsideUse, isInDanger } from './node-state.ts';
import { obstacleTexts, planRequest } from './planner/pod-request.ts';
import { podNames } from './planner/trial.ts';
import { explainsRequest, highestRequest, type MeasuredSpec, raiseRequestTo } from './request-change.ts';
import { canSimulate, simulateEvictions } from './simulate.ts';
import { count, ordinal } from './wording.ts';

/** Actions for a node that evicts pods or soon will; empty for others. */
export function nodeActions(node: RankedNode, snapshot: Snapshot): readonly Action[] {
  const { nodes, isPast } = snapshot;
  if (isPast || !isInDanger(node)) return [];
  const { name } = node.node;
  const removal = findRemoval(node);
  const outsideUse = findOutsideUse(nodes)(node);
  return [
    ...(outsideUse === undefined
      ? []
      : listServices(name, `shows which service to restart: no pod is the cause. ${outsideUse}`)),
    ...cordon(name, snapshot),
    ...(removal === undefined ? [] : deletePod(removal.ranked.pod, removal.effect, snapshot)),
  ];
}

/** Pods that restart on the same node, or nowhere if they have no controller. */
const unmovableKinds: ReadonlySet<string> = new Set(['DaemonSet', 'Node', 'Pod']);

/** Finds the pod whose deletion saves the most others: a less important one, or one that would be evicted anyway. */
function findRemoval(node: RankedNode) {
  // Without a hard threshold, there is no eviction that a deletion could prevent.
  if (!canSimulate(node) || node.thresholdBytes === 0) return undefined;
  const atRisk = podsAtRisk(node);
  const lowest = Math.min(...atRisk.map(({ priority }) => priority));
  const removals = node.pods.flatMap((ranked) => {
    const { pod, now } = ranked;
    const freedBytes = leastFreed({ usage: pod.usageBytes, rss: pod.rssBytes });
    const isHarmless = pod.priority < lowest || (pod.priority === lowest && isAmong(atRisk, pod));
    if (!isHarmless || now.rank === undefined || unmovableKinds.has(pod.workload.kind)) return [];
    if (freedBytes === 0) return [];
    const rest = { ...node, pods: node.pods.filter((other) => other !== ranked) };
    // Pods that are still evicted if usage grows by `tightBytes`.
    return [{ ranked, freedBytes, rest, stillAtRisk: podsAtRisk(rest, -freedBytes) }];
  });
  const [best] = removals.sort(
    (a, b) =>
      a.stillAtRisk.length - b.stillAtRisk.length ||
      // The kubelet would evict this one anyway.
      (a.ranked.now.rank ?? 0) - (b.ranked.now.rank ?? 0) ||
      b.freedBytes - a.freedBytes,
  );
  if (best === undefined || best.stillAtRisk.length >= atRisk.length) return undefined;
  const { evictions, headroomBytes } = simulateEvictions(best.rest, { extraPodUsageBytes: -best.freedBytes });
  const outcome =
    evictions.length === 0
      ? `then ${readableBytes(headroomBytes)} of headroom`
      : `${count(evictions.length, 'pod')} still to be evicted`;
  return { ...best, effect: `frees ${readableBytes(best.freedBytes)}; ${outcome}` };
}

/** The pods evicted if usage on the node grows by `tightBytes`. */
function podsAtRisk(node: RankedNode, extraBytes = 0): readonly PodName[] {
  const extraPodUsageBytes = tightBytes(node) + extraBytes;
  return simulateEvictions(node, { extraPodUsageBytes }).evictions.map(({ candidate }) => candidate);
}

type PodName = Pick<Pod, 'namespace' | 'name' | 'priority'>;

function isAmong(pods: readonly PodName[], { namespace, name }: PodName): boolean {
  return pods.some((other) => other.name === name && other.namespace === namespace);
}

/**
 * What keeps a pod from being evicted: a request that covers its usage, or deleting a less important pod.
 * @param spec the pod's containers; without them no request can be changed.
 */
export function podActions(found: FoundPod, snapshot: Snapshot, spec?: MeasuredSpec): readonly Action[] {
  const { ranked, node } = found;
  if (snapshot.isPast || ranked.now.rank === undefined) return [];
  const isAtRisk = canSimulate(node) && isInDanger(node) && isAmong(podsAtRisk(node), ranked.pod);
  const removal = isAtRisk ? findRemoval(node) : undefined;
  const isSaved =
    removal !== undefined && removal.ranked !== ranked && !isAmong(removal.stillAtRisk, ranked.pod);
  return [
    ...(spec === undefined ? [] : raiseRequest(found, snapshot, spec)),
    ...(isSaved ? deletePod(removal.ranked.pod, removal.effect, snapshot) : []),
  ];
}

/** For a pod that exceeds its request, now or at its peak: in place if the kubelet supports it, and in its workload. */
function raiseRequest({ ranked, node }: FoundPod, snapshot: Snapshot, spec: MeasuredSpec): readonly Action[] {
  if (!explainsRequest(spec, ranked.pod)) return [];
  const plan = planRequest({ ranked, node }, snapshot, highestRequest(spec));
  if (plan === undefined || 'obstacle' in plan) return [];
  const { requestBytes, place, evictedInstead } = plan;
  const change = raiseRequestTo(spec, requestBytes);
  if (change === undefined) return [];
  const instead =
    evictedInstead.length === 0 ? '' : `; the kubelet evicts ${podNames(evictedInstead)} in its place`;
  const effect = `covers its usage: ${placeText(place)} to be evicted instead of ${ordinal(ranked.now.rank ?? 0)}${instead}`;
  return requestActions(
    { ranked, node },
    { change, effect, hasRoom: fits(ranked, node, requestBytes) },
    snapshot,
  );
}

/** Why no higher request is offered for a pod that exceeds its request. */
export function whyNoRequest(found: FoundPod, snapshot: Snapshot, spec?: MeasuredSpec): string | undefined {
  if (snapshot.isPast) return undefined;
  const isKnown = spec !== undefined && explainsRequest(spec, found.ranked.pod);
  const plan = planRequest(found, snapshot, isKnown ? highestRequest(spec) : undefined);
  return plan !== undefined && 'obstacle' in plan ? obstacleTexts[plan.obstacle] : undefined;
}
