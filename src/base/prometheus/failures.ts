import { EvictrankError } from '../foundation/errors.ts';
import { dayMs, parseDurationMs } from '../foundation/time.ts';

/** Kinds of query failures, and what users can do. Callers check the kind, never the message. */
const remedies = {
  unreachable: 'check the Prometheus URL, DNS and network policies, and that the backend is running',
  timeout: 'raise --prometheus.timeout, and the limit of the backend',
  canceled: undefined,
  tls: 'check http or https in the URL, the CA file, the server name and the client certificate',
  unauthorized: 'check the bearer token, the password, the client certificate, the headers and the tenant',
  login_failed: 'check the settings of the login',
  proxy_failed:
    'check the URL of the proxy, --prometheus.proxy-credentials-file, and that the proxy allows this host',
  redirected: 'set the final URL: redirects are not followed, to protect credentials',
  not_found: 'set the URL to the part before /api/v1, with the path prefix if the backend has one',
  rate_limited: 'lower --prometheus.concurrency, or raise the limit of the backend',
  too_large: 'query a shorter time or fewer series, or raise the limit in the message',
  too_old: 'shorten --window.duration or --review.look-back to the retention of the backend',
  bad_query: 'check the label names and selectors in the settings',
  unavailable:
    'the backend is starting, overloaded or behind a failing proxy; if it limits concurrent queries, lower --prometheus.concurrency',
  backend_failed: 'check the log of the backend',
  partial:
    'check the log of the backend: part of its storage did not respond, and partial data would give wrong ranks',
  malformed: 'check that the URL is a Prometheus query API, not a login page or another service',
  invalid_value: 'find the exporter or rule that writes such values',
  unreadable_file: 'give the path of a readable file, not its content',
} as const;

const nothingListens = 'nothing listens';

export type FailureKind = keyof typeof remedies;

/** A limit on the times of a query, which the store named when it refused one. */
interface TimeLimit {
  readonly retentionMs?: number;
  readonly isOfLength?: boolean;
}

interface FailureDetails {
  /** Replaces the remedy of the kind. */
  readonly remedy?: string | undefined;
  /** From `Retry-After`. */
  readonly waitMs?: number | undefined;
  readonly limit?: TimeLimit | undefined;
}

/** A failure without the name of its query. Only used in this folder. */
export class QueryFailure extends Error {
  override readonly name = 'QueryFailure';
  readonly kind: FailureKind;
  readonly remedy: string | undefined;
  readonly waitMs: number | undefined;
  readonly limit: TimeLimit | undefined;

  /** @param message one clause without credentials, the query or the URL */
  constructor(kind: FailureKind, message: string, { remedy, waitMs, limit }: FailureDetails = {}) {
    super(message);
    this.kind = kind;
    this.remedy = remedy;
    this.waitMs = waitMs;
    this.limit = limit;
  }
}

/**
 * The only error of a query. It has no `cause`, because errors of the HTTP library contain the request with its
 * Authorization header.
 */
export class PrometheusError extends EvictrankError {
  override readonly name = 'PrometheusError';
  readonly kind: FailureKind;
  readonly queryId: string;
  readonly waitMs: number | undefined;
  readonly limit: TimeLimit | undefined;

  constructor(
    {
      kind,
      message,
      remedy = remedies[kind],
      waitMs,
      limit,
    }: Pick<QueryFailure, 'kind' | 'message'> & FailureDetails,
    query: { id: string; url: string },
  ) {
    // Every query fails alike at a closed port, so its name would only distract.
    const text =
      message === nothingListens
        ? `${message} at ${query.url}`
        : `query ${query.id} to ${query.url} failed: ${message}`;
    super(text, remedy === undefined ? {} : { remedy });
    this.kind = kind;
    this.queryId = query.id;
    this.waitMs = waitMs;
    this.limit = limit;
  }
}

/** Whether the same query may succeed a moment later. After a timeout, a retry would only add load. */
export function isRetryable(failure: QueryFailure): boolean {
  return failure.kind === 'unreachable' || isBusy(failure);
}

/** Whether the store may accept the query if it gets fewer at once. */
export function isBusy({ kind }: Pick<QueryFailure, 'kind'>): boolean {
  return kind === 'rate_limited' || kind === 'unavailable';
}

/** Whether a query about a shorter period can succeed. */
export function isTooLong(error: unknown): boolean {
  return error instanceof PrometheusError && error.limit?.isOfLength === true;
}

/** Whether a smaller query can succeed. */
export function isTooLarge(error: unknown): boolean {
  return error instanceof PrometheusError && error.kind === 'too_large';
}

export function isTimeout(error: unknown): boolean {
  return error instanceof PrometheusError && error.kind === 'timeout';
}

/** Whether the error is one that a stopped or hanging backend causes. */
export function isUnanswered({ kind }: PrometheusError): boolean {
  return kind === 'unreachable' || kind === 'unavailable' || kind === 'timeout';
}

/** Whether the caller canceled the query. */
export function isCanceled(error: unknown): error is PrometheusError {
  return error instanceof PrometheusError && error.kind === 'canceled';
}

/** Error messages of all backends. The first match wins. If there is none, the status decides. */
const failureTexts: readonly (readonly [RegExp, FailureKind])[] = [
  // VictoriaMetrics, with status 422, or 503 before 1.144.
  [/-denyQueriesOutsideRetention/, 'too_old'],
  // `promql/engine.go` and `web/api/v1/api.go` of Prometheus, which Thanos and Mimir embed.
  [/too many samples|exceeded maximum resolution of/, 'too_large'],
  [/query timed out|context deadline exceeded|timeout exceeded/, 'timeout'],
  // `pkg/store/bucket.go`, `limiter.go` and `proxy.go` of Thanos.
  [/exceeded (series|chunks|samples|bytes) limit|limit \d+ violated|code = ResourceExhausted/, 'too_large'],
  [/code = Unavailable|No StoreAPIs/, 'unavailable'],
  // Mimir's error codes are stable (`pkg/util/globalerror/user.go`).
  [/err-mimir-max-/, 'too_large'],
  [/err-mimir-tenant-max-request-rate/, 'rate_limited'],
  [/err-mimir-(store-consistency-check-failed|bucket-index-too-old|ingester-max-inflight)/, 'unavailable'],
  // Cortex has no codes (`pkg/util/limiter`, `pkg/util/validation`).
  [
    /query (hit|exceeded) the (max|aggregated)|query (time range|response size) exceeds (the )?limit/,
    'too_large',
  ],
  // VictoriaMetrics includes the name of the flag.
  [
    /-search\.max(SamplesPer|PointsPer|PointsSubqueryPer|UniqueTimeseries|Series|ResponseSeries|QueryLen|MemoryPer|\*)/,
    'too_large',
  ],
  [/not enough memory for processing|exceeds the limit on the number of/, 'too_large'],
  // Go's `net/http/server.go`, with status 400.
  [/HTTP request to an HTTPS server/i, 'tls'],
];

const kindOfStatus: Readonly<Record<number, FailureKind>> = {
  400: 'bad_query',
  401: 'unauthorized',
  403: 'unauthorized',
  404: 'not_found',
  405: 'not_found',
  407: 'unauthorized',
  413: 'too_large',
  414: 'too_large',
  431: 'too_large',
  422: 'bad_query',
  429: 'rate_limited',
  // Prometheus 3 returns it if it cancels a query itself, for example during shutdown.
  499: 'unavailable',
  502: 'unavailable',
  503: 'unavailable',
  // A proxy gave up on a slow query, which may succeed in parts.
  504: 'timeout',
};

/** @param text the backend's message, without credentials */
export function answerFailure(status: number, text: string, waitMs?: number): QueryFailure {
  const kind = failureTexts.find(([pattern]) => pattern.test(text))?.[1] ?? kindOfStatus[status];
  const said = text === '' ? 'without a message' : `"${text}"`;
  // `dropRejected` knows only some ways to say this.
  const isOfThanos = kind === 'bad_query' && /partial_response|max_source_resolution/.test(text);
  return new QueryFailure(kind ?? 'backend_failed', `the backend answered ${status} ${said}`, {
    remedy: isOfThanos ? "set --prometheus.dialect=prometheus, which omits Thanos' parameters" : undefined,
    waitMs,
    limit: timeLimitIn(text),
  });
}

function timeLimitIn(text: string): TimeLimit | undefined {
  // Mimir, Cortex and Thanos Query Frontend share these words.
  if (/query time range exceeds/.test(text)) return { isOfLength: true };
  // VictoriaMetrics prints a duration of Go, such as `336h0m0s`. Before 1.144, it repeats its flag, which may count months.
  const [, amount, unit = '', rest = ''] = /-retentionPeriod=([\d.]+)([a-z]?)(\w*)/.exec(text) ?? [];
  const unitMs = parseDurationMs(`1${unit}`) ?? 31 * dayMs;
  return amount ? { retentionMs: Number(amount) * unitMs + (parseDurationMs(rest) ?? 0) } : undefined;
}

const kindOfCode: readonly (readonly [RegExp, FailureKind])[] = [
  [
    /^(EPROTO|ERR_SSL_|ERR_TLS_|ERR_OSSL_|CERT_|UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_|INVALID_CA|INVALID_PURPOSE|HOSTNAME_MISMATCH)/,
    'tls',
  ],
  // zlib: the body doesn't match its Content-Encoding. HPE: the response is not HTTP.
  [/^(Z_|HPE_)/, 'malformed'],
  // System errors, such as ECONNRESET and ENOTFOUND, and a connection that broke during decompression.
  [/^(E[A-Z_]+$|ERR_STREAM_PREMATURE_CLOSE|ERR_SOCKET)/, 'unreachable'],
];

/** Classifies any error of a request: network, TLS, decompression or parsing. */
export function requestFailure(error: unknown): QueryFailure {
  if (error instanceof QueryFailure) return error;
  const text = error instanceof Error ? error.message : String(error);
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ECONNREFUSED') {
    const remedy = 'check the URL; to reach a Prometheus from outside its cluster, use kubectl port-forward';
    return new QueryFailure('unreachable', nothingListens, { remedy });
  }
  const kind = kindOfCode.find(([pattern]) => pattern.test(code))?.[1];
  // The message of a syntax error quotes the body.
  if (kind === undefined && (error instanceof SyntaxError || error instanceof TypeError)) {
    return new QueryFailure('malformed', 'the answer is cut off, or not from a query API');
  }
  return new QueryFailure(
    kind ?? 'backend_failed',
    code === '' || text.includes(code) ? text : `${text} (${code})`.trim(),
  );
}
