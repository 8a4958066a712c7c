/**
 * How much a request adds to the peak. docs/evidence.md has the measurements behind the constants.
 *
 * Flat usage gets the steady margin. Usage that swings also gets the difference between the peak and the median hourly peak,
 * up to the widest margin.
 */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import type { Margin } from '../../rank/cluster/workloads/workload-figures.ts';
import { coversDay, type HourlyPeaks } from './hourly-peaks.ts';
import { roundUp } from './memory-amount.ts';

export type { Margin };

/** Even flat usage gets a margin: this share of its peak, plus a fixed amount. */
const STEADY_SHARE = 0.1;
const STEADY_BYTES = 16 * mebibyte;
/** The widest margin: large workloads grow by a share of their size… */
const GROWTH_SHARE = 0.07;
/** …and workloads of any size have bursts, which a share of a small peak doesn't cover. */
const BURST_BYTES = 256 * mebibyte;
/** Keeps a small sidecar from requesting many times its peak. */
const LARGEST_SHARE = 0.5;
/** Rounding adds at most this share of the margin. */
const STEP_SHARE = 0.25;
const LARGEST_STEP_BYTES = 1024 * mebibyte;

type Swing = Pick<HourlyPeaks, 'observedHours' | 'medianBytes' | 'runDays'>;

/** The hours of a job don't show its swing, because their number and peaks depend on whether its runs cross the full hour. */
function showsSwing(hourly: Swing): boolean {
  return hourly.runDays === undefined && coversDay(hourly);
}

/**
 * The margin as a share of this peak.
 * @param hourly the history behind the peak. If it doesn't show the swing, the margin is the widest.
 */
export function marginShare(peakBytes: number, margin: Margin, hourly?: Swing): number {
  if (margin !== 'auto') return margin;
  const widest = Math.min(LARGEST_SHARE, GROWTH_SHARE + BURST_BYTES / peakBytes);
  if (hourly === undefined || !showsSwing(hourly)) return widest;
  const swingBytes = Math.max(0, peakBytes - hourly.medianBytes);
  return Math.min(widest, STEADY_SHARE + (STEADY_BYTES + swingBytes) / peakBytes);
}

/**
 * Returns the usage plus its margin. With a fixed share, the result is rounded up to a whole MiB. With the automatic margin, it
 * is rounded up further by `roundAmount`.
 */
export function withMargin(usageBytes: number, margin: Margin, hourly?: Swing): number {
  const share = marginShare(usageBytes, margin, hourly);
  // Round to whole bytes first, so that a floating-point error doesn't add a MiB.
  const bytes = roundUp(Math.round(usageBytes * (1 + share)));
  return margin === 'auto' ? roundAmount(bytes, usageBytes * share) : bytes;
}

/** Rounds up as people write amounts: to a multiple of 1, 2, 4, … 1024 MiB, in a step that is small next to the margin. */
export function roundAmount(bytes: number, marginBytes: number): number {
  const mostBytes = Math.min(LARGEST_STEP_BYTES, marginBytes * STEP_SHARE);
  let stepBytes = mebibyte;
  while (stepBytes * 2 <= mostBytes) stepBytes *= 2;
  return Math.ceil(bytes / stepBytes) * stepBytes;
}
