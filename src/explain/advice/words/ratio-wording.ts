/** A ratio of usage to request, as every view for people writes it. */
import { percentText } from '../../../base/foundation/percent-text.ts';
import { count } from '../../../base/foundation/words.ts';
import type { UnlistedCounts } from '../../../rank/ranking/first-rows.ts';
import { wholeRatio } from './peak-name.ts';

/** Returns the hours of data behind a pod's peak, or undefined if they are unknown or cover most of the window. */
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

/** How many workloads a table leaves out for each reason, and how many static pods. */
export interface Unlisted extends UnlistedCounts {
  readonly neverEvicted: number;
  readonly staticPods: number;
}

/** Says what a table leaves out, or returns false if it leaves out nothing. */
export function unlistedText(unlisted: Unlisted): string | false {
  const { smaller, withoutRequest, within, neverEvicted, over = 0, staticPods } = unlisted;
  const others = unlisted.others - over;
  const groups: readonly (readonly [number, kind: string, adjective?: string])[] = [
    [neverEvicted, `that ${neverEvicted === 1 ? 'is' : 'are'} never evicted`],
    [smaller, 'without a request', 'smaller '],
    [withoutRequest, 'without a request'],
    [within, `within ${within === 1 ? 'its' : 'their'} request`],
    [over, `that exceeded ${over === 1 ? 'its' : 'their'} request`],
    [others, `that may be over ${others === 1 ? 'its' : 'their'} request`],
  ];
  const parts = groups
    .filter(([number]) => number > 0)
    .map(([number, kind, adjective = ''], i) =>
      i === 0 || adjective ? `${count(number, `${adjective}workload`)} ${kind}` : `${number} ${kind}`,
    )
    .concat(staticPods > 0 ? count(staticPods, 'static pod') : []);
  const last = parts.pop();
  return last !== undefined && `Not listed: ${parts.length > 0 ? `${parts.join(', ')}, and ` : ''}${last}.`;
}

interface WorkloadAmounts {
  readonly peakBytes: number | null | undefined;
  readonly requestBytes?: number | null | undefined;
  readonly higherPodRatio?: number | null | undefined;
}

/** A workload's peak against today's request, as the ratio alerts compare them, or the higher ratio of one of its pods. */
export function workloadRatio({ peakBytes, requestBytes, higherPodRatio }: WorkloadAmounts): RatioFacts {
  return {
    requestBytes,
    ratio:
      higherPodRatio ??
      (typeof peakBytes === 'number' && requestBytes ? peakBytes / requestBytes : undefined),
  };
}
