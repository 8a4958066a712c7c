import { expect, it } from 'vitest';
import { planProtection } from '../../src/explain/advice/planner/protection.ts';
import { snapshotOfManyPods } from '../../test/explain/advice/many-pods.ts';

it('plans the protection of 10,000 pods in less than 20 seconds of CPU time', () => {
  const snapshot = snapshotOfManyPods();
  const before = process.cpuUsage();
  planProtection(snapshot, ({ namespace }) => namespace === 'a');
  expect(process.cpuUsage(before).user / 1000).toBeLessThan(20_000);
});
