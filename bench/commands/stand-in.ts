/** Answers the queries of `check` and `review` like a Prometheus with a crowded cluster. It evaluates no PromQL. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { BenchPod } from '../cluster.ts';
import { matrixBody, ruleFor, usageMetric, vectorHead, vectorRows, vectorTail } from '../wire-answers.ts';
import type { Row } from '../wire-rule.ts';
import type { CrowdedCluster } from './crowded-cluster.ts';

export interface StandIn {
  readonly url: string;
  stop(): void;
}

export async function startStandIn(cluster: CrowdedCluster): Promise<StandIn> {
  const byName = new Map(cluster.pods.map((pod) => [pod.name, pod]));
  const server = createServer(async (request, response) => {
    const form = new URLSearchParams(await text(request));
    const names = /\bpod=~?"([^"]+)"/.exec(form.get('query') ?? '')?.[1]?.split('|');
    const pods = names?.flatMap((name) => byName.get(name) ?? []) ?? cluster.pods;
    response.setHeader('Content-Type', 'application/json');
    Readable.from(answer({ ...cluster, pods }, form)).pipe(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => void server.close(),
  };
}

function* answer(cluster: CrowdedCluster, form: URLSearchParams): Generator<string> {
  const query = form.get('query') ?? '';
  const timeMs = (name: string): number => Number(form.get(name)) * 1000;
  if (form.has('step')) {
    const pods = query.includes(usageMetric) ? cluster.pods : [];
    yield* matrixBody({ ...cluster, pods }, { startMs: timeMs('start'), endMs: timeMs('end') });
    return;
  }
  yield vectorHead;
  yield* vectorRows(rowsFor(cluster, query), timeMs('time'));
  yield vectorTail;
}

/** A refresh doesn't query containers, and its cluster has no nodes in danger. */
function rowsFor(cluster: CrowdedCluster, query: string): Iterable<Row> {
  const { pods, nodes } = cluster;
  const rule = ruleFor(query);
  const [, ofContainers] =
    /^\w+ by \([^)]*container[^)]*\) \(kube_pod_container_(\w+)(?:\{\})?\)$/.exec(query) ?? [];
  if (ofContainers === 'info') return pods.map((pod): Row => [containerOf(pod), 1]);
  if (ofContainers === 'resource_requests') return pods.flatMap(resourceRows);
  if (ofContainers === 'resource_limits')
    return pods.filter(({ qosClass }) => qosClass === 'Guaranteed').flatMap(resourceRows);
  // No pod is pending.
  if (query.includes('node=""')) return [];
  if (rule?.stored?.metric === 'node_memory_working_set_bytes')
    return nodes.map(({ name, workingSetBytes }): Row => [{ node: name }, workingSetBytes]);
  return rule?.rows(cluster, 0) ?? [];
}

function containerOf({ namespace, name, uid }: BenchPod): Row[0] {
  return { container: 'app', namespace, pod: name, uid };
}

function resourceRows(pod: BenchPod): readonly Row[] {
  if (pod.requestBytes === 0) return [];
  return [
    [{ ...containerOf(pod), resource: 'cpu' }, 0.25],
    [{ ...containerOf(pod), resource: 'memory' }, pod.requestBytes],
  ];
}
