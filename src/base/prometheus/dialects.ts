import type { QueryFailure } from './failures.ts';
import type { QueryParameters } from './query-request.ts';
import type { PrometheusSettings } from './settings.ts';

interface Dialect {
  /** Warnings in a successful response that mean that some data is missing. */
  readonly partialWarning: RegExp;
  /**
   * True if the store may be Mimir, and the user leaves its sharding to evictrank. Mimir splits a query into 16 shards by default,
   * which costs more than a small query does. In queries, `Sharding-Control` changes nothing else.
   */
  readonly controlsSharding: boolean;
  /** Adds the backend's own parameters to a query and its times. */
  complete(query: QueryParameters, allowsDownsampled?: boolean): QueryParameters;
  /** If the backend rejected a parameter that results don't depend on, omits it from now on and returns true. */
  dropRejected(sent: QueryParameters, failure: QueryFailure): boolean;
}

interface BackendRules extends Pick<Dialect, 'partialWarning'> {
  parameters(allowsDownsampled: boolean): QueryParameters;
}

/**
 * Backends report the failure of a part of their storage as a warning: Prometheus for a remote read (`storage/fanout.go`), Thanos
 * for a store (`pkg/store/proxy.go`). The pattern covers all backends, because the configured dialect doesn't show which ones
 * serve the data. It skips `PromQL warning: …`, which is about the query.
 */
const storageFailed =
  /^(?!PromQL (warning|info): ).*(remote_read|store|partial|incomplete|truncated|error|fail|unavailable|refused|deadline|timeout|timed out|(receive|fetch) series)/is;

export const notAboutQuery = /^(?!PromQL (warning|info): )/;

const ofThanos = (allowsDownsampled: boolean): QueryParameters => ({
  partial_response: 'false',
  // The query frontend drops a zero, and the querier may then downsample (`EncodeRequest` in its codecs).
  max_source_resolution: allowsDownsampled ? '5m' : '1s',
});

const backends: Readonly<Record<PrometheusSettings['prometheusDialect'], BackendRules>> = {
  // Thanos hides its downsampled weeks unless it is asked for them, and behind a gateway, nothing else may show that it is Thanos.
  // Other stores ignore its parameters, or reject them by name.
  auto: {
    parameters: (allowsDownsampled) => ({ stats: 'all', ...ofThanos(allowsDownsampled) }),
    partialWarning: storageFailed,
  },
  prometheus: { parameters: () => ({ stats: 'all' }), partialWarning: storageFailed },
  thanos: {
    parameters: (allowsDownsampled) => ({
      stats: 'all',
      // Otherwise, replicas of one Prometheus would count twice.
      dedup: 'true',
      ...ofThanos(allowsDownsampled),
    }),
    // Some components return partial data anyway, and if no store matches, only a warning says so ("No StoreAPIs matched
    // for this query", `pkg/store/proxy.go`).
    partialWarning: notAboutQuery,
  },
  // Grafana Mimir and Cortex.
  mimir: { parameters: () => ({ stats: 'all' }), partialWarning: storageFailed },
  // Unlike Prometheus, VictoriaMetrics keeps `__name__` in the result of functions such as `max_over_time`. Without
  // `nocache`, it rounds times to the step. Without `latency_offset`, it replaces the points of the last 30 s with the one
  // before them (`app/vmselect/prometheus/prometheus.go`).
  victoriametrics: {
    parameters: () => ({ nocache: '1', latency_offset: '1ms' }),
    partialWarning: storageFailed,
  },
};

const rejection =
  /\b(?:(?:name|param|parameter|field|argument)s?|value at):? \[?["'`]?(stats|timeout|partial_response|max_source_resolution)\b/i;

/** Mimir applies these limits to each shard (`pkg/util/limiter`), so a sharded query may stay within them. */
export function mayFitInShards({ message }: QueryFailure): boolean {
  return /err-mimir-max-(series|chunks|chunks-bytes|estimated-[a-z-]+)-per-query/.test(message);
}

export function createDialect(settings: PrometheusSettings): Dialect {
  const { parameters, partialWarning } = backends[settings.prometheusDialect];
  // Google rejects `stats` (issue 1054 of GoogleCloudPlatform/prometheus-engine). Behind its frontend, only the error
  // shows that it is Google.
  const isGoogle =
    settings.prometheusGoogleIam || new URL(settings.prometheusUrl).hostname === 'monitoring.googleapis.com';
  // A store that rejects one of these is not Thanos, and knows none of them.
  const extensions = [
    'stats',
    ...(settings.prometheusDialect === 'auto' ? Object.keys(ofThanos(false)) : []),
  ];
  const omitted = new Set(isGoogle ? extensions : []);
  return {
    partialWarning,
    controlsSharding:
      ['auto', 'mimir'].includes(settings.prometheusDialect) &&
      !Object.keys(settings.prometheusHeaders).some((name) => name.toLowerCase() === 'sharding-control'),
    complete(query, allowsDownsampled = false) {
      const all = {
        ...query,
        timeout: `${settings.prometheusTimeoutMs}ms`,
        ...parameters(allowsDownsampled),
      };
      return Object.fromEntries(Object.entries(all).filter(([name]) => !omitted.has(name)));
    },
    dropRejected(sent, { kind, message }) {
      const name = kind === 'bad_query' ? rejection.exec(message)?.[1] : undefined;
      if (name === undefined || !(name in sent)) return false;
      // Results don't depend on `timeout`, because the backend also cancels a query when the connection closes.
      const dropped = name === 'timeout' ? [name] : extensions;
      if (!dropped.includes(name)) return false;
      for (const one of dropped) omitted.add(one);
      return true;
    },
  };
}
