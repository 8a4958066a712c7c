import { unescape as decode } from 'node:querystring';
import type { AxiosProxyConfig } from 'axios';
import { readCredential } from './credential-files.ts';
import { QueryFailure } from './failures.ts';
import { bareHost, isExcluded, portOf } from './no-proxy.ts';
import { base64 } from './redaction.ts';
import type { PrometheusSettings } from './settings.ts';

export interface HttpProxy {
  /** The proxy's address without credentials, which messages show. */
  readonly origin: string;
  readonly config: AxiosProxyConfig;
  readonly secrets: readonly string[];
}

const loopback = ['localhost', '127.0.0.0/8', '::1'];

/**
 * Returns the proxy for a URL, if any. As in Prometheus, the proxy variables of the environment are used only if a setting asks
 * for them, because a proxy for the internet must not get the credentials of internal services.
 * @throws QueryFailure
 */
export async function proxyFor(
  url: URL,
  settings: PrometheusSettings,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<HttpProxy | undefined> {
  const proxy = settings.prometheusProxyFromEnvironment
    ? fromEnvironment(url, environment)
    : fromSettings(url, settings);
  if (proxy === undefined) return undefined;
  const { origin, protocol } = proxy;
  const config = { protocol, host: bareHost(proxy), port: portOf(proxy) };
  const file = settings.prometheusProxyCredentialsFile;
  if (file === undefined && proxy.username === '') return { origin, config, secrets: [] };
  const pair =
    file === undefined
      ? decode(`${proxy.username}:${proxy.password}`)
      : await readCredential(file, '--prometheus.proxy-credentials-file');
  const [, username, password = ''] = /^([^:]+):(.*)$/.exec(pair) ?? [];
  if (username === undefined) {
    throw new QueryFailure('proxy_failed', 'the credentials of the proxy are not USER:PASSWORD');
  }
  return { origin, config: { ...config, auth: { username, password } }, secrets: [password, base64(pair)] };
}

function fromSettings(
  url: URL,
  { prometheusProxyUrl: proxy, prometheusNoProxy }: PrometheusSettings,
): URL | undefined {
  return proxy === undefined || isExcluded(url, prometheusNoProxy) ? undefined : new URL(proxy);
}

function fromEnvironment(url: URL, environment: NodeJS.ProcessEnv): URL | undefined {
  const read = (variable: string): string =>
    environment[variable] || environment[variable.toLowerCase()] || '';
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const given = read(name);
  if (given === '' || isExcluded(url, [...loopback, ...read('NO_PROXY').split(',')])) return undefined;
  const proxy = given.includes('://') ? given : `http://${given}`;
  if (/^https?:/i.test(proxy) && URL.canParse(proxy)) return new URL(proxy);
  // The message doesn't repeat the value, which may contain a password.
  throw new QueryFailure('proxy_failed', `${name} is not an http or https URL`);
}
