// cspell:ignore inmemory kvstore memberlist multitenancy
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { stringify } from 'yaml';
import { type ChildServer, startChildServer } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { writeBlock } from './prometheus.ts';
import { findProgram } from './test-programs.ts';

/** Path of Mimir, if the machine has it. It is in neither Debian nor conda-forge, and `go install` refuses it. */
const program = findProgram('mimir') ?? '';
export const hasMimir = program !== '';

export interface Mimir extends ChildServer {
  /** The address of its query API. */
  readonly url: string;
  /** The sum of all series of one of Mimir's own metrics whose labels contain `labels`. */
  metric(name: string, labels?: string): Promise<number>;
}

interface MimirOptions {
  /** Without a tenant, queries need none. */
  readonly tenant?: string;
  /** The settings below `limits`. All others have their defaults. */
  readonly limits?: Readonly<Record<string, string | number>>;
}

/** A real Mimir in monolithic mode, on loopback, whose bucket has exactly the given series. Stop it in `afterAll`. */
export async function startMimirWith(
  series: Iterable<WrittenSeries>,
  { tenant, limits = {} }: MimirOptions = {},
): Promise<Mimir> {
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-mimir-'));
  const blocks = join(folder, 'bucket', tenant ?? 'anonymous');
  await mkdir(blocks, { recursive: true });
  await writeBlock(series, blocks);
  const [httpPort, grpcPort] = [await findFreePort(), await findFreePort()];
  const host = '127.0.0.1';
  const ring = { instance_addr: host, kvstore: { store: 'inmemory' } };
  const config = {
    target: 'query-frontend,query-scheduler,querier,store-gateway,ingester,compactor',
    multitenancy_enabled: tenant !== undefined,
    usage_stats: { enabled: false },
    activity_tracker: { filepath: '' },
    server: {
      http_listen_address: host,
      http_listen_port: httpPort,
      grpc_listen_address: host,
      grpc_listen_port: grpcPort,
      log_level: 'warn',
    },
    memberlist: { bind_addr: [host], advertise_addr: host, bind_port: await findFreePort() },
    frontend: { address: host },
    // The newest hours are in the bucket too, so the ingester stays empty.
    querier: { query_store_after: '0s', ring },
    blocks_storage: {
      backend: 'filesystem',
      filesystem: { dir: join(folder, 'bucket') },
      tsdb: { dir: join(folder, 'ingester') },
      bucket_store: { sync_dir: join(folder, 'gateway'), sync_interval: '2s', ignore_blocks_within: '0s' },
    },
    ingester: { ring: { ...ring, replication_factor: 1, min_ready_duration: '0s' } },
    store_gateway: { sharding_ring: { ...ring, replication_factor: 1 } },
    compactor: { data_dir: join(folder, 'compactor'), sharding_ring: ring },
    limits,
  };
  await writeFile(join(folder, 'mimir.yaml'), stringify(config, { aliasDuplicateObjects: false }));
  const origin = `http://${host}:${httpPort}`;
  const server = await startChildServer({
    name: 'Mimir',
    command: program,
    args: [`-config.file=${join(folder, 'mimir.yaml')}`],
    readyUrl: `${origin}/ready`,
    startTimeoutMs: 90_000,
    stopTimeoutMs: 0,
    folder,
  });
  async function metric(name: string, labels = ''): Promise<number> {
    const lines = (await (await fetch(`${origin}/metrics`)).text()).split('\n');
    return lines
      .filter((line) => line.split(/[{ ]/)[0] === name && line.includes(labels))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }
  try {
    // The store gateway finds the block only once the compactor has written the bucket's index.
    const isLoaded = async () => (await metric('cortex_bucket_store_blocks_loaded')) > 0;
    await vi.waitUntil(isLoaded, { timeout: 60_000, interval: 200 });
  } catch (error) {
    await server.stop();
    throw error;
  }
  return { ...server, url: `${origin}/prometheus`, metric };
}
