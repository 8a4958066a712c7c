/** A ratio of usage to request, as every view for people writes it. */
import { percentText } from '../../../base/foundation/percent-text.ts';
import { wholeRatio } from './peak-name.ts';

/** The hours behind a pod's peak. Undefined if they are most of the window, or unknown. */
export function shortHistoryHours(
  observedHours: number | undefined,
  windowSeconds: number,
): number | undefined {
  return observedHours && observedHours * 3600 < windowSeconds * wholeRatio ? observedHours : undefined;
}

/** `7 h`, `3 d`: the span of this many hours with data. The first and the last are partial, so they count as one. */
export function hoursText(hours: number): string {
  if (hours <= 2) return `<${hours} h`;
  return hours < 48 ? `${hours - 1} h` : `${Math.round(hours / 24)} d`;
}

export interface RatioFacts {
  readonly ratio: number | null | undefined;
  readonly requestBytes: number | null | undefined;
  /** From `shortHistoryHours`. */
  readonly hours?: number | null | undefined;
}

/** `218%`, `79% (7 h)` for a young pod, `no request`, or `?`. */
export function requestRatioText({ ratio, requestBytes, hours }: RatioFacts): string {
  if (requestBytes === 0) return 'no request';
  if (ratio === null || ratio === undefined) return '?';
  return hours ? `${percentText(ratio)} (${hoursText(hours)})` : percentText(ratio);
}

interface WorkloadAmounts {
  readonly peakBytes: number | null | undefined;
  readonly requestBytes?: number | null | undefined;
}

/** A workload's peak against today's request, as the ratio alerts compare them. */
export function workloadRatio({ peakBytes, requestBytes }: WorkloadAmounts): RatioFacts {
  return {
    requestBytes,
    ratio: typeof peakBytes === 'number' && requestBytes ? peakBytes / requestBytes : undefined,
  };
}
