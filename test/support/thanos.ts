// cspell:ignore objstore
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { type ChildServer, startChildServer } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { startPrometheusWith, writeBlock } from './prometheus.ts';
import { findProgram } from './test-programs.ts';

/** Path of Thanos, if the machine has it. It is in neither Debian nor conda-forge, and `go install` refuses it. */
const program = findProgram('thanos') ?? '';
export const hasThanos = program !== '';

const replicaLabel = 'prometheus_replica';

export interface ThanosComponent extends ChildServer {
  readonly url: string;
  /** Address of its store API. */
  readonly grpcAddress: string;
}

export interface ThanosPair {
  readonly url: string;
  readonly sidecars: readonly ThanosComponent[];
  stop(): Promise<void>;
}

/**
 * A real Thanos Query over two replicas of Prometheus with exactly the given series, each with a sidecar. Queries use the
 * store API and deduplication.
 */
export async function startThanosWith(series: Iterable<WrittenSeries>): Promise<ThanosPair> {
  const all = [...series];
  const started: { stop(): Promise<void> }[] = [];
  const stop = async (): Promise<void> => {
    for (const server of started.splice(0).toReversed()) await server.stop();
  };
  try {
    const sidecars: ThanosComponent[] = [];
    for (const replica of ['a', 'b']) {
      const prometheus = await startPrometheusWith(all, { externalLabels: { [replicaLabel]: replica } });
      started.push(prometheus);
      const sidecar = await startThanos('sidecar', [`--prometheus.url=${prometheus.url}`]);
      started.push(sidecar);
      sidecars.push(sidecar);
    }
    const query = await startThanos('query', [
      ...sidecars.map(({ grpcAddress }) => `--endpoint=${grpcAddress}`),
      `--query.replica-label=${replicaLabel}`,
    ]);
    started.push(query);
    await untilConnected(query.url, sidecars.length);
    return { url: query.url, sidecars, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * A real Thanos Query that has the `recent` series in a Prometheus, and the `older` ones only in a block that Thanos has downsampled to
 * five minutes. Those must span between two and ten days.
 */
export async function startDownsampledThanos(
  older: Iterable<WrittenSeries>,
  recent: Iterable<WrittenSeries>,
): Promise<Pick<ThanosPair, 'url' | 'stop'>> {
  await using started = new AsyncDisposableStack();
  const keep = <Server extends { stop(): Promise<void> }>(server: Server) =>
    started.adopt(server, ({ stop }) => stop());
  const bucket = await mkdtemp(join(tmpdir(), 'evictrank-thanos-bucket-'));
  started.defer(() => rm(bucket, { recursive: true }));
  const externalLabels = { [replicaLabel]: 'a' };
  const bucketFlag = `--objstore.config=${JSON.stringify({ type: 'FILESYSTEM', config: { directory: bucket } })}`;

  const raw = await writeBlock(older, bucket);
  const metaFile = join(bucket, raw, 'meta.json');
  const thanos = { labels: externalLabels, downsample: { resolution: 0 }, source: 'sidecar' };
  await writeFile(metaFile, JSON.stringify({ ...JSON.parse(await readFile(metaFile, 'utf8')), thanos }));

  const sampler = keep(await startThanos('tools bucket downsample', [bucketFlag]));
  const countBlocks = async () =>
    (await readdir(bucket, { recursive: true })).filter((file) => file.endsWith('meta.json')).length;
  await vi.waitUntil(async () => (await countBlocks()) === 2, { timeout: 60_000, interval: 200 });
  await sampler.stop();
  await rm(join(bucket, raw), { recursive: true });

  const prometheus = keep(await startPrometheusWith(recent, { blockDays: 80, externalLabels }));
  const stores = [
    keep(await startThanos('store', [bucketFlag])),
    keep(await startThanos('sidecar', [`--prometheus.url=${prometheus.url}`])),
  ];
  const endpoints = stores.map(({ grpcAddress }) => `--endpoint=${grpcAddress}`);
  const { url } = keep(await startThanos('query', [...endpoints, `--query.replica-label=${replicaLabel}`]));
  await untilConnected(url, stores.length);
  const running = started.move();
  return { url, stop: () => running.disposeAsync() };
}

/** Starts a component on free loopback ports, and waits until it is ready. */
export async function startThanos(
  name: 'query' | 'sidecar' | 'store' | 'tools bucket downsample',
  flags: readonly string[] = [],
): Promise<ThanosComponent> {
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-thanos-'));
  const httpAddress = `127.0.0.1:${await findFreePort()}`;
  const grpcAddress = `127.0.0.1:${await findFreePort()}`;
  const url = `http://${httpAddress}`;
  const server = await startChildServer({
    name: `Thanos ${name}`,
    command: program,
    args: [
      ...name.split(' '),
      `--http-address=${httpAddress}`,
      '--http-grace-period=1s',
      ...(name.startsWith('tools') ? [] : [`--grpc-address=${grpcAddress}`, '--grpc-grace-period=1s']),
      ...(name === 'query' || name === 'sidecar' ? [] : [`--data-dir=${folder}`]),
      ...flags,
    ],
    readyUrl: `${url}/-/ready`,
    folder,
  });
  return { ...server, url, grpcAddress };
}

/** Waits for the stores, because Query is ready before it has found them. */
async function untilConnected(url: string, stores: number): Promise<void> {
  for (const giveUpAt = performance.now() + 30_000; performance.now() < giveUpAt;) {
    const { data } = (await (await fetch(`${url}/api/v1/stores`)).json()) as {
      data: Record<string, { lastError: unknown }[]>;
    };
    if (
      Object.values(data)
        .flat()
        .filter(({ lastError }) => lastError === null).length === stores
    )
      return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error('Thanos Query did not find its stores within 30 s');
}
