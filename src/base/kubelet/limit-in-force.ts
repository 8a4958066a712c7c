/** Which memory limit the kernel enforces, if the spec and the cgroup differ. */

/** The kernel rounds the limit of a cgroup down to pages, which have at most this size. */
export const pageBytes = 65_536;

export interface LimitInForce {
  readonly limitBytes: number | undefined;
  /** Set if the spec has a higher limit, which a resize has not applied yet. */
  readonly wantedLimitBytes?: number | undefined;
}

/** The cgroup's limit, or the spec's limit if the cgroup's is unknown or differs only by rounding to pages. */
export function limitInForce(
  enforcedBytes: number | undefined,
  wantedBytes: number | undefined,
): LimitInForce {
  if (enforcedBytes === undefined || wantedBytes === undefined)
    return { limitBytes: enforcedBytes ?? wantedBytes };
  if (Math.abs(enforcedBytes - wantedBytes) <= pageBytes) return { limitBytes: wantedBytes };
  return {
    limitBytes: enforcedBytes,
    wantedLimitBytes: wantedBytes > enforcedBytes ? wantedBytes : undefined,
  };
}

/**
 * Whether the containers of a pod can reach the pod's limit before their own.
 * @param limits the limit of each container; undefined = none.
 */
export function isSharedLimit(podLimitBytes: number, limits: readonly (number | undefined)[]): boolean {
  return podLimitBytes < limits.reduce<number>((sum, bytes = Infinity) => sum + bytes - pageBytes, 0);
}
