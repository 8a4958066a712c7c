/** Stores the scheduler's facts in a snapshot as plain data, so that later code can read them without querying the source. */

import {
  type Amounts,
  type KeptAmounts,
  type KeptPodScheduling,
  type PodScheduling,
  restrictionScheduling,
  type SchedulingFacts,
} from '../cluster/nodes/scheduling.ts';
import type { RankedNode } from './ranked-node.ts';
import type { Snapshot } from './snapshot.ts';

export function withScheduling(snapshot: Snapshot, facts: SchedulingFacts): Snapshot {
  if (facts === restrictionScheduling) return snapshot;
  // Replicas may share one object, which keeps a large snapshot small.
  const shared = new Map<PodScheduling, KeptPodScheduling>();
  const keep = (known: PodScheduling): KeptPodScheduling =>
    shared.getOrInsertComputed(known, () => ({ ...known, requests: toKept(known.requests) }));
  const nodes = snapshot.nodes.map((ranked): RankedNode => {
    const { allocatable, listsAllResources = false, labels } = facts.ofNode(ranked.node);
    const pods = ranked.pods.map(({ pod }) => keep(facts.ofPod(pod)));
    return { ...ranked, scheduling: { allocatable: toKept(allocatable), listsAllResources, labels, pods } };
  });
  return Object.freeze({ ...snapshot, nodes: Object.freeze(nodes) });
}

/** Reads the facts that `withScheduling` stored in these nodes. Without those, only the restrictions of nodes are known. */
export function keptScheduling(nodes: readonly RankedNode[]): SchedulingFacts {
  if (nodes.every(({ scheduling }) => scheduling === undefined)) return restrictionScheduling;
  const byName = Map.groupBy(nodes, ({ node }) => node.name);
  const find = (cluster: string | undefined, name: string): RankedNode | undefined =>
    byName.get(name)?.find(({ node }) => node.cluster === cluster);
  const shared = new Map<KeptPodScheduling, PodScheduling>();
  return {
    ofNode(node) {
      const known = restrictionScheduling.ofNode(node);
      const kept = find(node.cluster, node.name)?.scheduling;
      if (kept === undefined) return known;
      const { pods: _pods, allocatable, ...rest } = kept;
      return { ...known, ...rest, allocatable: fromKept(allocatable) };
    },
    // Searching the few pods of a node is faster than building an index of all pods.
    ofPod(pod) {
      const node = find(pod.cluster, pod.node);
      const kept = node?.scheduling?.pods[node.pods.findIndex((ranked) => ranked.pod === pod)];
      if (kept === undefined) return restrictionScheduling.ofPod(pod);
      return shared.getOrInsertComputed(kept, () => ({ ...kept, requests: fromKept(kept.requests) }));
    },
  };
}

function toKept(amounts: Amounts | undefined): KeptAmounts | undefined {
  return amounts && Object.fromEntries(amounts);
}

function fromKept(amounts: KeptAmounts | undefined): Amounts | undefined {
  return amounts && new Map(Object.entries(amounts));
}
