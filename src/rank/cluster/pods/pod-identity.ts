/**
 * A pod is a uid and a lifetime. Without a uid, it is a name and its creation time. A name alone is no identity: the pods
 * of a StatefulSet return under theirs. Samples outside the lifetime are not the pod's.
 */

/** An unknown end is open. */
interface Lifetime {
  readonly createdAtMs?: number | undefined;
  readonly endedAtMs?: number | undefined;
}

export interface PodName {
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly name: string;
}

export interface PodIdentity extends PodName, Pick<Lifetime, 'createdAtMs'> {
  readonly uid?: string | undefined;
}

/** Undefined if they have the same name, and nothing else is known of both. */
export function isSamePod(a: PodIdentity, b: PodIdentity): boolean | undefined {
  if (a.name !== b.name || a.namespace !== b.namespace || a.cluster !== b.cluster) return false;
  if (a.uid && b.uid) return a.uid === b.uid;
  if (a.createdAtMs === undefined || b.createdAtMs === undefined) return undefined;
  return a.createdAtMs === b.createdAtMs;
}
