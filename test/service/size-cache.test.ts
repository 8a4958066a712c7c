import { expect, it } from 'vitest';
import { createSizer } from '../../src/sources/refresher/size-cache.ts';

/** The minutes at which the sizes are computed, of five refreshes. */
async function computedAt(pods: number, { caughtUpFrom = 0, ownersUntil = Infinity } = {}) {
  const minutes: number[] = [];
  let minute = 0;
  const size = createSizer({
    hasCaughtUp: () => minute >= caughtUpFrom,
    read: async () => minutes.push(minute) as never,
  });
  for (; minute < 5; minute++) {
    const snapshot = { evaluatedAtMs: minute * 60_000, nodes: [{ pods: { length: pods } }] };
    await size({ snapshot } as never, minute <= ownersUntil);
  }
  return minutes;
}

it('sizes 60,000 pods at every refresh, and 150,000 at every third', async () => {
  expect(await computedAt(60_000)).toEqual([0, 1, 2, 3, 4]);
  expect(await computedAt(150_000)).toEqual([0, 3]);
});

it('sizes at once when the history has been read, or the owners are lost', async () => {
  expect(await computedAt(150_000, { caughtUpFrom: 1 })).toEqual([0, 1, 4]);
  expect(await computedAt(150_000, { ownersUntil: 1 })).toEqual([0, 2]);
});
