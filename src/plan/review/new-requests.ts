/** Tests the requests that a review recommends, all together, with every pod on its current node. */

import { nearestThreshold } from '../../base/kubelet/headroom.ts';
import { shortageOf, takeMemory } from '../../explain/advice/planner/short-node.ts';
import { evictedBy, type Trial, tryChanges } from '../../explain/advice/planner/trial.ts';
import { fits } from '../../explain/advice/remedies/counterfactuals.ts';
import { canSimulate } from '../../explain/advice/simulation/simulate.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';

export interface NewRequest {
  readonly pods: readonly RankedPod[];
  /** Both requests are those of one pod. */
  readonly requestBytes: number;
  readonly newRequestBytes: number;
  /** The request of one pod with the patch, but without manual changes. Undefined if there is no patch. */
  readonly patchedBytes: number | undefined;
}

/** The result of simulating the accepted patches, with the default memory loss and pods at their peaks. */
interface RequestsPlan<Request> extends Trial {
  readonly accepted: readonly Request[];
  /** Pods that survive in the simulation, but whose node has no room for their new request. They are not in `saved`. */
  readonly withoutRoom: readonly RankedPod[];
  /** Nodes with patched pods. */
  readonly simulatedNodes: number;
}

export function tryNewRequests<Request extends NewRequest>(
  accepted: readonly Request[],
  nodes: readonly RankedNode[],
): RequestsPlan<Request> {
  const changes = new Map(
    accepted.flatMap(({ pods, patchedBytes }) =>
      patchedBytes === undefined
        ? []
        : pods.map((ranked) => [ranked, { requestBytes: patchedBytes }] as const),
    ),
  );
  const trials: NodeTrial[] = [];
  for (const node of nodes.filter(({ pods }) => pods.some((ranked) => changes.has(ranked)))) {
    const short = takeMemory(node, new Set(), { basis: 'peak' });
    if (short !== undefined)
      trials.push(checkRoom(tryChanges(node, [shortageOf(short)], changes), node, changes));
  }
  return {
    accepted,
    saved: trials.flatMap(({ saved }) => saved),
    withoutRoom: trials.flatMap(({ withoutRoom }) => withoutRoom),
    evictedInstead: trials.flatMap(({ evictedInstead }) => evictedInstead),
    simulatedNodes: trials.length,
  };
}

/** Whether the simulation shows that a raise, on its own, saves no pod or has others evicted instead. */
export function isFutile(request: NewRequest, nodes: readonly RankedNode[]): boolean {
  const names = new Set(request.pods.map(({ pod }) => pod.node));
  const { simulatedNodes, saved, evictedInstead } = tryNewRequests(
    [{ ...request, patchedBytes: request.newRequestBytes }],
    nodes.filter(({ node }) => names.has(node.name)),
  );
  return simulatedNodes > 0 && (saved.length === 0 || evictedInstead.length > 0);
}

type NodeTrial = Trial & Pick<RequestsPlan<never>, 'withoutRoom'>;

/** The simulator keeps every pod on its node. The scheduler doesn't, if a raised request no longer fits next to the other new ones. */
function checkRoom(
  { saved, evictedInstead }: Trial,
  node: RankedNode,
  changes: ReadonlyMap<RankedPod, { readonly requestBytes: number }>,
): NodeTrial {
  const addedBy = (ranked: RankedPod): number => {
    const { requestBytes = 0 } = ranked.pod;
    return (changes.get(ranked)?.requestBytes ?? requestBytes) - requestBytes;
  };
  const addedBytes = node.pods.reduce((sum, ranked) => sum + addedBy(ranked), 0);
  const withoutRoom = saved.filter((ranked) => {
    const requestBytes = changes.get(ranked)?.requestBytes;
    if (requestBytes === undefined || addedBy(ranked) <= 0 || node.requestsBytes === undefined) return false;
    const requestsBytes = node.requestsBytes + addedBytes - addedBy(ranked);
    return fits(ranked, { ...node, requestsBytes }, requestBytes) === false;
  });
  return { saved: saved.filter((ranked) => !withoutRoom.includes(ranked)), evictedInstead, withoutRoom };
}

/**
 * Lowers requests one by one, the largest gain first, and lets new pods use the freed memory that no raise on the node takes.
 * A higher request is always accepted: even if it saves no pod, it keeps the scheduler from overfilling the node.
 * @returns the requests that a node has no memory for, each with the pods that would be evicted.
 */
export function findCrowding(
  requests: readonly NewRequest[],
  nodes: readonly RankedNode[],
): ReadonlyMap<NewRequest, readonly RankedPod[]> {
  const { fillsWith, accept } = fillsAfterRaises(requests, nodes);
  const refused = new Map<NewRequest, readonly RankedPod[]>();
  for (const request of largestCutsFirst(requests)) {
    const fills = fillsWith(request);
    const overfilled = fills.filter((fill) => !hasMemoryFor(fill));
    if (overfilled.length > 0)
      refused.set(
        request,
        overfilled.flatMap((fill) => displacedBy(fill, request)),
      );
    else accept(fills);
  }
  return refused;
}

interface CrowdedCuts<Request> {
  /** The changes that are made. */
  readonly made: readonly Request[];
  /** The cuts that `findCrowding` refused. */
  readonly refused: readonly Request[];
  /** The raises that are not decided yet. For each node, they are added in this order until the cut is safe there. */
  readonly undecided: readonly Request[];
}

/** Returns the refused cuts that undecided raises would make safe, each with those raises. */
export function findAwaitedRaises<Request extends NewRequest>(
  { made, refused, undecided }: CrowdedCuts<Request>,
  nodes: readonly RankedNode[],
): ReadonlyMap<Request, readonly Request[]> {
  const { fillsWith, accept } = fillsAfterRaises(made, nodes);
  for (const cut of largestCutsFirst(made)) accept(fillsWith(cut));
  const raisedPods = undecided.flatMap((raise) => raise.pods.map((ranked) => ({ raise, ranked })));
  const raisesOn = Map.groupBy(raisedPods, ({ ranked: { pod } }) => joinKey(pod.cluster, pod.node));
  /** Returns undefined if even all raises on the node together don't make the cut safe. */
  function raisesFor({ node, pods, bytes }: Fill): readonly Request[] | undefined {
    const needed: Request[] = [];
    let leftBytes = bytes;
    for (const { raise } of raisesOn.get(joinKey(node.node.cluster, node.node.name)) ?? []) {
      if (hasMemoryFor({ node, pods, bytes: leftBytes })) break;
      needed.push(raise);
      leftBytes -= raisedBytes(raise);
    }
    return hasMemoryFor({ node, pods, bytes: leftBytes }) ? needed : undefined;
  }
  const awaited = new Map<Request, readonly Request[]>();
  for (const cut of largestCutsFirst(refused)) {
    const fills = fillsWith(cut);
    const needed = fills.map(raisesFor);
    const raises = new Set(needed.flatMap((some) => some ?? []));
    if (needed.includes(undefined) || raises.size === 0) continue;
    awaited.set(cut, [...raises]);
    accept(fills);
  }
  return awaited;
}

/** Tracks how much memory new pods could request on each node, while requests are lowered one by one. */
interface NodeFills {
  /**
   * Returns what new pods could request on each node of the cut's workload, if this cut is made in addition to the accepted
   * ones.
   */
  fillsWith(cut: NewRequest): readonly Fill[];
  accept(fills: readonly Fill[]): void;
}

function fillsAfterRaises(requests: readonly NewRequest[], nodes: readonly RankedNode[]): NodeFills {
  const nodeOf = new Map(nodes.flatMap((node) => node.pods.map((ranked) => [ranked, node] as const)));
  const filledBytes = new Map<RankedNode, number>();
  for (const request of requests)
    for (const ranked of raisedBytes(request) > 0 ? request.pods : []) {
      const node = nodeOf.get(ranked);
      if (node) filledBytes.set(node, (filledBytes.get(node) ?? 0) - raisedBytes(request));
    }
  return {
    fillsWith: (cut) =>
      [...Map.groupBy(cut.pods, ({ pod }) => pod.node).values()].flatMap((pods) => {
        const node = pods[0] && nodeOf.get(pods[0]);
        return node ? { node, pods, bytes: (filledBytes.get(node) ?? 0) + freedBytes(cut, pods) } : [];
      }),
    accept(fills) {
      for (const { node, bytes } of fills) filledBytes.set(node, bytes);
    },
  };
}

/** Returns what the patch adds to one pod. A raise by hand doesn't count, because it may never be made. */
function raisedBytes({ patchedBytes = 0, requestBytes }: NewRequest): number {
  return Math.max(0, patchedBytes - requestBytes);
}

function largestCutsFirst<Request extends NewRequest>(requests: readonly Request[]): readonly Request[] {
  return requests
    .map((request) => ({ request, bytes: freedBytes(request, request.pods) }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ request }) => request);
}

/**
 * Returns false if the node has enough memory even if all its pods are cut at once. No request is cut below the current usage.
 */
export function mayCutsCompete(node: RankedNode): boolean {
  const bytes = node.pods.reduce(
    (sum, { pod }) => sum + Math.max(0, (pod.requestBytes ?? 0) - (pod.usageBytes ?? 0)),
    0,
  );
  return !hasMemoryFor({ node, pods: node.pods, bytes });
}

/** The memory that new pods could request on a node after requests there are lowered. */
interface Fill {
  readonly node: RankedNode;
  /** Its pods whose request is lowered. */
  readonly pods: readonly RankedPod[];
  readonly bytes: number;
}

/** The lower of the patched and the final request. A manual change may raise the request again, but may never be made. */
function lowestBytes({ newRequestBytes, patchedBytes = newRequestBytes }: NewRequest): number {
  return Math.min(newRequestBytes, patchedBytes);
}

/** Sums over the pods, because requests differ during a rollout. */
function freedBytes(request: NewRequest, pods: readonly RankedPod[]): number {
  return pods.reduce(
    (sum, { pod }) => sum + Math.max(0, (pod.requestBytes ?? request.requestBytes) - lowestBytes(request)),
    0,
  );
}

/** A node whose headroom is unknown passes. */
function hasMemoryFor({ node, bytes }: Fill): boolean {
  const { state } = node.signals['memory.available'];
  if (state === 'evicting' || state === 'tight') return bytes < 0;
  return bytes <= (nearestThreshold(node.headroom)?.bytes ?? Number.POSITIVE_INFINITY);
}

function displacedBy({ node, pods, bytes }: Fill, request: NewRequest): readonly RankedPod[] {
  if (!canSimulate(node)) return [];
  const changes = new Map(pods.map((ranked) => [ranked, { requestBytes: lowestBytes(request) }]));
  return [...evictedBy(node, [{ extraPodUsageBytes: bytes }], changes)];
}
