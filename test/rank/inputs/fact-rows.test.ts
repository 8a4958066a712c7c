import { expect, test } from 'vitest';
import { apiHint, factRows } from '../../../src/rank/inputs/facts/rows.ts';

test.each([
  { cluster: undefined, flags: '--kubernetes.pod-specs' },
  { cluster: 'prod', flags: '--cluster and --kubernetes.pod-specs' },
])('the step to the Kubernetes API has $flags', ({ cluster, flags }) => {
  const rows = factRows([{ fact: 'limit_ranges', cluster, reason: 'Prometheus has no series' }]);
  expect(apiHint(rows)).toBe(`With ${flags}, a command reads LimitRanges from the cluster instead.`);
});
