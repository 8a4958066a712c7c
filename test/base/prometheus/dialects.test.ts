import { expect, test } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { createDialect } from '../../../src/base/prometheus/dialects.ts';
import { clientFor, failureOf, QUERY } from './settings.ts';
import { ONE_SAMPLE, sendJson, startWireServer } from './wire-server.ts';

test('sends all parameters in the URL with GET', async () => {
  const { url, requests } = await startWireServer((response) => sendJson(response, ONE_SAMPLE));
  await clientFor(`${url}?key=1`, { prometheusHttpMethod: 'GET' }).instant({ ...QUERY, query: 'a + b' });
  expect(requests).toMatchObject([
    {
      method: 'GET',
      body: '',
      path: '/api/v1/query?key=1&query=a%20%2B%20b&time=1700000000.123&timeout=30000ms&stats=all&partial_response=false&max_source_resolution=1s',
    },
  ]);
});

test('stops sending a parameter that the backend rejects', async () => {
  const { url, requests } = await startWireServer((response, { form }) => {
    if (!form.has('stats')) return sendJson(response, ONE_SAMPLE);
    sendJson(
      response,
      { error: { code: 400, message: 'Unknown name "stats": Cannot bind query parameter.' } },
      400,
    );
  });
  const client = clientFor(url);
  await Promise.all([client.instant(QUERY), client.instant(QUERY)]);
  await client.instant(QUERY);
  expect(requests).toHaveLength(5);
});

test.each([
  ['stats', 2],
  ['dedup', 1],
  ['max_source_resolution', 1],
])('gives up if the backend always complains about %s', async (name, count) => {
  const { url, requests } = await startWireServer((response) =>
    sendJson(response, { error: `unknown parameter "${name}"` }, 400),
  );
  expect((await failureOf(clientFor(url, { prometheusDialect: 'thanos' }).instant(QUERY))).kind).toBe(
    'bad_query',
  );
  expect(requests).toHaveLength(count);
});

test.each([
  'unknown query parameters: partial_response, max_source_resolution',
  'unexpected fields ["max_source_resolution" "partial_response"]',
])("omits Thanos' parameters for a gateway that answers %s", async (error) => {
  const { url } = await startWireServer((response, { form }) =>
    form.has('partial_response') ? sendJson(response, { error }, 400) : sendJson(response, ONE_SAMPLE),
  );
  expect((await clientFor(url).instant(QUERY)).rows).toHaveLength(1);
});

test.each([
  [{}, 5_000, ['0', '0']],
  [{ prometheusDialect: 'mimir' }, 5_001, ['0', undefined]],
  [{ prometheusDialect: 'thanos' }, 1, [undefined, undefined]],
  [{ prometheusHeaders: { 'sharding-control': '8' } }, 1, ['8', '8']],
] as const)('with %j and %i pods, sends Sharding-Control as %j', async (settings, pods, expected) => {
  const data = { result: Array(pods).fill(ONE_SAMPLE.data.result[0]) };
  const { url, requests } = await startWireServer((response) =>
    sendJson(response, { status: 'success', data }),
  );
  const client = clientFor(url, settings);
  await client.instant({ ...QUERY, id: 'pods' });
  await client.instant(QUERY);
  expect(requests.map(({ headers }) => headers['sharding-control'])).toEqual(expected);
});

const parametersFor = (url: string, dialect: string, query: Record<string, string>) =>
  createDialect(
    loadConfig({ flags: { 'prometheus.url': url, 'prometheus.dialect': dialect }, environment: {} }),
  ).complete(query);

test.each([
  ['auto', '5m'],
  ['thanos', '5m'],
  ['prometheus', null],
] as const)('with the dialect %s, asks for the resolution %s', async (prometheusDialect, resolution) => {
  const { url, requests } = await startWireServer((response) => sendJson(response, ONE_SAMPLE));
  await clientFor(url, { prometheusDialect }).instant({ ...QUERY, allowsDownsampled: true });
  expect(requests.map(({ form }) => form.get('max_source_resolution'))).toEqual([resolution]);
});

test.each([
  ['auto', 200, { store: [{ name: 'store:10901' }] }, 'Thanos'],
  ['auto', 200, { resultType: 'vector', result: [] }, 'Prometheus or a compatible store'],
  ['auto', 404, undefined, 'Prometheus or a compatible store'],
  ['mimir', 200, { store: [] }, 'Mimir or Cortex'],
] as const)(
  'with the dialect %s and the stores %i %j, names %s',
  async (prometheusDialect, status, data, name) => {
    const { url } = await startWireServer((response) =>
      sendJson(response, { status: 'success', data }, status),
    );
    expect(await clientFor(url, { prometheusDialect }).backendName()).toBe(name);
  },
);

test('has only documented parameters for Google', () => {
  const parameters = parametersFor('https://monitoring.googleapis.com/v1', 'auto', {
    query: 'up',
    time: '1',
  });
  expect(Object.keys(parameters)).toEqual(['query', 'time', 'timeout']);
});

test.each([
  [400, { error: { code: 'BadRequest', message: 'why' } }, '"why"'],
  [400, [{ error: { message: 'why' } }], '"why"'],
  [403, { Message: 'why' }, '"why"'],
  [200, { status: 'error', error: { message: 'why' } }, '"why"'],
  [500, { error: { code: 13 } }, 'without a message'],
])('reads the message of %i %j', async (status, body, said) => {
  const { url } = await startWireServer((response) => sendJson(response, body, status));
  expect((await failureOf(clientFor(url).instant(QUERY))).message).toContain(`answered ${status} ${said}`);
});

test('waits as long as Retry-After says', async () => {
  const timesMs: number[] = [];
  const { url } = await startWireServer((response) => {
    if (timesMs.push(performance.now()) === 1) response.writeHead(429, { 'retry-after': '1' }).end();
    else sendJson(response, ONE_SAMPLE);
  });
  await clientFor(url, {}, { retryDelaysMs: [1] }).instant(QUERY);
  expect(timesMs[1]).toBeGreaterThan(Number(timesMs[0]) + 950);
});

test.each([
  { 'retry-after': '120' },
  { 'retry-after': 'Tue, 14 Nov 2023 22:15:00 GMT', date: 'Tue, 14 Nov 2023 22:13:00 GMT' },
])('fails at once if %j is after the timeout', async (headers) => {
  const { url, requests } = await startWireServer((response) => response.writeHead(429, headers).end());
  const error = await failureOf(clientFor(url, {}, { retryDelaysMs: [1] }).instant(QUERY));
  expect(error).toMatchObject({ kind: 'rate_limited', message: expect.stringContaining('a retry in 120 s') });
  expect(requests).toHaveLength(1);
});

test('keeps backing off after a 429 without Retry-After', async () => {
  const timesMs: number[] = [];
  const { url } = await startWireServer((response) => {
    if (timesMs.push(performance.now()) <= 6) response.writeHead(429).end('too many outstanding requests');
    else sendJson(response, ONE_SAMPLE);
  });
  await clientFor(url, {}, { retryDelaysMs: [5, 10] }).instant(QUERY);
  expect(Number(timesMs[6]) - Number(timesMs[5])).toBeGreaterThan(150);
});

test.each([
  { status: 429, wantKind: 'rate_limited', wantRequests: 3 },
  { status: 503, wantKind: 'unavailable', wantRequests: 2 },
])(
  'reports a $status that never ends as such, not as a timeout',
  async ({ status, wantKind, wantRequests }) => {
    const { url, requests } = await startWireServer((response) => response.writeHead(status).end());
    const client = clientFor(url, { prometheusTimeoutMs: 2250 }, { retryDelaysMs: [250] });
    const { kind } = await failureOf(client.instant(QUERY));
    expect([kind, requests.length]).toEqual([wantKind, wantRequests]);
  },
);

test('does not back off again after a query has given up, until one succeeds', async () => {
  let refusals = Infinity;
  const { url, requests } = await startWireServer((response) => {
    if (refusals-- <= 0) sendJson(response, ONE_SAMPLE);
    // The second answer ends the first query.
    else response.writeHead(429, requests.length === 2 ? { 'retry-after': '3600' } : {}).end();
  });
  const client = clientFor(url, {}, { retryDelaysMs: [1] });
  for (const total of [2, 3, 4]) {
    expect((await failureOf(client.instant(QUERY))).kind).toBe('rate_limited');
    expect(requests).toHaveLength(total);
  }
  refusals = 0;
  await client.instant(QUERY);
  refusals = 3;
  await client.instant(QUERY);
  expect(requests).toHaveLength(9);
});

test('restores the case of known label values only', async () => {
  const given = [
    { pod: 'running', phase: 'running' },
    { owner_kind: 'REPLICASET' },
    { owner_kind: 'myKind' },
  ];
  const data = { result: given.map((metric) => ({ metric, value: [1, '1'] })) };
  const { url } = await startWireServer((response) => sendJson(response, { status: 'success', data }));
  const { rows } = await clientFor(url).instant({ ...QUERY, query: 'a or max by (owner_kind) (b)' });
  expect(rows.map(({ labels }) => labels)).toEqual([
    { pod: 'running', phase: 'Running' },
    { owner_kind: 'ReplicaSet' },
    { owner_kind: 'myKind' },
  ]);
});
