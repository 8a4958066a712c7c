import { setTimeout as delay } from 'node:timers/promises';
import pLimit from 'p-limit';
import { type Logger, silentLogger } from '../foundation/logger.ts';
import { hourMs } from '../foundation/time.ts';
import { type RowReader, readSample, readSampleSharing, readSeries } from './answer-reader.ts';
import { createAnswerSizes } from './answer-sizes.ts';
import { nameBackend } from './backend-name.ts';
import { unwanted } from './cancellation.ts';
import type { Answer, PrometheusClient, QueryObserver, Sample, Series } from './client.ts';
import { clockAhead } from './clock-difference.ts';
import type { Credential } from './connection.ts';
import { createConnection } from './connection.ts';
import { createDialect, mayFitInShards, notAboutQuery } from './dialects.ts';
import { PrometheusError, requestFailure } from './failures.ts';
import { restoreCase } from './label-case.ts';
import { deniedRemedy } from './logins/denied-remedy.ts';
import { createLogin, type Login } from './logins/login.ts';
import { createQueryLimiter, type Place, type Purpose, type QueryLimiter } from './query-limiter.ts';
import type { QueryParameters } from './query-request.ts';
import { queryRequest, urlPrefix } from './query-request.ts';
import { readResponse } from './response.ts';
import { withRetries } from './retries.ts';
import type { PrometheusSettings } from './settings.ts';
import { longestRangeMs, withinStoreLimits } from './store-limits.ts';
import type { HttpResponse } from './transport.ts';

interface Call<Row> {
  readonly id: string;
  readonly path: 'query' | 'query_range';
  readonly parameters: QueryParameters & { readonly query: string };
  readonly readRow: RowReader<Row>;
  readonly signal: AbortSignal | undefined;
  readonly isHistory: boolean;
  readonly allowsDownsampled: boolean | undefined;
  /** The time from the first step to the last. */
  readonly spanMs: number;
}

/** A long query reads more than this of each series. It keeps the store busy, so a client sends few of them at once. */
const shortMs = 3 * hourMs;
const longAtOnce = 8;
/** The id of the query whose answer shows the size of the cluster. */
const podList = 'pods';

export interface ClientOptions {
  readonly observer?: QueryObserver;
  readonly logger?: Logger;
  /** Shares the limit on concurrent queries with other clients. */
  readonly limiter?: QueryLimiter;
  /** A Unix socket to connect to instead of the host in the URL. */
  readonly socketPath?: string | undefined;
  /** Names the backend in errors, instead of its URL. */
  readonly shownAs?: string | undefined;
  /** The delay before each retry. After a 429, retries continue beyond this list with growing delays. */
  readonly retryDelaysMs?: readonly number[];
}

/** Keeps connections open until `close()`. Running queries then fail as `canceled`. */
export interface HttpPrometheusClient extends PrometheusClient {
  /** Returns the kind of the store, in words. */
  backendName(): Promise<string>;
  close(): void;
}

export function createPrometheusClient(
  settings: PrometheusSettings,
  options: ClientOptions = {},
): HttpPrometheusClient {
  const { limiter = createQueryLimiter(settings, 'command') } = options;
  return clientFactory(settings, { ...options, limiter })('core');
}

/**
 * Returns a function that creates the service's clients. Each has its own connections, but all share one login and one limiter.
 * Closing any of them cancels a login that is under way.
 */
export function clientFactory(
  settings: PrometheusSettings,
  options: ClientOptions = {},
): (purpose: Purpose) => HttpPrometheusClient {
  const { logger = silentLogger, limiter = createQueryLimiter(settings, 'service') } = options;
  if (settings.prometheusInsecureSkipVerify)
    logger.warn({ url: urlPrefix(settings) }, 'the certificate of the backend is not verified');
  const login = createLogin(settings, logger);
  return (purpose) => createClient(settings, { login, limiter, purpose }, options);
}

function createClient(
  settings: PrometheusSettings,
  { login, limiter, purpose }: { login: Login | undefined; limiter: QueryLimiter; purpose: Purpose },
  { observer, logger = silentLogger, socketPath, shownAs, retryDelaysMs = [250, 500] }: ClientOptions,
): HttpPrometheusClient {
  const { prometheusTimeoutMs: timeoutMs, prometheusMaxBodyBytes: longestBody } = settings;
  const prefix = urlPrefix(settings);
  const dialect = createDialect(settings);
  const connection = createConnection(settings, socketPath);
  const takePlace = limiter.lane(purpose);
  const ofLong = pLimit(longAtOnce);
  const underWay = new Set<AbortController>();
  const sizes = createAnswerSizes();
  let isClosed = false;
  let isThrottled = false;

  async function request<Row>(
    call: Call<Row>,
    signal: AbortSignal,
    credential?: Credential,
    isUnsharded = dialect.controlsSharding && !limiter.isLarge(),
  ): Promise<Answer<Row>> {
    const parameters = dialect.complete(call.parameters, call.allowsDownsampled);
    const query = queryRequest(settings, call.path, parameters, {
      isSmall: sizes.isSmall(call.id),
      isUnsharded,
    });
    const sentMs = Date.now();
    const { response, clear } = await connection.send(query, credential, signal);
    const clockAheadMs = clockAhead(response.headers.date, sentMs, Date.now());
    try {
      const partialWarning = call.isHistory ? notAboutQuery : dialect.partialWarning;
      const reading = { url: query.url, readRow: call.readRow, longestBody, partialWarning, clear };
      return { ...(await readResponse(response, reading)), clockAheadMs };
    } catch (error) {
      const failure = requestFailure(error);
      if (isUnsharded && mayFitInShards(failure)) return request(call, signal, credential, false);
      if (!dialect.dropRejected(parameters, failure)) throw error;
      return request(call, signal, credential, isUnsharded);
    }
  }

  function requestUntilDone<Row>(
    call: Call<Row>,
    signal: AbortSignal,
    queuesAgain: () => boolean,
  ): Promise<Answer<Row>> {
    const once = (credential?: Credential): Promise<Answer<Row>> => request(call, signal, credential);
    return withRetries(() => (login === undefined ? once() : login.use(once, signal)), {
      signal,
      timeoutMs,
      delaysMs: retryDelaysMs,
      queuesAgain,
      mayBackOff: () => !isThrottled,
      onRetry: ({ kind, message }, delayMs) =>
        logger.debug({ query: call.id, kind, delayMs }, `retried: ${message}`),
    });
  }

  /** Returns undefined if the store was busy, and the query has to wait for a place under the lower limit. */
  async function askIn<Row extends Sample | Series>(
    place: Place,
    call: Call<Row>,
  ): Promise<Answer<Row> | undefined> {
    // The reason of this signal becomes the kind of the failure, so the caller's own reason must not reach it.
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
    let isRepeated = false;
    try {
      const answer = await requestUntilDone(call, abort.signal, () => {
        isRepeated = place.refused();
        return isRepeated;
      });
      if (call.id === podList) limiter.notePods(answer.rows.length);
      isThrottled = false;
      restoreCase(answer.rows, call.parameters.query);
      sizes.note(call.id, answer.rows);
      report('ok', answer.samplesRead);
      return answer;
    } catch (error) {
      const { kind, message, remedy: generalRemedy, waitMs, limit } = requestFailure(error);
      if (isRepeated) {
        // After a pause beyond the timeout the query would fail, although the store may well accept fewer queries.
        if (waitMs !== undefined && waitMs < timeoutMs)
          await delay(waitMs, undefined, { signal: abort.signal }).catch(() => undefined);
        return undefined;
      }
      if (call.signal?.reason !== unwanted) report('failed');
      if (kind === 'rate_limited') isThrottled = true;
      const remedy = kind === 'unauthorized' ? deniedRemedy(settings, message) : generalRemedy;
      throw new PrometheusError(
        { kind, message, remedy, waitMs, limit },
        { id: call.id, url: shownAs ?? prefix },
      );
    } finally {
      clearTimeout(timer);
      call.signal?.removeEventListener('abort', cancel);
      underWay.delete(abort);
    }
  }

  function ask<Row extends Sample | Series>(call: Call<Row>): Promise<Answer<Row>> {
    async function untilAdmitted(): Promise<Answer<Row>> {
      for (;;) {
        using place = await takePlace();
        const answer = await askIn(place, call);
        if (answer !== undefined) return answer;
      }
    }
    const isLong = call.spanMs + longestRangeMs(call.parameters.query) > shortMs;
    return isLong && settings.prometheusConcurrency === 'auto' ? ofLong(untilAdmitted) : untilAdmitted();
  }

  function askStores(): Promise<HttpResponse> {
    const signal = AbortSignal.timeout(timeoutMs);
    const stores = queryRequest({ ...settings, prometheusHttpMethod: 'GET' }, 'stores', {});
    const once = async (credential?: Credential): Promise<HttpResponse> =>
      (await connection.send(stores, credential, signal)).response;
    return login === undefined ? once() : login.use(once, signal);
  }

  const queries: PrometheusClient = {
    instant({ id, query, timeMs, signal, names, isHistory = false, allowsDownsampled }) {
      const readRow = names === undefined ? readSample : readSampleSharing(names);
      const parameters = { query, time: seconds(timeMs) };
      return ask({ id, path: 'query', parameters, readRow, signal, isHistory, allowsDownsampled, spanMs: 0 });
    },
    range({ id, query, startMs, endMs, stepMs, signal, allowsDownsampled }) {
      const parameters = { query, start: seconds(startMs), end: seconds(endMs), step: seconds(stepMs) };
      const reading = { readRow: readSeries, isHistory: true, allowsDownsampled, spanMs: endMs - startMs };
      return ask({ id, path: 'query_range', parameters, signal, ...reading });
    },
  };
  return {
    ...withinStoreLimits(queries),
    backendName: () => nameBackend(settings, askStores),
    close() {
      isClosed = true;
      for (const abort of underWay) abort.abort('canceled');
      login?.close();
      connection.close();
    },
  };
}

/** Seconds with three decimals, which every backend accepts. */
function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}
