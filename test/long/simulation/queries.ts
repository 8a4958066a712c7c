/** The ids of the service's queries, by what may be missing while one fails. A test keeps the lists complete. */
import { extraInputIds, type InputId, inputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';

/** They decide which pods run, and their class, group and rank. */
export const rankQueries: readonly string[] = [
  ...([
    'pods',
    'pod_phase',
    'pod_created',
    'pod_qos',
    'pod_usage',
    'pod_usage_overlap',
    'pods_not_running',
    'pod_request',
    'init_request',
    'sidecars',
    'pod_overhead',
    'pod_priority',
    'pod_level_resources',
    'static_pods',
  ] satisfies InputId[]),
  'changed_pods',
  'store_lag',
  'other_clusters',
  'metric_exists',
];

const extraInputs: readonly string[] = Object.values(extraInputIds).flat();

/** The present. A refresh may wait for these until they time out. */
export const presentQueries: readonly string[] = [
  ...new Set([...rankQueries, ...inputIds.filter((id) => !extraInputs.includes(id))]),
  'audit_clusters',
  'audit_gone',
  'audit_lost',
  'audit_names',
  'audit_nodes',
  'audit_pods',
  'audit_requests',
  'audit_strays',
  'audit_unexplained',
  'audit_unmeasured',
  'audit_usages',
  'orphaned_pods',
];

/** The hourly peaks and requests of pods. */
export const ratioQueries: readonly string[] = ['pod_peak', 'pod_requests', 'recent_peaks', 'creation_times'];

export const extraQueries: readonly string[] = [
  ...extraInputs,
  'any_limit',
  'changed_details',
  'changed_owners',
  'data_start',
  'earlier_restarts',
  'facts',
  'operator_containers',
  'pod_specs',
  'container_peak',
  'deployment_owners',
  'earlier_instances',
  'evicted_pods',
  'evictions',
  'failed_runs',
  'history_check',
  'limit_maxima',
  'look_back',
  'memory_autoscalers',
  'near_limits',
  'node_cpu',
  'node_days',
  'node_growth',
  'node_hour',
  'node_lives',
  'node_traits',
  'node_waits',
  'oom_kill_evidence',
  'oom_kill_history',
  'owner_history',
  'idle_workloads',
  'page_cache',
  'pod_cpu_request',
  'pod_labels',
  'pod_outcomes',
  'pod_restarts',
  'pod_counts',
  'pod_qos',
  'pod_failures',
  'pod_samples',
  'pool_week',
  'quotas',
  'resized_limits',
  'silent_node',
  'time_over',
  'vertical_autoscalers',
  'volumes',
  'waiting_pods',
];
