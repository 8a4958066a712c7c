import type { RangeQuery, Series } from '../../base/prometheus/client.ts';
import { groupBy, labelMatcher } from '../../base/prometheus/promql.ts';
import { podKey } from '../../rank/cluster/names/keys.ts';
import { containerLimitQuery, containerUsageQuery } from '../../rank/inputs/containers/container-limits.ts';
import { askByName, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { inCluster, series } from '../../rank/inputs/queries/scope.ts';
import { type GrowingContainer, growingContainer } from '../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { containerKey } from '../../sources/outlook/node-growth.ts';

/** Returns the containers that were on a node at each step of a period. @throws PrometheusError */
export async function readContainers(
  node: RankedNode['node'],
  backend: Backend,
  period: Pick<RangeQuery, 'startMs' | 'endMs' | 'stepMs'>,
): Promise<(atMs: number) => readonly GrowingContainer[]> {
  const scope = inCluster(backend.scope, node.cluster);
  const { ksm, cadvisor } = scope.labels;
  const ask = async (query: string): Promise<readonly Series[]> =>
    (await backend.client.range({ id: 'backtest', query, ...period })).rows;
  const namesIn = (rows: readonly Series[]): string[] => [
    ...new Set(rows.flatMap(({ labels }) => labels[ksm.pod] ?? [])),
  ];
  const info = series(scope, 'kube_pod_info', labelMatcher(ksm.node, '=', node.name));
  const onNode = await ask(groupBy([ksm.cluster, ksm.namespace, ksm.pod], info));
  const limited = await askByName(namesIn(onNode), (names) => ask(containerLimitQuery(scope, names)));
  const used = await askByName(namesIn(onNode), (names) => ask(containerUsageQuery(scope, names)));
  const presence = new Map(onNode.map((row) => [podKey(row, ksm), new Set(row.timesMs)]));
  const limitsOf = new Map(limited.map((row) => [containerKey(row, ksm), valuesByTime(row)]));
  const containers = used.map((row) => ({
    timesOnNode: presence.get(podKey(row, cadvisor)),
    usage: valuesByTime(row),
    limits: limitsOf.get(containerKey(row, cadvisor)),
  }));
  return (atMs) =>
    containers
      .filter(({ timesOnNode }) => timesOnNode?.has(atMs))
      .map(({ usage, limits }) =>
        growingContainer((minutes) => usage.get(atMs - minutes * 60_000), limits?.get(atMs)),
      );
}

export function valuesByTime(row: Series | undefined): ReadonlyMap<number, number> {
  return new Map(row?.timesMs.map((atMs, i) => [atMs, row.values[i] as number]));
}
