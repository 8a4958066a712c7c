import { select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { RuleSettings } from './promql.ts';
import { watchedNamespaces } from './promql.ts';

// Parts of annotations, in Prometheus' template language.

export const inCluster = '{{ with $labels.cluster }} of cluster {{ . }}{{ end }}';
export const theNode = `Node {{ $labels.node }}${inCluster}`;
export const theWorkload = `{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}${inCluster}`;

/** An amount as the page writes it, such as `250 MiB` or `5.2 GiB`. */
export const bytesOf = (value: string): string => `{{ template "bytes" ${value} }}`;

/** The value of the alert. */
export const bytes = bytesOf('$value');

/** Templates can't divide, so a query does. */
const bytesTemplate = [
  '{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}',
  '{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}',
  '{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}',
  '{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }}',
  ' {{ $unit }}{{ end }}',
].join('');

/** The text with the definition of `bytesOf`, if it needs it. */
export function withTemplates(text: string): string {
  return text.includes('template "bytes"') ? `${text}${bytesTemplate}` : text;
}

/** The steps for a node that evicts pods, in the order of its page and of the runbook. */
export const evictingSteps =
  'Run `kubectl cordon {{ $labels.node }}`, then the commands that the link or `kubectl evictrank node {{ $labels.node }}` shows: they name the pod to delete, and warn if it will not come back. Once the node has recovered: `kubectl uncordon {{ $labels.node }}`.';

const clusterAfter = (separator: '?' | '&'): string =>
  `{{ with $labels.cluster }}${separator}cluster={{ . | urlquery }}{{ end }}`;

/** Addresses on the page. They have no time, because only the present view offers actions. */
export const pages = {
  node: `/#/nodes/{{ $labels.node }}${clusterAfter('?')}`,
  pod: `/#/pods/{{ $labels.namespace }}/{{ $labels.pod }}${clusterAfter('?')}`,
  evictions: `/#/evictions${clusterAfter('?')}`,
  workload: `/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}${clusterAfter('&')}`,
  nodes: '/#/nodes',
  service: '/#/data',
} as const;

/** `1. shop/api, 2. shop/web`: the next pods to be evicted from the node; for a team, only its own. */
export function nextPods(settings: RuleSettings): string {
  return podsByRank(settings, metrics.podEvictionRiskRank.name, 'basis="now"');
}

/** The same for any metric whose value is a rank. */
export function podsByRank(settings: RuleSettings, metric: string, matcher = ''): string {
  const own = settings.namespaces.length === 0 ? '' : watchedNamespaces(settings);
  const rank = select(metric, matcher, 'cluster=%q', 'node=%q', own);
  return listOf(`sort(bottomk(3, max by (namespace, pod) (${rank})))`, ['cluster', 'node'], {
    each: '{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}',
    otherwise: 'unknown',
  });
}

/** `text`, unless the node's kubelet has no memory threshold and so evicts nothing. */
export function ifNodeEvicts(text: string): string {
  const off = select(metrics.nodeMemoryException.name, 'reason="threshold_off"', 'cluster=%q', 'node=%q');
  const instead =
    'is running out of memory. Its kubelet has no memory threshold, so the OOM killer acts instead of an eviction';
  return `{{ if printf \`${off}\` $labels.cluster $labels.node | query }}${instead}{{ else }}${text}{{ end }}`;
}

/** The results of a query at evaluation time, joined by commas. Each `%q` is replaced by a label of the alert. */
export function listOf(
  query: string,
  labels: readonly string[],
  { each, otherwise }: { readonly each: string; readonly otherwise: string },
): string {
  const found = `printf \`${query}\` ${labels.map((label) => `$labels.${label}`).join(' ')} | query`;
  return `{{ range $index, $one := ${found} }}{{ if $index }}, {{ end }}${each}{{ else }}${otherwise}{{ end }}`;
}
