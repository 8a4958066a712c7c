/** How close the containers of a pod are to being OOM-killed at their memory limits. */
import type { NearMemoryLimit } from '../cluster/memory-limits.ts';
import type { Pod } from '../cluster/pod.ts';
import { isSamePod } from '../cluster/pod-identity.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { formatDuration } from '../foundation/time.ts';
import type { FoundPod } from '../ranking/snapshot.ts';
import { verbsFor } from './tense.ts';

export interface LimitDanger extends Omit<NearMemoryLimit, 'uid'> {
  readonly secondsLeft: number | undefined;
  readonly distanceBytes: number;
  readonly sentence: string;
}

/** The container of a pod that is killed first at its limit; undefined if none is known to be near one. */
export function nearestLimitDanger({ ranked, node }: FoundPod, isPast = false): LimitDanger | undefined {
  const [nearest] = (node.node.nearMemoryLimits ?? [])
    .filter((one) => isOf(ranked.pod, one))
    .sort(soonestFirst);
  if (nearest === undefined) return undefined;
  const distanceBytes = Math.max(0, nearest.limitBytes - nearest.anonymousBytes);
  const { uid: _uid, ...limit } = nearest;
  return {
    ...limit,
    secondsLeft: nearest.secondsLeft,
    distanceBytes,
    sentence: describeDanger(nearest, distanceBytes, isPast),
  };
}

function isOf({ namespace, name, uid }: Pod, limit: NearMemoryLimit): boolean {
  const named = { namespace: limit.namespace, name: limit.pod, uid: limit.uid };
  return isSamePod({ namespace, name, uid }, named) !== false;
}

/** Growing containers by the time left, then the others by their share of the limit. */
export function soonestFirst(a: NearMemoryLimit, b: NearMemoryLimit): number {
  return (
    (a.secondsLeft ?? Number.MAX_SAFE_INTEGER) - (b.secondsLeft ?? Number.MAX_SAFE_INTEGER) ||
    b.anonymousBytes / b.limitBytes - a.anonymousBytes / a.limitBytes
  );
}

function describeDanger(
  { container, limitBytes, secondsLeft }: NearMemoryLimit,
  distanceBytes: number,
  isPast: boolean,
): string {
  const near = `Container ${container} ${verbsFor(isPast).is} ${readableBytes(distanceBytes)} below its memory limit of ${readableBytes(limitBytes)}, not counting page cache.`;
  if (secondsLeft === undefined) return near;
  const left = formatDuration(Math.max(1, Math.round(secondsLeft / 60)) * 60_000);
  return `${near} At ${isPast ? 'that rate, it would have been' : 'the current rate, it is'} OOM-killed in about ${left}.`;
}
