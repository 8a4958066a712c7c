import type { LiveScope } from '../../../base/kubernetes/live-cluster.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import type { Loaded } from '../../../sources/source.ts';
import type { SourceOptions } from '../options/source-options.ts';
import type { OutputOptions } from '../terminal/output.ts';
import type { PodFacts } from '../views/pod-facts.ts';

export interface PodOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly kubeletConfig?: string;
  readonly verbose?: true;
}

/** A question about one pod or a workload. A workload is represented by its pod in the nearest danger. */
export interface PodQuestion {
  /** The name of the pod or workload, with its namespace if that is known. */
  readonly named: string;
  readonly given: PodOptions;
  /** The pods whose kubelets must be asked. */
  readonly scope: LiveScope;
  /** True for `evictrank NAME`, and false for `evictrank pod NAME`. */
  readonly isNameAlone: boolean;
  /** What the kubelets have answered, if the cluster's Prometheus was tried as well. */
  readonly present?: Loaded;
  /** True if the cluster's Prometheus was asked for the week, and failed. */
  readonly lacksWeek?: boolean;
}

/** What is known about the name. */
export type KnownPod =
  | { readonly state: 'ended'; readonly end: PodEnd }
  | {
      readonly state: 'running';
      readonly facts: PodFacts;
      /** Set if the name is a workload whose week and plan answer the question. Otherwise the answer is about the pod. */
      readonly workload: WorkloadSummary | undefined;
    };
