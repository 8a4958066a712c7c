import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../src/base/config/options.ts';
import { hourMs } from '../../src/base/foundation/time.ts';
import { createPrometheusClient, type HttpPrometheusClient } from '../../src/base/prometheus/http-client.ts';
import { commandClient } from '../../src/sources/command-client.ts';
import { failureOf, QUERY } from '../base/prometheus/settings.ts';
import { ONE_SAMPLE, sendJson, startWireServer } from '../base/prometheus/wire-server.ts';

/** A store with this many pods. It answers only the list of pods, so that all other queries stay open. */
function storeWith(pods: number, flags: Record<string, string> = {}) {
  const config = loadConfig({ flags: { 'prometheus.url': 'http://localhost', ...flags }, environment: {} });
  let open = 0;
  function hang(): Promise<never> {
    open++;
    return new Promise(() => undefined);
  }
  const rows = Array.from({ length: pods }, () => ({ labels: {}, value: 1 }));
  const store: HttpPrometheusClient = {
    instant: async ({ id }) => (id === 'pods' ? { rows, notices: [] } : hang()),
    range: hang,
    backendName: hang,
    close: () => undefined,
  };
  return {
    store,
    config,
    listPods: () => commandClient(config, () => store).instant({ id: 'pods', query: 'up', timeMs: 0 }),
    /** Sends 40 queries through a new client, and counts those that reach the store. */
    async countOpen(send: (client: HttpPrometheusClient) => Promise<unknown>): Promise<number> {
      const client = commandClient(config, () => store);
      for (let i = 0; i < 40; i++) void send(client);
      await nextTurn();
      return open;
    },
  };
}

const instant = (query: string) => (client: HttpPrometheusClient) =>
  client.instant({ id: 'any', query, timeMs: 0 });
const range = (hours: number) => (client: HttpPrometheusClient) =>
  client.range({ id: 'any', query: 'up', startMs: 0, endMs: hours * hourMs, stepMs: hourMs });

it.each([
  ['the present', instant('up{pod=~".*[02468b-l]"}'), 16],
  ['the last hour', instant('max_over_time(up[1h])'), 16],
  ['steps of two hours', range(2), 16],
  ['the week', instant('max_over_time(up[5m]) or max_over_time(up[1w])'), 8],
  ['a subquery of a day', instant('max_over_time(up[23h59m:15m])'), 8],
  ['steps of a day', range(24), 8],
])('sends more queries about %s at once in a small cluster', async (_what, send, expected) => {
  const { listPods, countOpen } = storeWith(5_000);
  await listPods();
  expect(await countOpen(send)).toBe(expected);
});

it.each([
  [1_000, 'up', 32],
  [1_000, 'max_over_time(up[1w])', 8],
  [1_001, 'up', 16],
])('with %i pods, sends %s up to %i times at once', async (pods, query, expected) => {
  const { listPods, countOpen } = storeWith(pods);
  await listPods();
  expect(await countOpen(instant(query))).toBe(expected);
});

it('sends four at once while the size of the cluster is unknown', async () => {
  expect(await storeWith(10).countOpen(instant('up'))).toBe(4);
});

it('sends four at once in a large cluster', async () => {
  const { listPods, countOpen } = storeWith(5_001);
  await listPods();
  expect(await countOpen(instant('up'))).toBe(4);
});

it("leaves the user's limit to the client", () => {
  const { config, store } = storeWith(10, { 'prometheus.concurrency': '2' });
  const limits: unknown[] = [];
  commandClient(config, ({ prometheusConcurrency }) => {
    limits.push(prometheusConcurrency);
    return store;
  });
  expect(limits).toEqual([2]);
});

/** A store that takes 30 ms for a query, and refuses those beyond `most` at once, and the query `broken`. */
async function busyStore(most: number, status: number, headers = {}) {
  const seen = { open: 0, mostOpen: 0, refused: 0 };
  const { url } = await startWireServer((response, { form }) => {
    if (seen.open >= most || form.get('query') === 'broken') {
      seen.refused++;
      return void response.writeHead(status, headers).end();
    }
    seen.mostOpen = Math.max(seen.mostOpen, ++seen.open);
    setTimeout(() => {
      seen.open--;
      sendJson(response, ONE_SAMPLE);
    }, 30);
  });
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const client = commandClient(config, (settings) =>
    createPrometheusClient(settings, { retryDelaysMs: [1] }),
  );
  onTestFinished(client.close);
  await client.instant({ ...QUERY, id: 'pods' });
  const askMany = (length: number) => Promise.all(Array.from({ length }, () => client.instant(QUERY)));
  return { client, seen, askMany };
}

it.each([
  [5, 503, {}],
  [8, 429, {}],
  [8, 429, { 'retry-after': '120' }],
  [1, 503, {}],
])(
  'gets all answers from a store that allows %i queries, and refuses more with %i %j',
  async (most, status, headers) => {
    const { client, seen, askMany } = await busyStore(most, status, headers);
    expect(await askMany(40)).toHaveLength(40);
    expect(seen.refused).toBeLessThan(45);
    seen.refused = 0;
    await client.instant({ ...QUERY, id: 'pods' });
    await askMany(10);
    expect(seen.refused).toBe(0);
  },
);

it('waits as long as a busy store asks before it repeats a query', async () => {
  const { askMany } = await busyStore(4, 429, { 'retry-after': '1' });
  const startMs = performance.now();
  await askMany(32);
  expect(performance.now() - startMs).toBeGreaterThan(950);
});

it('reports a query that is always refused, and sends the others four at a time', async () => {
  const { client, seen, askMany } = await busyStore(Infinity, 503);
  const [error] = await Promise.all([failureOf(client.instant({ ...QUERY, query: 'broken' })), askMany(40)]);
  expect(error.remedy).toContain('--prometheus.concurrency');
  seen.mostOpen = 0;
  await askMany(20);
  expect(seen.mostOpen).toBe(4);
});
