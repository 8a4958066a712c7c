import { type Config, loadConfig } from '../../base/config/options.ts';
import { addressText, proxyPath } from '../../base/kubernetes/services.ts';
import {
  type ClientOptions,
  createPrometheusClient,
  type HttpPrometheusClient,
} from '../../base/prometheus/http-client.ts';
import type { Candidate } from './candidates.ts';

/** The tenant under which Mimir's chart stores series that name none. */
const defaultMimirTenant = 'anonymous';

/** Queries a Service through `kubectl proxy`, with GET. */
export function createProxyClient(
  candidate: Candidate,
  config: Config,
  options: ClientOptions & { readonly socketPath: string },
): HttpPrometheusClient {
  const { dialect } = candidate;
  const tenant = dialect === config.prometheusDialect ? config.prometheusTenant : undefined;
  // Anyone who may create a Service can be a candidate. Starting from the defaults keeps every login and header out.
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
  return createPrometheusClient(settings, { ...options, shownAs: addressText(candidate) });
}
