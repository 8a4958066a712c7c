import type { Sample } from '../../base/prometheus/client.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { hasNoPods } from '../../rank/cluster/join/nodes.ts';
import { type InputId, inputCatalogue, inputIds } from '../../rank/inputs/catalogue/catalogue.ts';
import { askSamples, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import type { InputSpec } from '../../rank/inputs/queries/source.ts';
import { substitutes } from '../../rank/inputs/queries/substitutes.ts';
import type { CollectedInputs } from '../../rank/inputs/refresh/collect.ts';
import { type Collector, collectors } from './collectors.ts';

export interface Probing extends Backend {
  readonly evaluatedAtMs: number;
}

/** A `problem` makes ranks wrong or missing; a `note` does not. */
export interface Finding {
  readonly severity: 'problem' | 'note';
  /** What the finding is about, such as an input, an exporter, a priority class or a job. */
  readonly subject: string;
  readonly message: string;
  readonly remedy?: string;
  /** The metrics whose absence causes the finding, if any. */
  readonly missingMetrics?: readonly string[];
}

export function isProblem({ severity }: Finding): boolean {
  return severity === 'problem';
}

/** @throws PrometheusError, as do the searches that use it. */
function ask(probing: Probing, query: string): Promise<readonly Sample[]> {
  return askSamples('check', query, { ...probing, timeMs: probing.evaluatedAtMs });
}

/** One query per metric, because Google and Azure reject a regular expression for the name. */
async function storedMetrics(probing: Probing, metrics: readonly string[]): Promise<Set<string>> {
  const found = metrics.map(async (metric) =>
    (await ask(probing, `group(${series(probing.scope, metric)})`)).length > 0 ? [metric] : [],
  );
  return new Set((await Promise.all(found)).flat());
}

/** The collector that fills the store, if it is one of the usual ones. */
export async function findCollector(probing: Probing): Promise<Collector | undefined> {
  const all = Object.values<Collector>(collectors);
  const signs = all.map(
    ({ name, sign }) =>
      `label_replace(group(${series(probing.scope, 'up', sign)}), "collector", "${name}", "", "")`,
  );
  const [found] = await ask(probing, signs.join(' or '));
  return all.find(({ name }) => name.toLowerCase() === found?.labels.collector?.toLowerCase());
}

/** Metrics that kube-state-metrics has in every cluster with pods. If one is missing, there is an allow-list. */
const coreMetrics: readonly string[] = [
  'kube_pod_container_status_running',
  'kube_pod_created',
  'kube_pod_owner',
  'kube_pod_status_qos_class',
];

export function metricsOf({ sources }: InputSpec): string[] {
  const keys = { namespace: 'a', pod: 'a', container: 'a', node: 'a', uid: 'a', cluster: undefined };
  // The dummy matcher puts a brace after each metric name in a query, which lets the pattern below find the names.
  const scope = { labels: { ksm: keys, cadvisor: keys, scheduler: keys }, matchers: 'a=""' };
  const names = sources
    .filter(({ replaces }) => replaces === undefined)
    .flatMap(({ query }) => [...query(scope).matchAll(/(\w+)\{/g)]);
  return [...new Set(names.flatMap(([, name]) => name ?? []))];
}

/** The list of facts reports the owners of Jobs, because it knows whether the Kubernetes API has supplied them. */
const notedInputs: readonly InputId[] = inputIds.filter((id) => id !== 'job_owner');

/** Inputs whose metrics are not stored, in contrast to those that don't apply to the cluster. */
export async function findMissingMetrics(
  probing: Probing,
  { rows }: CollectedInputs,
  collector: Collector | undefined,
): Promise<Finding[]> {
  const empty = notedInputs
    .map((id) => ({ id, spec: inputCatalogue[id] as InputSpec }))
    .filter(({ id, spec }) => rows[id].outcome === 'empty' && spec.whenEmpty !== 'problem')
    .map((input) => ({ ...input, metrics: metricsOf(input.spec) }));
  const wanted = [
    ...new Set([...coreMetrics, ...Object.values(substitutes), ...empty.flatMap(({ metrics }) => metrics)]),
  ];
  const names = await storedMetrics(probing, wanted);
  for (const [metric, substitute] of Object.entries(substitutes)) {
    if (names.has(substitute)) names.add(metric);
  }
  const isFiltered = coreMetrics.some((metric) => !names.has(metric));

  return empty.flatMap(({ id, spec, metrics }): Finding[] => {
    const missing = metrics.filter((metric) => !names.has(metric));
    const certain = missing.filter((metric) => coreMetrics.includes(metric));
    const mayBeLeftOut = (): boolean => {
      if (missing.length < metrics.length) return false;
      if (id === 'replicaset_owner')
        return rows.pods.samples.some((pod) => pod.labels.created_by_kind === 'ReplicaSet');
      if (spec.sources[0].exporter !== 'ksm') return spec.whenEmpty === 'normal';
      return (
        isFiltered && (collector === undefined || missing.some((name) => collector.leavesOut.test(name)))
      );
    };
    if (certain.length === 0 && !mayBeLeftOut()) return [];
    const missingMetrics = certain.length > 0 ? certain : missing;
    const message = `no series of ${missingMetrics.join(', ')}. ${spec.cost}`;
    return [{ severity: 'note', subject: id, message, remedy: spec.remedy, missingMetrics }];
  });
}

/** Reports each required exporter that has no series, and lists the scrape jobs that exist. */
export async function findMissingJobs(probing: Probing, inputs: CollectedInputs): Promise<Finding[]> {
  if (hasNoPods(inputs)) return [];
  const isEmpty = (id: InputId): boolean => inputs.rows[id].outcome === 'empty';
  const missing: Readonly<Record<string, readonly string[]>> = {
    ...(isEmpty('node_info') &&
      isEmpty('pods') && { 'kube-state-metrics': ['kube_pod_info', 'kube_node_info'] }),
    ...(isEmpty('pod_usage') && {
      "the kubelet's /metrics/cadvisor": ['container_memory_working_set_bytes'],
    }),
  };
  if (Object.keys(missing).length === 0) return [];
  const jobs = await jobsText(probing);
  return Object.entries(missing).map(([exporter, metrics]) => ({
    severity: 'problem',
    subject: exporter,
    message: `no series of ${metrics.join(' and ')} found. ${jobs}`,
    remedy: `let Prometheus scrape ${exporter}, or check --prometheus.selector and the tenant`,
    missingMetrics: metrics,
  }));
}

async function jobsText(probing: Probing): Promise<string> {
  try {
    const up = await ask(probing, `count by (job) (${series(probing.scope, 'up')})`);
    const jobs = up.map(({ labels }) => labels.job ?? '?').toSorted();
    return `Existing scrape jobs: ${jobs.join(', ') || 'none'}`;
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    return `The scrape jobs are unknown: ${error.message}`;
  }
}
