/** The sentence with a workload's peak and ratio. */

import { peakText } from '../../../base/foundation/peak.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { timeOverText } from '../../../explain/sizing/time-over.ts';

/** An unknown figure is null on the page, and undefined in the command. */
interface UsageFigures {
  readonly peakBytes?: number | null | undefined;
  readonly requestBytes?: number | null | undefined;
  readonly excessTimeRatio?: number | null | undefined;
  readonly timeOverRequestRatio?: number | null | undefined;
  readonly hadOtherRequests?: boolean | undefined;
  readonly lastRun?: string | null | undefined;
}

/** @param lastSeconds is the period of the peak. */
export function usageText(
  { peakBytes, requestBytes, excessTimeRatio, timeOverRequestRatio, hadOtherRequests, lastRun }: UsageFigures,
  lastSeconds: number,
): string {
  if (typeof peakBytes !== 'number')
    return lastRun ? `Its last run peaked at ${lastRun}.` : 'Its peak is unknown.';
  const peak = peakText({ bytes: peakBytes, lastSeconds });
  if (!requestBytes) return `It peaked at ${peak}.`;
  const over =
    peakBytes > requestBytes &&
    timeOverText({
      excessTimeRatio: excessTimeRatio ?? undefined,
      timeOverRequestRatio: timeOverRequestRatio ?? undefined,
    });
  const start = `It peaked at ${peak}, ${percentText(peakBytes / requestBytes)} of its request`;
  if (!over) return `${start}.`;
  return hadOtherRequests
    ? `${start}, and was over it ${over}, not counting the hours that an earlier request covered.`
    : `${start}, and was over it ${over}.`;
}
