import { readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { obtainPrometheus, type PrometheusProgram } from '../../demo/prometheus-binary.ts';
import {
  type PrometheusServer,
  type PrometheusServerOptions,
  startPrometheus,
} from '../../demo/prometheus-server.ts';
import { remoteWrite, type WrittenSeries } from '../../demo/remote-write.ts';

/** One series in the result of an instant query. */
export interface QueriedSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface TestPrometheus extends PrometheusServer {
  /** Does not use the project's own client, so that tests can compare with it. */
  query(expression: string, timeMs: number): Promise<readonly QueriedSample[]>;
}

let program: PrometheusProgram | undefined;

/** A real Prometheus that holds exactly the given series. Stop it in `afterAll`. */
export async function startPrometheusWith(
  series: Iterable<WrittenSeries>,
  options: PrometheusServerOptions = {},
): Promise<TestPrometheus> {
  program ??= obtainPrometheus();
  const server = await startPrometheus(program, options);
  try {
    await remoteWrite(series, { url: server.url });
  } catch (error) {
    await server.stop();
    throw error;
  }
  return { ...server, query: (expression, timeMs) => queryInstant(server.url, expression, timeMs) };
}

/** Writes the series as one block of Prometheus into a folder, and returns the block's name. */
export async function writeBlock(series: Iterable<WrittenSeries>, folder: string): Promise<string> {
  const source = await startPrometheusWith(series, { blockDays: 80, flags: ['--web.enable-admin-api'] });
  try {
    const answer = await fetch(`${source.url}/api/v1/admin/tsdb/snapshot`, { method: 'POST' });
    const { data } = (await answer.json()) as { data: { name: string } };
    const snapshot = join(source.folder, 'data/snapshots', data.name);
    const [block = ''] = await readdir(snapshot);
    await rename(join(snapshot, block), join(folder, block));
    return block;
  } finally {
    await source.stop();
  }
}

/** Runs an instant query over plain HTTP. Rejects if it fails. */
export async function queryInstant(
  url: string,
  expression: string,
  timeMs: number,
): Promise<readonly QueriedSample[]> {
  const response = await fetch(`${url}/api/v1/query`, {
    method: 'POST',
    body: new URLSearchParams({ query: expression, time: String(timeMs / 1000) }),
  });
  const answer = (await response.json()) as {
    status: string;
    error?: string;
    data: { result: { metric: Record<string, string>; value: [number, string] }[] };
  };
  if (answer.status !== 'success') {
    throw new Error(`${expression}: ${answer.error ?? response.status}`);
  }
  return answer.data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
}

export async function majorVersion(url: string): Promise<number> {
  const response = await fetch(`${url}/api/v1/status/buildinfo`);
  const { data } = (await response.json()) as { data: { version: string } };
  const major = Number.parseInt(data.version, 10);
  if (Number.isNaN(major)) throw new Error(`Prometheus at ${url} does not report its version`);
  return major;
}
