import type { Sample } from '../prometheus/client.ts';
import { sumBy } from '../prometheus/promql.ts';
import { askInParts, askSamples, type Question } from './ask-in-parts.ts';
import { type LabelKeys, labelNames, narrow } from './scope.ts';
import { highest, ofContainer, ofNode, ofPod } from './source.ts';

export interface SchedulingSamples {
  readonly keys: LabelKeys;
  readonly allocatable: readonly Sample[];
  readonly cordons: readonly Sample[];
  readonly taints: readonly Sample[];
  /** Of main containers only, so a lower bound. */
  readonly cpuRequests: readonly Sample[];
}

/** What kube-state-metrics exports by default of the facts that the scheduler filters by. @throws PrometheusError */
export async function collectScheduling(question: Question): Promise<SchedulingSamples> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const askNodes = (
    metric: string,
    by: readonly string[],
    ...matchers: string[]
  ): Promise<readonly Sample[]> =>
    askSamples('node_scheduling', highest(scope, metric, [...ofNode, ...by], ...matchers), question);
  const [allocatable, cordons, taints, cpuRequests] = await Promise.all([
    askNodes('kube_node_status_allocatable', ['resource'], 'resource=~"cpu|pods"'),
    askNodes('kube_node_spec_unschedulable', []),
    askNodes('kube_node_spec_taint', ['key', 'value', 'effect']),
    askInParts(keys.pod, (matchers) => {
      const containers = highest(
        narrow(scope, matchers),
        'kube_pod_container_resource_requests',
        ofContainer,
        'resource="cpu"',
      );
      return askSamples('pod_cpu_request', sumBy(labelNames(keys, ofPod), containers), question);
    }),
  ]);
  return { keys, allocatable, cordons, taints, cpuRequests };
}
