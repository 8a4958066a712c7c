/** Containers that are close to their memory limit. */

/** From this share of its limit on, a container is near it even if it doesn't grow. */
export const nearLimitRatio = 0.9;

export interface NearMemoryLimit {
  readonly namespace: string;
  readonly pod: string;
  /** The pod's uid, because a pod that has ended can have the same name. */
  readonly uid?: string | undefined;
  readonly container: string;
  readonly anonymousBytes: number;
  /** The lower and upper bound from `heldMemory`. Snapshots of earlier releases don't have them. */
  readonly heldBytes?: number | undefined;
  readonly mostHeldBytes?: number | undefined;
  /** As the kernel enforces it, if that is known. */
  readonly limitBytes: number;
  /** True if the limit and amounts are the pod's. `container` is then its largest container, which the kernel would kill. */
  readonly isPodLimit?: boolean | undefined;
  /** Set if the spec has a higher limit, which a resize has not applied yet. */
  readonly wantedLimitBytes?: number | undefined;
  /** Time until the earliest kill at the current rate. Set only if the container is growing toward its limit. */
  readonly secondsLeft?: number | undefined;
  /** Time until the memory that is certainly held reaches the limit: the upper bound of `secondsLeft`. */
  readonly mostSecondsLeft?: number | undefined;
  /** True if the source shows only one moment, so growth can't be measured. */
  readonly isGrowthUnknown?: boolean | undefined;
}

/** What certainly counts toward the limit. */
export function heldOf({ heldBytes, anonymousBytes }: NearMemoryLimit): number {
  return heldBytes ?? anonymousBytes;
}
