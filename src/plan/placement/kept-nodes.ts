/** Finds the nodes that must not be removed, however much room the others have. */

import { sortBy } from '../../base/foundation/sort.ts';
import { compareText } from '../../base/foundation/text.ts';
import type { ClosedBudget } from '../../base/kubernetes/constraint-objects.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { Constraints } from '../../rank/cluster/pools/constraints.ts';
import { type KeptNode, keepReasons, type RemovalLimit } from '../../rank/cluster/pools/pool-figures.ts';
import { kindOfDriver } from '../../rank/cluster/pools/volume-drivers.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { movingPods } from './node-loss.ts';
import { isOfNode, type KnownTraits } from './node-pools.ts';
import { matchesSelector } from './selectors.ts';
import { isReachUnknown, podNameOf } from './volumes.ts';

/** Returns one reason for each such node, by its name. @param nodes all nodes of one cluster. */
export function keptNodes(
  nodes: readonly RankedNode[],
  constraints: Constraints,
  facts: SchedulingFacts,
  traits: KnownTraits | undefined,
): ReadonlyMap<string, KeptNode> {
  const byNamespace = Map.groupBy(
    constraints.closedBudgets.length > 0 ? nodes.flatMap(movingPods) : [],
    (pod) => pod.namespace,
  );
  const guarded = new Set(
    constraints.closedBudgets.flatMap((budget) =>
      podsUnder(budget, byNamespace.get(budget.namespace) ?? [], facts),
    ),
  );
  function reasonOf(pod: Pod): KeptNode['reason'] | undefined {
    if (facts.ofPod(pod).volumes?.some(({ kind }) => kind === 'local')) return 'local_volume';
    if (!facts.knowsClaims && pod.workload.kind === 'StatefulSet') return 'unknown_volume';
    if (guarded.has(pod)) return 'disruption_budget';
    return pod.workload.kind === 'Pod' && !isOfNode(pod) ? 'no_owner' : undefined;
  }
  const found: KeptNode[] = [];
  function keep(
    node: string | undefined,
    holder: Pick<Pod, 'namespace' | 'name'>,
    reason?: KeptNode['reason'],
  ): void {
    if (node && reason) found.push({ node, holder: podNameOf(holder), reason });
  }
  for (const { pods } of nodes) for (const { pod } of pods) keep(pod.node, pod, reasonOf(pod));
  for (const pod of constraints.podRules?.values() ?? []) keep(pod.node, pod, pod.keepReason);
  for (const node of constraints.protectedNodes ?? [])
    found.push({ node, holder: node, reason: 'protected_node' });
  const nodeAt = nodesByAddress(nodes, traits);
  for (const [holder, { dataNodes = [], server }] of constraints.volumes) {
    for (const node of dataNodes) found.push({ node, holder, reason: 'unused_volume' });
    const node = server && nodeAt.get(hostOf(server));
    if (node) found.push({ node, holder, reason: 'volume_server' });
  }
  const kept = new Map<string, KeptNode>();
  const byHolder = sortBy(found, ({ holder }) => holder);
  for (const one of sortBy(byHolder, ({ reason }) => keepReasons.indexOf(reason)))
    if (!kept.has(one.node)) kept.set(one.node, one);
  return kept;
}

/** Returns an IP address without its port, or the first part of a host's name. */
function hostOf(address: string): string {
  const match = /^\[(.+)\]|^([\d.]+)(?::\d+)?$|^([\w-]+)(?:\.|:\d+$)/.exec(address);
  return match?.slice(1).find(Boolean) ?? address;
}

function nodesByAddress(
  nodes: readonly RankedNode[],
  traits: KnownTraits | undefined,
): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const { node } of nodes) {
    names.set(hostOf(node.name), node.name);
    const address = traits?.get(joinKey(node.cluster, node.name))?.address;
    if (address) names.set(address, node.name);
  }
  return names;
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

/**
 * Data in an unknown location could be on any node of the cluster, so no node is offered for removal.
 * @param nodes all nodes of one cluster.
 */
export function unplacedData(
  nodes: readonly RankedNode[],
  { volumes, claims }: Constraints,
): RemovalLimit | undefined {
  const unplaced = [...volumes].filter(([, { dataNodes }]) => dataNodes === undefined);
  const drivers = new Set(unplaced.flatMap(([, { driver }]) => driver ?? []));
  const unknownDrivers = [...drivers].filter((driver) => kindOfDriver(driver) === 'unknown');
  if (unknownDrivers.length > 0) return { kind: 'unknown_driver', drivers: unknownDrivers.sort(compareText) };
  const mounted = claims?.size
    ? nodes.flatMap(movingPods).flatMap((pod) => claims.get(podNameOf(pod)) ?? [])
    : [];
  const [holder] = [
    ...unplaced.map(([claim]) => claim),
    ...mounted.filter((claim) => !volumes.has(claim)),
  ].sort(compareText);
  return holder === undefined ? undefined : { kind: 'unknown_volume_node', holder };
}

/**
 * A disk in an unknown zone prevents a removal, because its pod could depend on any node of the pool.
 * @param nodes the nodes of one pool.
 */
export function unknownZone(nodes: readonly RankedNode[], facts: SchedulingFacts): RemovalLimit | undefined {
  const [holder] = nodes
    .flatMap(movingPods)
    .filter((pod) => facts.ofPod(pod).volumes?.some(isReachUnknown))
    .map(podNameOf)
    .sort(compareText);
  return holder === undefined ? undefined : { kind: 'unknown_zones', holder };
}
