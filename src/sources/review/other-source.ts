/** The source for a review of the clusters that the user's selector leaves out. */

import type { OpenSelector } from '../../base/config/cluster-selector.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { queryScope } from '../../rank/inputs/queries/scope.ts';
import type { PrometheusSource } from '../source.ts';
import type { SourceBackend } from '../source-backend.ts';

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
