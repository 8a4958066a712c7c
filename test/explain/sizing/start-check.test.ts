import { expect, test } from 'vitest';
import { sizeContainers } from '../../../src/explain/sizing/container-sizing.ts';
import { declaredHeaps } from '../../../src/explain/sizing/declared-heap.ts';
import { type StartEvidence, withSafeLimits } from '../../../src/explain/sizing/start-check.ts';
import { app, mi } from '../../plan/review/sample-review.ts';

const need = { neededBytes: mi(1000), margin: 0, observedHours: 1, changesLimits: true };
const lowered = sizeContainers(app(4000, 4000), new Map([['app', [mi(800)]]]), need);
const mark =
  (bytes: number, cache = 0) =>
  () => ({ bytes: mi(bytes), withoutCacheBytes: mi(bytes - cache) });

test.each<[string, Partial<StartEvidence>, boolean]>([
  ['a start in the window', { isStartSeen: true }, true],
  ['no start and no mark', {}, false],
  ['a mark that fits', { markOf: mark(900) }, true],
  ['a mark from before the window that cache may explain', { markOf: mark(3000, 2500) }, false],
  ['a start, and a mark that cache explains', { isStartSeen: true, markOf: mark(3000, 2500) }, true],
  ['a spike between scrapes', { isStartSeen: true, markOf: mark(3000) }, false],
  ['a heap that fits', { isStartSeen: true, heapsOf: () => declaredHeaps('-Xmx512m') }, true],
  ['a larger heap', { isStartSeen: true, heapsOf: () => declaredHeaps('-Xmx2g') }, false],
  [
    'a heap that is sized by the limit',
    { isStartSeen: true, heapsOf: () => declaredHeaps('-XX:MaxRAMPercentage=20') },
    false,
  ],
])('decides on a lower limit with %s', (_name, known, isLowered) => {
  const unknown = {
    isStartSeen: false,
    markOf: () => undefined,
    heapsOf: () => [],
    usualBytesOf: () => undefined,
  };
  const [sized] = withSafeLimits(lowered, { ...unknown, ...known });
  expect(sized?.recommendedLimitBytes).toBe(isLowered ? mi(1000) : undefined);
  expect(sized?.recommendedRequestBytes).toBe(mi(isLowered ? 1000 : 4000));
});
