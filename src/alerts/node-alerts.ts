import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { evictedPods } from './evicted-pods.ts';
import {
  evictionsIn,
  headroom,
  nodeKey,
  onWatchedNodes,
  ownLabels,
  podNameKey,
  type RuleSettings,
} from './promql.ts';
import { bytes, ifNodeEvicts, listOf, nextPods, theNode } from './wording.ts';

/** With more headroom than this share of its allocatable memory, a node is never near an eviction. */
export const nearShare = 0.25;

/** One alert per node and stage: about to evict, evicting, has evicted. */
export function nodeAlerts(settings: RuleSettings): readonly Alert[] {
  const relative = `${headroom} / ${maxBy(nodeKey, metrics.nodeMemoryAllocatable.name)}`;
  const evicted = evictedPods((reason) =>
    ownLabels(settings, ['namespace', 'pod'], select('kube_pod_status_reason', reason)),
  );
  const lastPods = `last_over_time(${select(metrics.podInfo.name, 'cluster=%q', 'node=%q')}[20m])`;
  return [
    {
      alert: 'EvictrankNodeUnderMemoryPressure',
      severity: 'critical',
      expr: `-${headroom} > 0${onWatchedNodes(settings)}`,
      // The kubelet evicts a pod every 10 s, so pressure that lasts this long is not relieved by evictions.
      for: '2m',
      keepFiringFor: '5m',
      summary: 'A node is out of memory and the kubelet is evicting pods.',
      description: `${theNode} ${ifNodeEvicts(`is ${bytes} below its eviction threshold. Next: ${nextPods(settings)}`)}. Free memory now: \`kubectl cordon {{ $labels.node }}\`, then delete or scale down a pod you can spare.`,
      page: 'node',
    },
    {
      alert: 'EvictrankNodeNearEviction',
      severity: 'warning',
      // Almost no headroom is left, or the trends of the last hour and of the last ten minutes both reach 0 within an hour.
      expr: `${headroom} > 0
and (
  ${headroom} < ${512 * 2 ** 20}
  and ${relative} < 0.05
  or
  predict_linear(${headroom}[1h:1m], 3600) < 0
  and predict_linear(${headroom}[10m:1m], 3600) < 0
  and ${relative} < ${nearShare}
)${onWatchedNodes(settings)}`,
      for: '15m',
      keepFiringFor: '5m',
      summary: 'A node is about to run out of memory.',
      description: `${theNode} ${ifNodeEvicts(`evicts its first pod if its pods use another ${bytes}. Next: ${nextPods(settings)}`)}. See what grows on the page or with \`kubectl evictrank node {{ $labels.node }}\`, and move or restart it.`,
      page: 'node',
    },
    {
      alert: 'EvictrankPodsEvicted',
      severity: 'warning',
      expr: `sum by (${nodeKey}) (
  ${evictionsIn('15m', settings)}
) > 0
unless on (${nodeKey})
last_over_time(ALERTS{alertname=~"EvictrankNodeUnder(Memory|Disk)Pressure",alertstate="firing"}[20m])${onWatchedNodes(settings)}`,
      // If the pressure lasts, the critical alert fires first.
      for: '5m',
      keepFiringFor: '5m',
      summary: 'The kubelet evicted pods.',
      description: `${theNode} evicted pods ({{ $value }} in 15 minutes). Evicted: ${listOf(
        `max by (namespace, pod) (${lastPods} and on (${podNameKey}) ${evicted})`,
        ['cluster', 'node'],
        { each: '{{ $one.Labels.namespace }}/{{ $one.Labels.pod }}', otherwise: 'no longer listed' },
      )}. \`evictrank evictions\` shows the signal and the cause of each: memory, disk, process IDs, or a storage limit of the pod.`,
      page: 'node',
    },
  ];
}
