/** The facts that the scheduler filters nodes by, as far as kube-state-metrics exports them by default. */
import type { Sample } from '../../../base/prometheus/client.ts';
import { sumBy } from '../../../base/prometheus/promql.ts';
import { askInParts, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { type LabelKeys, labelNames, narrow } from '../queries/scope.ts';
import { aboutPods, highest, inputTable, ksm, ofContainer, ofNode, ofPod } from '../queries/source.ts';

export const schedulingInputs = inputTable(
  { ...aboutPods, identity: ['node'], whenEmpty: 'good' },
  {
    node_max_pods: {
      reread: 'node',
      cost: 'Placement ignores how many pods a node may run.',
      sources: [ksm('kube_node_status_allocatable', ofNode, 'resource="pods"')],
    },
    node_cordons: {
      reread: 'stored',
      cost: 'Placement ignores cordons.',
      sources: [ksm('kube_node_spec_unschedulable', ofNode)],
    },
    node_taints: {
      cost: 'Placement ignores taints, and avoids nodes that run only DaemonSets and static pods.',
      sources: [ksm('kube_node_spec_taint', [...ofNode, 'key', 'value', 'effect'])],
    },
  },
);

/** Matches CPU and devices such as GPUs. It excludes the other resources, because devices can have any name. */
const cpuAndDevices = 'resource!~"memory|pods|.*storage|hugepages.*|attachable.*"';

/** The samples have the label `resource`, because they include devices as well as CPU. */
export interface CpuSamples {
  readonly keys: LabelKeys;
  readonly allocatable: readonly Sample[];
  /** The requests of each pod. They include only its main containers, so they are a lower bound. */
  readonly requests: readonly Sample[];
}

/** @throws PrometheusError */
export function collectNodeCpu(question: Question): Promise<readonly Sample[]> {
  const query = highest(
    question.scope,
    'kube_node_status_allocatable',
    [...ofNode, 'resource'],
    cpuAndDevices,
  );
  return askSamples('node_cpu', query, question);
}

/**
 * Reads the CPU and devices of nodes and pods. A refresh doesn't always do this, because it takes a series for each pod.
 * @throws PrometheusError
 */
export async function collectCpu(question: Question): Promise<CpuSamples> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const metric = 'kube_pod_container_resource_requests';
  const [allocatable, requests] = await Promise.all([
    collectNodeCpu(question),
    askInParts(keys.pod, (matchers) => {
      const containers = highest(
        narrow(scope, matchers),
        metric,
        [...ofContainer, 'resource'],
        cpuAndDevices,
      );
      return askSamples(
        'pod_cpu_request',
        sumBy(labelNames(keys, [...ofPod, 'resource']), containers),
        question,
      );
    }),
  ]);
  return { keys, allocatable, requests };
}
