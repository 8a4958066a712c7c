import { expect, test } from 'vitest';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { createEvictionWatch } from '../../../src/sources/incidents/eviction-watch.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';

test('counts each evicted pod once, as unknown if the history never shows its signal', async () => {
  const pods = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'].map((name, i) =>
    podOf({ name, uid: name, usageBytes: 600 - i, requestBytes: 100 }),
  );
  const snapshot = snapshotOf([nodeOf({ pods })]);
  let listed = ['old'];
  const client: PrometheusClient = {
    instant: () =>
      Promise.resolve({
        rows: listed.map((name) => ({
          labels: { namespace: 'default', pod: name, uid: name, reason: 'Evicted' },
          value: 1,
        })),
        notices: [],
      }),
    range: () => Promise.resolve({ rows: [], notices: [] }),
  };
  const watch = createEvictionWatch({ client, scope: plainScope });
  expect(await watch(snapshot, 0)).toEqual([]);
  listed = ['old', 'first', 'second', 'sixth'];
  expect(await watch(snapshot, 1)).toEqual([]);
  expect(await watch(snapshot, 180_001)).toEqual(['unknown', 'unknown', 'unknown']);
  expect(await watch(snapshot, 400_000)).toEqual([]);
});
