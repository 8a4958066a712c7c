import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { type ChildServer, startChildServer } from '../../../demo/child-server.ts';
import { findFreePort } from '../../../demo/loopback.ts';
import { requireTool } from '../../../demo/tools.ts';

/** A running backend that scrapes a fixed exposition text. */
export interface Backend {
  readonly url: string;
  /** The current process. */
  pid(): number;
  kill(): Promise<void>;
  /** Restarts it at the same address. */
  restart(): Promise<void>;
  /** Stops it and removes its data. */
  stop(): Promise<void>;
}

export interface Program {
  readonly binary: string;
  arguments(options: { folder: string; config: string; port: number }): string[];
  /** Returns 200 once queries are served. */
  readonly readyPath: string;
}

export const PROMETHEUS: Program = {
  binary: requireTool('prometheus'),
  arguments: ({ folder, config, port }) => [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(folder, 'data')}`,
    `--web.listen-address=127.0.0.1:${port}`,
  ],
  readyPath: '/-/ready',
};

async function startExporter(expositionOf: (path: string) => string): Promise<Server> {
  const server = createServer((request, response) => {
    const exposition = expositionOf(request.url ?? '/');
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(exposition);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}

/**
 * Starts the program on a free loopback port with its own data folder.
 * @param exposition the text of the only target, or texts by path, with their scrape jobs.
 */
export async function startBackend(
  program: Program,
  exposition:
    | string
    | { readonly byPath: (path: string) => string; readonly jobs: (target: string) => readonly object[] },
): Promise<Backend> {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-backend-'));
  const { byPath, jobs } =
    typeof exposition === 'string'
      ? {
          byPath: () => exposition,
          jobs: (target: string) => [{ job_name: 'fixture', static_configs: [{ targets: [target] }] }],
        }
      : exposition;
  const exporter = await startExporter(byPath);
  const config = join(folder, 'scrape.yml');
  const scraped = jobs(`127.0.0.1:${(exporter.address() as AddressInfo).port}`);
  // The scrape timeout equals the interval. If a scrape on a busy machine takes longer, all its series become stale.
  const scrape_interval = typeof exposition === 'string' ? '1s' : '10s';
  writeFileSync(config, stringify({ global: { scrape_interval }, scrape_configs: scraped }));
  const options = { folder, config, port: await findFreePort() };
  const url = `http://127.0.0.1:${options.port}`;
  const launch = (): Promise<ChildServer> =>
    startChildServer({
      name: 'backend',
      command: program.binary,
      args: program.arguments(options),
      readyUrl: `${url}${program.readyPath}`,
    });
  let running = await launch();
  return {
    url,
    pid: () => running.pid,
    async kill() {
      process.kill(running.pid, 'SIGKILL');
      await running.gone;
    },
    async restart() {
      running = await launch();
    },
    async stop() {
      await running.stop();
      exporter.closeAllConnections();
      exporter.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
