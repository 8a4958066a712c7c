import { expect, test } from 'vitest';
import { planProtection } from '../../../src/explain/advice/planner/protection.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const pods = [
  podOf({ name: 'report', usageBytes: undefined, isRunning: false }),
  podOf({ name: 'api', usageBytes: 100 }),
  podOf({ name: 'cache', usageBytes: 900, requestBytes: 1000, priority: 10, priorityClass: 'middle' }),
  podOf({ name: 'db', usageBytes: 100, priority: 100, priorityClass: 'high' }),
];

test.each([
  ['has a peak', { report: 150 }],
  ['has never run', {}],
])('protect promises nothing for a pod without stats that %s', (_, peaks) => {
  const snapshot = snapshotOf([nodeOf({ pods })], { peaks: { api: 100, cache: 900, db: 100, ...peaks } });
  expect(planProtection(snapshot, ({ name }) => name === 'report')).toMatchObject({
    evictedBefore: 1,
    evictedAfter: 1,
    changes: [],
    unprotected: [{ pod: 'report', reason: expect.stringContaining('no memory stats') }],
  });
  const both = planProtection(snapshot, ({ name }) => name === 'report' || name === 'api');
  expect(both).toMatchObject({ evictedBefore: 2, evictedAfter: 1, changes: [{ name: 'api' }] });
  expect(both.notes.join(' ')).not.toContain('none would be evicted');
});
