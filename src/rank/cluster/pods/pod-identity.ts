/**
 * A pod is identified by its uid, or else by its name and creation time. A name alone is not enough, because a StatefulSet
 * recreates its pods under the same names. Samples outside a pod's lifetime belong to another pod.
 */

export interface PodName {
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly name: string;
}

export interface PodIdentity extends PodName {
  /** If it is unknown, the pod's life has no known start. */
  readonly createdAtMs?: number | undefined;
  readonly uid?: string | undefined;
}

/** Returns undefined if the names match, but neither the uids nor the creation times can be compared. */
export function isSamePod(a: PodIdentity, b: PodIdentity): boolean | undefined {
  if (a.name !== b.name || a.namespace !== b.namespace || a.cluster !== b.cluster) return false;
  if (a.uid && b.uid) return a.uid === b.uid;
  if (a.createdAtMs === undefined || b.createdAtMs === undefined) return undefined;
  return a.createdAtMs === b.createdAtMs;
}
