import type { Sample } from '../../../base/prometheus/client.ts';
import type { PrometheusError } from '../../../base/prometheus/failures.ts';
import type { QueryScope } from '../queries/scope.ts';

/** The results of the audit's queries, which are explained in audit/audit-queries.ts. */
export interface Evidence {
  /** The label names that the user configured. The inputs may have been read with other names. */
  readonly givenLabels: QueryScope['labels'];
  readonly clusterLabels: readonly Sample[];
  /** True if some nodes have none of the usual cluster labels, and differ from the nodes that have one. */
  readonly hasUnlabeledCluster: boolean;
  /** Clusters that only another label separates. */
  readonly unusualClusters: readonly MixedClusters[];
  readonly openTelemetry: readonly Sample[];
  /** Undefined without pods or usage. */
  readonly pods: PodEvidence | undefined;
  /** The errors of the audit's queries. A query that failed counts as having found nothing. */
  readonly failures: readonly PrometheusError[];
}

export interface LabelValues {
  readonly label: string;
  /** Includes '' if some series lack the label. */
  readonly values: readonly string[];
}

export interface MixedClusters extends LabelValues {
  /** The name that they share; undefined without a cluster label. */
  readonly cluster?: string | undefined;
}

export interface PodEvidence {
  /** Whether kubelets name their nodes as kube-state-metrics does. */
  readonly comparesNodes: boolean;
  /**
   * For each kubelet, the memory that belongs to no pod with usage. It is the smaller of the amounts now and a few minutes ago.
   */
  readonly unexplained: readonly Sample[];
  readonly strays: readonly Sample[];
  readonly gone: readonly Sample[];
  /** Running pods whose series of usage were lost. */
  readonly unmeasured: readonly Sample[];
  /** The other running pods without usage. The kubelet itself may have no stats of them. */
  readonly withoutStats: readonly Sample[];
  /** Pods with two usages, requests or nodes. */
  readonly ambiguous: readonly Sample[];
}
