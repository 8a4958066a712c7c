import { type Config, loadConfig } from '../../base/config/options.ts';
import { addressText, proxyPath } from '../../base/kubernetes/services.ts';
import type { QueryObserver } from '../../base/prometheus/client.ts';
import {
  type ClientOptions,
  createPrometheusClient,
  type HttpPrometheusClient,
} from '../../base/prometheus/http-client.ts';
import type { Candidate } from './candidates.ts';
import type { Patience } from './patience.ts';

/** The tenant under which Mimir's chart stores series that name none. */
export const defaultMimirTenant = 'anonymous';

interface ProxyOptions extends ClientOptions {
  readonly socketPath: string;
  readonly patience?: Patience | undefined;
}

/** Queries a Service through `kubectl proxy`, with GET. */
export function createProxyClient(
  candidate: Candidate,
  config: Config,
  { patience, ...options }: ProxyOptions,
): HttpPrometheusClient {
  const { dialect } = candidate;
  const tenant = [dialect, 'auto'].includes(config.prometheusDialect) ? config.prometheusTenant : undefined;
  // Anyone who may create a Service can make it a candidate. So the settings start from the defaults, and none of the user's
  // credentials or headers are sent.
  const settings: Config = {
    ...loadConfig({
      flags: { 'prometheus.url': `http://localhost${proxyPath(candidate)}` },
      environment: {},
    }),
    prometheusHttpMethod: 'GET',
    prometheusDialect: dialect,
    prometheusTenant: tenant ?? (dialect === 'mimir' ? defaultMimirTenant : undefined),
    prometheusTimeoutMs: config.prometheusTimeoutMs,
    prometheusConcurrency: config.prometheusConcurrency,
    prometheusMaxBodyBytes: config.prometheusMaxBodyBytes,
  };
  const observer: QueryObserver = {
    queryDone(query) {
      if (query.outcome === 'ok') patience?.onAnswer();
      options.observer?.queryDone(query);
    },
  };
  const client = createPrometheusClient(settings, { ...options, observer, shownAs: addressText(candidate) });
  if (patience?.signal.aborted) client.close();
  patience?.signal.addEventListener('abort', client.close);
  return client;
}
