/**
 * Computes a short hash for each hour, which changes if the store's data for that hour changes. Its queries read far fewer
 * samples than the totals of hour-totals.ts.
 *
 * A digest covers the number of scrapes of kubelets and kube-state-metrics, the samples that show OOM kills, the pods' total
 * usage every five minutes. Once an hour, it has their number, requests, limits and restarts, the usage of their containers, and
 * the size of the nodes.
 */
import { createHash } from 'node:crypto';
import { askHours, type HourlyQuery, type HoursQuestion } from '../queries/hours.ts';
import { type QueryScope, series } from '../queries/scope.ts';
import { containerSeries, type UsageSource } from '../queries/usage-sources.ts';
import { addUp, askTotal } from './hour-totals.ts';

/** The digest of an hour without samples. */
export const emptyDigest = '';

function probesOf(usage: UsageSource): readonly Omit<HourlyQuery, 'id'>[] {
  const scrapes = (selector: string): string => `sum(count_over_time(${selector}[1h]))`;
  const amounts = (scope: QueryScope, metric: string): string =>
    `sum(${series(scope, metric, 'resource="memory"')})`;
  return [
    // Every scrape of a kubelet or of kube-state-metrics has a sample of a node, so these two notice each late scrape.
    // kube-prometheus-stack drops the node's usage, but keeps its size.
    {
      exporter: 'cadvisor',
      text: (scope) =>
        `${scrapes(usage.nodeSelector(scope))} or ${scrapes(series(scope, 'machine_memory_bytes'))}`,
    },
    { exporter: 'ksm', text: (scope) => scrapes(series(scope, 'kube_node_info')) },
    { exporter: 'cadvisor', text: (scope) => `sum_over_time(sum(${usage.selector(scope)})[1h:5m])` },
    { exporter: 'ksm', text: (scope) => `count(${series(scope, 'kube_pod_info')})` },
    { exporter: 'ksm', text: (scope) => amounts(scope, 'kube_pod_container_resource_requests') },
    { exporter: 'ksm', text: (scope) => amounts(scope, 'kube_pod_container_resource_limits') },
    { exporter: 'cadvisor', text: (scope) => `sum(${containerSeries(scope)})` },
    { exporter: 'ksm', text: (scope) => `sum(${series(scope, 'kube_pod_container_status_restarts_total')})` },
    { exporter: 'ksm', text: (scope) => amounts(scope, 'kube_node_status_allocatable') },
  ];
}

/** Only this many digits are hashed, because sums of the same values may differ in their last digits. */
const comparedDigits = 10;

/** One digest for each of these complete hours, oldest first. @throws PrometheusError */
export async function askDigests(question: HoursQuestion, usage: UsageSource): Promise<string[]> {
  const { first, last } = question.hours;
  const totals = await Promise.all([
    ...probesOf(usage).map(async (probe) =>
      addUp(new Map(), await askHours({ ...probe, id: 'history_check' }, question)),
    ),
    askTotal('killSamples', { ...question, usage, parts: [() => []] }),
  ]);
  return Array.from({ length: last - first + 1 }, (_, i) => {
    const values = totals.map((total) => total.get(first + i)?.toPrecision(comparedDigits));
    return values.some(Boolean)
      ? createHash('sha256').update(values.join()).digest('base64').slice(0, 12)
      : emptyDigest;
  });
}
