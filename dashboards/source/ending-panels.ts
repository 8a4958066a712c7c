/** The panels about evictions and OOM kills in the time range. */
import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { podKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { maxEnds } from '../../src/show/service/metrics/overview-gauges.ts';
import { column } from './columns.ts';
import { countedEvictions, killsWithoutRestart, killsWithRestart, lastKill } from './ending-queries.ts';
import { narrowingList } from './hidden-lists.ts';
import { idOf } from './layout.ts';
import { links } from './links.ts';
import { colors, killColor } from './look.ts';
import { hoursOfWeek, legendLine, minStep, timeSeries } from './panels.ts';
import { podsIn } from './pod-names.ts';
import { inClusters, inStep } from './queries.ts';
import { type Columns, table } from './table.ts';

/** The cause of an end can become known later, which makes a second series. */
function lastTime({ name }: { readonly name: string }, key: string, matchers: string): Columns[string] {
  const seconds = maxBy(`${key}, cause`, `max_over_time(${select(name, matchers)}[$__range])`);
  return {
    expr: `1000 * topk by (${key}) (1, ${seconds} > time() - $__range_s)`,
    unit: 'time:MMM D, HH:mm',
    pixels: 120,
  };
}

export function endTables(matchers: string): readonly PanelBuilder[] {
  const shared = {
    width: 24,
    height: 8,
    sortBy: 'Ended',
    descending: true,
    noValue: 'None was recorded in the time range',
  };
  const limits = `evictrank records the last ${maxEnds} of the last hour at each refresh. The history in its web UI has all.`;
  return [
    table({
      ...shared,
      title: 'Evicted pods',
      description: `Pods that were evicted in the time range. ${limits}`,
      columns: {
        ...column.evictedPod,
        Ended: lastTime(metrics.evictionTime, podKey, matchers),
        Node: { label: 'node', links: links.nodeOfEviction },
        Signal: { label: 'cause', pixels: 136 },
      },
    }),
    table({
      ...shared,
      title: 'Last OOM kill of each container',
      description: `In the time range. ${limits}`,
      columns: {
        ...column.killedPod,
        Container: { label: 'container' },
        Ended: lastTime(metrics.killTime, `${podKey}, container`, matchers),
        Cause: { label: 'cause' },
      },
    }).id(idOf({ type: 'table', title: 'OOM kills' })),
  ];
}

const inTimeLine = (selector: string): string => `max_over_time(${selector}[$__range]) > 0`;

export const timeLineVariables = [
  narrowingList('killed_pods', 'pod', inTimeLine(lastKill(inClusters))),
  narrowingList('evicting_kubelets', 'instance', inTimeLine(select('kubelet_evictions', inClusters))),
];
const evictingKubelets = `instance=~"\${${'evicting_kubelets:pipe'}}"`;

export const timeLine = timeSeries({
  title: 'Evictions and OOM kills',
  description:
    'From the kubelets and kube-state-metrics, so it includes the time before evictrank was installed. Kills are restarts of containers whose last end was an OOM kill. Evictions can be missing in a step in which their kubelet started.',
  noValue: 'None recorded by the kubelets or kube-state-metrics',
  width: 10,
  height: 8,
  style: 'bars',
  lines: {
    Evictions: `sum(${countedEvictions(evictingKubelets)}) > 0`,
    'OOM kills': `sum(${killsWithRestart(inClusters, podsIn('killed_pods'))})`,
    'OOM kills without restart': `sum(${killsWithoutRestart(inClusters)})`,
  },
  colorsByEnding: { Evictions: colors.bad, 'OOM kills.*': killColor },
})
  .maxDataPoints(hoursOfWeek)
  .interval(minStep)
  .legend(legendLine('sum'));

const killKey = 'cluster, namespace, workload, container, cause';

/** Each replica of evictrank counts every kill. */
export function killRate(matchers: string): ReturnType<typeof timeSeries> {
  const kills = select(metrics.oomKillsLastHour.name, matchers);
  return timeSeries({
    title: 'OOM kills in an hour',
    description: 'OOM kills of each container in the hour before, by cause, for the ten with the most.',
    noValue: 'None counted',
    width: 24,
    height: 6,
    lines: {
      '{{cluster}} {{namespace}}/{{workload}} {{container}}: {{cause}}': `topk(10, ${maxBy(killKey, inStep('max', kills))})`,
    },
  }).interval(minStep);
}
