/** Made-up names of nodes, in the styles of common platforms. */
// cspell:ignore vmss
import { hexOf, suffixOf } from '../../demo/cluster/random.ts';

export interface NodePlace {
  readonly pool: string;
  readonly zone: string;
  /** Counts the nodes of the whole cluster, from 0. */
  readonly index: number;
}

/** Names differ at the end on GKE and AKS, at the start on EKS, and in the middle in a data center. */
export const nodeNamers = {
  gke: ({ pool, zone, index }) =>
    `gke-prod-europe-west1-${pool}-pool-${hexOf(pool + zone, 8)}-${suffixOf(pool + index, 4)}`,
  aks: ({ pool, index }) => `aks-${pool}-${pool === 'default' ? 31415926 : 27182818}-vmss00000${index % 6}`,
  eks: ({ index }) => `ip-10-132-${101 + (index % 3)}-${114 + 13 * index}.eu-central-1.compute.internal`,
  'data-center': ({ index }) => `k8s-production-worker-0${11 + index}.frankfurt.dc.example.internal`,
} as const satisfies Record<string, (place: NodePlace) => string>;

export type NameStyle = keyof typeof nodeNamers;

export const nameStyles = Object.keys(nodeNamers) as readonly NameStyle[];
