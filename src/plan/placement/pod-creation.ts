/** Simulates how the API server admits the pods of manifests: defaults first, then validation, LimitRanges and quotas. */

import { quantityOfBytes } from '../../base/foundation/quantity.ts';
import type { KubeletRules } from '../../base/kubelet/kubelet-version.ts';
import { hasPodLevelResources, type PodSpec } from '../../base/kubelet/pod-spec.ts';
import { computeQosClass, type QosClass } from '../../base/kubelet/qos.ts';
import { withLateDefaults } from '../../base/kubelet/request.ts';
import { invalidResources } from '../../base/kubernetes/manifest-resources.ts';
import { type Manifests, type ManifestWorkload, manifestName } from '../../base/kubernetes/manifests.ts';
import {
  type Autoscaler,
  joinPolicies,
  type NamespaceObjects,
} from '../../base/kubernetes/namespace-policies.ts';
import { brokenBounds, withRangeDefaults } from '../../rank/cluster/pods/limit-ranges.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { objectWorkloadLookup } from '../../rank/cluster/workloads/owner.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { type Charge, type CountedPod, quotaDemands } from './quotas.ts';

export interface Creation {
  readonly spec: PodSpec;
  readonly qosClass: QosClass;
  /** The LimitRanges that added a request or limit. */
  readonly defaultsFrom: readonly string[];
  /** Why no pod is created at all. */
  readonly refusals: readonly string[];
  readonly charges: readonly Charge[];
  readonly autoscaler: Autoscaler | undefined;
  readonly uncheckedRules: readonly string[];
}

interface TargetCluster {
  readonly nodes: readonly RankedNode[];
  /** Undefined if the source has no objects of Kubernetes. */
  readonly objects: NamespaceObjects | undefined;
  /** The rules for the API server's version. */
  readonly rules: KubeletRules;
}

interface ExistingPod extends CountedPod {
  readonly namespace: string;
  readonly owner: string;
}

export function podCreation(
  manifests: Manifests,
  cluster: TargetCluster,
): (workload: ManifestWorkload, priorityClass: string | undefined) => Creation {
  const policies = joinPolicies([cluster.objects ?? {}, manifests]);
  const replaced = new Set(manifests.workloads.map(manifestName));
  const byNamespace = <One extends { readonly namespace: string }>(all: readonly One[]) => {
    const groups = Map.groupBy(all, ({ namespace }) => namespace);
    return (namespace: string): readonly One[] => groups.get(namespace) ?? [];
  };
  const existing = policies.quotas.length > 0 ? existingPods(cluster) : [];
  const stayingIn = byNamespace(existing.filter(({ owner }) => !replaced.has(owner)));
  const rangesIn = byNamespace(policies.limitRanges);
  const quotasIn = byNamespace(policies.quotas);
  const autoscalersIn = byNamespace(policies.autoscalers);
  const unreadIn = byNamespace(cluster.objects?.unread ?? []);
  const demands = new Map<string, ReturnType<typeof quotaDemands>>();

  return ({ namespace, kind, name, pod, podResources }, priorityClass) => {
    const ranges = rangesIn(namespace);
    const { defaultsFrom, isAmbiguous, ...defaulted } = withRangeDefaults(pod.spec, ranges);
    const spec = cluster.rules.defaultsPodLevelLate
      ? withLateDefaults({ ...defaulted.spec, resources: podResources })
      : defaulted.spec;
    const demandsOf = demands.getOrInsertComputed(namespace, () =>
      quotaDemands(quotasIn(namespace), stayingIn(namespace)),
    );
    const { hasDeadline } = pod;
    const isEmpty = podResources !== undefined && !hasPodLevelResources(spec);
    const qosClass =
      isEmpty && cluster.rules.isEmptyPodLevelBestEffort ? 'BestEffort' : computeQosClass(spec);
    const quota = demandsOf({ spec, qosClass, priorityClass, hasDeadline });
    const isUsagePartial = cluster.objects?.pods === undefined && stayingIn(namespace).length > 0;
    const uncheckedQuotas = [
      ...quota.unchecked,
      ...(isUsagePartial ? quota.charges.map(({ allowance }) => allowance.quota) : []),
    ];
    return {
      spec,
      qosClass,
      defaultsFrom,
      refusals: [...invalidResources(spec), ...brokenBounds(spec, ranges), ...quota.refusals],
      charges: quota.charges,
      autoscaler: autoscalersIn(namespace).findLast(
        ({ target }) => target.kind === kind && target.name === name,
      ),
      uncheckedRules: [
        ...(isAmbiguous ? ['conflicting LimitRange defaults'] : []),
        ...new Set(uncheckedQuotas.map((one) => `ResourceQuota ${one}`)),
        ...unreadIn(namespace).map((list) => `${list.kind}s in the cluster`),
      ],
    };
  };
}

function existingPods({ nodes, objects }: TargetCluster): readonly ExistingPod[] {
  if (objects?.pods === undefined) return nodes.flatMap(({ pods }) => pods.map(({ pod }) => lowerBound(pod)));
  const workloadOf = objectWorkloadLookup(objects.jobs);
  // Files may list a pod twice.
  const pods = new Map(objects.pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  return [...pods.values()].map((pod) => ({
    namespace: pod.namespace,
    owner: manifestName({ namespace: pod.namespace, ...workloadOf(pod) }),
    spec: pod.spec,
    qosClass: pod.qosClass ?? computeQosClass(pod.spec),
    priorityClass: pod.priorityClass,
    hasDeadline: pod.hasDeadline,
    hasEnded: pod.phase === 'Succeeded' || pod.phase === 'Failed',
  }));
}

/** Without its object, only the memory request of a pod is known. */
function lowerBound({ namespace, workload, requestBytes = 0, qosClass, priorityClass }: Pod): ExistingPod {
  const containers = [{ name: '', requests: { memory: quantityOfBytes(requestBytes) } }];
  return {
    namespace,
    owner: manifestName({ namespace, ...workload }),
    spec: { containers, initContainers: [] },
    qosClass,
    priorityClass,
    hasDeadline: undefined,
  };
}
