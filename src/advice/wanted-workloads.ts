import { classPriorities } from '../cluster/priority.ts';
import type { InputProblem } from '../cluster/problem.ts';
import { quantityToNumber } from '../foundation/quantity.ts';
import { computeQosClass } from '../kubelet/qos.ts';
import { memoryLimit, podRequest } from '../kubelet/request.ts';
import type { ManifestWorkload } from '../kubernetes/manifests.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import type { WantedWorkload } from './admission.ts';

export interface WantedWorkloads {
  readonly wanted: readonly WantedWorkload[];
  /** Priority classes whose value is unknown. */
  readonly problems: readonly InputProblem[];
}

/** The request, QoS class and priority that the pods of manifests would have in this cluster. */
export function wantedWorkloads(
  workloads: readonly ManifestWorkload[],
  { priorities }: Snapshot,
  priorityClasses: ReadonlyMap<string, number>,
): WantedWorkloads {
  const ofPods = priorities.map((one) => [one.priorityClass ?? '', one.priority] as const);
  const { priorityOf, problems } = classPriorities(new Map([...ofPods, ...priorityClasses]));
  const wanted = workloads.map(({ namespace, kind, name, replicas, pod }) => ({
    workload: { cluster: undefined, namespace, kind, name },
    replicas,
    pod: {
      requestBytes: quantityToNumber(podRequest(pod.spec, 'memory')),
      qosClass: computeQosClass(pod.spec),
      priority: pod.priority ?? priorityOf(pod.priorityClass),
      priorityClass: pod.priorityClass,
    },
    limitBytes: memoryLimit(pod.spec),
  }));
  return { wanted, problems: problems() };
}
