/** Short names of threats, for narrow columns. */
import { SIGNALS, type StarvedResource } from '../../../base/kubelet/threshold.ts';
import type { ThreatCause } from './threat.ts';

const resourceNames: Readonly<Record<StarvedResource, string>> = {
  memory: 'memory',
  'ephemeral-storage': 'disk',
  inodes: 'inodes',
  pids: 'PIDs',
};

/** `disk`, `memory limit`. */
export function causeName(cause: ThreatCause): string {
  if (cause === 'memory_limit' || cause === 'storage_limit') return cause.replace('_', ' ');
  return resourceNames[SIGNALS[cause].resource];
}
