/** What ties the pods of a cluster to nodes, apart from room: volumes, disruption budgets, and the rules in their specs. */
import type { ClosedBudget, PodRules } from '../../../base/kubernetes/constraint-objects.ts';
import type { LabelMap } from '../../../base/kubernetes/scheduling-rules.ts';
import type { Labels, Sample } from '../../../base/prometheus/client.ts';
import { builtInDrivers, type ConstraintKind } from '../../inputs/pools/volume-queries.ts';
import type { LabelKeys } from '../../inputs/queries/scope.ts';
import { clusterOf } from '../names/keys.ts';
import type { Volume } from '../nodes/scheduling.ts';
import { kindOfDriver } from './volume-drivers.ts';

/** The kind and the terms say which nodes can mount a volume. The other fields say where its data is. */
export interface ClaimedVolume extends Volume {
  readonly driver: string | undefined;
  /** The nodes that store the data. The list is empty if the data is off the nodes, and undefined if its place is unknown. */
  readonly dataNodes: readonly string[] | undefined;
  /** The address of the NFS or iSCSI server, which may be a node. */
  readonly server?: string | undefined;
}

/** Pods and claims are keyed by `namespace/name`. */
export interface Constraints {
  /** The claims of each pod that has any. Undefined if the source doesn't show them. */
  readonly claims: ReadonlyMap<string, readonly string[]> | undefined;
  /** A volume is keyed by its claim, or by its own name if the series show no claim. */
  readonly volumes: ReadonlyMap<string, ClaimedVolume>;
  readonly closedBudgets: readonly ClosedBudget[];
  /** The resources that the Kubernetes API did not list. */
  readonly unlisted?: readonly string[];
  /** Only the Kubernetes API provides this field and the next two. */
  readonly protectedNodes?: readonly string[];
  readonly podRules?: ReadonlyMap<string, PodRules>;
  readonly nodeLabels?: ReadonlyMap<string, LabelMap | undefined>;
}

/** The key is the name of the cluster, or '' without a cluster label. */
export type ConstraintsByCluster = ReadonlyMap<string, Constraints>;

export const unknownConstraints: Constraints = {
  claims: undefined,
  volumes: new Map(),
  closedBudgets: [],
};

/** @param samples the rows of `constraintsQuery`. */
export function constraintsInSeries(
  samples: readonly Sample[],
  keys: LabelKeys,
  offNodeDrivers?: readonly string[],
): ConstraintsByCluster {
  const byCluster = Map.groupBy(samples, (sample) => clusterOf(sample, keys) ?? '');
  return new Map(
    [...byCluster].map(([cluster, clusterSamples]) => [
      cluster,
      constraintsOfCluster(clusterSamples, keys, offNodeDrivers),
    ]),
  );
}

function constraintsOfCluster(
  samples: readonly Sample[],
  keys: LabelKeys,
  offNodeDrivers?: readonly string[],
): Constraints {
  const rows = (kind: ConstraintKind): Labels[] =>
    samples.map(({ labels }) => labels).filter(({ constraint }) => constraint === kind);
  const podOf = (labels: Labels): string => `${labels[keys.namespace]}/${labels[keys.pod]}`;
  const claimOf = (labels: Labels): string => `${labels[keys.namespace]}/${labels.persistentvolumeclaim}`;
  const mounts = rows('mount');
  const bound = rows('claim').filter(({ volumename }) => volumename);
  const sources = new Map(rows('volume').map((labels) => [labels.persistentvolume ?? '', labels]));
  const nodeOfPod = new Map(rows('node').map((labels) => [podOf(labels), labels[keys.node]]));
  const mountsOfClaim = Map.groupBy(mounts, claimOf);
  function volumeOf(name = '', ownMounts: readonly Labels[] = []): ClaimedVolume {
    const source = sources.get(name) ?? {};
    const driver = driverOf(source);
    const kind = kindOfDriver(driver, offNodeDrivers);
    const mountingNodes = ownMounts.flatMap((mount) => nodeOfPod.get(podOf(mount)) || []);
    const server = source.nfs_server || source.iscsi_target_portal;
    return { kind, driver, server, dataNodes: dataNodesOf(kind, mountingNodes) };
  }
  // A collector may drop all series about storage. So the lack of mounts proves that no pod has a claim only if there are series
  // of storage classes, and none of a bound claim.
  const areClaimsShown = mounts.length > 0 || (rows('storage_class').length > 0 && bound.length === 0);
  const claims = new Map(
    [...Map.groupBy(mounts, podOf)].map(([pod, podMounts]) => [pod, podMounts.map(claimOf)]),
  );
  const volumes = new Map<string, ClaimedVolume>();
  for (const labels of bound)
    volumes.set(claimOf(labels), volumeOf(labels.volumename, mountsOfClaim.get(claimOf(labels))));
  // A volume without a claim may have been released, and still have its data.
  const boundNames = new Set(bound.map(({ volumename }) => volumename));
  for (const name of sources.keys()) if (!boundNames.has(name)) volumes.set(name, volumeOf(name));
  return {
    claims: areClaimsShown ? claims : undefined,
    volumes,
    closedBudgets: rows('budget').map((labels) => ({
      namespace: labels[keys.namespace] ?? '',
      name: labels.poddisruptionbudget ?? '',
    })),
  };
}

function driverOf(source: Labels): string | undefined {
  const builtIn = Object.entries(builtInDrivers).find(([label]) => source[label]);
  return source.csi_driver || builtIn?.[1];
}

/** A local volume is where its pods run. Other storage may serve a pod from any node. */
export function dataNodesOf(
  kind: Volume['kind'],
  mountingNodes: readonly string[],
): ClaimedVolume['dataNodes'] {
  if (kind === 'zonal' || kind === 'network') return [];
  return kind === 'local' && mountingNodes.length > 0 ? mountingNodes : undefined;
}
