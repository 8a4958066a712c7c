import { pipeline, type Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import axios, { type AxiosResponse } from 'axios';
import pLimit from 'p-limit';
import { type Logger, silentLogger } from '../foundation/logger.ts';
import { createAnswerReader, type RowReader, readSample, readSeries } from './answer-reader.ts';
import type { Answer, PrometheusClient, QueryObserver } from './client.ts';
import { clockAhead } from './clock-difference.ts';
import { createConnection, type PrometheusSettings } from './connection.ts';
import { answerFailure, isRetryable, PrometheusError, QueryFailure, requestFailure } from './failures.ts';

interface Dialect {
  readonly parameters: Readonly<Record<string, string>>;
  /** Warnings in a successful response that mean that some data is missing. */
  readonly partialWarning: RegExp;
}

/**
 * Prometheus reports errors of a secondary storage as warnings (`storage/fanout.go`, `storage/remote/read.go`). Other
 * warnings (`PromQL warning: …`) are about the query.
 */
const remoteReadFailed = /remote_read:/;

const dialects: Readonly<Record<PrometheusSettings['prometheusDialect'], Dialect>> = {
  prometheus: { parameters: { stats: 'all' }, partialWarning: remoteReadFailed },
  thanos: {
    parameters: {
      stats: 'all',
      // Otherwise, replicas of one Prometheus would count twice.
      dedup: 'true',
      partial_response: 'false',
      // Downsampled data has only one maximum per five minutes or hour. Peaks need raw samples.
      max_source_resolution: '0s',
    },
    // Some components return partial data anyway, and if no store matches, only a warning says so ("No StoreAPIs matched
    // for this query", `pkg/store/proxy.go`).
    partialWarning: /^(?!PromQL (warning|info): )/,
  },
  // Grafana Mimir and Cortex.
  mimir: { parameters: { stats: 'all' }, partialWarning: remoteReadFailed },
  // Unlike Prometheus, VictoriaMetrics keeps `__name__` in the result of functions such as `max_over_time`. Without
  // `nocache`, it rounds times to the step and omits the newest 30 s (`app/vmselect/prometheus/prometheus.go`).
  victoriametrics: { parameters: { nocache: '1' }, partialWarning: remoteReadFailed },
};

interface Call<Row> {
  readonly id: string;
  readonly path: 'query' | 'query_range';
  readonly parameters: Readonly<Record<string, string>>;
  readonly readRow: RowReader<Row>;
  readonly signal: AbortSignal | undefined;
}

export interface ClientOptions {
  readonly observer?: QueryObserver;
  readonly logger?: Logger;
  /** A Unix socket to connect to instead of the host in the URL. */
  readonly socketPath?: string | undefined;
  /** Names the backend in errors, instead of its URL. */
  readonly shownAs?: string | undefined;
  /** Delay before each retry. */
  readonly retryDelaysMs?: readonly number[];
}

/** Keeps connections open until `close()`. Running queries then fail as `canceled`. */
export interface HttpPrometheusClient extends PrometheusClient {
  close(): void;
}

/** Longer error bodies are web pages, not messages. */
const longestErrorBody = 64 * 1024;
const longestErrorText = 500;

const http = axios.create({
  adapter: 'http',
  responseType: 'stream',
  // Unpacked below, in larger chunks: with 16 KiB each, unpacking takes twice as long.
  decompress: false,
  // A redirect could send the credentials to another host.
  maxRedirects: 0,
  validateStatus: () => true,
  // Like `http_config` in Prometheus: a proxy for the internet must not get credentials of internal services.
  proxy: false,
});
const ownHeaders = { Accept: 'application/json', 'Accept-Encoding': 'gzip', 'User-Agent': 'evictrank' };

export function createPrometheusClient(
  settings: PrometheusSettings,
  { observer, logger = silentLogger, socketPath, shownAs, retryDelaysMs = [250, 500] }: ClientOptions = {},
): HttpPrometheusClient {
  const { prometheusTimeoutMs: timeoutMs, prometheusMaxBodyBytes: longestBody } = settings;
  const base = new URL(settings.prometheusUrl);
  const prefix = `${base.origin}${base.pathname.replace(/\/+$/, '')}`;
  const dialect = dialects[settings.prometheusDialect];
  const connection = createConnection(settings);
  const limit = pLimit(settings.prometheusConcurrency);
  const underWay = new Set<AbortController>();
  let isClosed = false;
  if (settings.prometheusInsecureSkipVerify) {
    logger.warn({ url: prefix }, 'the certificate of the backend is not verified');
  }

  async function request<Row>(call: Call<Row>, signal: AbortSignal): Promise<Answer<Row>> {
    const { headers, ...agents } = await connection.requestParts();
    const clear = redaction([...Object.values(headers), ...base.searchParams.values()]);
    const sentMs = Date.now();
    const url = `${prefix}/api/v1/${call.path}${base.search}`;
    // The backend also cancels the query if the connection closes.
    const form = new URLSearchParams({
      ...call.parameters,
      timeout: `${timeoutMs}ms`,
      ...dialect.parameters,
    });
    const response: AxiosResponse<Readable> = await http.request({
      ...(settings.prometheusHttpMethod === 'GET'
        ? { method: 'GET', url: `${url}${base.search === '' ? '?' : '&'}${form}` }
        : { method: 'POST', url, data: form }),
      headers: { ...ownHeaders, ...headers },
      signal,
      socketPath: socketPath ?? null,
      ...agents,
    });
    const { status, headers: answered, data } = response;
    const clockAheadMs = clockAhead(answered.date, sentMs, Date.now());
    const body =
      answered['content-encoding'] === 'gzip'
        ? pipeline(data, createGunzip({ chunkSize: 1 << 16 }), () => undefined)
        : data;
    if (status >= 300 && status < 400) {
      data.destroy();
      // The rest of the URL may contain credentials.
      const { origin } = new URL(String(answered.location ?? ''), base);
      throw new QueryFailure('redirected', `the backend answered ${status} and redirects to ${origin}`);
    }
    if (status !== 200) throw answerFailure(status, clear(explanationIn(await readErrorBody(body))));
    const reader = createAnswerReader(call.readRow);
    await readBody(body, longestBody, reader.write);
    const { rows, envelope, lastDroppedAtMs } = reader.end();
    if (envelope.status === 'error') throw answerFailure(status, clear(envelope.error ?? ''));
    const warnings = envelope.warnings ?? [];
    const missing = envelope.isPartial
      ? 'some storage nodes did not answer ("isPartial": true)'
      : warnings.find((warning) => dialect.partialWarning.test(warning));
    if (missing !== undefined) throw new QueryFailure('partial', `the answer is partial: ${clear(missing)}`);
    return {
      rows,
      clockAheadMs,
      lastDroppedAtMs,
      notices: [...warnings, ...(envelope.infos ?? [])].map(clear),
      samplesRead: envelope.data.stats?.samples?.totalQueryableSamples,
    };
  }

  async function requestUntilDone<Row>(call: Call<Row>, signal: AbortSignal): Promise<Answer<Row>> {
    let before = '';
    for (let attempt = 0; ; attempt++) {
      try {
        return await request(call, signal);
      } catch (error) {
        // If a retry times out, the error also includes the first failure.
        const failure = signal.aborted ? endedBy(signal, before) : requestFailure(error);
        const delayMs = retryDelaysMs[attempt];
        if (delayMs === undefined || !isRetryable(failure)) throw failure;
        logger.warn({ query: call.id, kind: failure.kind, delayMs }, `retried: ${failure.message}`);
        before = `, retried because ${failure.message}`;
        // If it is aborted during the delay, the next attempt throws.
        await delay(delayMs, undefined, { signal }).catch(() => undefined);
      }
    }
  }

  function endedBy(signal: AbortSignal, before: string): QueryFailure {
    return signal.reason === 'timeout'
      ? new QueryFailure('timeout', `no complete answer within ${timeoutMs} ms${before}`)
      : new QueryFailure('canceled', 'it was canceled');
  }

  async function ask<Row>(call: Call<Row>): Promise<Answer<Row>> {
    // Not `AbortSignal.any`: Node 20 leaks memory for each signal derived from a long-lived one.
    const abort = new AbortController();
    const cancel = (): void => abort.abort('canceled');
    const timer = setTimeout(() => abort.abort('timeout'), timeoutMs);
    if (isClosed || call.signal?.aborted === true) cancel();
    call.signal?.addEventListener('abort', cancel);
    underWay.add(abort);
    const startedMs = performance.now();
    const report = (outcome: 'ok' | 'failed', samplesRead?: number): void => {
      const durationSeconds = (performance.now() - startedMs) / 1000;
      observer?.queryDone({ id: call.id, durationSeconds, outcome, samplesRead });
    };
    try {
      const answer = await requestUntilDone(call, abort.signal);
      report('ok', answer.samplesRead);
      return answer;
    } catch (error) {
      report('failed');
      throw new PrometheusError(requestFailure(error), { id: call.id, url: shownAs ?? prefix });
    } finally {
      clearTimeout(timer);
      call.signal?.removeEventListener('abort', cancel);
      underWay.delete(abort);
    }
  }

  return {
    instant({ id, query, timeMs, signal }) {
      const parameters = { query, time: seconds(timeMs) };
      return limit(() => ask({ id, path: 'query', parameters, readRow: readSample, signal }));
    },
    range({ id, query, startMs, endMs, stepMs, signal }) {
      const times = { start: seconds(startMs), end: seconds(endMs), step: seconds(stepMs) };
      const parameters = { query, ...times };
      return limit(() => ask({ id, path: 'query_range', parameters, readRow: readSeries, signal }));
    },
    close() {
      isClosed = true;
      for (const abort of underWay) abort.abort('canceled');
      connection.close();
    },
  };
}

/** Seconds with three decimals, which every backend accepts. */
function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}

/** Reads up to `longest` characters after decompression, then closes the connection. */
async function readBody(body: Readable, longest: number, write: (text: string) => void): Promise<void> {
  let length = 0;
  // Leaving the loop early destroys the stream and its connection.
  for await (const text of body.setEncoding('utf8') as AsyncIterable<string>) {
    length += text.length;
    if (length > longest) throw new QueryFailure('too_large', `the answer is larger than ${longest} bytes`);
    write(text);
  }
}

/** Returns '' if the body is too long to be a message, or incomplete. */
async function readErrorBody(body: Readable): Promise<string> {
  let text = '';
  try {
    await readBody(body, longestErrorBody, (piece) => {
      text += piece;
    });
  } catch {
    return '';
  }
  return text;
}

/** The `error` of the API, the `message` of a gateway, or the plain text of a proxy. Empty for HTML pages. */
function explanationIn(body: string): string {
  try {
    const { error, message } = JSON.parse(body) as { error?: unknown; message?: unknown };
    return String(error ?? message ?? '');
  } catch {
    return body.trimStart().startsWith('<') ? '' : body;
  }
}

/** Prepares a backend's text for messages: one line, limited length, without credentials that a proxy may repeat. */
function redaction(sent: readonly string[]): (text: string) => string {
  const secrets = sent
    .map((value) => value.replace(/^(Bearer|Basic) /, ''))
    .flatMap((secret) => [secret, encodeURIComponent(secret)])
    // Replacing shorter ones would make texts unreadable.
    .filter((secret) => secret.length >= 4);
  return (text) => {
    const cleared = secrets.reduce((rest, secret) => rest.replaceAll(secret, '[redacted]'), text);
    const line = cleared.replace(/[\p{Cc}\s]+/gu, ' ').trim();
    return line.length > longestErrorText ? `${line.slice(0, longestErrorText)}…` : line;
  };
}
