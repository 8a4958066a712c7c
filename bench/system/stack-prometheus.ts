import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir, totalmem } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ChildServer, startChildServer } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';
import { obtainDebianServers } from '../../test/support/debian-servers.ts';
import { obtain } from '../../test/support/tool-cache.ts';
import { makeSystemCluster } from './cluster.ts';
import { fingerprintOf } from './fingerprint.ts';
import { type Written, writeDataFolder } from './store/data-folder.ts';
import type { Outline } from './store/samples.ts';
import { stackSeries, storedSpan } from './store/stack-series.ts';

export interface Store extends Written {
  readonly folder: string;
}

export interface StackPrometheus extends ChildServer {
  readonly url: string;
}

/** The path of Prometheus 3. */
export async function obtainPrometheus3(): Promise<string> {
  return process.env.PROMETHEUS_BIN || join(await obtainDebianServers(), 'prometheus');
}

const filesIn = (path: string): string[] =>
  statSync(path).isFile()
    ? [path]
    : readdirSync(path)
        .sort()
        .flatMap((name) => filesIn(join(path, name)));

/** Has the demo's cases and copied workloads, and takes seconds to generate. */
const samplePods = 400;

/** Changes with the code that writes the store and with the demo's data, but not with the demo's code. */
function storeVersion(): string {
  const hash = createHash('sha256').update(fingerprintOf(stackSeries(makeSystemCluster(samplePods))));
  for (const source of ['cluster.ts', 'store'])
    for (const file of filesIn(fileURLToPath(new URL(source, import.meta.url))))
      hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 12);
}

/** From the user's cache. A new version replaces the old one. */
export async function obtainStore(pods: number): Promise<Store> {
  const prefix = `store-${pods}-`;
  const key = `${prefix}${storeVersion()}`;
  const cached = await obtain(key, async (into) => {
    const written = writeDataFolder(join(into, 'data'), stackSeries(makeSystemCluster(pods)), storedSpan);
    writeFileSync(join(into, 'written.json'), JSON.stringify(written));
  });
  for (const name of readdirSync(dirname(cached)))
    if (name.startsWith(prefix) && name !== basename(cached))
      rmSync(join(dirname(cached), name), { recursive: true, force: true });
  const written = JSON.parse(readFileSync(join(cached, 'written.json'), 'utf8')) as Written;
  return { ...written, folder: join(cached, 'data') };
}

/** Serves links to the store's files, which stay unchanged, and further series. Timeouts and limits are the defaults. */
export async function startOnStore(
  command: string,
  store: Pick<Store, 'folder'>,
  added: readonly Outline[] = [],
): Promise<StackPrometheus> {
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-prometheus-'));
  const data = join(folder, 'data');
  for (const file of filesIn(store.folder)) {
    const link = join(data, file.slice(store.folder.length));
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(file, link);
  }
  if (added.length > 0) writeDataFolder(data, added, storedSpan, 1);
  writeFileSync(join(folder, 'prometheus.yml'), '{}');
  const address = `127.0.0.1:${await findFreePort()}`;
  const server = await startChildServer({
    name: 'Prometheus',
    command,
    args: [
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--web.listen-address=${address}`,
      `--storage.tsdb.path=${data}`,
      '--storage.tsdb.retention.time=10d',
      // Merging the added blocks with the others would count as the cost of a query.
      ...(added.length > 0
        ? ['--no-storage.tsdb.allow-overlapping-compaction', '--storage.tsdb.max-block-duration=2h']
        : []),
    ],
    readyUrl: `http://${address}/-/ready`,
    // `cpuSecondsFor` collects garbage between tasks. During one, only this limit starts a collection.
    environment: { GOGC: 'off', GOMEMLIMIT: String(Math.min(6 * 2 ** 30, Math.round(totalmem() / 2))) },
    startTimeoutMs: 600_000,
    folder,
  });
  return { ...server, url: `http://${address}` };
}
