import type { Sample } from '../../../base/prometheus/client.ts';
import type { PrometheusError } from '../../../base/prometheus/failures.ts';
import type { QueryScope } from '../queries/scope.ts';

/** The answers to audit-queries.ts, which explains them. */
export interface Evidence {
  /** As set by the user. The inputs may have been read with other label names. */
  readonly givenLabels: QueryScope['labels'];
  readonly clusterLabels: readonly Sample[];
  /** Whether other nodes than those have no such label. */
  readonly hasUnlabeledCluster: boolean;
  /** Another label that is proven to separate clusters. */
  readonly unusualClusters: LabelValues | undefined;
  readonly openTelemetry: readonly Sample[];
  /** Undefined without pods or usage. */
  readonly pods: PodEvidence | undefined;
  /** Each of these queries counts as having found nothing. */
  readonly failures: readonly PrometheusError[];
}

export interface LabelValues {
  readonly label: string;
  /** Includes '' if some series lack the label. */
  readonly values: readonly string[];
}

export interface PodEvidence {
  /** Whether kubelets name their nodes as kube-state-metrics does. */
  readonly comparesNodes: boolean;
  /** The smaller of the amounts now and a few minutes ago. */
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
