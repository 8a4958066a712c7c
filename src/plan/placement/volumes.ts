/** Turns each volume into node terms, so that `nodeObstacle` treats it like a required node affinity. */

import type {
  ClosedBudget,
  ConstraintObjects,
  PodRules,
  VolumeObject,
} from '../../base/kubernetes/constraint-objects.ts';
import type { KubernetesNode } from '../../base/kubernetes/objects.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { SchedulingFacts, Volume } from '../../rank/cluster/nodes/scheduling.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { type ClaimedVolume, type Constraints, dataNodesOf } from '../../rank/cluster/pools/constraints.ts';
import { zoneLabel } from '../../rank/cluster/pools/pools.ts';
import { kindOfDriver } from '../../rank/cluster/pools/volume-drivers.ts';
import type { KnownTraits } from './node-pools.ts';
import { matchesNodeTerm } from './selectors.ts';

export const podNameOf = ({ namespace, name }: Pick<Pod, 'namespace' | 'name'>): string =>
  `${namespace}/${name}`;

/**
 * Adds the constraints of one cluster to a source's scheduling facts. A pod without constraints keeps its `PodScheduling`
 * object, which its replicas may share.
 */
export function withConstraints(
  facts: SchedulingFacts,
  constraints: Constraints,
  traits?: KnownTraits,
): SchedulingFacts {
  const zoneOf = (cluster: string | undefined, node: string): string | undefined =>
    constraints.nodeLabels?.get(node)?.[zoneLabel] ?? traits?.get(joinKey(cluster, node))?.zone;
  return {
    knowsClaims: constraints.claims !== undefined,
    ofNode(node) {
      const known = facts.ofNode(node);
      const labels = known.labels ?? constraints.nodeLabels?.get(node.name);
      return { ...known, labels, zone: zoneOf(node.cluster, node.name) };
    },
    ofPod(pod) {
      const known = facts.ofPod(pod);
      const { labels, rules } = constraints.podRules?.get(podNameOf(pod)) ?? known;
      const volumes = constraints.claims
        ?.get(podNameOf(pod))
        ?.map((claim) => withTerms(constraints.volumes.get(claim), pod.node, zoneOf(pod.cluster, pod.node)));
      return volumes || rules !== known.rules ? { ...known, labels, rules, volumes } : known;
    },
  };
}

/** Series don't show where a volume is, so it is assumed to be on its pod's node, or in that node's zone. */
function withTerms(volume: Volume | undefined, node: string, zone: string | undefined): Volume {
  const { kind = 'unknown', nodeTerms } = volume ?? {};
  if (nodeTerms === undefined && kind === 'local')
    return { kind, nodeTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }] };
  if (nodeTerms === undefined && kind === 'zonal' && zone !== undefined)
    return { kind, nodeTerms: [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: [zone] }] }] };
  return { kind, nodeTerms };
}

/** Whether it is unknown which nodes can mount a pod's volume. */
export function isReachUnknown({ kind, nodeTerms }: Volume): boolean {
  return kind !== 'network' && nodeTerms === undefined;
}

/**
 * Adds the objects of the Kubernetes API to the constraints from series. If nodes or pods could not be listed, volumes and
 * budgets are ignored too, because their selectors need those labels.
 */
export function withConstraintObjects(
  series: Constraints,
  { nodes, pods, volumes, closedBudgets = [] }: ConstraintObjects,
  offNodeDrivers?: readonly string[],
): Constraints {
  const unlisted = Object.entries({ nodes, pods, persistentvolumes: volumes }).flatMap(([resource, list]) =>
    list === undefined ? resource : [],
  );
  if (nodes === undefined || pods === undefined) return { ...series, unlisted };
  const claims = pods
    .filter((pod) => pod.claims.length > 0)
    .map((pod) => [podNameOf(pod), pod.claims] as const);
  return {
    // The series may have a pod that has just been replaced.
    claims: new Map([...(series.claims ?? []), ...claims]),
    volumes: volumes
      ? mergeVolumes(series.volumes, listedVolumes(volumes, nodes, pods, offNodeDrivers), volumes)
      : series.volumes,
    closedBudgets: mergeBudgets(series.closedBudgets, closedBudgets),
    podRules: new Map(pods.map((pod) => [podNameOf(pod), pod])),
    nodeLabels: new Map(nodes.map(({ name, scheduling }) => [name, scheduling.labels])),
    unlisted,
    protectedNodes: nodes.filter(({ isProtected }) => isProtected).map(({ name }) => name),
  };
}

/** If both sources have a budget, the listed one counts, because it has the selector. */
function mergeBudgets(series: readonly ClosedBudget[], listed: readonly ClosedBudget[]): ClosedBudget[] {
  const byName = new Map(
    [...series, ...listed].map((budget) => [joinKey(budget.namespace, budget.name), budget]),
  );
  return [...byName.values()];
}

type Volumes = Constraints['volumes'];

/**
 * A node is kept if the series or the API show volume data on it. Only the series include finished pods, and kubectl may point
 * at a different cluster that has the same names.
 */
function mergeVolumes(series: Volumes, listed: Volumes, objects: readonly VolumeObject[]): Volumes {
  const merged = new Map(listed);
  const listedDrivers = new Set(objects.map(({ driver }) => driver));
  for (const [claim, seen] of series) {
    const { driver, dataNodes } = seen;
    if (dataNodes?.length) {
      const volume = listed.get(claim) ?? seen;
      merged.set(claim, { ...volume, dataNodes: [...dataNodes, ...(volume.dataNodes ?? [])] });
    } else if (dataNodes === undefined && driver !== undefined && !listedDrivers.has(driver))
      merged.set(claim, seen);
  }
  return merged;
}

function listedVolumes(
  volumes: readonly VolumeObject[],
  nodes: readonly KubernetesNode[],
  pods: readonly PodRules[],
  offNodeDrivers: readonly string[] | undefined,
): Volumes {
  const mountingNodes = new Map<string, string[]>();
  for (const { claims, node } of pods)
    if (node) for (const claim of claims) mountingNodes.getOrInsertComputed(claim, () => []).push(node);
  const listed = new Map<string, ClaimedVolume>();
  for (const { claim, driver, server, nodeTerms } of volumes) {
    if (claim === undefined) continue;
    const driverKind = kindOfDriver(driver, offNodeDrivers);
    const pinned = nodeTerms && pinnedNodes(nodeTerms, nodes, driverKind);
    const sharedKind = nodeTerms ? 'zonal' : 'network';
    listed.set(claim, {
      kind: pinned || driverKind === 'local' ? 'local' : sharedKind,
      nodeTerms,
      driver,
      server,
      dataNodes: pinned ?? dataNodesOf(driverKind, mountingNodes.get(claim) ?? []),
    });
  }
  return listed;
}

/**
 * Returns the only node that can mount a volume, or an empty list if that node is gone. A CSI driver for local disks names the node
 * with a label of its own, so any term counts, unless it names a zone. The result is undefined if the volume is not tied to one node.
 */
function pinnedNodes(
  nodeTerms: NonNullable<Volume['nodeTerms']>,
  nodes: readonly KubernetesNode[],
  driverKind: Volume['kind'],
): readonly string[] | undefined {
  const isByZone = nodeTerms.every(({ matchExpressions }) =>
    matchExpressions?.every(({ key }) => /(?:zone|region|location)$/.test(key)),
  );
  if (isByZone && driverKind !== 'local') return undefined;
  const reached = nodes.filter(({ name, scheduling }) =>
    nodeTerms.some((term) => matchesNodeTerm(name, scheduling.labels ?? {}, term)),
  );
  return reached.length <= 1 ? reached.map(({ name }) => name) : undefined;
}
