/** The scheduler's facts as plain data in a snapshot, for those who can't ask its source. */
import type { Pod } from '../cluster/pod.ts';
import {
  type Amounts,
  type KeptAmounts,
  type KeptPodScheduling,
  type NodeScheduling,
  type PodScheduling,
  restrictionScheduling,
  type SchedulingFacts,
} from '../cluster/scheduling.ts';
import { valueAt } from '../foundation/maps.ts';
import type { RankedNode, Snapshot } from './snapshot.ts';

export function withScheduling(snapshot: Snapshot, facts: SchedulingFacts): Snapshot {
  if (facts === restrictionScheduling) return snapshot;
  // Replicas may share one object, which keeps a large snapshot small.
  const shared = new Map<PodScheduling, KeptPodScheduling>();
  const keep = (known: PodScheduling): KeptPodScheduling =>
    valueAt(shared, known, () => ({ ...known, requests: toKept(known.requests) }));
  const nodes = snapshot.nodes.map((ranked): RankedNode => {
    const { allocatable, listsAllResources = false, labels } = facts.ofNode(ranked.node);
    const pods = ranked.pods.map(({ pod }) => keep(facts.ofPod(pod)));
    return { ...ranked, scheduling: { allocatable: toKept(allocatable), listsAllResources, labels, pods } };
  });
  return Object.freeze({ ...snapshot, nodes: Object.freeze(nodes) });
}

/** All that these nodes of a snapshot know. */
export function keptScheduling(nodes: readonly RankedNode[]): SchedulingFacts {
  const ofNodes = new Map<RankedNode['node'], NodeScheduling>();
  const ofPods = new Map<Pod, PodScheduling>();
  const shared = new Map<KeptPodScheduling, PodScheduling>();
  for (const { node, pods, scheduling } of nodes) {
    if (scheduling === undefined) continue;
    const { pods: keptPods, allocatable, ...rest } = scheduling;
    ofNodes.set(node, { ...restrictionScheduling.ofNode(node), ...rest, allocatable: fromKept(allocatable) });
    for (const [index, { pod }] of pods.entries()) {
      const kept = keptPods[index] ?? {};
      ofPods.set(
        pod,
        valueAt(shared, kept, () => ({ ...kept, requests: fromKept(kept.requests) })),
      );
    }
  }
  if (ofNodes.size === 0) return restrictionScheduling;
  return {
    ofNode: (node) => ofNodes.get(node) ?? restrictionScheduling.ofNode(node),
    ofPod: (pod) => ofPods.get(pod) ?? restrictionScheduling.ofPod(pod),
  };
}

function toKept(amounts: Amounts | undefined): KeptAmounts | undefined {
  return amounts && Object.fromEntries(amounts);
}

function fromKept(amounts: KeptAmounts | undefined): Amounts | undefined {
  return amounts && new Map(Object.entries(amounts));
}
