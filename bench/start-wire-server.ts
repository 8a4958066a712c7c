import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ChildServer, startChildServer } from '../demo/child-server.ts';
import { findFreePort } from '../demo/loopback.ts';
import type { FloorPart } from './floor.ts';
import type { KubernetesPlace } from './wire-kubernetes.ts';

export interface ClusterSize {
  readonly pods: number;
  readonly nodes: number;
}

export interface WireServer extends ChildServer {
  readonly url: string;
  readonly kubernetes: KubernetesPlace;
  /** `JSON.parse` of the answers to the refresh that ran at that time. */
  measureParsing(timeMs: number): Promise<FloorPart>;
}

/** The stand-in for Prometheus and Kubernetes, in a separate process. */
export async function startWireServer(size: ClusterSize): Promise<WireServer> {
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
    ],
    folder,
    readyUrl: url,
    startTimeoutMs: 180_000,
  });
  return {
    ...server,
    url,
    kubernetes,
    measureParsing: async (timeMs) =>
      (await (await fetch(`${url}/parsing?timeMs=${timeMs}`)).json()) as FloorPart,
  };
}
