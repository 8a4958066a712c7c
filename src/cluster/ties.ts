/** What ties the pods of a cluster to nodes, apart from room: volumes, disruption budgets, and the rules in their specs. */
import { groupBy } from '../foundation/maps.ts';
import { type TieKind, volumeSources } from '../inputs/pools/volume-queries.ts';
import type { LabelKeys } from '../inputs/queries/scope.ts';
import type { LabelMap } from '../kubernetes/scheduling-rules.ts';
import type { ClosedBudget, PodRules } from '../kubernetes/tie-objects.ts';
import type { Labels, Sample } from '../prometheus/client.ts';
import { clusterOf } from './keys.ts';
import type { Volume } from './scheduling.ts';

export interface ClaimedVolume extends Volume {
  /** The node that a local volume is on, if that is known. */
  readonly node?: string | undefined;
}

/** Pods and claims are keyed by `namespace/name`. */
export interface Ties {
  /** The claims of each pod that has any. Undefined if the source doesn't show them. */
  readonly claims: ReadonlyMap<string, readonly string[]> | undefined;
  readonly volumes: ReadonlyMap<string, ClaimedVolume>;
  /** False if a volume may be missing from that list, or is of an unknown kind. */
  readonly knowsVolumes: boolean;
  readonly closedBudgets: readonly ClosedBudget[];
  /** The resources that the Kubernetes API did not list. */
  readonly unlisted?: readonly string[];
  /** Only the Kubernetes API has these three. */
  readonly hasVolumeTerms?: boolean;
  readonly podRules?: ReadonlyMap<string, PodRules>;
  readonly nodeLabels?: ReadonlyMap<string, LabelMap | undefined>;
}

/** The key is '' without a cluster label. */
export type TiesByCluster = ReadonlyMap<string, Ties>;

export const unknownTies: Ties = {
  claims: undefined,
  volumes: new Map(),
  knowsVolumes: false,
  closedBudgets: [],
};

/** @param samples the rows of `tiesQuery`. */
export function tiesInSeries(samples: readonly Sample[], keys: LabelKeys): TiesByCluster {
  const byCluster = groupBy(samples, (sample) => clusterOf(sample, keys) ?? '');
  return new Map([...byCluster].map(([cluster, own]) => [cluster, tiesOfCluster(own, keys)]));
}

function tiesOfCluster(samples: readonly Sample[], keys: LabelKeys): Ties {
  const rows = (kind: TieKind): Labels[] =>
    samples.map(({ labels }) => labels).filter(({ tie }) => tie === kind);
  const podOf = (labels: Labels): string => `${labels[keys.namespace]}/${labels[keys.pod]}`;
  const claimOf = (labels: Labels): string => `${labels[keys.namespace]}/${labels.persistentvolumeclaim}`;
  const mounts = rows('mount');
  const bound = rows('claim').filter(({ volumename }) => volumename);
  const kinds = new Map(rows('volume').map((labels) => [labels.persistentvolume, volumeKindOf(labels)]));
  const nodeOfPod = new Map(rows('node').map((labels) => [podOf(labels), labels[keys.node]]));
  const mountsOfClaim = groupBy(mounts, claimOf);
  function volumeOf(labels: Labels): ClaimedVolume {
    const nodes = mountsOfClaim.get(claimOf(labels))?.map((mount) => nodeOfPod.get(podOf(mount)));
    return { kind: kinds.get(labels.volumename) ?? 'unknown', node: nodes?.find(Boolean) };
  }
  // A collector may drop all series about storage. So no mounts are good news only next to a storage class without claims.
  const areClaimsShown = mounts.length > 0 || (rows('storage_class').length > 0 && bound.length === 0);
  const claims = new Map([...groupBy(mounts, podOf)].map(([pod, own]) => [pod, own.map(claimOf)]));
  const volumes = new Map(bound.map((labels) => [claimOf(labels), volumeOf(labels)]));
  const isKnown = (claim: string): boolean => (volumes.get(claim)?.kind ?? 'unknown') !== 'unknown';
  return {
    claims: areClaimsShown ? claims : undefined,
    volumes,
    knowsVolumes: areClaimsShown && [...volumes.keys(), ...mountsOfClaim.keys()].every(isKnown),
    closedBudgets: rows('budget').map((labels) => ({
      namespace: labels[keys.namespace] ?? '',
      name: labels.poddisruptionbudget ?? '',
    })),
  };
}

// cspell:ignore topolvm directpv openebs hostpath hetzner filestore gcsfuse
/** Any other CSI driver may keep its data on the node, so its kind is unknown. */
const drivers = {
  local: /topolvm|directpv|hostpath|^(?:local|zfs)\.csi\.openebs\.io$/,
  zonal:
    /^(?:ebs\.csi\.|pd\.csi\.storage\.gke\.io$|disk\.csi\.azure\.com$|cinder\.csi\.|csi\.hetzner\.cloud$)/,
  network: /^(?:nfs|smb|efs|fsx|s3|file|blob|filestore|gcsfuse)\.csi\./,
} as const;

function volumeKindOf(labels: Labels): Volume['kind'] {
  const known = (['local', 'zonal', 'network'] as const).find(
    (kind) =>
      volumeSources[kind].some((label) => labels[label]) || drivers[kind].test(labels.csi_driver ?? ''),
  );
  return known ?? 'unknown';
}
