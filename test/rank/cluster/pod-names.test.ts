import { expect, test } from 'vitest';
import { podNamesOf } from '../../../src/rank/cluster/names/pod-names.ts';

test.each([
  ['Deployment', 'search', 'search-7f6c5b8d94-x2k4p', true],
  ['Deployment', 'search', 'search-indexer-7f6c5b8d94-x2k4p', false],
  ['ReplicaSet', 'search-5d8b7c9f64', 'search-7f6c5b8d94-x2k4p', true],
  ['StatefulSet', 'db', 'db-12', true],
  ['CronJob', 'report', 'report-29871234-b7n4d', true],
  ['Pod', 'load-orders-k3x9f2qa', 'load-orders-a7c2m1zz', true],
  ['Pod', 'jupyter-analyst6', 'jupyter-analyst6', true],
  ['Pod', 'jupyter-analyst6', 'jupyter-analyst4', false],
])('the past of the %s %s has the pod %s: %s', (kind, name, pod, isOwn) => {
  const names = podNamesOf({ kind, name });
  expect(new RegExp(`^${names?.prefix}${names?.end}$`).test(pod)).toBe(isOwn);
});
