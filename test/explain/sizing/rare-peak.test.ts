import { expect, test } from 'vitest';
import { gi, mi } from '../../../demo/cluster/units.ts';
import { findRareEpisodes } from '../../../src/explain/sizing/rare-peak.ts';

const highUntilNow = (hours: number) =>
  Object.fromEntries(Array.from({ length: hours }, (_, i) => [168 - i, 4000]));

// Pods use 500Mi of their 512Mi, on nodes of 16Gi. `peaks` has the MiB of the other hours.
test.each([
  { name: 'one peak is rare', peaks: { 50: 4000 }, wantHours: [50] },
  { name: 'twelve hours later is the same episode', peaks: { 50: 4000, 62: 3000 }, wantHours: [50] },
  { name: 'thirteen hours later is another one', peaks: { 50: 4000, 63: 3000 } },
  { name: 'three times the other usage is rare', peaks: { 50: 3000, 99: 1000 }, wantHours: [50] },
  { name: 'less than three times is a need', peaks: { 50: 2999, 99: 1000 } },
  { name: '1 GiB above the request is rare', peaks: { 50: 1536 }, wantHours: [50] },
  { name: 'a smaller excess is a need', peaks: { 50: 1535 } },
  {
    name: 'it is rare in one of five pods',
    peaks: { 50: 1535 },
    podPeaks: [1535, 500, 500, 500, 500],
    wantHours: [50],
  },
  { name: 'it is a need in two of five pods', peaks: { 50: 1535 }, podPeaks: [1535, 1500, 500, 500, 500] },
  {
    name: 'a lone peak is rare from 1.5 times',
    peaks: { 50: 750 },
    podPeaks: [750, 500, 500, 500, 500],
    wantHours: [50],
  },
  { name: 'a lower lone peak is a need', peaks: { 50: 749 }, podPeaks: [749, 400, 400, 400, 400] },
  { name: 'one of four pods is not lone', peaks: { 50: 750 }, podPeaks: [750, 500, 500, 500] },
  {
    name: 'a lone peak is rare on two days',
    peaks: { 50: 900, 99: 900 },
    podPeaks: [900, 500, 500, 500, 500],
    wantHours: [50, 99],
  },
  { name: 'a peak that all replicas survived is a need', peaks: { 50: 4000 }, podPeaks: [4000, 3000] },
  { name: 'it is rare if one lacked it', peaks: { 50: 4000 }, podPeaks: [4000, 4000, 500], wantHours: [50] },
  {
    name: 'a raise for ordinary days keeps it rare',
    peaks: { 50: 1535 },
    earlierRequest: 256,
    wantHours: [50],
  },
  { name: 'a request for the peak settles it', peaks: { 50: 4000 }, earlierRequest: 256, request: 4608 },
  { name: 'two over half of a node are rare', peaks: { 50: 9000, 99: 8500 }, wantHours: [50, 99] },
  { name: 'two smaller ones are a need', peaks: { 50: 8000, 99: 8000 } },
  { name: 'three are a need', peaks: { 20: 9000, 50: 9000, 99: 9000 } },
  { name: 'three days of history are enough', peaks: { 50: 4000 }, length: 72, wantHours: [50] },
  { name: 'less history is not', peaks: { 50: 4000 }, length: 71 },
  { name: 'the last three hours are rare', peaks: highUntilNow(4), wantHours: [165] },
  { name: 'the last six hours are a new level', peaks: highUntilNow(7) },
])('$name', ({ peaks, length = 169, request = 512, earlierRequest = request, podPeaks = [], wantHours }) => {
  const hours = Object.assign(Array<number>(length).fill(500), peaks).map(mi);
  const requestRatios = hours.map((bytes) => bytes / mi(earlierRequest));
  const facts = {
    hours,
    requestRatios,
    requestBytes: mi(request),
    nodeBytes: gi(16),
    podPeaks: podPeaks.map(mi),
    countPodsAt: () => podPeaks.length,
  };
  expect(findRareEpisodes(facts)).toEqual(wantHours);
});
