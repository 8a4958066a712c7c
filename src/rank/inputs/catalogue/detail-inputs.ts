import {
  aboutPods,
  highest,
  type InputSource,
  inputTable,
  ksm,
  ofContainer,
  ofNode,
  ofPod,
} from '../queries/source.ts';
import { containerRequests } from './core-inputs.ts';

/**
 * VerticalPodAutoscalers that change pods; in mode Off they only recommend. Each listed mode has a series, which is 1 if it is
 * set. So all are 0 for a mode that the exporter doesn't know.
 */
function activeAutoscalers(metric: string): InputSource {
  const by = ['cluster', 'namespace', 'verticalpodautoscaler', 'target_kind', 'target_name'];
  const query: InputSource['query'] = (scope) =>
    `${highest(scope, metric, by)} unless ${highest(scope, metric, by, 'update_mode="Off"')} > 0`;
  return { metric, exporter: 'ksm', query };
}

/** Queried for one pod when a user opens it, or for all pods by a capacity review, but not at every refresh. */
export const detailInputs = inputTable(
  { ...aboutPods, onFailure: 'abort' },
  {
    containers: {
      whenEmpty: 'problem',
      fact: 'review_details',
      sources: [ksm('kube_pod_container_info', ofContainer)],
    },
    requests: {
      whenEmpty: 'problem',
      fact: 'review_details',
      sources: [ksm('kube_pod_container_resource_requests', [...ofContainer, 'resource'])],
    },
    limits: {
      whenEmpty: 'problem',
      fact: 'review_details',
      sources: [ksm('kube_pod_container_resource_limits', [...ofContainer, 'resource'])],
    },
    // Sidecars have the label restart_policy="Always". kube-state-metrics exports it since 2.11.
    init_containers: {
      fact: 'review_details',
      sources: [ksm('kube_pod_init_container_info', [...ofContainer, 'restart_policy'])],
    },
    init_requests: {
      fact: 'init_containers',
      sources: [ksm('kube_pod_init_container_resource_requests', [...ofContainer, 'resource'])],
    },
    init_limits: {
      fact: 'init_containers',
      sources: [ksm('kube_pod_init_container_resource_limits', [...ofContainer, 'resource'])],
    },
    last_terminated: {
      onFailure: 'degrade',
      cost: 'The last termination reason of containers is missing.',
      sources: [
        {
          metric: 'kube_pod_container_status_last_terminated_reason',
          exporter: 'ksm',
          query: (scope) =>
            ['container', 'init_container']
              .map((kind) =>
                highest(scope, `kube_pod_${kind}_status_last_terminated_reason`, [...ofContainer, 'reason']),
              )
              .join(' or '),
        },
      ],
    },
    restart_policy: {
      onFailure: 'degrade',
      cost: 'The restart policy of a pod is missing.',
      sources: [ksm('kube_pod_restart_policy', [...ofPod, 'type'])],
    },
    waiting_requests: {
      whenEmpty: 'good',
      cost: 'Pending pods are ignored.',
      sources: [
        {
          metric: 'kube_pod_container_resource_requests',
          exporter: 'ksm',
          query: (scope) => containerRequests(scope, `${scope.labels.ksm.node}=""`),
        },
      ],
    },
    pod_ages: {
      cost: 'A workload whose pods have different containers, as in a rollout, gets no patch.',
      sources: [ksm('kube_pod_created', ofPod)],
    },
    limit_ranges: {
      identity: ['namespace'],
      fact: 'limit_ranges',
      sources: [
        ksm(
          'kube_limitrange',
          ['cluster', 'namespace', 'limitrange'],
          'resource="memory"',
          'type="Container"',
          'constraint="defaultRequest"',
        ),
      ],
    },
    deployment_owners: {
      identity: ['namespace'],
      whenEmpty: 'good',
      fact: 'deployment_owners',
      sources: [
        ksm(
          'kube_deployment_owner',
          ['cluster', 'namespace', 'deployment', 'owner_kind', 'owner_name'],
          'owner_kind!~"|<none>"',
        ),
      ],
    },
    vertical_autoscalers: {
      identity: ['namespace'],
      whenEmpty: 'good',
      fact: 'vertical_autoscalers',
      sources: [
        activeAutoscalers('kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode'),
        // The metric had this name before kube-state-metrics 2.9.
        activeAutoscalers('kube_verticalpodautoscaler_spec_updatepolicy_updatemode'),
      ],
    },
    node_cpu: {
      identity: ['node'],
      cost: 'The number of nodes needed is not estimated.',
      sources: [ksm('kube_node_status_allocatable', ofNode, 'resource="cpu"')],
    },
  },
);

/** Describes the inputs that need several queries: their metrics, and their fact or cost. This table sends no query. */
export const stagedInputs = {
  oom_kills: {
    metric:
      'kube_pod_container_status_last_terminated_reason, kube_pod_container_status_restarts_total, kube_pod_container_status_terminated_reason, kube_pod_init_container_status_last_terminated_reason, kube_pod_init_container_status_restarts_total, kube_pod_init_container_status_terminated_reason, container_oom_events_total',
    fact: 'oom_kills',
  },
  failed_runs: {
    metric: 'kube_pod_status_phase, kube_pod_info',
    cost: 'If the reasons of terminated containers are missing too, a job that was OOM-killed can get a lower request.',
  },
  kill_causes: {
    metric:
      'container_memory_max_usage_bytes, container_memory_failcnt, container_memory_events_max_total, container_spec_memory_limit_bytes',
    cost: 'After a spike, it is unknown whether a container was killed at its limit or on a full node.',
  },
  high_water_marks: {
    metric: 'container_memory_max_usage_bytes, container_memory_cache',
    cost: 'A limit is lowered only if a pod started in the window.',
  },
  earlier_specs: {
    metric:
      'kube_pod_info, kube_pod_created, kube_replicaset_owner, kube_job_owner, kube_pod_container_info, kube_pod_container_resource_requests, kube_pod_init_container_info, kube_pod_init_container_resource_requests, kube_pod_overhead_memory_bytes',
    cost: 'Past hours are judged by the current request, and removed containers count for the peak.',
  },
  pod_limits: {
    metric: 'kube_pod_container_resource_limits, kube_pod_init_container_resource_limits',
    cost: 'Workloads that leak get no recommended request, and those that fill their limit are not recognized.',
  },
  container_hours: {
    metric: 'container_memory_working_set_bytes',
    cost: 'Container peaks are unknown, so patches split the request by current requests.',
  },
  pod_restarts: {
    metric: 'kube_pod_container_status_restarts_total',
    cost: 'Samples of a crash loop count as the need of a workload.',
  },
  pod_counts: {
    metric: 'kube_pod_status_phase',
    cost: 'Only the pods that ran at the end of an hour count for the room that a raise needs.',
  },
  pod_failures: {
    metric: 'kube_pod_container_status_terminated_reason',
    cost: 'A job with a failed run gets no lower request.',
  },
  memory_autoscalers: {
    metric: 'kube_horizontalpodautoscaler_info, kube_horizontalpodautoscaler_spec_target_metric',
    fact: 'horizontal_autoscalers',
  },
  node_lives: {
    metric: 'kube_node_status_allocatable',
    cost: "Only today's nodes count, as if the cluster did not scale.",
  },
  workload_past: {
    metric: 'container_memory_rss',
    cost: 'Leaks are not judged on anonymous memory.',
  },
  idle_workloads: {
    metric: 'kube_replicaset_owner, kube_statefulset_replicas, kube_cronjob_info',
    cost: 'Idle Deployments are not reviewed, and a deleted StatefulSet or CronJob counts until it leaves the window.',
  },
  node_pools: { metric: 'kube_node_labels, kube_node_role', fact: 'pools' },
  volumes: {
    metric:
      'kube_pod_spec_volumes_persistentvolumeclaims_info, kube_persistentvolumeclaim_info, kube_persistentvolume_info, kube_storageclass_info',
    cost: 'Nodes with a pod of a StatefulSet are not offered for removal, and the volumes of other pods are not checked.',
  },
  disruption_budgets: {
    metric:
      'kube_poddisruptionbudget_status_pod_disruptions_allowed, kube_poddisruptionbudget_status_expected_pods',
    fact: 'budgets',
  },
  cpu_requests: {
    metric: 'kube_pod_container_resource_requests, kube_node_status_allocatable',
    cost: 'Placement and spare nodes ignore CPU.',
  },
  container_usage: {
    metric: 'container_memory_working_set_bytes',
    cost: 'Advice for a pod raises the request of its largest container.',
  },
} as const;
