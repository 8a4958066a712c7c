import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type ChildServer, startChildServer } from '../demo/child-server.ts';
import { findFreePort } from '../demo/loopback.ts';
import { type KubernetesPlace, watchPauseMs } from './wire-kubernetes.ts';

export interface ClusterSize {
  readonly pods: number;
  readonly nodes: number;
}

export interface WireServer extends ChildServer {
  readonly url: string;
  readonly kubernetes: KubernetesPlace;
  /** Moves a given clock, and waits until the watches of pods have been told. */
  advanceTo(timeMs: number): Promise<void>;
}

/** The stand-in for Prometheus and Kubernetes, in a separate process. With `startMs`, it has a given clock. */
export async function startWireServer(size: ClusterSize, startMs?: number): Promise<WireServer> {
  const port = await findFreePort();
  const url = `http://127.0.0.1:${port}`;
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-bench-'));
  const kubernetes = { port: await findFreePort(), folder };
  const server = await startChildServer({
    name: 'the stand-in for Prometheus',
    command: process.execPath,
    args: [
      fileURLToPath(new URL('run.mjs', import.meta.url)),
      'wire-server.ts',
      ...[`--port=${port}`, `--pods=${size.pods}`, `--nodes=${size.nodes}`],
      ...[`--kubernetes-port=${kubernetes.port}`, `--folder=${folder}`],
      ...(startMs === undefined ? [] : [`--start-ms=${startMs}`]),
    ],
    folder,
    readyUrl: url,
    startTimeoutMs: 180_000,
  });
  return {
    ...server,
    url,
    kubernetes,
    async advanceTo(timeMs) {
      await (await fetch(`${url}/clock/${timeMs}`, { headers: { connection: 'close' } })).text();
      await delay(1.2 * watchPauseMs);
    },
  };
}
