import { expect, test } from 'vitest';
import { endDangers } from '../../../src/explain/dangers/end-dangers.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

test('names the period in which it counts the kills of a workload', () => {
  const snapshot = { ...snapshotOf([]), evaluatedAtMs: Date.UTC(2026, 0, 1) };
  const recentEnds = [5, 59, 61].map((minutes): PodEnd => {
    const atMs = snapshot.evaluatedAtMs - minutes * 60_000;
    const pod = { cluster: undefined, namespace: 'shop', name: 'api', uid: undefined, node: 'n1' };
    return {
      ...pod,
      afterMs: atMs,
      beforeMs: atMs,
      isScraped: true,
      cause: 'oom_killed',
      evidence: 'status',
    };
  });
  expect(endDangers({ ...snapshot, recentEnds }).map(({ problem }) => problem)).toEqual([
    'OOM-killed 2 times in the last hour',
  ]);
});
