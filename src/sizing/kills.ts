import type { KilledContainer } from '../cluster/workload.ts';
import type { GateFacts } from './gate.ts';

export type KilledLimits = Pick<GateFacts, 'killedAtLimitBytes' | 'isLimitRaised'>;

/** What the killed containers of a workload say about its pods. */
export function killedLimitsOf(killed: readonly KilledContainer[]): KilledLimits {
  if (killed.length === 0) return { killedAtLimitBytes: undefined, isLimitRaised: undefined };
  return {
    killedAtLimitBytes: killed.reduce((sum, { limitBytes }) => sum + limitBytes, 0),
    isLimitRaised: killed.every(({ isLimitRaised }) => isLimitRaised),
  };
}
