import { expect, it } from 'vitest';
import { retryAfterMs } from '../../../src/base/foundation/retry-after.ts';

it.each<unknown[]>([
  ['2', 2000],
  [' 0 ', 0],
  ['9'.repeat(400), 60_000],
  ['Tue, 14 Nov 2023 22:13:25 GMT', 5000],
  ['Tuesday, 14-Nov-23 22:13:25 GMT', 5000],
  ['Tue Nov 14 22:13:25 2023', 5000],
  ['Mon, 13 Nov 2023 22:13:25 GMT', 0],
  ['Wed, 15 Nov 2023 22:13:25 GMT', 60_000],
  ...['', '-1', '1.5', 'soon', 'Monday', undefined, null].map((header) => [header, undefined]),
])('reads Retry-After %j as %s ms', (header, expected) => {
  expect(retryAfterMs(header, { nowMs: 1_700_000_000_000, longestMs: 60_000 })).toBe(expected);
});
