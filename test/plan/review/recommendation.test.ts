import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { MINIMUM_REQUEST_BYTES } from '../../../src/explain/sizing/memory-amount.ts';
import {
  type Abstention,
  type Confidence,
  recommendRequest,
  type SizingFacts,
} from '../../../src/explain/sizing/recommendation.ts';

const mi = (count: number): number => count * 1_048_576;
const hoursOf = (count: number, bytes = mi(100)): number[] => Array<number>(count).fill(bytes);

function factsOf(facts: Partial<SizingFacts> & { readonly hours?: readonly number[] } = {}): SizingFacts {
  const { hours = hoursOf(168), ...rest } = facts;
  return {
    isStatic: false,
    replicas: 4,
    seenReplicas: 4,
    hourly: summarizeHourlyPeaks(hours, mi(200)),
    margin: 0.15,
    requestBytes: mi(200),
    ...rest,
  };
}

const flat470 = { margin: 'auto', hours: hoursOf(168, mi(470)) } as const;

describe('a recommended request', () => {
  test.each<[string, Parameters<typeof factsOf>[0], number, string | undefined]>([
    ['is the peak with its margin', {}, mi(115), undefined],
    ['has twice the margin after an OOM kill', { oomKills: 1, requestBytes: mi(50) }, mi(130), undefined],
    ['is not lowered after an OOM kill', { oomKills: 1 }, mi(200), 'oom_kill'],
    ['is not raised by an OOM kill of the node', { oomKills: 1, requestBytes: mi(120) }, mi(120), undefined],
    [
      'is not raised by an OOM kill far below the limit',
      { oomKills: 1, requestBytes: mi(120), limitBytes: mi(1000) },
      mi(120),
      undefined,
    ],
    [
      'is raised by an OOM kill at the limit',
      { oomKills: 1, requestBytes: mi(120), limitBytes: mi(120) },
      mi(130),
      undefined,
    ],
    ['is rounded up to a whole MiB', { hours: hoursOf(24, mi(100) + 1) }, mi(116), undefined],
    ['adds half to a small peak', { margin: 'auto', hours: hoursOf(168, mi(30)) }, mi(46), undefined],
    ['adds 10% and 16Mi to a flat line', flat470, mi(536), undefined],
    ['adds the swing, too', { ...flat470, hours: [...hoursOf(167, mi(400)), mi(470)] }, mi(608), undefined],
    ['adds at most 7% and 256Mi', { margin: 'auto', hours: nightly(() => 1000) }, mi(1344), undefined],
    ['adds the most on the first day', { ...flat470, hours: hoursOf(23, mi(470)) }, mi(736), undefined],
    ['is not raised by rounding alone', { ...flat470, requestBytes: mi(535) }, mi(535), undefined],
    ['is not rounded above the limit', { ...flat470, limitBytes: mi(534) }, mi(534), undefined],
    [
      'is not rounded above the room on its nodes',
      { ...flat470, nodeRoomBytes: mi(533.5) },
      mi(533),
      undefined,
    ],
    [
      'adds gigabytes to a database',
      { margin: 'auto', hours: hoursOf(168, mi(60_000)) },
      mi(63 * 1024),
      undefined,
    ],
    [
      'doubles the automatic margin after an OOM kill',
      { margin: 'auto', hours: hoursOf(168, mi(1000)), oomKills: 1 },
      mi(1664),
      undefined,
    ],
    [
      'has the margin of the usual peak, not of a spike',
      { margin: 'auto', hours: [...hoursOf(167), mi(9000)], usualPeakBytes: mi(100), requestBytes: mi(50) },
      mi(128),
      'one_spike',
    ],
    [
      'has the whole margin, even if the request works',
      { margin: 'auto', requestBytes: mi(120) },
      mi(128),
      undefined,
    ],
    ['is raised to an explicit margin', { margin: 0.5, requestBytes: mi(120) }, mi(150), undefined],
    [
      'is raised if peaks vary',
      { margin: 'auto', requestBytes: mi(120), hours: [...hoursOf(167, mi(90)), mi(100)] },
      mi(136),
      undefined,
    ],
    ['has a minimum', { hours: hoursOf(24, mi(2)) }, mi(16), 'minimum'],
    ['covers init containers', { initNeedBytes: mi(300) }, mi(300), 'init_container'],
    ['ignores smaller init containers', { initNeedBytes: mi(50) }, mi(115), undefined],
    ['is made if one of four replicas has no data', { seenReplicas: 3 }, mi(115), undefined],
    ['is made for a workload that runs only at night', { hours: pausing() }, mi(115), undefined],
    ['is raised on the first day', { hours: hoursOf(10), requestBytes: mi(105) }, mi(115), undefined],
    ['covers an earlier peak', { lookBack: { days: 35, peakBytes: mi(140) } }, mi(161), 'earlier_peak'],
    [
      'is not raised by an earlier peak',
      { lookBack: { days: 35, peakBytes: mi(900) } },
      mi(200),
      'earlier_peak',
    ],
    ['ignores a lower earlier peak', { lookBack: { days: 35, peakBytes: mi(90) } }, mi(115), undefined],
    ['is made at once for a workload over its request', { hours: hoursOf(1, mi(300)) }, mi(345), undefined],
    ['is the limit of a leak until it is fixed', { isLeaking: true, limitBytes: mi(500) }, mi(500), 'limit'],
    ['is the limit if usage stays just below it', { limitBytes: mi(105) }, mi(105), 'limit'],
    [
      'is more than a limit that caused an OOM kill',
      { limitBytes: mi(105), oomKills: 1, requestBytes: mi(105) },
      mi(130),
      undefined,
    ],
    [
      'is not raised for one spike of one pod',
      { hours: [...hoursOf(167), mi(900)], usualPeakBytes: mi(100), requestBytes: mi(50) },
      mi(115),
      'one_spike',
    ],
    [
      'is not lowered below one spike either',
      { hours: [...hoursOf(167), mi(900)], usualPeakBytes: mi(100), requestBytes: mi(600) },
      mi(600),
      'one_spike',
    ],
  ])('%s', (_what, facts, bytes, setBy) => {
    expect(recommendRequest(factsOf(facts))).toMatchObject({ requestBytes: bytes, setBy });
  });

  test.each([
    { name: 'its request covers the spike', requestBytes: mi(4000), oomKills: 0, wantBytes: mi(1150) },
    { name: 'it was killed', requestBytes: mi(50), oomKills: 1, wantBytes: mi(1300) },
  ])('ignores the usual peak in an earlier snapshot if $name', ({ requestBytes, oomKills, wantBytes }) => {
    const facts = factsOf({
      hours: [...hoursOf(167), mi(1000)],
      usualPeakBytes: mi(100),
      requestBytes,
      oomKills,
    });
    expect(recommendRequest(facts)).toMatchObject({ requestBytes: wantBytes, setBy: undefined });
  });

  test.each<[string, Parameters<typeof factsOf>[0], Abstention]>([
    ['static pods', { isStatic: true }, 'static_pods'],
    ['a lower request on the first day', { hours: hoursOf(10) }, 'too_early'],
    [
      'a lower request before earlier weeks are read',
      { missingEvidence: 'look_back_unread' },
      'look_back_unread',
    ],
    ['a workload whose containers never started', { hours: hoursOf(168, mi(0.4)) }, 'no_data'],
    ['a workload without data', { hours: [Number.NaN] }, 'no_data'],
    ['a workload of five hours that is within its request', { hours: hoursOf(5) }, 'short_history'],
    ['a workload scaled on memory', { hasMemoryAutoscaler: true }, 'memory_autoscaler'],
    ['a leak without a limit', { isLeaking: true }, 'leak'],
  ])('is not made for %s', (_what, facts, abstention) => {
    expect(recommendRequest(factsOf(facts))).toMatchObject({ requestBytes: undefined, abstention });
  });

  test.each<[string, Parameters<typeof factsOf>[0], Confidence]>([
    ['high with every hour', {}, 'high'],
    ['high from six of seven days on', { hours: hoursOf(143) }, 'high'],
    ['high if every day has the same peak', { hours: nightly(() => 900) }, 'high'],
    ['high if a weekend is quiet', { hours: nightly((day) => (day < 2 ? 200 : 900)) }, 'high'],
    ['high if peaks differ by little', { hours: nightly((day) => 900 + day * 8) }, 'high'],
    ['medium if peaks rise', { hours: nightly((day) => 900 + day * 12) }, 'medium'],
    [
      'high if the margin is ample for that',
      { hours: nightly((day) => 900 + day * 12), margin: 'auto' },
      'high',
    ],
    ['medium if one day stands out', { hours: nightly((day) => (day === 2 ? 900 : 200)) }, 'medium'],
    ['low if one day is all that is known', { hours: nightly(() => 900).slice(-24) }, 'low'],
    ['medium below', { hours: hoursOf(142) }, 'medium'],
    ['medium from 40% on', { hours: hoursOf(68) }, 'medium'],
    ['low below', { hours: hoursOf(67) }, 'low'],
    ['lowered by replicas without data', { seenReplicas: 3 }, 'medium'],
    ['low if most replicas have no data', { seenReplicas: 1 }, 'low'],
    ['medium for a workload that was seen every night of a week', { hours: pausing() }, 'medium'],
  ])('has a confidence that is %s', (_what, facts, confidence) => {
    expect(recommendRequest(factsOf(facts)).confidence).toBe(confidence);
  });

  test('is never below the peak, nor below its floors, and grows with the peak', async () => {
    const bytes = fc.integer({ min: mi(1), max: 2 ** 40 });
    const margins = fc.oneof(fc.constant('auto' as const), fc.double({ min: 0, max: 2, noNaN: true }));
    await fc.assert(
      fc.property(bytes, bytes, margins, (a, b, margin) => {
        const request = (peak: number): number =>
          recommendRequest(factsOf({ hours: hoursOf(168, peak), margin })).requestBytes ?? Number.NaN;
        const [low, high] = [Math.min(a, b), Math.max(a, b)];
        expect(request(low)).toBeGreaterThanOrEqual(Math.max(low, MINIMUM_REQUEST_BYTES));
        expect(request(high)).toBeGreaterThanOrEqual(request(low));
      }),
    );
  });
});

describe('hourly peaks', () => {
  test('are summarized by nearest rank, without gaps', () => {
    const hours = [Number.NaN, ...Array.from({ length: 100 }, (_, i) => i + 1), Number.NaN, 200, Number.NaN];
    expect(summarizeHourlyPeaks(hours, 100)).toEqual({
      peakBytes: 200,
      medianBytes: 51,
      p95Bytes: 96,
      p99Bytes: 100,
      typicalPeakBytes: 55,
      observedHours: 101,
      spanHours: 102,
      timeOverRequestRatio: 1 / 101,
    });
  });
});

/** A week with one peak a day, in MiB. */
function nightly(peakOf: (day: number) => number): number[] {
  return Array.from({ length: 168 }, (_, i) => mi(i % 24 === 3 ? peakOf(Math.floor(i / 24)) : 100));
}

/** Eight hours of each day. */
function pausing(): number[] {
  return Array.from({ length: 168 }, (_, i) => (i % 24 < 8 ? mi(100) : Number.NaN));
}
