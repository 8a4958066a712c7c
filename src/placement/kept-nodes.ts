/** Finds the nodes that must not be removed, however much room the others have. */
import type { Pod } from '../cluster/pod.ts';
import type { KeptNode, RemovalLimit } from '../cluster/pool-figures.ts';
import type { SchedulingFacts } from '../cluster/scheduling.ts';
import type { Ties } from '../cluster/ties.ts';
import { groupBy } from '../foundation/maps.ts';
import { sortBy } from '../foundation/sort.ts';
import type { ClosedBudget } from '../kubernetes/tie-objects.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { movingPods } from './node-loss.ts';
import { isOfNode } from './node-pools.ts';
import { matchesSelector } from './selectors.ts';
import { isReachUnknown, podNameOf } from './volumes.ts';

/** Returns one reason for each such node, by its name. @param nodes all of one cluster. */
export function keptNodes(
  nodes: readonly RankedNode[],
  ties: Ties,
  facts: SchedulingFacts,
): ReadonlyMap<string, KeptNode> {
  const byNamespace = groupBy(
    ties.closedBudgets.length > 0 ? nodes.flatMap(movingPods) : [],
    (pod) => pod.namespace,
  );
  const guarded = new Set(
    ties.closedBudgets.flatMap((budget) => podsUnder(budget, byNamespace.get(budget.namespace) ?? [], facts)),
  );
  function reasonOf(pod: Pod): KeptNode['reason'] | undefined {
    const kinds = facts.ofPod(pod).volumes?.map(({ kind }) => kind);
    if (kinds?.includes('local')) return 'local_volume';
    if (kinds?.includes('unknown') || (!facts.knowsClaims && pod.workload.kind === 'StatefulSet'))
      return 'unknown_volume';
    if (guarded.has(pod)) return 'disruption_budget';
    return pod.workload.kind === 'Pod' && !isOfNode(pod) ? 'no_owner' : undefined;
  }
  const kept = new Map<string, KeptNode>();
  for (const [holder, { kind, node }] of ties.volumes)
    if (kind === 'local' && node) kept.set(node, { node, holder, reason: 'unused_volume' });
  for (const {
    node: { name: node },
    pods,
  } of nodes) {
    const found = pods.flatMap(({ pod }): KeptNode | [] => {
      const reason = reasonOf(pod);
      return reason ? { node, holder: podNameOf(pod), reason } : [];
    });
    const named = sortBy(found, ({ holder }) => holder);
    // An operator may overrule any other reason, so data on the node comes first.
    const first = named.find(({ reason }) => reason === 'local_volume') ?? kept.get(node) ?? named[0];
    if (first !== undefined) kept.set(node, first);
  }
  return kept;
}

/** Without a selector, a budget covers the workloads with a similar name, or else its whole namespace. */
function podsUnder(
  { name, selector }: ClosedBudget,
  pods: readonly Pod[],
  facts: SchedulingFacts,
): readonly Pod[] {
  if (selector) return pods.filter((pod) => matchesSelector(facts.ofPod(pod).labels ?? {}, selector));
  const named = pods.filter(({ workload }) => name.includes(workload.name) || workload.name.includes(name));
  return named.length > 0 ? named : pods;
}

/** A volume in an unknown place could depend on any node of the pool, so none is offered. */
export function unplacedVolume(
  nodes: readonly RankedNode[],
  ties: Ties,
  facts: SchedulingFacts,
): RemovalLimit | undefined {
  for (const [holder, { kind, node }] of ties.hasVolumeTerms ? [] : ties.volumes)
    if (kind === 'local' && !node) return { kind: 'unknown_volume_node', holder };
  const [holder] = nodes
    .flatMap(movingPods)
    .filter((pod) =>
      facts.ofPod(pod).volumes?.some((volume) => volume.kind === 'zonal' && isReachUnknown(volume)),
    )
    .map(podNameOf)
    .sort();
  return holder === undefined ? undefined : { kind: 'unknown_zones', holder };
}
