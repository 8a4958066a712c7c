import type { PodDangerFacts } from '../signals/nearest-threat.ts';

/** A pod's nearest danger, if that is not the eviction for memory. */
export function otherDanger({
  danger,
}: {
  readonly danger?: PodDangerFacts | null;
}): PodDangerFacts | undefined {
  return danger && danger.cause !== 'memory.available' ? danger : undefined;
}
