import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { headersWithTenant } from '../config/tenant.ts';
import { readOptional } from './credential-files.ts';
import { proxyFor } from './proxy.ts';
import { base64, type Redaction, redaction } from './redaction.ts';
import type { PrometheusSettings } from './settings.ts';
import type { HeaderValues } from './transport.ts';
import { type HttpRequest, type HttpResponse, send } from './transport.ts';

/** The result of logging in: a token, or keys that sign. */
export interface Credential {
  /** Undefined if the service doesn't say. */
  readonly expiresAtMs: number | undefined;
  headersFor(request: HttpRequest): Promise<HeaderValues>;
}

interface Received {
  readonly response: HttpResponse;
  /** Removes the credentials of the request from the backend's texts. */
  readonly clear: Redaction;
}

interface Connection {
  /** Adds all credentials to a request, and sends it. @throws QueryFailure */
  send(request: HttpRequest, credential: Credential | undefined, signal: AbortSignal): Promise<Received>;
  close(): void;
}

/**
 * Shorter than the idle timeout of load balancers, often 60 s: if one closes a connection that is just being reused, the
 * query must be retried.
 */
const idleTimeoutMs = 30_000;

/** Keeps connections open, and reads credential files for every request, so rotated ones are used immediately. */
export function createConnection(settings: PrometheusSettings, socketPath?: string): Connection {
  const options = { keepAlive: true, timeout: idleTimeoutMs };
  const base = new URL(settings.prometheusUrl);
  let agent = new HttpAgent(options);
  let usedFiles: unknown;

  async function currentAgent(): Promise<HttpAgent> {
    if (base.protocol !== 'https:') return agent;
    const files = {
      ca: await readOptional(settings.prometheusCaFile, '--prometheus.ca-file'),
      cert: await readOptional(settings.prometheusCertFile, '--prometheus.cert-file'),
      key: await readOptional(settings.prometheusKeyFile, '--prometheus.key-file'),
    };
    if (!isDeepStrictEqual(files, usedFiles)) {
      // Queries that use the old certificate are interrupted and retried.
      agent.destroy();
      usedFiles = files;
      agent = new HttpsAgent({
        ...options,
        ...files,
        ...identityOptions(settings.prometheusServerName),
        rejectUnauthorized: !settings.prometheusInsecureSkipVerify,
      });
    }
    return agent;
  }

  return {
    async send(request, credential, signal) {
      const fixed = await readHeaders(settings);
      const unsigned = { ...request, headers: { ...request.headers, ...fixed } };
      const ofLogin = await credential?.headersFor(unsigned);
      const proxy = socketPath === undefined ? await proxyFor(base, settings) : undefined;
      const response = await send(
        { ...request, headers: { ...unsigned.headers, ...ofLogin } },
        { agent: await currentAgent(), proxy, signal, socketPath },
      );
      const secrets = [
        ...Object.values({ ...fixed, ...ofLogin }),
        ...base.searchParams.values(),
        ...(proxy?.secrets ?? []),
      ];
      return { response, clear: redaction(secrets) };
    },
    close: () => agent.destroy(),
  };
}

/** TLS allows no IP address as the server name, so an address is only compared with the certificate. */
function identityOptions(name: string | undefined): ConnectionOptions {
  if (name === undefined) return {};
  if (!isIP(name)) return { servername: name };
  return { servername: '', checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate) };
}

async function readHeaders(settings: PrometheusSettings): Promise<Record<string, string>> {
  const token = await readOptional(settings.prometheusBearerTokenFile, '--prometheus.bearer-token-file');
  const password = await readOptional(settings.prometheusPasswordFile, '--prometheus.password-file');
  return {
    ...headersWithTenant(settings),
    ...(token !== undefined && { Authorization: `Bearer ${token}` }),
    ...(password !== undefined && {
      Authorization: `Basic ${base64(`${settings.prometheusUsername}:${password}`)}`,
    }),
  };
}
