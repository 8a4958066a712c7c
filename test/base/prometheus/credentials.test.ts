import { rmSync, writeFileSync } from 'node:fs';
import { Writable } from 'node:stream';
import { inspect } from 'node:util';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import type { PrometheusSettings } from '../../../src/base/prometheus/settings.ts';
import { clientFor, failureOf, QUERY, temporaryFile } from './settings.ts';
import { type Answerer, ONE_SAMPLE, sendJson, startWireServer } from './wire-server.ts';

const ok: Answerer = (response) => sendJson(response, ONE_SAMPLE);

test('reads the bearer token for every request, so it can rotate', async () => {
  const file = temporaryFile('first\n');
  const server = await startWireServer((response, request, count) => {
    writeFileSync(file, 'second\n');
    if (count === 1) response.writeHead(503).end();
    else ok(response, request, count);
  });
  await clientFor(server.url, { prometheusBearerTokenFile: file }, { retryDelaysMs: [1] }).instant(QUERY);
  expect(server.requests.map((request) => request.headers.authorization)).toEqual([
    'Bearer first',
    'Bearer second',
  ]);
});

test('sends the user and the password from the file as basic auth, in UTF-8', async () => {
  const server = await startWireServer(ok);
  const settings = { prometheusUsername: 'sre', prometheusPasswordFile: temporaryFile('pä:ss wörd\n') };
  await clientFor(server.url, settings).instant(QUERY);
  const encoded = server.requests[0]?.headers.authorization?.replace('Basic ', '') ?? '';
  expect(Buffer.from(encoded, 'base64').toString('utf8')).toBe('sre:pä:ss wörd');
});

test('sends extra headers unchanged, including colons', async () => {
  const server = await startWireServer(ok);
  const prometheusHeaders = { 'X-Api-Key': 'id:key:with:colons', 'X-Range': 'a, b="c"' };
  await clientFor(server.url, { prometheusHeaders }).instant(QUERY);
  expect(server.requests[0]?.headers).toMatchObject({
    'x-api-key': 'id:key:with:colons',
    'x-range': 'a, b="c"',
  });
});

test.each([
  ['is missing', undefined, /the file of --prometheus.bearer-token-file cannot be read \(no such file\)$/],
  ['is empty', ' \n', /the file of --prometheus.bearer-token-file is empty$/],
])('a token file that %s fails the query, and nothing is sent', async (_name, content, message) => {
  const server = await startWireServer(ok);
  const file = temporaryFile(content ?? '');
  if (content === undefined) rmSync(file);
  const error = await failureOf(clientFor(server.url, { prometheusBearerTokenFile: file }).instant(QUERY));
  expect(error.message).toMatch(message);
  expect(error.kind).toBe('unreadable_file');
  expect(server.requests).toHaveLength(0);
});

const secret = 'Tr0ub4dor&3/+=;<>';
const sources: Readonly<Record<string, { changes: () => Partial<PrometheusSettings>; search?: string }>> = {
  'a bearer token': { changes: () => ({ prometheusBearerTokenFile: temporaryFile(secret) }) },
  'a password': {
    changes: () => ({ prometheusUsername: 'sre', prometheusPasswordFile: temporaryFile(secret) }),
  },
  'an extra header': { changes: () => ({ prometheusHeaders: { 'X-Api-Key': secret } }) },
  'a key in the URL': { changes: () => ({}), search: `?key=${encodeURIComponent(secret)}` },
};

/** Failures that repeat the request, as debugging proxies do. */
const echoes: Readonly<Record<string, Answerer>> = {
  'an error': (response, { headers, path }) =>
    sendJson(response, { status: 'error', error: JSON.stringify({ headers, path }) }, 400),
  'a text': (response, { headers, path }) =>
    void response.writeHead(503).end(`${path} ${Object.values(headers).join(' ')}`),
  'a warning': (response, { headers, path }) =>
    sendJson(response, { ...ONE_SAMPLE, warnings: [`remote_read: ${path} ${JSON.stringify(headers)}`] }),
  'a redirect': (response, { headers, path }) =>
    void response
      .writeHead(302, { location: `http://x/${encodeURIComponent(`${path} ${JSON.stringify(headers)}`)}` })
      .end(),
};

const pairs = Object.keys(sources).flatMap((source) => Object.keys(echoes).map((echo) => [source, echo]));

test.each(pairs)('no error or log line shows %s that is repeated in %s', async (source = '', echo = '') => {
  const server = await startWireServer(echoes[echo] ?? ok);
  const lines: string[] = [];
  const sink = new Writable({
    write(chunk: Buffer, _encoding, done) {
      lines.push(chunk.toString());
      done();
    },
  });
  const { changes, search = '' } = sources[source] ?? { changes: () => ({}) };
  const options = { logger: pino({ level: 'trace' }, sink), retryDelaysMs: [1] };
  const client = clientFor(`${server.url}${search}`, changes(), options);
  const error = await failureOf(client.instant(QUERY));
  const shown = [error.stack, inspect(error, { depth: null, showHidden: true }), ...lines].join('\n');
  const encoded = Buffer.from(`sre:${secret}`).toString('base64');
  for (const form of [secret, encodeURIComponent(secret), encoded]) expect(shown).not.toContain(form);
});
