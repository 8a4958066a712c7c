/** The pods that a user means by the name of a workload. */

import { closest } from 'fastest-levenshtein';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { distanceKey } from '../../../base/kubelet/distance.ts';
import {
  ofNamedWorkload,
  ownerMatcher,
  readWorkloadName,
  workloadMatcher,
} from '../../../rank/cluster/names/workload-name.ts';
import { type Pod, type PodChoice, podFilter, type WorkloadRef } from '../../../rank/cluster/pods/pod.ts';
import { possibleFamilyOf } from '../../../rank/cluster/workloads/run-family.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { judgePod } from '../threats/judge-pod.ts';
import { nearestFirst } from '../threats/threat.ts';

function workloadPath({ namespace, workload }: Pick<Pod, 'namespace' | 'workload'>): string {
  return `${namespace}/${workload.kind}/${workload.name}`;
}

/** The workload of a pod that matches a name. If the pod matches as a run, that is its family. */
export function namedWorkloadOf(pod: Pod, wanted: string): WorkloadRef {
  return (ownerMatcher(wanted)(pod) ? undefined : possibleFamilyOf(pod.workload)) ?? pod.workload;
}

/** The pods of a workload. @throws NotFoundError if there are none. */
export function requireWorkload(
  { nodes }: Snapshot,
  wanted: string,
  namespace?: string,
): readonly RankedPod[] {
  const all = nodes.flatMap(({ pods }) => pods);
  const pods = all.map(({ pod }) => pod).filter((pod) => pod.namespace === (namespace ?? pod.namespace));
  const found = new Set(ofNamedWorkload(pods, wanted));
  if (found.size > 0) return all.filter(({ pod }) => found.has(pod));
  const paths = new Map(all.map(({ pod }) => [pod.workload.name, workloadPath(pod)]));
  const place = namespace === undefined ? 'on any node' : `in namespace ${namespace}`;
  throw new NotFoundError(`no pod of ${wanted} found ${place}`, {
    remedy:
      paths.size === 0
        ? 'there are no pods'
        : `did you mean ${paths.get(closest(readWorkloadName(wanted).name, [...paths.keys()]))}?`,
  });
}

/** Like `podFilter`, but a workload's name means runs only if no workload has that name. It chooses the pods to change. */
export function chosenPods({ nodes }: Snapshot, { workload, ...choice }: PodChoice): (pod: Pod) => boolean {
  const isChosen = podFilter(choice);
  if (workload === undefined) return isChosen;
  const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod)).filter(isChosen);
  const named = new Set(ofNamedWorkload(pods, workload));
  return (pod) => named.has(pod);
}

/** Whether `jobs/report` means a Job, and not a pod in a namespace called jobs. */
export function namesWorkload({ nodes }: Snapshot, wanted: string): boolean {
  const { namespace, kind, name } = readWorkloadName(wanted);
  if (kind === undefined || namespace !== undefined) return kind !== undefined;
  const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const inNamespace = pods.filter((pod) => pod.namespace === kind);
  if (inNamespace.length === 0) return true;
  return !inNamespace.some((pod) => pod.name === name) && pods.some(workloadMatcher(wanted));
}

/**
 * Returns `namespace/name` of the workload's pod with the nearest threat, or else of its pod closest to an eviction for memory.
 * @throws NotFoundError if the workload has no pod, UsageError if several workloads have the name.
 */
export function closestPodOf(snapshot: Snapshot, wanted: string): string {
  const withRoles = requireWorkload(snapshot, wanted);
  // An owner's name selects the pods of its roles (`owner:role`) only if the owner has no pods of its own.
  const exact = withRoles.filter(
    ({ pod }) => namedWorkloadOf(pod, wanted).name === readWorkloadName(wanted).name,
  );
  const pods = exact.length > 0 ? exact : withRoles;
  const paths = [
    ...new Set(pods.map(({ pod }) => workloadPath({ ...pod, workload: namedWorkloadOf(pod, wanted) }))),
  ];
  if (paths.length > 1) {
    throw new UsageError(`several workloads are named ${wanted}: ${enumerate(paths)}`, {
      remedy: 'add -n NAMESPACE',
    });
  }
  const replicas = new Set(pods);
  const [nearest] = snapshot.nodes
    .flatMap((node) => node.pods.filter((ranked) => replicas.has(ranked)).map((ranked) => ({ node, ranked })))
    .flatMap((found) => judgePod(found).map((threat) => ({ ...found, threat })))
    .sort((a, b) => nearestFirst(a.threat, b.threat));
  const first = nearest?.ranked ?? (sortBy(pods, distanceKey)[0] as RankedPod);
  return `${first.pod.namespace}/${first.pod.name}`;
}
