import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runnerImport } from 'vite';
import type { Snapshot } from '../../src/ranking/snapshot.ts';
import { buildCommit } from '../side-by-side/build-commit.ts';

/** Sends the queries of one refresh of a service. */
export type RefreshAt = (timeMs: number) => Promise<Snapshot>;

/** What the refresh of version 0.3.0 is made of. They must be loaded together, because they share classes. */
const modules = [
  'config/options',
  'foundation/logger',
  'inputs/scope',
  'prometheus/http-client',
  'service/eviction-watch',
  'sources/refresh',
  'sources/refresher',
] as const;

type Parts = typeof import('../../src/config/options.ts') &
  typeof import('../../src/foundation/logger.ts') &
  typeof import('../../src/inputs/queries/scope.ts') &
  typeof import('../../src/prometheus/http-client.ts') &
  typeof import('../../src/service/eviction-watch.ts') &
  typeof import('../../src/sources/refresh.ts') &
  typeof import('../../src/sources/refresher/refresher.ts');

/** The refresh of another commit, from its source, so that it can run at any time. */
export async function loadRefresh(
  commit: string,
  flags: Readonly<Record<string, string>>,
  say: (line: string) => void,
): Promise<RefreshAt> {
  const entry = join(dirname(buildCommit(commit, say)), '../refresh-parts.ts');
  await writeFile(entry, modules.map((name) => `export * from './src/${name}.ts';\n`).join(''));
  const { module: parts } = await runnerImport<Parts>(entry, { configFile: false });
  const config = parts.loadConfig({ flags, environment: {} });
  const backend = { client: parts.createPrometheusClient(config), scope: parts.queryScope(config) };
  const refresher = parts.createRefresher(config, backend, parts.silentLogger);
  const watchEvictions = parts.createEvictionWatch(backend);
  let last: Snapshot | undefined;
  return async (timeMs) => {
    const snapshot = await refresher.refresh(timeMs, parts.createStageTimes());
    await watchEvictions(last, timeMs);
    last = snapshot;
    return snapshot;
  };
}
