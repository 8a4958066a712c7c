/** Answers the queries of `check`, `review` and `backtest` like a Prometheus with a crowded cluster. It evaluates no PromQL. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { podUsageSources } from '../../src/rank/inputs/queries/usage-sources.ts';
import { plainScope } from '../../test/support/plain-scope.ts';
import type { BenchPod } from '../cluster.ts';
import { matrixBody, ruleFor, vectorHead, vectorRows, vectorTail } from '../wire-answers.ts';
import { ledgerRows } from '../wire-ledger.ts';
import type { Row } from '../wire-rule.ts';
import type { CrowdedCluster, CrowdedNode } from './crowded-cluster.ts';

export interface StandIn {
  readonly url: string;
  stop(): void;
}

export async function startStandIn(cluster: CrowdedCluster): Promise<StandIn> {
  const byName = new Map(cluster.pods.map((pod) => [pod.name, pod]));
  const byCreator = Map.groupBy(cluster.pods, ({ createdBy }) => createdBy.name);
  const nodesByName = new Map(cluster.nodes.map((node) => [node.name, node]));
  const server = createServer(async (request, response) => {
    const form = new URLSearchParams(await text(request));
    const namesIn = (matcher: RegExp): string[] | undefined =>
      matcher.exec(form.get('query') ?? '')?.[1]?.split('|');
    // Only lists of names. The ledger's answers apply the patterns that split a large cluster.
    const pods =
      namesIn(/\bpod=~?"([\w|-]+)"/)?.flatMap((name) => byName.get(name) ?? []) ??
      namesIn(/\bcreated_by_name=~?"([^"]+)"/)?.flatMap((name) => byCreator.get(name) ?? []) ??
      cluster.pods;
    // A matcher for a kubelet also has the node's short host name.
    const nodes = namesIn(/\bnode=~?"([^"]+)"/)?.flatMap(
      (name) => nodesByName.get(name.replaceAll('\\', '')) ?? [],
    );
    const node = nodes?.length === 1 ? nodes[0] : undefined;
    response.setHeader('Content-Type', 'application/json');
    Readable.from(answer({ ...cluster, pods }, form, node)).pipe(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => void server.close(),
  };
}

/** @param node set if the query is about one node. */
function* answer(
  cluster: CrowdedCluster,
  form: URLSearchParams,
  node: CrowdedNode | undefined,
): Generator<string> {
  const query = form.get('query') ?? '';
  const timeMs = (name: string): number => Number(form.get(name)) * 1000;
  if (form.has('step')) {
    // Any one series shows how long the history is.
    const isOfHistory = query.startsWith('count(kube_node_info');
    const steps = { startMs: timeMs('start'), endMs: timeMs('end'), stepMs: timeMs('step') };
    yield* isOfHistory
      ? matrixBody(
          podUsageSources[0].peakQuery(plainScope, '1h'),
          { ...cluster, pods: cluster.pods.slice(0, 1) },
          steps,
        )
      : matrixBody(query, cluster, steps);
    return;
  }
  yield vectorHead;
  yield* vectorRows(node === undefined ? rowsFor(cluster, query) : nodeRows(node, query), timeMs('time'));
  yield vectorTail;
}

/** A refresh doesn't query containers, and its cluster has no nodes in danger. */
function rowsFor(cluster: CrowdedCluster, query: string): Iterable<Row> {
  const { pods, nodes } = cluster;
  const ofLedger = ledgerRows(query, cluster);
  if (ofLedger !== undefined) return ofLedger(0);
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

/** A node kept its size, and never used more than now. */
function nodeRows({ ip, podsBytes, workingSetBytes }: CrowdedNode, query: string): readonly Row[] {
  if (query.includes('kube_node_info')) return [[{ internal_ip: ip }, 1]];
  if (!query.startsWith('max_over_time')) return [];
  return [[{}, query.includes('kubepods') ? podsBytes : workingSetBytes]];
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
