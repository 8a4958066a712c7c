import type { Sample } from '../../base/prometheus/client.ts';
import type { FindNode } from '../../rank/cluster/join/nodes.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { nodeUsageQueries, onFewNodes } from '../../rank/inputs/catalogue/node-peaks.ts';
import { askHistoryInParts, askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import type { NodeUsage } from '../../rank/ranking/node-days.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';

export interface NodesQuestion extends Question {
  readonly nodes: readonly RankedNode[];
  readonly findNode: FindNode;
  /** True if the nodes come from the kubelets, so that their usage is not that of the last scrape. */
  readonly isAheadOfStore?: boolean;
}

/** By `keyOfNode`. */
type UsageByNode = Map<string, NodeUsage>;

export function keyOfNode({ node }: RankedNode): string {
  return joinKey(node.cluster, node.name);
}

/**
 * Reads the memory of nodes at one time. Each node's value comes from the first source that has the node.
 * @throws PrometheusError
 */
export async function readNodeUsage(id: string, question: NodesQuestion): Promise<UsageByNode> {
  const { scope, nodes, findNode } = question;
  const wanted = nodes.filter(({ node }) => node.workingSetBytes !== undefined).map(keyOfNode);
  const names = nodes.map(({ node }) => node.name);
  const usage: UsageByNode = new Map();
  const fields = Object.entries(nodeUsageQueries(scope)).map(async ([name, { keys, queries }]) => {
    const field = name as keyof NodeUsage;
    const found = new Set<string>();
    const ask = (source: number): Promise<readonly Sample[]> =>
      askHistoryInParts(keys.node, (matchers) => {
        const query = nodeUsageQueries(narrow(scope, [...onFewNodes(names, keys.node), ...matchers]))[field]
          ?.queries[source];
        return askSamples(id, query as string, question);
      });
    // A command that adds Prometheus to the kubelets' answer has a deadline, so it queries all sources at once.
    const early = question.isAheadOfStore ? await Promise.all([...queries.keys()].map(ask)) : [];
    for (const source of queries.keys()) {
      const samples = early[source] ?? (await ask(source));
      const preferred = new Set(found);
      for (const sample of samples) {
        const key = findNode(sample, keys);
        if (key === undefined || preferred.has(key)) continue;
        found.add(key);
        const nodeUsage: Partial<Record<keyof NodeUsage, number | undefined>> = usage.getOrInsertComputed(
          key,
          () => ({}),
        );
        nodeUsage[field] = Math.max(nodeUsage[field] ?? 0, sample.value);
      }
      if (wanted.every((key) => found.has(key))) return;
    }
  });
  await Promise.all(fields);
  return usage;
}
