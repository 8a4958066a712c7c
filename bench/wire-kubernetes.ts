/** Answers what the service asks of the Kubernetes API: priority classes, kubelet configurations, and pods with their changes. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { generate } from 'selfsigned';
import { DEFAULT_EVICTION_HARD } from '../src/base/kubelet/threshold.ts';
import { kinds } from '../src/base/kubernetes/objects.ts';
import { type BenchCluster, type BenchPod, briefPods, lastingPods, priorityClasses } from './cluster.ts';
import { podObject } from './pod-object.ts';

export interface KubernetesPlace {
  /** On loopback. */
  readonly port: number;
  /** Receives the files of a service account. */
  readonly folder: string;
}

export const watchPauseMs = 250;

export async function serveKubernetes(
  cluster: BenchCluster,
  { port, folder }: KubernetesPlace,
  clock = (): number => Date.now(),
): Promise<Server> {
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'kubernetes' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] }],
  });
  writeFileSync(join(folder, 'ca.crt'), cert);
  writeFileSync(join(folder, 'token'), 'made-up');
  const { pods } = lastingPods(cluster);
  const watchPods = createPodWatch(cluster, clock);
  const server = createServer({ cert, key }, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://127.0.0.1');
    if (searchParams.has('watch')) watchPods(response, Number(searchParams.get('timeoutSeconds')));
    else if (pathname === kinds.pods.path) response.end(JSON.stringify(podPage(pods, searchParams)));
    else if (pathname === kinds.priorityClasses.path) response.end(JSON.stringify(classList));
    else if (pathname.endsWith('/proxy/configz')) response.end(JSON.stringify(configz));
    else response.writeHead(404).end();
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return server;
}

const classList = {
  kind: 'PriorityClassList',
  items: priorityClasses.flatMap(([name, value]) => (name === '' ? [] : [{ metadata: { name }, value }])),
};

const configz = { kubeletconfig: { evictionHard: DEFAULT_EVICTION_HARD, enforceNodeAllocatable: ['pods'] } };

function podPage(pods: readonly BenchPod[], query: URLSearchParams): object {
  const start = Number(query.get('continue'));
  const end = start + Number(query.get('limit'));
  return {
    kind: 'PodList',
    metadata: { resourceVersion: '1', ...(end < pods.length && { continue: String(end) }) },
    items: pods.slice(start, end).map(podObject),
  };
}

/** Reports each brief pod when it is added and deleted. A new watch resumes after the last report. */
function createPodWatch(
  cluster: BenchCluster,
  clock: () => number,
): (response: ServerResponse, seconds: number) => void {
  let reported: readonly BenchPod[] = [];
  const watches = new Set<ServerResponse>();
  function reportChanges(): void {
    const { pods } = briefPods(cluster, clock());
    if (pods[0]?.uid === reported[0]?.uid) return;
    for (const watch of watches) watch.write(events('DELETED', reported) + events('ADDED', pods));
    reported = pods;
  }
  return (response, seconds) => {
    response.flushHeaders();
    const reporting = setInterval(reportChanges, watchPauseMs);
    watches.add(response);
    const ending = setTimeout(() => {
      clearInterval(reporting);
      watches.delete(response);
      response.end();
    }, seconds * 1000);
    response.once('close', () => {
      clearInterval(reporting);
      watches.delete(response);
      clearTimeout(ending);
    });
  };
}

function events(type: 'ADDED' | 'DELETED', pods: readonly BenchPod[]): string {
  return pods.map((pod) => `${JSON.stringify({ type, object: podObject(pod) })}\n`).join('');
}
