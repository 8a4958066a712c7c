import { expect, test } from 'vitest';
import { sizesOfRuns } from '../../../src/rank/ledger/run-sizes.ts';

test.each([
  ['a raise', [1, 1, 2], ['1,1,2']],
  ['a cut', [2, 2, 1], ['2,2,1']],
  ['sizes that alternate', [1, 9, 1, 9], ['1,1', '9,9']],
  ['a raise of one of two sizes', [1, 9, 1, 9, 2], ['1,1,2', '9,9']],
  ['one large run at the start', [9, 1, 1], ['1,1', '9']],
  ['an unknown request next to one size', [1, undefined, 1], ['1,,1']],
  ['an unknown request next to two sizes', [1, 9, 1, undefined], ['1,1', '9']],
])('finds the sizes of %s', (_, requests, expected) => {
  const all = requests.map((requestBytes, firstHour) => ({
    requestBytes,
    firstHour,
    peakBytes: requestBytes ?? 1,
  }));
  expect(sizesOfRuns(all).map(({ runs }) => runs.map(({ requestBytes }) => requestBytes).join())).toEqual(
    expected,
  );
});
