import { expect, test } from 'vitest';
import { distanceText, nearestOf } from '../../../src/base/kubelet/distance.ts';

const unknown = undefined;

test.each([
  ['the lowest of each bound', [900, 950], [400, unknown], '400'],
  ['no lower bound if a pod has only an upper one', [900, 950], [unknown, 100], '≤ 100'],
  ['0 if a pod is evicted now', [0, 0], [unknown, 100], '0'],
  ['no regard for a pod that is never evicted', [900, 950], [unknown, unknown], '900'],
])('the distance of several pods has %s', (_what, one, other, text) => {
  const distances = [one, other].map(([atLeast, atMost]) => ({ atLeast, atMost }));
  expect(distanceText(nearestOf(distances), String)).toBe(text);
});
