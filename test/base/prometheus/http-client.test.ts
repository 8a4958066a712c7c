import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { until } from '../../support/until.ts';
import { clientFor, failureOf, QUERY } from './settings.ts';
import { type Answerer, ONE_SAMPLE, sendJson, startWireServer } from './wire-server.ts';

const ok: Answerer = (response) => sendJson(response, ONE_SAMPLE);

test('sends an instant query as a POST form, with the path prefix', async () => {
  const server = await startWireServer((response) => {
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(JSON.stringify(ONE_SAMPLE)));
  });
  const client = clientFor(`${server.url}/prefix/?extra=1`);
  expect(await client.instant({ ...QUERY, query: 'a{b="c&d=ü"}' })).toEqual({
    rows: [{ labels: { pod: 'a' }, value: 1 }],
    notices: [],
    clockAheadMs: 0,
  });
  const [request] = server.requests;
  expect(request).toMatchObject({
    method: 'POST',
    path: '/prefix/api/v1/query?extra=1',
    headers: {
      'content-type': expect.stringMatching(/^application\/x-www-form-urlencoded/),
      'user-agent': 'evictrank',
    },
  });
  expect(Object.fromEntries(request?.form ?? [])).toEqual({
    query: 'a{b="c&d=ü"}',
    time: '1700000000.123',
    timeout: '30000ms',
    stats: 'all',
    partial_response: 'false',
    max_source_resolution: '1s',
  });
});

test('sends a range query with start, end and step in seconds', async () => {
  const result = [{ metric: { pod: 'a' }, values: [[1.5, '2']] }];
  const data = { resultType: 'matrix', result, stats: { samples: { totalQueryableSamples: 7 } } };
  const server = await startWireServer((response) =>
    sendJson(response, { status: 'success', warnings: ['PromQL warning: w'], infos: ['i'], data }),
  );
  const query = { id: 'peaks', query: 'up', startMs: 1_500, endMs: 121_500, stepMs: 60_000 };
  expect(await clientFor(server.url).range(query)).toMatchObject({
    rows: [{ labels: { pod: 'a' }, timesMs: [1_500], values: [2] }],
    notices: ['PromQL warning: w', 'i'],
    samplesRead: 7,
  });
  expect(server.requests[0]?.path).toBe('/api/v1/query_range');
  const { start, end, step } = Object.fromEntries(server.requests[0]?.form ?? []);
  expect({ start, end, step }).toEqual({ start: '1.500', end: '121.500', step: '60.000' });
});

test.each([
  ['thanos', { dedup: 'true', partial_response: 'false', max_source_resolution: '1s' }],
  ['mimir', { stats: 'all' }],
  ['victoriametrics', { nocache: '1' }],
] as const)('%s is queried with its own parameters', async (prometheusDialect, own) => {
  const server = await startWireServer(ok);
  await clientFor(server.url, { prometheusDialect }).instant(QUERY);
  expect(Object.fromEntries(server.requests[0]?.form ?? [])).toMatchObject(own);
});

test('keeps connections open until close()', async () => {
  const server = await startWireServer(ok);
  const client = clientFor(server.url);
  for (let count = 0; count < 5; count += 1) await client.instant(QUERY);
  expect(server.openConnections()).toBe(1);
  client.close();
  await until(() => expect(server.openConnections()).toBe(0));
  expect((await failureOf(client.instant(QUERY))).kind).toBe('canceled');
  expect(server.requests).toHaveLength(5);
});

test('close() cancels a running query without a retry', async () => {
  const server = await startWireServer(() => undefined);
  const client = clientFor(server.url, {}, { retryDelaysMs: [1] });
  const query = failureOf(client.instant(QUERY));
  await until(() => expect(server.requests).toHaveLength(1));
  client.close();
  expect((await query).kind).toBe('canceled');
  await until(() => expect(server.openConnections()).toBe(0));
});

test('never exceeds the concurrency limit, and completes every query', async () => {
  let active = 0;
  let most = 0;
  const server = await startWireServer((response) => {
    active += 1;
    most = Math.max(most, active);
    setTimeout(() => {
      active -= 1;
      sendJson(response, ONE_SAMPLE);
    }, 15);
  });
  const client = clientFor(server.url, { prometheusConcurrency: 3 });
  const answers = await Promise.all(Array.from({ length: 20 }, () => client.instant(QUERY)));
  expect(answers).toHaveLength(20);
  expect(most).toBe(3);
});

test('a signal cancels running queries, also in the backend, and waiting ones are never sent', async () => {
  const server = await startWireServer(() => undefined);
  const controller = new AbortController();
  const client = clientFor(server.url, { prometheusConcurrency: 1 });
  const queries = [1, 2, 3].map(() => failureOf(client.instant({ ...QUERY, signal: controller.signal })));
  await until(() => expect(server.requests).toHaveLength(1));
  controller.abort();
  expect((await Promise.all(queries)).map(({ kind }) => kind)).toEqual(['canceled', 'canceled', 'canceled']);
  await until(() => expect(server.openConnections()).toBe(0));
  expect(server.requests).toHaveLength(1);
});

test('two hundred queries with one signal leave no timers or warnings, and one connection', async () => {
  const warnings: Error[] = [];
  const collect = (warning: Error): void => void warnings.push(warning);
  process.on('warning', collect);
  const server = await startWireServer((response, request, count) =>
    count % 2 === 0 ? ok(response, request, count) : void response.writeHead(400).end(),
  );
  const client = clientFor(server.url);
  const { signal } = new AbortController();
  const timers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  await failureOf(client.instant(QUERY));
  const before = timers();
  for (let count = 0; count < 200; count += 1)
    await client.instant({ ...QUERY, signal }).catch(() => undefined);
  process.off('warning', collect);
  expect(server.requests).toHaveLength(201);
  expect(timers()).toBeLessThanOrEqual(before);
  expect(server.openConnections()).toBe(1);
  expect(warnings).toEqual([]);
});

test('calls the observer for every query, including failed ones', async () => {
  const server = await startWireServer((response, request, count) =>
    count === 1 ? ok(response, request, count) : sendJson(response, { error: 'parse error' }, 400),
  );
  const events: unknown[] = [];
  const client = clientFor(server.url, {}, { observer: { queryDone: (event) => events.push(event) } });
  await client.instant(QUERY);
  await failureOf(client.instant(QUERY));
  const event = { id: 'pod_usage', durationSeconds: expect.any(Number), samplesRead: undefined };
  expect(events).toEqual([
    { ...event, outcome: 'ok' },
    { ...event, outcome: 'failed' },
  ]);
});

test('ignores a proxy in the environment', async () => {
  const proxy = await startWireServer(ok);
  vi.stubEnv('http_proxy', proxy.url);
  vi.stubEnv('no_proxy', '');
  const direct = await failureOf(clientFor('http://127.0.0.1:9').instant(QUERY));
  expect(direct.kind).toBe('unreachable');
  expect(proxy.requests).toHaveLength(0);
  vi.unstubAllEnvs();
});

const status =
  (code: number): Answerer =>
  (response) =>
    void response.writeHead(code).end();
const reset: Answerer = (response) => void response.socket?.resetAndDestroy();

/** Every server fails twice, then succeeds. */
test.each<[string, Answerer, number]>([
  ['503 is retried', status(503), 3],
  ['429 is retried', status(429), 3],
  ['a reset connection is retried', reset, 3],
  ['400 is not retried', status(400), 1],
  ['401 is not retried', status(401), 1],
  ['500 is not retried', status(500), 1],
  [
    'a timeout in the backend is not retried, although its status is 503',
    (response) => sendJson(response, { error: 'query timed out' }, 503),
    1,
  ],
])('%s', async (_name, failure, requests) => {
  const server = await startWireServer((response, request, count) =>
    (count <= 2 ? failure : ok)(response, request, count),
  );
  const query = clientFor(server.url, {}, { retryDelaysMs: [1, 1] }).instant(QUERY);
  if (requests === 3) expect((await query).rows).toHaveLength(1);
  else await failureOf(query);
  expect(server.requests).toHaveLength(requests);
});

test('a timeout during a retry also reports the first failure', async () => {
  const server = await startWireServer((response, request, count) => {
    if (count === 1) status(429)(response, request, count);
  });
  const client = clientFor(server.url, { prometheusTimeoutMs: 500 }, { retryDelaysMs: [1] });
  const error = await failureOf(client.instant(QUERY));
  expect(error.kind).toBe('timeout');
  expect(error.message).toMatch(/no complete answer within 500 ms, retried because .* 429/);
});
