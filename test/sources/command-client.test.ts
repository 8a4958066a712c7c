import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { loadConfig } from '../../src/base/config/options.ts';
import { hourMs } from '../../src/base/foundation/time.ts';
import type { HttpPrometheusClient } from '../../src/base/prometheus/http-client.ts';
import { commandClient } from '../../src/sources/command-client.ts';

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
