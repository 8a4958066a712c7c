/** Shows a pod's nearest danger, if that is not the eviction for memory. */

import { distanceText, limitDistance, signalDistance } from '../../../base/kubelet/distance.ts';
import { placeLabel } from '../../../base/kubelet/place.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import type { PodDangerFacts } from '../../answers/signals/nearest-threat.ts';
import { Bytes, Unknown, wholeText } from './amount.tsx';

export const isLimit = ({ cause }: Pick<PodDangerFacts, 'cause'>): boolean => cause.endsWith('_limit');

export function Distance({ danger }: { readonly danger: PodDangerFacts }) {
  const distance = isLimit(danger) ? limitDistance(danger) : signalDistance(danger);
  if (distance.atLeast === undefined) return <Unknown />;
  if (distance.atLeast === 0) return <>now</>;
  if (danger.unit !== 'bytes') return <>{distanceText(distance, wholeText)}</>;
  return <Bytes value={distance.atLeast} atMost={distance.atMost ?? null} />;
}

/** `disk #2`, `memory limit`. */
export function CauseChip({ danger }: { readonly danger: PodDangerFacts }) {
  const { cause, state, rank } = danger;
  return (
    <span class={`chip tone-${state}`} title={cause}>
      {causeName(cause)}
      {rank !== null && ` ${placeLabel(danger)}`}
    </span>
  );
}
