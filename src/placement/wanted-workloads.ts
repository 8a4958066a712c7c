import { classPriorities } from '../cluster/priority.ts';
import type { InputProblem } from '../cluster/problem.ts';
import { podScheduling } from '../cluster/scheduling.ts';
import { quantityToNumber } from '../foundation/quantity.ts';
import { computeQosClass } from '../kubelet/qos.ts';
import { memoryLimit, podRequest } from '../kubelet/request.ts';
import { unsizedContainers } from '../kubernetes/manifest-resources.ts';
import type { Manifests } from '../kubernetes/manifests.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { manifestName, type WantedWorkload } from './admission.ts';

export interface WantedWorkloads {
  readonly wanted: readonly WantedWorkload[];
  /** Priority classes whose value is unknown. */
  readonly problems: readonly InputProblem[];
}

/** The request, QoS class and priority that the pods of manifests would have in this cluster. */
export function wantedWorkloads(
  manifests: Manifests,
  { priorities, workloads }: Pick<Snapshot, 'priorities' | 'workloads'>,
  priorityClasses: ReadonlyMap<string, number>,
): WantedWorkloads {
  const ofPods = priorities.map((one) => [one.priorityClass ?? '', one.priority] as const);
  const ofManifests = manifests.priorityClasses.map(({ name, value }) => [name, value] as const);
  const { priorityOf, problems } = classPriorities(new Map([...ofPods, ...priorityClasses, ...ofManifests]));
  const defaultClass = manifests.priorityClasses.findLast(({ globalDefault }) => globalDefault)?.name;
  const peaks = new Map(workloads.map(({ workload, peakBytes }) => [manifestName(workload), peakBytes]));
  const wanted = manifests.workloads.map((one): WantedWorkload => {
    const { namespace, kind, name, replicas, pod, uncheckedRules } = one;
    const priorityClass = pod.priorityClass || defaultClass;
    return {
      workload: { cluster: undefined, namespace, kind, name },
      replicas,
      pod: {
        requestBytes: quantityToNumber(podRequest(pod.spec, 'memory')),
        qosClass: computeQosClass(pod.spec),
        priority: pod.priority ?? priorityOf(priorityClass),
        priorityClass,
      },
      limitBytes: memoryLimit(pod.spec),
      unsizedContainers: unsizedContainers(pod.spec),
      windowPeakBytes: peaks.get(manifestName(one)),
      scheduling: podScheduling(pod),
      nodeName: pod.node || undefined,
      uncheckedRules,
    };
  });
  const unknownClasses = new Set<string | undefined>(problems().map(({ subject }) => subject));
  return {
    wanted: wanted.map((one) =>
      unknownClasses.has(one.pod.priorityClass)
        ? { ...one, uncheckedRules: [...(one.uncheckedRules ?? []), 'PriorityClass'] }
        : one,
    ),
    problems: problems(),
  };
}
