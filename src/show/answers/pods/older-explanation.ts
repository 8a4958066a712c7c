/** Fields of a pod's explanation that only clients of earlier releases read. */

import { requestText, size } from '../../../base/foundation/words.ts';
import type { BasisExplanation, PodExplanation } from '../../../explain/advice/explain/pod-explanation.ts';
import type { ResourceExplanation } from '../../../explain/advice/explain/resources.ts';
import { fits, placesAfter, placeText } from '../../../explain/advice/remedies/counterfactuals.ts';
import type { Basis, FoundPod } from '../../../rank/ranking/ranked-node.ts';

export const olderKinds = ['request_covers_now', 'request_covers_peak', 'own_peak'] as const;

interface OlderCounterfactual extends Omit<ReturnType<typeof placesAfter>, 'fitsOnNode'> {
  readonly kind: (typeof olderKinds)[number];
  readonly fitsOnNode: boolean | undefined;
  readonly sentence: string;
}

// cspell:ignore neighbours
type OlderBasis = BasisExplanation & { readonly neighbours: BasisExplanation['neighbors'] | undefined };
type MemoryQos = ResourceExplanation['memoryQos'];

interface OlderResources extends ResourceExplanation {
  readonly memoryQos: Omit<MemoryQos, 'containers'> & {
    readonly containers: (MemoryQos['containers'][number] & { readonly isInit: boolean })[];
  };
}

export interface WithOlderFields extends Omit<PodExplanation, 'counterfactuals'> {
  readonly now: OlderBasis;
  readonly peak: OlderBasis;
  readonly counterfactuals: readonly (PodExplanation['counterfactuals'][number] | OlderCounterfactual)[];
  readonly resources: OlderResources | undefined;
}

export function withOlderFields(explanation: PodExplanation, found: FoundPod): WithOlderFields {
  const { now, peak, counterfactuals, resources } = explanation;
  const older =
    now.rank === undefined ? [] : [exactRequest(found, 'now'), exactRequest(found, 'peak'), ownPeak(found)];
  return {
    ...explanation,
    now: { ...now, neighbours: now.neighbors },
    peak: { ...peak, neighbours: peak.group === undefined ? undefined : peak.neighbors },
    counterfactuals: [...counterfactuals, ...older.filter((one) => one !== undefined)],
    resources: resources && withInitFlags(resources),
  };
}

function withInitFlags(resources: ResourceExplanation): OlderResources {
  // Both lists have the containers in the same order.
  const containers = resources.memoryQos.containers.map((one, i) => ({
    ...one,
    isInit: resources.containers[i]?.kind !== 'main',
  }));
  return { ...resources, memoryQos: { ...resources.memoryQos, containers } };
}

/** A request equal to the usage, without a margin. */
function exactRequest({ ranked, node }: FoundPod, basis: Basis): OlderCounterfactual | undefined {
  const { group, usageBytes } = ranked[basis];
  if (group !== 'exceeds_request' || usageBytes === undefined) return undefined;
  const requestBytes = Math.ceil(usageBytes);
  const places = placesAfter(ranked, node, { requestBytes });
  const covered = basis === 'now' ? 'what it uses now:' : 'its peak: with every pod at its peak,';
  return {
    kind: `request_covers_${basis}`,
    ...places,
    fitsOnNode: fits(ranked, node, requestBytes),
    sentence: `A memory request of ${requestText(requestBytes)} would cover ${covered} it would be ${placeText(places[basis])}.`,
  };
}

function ownPeak({ ranked, node }: FoundPod): OlderCounterfactual | undefined {
  const { usageBytes } = ranked.peak;
  if (usageBytes === undefined || usageBytes <= (ranked.now.usageBytes ?? usageBytes)) return undefined;
  const places = placesAfter(ranked, node, { usageBytes });
  return {
    kind: 'own_peak',
    ...places,
    sentence: `If only this pod rose to its peak of ${size(usageBytes)}, it would be ${placeText(places.now)}.`,
  };
}
