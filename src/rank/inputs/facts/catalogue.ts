/**
 * The facts that answers rest on. Each is either read or unchecked, and an unchecked fact limits what a view may claim.
 * A metric without series proves that there is no such object only if another series shows that it would be collected.
 */

import { enumerate } from '../../../base/foundation/words.ts';

/** What the store is asked for, in addition to whole metrics. `signs/ask-facts.ts` has the queries. */
export type Sign =
  | 'restarts'
  | 'sidecars'
  | 'sidecar_restarts'
  | 'job_pods'
  | 'pods_without_uid'
  | 'pool_labels'
  | `kube_${string}`
  | `kubelet_${string}`;

export interface Need {
  readonly metric: Sign;
  /** If this has series, the metric must have some too. */
  readonly expectedWith?: Sign;
  /**
   * If this has series, the metric would be collected, so it may have none. With `expectedWith` alone, it may have none
   * while that sign has none.
   */
  readonly shownBy?: Sign;
}

export interface Fact {
  /** A noun that fits into "Not checked: …". */
  readonly name: string;
  /** The name on a screen that lists several facts in one line. */
  readonly shortName?: string;
  /** The effect while the fact is unchecked, as a sentence. */
  readonly cost: string;
  readonly needs: readonly Need[];
  /** The step that supplies the fact, if that is not to keep the missing metrics. */
  readonly step?: string;
  /** True if a command takes the fact from the Kubernetes API. */
  readonly isInApi?: true;
  /** True if only a review reads the fact, so that it is listed only while it is unchecked. */
  readonly isOfReview?: true;
}

// No collector's default allow-list has these metrics, so each shows that all series of its kind are collected. The settings
// that `check` prints add them together with the metrics that they stand for.
export const allOfPods = 'kube_pod_service_account';
export const allOfKubelets = 'kubelet_http_inflight_requests';
export const allOfObjects = 'kube_lease_renew_time';

export const restartsMetric = 'kube_pod_container_status_restarts_total';
export const killReasonMetric = 'kube_pod_container_status_last_terminated_reason';

/** The second name is that of kube-state-metrics before 2.9. */
export const verticalMetrics = [
  'kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode',
  'kube_verticalpodautoscaler_spec_updatepolicy_updatemode',
] as const;

const facts = {
  history: {
    name: 'days of history',
    cost: 'Peaks, kills and evictions of the other days are unknown.',
    needs: [],
    step: 'give Prometheus a retention as long as the window, and wait until it is filled',
  },
  oom_kills: {
    name: 'OOM kills',
    cost: 'No request or limit is lowered, and no pod is called safe.',
    needs: [{ metric: restartsMetric }, { metric: killReasonMetric, expectedWith: 'restarts' }],
  },
  sidecar_kills: {
    name: 'OOM kills of sidecars',
    cost: 'A workload with a native sidecar gets no lower request or limit, and its pods are not called safe.',
    needs: [
      { metric: 'kube_pod_init_container_status_restarts_total', expectedWith: 'sidecars' },
      { metric: 'kube_pod_init_container_status_last_terminated_reason', expectedWith: 'sidecar_restarts' },
    ],
  },
  evictions: {
    name: 'evictions',
    cost: 'Some evictions can be missed.',
    needs: [
      { metric: 'kube_pod_status_reason', shownBy: allOfPods },
      { metric: 'kubelet_evictions', shownBy: allOfKubelets },
      // Without a uid, only its creation time shows that a pod of a StatefulSet was replaced.
      { metric: 'kube_pod_created', expectedWith: 'pods_without_uid' },
    ],
  },
  horizontal_autoscalers: {
    name: 'HorizontalPodAutoscalers',
    shortName: 'HPAs',
    cost: 'A patch may change the number of pods of a workload that scales on memory.',
    needs: (['info', 'spec_target_metric'] as const).map((name) => ({
      metric: `kube_horizontalpodautoscaler_${name}` as const,
      expectedWith: 'kube_horizontalpodautoscaler_spec_max_replicas',
      shownBy: allOfObjects,
    })),
    isInApi: true,
  },
  vertical_autoscalers: {
    name: 'VerticalPodAutoscalers',
    shortName: 'VPAs',
    cost: 'An autoscaler may overwrite a patch.',
    needs: [{ metric: verticalMetrics[0] }],
    step: 'if the cluster has any, export them with the customResourceState of kube-state-metrics',
    isInApi: true,
  },
  limit_ranges: {
    name: 'LimitRanges',
    cost: 'Kubernetes may refuse the pods of a patch.',
    needs: [{ metric: 'kube_limitrange', shownBy: allOfObjects }],
    isInApi: true,
  },
  quotas: {
    name: 'ResourceQuotas',
    shortName: 'quotas',
    cost: 'A raise may exceed a quota.',
    needs: [{ metric: 'kube_resourcequota', shownBy: allOfObjects }],
    isInApi: true,
  },
  deployment_owners: {
    name: 'owners of Deployments',
    shortName: 'owners',
    cost: 'An operator may revert a patch.',
    needs: [{ metric: 'kube_deployment_owner' }],
    step: 'keep kube_deployment_owner, which kube-state-metrics has since 2.18',
    isInApi: true,
  },
  job_owners: {
    name: 'owners of Jobs',
    shortName: 'owners',
    cost: 'CronJobs are shown as Jobs, and get no patch.',
    needs: [{ metric: 'kube_job_owner', expectedWith: 'job_pods', shownBy: allOfObjects }],
    isInApi: true,
  },
  init_containers: {
    name: 'init containers',
    cost: "A lower request may free nothing, because an init container keeps the pod's request high.",
    needs: [
      { metric: 'kube_pod_init_container_resource_requests', shownBy: allOfObjects },
      { metric: 'kube_pod_init_container_info', expectedWith: 'kube_pod_init_container_resource_requests' },
    ],
    isInApi: true,
  },
  templates: {
    name: 'templates of jobs',
    shortName: 'templates',
    cost: 'A job that was edited since its last run may get an outdated patch.',
    needs: [],
    step: 'give a review --kubernetes.pod-specs',
  },
  pools: {
    name: 'node pools',
    cost: 'Pools are guessed, so nodes are offered for removal only if equal nodes are one pool.',
    needs: [{ metric: 'pool_labels' }],
    step: 'export the label of pools in kube_node_labels, and name it in --labels.node-pool if it is an unusual one',
    isInApi: true,
  },
  budgets: {
    name: 'disruption budgets',
    cost: 'Nodes are offered for removal only if no budget refuses their drain.',
    needs: [{ metric: 'kube_poddisruptionbudget_status_pod_disruptions_allowed', shownBy: allOfObjects }],
    isInApi: true,
  },
  review_details: {
    name: 'containers, pending pods and CPU of nodes',
    cost: 'QoS classes, patches and the node estimate are missing.',
    needs: [],
    isOfReview: true,
  },
  priorities: {
    name: 'priorities',
    cost: 'Some pods have no rank, and the ratio alert takes their workloads for important.',
    needs: [],
    step: 'set --kubernetes.priority-classes=true, or --priority-classes=NAME=VALUE',
  },
} as const satisfies Record<string, Fact>;

export type FactId = keyof typeof facts;

export const factCatalogue: Readonly<Record<FactId, Fact>> = facts;
export const factIds = Object.keys(facts) as [FactId, ...FactId[]];

/** A fact that could not be read. */
export interface Unchecked {
  readonly fact: FactId;
  /** Undefined if it concerns every cluster. */
  readonly cluster?: string | undefined;
  /** Why, as a sentence without its period. */
  readonly reason: string;
  /** The metrics whose absence is the reason. */
  readonly metrics?: readonly string[];
  /** These replace the usual cost and step. */
  readonly effect?: string | undefined;
  readonly step?: string;
  /** True if the Kubernetes API has answered, and only series can supply the rest. */
  readonly needsSeries?: true;
}

/** @param cluster undefined asks about any cluster. */
export function isUnchecked(list: readonly Unchecked[] | undefined, fact: FactId, cluster?: string): boolean {
  return !!list?.some((one) => one.fact === fact && (!cluster || (one.cluster ?? cluster) === cluster));
}

export function lacksMetric(list: readonly Unchecked[], metric: string): boolean {
  return list.some(({ metrics }) => metrics?.includes(metric));
}

/** Returns nothing if no metric is missing. */
export function withoutSeries(fact: FactId, metrics: readonly string[]): Unchecked[] {
  if (metrics.length === 0) return [];
  return [{ fact, reason: `Prometheus has no series of ${enumerate(metrics)}`, metrics }];
}
