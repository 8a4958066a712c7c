/** Pools whose nodes and pods come and go, in a real Prometheus. */
// cspell:ignore nodegroup
import { onTestFinished } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../demo/cluster/pod.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { ago, deployed, nowMs } from '../rank/ledger/world.ts';
import { firingSteps, scrapesOf } from '../show/alerts/timeline.ts';
import { loopAt } from '../show/service/loop-at.ts';
import { clusterOf } from '../support/cluster.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { commandOutput } from '../support/review.ts';

export const range = (length: number) => Array.from({ length }, (_, i) => i);
export const on = (node: string, name: string, life: number[], container: ContainerSpec): PodSpec => ({
  ...deployed(name, life, container),
  node,
});

export function only(
  { labels, timesMs, values }: WrittenSeries,
  isKept: (ms: number) => boolean,
): WrittenSeries[] {
  const kept = {
    labels,
    timesMs: timesMs.filter(isKept),
    values: values.filter((_, i) => isKept(timesMs[i] ?? 0)),
  };
  return kept.timesMs.length > 0 ? [kept] : [];
}

/** A series with the value 1 between two times, in hours ago. */
export function present(labels: Record<string, string>, from = 48, until = 0): WrittenSeries {
  const timesMs = range(Math.round((from - until) * 60) + 1).map((i) => ago(from) + i * minuteMs);
  return { labels, timesMs, values: timesMs.map(() => 1) };
}

/** 48 hours of nodes of 16Gi, each with its lifetime in hours ago. The node `web-1` is in the pool `web`. */
export function seriesFor(nodes: Record<string, number[]>, pods: PodSpec[]): WrittenSeries[] {
  const names = Object.keys(nodes);
  const cluster = clusterOf({
    nowMs,
    priorityClasses: { high: 1000 },
    nodes: names.map((name) => ({ name })),
    pods,
  });
  const withAddresses = {
    ...cluster,
    nodes: cluster.nodes.map((one, i) => ({ ...one, ip: `10.0.0.${i + 1}` })),
  };
  const period = {
    startMs: ago(48),
    endMs: nowMs,
    recentMs: 48 * hourMs,
    stateStepMs: minuteMs,
    usageStepMs: minuteMs,
  };
  const pools = names.map((node) =>
    present({
      __name__: 'kube_node_labels',
      node,
      label_eks_amazonaws_com_nodegroup: node.split('-')[0] ?? '',
    }),
  );
  const others = [...seriesOf(withAddresses, period)].filter(
    ({ labels }) => !labels.__name__?.endsWith('_labels'),
  );
  return [...others, ...pools].flatMap((one) => {
    const name =
      one.labels.node ??
      withAddresses.nodes.find(({ ip }) => one.labels.instance?.startsWith(`${ip}:`))?.name;
    const [from, until = 0] = nodes[name ?? ''] ?? [];
    return from === undefined || one.labels.namespace === 'shop'
      ? [one]
      : only(one, (ms) => ms >= ago(from) && ms <= ago(until));
  });
}

export async function store(series: WrittenSeries[]) {
  const { url, stop } = await startPrometheusWith(series);
  onTestFinished(() => stop());
  const text = (...args: string[]) =>
    commandOutput(nowMs, [...args, `--prometheus.url=${url}`, '--priority-classes=high=1000']);
  const json = async (...args: string[]) => JSON.parse(await text(...args, '--output=json'));
  return {
    url,
    pool: async (name: string) =>
      (await json('review')).capacity[0].pools.find((one: { pool: string }) => one.pool === name),
    json,
    /** The opening sentences of a review, and those about its pools. */
    async review(hoursAgo = 0) {
      const output = await commandOutput(ago(hoursAgo), [
        'review',
        `--prometheus.url=${url}`,
        '--output=json',
      ]);
      const [{ summary, pools }] = JSON.parse(output).capacity;
      return [
        ...summary,
        ...pools.map(({ pool, advice }: Record<string, string>) => `${pool}: ${advice}`),
      ].join('\n');
    },
    /** Runs the service until now, and the default rules in promtool. Returns when the alert fires, in minutes ago. */
    async firing(alert: string, minutes: number, step = 5) {
      const service = loopAt(url, { 'priority-classes': ['high=1000'] });
      const served = [];
      for (let left = minutes; left >= 0; left -= step) served.push((await service.at(left)).snapshot);
      const periods = firingSteps(await commandOutput(nowMs, ['alerts']), alert, scrapesOf(served), step);
      return periods.map((period) => period.map((i) => minutes - i * step));
    },
  };
}
