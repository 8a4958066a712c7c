/** How close the containers of a pod are to being OOM-killed at their memory limits. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { formatDuration } from '../../../base/foundation/time.ts';
import { heldOf, type NearMemoryLimit } from '../../../rank/cluster/pods/memory-limits.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { isSamePod } from '../../../rank/cluster/pods/pod-identity.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { verbsFor } from '../words/tense.ts';

export interface LimitDanger extends Omit<NearMemoryLimit, 'uid' | 'mostHeldBytes'> {
  readonly heldBytes: number;
  readonly isGrowthUnknown: boolean;
  readonly isPodLimit: boolean | undefined;
  readonly wantedLimitBytes: number | undefined;
  readonly secondsLeft: number | undefined;
  readonly mostSecondsLeft: number | undefined;
  readonly distanceBytes: number;
  /** Less than `distanceBytes` if shared memory can't be told from page cache. */
  readonly leastDistanceBytes: number;
  readonly sentence: string;
}

/** The container of a pod that is killed first at its limit; undefined if none is known to be near one. */
export function nearestLimitDanger({ ranked, node }: FoundPod, isPast = false): LimitDanger | undefined {
  const [nearest] = (node.node.nearMemoryLimits ?? [])
    .filter((one) => isOf(ranked.pod, one))
    .sort(soonestFirst);
  if (nearest === undefined) return undefined;
  const distanceBytes = Math.max(0, nearest.limitBytes - heldOf(nearest));
  const leastDistanceBytes = Math.max(0, nearest.limitBytes - (nearest.mostHeldBytes ?? heldOf(nearest)));
  const { uid: _uid, mostHeldBytes: _most, ...limit } = nearest;
  return {
    ...limit,
    heldBytes: heldOf(nearest),
    isGrowthUnknown: nearest.isGrowthUnknown === true,
    isPodLimit: nearest.isPodLimit,
    wantedLimitBytes: nearest.wantedLimitBytes,
    secondsLeft: nearest.secondsLeft,
    mostSecondsLeft: nearest.mostSecondsLeft ?? nearest.secondsLeft,
    distanceBytes,
    leastDistanceBytes,
    sentence: describeDanger(nearest, limitDistanceText({ distanceBytes, leastDistanceBytes }), isPast),
  };
}

/** `2 MiB`, or `2 MiB to 78 MiB`. */
export function limitDistanceText({
  leastDistanceBytes,
  distanceBytes,
}: Pick<LimitDanger, 'distanceBytes' | 'leastDistanceBytes'>): string {
  return [...new Set([readableBytes(leastDistanceBytes), readableBytes(distanceBytes)])].join(' to ');
}

function isOf({ namespace, name, uid }: Pod, limit: NearMemoryLimit): boolean {
  const named = { namespace: limit.namespace, name: limit.pod, uid: limit.uid };
  return isSamePod({ namespace, name, uid }, named) !== false;
}

/** Sorts growing containers first, by the time left. The others follow, by the share of their limit that they hold. */
export function soonestFirst(a: NearMemoryLimit, b: NearMemoryLimit): number {
  return (
    (a.secondsLeft ?? Number.MAX_SAFE_INTEGER) - (b.secondsLeft ?? Number.MAX_SAFE_INTEGER) ||
    heldOf(b) / b.limitBytes - heldOf(a) / a.limitBytes
  );
}

/** `its memory limit`, or `its pod's memory limit`. */
function limitName({ isPodLimit }: Pick<NearMemoryLimit, 'isPodLimit'>): string {
  return `${isPodLimit ? "its pod's" : 'its'} memory limit`;
}

/** Empty unless a resize is pending. */
export function resizeText({ wantedLimitBytes }: Pick<NearMemoryLimit, 'wantedLimitBytes'>): string {
  return wantedLimitBytes === undefined
    ? ''
    : ` The resize to ${readableBytes(wantedLimitBytes)} is not applied yet.`;
}

function describeDanger(near: NearMemoryLimit, distance: string, isPast: boolean): string {
  const { container, limitBytes, secondsLeft, mostSecondsLeft = secondsLeft ?? 0 } = near;
  const place = `Container ${container} ${verbsFor(isPast).is} ${distance} below ${limitName(near)} of ${readableBytes(limitBytes)}, not counting page cache.${resizeText(near)}`;
  if (secondsLeft === undefined) return place;
  const times = mostSecondsLeft > 1.5 * secondsLeft ? [secondsLeft, mostSecondsLeft] : [secondsLeft];
  const left = new Set(
    times.map((seconds) => formatDuration(Math.max(1, Math.round(seconds / 60)) * 60_000)),
  );
  return `${place} At ${isPast ? 'that rate, it would have been' : 'the current rate, it is'} OOM-killed in about ${[...left].join(' to ')}.`;
}
