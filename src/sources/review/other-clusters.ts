/** Finds the clusters outside a review that run the same workloads, because they may deploy the same files. */

import type { OpenSelector } from '../../base/config/cluster-selector.ts';
import { valueAt } from '../../base/foundation/maps.ts';
import { labelMatcher, oneOf, quoteRegex } from '../../base/prometheus/promql.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow, queryScope } from '../../rank/inputs/queries/scope.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import { askNamedPeaks } from '../../rank/inputs/workloads/named-peaks.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { PrometheusSource } from '../source.ts';
import type { SourceBackend } from '../source-backend.ts';

interface Search {
  readonly selector: OpenSelector;
  /** The clusters that the review has. */
  readonly measured: readonly string[];
  readonly workloads: readonly Pick<WorkloadSummary, 'workload' | 'lookBack'>[];
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds'>;
}

/**
 * Returns a lookup of the other clusters in which a workload ran in the window. One that it has left doesn't count, because its
 * amount covers that already. This reads no samples if the store has no other cluster.
 * @throws PrometheusError
 */
export async function findOtherClusters(
  { selector, measured, workloads, snapshot: { evaluatedAtMs: timeMs, windowSeconds } }: Search,
  backend: Backend,
): Promise<(workload: WorkloadKey) => readonly string[]> {
  const wanted = workloads.flatMap(({ workload, lookBack }) => {
    const names = podNamesOf(workload);
    const known = [...measured, ...(lookBack?.formerClusters ?? [])];
    return names ? { ...names, namespace: workload.namespace, key: workloadKeyText(workload), known } : [];
  });
  const others = labelMatcher(selector.label, '!~', measured.map(quoteRegex).join('|'));
  const question = {
    client: backend.client,
    scope: narrow(acrossClusters(backend.scope, selector), [others]),
    timeMs,
    id: 'other_clusters',
    slots: { first: slotAt(timeMs - 1000 * windowSeconds), last: slotAt(timeMs) },
    // Another cluster may have another collector, but all of them have the series of containers.
    usage: 'containers',
  } as const;
  const found = new Map<string, Set<string>>();
  await askNamedPeaks(wanted, question, ({ key, known }, { cluster }) => {
    if (!known.includes(cluster)) valueAt(found, key, () => new Set<string>()).add(cluster);
  });
  return (workload) => [...(found.get(workloadKeyText(workload)) ?? [])];
}

/** The same store with other clusters selected. The Kubernetes API of the user's cluster says nothing about those. */
export function sourceOfClusters(
  source: PrometheusSource,
  { client }: SourceBackend,
  { label, matchers }: OpenSelector,
  clusters: readonly string[],
): PrometheusSource {
  const config = {
    ...source.config,
    clusterLabel: label,
    prometheusSelector: [matchers, oneOf(label, clusters)].filter(Boolean).join(','),
    kubernetesPodSpecs: false,
    kubernetesKubeletThresholds: false,
    kubernetesPriorityClasses: false,
    // A file that the user named keeps the history of the selected cluster.
    windowCache: source.config.windowCache && 'none',
  };
  const { priorityClassFiles } = source;
  return { kind: 'prometheus', config, priorityClassFiles, backend: { client, scope: queryScope(config) } };
}
