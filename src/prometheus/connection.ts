import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Config } from '../config/options.ts';
import { headersWithTenant } from '../config/tenant.ts';
import type { FileError } from '../foundation/file-limits.ts';
import { readText } from '../foundation/files.ts';
import { QueryFailure } from './failures.ts';

export type PrometheusSettings = Pick<Config, Extract<keyof Config, `prometheus${string}`>>;

/**
 * Shorter than the idle timeout of load balancers, often 60 s: if one closes a connection that is just being reused, the
 * query must be retried.
 */
const idleTimeoutMs = 30_000;

/** Keeps connections open, and reads credential files for every request, so rotated ones are used immediately. */
export function createConnection(settings: PrometheusSettings) {
  const options = { keepAlive: true, maxSockets: settings.prometheusConcurrency, timeout: idleTimeoutMs };
  const isTls = settings.prometheusUrl.startsWith('https:');
  let agent = new HttpAgent(options);
  let usedFiles: unknown;

  return {
    /** @throws QueryFailure naming the file that cannot be read */
    async requestParts() {
      const headers = await readHeaders(settings);
      if (!isTls) return { headers, httpAgent: agent };
      const files = {
        ca: await readOptional(settings.prometheusCaFile, 'CA file'),
        cert: await readOptional(settings.prometheusCertFile, 'client certificate'),
        key: await readOptional(settings.prometheusKeyFile, 'client key'),
      };
      if (!isDeepStrictEqual(files, usedFiles)) {
        // Queries that use the old certificate are interrupted and retried.
        agent.destroy();
        usedFiles = files;
        agent = new HttpsAgent({
          ...options,
          ...files,
          servername: settings.prometheusServerName,
          rejectUnauthorized: !settings.prometheusInsecureSkipVerify,
        });
      }
      return { headers, httpsAgent: agent as HttpsAgent };
    },
    close: () => agent.destroy(),
  };
}

async function readHeaders(settings: PrometheusSettings): Promise<Record<string, string>> {
  const token = await readOptional(settings.prometheusBearerTokenFile, 'bearer token file');
  const password = await readOptional(settings.prometheusPasswordFile, 'password file');
  return {
    ...headersWithTenant(settings),
    ...(token !== undefined && { Authorization: `Bearer ${token}` }),
    ...(password !== undefined && {
      Authorization: `Basic ${Buffer.from(`${settings.prometheusUsername}:${password}`).toString('base64')}`,
    }),
  };
}

/** Trims whitespace: editors and `kubectl create secret` leave a newline at the end. */
async function readOptional(path: string | undefined, what: string): Promise<string | undefined> {
  if (path === undefined) return undefined;
  const text = await readText(resolve(path)).catch((error: FileError) => {
    throw new QueryFailure('unreadable_file', `the ${what} ${path} ${error.problem}`);
  });
  if (text.trim() === '') throw new QueryFailure('unreadable_file', `the ${what} ${path} is empty`);
  return text.trim();
}
