/** Whole weeks of pools, with a sample every four minutes. Each lifetime is `[from, until]` in hours ago. */
// cspell:ignore nodegroup nodepool
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { only, range } from '../../sources/pool-store.ts';
import { clusterOf } from '../../support/cluster.ts';

const storedHours = 172;

/** A series with the value 1. */
export function present(labels: Record<string, string>, from = storedHours, until = 0): WrittenSeries {
  const timesMs = range(Math.floor((from - until) * 15) + 1).map((i) => ago(from) + i * 4 * minuteMs);
  return { labels, timesMs, values: timesMs.map(() => 1) };
}

/** A week of nodes of 16Gi. The node `web-1` is in the pool `web`. The pool `karpenter` has Karpenter's label. */
export function weekOf(
  nodes: Record<string, number[]>,
  pods: PodSpec[],
  hours = storedHours,
): WrittenSeries[] {
  const names = Object.keys(nodes);
  const built = clusterOf({ nowMs, nodes: names.map((name) => ({ name })), pods });
  const cluster = { ...built, nodes: built.nodes.map((node, i) => ({ ...node, ip: `10.0.0.${i + 1}` })) };
  const period = { startMs: ago(hours), endMs: nowMs, recentMs: hours * hourMs, usageStepMs: 4 * minuteMs };
  const pools = names.map((node) => {
    const [pool = ''] = node.split('-');
    const key = pool === 'karpenter' ? 'label_karpenter_sh_nodepool' : 'label_eks_amazonaws_com_nodegroup';
    return present({ __name__: 'kube_node_labels', node, [key]: pool }, hours);
  });
  const others = [...seriesOf(cluster, period)].filter(
    ({ labels }) => !/_labels$|cronjob/.test(labels.__name__ ?? ''),
  );
  return [...others, ...pools].flatMap((series) => {
    const { node, instance, namespace } = series.labels;
    const name = node ?? cluster.nodes.find(({ ip }) => instance?.startsWith(`${ip}:`))?.name;
    const [from, until = 0] = nodes[name ?? ''] ?? [];
    return from === undefined || namespace === 'shop'
      ? [series]
      : only(series, (ms) => ms >= ago(from) && ms <= ago(until));
  });
}
