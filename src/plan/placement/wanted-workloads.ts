import { quantityToNumber } from '../../base/foundation/quantity.ts';
import { rulesOfApiServer } from '../../base/kubelet/kubelet-version.ts';
import { memoryLimit, podRequest } from '../../base/kubelet/request.ts';
import { unsizedContainers } from '../../base/kubernetes/manifest-resources.ts';
import { type Manifests, manifestName, requireFewReplicas } from '../../base/kubernetes/manifests.ts';
import type { NamespaceObjects } from '../../base/kubernetes/namespace-policies.ts';
import { podScheduling } from '../../rank/cluster/nodes/scheduling.ts';
import { classPriorities } from '../../rank/cluster/pods/priority.ts';
import type { InputProblem } from '../../rank/cluster/problems/problem.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WantedWorkload } from './admission.ts';
import { podCreation } from './pod-creation.ts';

interface WantedWorkloads {
  readonly wanted: readonly WantedWorkload[];
  /** Priority classes whose value is unknown. */
  readonly problems: readonly InputProblem[];
}

/**
 * The request, QoS class and priority that the pods of manifests would have in this cluster.
 * @throws DocumentError if autoscalers ask for too many pods.
 */
export function wantedWorkloads(
  manifests: Manifests,
  { priorities, workloads, nodes }: Pick<Snapshot, 'priorities' | 'workloads' | 'nodes'>,
  priorityClasses: ReadonlyMap<string, number>,
  objects?: NamespaceObjects,
): WantedWorkloads {
  const ofPods = priorities.flatMap(({ priorityClass = '', priority }) =>
    priority === undefined ? [] : [[priorityClass, priority] as const],
  );
  const ofManifests = manifests.priorityClasses.map(({ name, value }) => [name, value] as const);
  const { priorityOf, problems } = classPriorities(new Map([...ofPods, ...priorityClasses, ...ofManifests]));
  const defaultClass = manifests.priorityClasses.findLast(({ globalDefault }) => globalDefault)?.name;
  const peaks = new Map(workloads.map(({ workload, peakBytes }) => [manifestName(workload), peakBytes]));
  const rules = rulesOfApiServer(nodes.map(({ node }) => node.kubeletVersion));
  const create = podCreation(manifests, { nodes, objects, rules });
  const wanted = manifests.workloads.map((one): WantedWorkload => {
    const { namespace, kind, name, replicas, isSuspended } = one;
    const priorityClass = one.pod.priorityClass || defaultClass;
    const { uncheckedRules, ...creation } = create(one, priorityClass);
    const pod = { ...one.pod, spec: creation.spec };
    return {
      workload: { cluster: undefined, namespace, kind, name },
      replicas,
      isSuspended,
      pod: {
        requestBytes: quantityToNumber(podRequest(pod.spec, 'memory')),
        qosClass: creation.qosClass,
        priority: pod.priority ?? priorityOf(priorityClass),
        priorityClass,
      },
      limitBytes: memoryLimit(pod.spec),
      unsizedContainers: unsizedContainers(pod.spec),
      windowPeakBytes: peaks.get(manifestName(one)),
      scheduling: podScheduling(pod),
      nodeName: pod.node || undefined,
      uncheckedRules: [...one.uncheckedRules, ...uncheckedRules],
      creation,
    };
  });
  requireFewReplicas(
    'with the minimums of autoscalers, the manifest',
    wanted.map(({ replicas = 0, creation }) => Math.max(replicas, creation?.autoscaler?.minReplicas ?? 0)),
  );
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
