/** Containers that are close to their memory limit. */

/** From this share of its limit on, a container is near it even if it doesn't grow. */
export const nearLimitRatio = 0.9;

export interface NearMemoryLimit {
  readonly namespace: string;
  readonly pod: string;
  /** Of the pod, because a pod that has ended can have the same name. */
  readonly uid?: string | undefined;
  readonly container: string;
  readonly anonymousBytes: number;
  /** The range of `heldMemory`. Snapshots of earlier releases don't have it. */
  readonly heldBytes?: number | undefined;
  readonly mostHeldBytes?: number | undefined;
  /** As the kernel enforces it, if that is known. */
  readonly limitBytes: number;
  /** True if limit and amounts are those of the pod. `container` is then its largest, which the kernel would kill. */
  readonly isPodLimit?: boolean | undefined;
  /** Set if the spec has a higher limit, which a resize has not applied yet. */
  readonly wantedLimitBytes?: number | undefined;
  /** Until the earliest kill at the current rate. Set only if the container is growing into its limit. */
  readonly secondsLeft?: number | undefined;
  /** Until the memory that is certainly held reaches the limit. */
  readonly mostSecondsLeft?: number | undefined;
  /** The source shows only one moment. */
  readonly isGrowthUnknown?: boolean | undefined;
}

/** What certainly counts toward the limit. */
export function heldOf({ heldBytes, anonymousBytes }: NearMemoryLimit): number {
  return heldBytes ?? anonymousBytes;
}
