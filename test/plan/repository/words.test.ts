import { expect, test } from 'vitest';
import { resemblance } from '../../../src/plan/repository/files/words.ts';

test.each([
  ['stg', 'staging-eu', true],
  ['tgn', 'staging-eu', false],
  ['sgt', 'staging-eu', false],
  // A regular expression would try each way to place these letters.
  [`${'b'.repeat(30)}c`, 'b'.repeat(60), false],
])('the folder %s resembles the cluster %s: %s', (name, cluster, isSimilar) => {
  expect(resemblance(name, cluster) > 0).toBe(isSimilar);
});
