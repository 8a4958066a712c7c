import type { Sample } from '../../../base/prometheus/client.ts';
import type { OwnerInputs } from '../../inputs/workloads/owner-inputs.ts';
import { addedLabels } from '../../inputs/workloads/role-inputs.ts';
import { revisionEnds } from '../names/generated-name.ts';
import { clusterOf, joinKey, podKey } from '../names/keys.ts';
import { NameMap } from '../names/name-map.ts';
import { nameStem, nameWithRole, rolesOfSiblings } from '../names/role.ts';
import type { OwnedPod, WorkloadKey, WorkloadRef } from '../pods/pod.ts';
import { controllerOf, ownerIn, topController } from './owner.ts';

export function workloadKeyText({ cluster, namespace, kind, name }: WorkloadKey): string {
  return joinKey(cluster, namespace, kind, name);
}

/** A ReplicaSet whose owner is unknown probably belongs to the Deployment that it is named after. */
export function likelyOwnerOf(workload: WorkloadKey): WorkloadKey {
  if (workload.kind !== 'ReplicaSet') return workload;
  return { ...workload, kind: 'Deployment', name: workload.name.replace(/-[^-]+$/, '') };
}

/** `workloadKeyText` of a pod's workload. */
export function ownerKeyText({ cluster, namespace, workload }: Omit<OwnedPod, 'name'>): string {
  return workloadKeyText({ cluster, namespace, kind: workload.kind, name: workload.name });
}

type OwnerTextOf = typeof ownerKeyText;

/** `ownerKeyText` for many pods. Most pods of a workload share one object, which is faster to look up than a new string. */
export function ownerTextLookup(): OwnerTextOf {
  const known = new Map<WorkloadRef, Omit<OwnedPod, 'name'> & { readonly text: string }>();
  return (pod) => {
    const { cluster, namespace, workload } = pod;
    const last = known.get(workload);
    if (last?.namespace === namespace && last.cluster === cluster) return last.text;
    const text = ownerKeyText(pod);
    known.set(workload, { cluster, namespace, workload, text });
    return text;
  };
}

/**
 * Finds the top controller of a pod, or the pod itself. Pods of one workload share one object, which makes comparisons
 * fast.
 */
export function workloadLookup({ rows }: OwnerInputs): (pod: Pick<Sample, 'labels'>) => WorkloadRef {
  const owners = {
    ReplicaSet: ownersBy(rows.replicaset_owner, 'replicaset'),
    ReplicationController: ownersBy(rows.replicaset_owner, 'replicationcontroller'),
    Job: ownersBy(rows.job_owner, 'job_name'),
  };
  const keys = rows.pods.keys;
  const roles = containerRoles(rows.pods);
  const shared = new Map<string, WorkloadRef>();
  return (pod) => {
    const [cluster, namespace] = [clusterOf(pod, keys), pod.labels[keys.namespace]];
    const controller = controllerOf(pod);
    const kind = controller?.kind;
    const traits = {
      groupLabels: addedLabels(pod, 'pod_group'),
      roleLabels: addedLabels(pod, 'pod_role'),
      containerRole: roles.size === 0 ? undefined : roles.get(podKey(pod, keys) ?? ''),
    };
    const top = topController(
      pod.labels[keys.pod] ?? '',
      controller,
      (ownedKind, owned) => owners[ownedKind].get(cluster, namespace, owned),
      traits,
    );
    return top.kind === kind
      ? shared.getOrInsertComputed(joinKey(cluster, namespace, kind, top.name), () => top)
      : top;
  };
}

function containerRoles({ containers = [], keys }: OwnerInputs['rows']['pods']): ReadonlyMap<string, string> {
  const pods = [...Map.groupBy(containers, (sample) => podKey(sample, keys) ?? '')].map(([key, samples]) => {
    const [{ labels }] = samples as [Sample];
    const { created_by_kind: kind = '', created_by_name: owner = '', [keys.pod]: name = '' } = labels;
    const workload = joinKey(
      clusterOf({ labels }, keys),
      labels[keys.namespace],
      kind,
      nameWithRole(name, kind, owner),
    );
    return {
      key,
      workload,
      stem: nameStem(name, kind, owner) ?? '',
      containers: samples.map((sample) => sample.labels[keys.container] ?? ''),
    };
  });
  return rolesOfSiblings(pods);
}

/**
 * Returns a lookup of each controller's owner. Samples from an earlier refresh lack the newest controllers. Such a controller is
 * assigned to the known owner that has its name without the generated suffix.
 */
function ownersBy(
  { samples, keys, isOld }: OwnerInputs['rows']['pods'],
  label: keyof typeof revisionEnds,
): Pick<NameMap<WorkloadRef>, 'get'> {
  const [owners, byOwnName] = [new NameMap<WorkloadRef>(), new NameMap<WorkloadRef>()];
  for (const sample of samples) {
    const owner = ownerIn(sample);
    const { [keys.namespace]: namespace, [label]: owned } = sample.labels;
    if (owner === undefined || owned === undefined) continue;
    owners.within(clusterOf(sample, keys), namespace).set(owned, owner);
    if (isOld) byOwnName.within(clusterOf(sample, keys), namespace).set(owner.name, owner);
  }
  if (!isOld) return owners;
  const end = revisionEnds[label];
  return {
    get: (cluster, namespace, name = '') =>
      owners.get(cluster, namespace, name) ??
      (end.test(name) ? byOwnName.get(cluster, namespace, name.replace(end, '')) : undefined),
  };
}
