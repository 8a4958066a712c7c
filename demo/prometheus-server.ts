import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { answersReady, type ChildServer, ChildServerError, startChildServer } from './child-server.ts';
import { findFreePort } from './loopback.ts';
import type { PrometheusProgram } from './prometheus-binary.ts';

export interface PrometheusServerOptions {
  /** More than twice the days of history; the default suits two weeks. */
  readonly blockDays?: number;
  /** Default: any free loopback port. */
  readonly port?: number;
  /** Paths of rule files to load. */
  readonly ruleFiles?: readonly string[];
  /** host:port of Alertmanagers to send alerts to. */
  readonly alertmanagers?: readonly string[];
  /** What to scrape: job name → host:port. */
  readonly scrapeTargets?: Readonly<Record<string, string>>;
  /** Between scrapes and between rule evaluations. */
  readonly intervalSeconds?: number;
  /** Labels that identify this Prometheus in a shared store. */
  readonly externalLabels?: Readonly<Record<string, string>>;
  /** Further flags of Prometheus. */
  readonly flags?: readonly string[];
  /** Further variables for its process. */
  readonly environment?: NodeJS.ProcessEnv;
}

export interface PrometheusServer extends ChildServer {
  /** Base address without a trailing slash. */
  readonly url: string;
  /** Contains its configuration and data; removed when it stops. */
  readonly folder: string;
}

/**
 * Longer than the history. All samples then stay in the head block, so that each series can be written for the whole
 * week (the head accepts samples up to half a block older than its newest), and nothing is compacted meanwhile. The
 * flags exist in 2.x and 3.x, but `prometheus --help` hides them (prometheus/prometheus `cmd/prometheus/main.go`).
 */
const usualBlockDays = 31;

/** Starts a Prometheus on loopback, with an empty data folder that is removed when it stops. */
export async function startPrometheus(
  program: PrometheusProgram,
  options: PrometheusServerOptions = {},
): Promise<PrometheusServer> {
  const attempts = options.port === undefined ? 3 : 1;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await startOnce(program, options, options.port ?? (await findFreePort()));
    } catch (error) {
      const isPortTaken =
        error instanceof ChildServerError && error.message.includes('address already in use');
      if (!isPortTaken || attempt === attempts) {
        throw error;
      }
    }
  }
}

async function startOnce(
  program: PrometheusProgram,
  options: PrometheusServerOptions,
  port: number,
): Promise<PrometheusServer> {
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-prometheus-'));
  const configFile = join(folder, 'prometheus.yml');
  await writeFile(configFile, stringify(prometheusConfig(options)));
  const url = `http://127.0.0.1:${port}`;
  const server = await startChildServer({
    name: 'Prometheus',
    command: program.command,
    args: [
      ...(program.flags ?? []),
      `--config.file=${configFile}`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--web.enable-remote-write-receiver',
      `--storage.tsdb.path=${join(folder, 'data')}`,
      `--storage.tsdb.retention.time=${2 * (options.blockDays ?? usualBlockDays)}d`,
      `--storage.tsdb.min-block-duration=${options.blockDays ?? usualBlockDays}d`,
      `--storage.tsdb.max-block-duration=${options.blockDays ?? usualBlockDays}d`,
      ...(options.flags ?? []),
    ],
    readyUrl: `${url}/-/ready`,
    folder,
    environment: options.environment ?? {},
  });
  return { ...server, url, folder };
}

/** The address of the alerts. Debian's build has only the classic pages, and a build from source may have no pages. */
export async function findAlertsPage(url: string): Promise<string> {
  for (const page of [`${url}/alerts`, `${url}/classic/alerts`]) {
    if (await answersReady(page)) return page;
  }
  return `${url}/api/v1/alerts`;
}

/** The configuration file as an object; exported so that a deployment can write the same one. */
export function prometheusConfig(options: PrometheusServerOptions): object {
  const interval = `${options.intervalSeconds ?? 15}s`;
  return {
    global: {
      scrape_interval: interval,
      evaluation_interval: interval,
      external_labels: options.externalLabels ?? {},
    },
    // Samples may also arrive out of order within one series, e.g. history written after live samples.
    storage: { tsdb: { out_of_order_time_window: `${options.blockDays ?? 8}d` } },
    rule_files: options.ruleFiles ?? [],
    alerting: { alertmanagers: [{ static_configs: [{ targets: options.alertmanagers ?? [] }] }] },
    scrape_configs: Object.entries(options.scrapeTargets ?? {}).map(([job, target]) => ({
      job_name: job,
      static_configs: [{ targets: [target] }],
    })),
  };
}
