import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hourMs } from '../../../src/base/foundation/time.ts';
import type { HttpPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { createQueryLimiter, type Place, type Purpose } from '../../../src/base/prometheus/query-limiter.ts';
import type { PrometheusSettings } from '../../../src/base/prometheus/settings.ts';
import { clientFor, failureOf, QUERY } from './settings.ts';
import { ONE_SAMPLE, sendJson, startWireServer } from './wire-server.ts';

/** Lists the pods, if there are any. Then sends 40 queries that the store never answers, and counts those that get a place. */
async function countOpen(
  pods: number | undefined,
  send: (client: HttpPrometheusClient) => Promise<unknown>,
  prometheusConcurrency: PrometheusSettings['prometheusConcurrency'] = 'auto',
): Promise<number> {
  const result = Array(pods ?? 0).fill(ONE_SAMPLE.data.result[0]);
  const { url } = await startWireServer((response, { form }) => {
    if (form.get('query') === 'pods') sendJson(response, { status: 'success', data: { result } });
  });
  const limiter = createQueryLimiter({ prometheusConcurrency }, 'command');
  // A command opens its source several times, but lists its pods only once.
  if (pods) await clientFor(url, {}, { limiter }).instant({ ...QUERY, id: 'pods', query: 'pods' });
  let open = 0;
  function lane(purpose: Purpose) {
    const take = limiter.lane(purpose);
    return () => take().finally(() => open++);
  }
  const client = clientFor(url, { prometheusConcurrency }, { limiter: { ...limiter, lane } });
  for (let i = 0; i < 40; i++) send(client).catch(() => undefined);
  await nextTurn();
  return open;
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
  expect(await countOpen(5_000, send)).toBe(expected);
});

it.each([
  [1_000, 'up', 32],
  [1_000, 'max_over_time(up[1w])', 8],
  [1_001, 'up', 16],
  [5_001, 'up', 4],
  [undefined, 'up', 4],
])('with %s pods, sends %s up to %i times at once', async (pods, query, expected) => {
  expect(await countOpen(pods, instant(query))).toBe(expected);
});

it.each([2, 12])('sends %i queries at once if the user says so', async (limit) => {
  expect(await countOpen(10, range(24), limit)).toBe(limit);
});

/** The limiter of a service. `ask` adds a lane with 40 queries, and returns the list of the places that they get. */
function service(prometheusConcurrency: PrometheusSettings['prometheusConcurrency'] = 'auto') {
  const limiter = createQueryLimiter({ prometheusConcurrency }, 'service');
  return async function ask(purpose: Purpose): Promise<Place[]> {
    const [take, places] = [limiter.lane(purpose), [] as Place[]];
    for (let i = 0; i < 40; i++) void take().then((place) => places.push(place));
    await nextTurn();
    return places;
  };
}

it.each([
  ['auto', [4, 4, 0, 4, 0, 4]],
  [4, [1, 1, 0, 1, 0, 1]],
] as const)('with the limit %s, hanging queries leave room for the core', async (limit, expected) => {
  const ask = service(limit);
  const open: number[] = [];
  for (const purpose of ['extra', 'history', 'extra', 'peaks', 'request', 'core'] as const)
    open.push((await ask(purpose)).length);
  expect(open).toEqual(expected);
});

it('gives a free place to the core, although an extra has waited longer', async () => {
  const ask = service(1);
  const [extra, core] = [await ask('extra'), await ask('core')];
  extra[0]?.[Symbol.dispose]();
  await nextTurn();
  expect([extra.length, core.length]).toEqual([1, 1]);
});

it('lets the extras take turns', async () => {
  const ask = service(1);
  const [first, second] = [await ask('extra'), await ask('extra')];
  for (const index of [0, 1]) {
    first[index]?.[Symbol.dispose]();
    await nextTurn();
  }
  expect([first.length, second.length]).toEqual([2, 1]);
});

it('lowers the limit once for queries that are refused together, and raises it with time', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const places = await service(12)('core');
  async function endAll(): Promise<number> {
    for (const place of places.splice(0)) place[Symbol.dispose]();
    await nextTurn();
    return places.length;
  }
  expect(places.map((place) => place.refused())).toEqual(Array(12).fill(true));
  expect(await endAll()).toBe(4);
  vi.advanceTimersByTime(30_000);
  expect(await endAll()).toBe(7);
  vi.advanceTimersByTime(hourMs);
  expect(await endAll()).toBe(12);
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
  const client = clientFor(url, {}, { retryDelaysMs: [1] });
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
