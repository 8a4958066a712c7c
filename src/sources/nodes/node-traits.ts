/** Joins the rows of `traitsQuery`. */

import { compareText } from '../../base/foundation/text.ts';
import type { Labels, Sample } from '../../base/prometheus/client.ts';
import { type NodeTraits, zoneLabel } from '../../rank/cluster/pools/pools.ts';
import { karpenterLabel } from '../../rank/inputs/pools/pool-labels.ts';
import type { TraitKind } from '../../rank/inputs/pools/pool-queries.ts';
import { exportedName } from '../../rank/inputs/workloads/pod-labels.ts';

/** @param samples of one node. */
export function traitsOf(
  name: string,
  samples: readonly Sample[],
  poolLabels: readonly string[],
): NodeTraits {
  const rows = (kind: TraitKind): Labels[] =>
    samples.map(({ labels }) => labels).filter(({ trait }) => trait === kind);
  const valuesOf = (label: string): string[] =>
    rows('labels')
      .flatMap((labels) => labels[label] || [])
      .sort(compareText);
  return {
    name,
    label: poolLabels.flatMap(valuesOf)[0],
    isOfKarpenter: valuesOf(exportedName(karpenterLabel)).length > 0,
    isWindows: rows('info').some(({ os_image = '' }) => /^windows/i.test(os_image)),
    address: rows('info').find(({ internal_ip }) => internal_ip)?.internal_ip,
    roles: rows('role').flatMap(({ role }) => role || []),
    taints: rows('taint').map(({ key = '', value, effect = '' }) => ({ key, value, effect })),
    capacityBytes: samples.find(({ labels }) => labels.trait === 'capacity')?.value,
  };
}

/** On AWS and Google Cloud, the provider's id of a node names its zone even if no label is exported. */
export function zoneOf(samples: readonly Sample[]): string | undefined {
  const labeled = samples.flatMap(({ labels }) => labels[exportedName(zoneLabel)] || []);
  const provided = samples.flatMap(
    ({ labels }) => /^(?:aws|gce):\/\/[^/]*\/([^/]+)\/./.exec(labels.provider_id ?? '')?.[1] ?? [],
  );
  return labeled[0] ?? provided[0];
}
