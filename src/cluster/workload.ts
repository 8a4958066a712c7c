import { groupBy, valueAt } from '../foundation/maps.ts';
import { type HourRange, hourMs } from '../inputs/hours.ts';
import type { OwnerInputs } from '../inputs/owner-inputs.ts';
import { addedLabels } from '../inputs/role-inputs.ts';
import type { LabelKeys } from '../inputs/scope.ts';
import type { MemoryAutoscalerInputs } from '../inputs/sizing-inputs.ts';
import type { Sample, Series } from '../prometheus/client.ts';
import { clusterOf, joinKey, podKey } from './keys.ts';
import { NameMap } from './name-map.ts';
import { topController } from './owner.ts';
import type { OwnedPod, WorkloadKey, WorkloadRef } from './pod.ts';
import { nameWithRole, rolesByContainers } from './role.ts';

export function workloadText({ cluster, namespace, kind, name }: WorkloadKey): string {
  return joinKey(cluster, namespace, kind, name);
}

/** `workloadText` of a pod's workload. */
export function ownerText({ cluster, namespace, workload }: Omit<OwnedPod, 'name'>): string {
  return workloadText({ cluster, namespace, kind: workload.kind, name: workload.name });
}

export type OwnerTextOf = typeof ownerText;

/** `ownerText` for many pods. Most pods of a workload share one object, which is faster to look up than a new string. */
export function ownerTextLookup(): OwnerTextOf {
  const known = new Map<WorkloadRef, Omit<OwnedPod, 'name'> & { readonly text: string }>();
  return (pod) => {
    const { cluster, namespace, workload } = pod;
    const last = known.get(workload);
    if (last?.namespace === namespace && last.cluster === cluster) return last.text;
    const text = ownerText(pod);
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
  const others = new Map<string, WorkloadRef>();
  return (pod) => {
    const kind = given(pod.labels.created_by_kind);
    const name = given(pod.labels.created_by_name);
    const [cluster, namespace] = [clusterOf(pod, keys), pod.labels[keys.namespace]];
    const controller = kind === undefined || name === undefined ? undefined : { kind, name };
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
    return top.kind === kind ? valueAt(others, joinKey(cluster, namespace, kind, top.name), () => top) : top;
  };
}

function containerRoles({ containers = [], keys }: OwnerInputs['rows']['pods']): ReadonlyMap<string, string> {
  const pods = [...groupBy(containers, (sample) => podKey(sample, keys) ?? '')].map(([key, samples]) => {
    const [{ labels }] = samples as [Sample];
    const { created_by_kind: kind = '', created_by_name: owner = '', [keys.pod]: name = '' } = labels;
    const workload = joinKey(
      clusterOf({ labels }, keys),
      labels[keys.namespace],
      kind,
      nameWithRole(name, kind, owner),
    );
    return { key, workload, containers: samples.map((sample) => sample.labels[keys.container] ?? '') };
  });
  return rolesByContainers(pods);
}

function ownersBy({ samples, keys }: OwnerInputs['rows']['pods'], label: string) {
  const owners = new NameMap<WorkloadRef>();
  for (const sample of samples) {
    const kind = given(sample.labels.owner_kind);
    const name = given(sample.labels.owner_name);
    const { [keys.namespace]: namespace, [label]: owned } = sample.labels;
    if (kind === undefined || name === undefined || owned === undefined) continue;
    owners.within(clusterOf(sample, keys), namespace).set(owned, { kind, name });
  }
  return owners;
}

/** If there is no owner, kube-state-metrics exports '', or `<none>` in older versions. */
function given(label: string | undefined): string | undefined {
  return label === '<none>' ? undefined : label || undefined;
}

/** A container that was OOM-killed in the window while it had a limit. */
export interface KilledContainer {
  /** Today's name, if it was renamed. */
  readonly name: string;
  /** The highest limit at which it was killed. */
  readonly limitBytes: number;
  /** True if its limit is higher today, or gone. */
  readonly isLimitRaised: boolean;
}

/** Data for recommended requests in addition to peaks. Unknown values are undefined. */
export interface SizingFacts {
  /** OOM kills of its containers in the window, including deleted pods. */
  oomKills(workload: WorkloadKey): number | undefined;
  killedContainers(workload: WorkloadKey): readonly KilledContainer[];
  /** Whether a HorizontalPodAutoscaler scales it by memory. */
  hasMemoryAutoscaler(workload: WorkloadKey): boolean | undefined;
  /** Memory limit of one pod. */
  limitBytes(workload: WorkloadKey): number | undefined;
}

/** Used if nothing was queried or available. */
export const noSizingFacts: SizingFacts = {
  oomKills: () => undefined,
  killedContainers: () => [],
  hasMemoryAutoscaler: () => undefined,
  limitBytes: () => undefined,
};

/** Finds workloads with a memory autoscaler. */
export function joinMemoryAutoscalers({
  keys,
  targets,
}: MemoryAutoscalerInputs): SizingFacts['hasMemoryAutoscaler'] {
  const scaled = new Set(
    targets.map((sample) => {
      const { [keys.namespace]: namespace, scaletargetref_kind, scaletargetref_name } = sample.labels;
      return joinKey(clusterOf(sample, keys), namespace, scaletargetref_kind, scaletargetref_name);
    }),
  );
  return (workload) => scaled.has(workloadText(workload));
}

/** Finds the memory limits of workloads. */
export function joinPodLimits(
  limits: readonly Sample[],
  keys: LabelKeys,
  pods: readonly OwnedPod[],
): SizingFacts['limitBytes'] {
  const byPod = new Map(limits.map((sample) => [podKey(sample, keys), sample.value]));
  const byWorkload = new Map(
    pods.flatMap((pod) => {
      const bytes = byPod.get(joinKey(pod.cluster, pod.namespace, pod.name));
      return bytes === undefined ? [] : [[ownerText(pod), bytes] as const];
    }),
  );
  return (workload) => byWorkload.get(workloadText(workload));
}

/** Collects the hourly peaks of each container over all pods of a workload. */
export function createContainerHours(pods: readonly OwnedPod[], keys: LabelKeys, { first, last }: HourRange) {
  const owners = new Map(pods.map((pod) => [joinKey(pod.cluster, pod.namespace, pod.name), ownerText(pod)]));
  const hours = new Map<string, Map<string, number[]>>();
  return {
    /** By container, oldest first; NaN = no data. */
    hoursOf: (workload: WorkloadKey): ReadonlyMap<string, readonly number[]> =>
      hours.get(workloadText(workload)) ?? new Map(),
    take(rows: readonly Series[]): void {
      for (const series of rows) {
        const workload = owners.get(podKey(series, keys) ?? '');
        const container = series.labels[keys.container];
        if (workload === undefined || container === undefined) continue;
        const containers = valueAt(hours, workload, () => new Map<string, number[]>());
        const row = valueAt(containers, container, () => new Array(last - first + 1).fill(Number.NaN));
        for (const [i, timeMs] of series.timesMs.entries()) {
          const hour = Math.round(timeMs / hourMs) - first;
          const bytes = series.values[i] ?? Number.NaN;
          // `!(a >= b)` also replaces NaN.
          if (hour in row && !((row[hour] ?? Number.NaN) >= bytes)) row[hour] = bytes;
        }
      }
    },
  };
}
