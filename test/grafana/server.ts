import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { type ChildServer, startChildServer } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';

export interface Grafana extends ChildServer {
  readonly url: string;
}

/** Returns the path of the program, or ends the process. */
export function requireGrafana(): string {
  const path = process.env.GRAFANA_BIN;
  if (path && existsSync(path)) return realpathSync(path);
  console.error(
    `${path ? `${path} does not exist` : 'GRAFANA_BIN is not set'}. Unpack a release from https://grafana.com/grafana/download, and set GRAFANA_BIN to its bin/grafana.`,
  );
  process.exit(1);
}

const readYaml = (file: string) => parse(readFileSync(file, 'utf8'));

/** Compose turns off the checks for updates. These turn off all other requests to other hosts. */
const offline = {
  GF_NEWS_NEWS_FEED_ENABLED: 'false',
  GF_PLUGINS_PLUGIN_ADMIN_ENABLED: 'false',
  GF_PLUGINS_PREINSTALL_DISABLED: 'true',
  GF_PLUGINS_PUBLIC_KEY_RETRIEVAL_DISABLED: 'true',
  GF_SECURITY_DISABLE_GRAVATAR: 'true',
  GF_SNAPSHOTS_EXTERNAL_ENABLED: 'false',
};

/**
 * Starts Grafana on loopback with the settings and provisioning of Compose. `GRAFANA_DASHBOARDS` chooses another folder of dashboards.
 * @param stores uid → address of a Prometheus, which may start later. The first is the default.
 */
export async function startGrafana(stores: Readonly<Record<string, string>>): Promise<Grafana> {
  const command = requireGrafana();
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-grafana-'));
  const dashboards = resolve(process.env.GRAFANA_DASHBOARDS ?? 'dashboards');
  function provision(file: string, list: string, change: (entry: object) => readonly object[]): void {
    const settings = readYaml(`deploy/compose/grafana/provisioning/${file}`);
    mkdirSync(dirname(join(folder, file)));
    writeFileSync(join(folder, file), stringify({ ...settings, [list]: change(settings[list][0]) }));
  }
  provision('dashboards/evictrank.yaml', 'providers', (entry) => [
    { ...entry, options: { path: dashboards } },
  ]);
  provision('datasources/prometheus.yaml', 'datasources', (entry) =>
    Object.entries(stores).map(([uid, url], i) => ({ ...entry, name: uid, uid, url, isDefault: i === 0 })),
  );
  const port = await findFreePort();
  const url = `http://127.0.0.1:${port}`;
  const server = await startChildServer({
    name: 'Grafana',
    command,
    args: ['server', `--homepath=${dirname(dirname(command))}`],
    readyUrl: `${url}/api/dashboards/uid/evictrank-workloads`,
    startTimeoutMs: 300_000,
    folder,
    environment: {
      ...readYaml('docker-compose.yml').services.grafana.environment,
      ...offline,
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: join(dashboards, 'workloads.json'),
      GF_LOG_MODE: 'console',
      GF_PATHS_DATA: join(folder, 'data'),
      GF_PATHS_PLUGINS: join(folder, 'plugins'),
      GF_PATHS_PROVISIONING: folder,
      GF_SERVER_HTTP_ADDR: '127.0.0.1',
      GF_SERVER_HTTP_PORT: String(port),
    },
  });
  return { ...server, url };
}
