import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type ChildServer, startChildServer } from '../demo/child-server.ts';
import { findFreePort } from '../demo/loopback.ts';
import type { RefreshStage } from '../src/sources/refresh-stages.ts';
import type { WireServer } from './start-wire-server.ts';

/** The log line of one refresh. */
export interface RefreshLine {
  /** When it ended, as ISO text. */
  readonly time: string;
  readonly durationSeconds: number;
  readonly pods: number;
  readonly nodes: number;
  readonly windowCoverageRatio: number;
  /** Earlier releases log neither. */
  readonly peakCoverageRatio?: number;
  readonly plannedChanges?: number;
  readonly stageSeconds: Readonly<Partial<Record<RefreshStage, number>>>;
}

/** Figures of the probe inside the service. */
export interface ProbeFigures {
  readonly loopDelayMs: { readonly p50: number; readonly p99: number; readonly max: number };
  readonly rssBytes: number;
  readonly maxRssBytes: number;
  readonly cpuSeconds: number;
}

/** The built service as its own process, with a probe loaded into it. */
export interface MeasuredService extends ChildServer {
  readonly url: string;
  /** Counts from the end of the next refresh. */
  setRefreshInterval(intervalMs: number): Promise<void>;
  /** Reads the probe; its event-loop delays are those since the last reset. `skip-hour` moves the clock. */
  probe(action?: 'reset' | 'skip-hour'): Promise<ProbeFigures>;
  /** The next successful refresh; rejects after ten minutes without one. */
  nextRefresh(): Promise<RefreshLine>;
}

const longestRefreshMs = 600_000;
const fileOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** What is measured; by default, this clone's program without further flags. */
export interface ServiceChoice {
  /** The path of `main.js`. */
  readonly program?: string;
  readonly flags?: readonly string[];
}

/** Starts Node.js in the cgroup that `BENCH_CGROUP` names, if it is set. */
function nodeCommand(): readonly [string, ...string[]] {
  if (!process.env.BENCH_CGROUP) return [process.execPath];
  const script = 'echo $$ > "$0/cgroup.procs" && exec "$@"';
  return ['sh', '-c', script, process.env.BENCH_CGROUP, process.execPath];
}

/** With everything that it can read from Kubernetes. */
export async function startMeasuredService(
  { url: prometheusUrl, kubernetes }: WireServer,
  options: ServiceChoice & { readonly refreshIntervalSeconds?: number } = {},
): Promise<MeasuredService> {
  const [port, probePort] = [await findFreePort(), await findFreePort()];
  const url = `http://127.0.0.1:${port}`;
  const [command, ...before] = nodeCommand();
  const server = await startChildServer({
    name: 'evictrank',
    command,
    args: [
      ...before,
      `--import=${fileOf('service-probe.mjs')}`,
      options.program ?? fileOf('../dist/main.js'),
      'serve',
      `--prometheus.url=${prometheusUrl}`,
      `--web.listen-address=127.0.0.1:${port}`,
      ...(options.refreshIntervalSeconds ? [`--refresh.interval=${options.refreshIntervalSeconds}s`] : []),
      ...['priority-classes', 'kubelet-thresholds', 'pod-specs'].map((name) => `--kubernetes.${name}=true`),
      ...(options.flags ?? []),
    ],
    readyUrl: `${url}/-/healthy`,
    environment: {
      BENCH_PROBE_PORT: String(probePort),
      BENCH_ACCOUNT_FOLDER: kubernetes.folder,
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String(kubernetes.port),
    },
  });

  let seen = '';
  async function nextRefresh(): Promise<RefreshLine> {
    const giveUpAt = performance.now() + longestRefreshMs;
    for (;;) {
      const line = refreshLines(server.output()).find(({ time }) => time > seen);
      if (line !== undefined) {
        seen = line.time;
        return line;
      }
      if (performance.now() > giveUpAt || (await isGone(server))) {
        throw new Error(`the service has not refreshed: ${server.output()}`);
      }
      await delay(20);
    }
  }

  return {
    ...server,
    url,
    async setRefreshInterval(intervalMs) {
      await (await fetch(`http://127.0.0.1:${probePort}/interval/${intervalMs}`)).arrayBuffer();
    },
    async probe(action) {
      const response = await fetch(`http://127.0.0.1:${probePort}/${action ?? ''}`);
      return (await response.json()) as ProbeFigures;
    },
    nextRefresh,
  };
}

function refreshLines(output: string): RefreshLine[] {
  return output.split('\n').flatMap((text) => {
    if (!text.startsWith('{') || !text.endsWith('}')) return [];
    const line = JSON.parse(text) as RefreshLine & { readonly msg: string };
    // A restarted thread would hide that it ran out of memory.
    if (line.msg === 'refresh failed') throw new Error(`a refresh failed: ${text}`);
    return line.msg === 'refreshed' ? [line] : [];
  });
}

function isGone(server: ChildServer): Promise<boolean> {
  return Promise.race([server.gone.then(() => true), delay(0).then(() => false)]);
}
