/**
 * The memory used outside pods. No series has it, so it is the node's usage minus that of its pods. But these are sampled up to a
 * minute apart, and a pod can start, grow and end in between. Its memory would then be blamed on system services.
 */
import { mebibyte } from '../../../base/foundation/byte-units.ts';

export interface Difference {
  readonly atMs: number;
  /** The node's sample minus those of the pods. */
  readonly restBytes: number;
  /** By how much the usage of the pods changed around that time. */
  readonly changeBytes: number;
  /** True if a pod started or ended around that time, so that it may have used any amount. */
  readonly hasTurnover: boolean;
}

/** The usual scrape interval of kubelets, and the time for which they keep a measurement. */
export const sampleAgeMs = 45_000;

/** How far back or ahead another time can confirm an amount. */
const reachMs = 10 * 60_000;

/** Returns the measurement error that is tolerated for an amount. */
function toleranceOf(bytes: number): number {
  return Math.max(4 * mebibyte, 0.1 * bytes);
}

function isSteady({ restBytes, changeBytes }: Difference): boolean {
  return changeBytes <= toleranceOf(restBytes);
}

/** Two times that are seconds apart show the same samples, so one doesn't confirm the other. */
function hasSeveralSamples(differences: readonly Difference[]): boolean {
  return (differences.at(-1)?.atMs ?? 0) - (differences[0]?.atMs ?? 0) >= sampleAgeMs;
}

/**
 * Returns whether a difference really is memory outside pods. It is if the pods were calm, which means that their usage was
 * steady and none started or ended. It also is if it about equals the difference at the previous or next calm time, and
 * lasted in between.
 * @param all the differences of all times, oldest first.
 */
export function isOutsidePods(difference: Difference, all: readonly Difference[]): boolean {
  const { atMs, restBytes } = difference;
  const near = all.filter((other) => Math.abs(other.atMs - atMs) <= reachMs && isSteady(other));
  const calm = near.filter(({ hasTurnover }) => !hasTurnover);
  const agrees = (bytes: number | undefined): boolean =>
    bytes !== undefined && Math.abs(restBytes - bytes) <= toleranceOf(bytes);
  // If pods come and go all the time, compare with the lowest difference, because it includes the least memory of pods.
  if (calm.length === 0)
    return hasSeveralSamples(near) && agrees(Math.min(...near.map((other) => other.restBytes)));
  return [calm.findLast((other) => other.atMs <= atMs), calm.find((other) => other.atMs > atMs)].some(
    (other) => other !== undefined && agrees(other.restBytes) && !isFreedBetween(difference, other, all),
  );
}

/** If less was used outside pods between two times, their equal amounts have different causes. */
function isFreedBetween(one: Difference, other: Difference, all: readonly Difference[]): boolean {
  const [firstMs, lastMs] = [Math.min(one.atMs, other.atMs), Math.max(one.atMs, other.atMs)];
  const leastBytes = one.restBytes - toleranceOf(one.restBytes);
  return all.some(
    ({ atMs, restBytes, changeBytes }) =>
      atMs > firstMs && atMs < lastMs && restBytes + changeBytes < leastBytes,
  );
}
