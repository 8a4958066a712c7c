/** How much of the window has been read, and whether that is enough to know a peak. */

import { windowName } from '../../base/foundation/words.ts';
import type { Coverage } from '../ledger/pod-history.ts';

export interface WindowCoverage extends Pick<Coverage, 'unchecked' | 'dataSeconds'> {
  /** Share of the window's hours that have been read and have no gap in the store. */
  readonly windowCoverageRatio: number;
  /** Share of the hours that were read, but in which the store has a gap; undefined = none. */
  readonly windowGapRatio?: number | undefined;
  /**
   * Share of the hours for which the peaks of pods have been read. They are read before the data of workloads. If this field is
   * undefined, the coverage of the window applies.
   */
  readonly peakCoverageRatio?: number | undefined;
}

export function coverageOf({ coverageRatio, gapRatio, unchecked, dataSeconds }: Coverage): WindowCoverage {
  return {
    windowCoverageRatio: coverageRatio,
    ...(gapRatio ? { windowGapRatio: gapRatio } : {}),
    ...(unchecked && { unchecked }),
    ...(dataSeconds !== undefined && { dataSeconds }),
  };
}

/** The period that a text may name: the window, or the part of it that has data. */
export function periodSeconds(
  snapshot: Pick<Coverage, 'dataSeconds'> & { readonly windowSeconds: number },
): number {
  return snapshot.dataSeconds ?? snapshot.windowSeconds;
}

/** Names that period before a noun: `7-day`, `36-hour`. */
export function periodName(snapshot: Parameters<typeof periodSeconds>[0]): string {
  return windowName(periodSeconds(snapshot));
}

interface ServedCoverage extends WindowCoverage {
  readonly extras?:
    | readonly { readonly name: string; readonly ageSeconds?: number | null | undefined }[]
    | undefined;
}

/** Returns the coverage of the window. The extra `sizing` reports it, so it is unknown while that extra has no result. */
export function knownWindowCoverage({ windowCoverageRatio, extras }: ServedCoverage): number | undefined {
  const lacksSizes = extras?.some(
    ({ name, ageSeconds }) => name === 'sizing' && typeof ageSeconds !== 'number',
  );
  return lacksSizes ? undefined : windowCoverageRatio;
}

/** The share of the window that must be known. It is below 1, so that one hour missing in the backend doesn't hide every peak. */
export const enoughRatio = 0.9;

/**
 * The window is read newest first, in the minutes after a start. Until most of it is read, peaks are unknown, because the
 * highest usage may be in the rest.
 */
export function isHistoryKnown({ windowCoverageRatio, windowGapRatio = 0 }: WindowCoverage): boolean {
  return windowCoverageRatio + windowGapRatio >= enoughRatio;
}

/** Like `isHistoryKnown`, but for the peaks and ratios of pods, which are known before anything about workloads. */
export function arePeaksKnown(coverage: WindowCoverage): boolean {
  return peakCoverageOf(coverage) >= enoughRatio;
}

export function peakCoverageOf({
  peakCoverageRatio,
  windowCoverageRatio,
  windowGapRatio = 0,
}: WindowCoverage): number {
  return peakCoverageRatio ?? windowCoverageRatio + windowGapRatio;
}

/** `reading history, 30%` */
export function historyProgress(coverageRatio: number | undefined): string {
  if (coverageRatio === undefined) return 'reading history';
  return `reading history, ${Math.floor(100 * coverageRatio)}%`;
}
