/** The stand-in's answers to the range queries about nodes. */
import type { BenchCluster } from './cluster.ts';
import { nodeRules } from './wire-node-rules.ts';
import type { Row } from './wire-rule.ts';

/** The stand-in counts no samples of pods (wire-ledger.ts), so their requests are always joined, as in a large cluster. */
function requestsOnNodes({ pods }: BenchCluster): Row[] {
  const sums = new Map<string, number>();
  const counts = new Map<string, number>();
  for (const { node, requestBytes } of pods) {
    sums.set(node, (sums.get(node) ?? 0) + requestBytes);
    counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  return [...sums].flatMap(([node, bytes]): Row[] => [
    [{ node, resource: 'memory' }, bytes],
    [{ node, resource: 'cpu' }, 5],
    [{ node, resource: 'pods' }, counts.get(node) ?? 0],
  ]);
}

/** The rows are the same at each step. */
export function nodeWeekRows(query: string, cluster: BenchCluster, timeMs: number): Iterable<Row> {
  if (query.startsWith('sum by (node, resource)')) return requestsOnNodes(cluster);
  const isOfNodes = /^(?:label_replace\()?max by \(node(?:, instance)?\) |node_filesystem_avail_bytes/.test(
    query,
  );
  return (isOfNodes && nodeRules.find(({ matches }) => matches.test(query))?.rows(cluster, timeMs)) || [];
}
