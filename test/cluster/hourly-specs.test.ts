import { expect, test } from 'vitest';
import { lackedContainers, sharedContainers, templateOf } from '../../src/cluster/hourly-specs.ts';
import { plainScope } from '../support/plain-scope.ts';

const keys = plainScope.labels.ksm;
const podWith = (names: string) =>
  names
    .split(' ')
    .map((container) => ({ labels: { container, spec_part: 'container' }, hours: [1, Number.NaN] }));

test.each([
  ['an added container', 'app', ['app model'], ['model']],
  ['no renamed container', 'main', ['app'], []],
  ['no container that only some current pods have', 'main', ['main', 'app'], []],
])('an earlier pod lacks %s, and nothing in an hour without data', (_what, earlier, current, lacked) => {
  const pods = current.map(podWith);
  const now = { today: sharedContainers(pods, keys), template: templateOf(pods.flat(), keys) };
  expect(lackedContainers(podWith(earlier), now, keys)).toEqual([lacked, []]);
});
