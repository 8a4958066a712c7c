/** Turns each volume into node terms, so that `nodeObstacle` treats it like a required node affinity. */
import { joinKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { zoneLabel } from '../cluster/pools.ts';
import type { SchedulingFacts, Volume } from '../cluster/scheduling.ts';
import type { ClaimedVolume, Ties } from '../cluster/ties.ts';
import type { KubernetesNode } from '../kubernetes/objects.ts';
import type { TieObjects, VolumeObject } from '../kubernetes/tie-objects.ts';
import type { KnownTraits } from './node-pools.ts';
import { matchesNodeTerm } from './selectors.ts';

export const podNameOf = ({ namespace, name }: Pick<Pod, 'namespace' | 'name'>): string =>
  `${namespace}/${name}`;

/** Adds the ties of one cluster to what a source knows. A pod without any keeps its object, which replicas may share. */
export function withTies(facts: SchedulingFacts, ties: Ties, traits?: KnownTraits): SchedulingFacts {
  const zoneOf = (cluster: string | undefined, node: string): string | undefined =>
    ties.nodeLabels?.get(node)?.[zoneLabel] ?? traits?.get(joinKey(cluster, node))?.zone;
  return {
    knowsClaims: ties.claims !== undefined,
    ofNode(node) {
      const known = facts.ofNode(node);
      const labels = known.labels ?? ties.nodeLabels?.get(node.name);
      return { ...known, labels, zone: zoneOf(node.cluster, node.name) };
    },
    ofPod(pod) {
      const known = facts.ofPod(pod);
      const { labels, rules } = ties.podRules?.get(podNameOf(pod)) ?? known;
      const volumes = ties.claims
        ?.get(podNameOf(pod))
        ?.map((claim) => withTerms(ties.volumes.get(claim), pod.node, zoneOf(pod.cluster, pod.node)));
      return volumes || rules !== known.rules ? { ...known, labels, rules, volumes } : known;
    },
  };
}

/** Series don't show where a volume is, so the node of its pod stands in. */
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

/** Each list replaces what the series show. The other objects mean nothing without the labels of nodes and pods. */
export function withTieObjects(series: Ties, { nodes, pods, volumes, closedBudgets }: TieObjects): Ties {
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
      ? new Map(volumes.flatMap((volume) => (volume.claim ? [[volume.claim, volumeOf(volume, nodes)]] : [])))
      : series.volumes,
    knowsVolumes: volumes !== undefined || series.knowsVolumes,
    closedBudgets: closedBudgets ?? series.closedBudgets,
    podRules: new Map(pods.map((pod) => [podNameOf(pod), pod])),
    nodeLabels: new Map(nodes.map(({ name, scheduling }) => [name, scheduling.labels])),
    unlisted,
    hasVolumeTerms: volumes !== undefined,
  };
}

/** A CSI driver for local disks names the node with a label of its own, so any term for one node counts, unless it names a zone. */
function volumeOf({ isNodePath, nodeTerms }: VolumeObject, nodes: readonly KubernetesNode[]): ClaimedVolume {
  if (nodeTerms === undefined) return { kind: isNodePath ? 'local' : 'network' };
  const isByZone = nodeTerms.every(({ matchExpressions }) =>
    matchExpressions?.every(({ key }) => /(?:zone|region|location)$/.test(key)),
  );
  if (isByZone && !isNodePath) return { kind: 'zonal', nodeTerms };
  const reached = nodes.filter(({ name, scheduling }) =>
    nodeTerms.some((term) => matchesNodeTerm(name, scheduling.labels ?? {}, term)),
  );
  if (reached.length <= 1) return { kind: 'local', nodeTerms, node: reached[0]?.name };
  return { kind: isNodePath ? 'local' : 'zonal', nodeTerms };
}
