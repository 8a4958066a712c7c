import { expect, test } from 'vitest';
import { hourMs } from '../../../src/base/foundation/time.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { type ChangedRequest, creatorKey } from '../../../src/rank/ledger/changed-requests.ts';
import { type KnownPods, readEarlierPods } from '../../../src/sources/nodes/earlier-pods.ts';
import { plainScope } from '../../support/plain-scope.ts';

function raiseOf(name: string): ChangedRequest {
  const creator = { cluster: undefined, namespace: 'shop', kind: 'CronJob', name };
  const key = creatorKey(creator, undefined);
  return {
    key,
    creator,
    successorKey: key,
    isBuiltIn: true,
    hours: { first: 1, last: 1 },
    todayBytes: 4,
    todayPods: 0,
    isRaise: true,
    lastCutHour: -Infinity,
  };
}

/** Reads a store that has one pod of each of the CronJobs `etl` and `backup`, and returns the queries. */
async function read(changes: ChangedRequest[], known: KnownPods, timeMs = hourMs): Promise<string[]> {
  const queries: string[] = [];
  const rows = ['etl-29000000', 'backup-29000000'].map((job) => ({
    labels: {
      namespace: 'shop',
      pod: `${job}-x2x4z`,
      node: 'n0',
      created_by_kind: 'Job',
      created_by_name: job,
    },
    timesMs: [hourMs],
    values: [1],
  }));
  function range({ query }: { query: string }) {
    queries.push(query);
    return Promise.resolve({ rows });
  }
  const client = { range } as unknown as PrometheusClient;
  const sampling = { requestsMs: 300_000, readTimesMs: new Map([[1, timeMs]]) };
  await readEarlierPods({ client, scope: plainScope, timeMs }, changes, sampling, known);
  return queries;
}

test("finds the pod of a CronJob's Job, and counts it once if its hour is read again", async () => {
  const etl = raiseOf('etl');
  const known: KnownPods = new Map();
  for (const timeMs of [hourMs, 2 * hourMs]) {
    expect(await read([etl], known, timeMs)).toHaveLength(1);
    expect(known.get(etl.key)?.spans).toMatchObject([{ requestBytes: 1, firstMs: hourMs, lastMs: hourMs }]);
  }
});

test('the query does not grow with the number of changed workloads', async () => {
  const many = Array.from({ length: 40 }, (_, i) => raiseOf(`report-${i}`));
  expect(await read(many, new Map())).toEqual(await read([raiseOf('etl')], new Map()));
});
