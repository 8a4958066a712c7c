/**
 * Computes a short hash for each hour, which changes if the store's data for that hour changes. Its queries read far fewer
 * samples than the totals of hour-totals.ts.
 *
 * A digest covers the number of scrapes of kubelets and kube-state-metrics, the samples that show OOM kills, the pods' total
 * usage every five minutes, and their number once an hour. Once an hour, it also has each other kind of series that the ledger
 * keeps, for all nodes and a share of the pods. Those probes are sums of the ledger's own queries where possible. A backfill adds
 * whole scrapes, whole pods or whole kinds, and so changes one of them.
 */
import { createHash } from 'node:crypto';
import { compareText } from '../../../base/foundation/text.ts';
import { withLabel } from '../../../base/prometheus/promql.ts';
import { specQuery } from '../ledger/spec-inputs.ts';
import {
  allocatableQuery,
  hostsQuery,
  nodeUsageSources,
  schedulerRequests,
  traitsQuery,
} from '../pools/pool-queries.ts';
import { partsOfAll } from '../queries/ask-in-parts.ts';
import { askHours, type HourlyQuery, type HoursQuestion } from '../queries/hours.ts';
import { type Exporter, narrow, type QueryScope, series } from '../queries/scope.ts';
import { containerSeries, type UsageSource } from '../queries/usage-sources.ts';
import { addUp, askTotal, type HourlyTotal } from './hour-totals.ts';

/** The digest of an hour without samples. */
export const emptyDigest = '';

export interface DigestQuestion extends HoursQuestion {
  readonly usage: UsageSource;
  /** From `probedShare`. */
  readonly share: number;
}

/** A share has about this many pods, or all of a smaller cluster. */
const probedPods = 64;

/** One of this many pods is probed for all kinds of series. */
export function probedShare(pods: number): number {
  return partsOfAll(pods / probedPods).length;
}

type Probe = Omit<HourlyQuery, 'id'>;

function ofShare(exporter: Exporter, share: number, text: (scope: QueryScope) => string): Probe {
  const [matchersFor] = partsOfAll(share);
  return { exporter, text: (scope) => text(narrow(scope, matchersFor?.(scope.labels[exporter].pod) ?? [])) };
}

/** Sums each query by the labels that tell its kinds of series apart. */
const sumsOf = (queries: readonly string[]): string =>
  queries
    .map((query, i) => withLabel('probe', String(i), `sum by (spec_part, resource, trait) (${query})`))
    .join(' or ');

function ofPods(scope: QueryScope): string {
  return sumsOf([
    specQuery(scope),
    series(scope, 'kube_pod_container_status_restarts_total'),
    series(scope, 'kube_pod_container_status_terminated_reason', 'reason!="Completed"'),
    series(scope, 'kube_pod_created'),
    series(scope, 'kube_pod_container_resource_requests', 'resource!="memory"'),
    series(scope, 'kube_pod_init_container_resource_requests', 'resource!="memory"'),
    series(scope, 'kube_pod_status_phase', 'phase="Running"'),
    series(scope, 'kube_pod_status_phase', 'phase=~"Succeeded|Failed"'),
    series(scope, 'kube_pod_status_qos_class', 'qos_class="Burstable"'),
  ]);
}

function ofNodes(scope: QueryScope): string {
  return sumsOf([
    allocatableQuery(scope),
    traitsQuery(scope, [], '5m'),
    hostsQuery(scope, '5m'),
    series(scope, 'kube_node_status_condition', 'condition="MemoryPressure"', 'status="true"'),
    ...nodeUsageSources(scope).flatMap(({ query, of }) => (of === 'containers' ? [] : query)),
  ]);
}

function probesOf({ usage, share }: DigestQuestion): readonly Probe[] {
  const scrapes = (selector: string): string => `sum(count_over_time(${selector}[1h]))`;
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
    ofShare('cadvisor', share, (scope) => `sum(${containerSeries(scope)})`),
    ofShare('ksm', share, ofPods),
    ofShare('scheduler', share, (scope) => sumsOf([schedulerRequests(scope)])),
    { exporter: 'ksm', text: ofNodes },
  ];
}

/** Returns one total for each kind of series in the answer. */
async function askProbe(probe: Probe, question: HoursQuestion): Promise<[string, HourlyTotal][]> {
  const rows = await askHours({ ...probe, id: 'history_check' }, question);
  return [
    ...Map.groupBy(rows, ({ labels }) =>
      JSON.stringify([labels.probe, labels.spec_part, labels.resource, labels.trait]),
    ),
  ]
    .sort(([a], [b]) => compareText(a, b))
    .map(([kind, ofKind]) => [kind, addUp(new Map(), ofKind)]);
}

/** Only this many digits are hashed, because sums of the same values may differ in their last digits. */
const comparedDigits = 10;

function hashHours(
  probes: readonly (readonly [string, HourlyTotal][])[],
  { hours }: HoursQuestion,
): string[] {
  return Array.from({ length: hours.last - hours.first + 1 }, (_, i) => {
    const values = probes.map((kinds) =>
      kinds.flatMap(([kind, total]) => {
        const value = total.get(hours.first + i);
        return value === undefined ? [] : `${kind} ${value.toPrecision(comparedDigits)}`;
      }),
    );
    return values.flat().length > 0
      ? createHash('sha256').update(JSON.stringify(values)).digest('base64').slice(0, 12)
      : emptyDigest;
  });
}

/** One digest for each of these complete hours, oldest first. @throws PrometheusError */
export async function askDigests(question: DigestQuestion): Promise<string[]> {
  const [kills, ...probes] = await Promise.all([
    askTotal('killSamples', { ...question, parts: [() => []] }),
    ...probesOf(question).map((probe) => askProbe(probe, question)),
  ]);
  return hashHours([[['', kills]], ...probes], question);
}

/** A cheap hash of the usage in each hour, which tells one store from another. @throws PrometheusError */
export async function askIdentity(question: DigestQuestion): Promise<string> {
  const probe = ofShare('cadvisor', question.share, (scope) => `sum(${question.usage.selector(scope)})`);
  return hashHours([await askProbe(probe, question)], question).join();
}
