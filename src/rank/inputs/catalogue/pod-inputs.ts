import { countBy, labelList, maxBy } from '../../../base/prometheus/promql.ts';
import { mappedMemorySource, oomScoreSource, sharedMemorySource } from '../containers/container-memory.ts';
import { limitDisagreement, schedulerDisagreement } from '../containers/request-signs.ts';
import { creationQuery } from '../queries/lifetimes.ts';
import { renamedLabelsQuery } from '../queries/renamed-labels.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import {
  aboutPods,
  highest,
  type InputSource,
  inputTable,
  ksm,
  ofContainer,
  ofPod,
} from '../queries/source.ts';
import { substitutes } from '../queries/substitutes.ts';
import { podCgroupSeries, podRssSources, usageKeys } from '../queries/usage-sources.ts';
import { ownerQuery, revisionOwnerQuery } from '../workloads/owner-inputs.ts';
import { withWorkloadLabels } from '../workloads/role-inputs.ts';
import {
  cadvisorRemedy,
  priorityInput,
  qosClassInput,
  requestInput,
  requestMetric,
  schedulerMetric,
  schedulerSeries,
  usageInput,
} from './core-inputs.ts';

function creationSource(metric: string): InputSource {
  return { metric, exporter: 'ksm', query: (scope) => creationQuery(scope, metric) };
}

/** Pods whose containers all wait or have terminated. */
function waitingOrTerminated(scope: QueryScope): string {
  const running = (kind: string): string => {
    const status = (state: string): string => highest(scope, `kube_pod_${kind}_status_${state}`, ofContainer);
    return maxBy(
      labelNames(scope.labels.ksm, ofPod),
      `${status('waiting')} == 0 unless ${status('terminated_reason')} == 1`,
    );
  };
  const all = highest(scope, substitutes.kube_pod_container_status_running, ofPod);
  return `${all} unless ${running('container')} unless ${running('init_container')}`;
}

const phaseMetric = 'kube_pod_status_phase';

function livingPhases(scope: QueryScope): string {
  const keys = scope.labels.ksm;
  // The filter is `!= 0`, because `== 1` would make a pod with the value NaN look finished.
  const by = (labels: readonly string[], matcher: string): string =>
    maxBy(
      labelNames(keys, [...labels, 'phase']),
      `${series(scope, phaseMetric, 'phase=~"Running|Pending"', matcher)} != 0`,
    );
  // Group by uid alone, because names would double the size of a refresh's largest response. Version 1 of kube-state-metrics has
  // no uid here, so it needs the names.
  return `${by(['cluster', 'uid'], `${keys.uid}!=""`)} or ${by(ofPod, `${keys.uid}=""`)}`;
}

/** Inputs about pods, by id. */
export const podInputs = inputTable(aboutPods, {
  pods: {
    reread: 'pod',
    onFailure: 'abort',
    whenEmpty: 'problem',
    cost: 'Nothing can be ranked.',
    sources: [
      {
        metric: 'kube_pod_info',
        exporter: 'ksm',
        query(scope) {
          const by = [...ofPod, 'node', 'priority_class', 'created_by_kind', 'created_by_name'];
          return withWorkloadLabels(
            scope,
            highest(scope, 'kube_pod_info', by, `${scope.labels.ksm.node}!=""`),
          );
        },
      },
    ],
  },
  // Without honor_labels, `pod` and `namespace` refer to kube-state-metrics, and the pod's own labels are renamed.
  renamed_labels: {
    reread: 'node',
    identity: [],
    onFailure: 'abort',
    whenEmpty: 'good',
    cost: 'Renamed labels are not detected.',
    remedy: 'set honor_labels: true for the scrape job of kube-state-metrics, or --labels.ksm.…',
    sources: [
      {
        metric: 'kube_pod_info',
        exporter: 'ksm',
        query: renamedLabelsQuery,
      },
    ],
  },
  pod_phase: {
    onFailure: 'abort',
    whenEmpty: 'problem',
    cost: 'Finished and running pods look the same, so nothing is ranked.',
    sources: [{ metric: phaseMetric, exporter: 'ksm', isByUid: true, query: livingPhases }],
  },
  // Only pods whose name can be reused have a row, such as those of a StatefulSet.
  pod_created: {
    reread: 'pod',
    whenEmpty: 'good',
    cost: 'If a pod is recreated with the same name, it gets the peaks of the old one, which may be shown for up to five minutes.',
    sources: [
      creationSource('kube_pod_created'),
      { ...creationSource(substitutes.kube_pod_created), replaces: 'kube_pod_created' },
    ],
  },
  pod_qos: qosClassInput,
  pod_usage: usageInput,
  // This input finds pod names that have two cgroups at once. Their `id` labels contain different uids.
  pod_usage_overlap: {
    reread: 'pod',
    whenEmpty: 'good',
    cost: 'If a pod is recreated with the same name, the larger usage of the two may be shown for up to five minutes.',
    remedy: cadvisorRemedy,
    sources: [
      {
        metric: 'container_memory_working_set_bytes (pod cgroup)',
        exporter: 'cadvisor',
        query(scope) {
          const name = labelList(usageKeys(scope));
          const byCgroup = maxBy([...usageKeys(scope), 'id'], podCgroupSeries(scope));
          return `${byCgroup} and on (${name}) (${countBy(name, byCgroup)} > 1)`;
        },
      },
    ],
  },
  pod_rss: {
    reread: 'stored',
    cost: 'Evicted pods are assumed to free all their memory. If their page cache stays, the next pod is evicted earlier.',
    remedy: cadvisorRemedy,
    sources: podRssSources,
  },
  pod_shared: {
    reread: 'estimate',
    whenEmpty: 'good',
    cost: "Shared memory can't be told from page cache: distances are ranges, and its growth into a limit is not announced.",
    remedy: cadvisorRemedy,
    sources: [sharedMemorySource],
  },
  pod_mapped: {
    reread: 'estimate',
    whenEmpty: 'good',
    cost: "In the kernel's order, all shared memory counts, also files in a memory-backed volume.",
    remedy: cadvisorRemedy,
    sources: [mappedMemorySource],
  },
  container_oom_score: {
    reread: 'estimate',
    whenEmpty: 'good',
    cost: "In the kernel's order, a pod with several containers counts as one container.",
    remedy: cadvisorRemedy,
    sources: [oomScoreSource],
  },
  // Only pods without a running container have a row: they are in a crash loop, waiting for an image, or still starting.
  pods_not_running: {
    whenEmpty: 'good',
    cost: 'Pods without a running container are ranked by old samples, but the kubelet evicts them first.',
    sources: [
      {
        metric: 'kube_pod_container_status_running, kube_pod_init_container_status_running',
        exporter: 'ksm',
        query(scope) {
          const runs = (kind: string): string => highest(scope, `kube_pod_${kind}_status_running`, ofPod);
          return `${runs('container')} == 0 unless ${runs('init_container')} == 1`;
        },
      },
      {
        metric:
          'kube_pod_[init_]container_status_waiting, kube_pod_[init_]container_status_terminated_reason',
        exporter: 'ksm',
        replaces: 'kube_pod_container_status_running',
        query: waitingOrTerminated,
      },
    ],
  },
  pod_request: requestInput,
  // A pod has a row if the requests of its containers don't explain its QoS class. The class then comes from spec.resources,
  // which kube-state-metrics doesn't export. Limits don't matter, because the API server adds a request for each.
  pod_level_resources: {
    reread: 'pod',
    whenEmpty: 'good',
    cost: 'Pods with pod-level resources count as if they requested nothing.',
    sources: [
      {
        metric: 'kube_pod_status_qos_class, kube_pod_container_resource_requests',
        exporter: 'ksm',
        query(scope) {
          const classes = 'qos_class=~"Guaranteed|Burstable"';
          const requesting = (kind: string): string =>
            highest(scope, `kube_pod_${kind}_resource_requests`, ofPod, 'resource=~"cpu|memory"');
          return `${highest(scope, 'kube_pod_status_qos_class', ofPod, classes)} == 1 unless ${requesting('container')} unless ${requesting('init_container')}`;
        },
      },
    ],
  },
  request_mismatch: {
    reread: 'pod',
    whenEmpty: 'good',
    cost: 'A pod-level request of CPU alone is not noticed.',
    sources: [
      {
        metric: `${schedulerMetric}, ${requestMetric}`,
        exporter: 'ksm',
        needs: schedulerMetric,
        query: (scope) => schedulerDisagreement(scope, (matcher) => schedulerSeries(scope, matcher)),
      },
    ],
  },
  limit_mismatch: {
    reread: 'pod',
    whenEmpty: 'good',
    cost: 'Pod-level limits and pending resizes of limits are not noticed.',
    sources: [
      {
        metric: 'container_spec_memory_limit_bytes, kube_pod_container_resource_limits',
        exporter: 'ksm',
        needs: 'container_spec_memory_limit_bytes',
        query: limitDisagreement,
      },
    ],
  },
  init_request: {
    lastsWithPod: true,
    onFailure: 'abort',
    cost: 'Requests of init containers and sidecars count as 0.',
    sources: [ksm('kube_pod_init_container_resource_requests', ofContainer, 'resource="memory"')],
  },
  sidecars: {
    lastsWithPod: true,
    reread: 'pod',
    onFailure: 'abort',
    cost: 'Sidecars count as plain init containers.',
    sources: [ksm('kube_pod_init_container_info', ofContainer, 'restart_policy="Always"')],
  },
  pod_overhead: {
    lastsWithPod: true,
    reread: 'pod',
    onFailure: 'abort',
    cost: 'RuntimeClass overhead counts as 0.',
    sources: [ksm('kube_pod_overhead_memory_bytes', ofPod)],
  },
  pod_priority: priorityInput,
  static_pods: {
    lastsWithPod: true,
    reread: 'pod',
    onFailure: 'abort',
    cost: 'Static pods may be ranked, although they are never evicted.',
    sources: [ksm('kube_pod_owner', ofPod, 'owner_kind="Node"')],
  },
  replicaset_owner: {
    reread: 'pod',
    identity: ['namespace'],
    cost: 'Workloads are shown as ReplicaSets instead of Deployments.',
    sources: [{ metric: 'kube_replicaset_owner', exporter: 'ksm', query: revisionOwnerQuery }],
  },
  job_owner: {
    reread: 'pod',
    identity: ['namespace'],
    fact: 'job_owners',
    sources: [{ metric: 'kube_job_owner', exporter: 'ksm', query: (scope) => ownerQuery(scope, 'job_name') }],
  },
});
