import { expect, test } from 'vitest';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { createEvictionWatch } from '../../../src/sources/incidents/eviction-watch.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';

/** The loop of refresh-worker.ts, once a minute. The pod is evicted just before minute 2. */
async function counted(failingMinute?: number): Promise<string[]> {
  const pod = podOf({ name: 'api', uid: 'api', usageBytes: 600, requestBytes: 100 });
  const snapshotAt = (minute: number) => snapshotOf([nodeOf({ pods: minute < 2 ? [pod] : [] })]);
  const labels = { namespace: 'default', pod: 'api', uid: 'api', reason: 'Evicted' };
  let minute = 0;
  const client: PrometheusClient = {
    async instant({ id }) {
      if (minute === failingMinute)
        throw new PrometheusError({ kind: 'timeout', message: 'timed out' }, { id, url: 'mock' });
      return { rows: minute < 2 ? [] : [{ labels, value: 1 }], notices: [] };
    },
    range: async () => ({ rows: [], notices: [] }),
  };
  const watch = createEvictionWatch({ client, scope: plainScope });
  const ranks: string[] = [];
  for (minute = 1; minute < 10; minute++)
    ranks.push(...(await watch(snapshotAt(minute - 1), minute * 60_000)));
  return ranks;
}

test('an eviction is counted although one query failed', async () => {
  expect({ control: await counted(), afterOneFailure: await counted(2) }).toEqual({
    control: ['unknown'],
    afterOneFailure: ['unknown'],
  });
});
