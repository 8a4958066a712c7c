import { endingCause } from '../../base/kubelet/ending-cause.ts';
import type { LastSamples } from '../../rank/inputs/incidents/last-samples.ts';
import type { PodEnd } from './pod-end.ts';

type SampledEnd = Pick<PodEnd, 'createdAtMs' | 'afterMs' | 'beforeMs' | 'cause' | 'evidence' | 'container'>;

/** An ended pod keeps its series until it is deleted, so its last samples only bound the time. */
export function endInLastSamples(samples: LastSamples): SampledEnd | undefined {
  const { reasons, oomKilledContainer: container, createdAtMs, runningAfterMs, untilMs } = samples;
  const when = { createdAtMs, afterMs: runningAfterMs ?? createdAtMs, beforeMs: untilMs };
  const cause = endingCause({ reasons });
  // Without the message, the reason Evicted may also be a rejection. Only the scrapes before tell them apart.
  if (cause !== undefined) return { ...when, cause, evidence: cause === 'evicted' ? 'probable' : 'status' };
  if (samples.hasLeftCordonedNode) return { ...when, cause: 'drained', evidence: 'probable' };
  if (container === undefined) return undefined;
  // A pod keeps running after the kill of a container.
  return { ...when, afterMs: createdAtMs, cause: 'oom_killed', evidence: 'status', container };
}
