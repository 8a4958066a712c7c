/** The panels about evictions and OOM kills in the time range. */
import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { podKey } from '../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { mostEnds } from '../../src/service/metrics/overview-gauges.ts';
import { links } from './links.ts';
import { colors } from './look.ts';
import { timeSeries } from './panels.ts';
import { countedEvictions, inClusters } from './queries.ts';
import { type Columns, table } from './table.ts';

/** The cause of an end can become known later, which makes a second series. */
function lastTime({ name }: { readonly name: string }, matchers: string): Columns[string] {
  const key = `${podKey}, container`;
  const seconds = maxBy(`${key}, cause`, `max_over_time(${select(name, matchers)}[$__range])`);
  return {
    expr: `1000 * topk by (${key}) (1, ${seconds} > time() - $__range_s)`,
    unit: 'time:MMM D, HH:mm',
    pixels: 125,
  };
}

export function endTables(matchers: string): readonly PanelBuilder[] {
  const shared = { width: 24, height: 6, sortBy: 'When', descending: true, noValue: 'None recorded' };
  const limits = `evictrank records the last ${mostEnds} of the last hour at each refresh. The history on its page has all.`;
  return [
    table({
      ...shared,
      title: 'Evicted pods',
      description: `Pods that were evicted in the time range. ${limits}`,
      columns: {
        When: lastTime(metrics.evictionTime, matchers),
        Pod: { label: 'pod', links: links.eviction },
        Namespace: { label: 'namespace' },
        For: { label: 'cause', pixels: 140 },
        Node: { label: 'node', links: links.node },
      },
    }),
    table({
      ...shared,
      title: 'OOM kills',
      description: `The last kill of each container in the time range. ${limits}`,
      columns: {
        When: lastTime(metrics.killTime, matchers),
        Pod: { label: 'pod', links: links.pod },
        Namespace: { label: 'namespace' },
        Container: { label: 'container' },
        Cause: { label: 'cause' },
      },
    }),
  ];
}

export const evictionBars = timeSeries({
  title: 'Evictions',
  description:
    'Evictions that the kubelets counted, by signal. The last step of the graph may be missing, and so may evictions in a step in which a kubelet started.',
  noValue: 'None counted in kubelet_evictions',
  width: 12,
  height: 9,
  style: 'bars',
  lines: {
    '{{cluster}} {{eviction_signal}}': sumBy('cluster, eviction_signal', countedEvictions(inClusters)),
  },
  colorsByEnding: { 'fs\\..*': colors.other, 'pid\\..*': colors.neutral },
});

const killKey = 'cluster, namespace, workload, container, cause';

/** Each replica of evictrank counts every kill. */
export function killRate(matchers: string): ReturnType<typeof timeSeries> {
  const kills = `increase(${select(metrics.oomKills.name, matchers)}[1h])`;
  return timeSeries({
    title: 'OOM kills in an hour',
    description: 'OOM kills of each container in the hour before, by cause, for the ten with the most.',
    noValue: 'None counted',
    width: 24,
    height: 6,
    lines: {
      '{{namespace}}/{{workload}} {{container}}: {{cause}}': `topk(10, round(${maxBy(killKey, sumBy(`instance, ${killKey}`, kills))}))`,
    },
  });
}
