/** A pod's nearest danger, if that is not the eviction for memory. */

import { placeLabel } from '../../../base/kubelet/place.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import type { PodDangerFacts } from '../../answers/signals/nearest-threat.ts';
import { Bytes, Unknown, wholeText } from './amount.tsx';

export function otherDanger({
  danger,
}: {
  readonly danger: PodDangerFacts | null;
}): PodDangerFacts | undefined {
  return danger === null || danger.cause === 'memory.available' ? undefined : danger;
}

export const isLimit = ({ cause }: Pick<PodDangerFacts, 'cause'>): boolean => cause.endsWith('_limit');

/** For a signal, the distance is a lower bound, because the kubelet frees what it can before it evicts. */
export function Distance({ danger }: { readonly danger: PodDangerFacts }) {
  const { distance, unit } = danger;
  if (distance === null) return <Unknown />;
  if (distance === 0) return <>now</>;
  if (unit !== 'bytes') return <>≥ {wholeText(distance)}</>;
  return <Bytes value={distance} atMost={isLimit(danger) ? distance : null} />;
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
