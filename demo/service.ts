import { fileURLToPath } from 'node:url';
import { type ChildServer, startChildServer } from './child-server.ts';
import type { DemoCluster } from './cluster/description.ts';

export interface DemoService extends ChildServer {
  /** Base address without a trailing slash. */
  readonly url: string;
}

/** The built program. */
export const program = fileURLToPath(new URL('../dist/main.js', import.meta.url));

/** The option with the values of the cluster's PriorityClasses, which no exporter has. */
export function priorityClassesFlag({ priorityClasses }: Pick<DemoCluster, 'priorityClasses'>): string {
  const classes = Object.entries(priorityClasses).map(([name, value]) => `${name}=${value}`);
  return `--priority-classes=${classes.join(',')}`;
}

/** The variables that give commands the settings of the demo's service. */
export function commandEnvironment(prometheusUrl: string, cluster: DemoCluster): Record<string, string> {
  return {
    EVICTRANK_PROMETHEUS_URL: prometheusUrl,
    EVICTRANK_PRIORITY_CLASSES: priorityClassesFlag(cluster).replace('--priority-classes=', ''),
    // The made-up cluster doesn't belong in the user's cache folder.
    EVICTRANK_WINDOW_CACHE: 'none',
  };
}

/** Starts the built service against a Prometheus and waits for its first snapshot. */
export async function startService(
  prometheusUrl: string,
  cluster: DemoCluster,
  port: number,
): Promise<DemoService> {
  const url = `http://127.0.0.1:${port}`;
  const server = await startChildServer({
    name: 'evictrank',
    command: process.execPath,
    args: [
      program,
      'serve',
      `--prometheus.url=${prometheusUrl}`,
      `--web.listen-address=127.0.0.1:${port}`,
      priorityClassesFlag(cluster),
      '--team-label=team',
      '--refresh.interval=15s',
    ],
    readyUrl: `${url}/-/ready`,
    startTimeoutMs: 180_000,
  });
  return { ...server, url };
}
