import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { podNamesOf } from '../../../src/rank/cluster/names/pod-names.ts';
import { endExpression } from '../../../src/rank/inputs/workloads/name-ends.ts';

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

const part = fc.constantFrom('1', 'a', '', 'pod', '111111', 'xxxxx', '1a1a1a', 'worker', 'reload', 'x.1');
const workloadName = (role: string): string => (role === '' ? 'etl' : `etl:${role}`);

test('JavaScript finds the same pods as Prometheus', async () => {
  const parts = (maxLength: number) => fc.array(part, { maxLength });
  await fc.assert(
    fc.property(parts(2), parts(5), (role, rest) => {
      const { end = '' } = podNamesOf({ kind: 'Pipeline', name: workloadName(role.join('-')) }) ?? {};
      const text = rest.map((one) => `-${one}`).join('');
      expect(endExpression(end).test(text)).toBe(new RegExp(`^${end}$`).test(text));
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('no name of the longest length makes the search for its workload hang', async () => {
  await fc.assert(
    fc.property(part, fc.integer({ min: 0, max: 30 }), (one, times) => {
      const name = workloadName(`${one}-`.repeat(times).slice(0, 63));
      const pattern = endExpression(podNamesOf({ kind: 'Pipeline', name })?.end ?? '');
      const rest = `${`-${one}`.repeat(240).slice(0, 240)}-another`;
      // Only a script with a timeout can be stopped inside a regular expression.
      expect(runInNewContext('pattern.test(rest)', { pattern, rest }, { timeout: 5000 })).toBe(false);
    }),
    { seed: 1, numRuns: 200, endOnFailure: true },
  );
});
