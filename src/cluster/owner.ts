/** Which workload a pod belongs to. Sources differ only in how they learn the owner of a controller. */
import type { KubernetesJob, KubernetesPod } from '../kubernetes/objects.ts';
import type { WorkloadRef } from './pod.ts';
import { nameWithRole } from './role.ts';

/** Controllers that are usually made by another one. */
type OwnedKind = 'ReplicaSet' | 'ReplicationController' | 'Job';

/**
 * The owner of a pod's ReplicaSet, ReplicationController or Job, else its controller with the pod's role, else the pod itself.
 * @param ownerOf returns undefined if there is no owner, or if it is unknown.
 */
export function topController(
  podName: string,
  controller: WorkloadRef | undefined,
  ownerOf: (kind: OwnedKind, name: string) => WorkloadRef | undefined,
): WorkloadRef {
  if (controller === undefined) return { kind: 'Pod', name: podName };
  const { kind, name } = controller;
  const isOwned = kind === 'ReplicaSet' || kind === 'ReplicationController' || kind === 'Job';
  if (isOwned) return ownerOf(kind, name) ?? controller;
  const withRole = nameWithRole(podName, kind, name);
  return withRole === name ? controller : { kind, name: withRole };
}

/** Only the Job itself names its CronJob: any Job can have a name like `report-29000000`. */
export function objectWorkloadLookup(jobs: readonly KubernetesJob[]): (pod: KubernetesPod) => WorkloadRef {
  const jobOwners = new Map(jobs.map(({ namespace, name, owner }) => [`${namespace}/${name}`, owner]));
  return (pod) => {
    const { kind, name } = topController(pod.name, pod.owner, (ownedKind, owned) => {
      if (ownedKind === 'Job') return jobOwners.get(`${pod.namespace}/${owned}`);
      return ownedKind === 'ReplicaSet' ? replicaSetOwner(owned, pod) : deploymentConfigOf(owned, pod);
    });
    return { kind, name };
  };
}

// cspell:ignore deploymentconfig
/** OpenShift labels the pods of a DeploymentConfig with its name, and with that of their ReplicationController. */
function deploymentConfigOf(controller: string, { labels }: KubernetesPod): WorkloadRef | undefined {
  const name = labels.deploymentconfig;
  return name && labels.deployment === controller ? { kind: 'DeploymentConfig', name } : undefined;
}

const hashLabels = [
  ['Deployment', 'pod-template-hash'],
  ['Rollout', 'rollouts-pod-template-hash'],
] as const;

/** The names of the ReplicaSets of these kinds end with a hash that is also a label of their pods. */
function replicaSetOwner(replicaSet: string, { labels }: KubernetesPod): WorkloadRef | undefined {
  for (const [kind, label] of hashLabels) {
    const hash = labels[label];
    if (hash !== undefined && replicaSet.endsWith(`-${hash}`))
      return { kind, name: replicaSet.slice(0, -hash.length - 1) };
  }
  return undefined;
}
