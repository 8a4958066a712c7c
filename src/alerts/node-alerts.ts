import { maxBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { memoryCause } from './causes.ts';
import { admittedMetric, evictedPods } from './evicted-pods.ts';
import {
  everyPod,
  evictionsIn,
  headroom,
  nodeKey,
  onWatchedNodes,
  ownLabels,
  podNameKey,
  type RuleSettings,
} from './promql.ts';
import { keepFiringMinutes, waited } from './wait.ts';
import { bytes, evictingSteps, ifNodeEvicts, listOf, nextPods, theNode } from './wording.ts';

/** The pods of the alert's node that were evicted in the last 20 minutes, and are still listed. */
function lastEvicted(settings: RuleSettings): string {
  const ofPods = (vector: string): string => ownLabels(settings, ['namespace', 'pod'], vector);
  const evicted = (offset: string): string =>
    evictedPods((reason) => ofPods(`${select('kube_pod_status_reason', reason)}${offset}`));
  // evictrank misses a pod that ends between two refreshes, and kube-state-metrics may have its node in another label.
  const listed = ofPods(select('kube_pod_info', `${settings.clusterLabel}=%q`, 'node=%q'));
  const admitted = `${listed} and on (${podNameKey}) ${ofPods(admittedMetric)}`;
  const ranked = everyPod('cluster=%[1]q,node=%[2]q', '20m');
  const fresh = `${evicted('')} unless on (${podNameKey}) ${evicted(' offset 20m')}`;
  return listOf(
    `max by (namespace, pod) ((${admitted} or ${ranked}) and on (${podNameKey}) (${fresh}))`,
    ['cluster', 'node'],
    { each: '{{ $one.Labels.namespace }}/{{ $one.Labels.pod }}', otherwise: 'unknown' },
  );
}

/** ` for memory.available`: the signals that the kubelet counted. */
function evictionSignals(settings: RuleSettings): string {
  const signals = `${evictionsIn('15m', settings).replaceAll(/\s+/g, ' ')} > 0`;
  const isOwn = 'and (eq .Labels.node $labels.node) (eq .Labels.cluster $labels.cluster)';
  return `{{ $word := " for" }}{{ range query \`${signals}\` }}{{ if ${isOwn} }}{{ $word }} {{ .Labels.eviction_signal }}{{ $word = " and" }}{{ end }}{{ end }}`;
}

/** One alert per node and stage: about to evict, evicting, has evicted. */
export function nodeAlerts(settings: RuleSettings): readonly Alert[] {
  const wait = waited({
    alert: 'EvictrankNodeNearEviction',
    key: nodeKey,
    near: metrics.nodeNearEviction.name,
    headroom: metrics.nodeEvictionHeadroom.name,
  });
  return [
    {
      alert: 'EvictrankNodeUnderMemoryPressure',
      severity: 'critical',
      expr: `-${headroom} > 0${onWatchedNodes(settings)}`,
      // The kubelet evicts a pod every 10 s, so pressure that lasts this long is not relieved by evictions.
      for: '2m',
      keepFiringFor: '5m',
      summary: 'A node is out of memory and the kubelet is evicting pods.',
      description: `${theNode} ${ifNodeEvicts(`is ${bytes} below its eviction threshold. Next: ${nextPods(settings)}`)}.${memoryCause(settings)} ${evictingSteps}`,
      page: 'node',
    },
    {
      alert: 'EvictrankNodeNearEviction',
      severity: 'warning',
      // The service applies the rule, because it needs the growth and the limit of each pod.
      expr: `${headroom} >= 0
and ${maxBy(nodeKey, metrics.nodeNearEviction.name)} == 1${wait}${onWatchedNodes(settings)}`,
      keepFiringFor: `${keepFiringMinutes}m`,
      summary: 'A node is close to running out of memory.',
      description: `${theNode} ${ifNodeEvicts(`evicts its first pod if its pods use another ${bytes}. Next: ${nextPods(settings)}`)}.${memoryCause(settings)} The link and \`kubectl evictrank node {{ $labels.node }} --history\` show the commands that help.`,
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
      description: `${theNode} evicted pods ({{ $value }} in 15 minutes)${evictionSignals(settings)}. Evicted: ${lastEvicted(settings)}. \`evictrank evictions --node {{ $labels.node }}\` lists them. For the cause and what would have prevented it, open the link and choose a pod.`,
      page: 'evictions',
    },
  ];
}
