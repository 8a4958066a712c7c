/** How much more can be used before a pod is evicted. It is mostly known only within bounds. */

import { formatBounds } from '../foundation/byte-text.ts';
import { type Sealed, unseal } from '../foundation/sealed.ts';

/** In the unit of its signal. An unknown end is undefined. */
export interface Distance {
  readonly atLeast: number | undefined;
  readonly atMost: number | undefined;
}

/**
 * The distance for memory, as a ranked pod and an answer have it: two fields need no further object for each pod.
 * The ends differ because the page cache of evicted pods may or may not be freed with them.
 */
export interface DistanceFields {
  readonly distanceBytes: Sealed | null | undefined;
  readonly distanceAtMostBytes: Sealed | null | undefined;
}

export function memoryDistance({ distanceBytes, distanceAtMostBytes }: DistanceFields): Distance {
  return { atLeast: unseal(distanceBytes) ?? undefined, atMost: unseal(distanceAtMostBytes) ?? undefined };
}

/** The distance of a danger or of a pod in the order of a signal, as an answer has it. */
export interface DistanceField {
  readonly distance?: Sealed | null;
}

/** For disks and process IDs, there is no upper bound, because the kubelet frees what it can before it evicts. */
export function signalDistance({ distance }: DistanceField): Distance {
  const atLeast = unseal(distance) ?? undefined;
  return { atLeast, atMost: atLeast === 0 ? 0 : undefined };
}

/** The distance to a pod's own limit depends on no other pod. */
export function limitDistance(danger: DistanceField): Distance {
  const { atLeast } = signalDistance(danger);
  return { atLeast, atMost: atLeast };
}

/** The shortest of these distances. It has no lower bound if one of them has only an upper bound. */
export function nearestOf(distances: readonly Distance[]): Distance {
  const lowest = (end: keyof Distance): number | undefined => {
    const known = distances.flatMap((distance) => distance[end] ?? []);
    return known.length === 0 ? undefined : known.reduce((a, b) => Math.min(a, b));
  };
  const isOpen = distances.some(({ atLeast, atMost }) => atLeast === undefined && atMost !== undefined);
  const atMost = lowest('atMost');
  return { atLeast: isOpen && atMost !== 0 ? undefined : lowest('atLeast'), atMost };
}

/** Sorts pods by their distance for memory. */
export function distanceKey(pod: DistanceFields): number | undefined {
  return unseal(pod.distanceBytes ?? pod.distanceAtMostBytes) ?? undefined;
}

/** `822Mi`, `≥ 822Mi` if it may be notably more, `≤ 822Mi`, or `?`. */
export function distanceText({ atLeast, atMost }: Distance, format: (amount: number) => string): string {
  return formatBounds(atLeast, atMost, format) ?? '?';
}
