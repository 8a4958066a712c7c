import { createServer } from 'node:net';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { answerFailure, type FailureKind } from '../../../src/base/prometheus/failures.ts';
import type { PrometheusSettings } from '../../../src/base/prometheus/settings.ts';
import { until } from '../../support/until.ts';
import { clientFor, failureOf, QUERY } from './settings.ts';
import { type Answerer, ONE_SAMPLE, sendJson, startWireServer } from './wire-server.ts';

/** Messages from the sources in src/base/prometheus/failures.ts, or recorded ones. */
test.each<[FailureKind, number, string]>([
  ['too_large', 422, 'query processing would load too many samples into memory in query execution'],
  ['too_large', 431, 'Request Header Fields Too Large'],
  ['too_large', 400, 'exceeded maximum resolution of 11,000 points per timeseries.'],
  ['timeout', 504, 'upstream request timeout'],
  ['timeout', 503, 'query timed out in expression evaluation'],
  ['bad_query', 400, 'invalid parameter "query": 1:3: parse error'],
  ['bad_query', 422, 'found duplicate series for the match group'],
  [
    'too_large',
    422,
    'the query exceeded the maximum number of chunks (limit: 2000000 chunks) (err-mimir-max-chunks-per-query). Consider reducing the time range.',
  ],
  ['too_large', 422, 'the total query time range exceeds the limit (err-mimir-max-total-query-length)'],
  ['too_large', 422, 'the query time range exceeds the limit (query length: 720h, limit: 168h)'],
  ['too_large', 422, 'expanding series: the query hit the max number of series limit (limit: 60 series)'],
  ['too_large', 422, 'expanding series: the query hit the aggregated chunks size limit (limit: 9000 bytes)'],
  ['too_large', 422, 'expanding series: the query hit the aggregated data size limit (limit: 9000 bytes)'],
  ['too_large', 422, 'the query response size exceeds limit (limit: 9000 bytes)'],
  ['rate_limited', 429, 'the request has been rejected (err-mimir-tenant-max-request-rate)'],
  ['unavailable', 500, 'failed to fetch some blocks (err-mimir-store-consistency-check-failed)'],
  ['unauthorized', 401, 'no org id'],
  [
    'too_large',
    422,
    'expanding series: proxy Series(): rpc error: code = ResourceExhausted desc = exceeded series limit: limit 100 violated (got 200)',
  ],
  [
    'unavailable',
    422,
    'expanding series: proxy Series(): fetch series for {prometheus_replica="a"} Addr: 127.0.0.1:29101 MinTime: 1796099717000 MaxTime: 9223372036854775807: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:29101: connect: connection refused"',
  ],
  ['unavailable', 422, 'expanding series: proxy Series(): No StoreAPIs available'],
  [
    'timeout',
    422,
    'expanding series: proxy Series(): rpc error: code = Aborted desc = receive series from Addr: 127.0.0.1:29101 MinTime: 1796099717000 MaxTime: 9223372036854775807: rpc error: code = DeadlineExceeded desc = context deadline exceeded',
  ],
  [
    'too_large',
    422,
    'the number of matching timeseries exceeds 300000; either narrow down the search or increase -search.max* command-line flag values',
  ],
  ['too_large', 422, 'cannot select more than -search.maxSamplesPerQuery=1000000000 samples'],
  ['timeout', 422, 'timeout exceeded while fetching data block #1 from storage: 30.000 seconds'],
  [
    'rate_limited',
    429,
    "couldn't start executing the request in 10.000 seconds, since -search.maxConcurrentRequests=8 concurrent requests are executed. Possible solutions: to increase -search.maxQueueDuration=10s; to increase -search.maxQueryDuration=30s",
  ],
  ['bad_query', 422, 'error when executing query="a b": unparsed data'],
  ['tls', 400, 'Client sent an HTTP request to an HTTPS server.'],
  ['not_found', 404, '404 page not found'],
  ['unavailable', 503, 'Service Unavailable'],
  ['backend_failed', 500, ''],
])('a failure is %s if the answer is %d "%s"', (kind, status, text) => {
  expect(answerFailure(status, text).kind).toBe(kind);
});

test.each([
  ['-retentionPeriod=336h0m0s, -futureRetention=48h0m0s', 14 * 24],
  ['-retentionPeriod=36h30m0s, -futureRetention=48h0m0s', 36.5],
  ['-retentionPeriod=1.5d', 36],
  ['-retentionPeriod=2w', 14 * 24],
  ['-retentionPeriod=2', 62 * 24],
  ['-retentionPeriod=2M', 62 * 24],
])("reads VictoriaMetrics' %s as %d hours", (flags, hours) => {
  const text = `the given time range is outside the allowed ${flags} according to -denyQueriesOutsideRetention`;
  expect(answerFailure(422, text).limit).toEqual({ retentionMs: hours * 3_600_000 });
});

test("names the dialect if a gateway refuses Thanos' parameters in unknown words", () => {
  expect(answerFailure(400, 'partial_response is not allowed').remedy).toContain(
    '--prometheus.dialect=prometheus',
  );
});

const plain =
  (status: number, text: string, headers: Record<string, string> = {}): Answerer =>
  (response) =>
    void response.writeHead(status, headers).end(text);
const page = '<!DOCTYPE html><html><body>Sign in</body></html>';
const oneSample = JSON.stringify(ONE_SAMPLE);
const withWarning =
  (warning: string): Answerer =>
  (response) =>
    sendJson(response, { ...ONE_SAMPLE, warnings: [warning] });

interface Case {
  readonly name: string;
  readonly answer: Answerer;
  readonly kind: FailureKind;
  readonly message: RegExp;
  readonly changes?: Partial<PrometheusSettings>;
}

test.each<Case>([
  {
    name: 'a response that stops without an end is a timeout',
    answer: (response) => void response.write(oneSample.slice(0, 20)),
    kind: 'timeout',
    message: /no complete answer within 500 ms$/,
    changes: { prometheusTimeoutMs: 500 },
  },
  {
    name: 'a gzip bomb is too large, and its connection is closed',
    answer: (response) => {
      response.writeHead(200, { 'content-encoding': 'gzip' }).write(gzipSync(Buffer.alloc(50_000_000)));
    },
    kind: 'too_large',
    message: /larger than 1000000 bytes/,
    changes: { prometheusMaxBodyBytes: 1_000_000 },
  },
  {
    name: 'an HTML page with status 200 is malformed',
    answer: plain(200, page),
    kind: 'malformed',
    message: /cut off, or not/,
  },
  {
    name: 'incomplete JSON is malformed',
    answer: plain(200, oneSample.slice(0, -10)),
    kind: 'malformed',
    message: /cut off, or not/,
  },
  {
    name: 'a body with a wrong Content-Encoding is malformed',
    answer: plain(200, oneSample, { 'content-encoding': 'gzip' }),
    kind: 'malformed',
    message: /Z_DATA_ERROR/,
  },
  {
    name: 'an incomplete response is unreachable',
    answer: (response) => {
      response.writeHead(200, { 'content-length': oneSample.length });
      response.write(oneSample.slice(0, 30), () => response.destroy());
    },
    kind: 'unreachable',
    message: /aborted|ECONNRESET/,
  },
  {
    name: 'a connection reset is unreachable',
    answer: (response) => void response.socket?.resetAndDestroy(),
    kind: 'unreachable',
    message: /ECONNRESET/,
  },
  {
    name: 'an error with status 200 is an error',
    answer: (response) => sendJson(response, { status: 'error', error: 'boom' }),
    kind: 'backend_failed',
    message: /boom/,
  },
  {
    name: 'an error page is not shown',
    answer: plain(403, page),
    kind: 'unauthorized',
    message: /answered 403 without a message$/,
  },
  {
    name: 'an empty error answer keeps its status, even if it is marked as gzip',
    answer: plain(503, '', { 'content-encoding': 'gzip' }),
    kind: 'unavailable',
    message: /answered 503 without a message$/,
  },
  {
    name: 'the message of a gateway is shown',
    answer: (response) => sendJson(response, { message: 'no org id' }, 401),
    kind: 'unauthorized',
    message: /answered 401 "no org id"$/,
  },
  {
    name: 'a long error text is cut to one line',
    answer: plain(500, `first\n\tsecond ${'x'.repeat(2_000)}`),
    kind: 'backend_failed',
    message: /answered 500 "first second x{1,250}…x{250}"$/,
  },
  {
    name: 'a failed remote read of Prometheus is a partial response',
    answer: withWarning('remote_read: remote server http://x returned 500'),
    kind: 'partial',
    message: /partial: remote_read/,
  },
  {
    name: 'no matching store in Thanos is a partial response, not an empty one',
    answer: withWarning('No StoreAPIs matched for this query'),
    kind: 'partial',
    message: /No StoreAPIs/,
    changes: { prometheusDialect: 'thanos' },
  },
  {
    name: 'missing storage nodes of VictoriaMetrics are a partial response',
    answer: (response) => sendJson(response, { ...ONE_SAMPLE, isPartial: true }),
    kind: 'partial',
    message: /isPartial/,
    changes: { prometheusDialect: 'victoriametrics' },
  },
])('$name', async ({ answer, kind, message, changes }) => {
  const server = await startWireServer(answer);
  const error = await failureOf(clientFor(server.url, changes).instant(QUERY));
  expect(error.message).toMatch(message);
  expect(error.kind).toBe(kind);
  expect(error.message).toContain(`query pod_usage to ${server.url} failed: `);
  if (kind === 'too_large') await until(() => expect(server.openConnections()).toBe(0));
});

test.each(['prometheus', 'thanos', 'mimir'] as const)(
  'a warning about the query does not make a response of %s partial',
  async (prometheusDialect) => {
    const server = await startWireServer(withWarning('PromQL warning: x'));
    const { notices } = await clientFor(server.url, { prometheusDialect }).instant(QUERY);
    expect(notices).toEqual(['PromQL warning: x']);
  },
);

test('does not follow a redirect, reports its host, and closes the connection', async () => {
  const other = await startWireServer((response) => sendJson(response, ONE_SAMPLE));
  const server = await startWireServer(plain(307, page, { location: `${other.url}/login?state=secret` }));
  const error = await failureOf(clientFor(server.url).instant(QUERY));
  expect(error.kind).toBe('redirected');
  expect(error.message).toMatch(new RegExp(`answered 307 and redirects to ${other.url}$`));
  expect(other.requests).toHaveLength(0);
  await until(() => expect(server.openConnections()).toBe(0));
});

test.each(['127.0.0.1', 'localhost'])('a connection refused by %s is unreachable', async (host) => {
  const error = await failureOf(clientFor(`http://${host}:9`).instant(QUERY));
  expect(error.kind).toBe('unreachable');
  expect(error.message).toBe(`nothing listens at http://${host}:9`);
});

test('a response that is not HTTP is malformed', async () => {
  const server = createServer((socket) => void socket.end('SSH-2.0-OpenSSH_9.2\r\n'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as { port: number };
  const error = await failureOf(clientFor(`http://127.0.0.1:${port}`).instant(QUERY));
  expect(error.kind).toBe('malformed');
});
