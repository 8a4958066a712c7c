import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import {
  type ClientOptions,
  createPrometheusClient,
  type HttpPrometheusClient,
} from '../../../src/base/prometheus/http-client.ts';
import type { PrometheusSettings } from '../../../src/base/prometheus/settings.ts';

/** A client without retries that is closed at the end of the test. */
export function clientFor(
  url: string,
  changes: Partial<PrometheusSettings> = {},
  options: ClientOptions = {},
): HttpPrometheusClient {
  const settings = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const client = createPrometheusClient({ ...settings, ...changes }, { retryDelaysMs: [], ...options });
  onTestFinished(() => client.close());
  return client;
}

export const QUERY = { id: 'pod_usage', query: 'up', timeMs: 1_700_000_000_123 };

/** Returns the error of a query that must fail. */
export async function failureOf(query: Promise<unknown>): Promise<PrometheusError> {
  try {
    await query;
  } catch (error) {
    if (error instanceof PrometheusError) return error;
    throw error;
  }
  throw new Error('the query succeeded');
}

/** A temporary file that is removed at the end of the test. */
export function temporaryFile(content: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'file');
  writeFileSync(path, content);
  return path;
}
