/** How much a request adds to the peak. docs/comparison.md has the measurements behind the constants. */
import { mebibyte } from '../foundation/byte-units.ts';
import { roundUp } from './memory-amount.ts';

/** A share of the peak (0.15 = 15%), or `auto`, which gives small pods a larger share than large ones. */
export type Margin = number | 'auto';

/** Large workloads grow by a share of their size… */
const GROWTH_SHARE = 0.07;
/** …and workloads of any size have bursts, which a share of a small peak doesn't cover. */
const BURST_BYTES = 256 * mebibyte;
/** Keeps a small sidecar from requesting many times its peak. */
const LARGEST_SHARE = 0.5;

/** The margin as a share of this peak. */
export function marginShare(peakBytes: number, margin: Margin): number {
  return margin === 'auto' ? Math.min(LARGEST_SHARE, GROWTH_SHARE + BURST_BYTES / peakBytes) : margin;
}

export function withMargin(usageBytes: number, margin: Margin): number {
  // Whole bytes first, so that a rounding error doesn't add a MiB.
  return roundUp(Math.round(usageBytes * (1 + marginShare(usageBytes, margin))));
}
