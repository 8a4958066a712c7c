/**
 * A role is the pods of one template. If an owner has several, each is a workload, named `owner:role`.
 * Pods without a lasting owner can form a group, named `key=value`.
 */
// cspell:ignore Flink aeiou
import { oneTemplateKinds } from '../../inputs/workloads/owner-kinds.ts';

/** Separates the owner from the role. No Kubernetes object that owns pods has a colon in its name. */
const separator = ':';
const roleSuffix = /:[a-z\d.-]+$/;

/** These kinds create no pods themselves. A pod that one of them owns directly was made by a program, such as Flink or Spark. */
const indirectKinds: ReadonlySet<string> = new Set(['Deployment', 'CronJob', 'Pod']);

/** Matches the parts of a pod's name that name no role: ordinals, hashes, random characters, single letters and `pod`. */
export const noWord = /^(?:.?|pod|\d+|[^aeiou]{5,}|[\da-f]{6,}|.*\d[a-z].*)$/;

/**
 * The workload name of a pod whose controller has no owner. Without a label, the name shows the role: operators put it
 * between the owner's name and the pod's number, as in `train-worker-2`.
 * @param labels the role labels that the pod has, as `key=value`.
 */
export function nameWithRole(
  podName: string,
  kind: string,
  owner: string,
  labels: readonly string[] = [],
): string {
  if (oneTemplateKinds.has(kind)) return owner;
  if (labels.length > 0)
    return withRole(owner, labels.map((text) => text.slice(text.indexOf('=') + 1)).join('-'));
  const role = partsAfterOwner(podName, kind, owner)
    .filter((part) => !noWord.test(part))
    .join('-');
  if (role !== '') return withRole(owner, role);
  return indirectKinds.has(kind) ? withRole(owner, 'other') : owner;
}

function partsAfterOwner(podName: string, kind: string, owner: string): string[] {
  const ownerParts = owner.split('-');
  const parts = podName.split('-');
  const shared = ownerParts.findIndex((part, i) => part !== parts[i]);
  if (shared < 0) return parts.slice(ownerParts.length);
  // Spark names executors after the application, and not after the driver that owns them.
  return indirectKinds.has(kind) && shared > 0 ? parts.slice(shared) : [];
}

/** Kubernetes appends five of these characters to a name, and its hashes have at least eight. */
const randomCharacters = /^[b-df-hj-np-tv-xz]+$/;

/**
 * The words in a pod's name that only look random, such as `httpd`. They name a role only if a sibling has other ones.
 * Undefined if all pods of that kind of owner have one role.
 */
export function nameStem(podName: string, kind: string, owner: string): string | undefined {
  if (oneTemplateKinds.has(kind)) return undefined;
  const parts = partsAfterOwner(podName, kind, owner);
  const isRandom = (part: string, i: number): boolean =>
    randomCharacters.test(part) && (i === parts.length - 1 || part.length >= 8);
  return parts.filter((part, i) => /^[^aeiou\d]{5,}$/.test(part) && !isRandom(part, i)).join('-');
}

/** Appends a role to a workload name. If the name already has a role, the two are joined with a hyphen. */
export function withRole(workloadName: string, role: string): string {
  return `${workloadName}${hasRole(workloadName) ? '-' : separator}${role.toLowerCase().replaceAll('_', '-')}`;
}

/** A pod of an operator. */
interface Sibling {
  readonly key: string;
  /** Equal for pods whose owners and names don't tell them apart. */
  readonly workload: string;
  readonly stem: string;
  readonly containers: readonly string[];
}

/**
 * Returns the role of each pod that differs from its siblings only in its containers or its `nameStem`, keyed by `Sibling.key`. A
 * role is named after the pod's first container that not all siblings have. If one pod has no such container, the others merely
 * have an additional sidecar, and only their stems can tell them apart.
 */
export function rolesOfSiblings(pods: Iterable<Sibling>): Map<string, string> {
  const roles = new Map<string, string>();
  for (const siblings of Map.groupBy(pods, ({ workload }) => workload).values()) {
    const holders = Map.groupBy(
      siblings.flatMap(({ containers }) => containers),
      (name) => name,
    );
    const distinctContainers = siblings.map(({ containers }) =>
      containers.toSorted().find((name) => holders.get(name)?.length !== siblings.length),
    );
    const hasOwn = !distinctContainers.includes(undefined);
    if (!hasOwn && new Set(siblings.map(({ stem }) => stem)).size < 2) continue;
    for (const [i, { key, stem }] of siblings.entries()) {
      const role = hasOwn ? distinctContainers[i] : stem;
      if (role) roles.set(key, role);
    }
  }
  return roles;
}

/** These kinds outlast their pods and replace them from a template, so the pods form a workload without a group label. */
export const lastingKinds: ReadonlySet<string> = new Set([
  'Deployment',
  'DeploymentConfig',
  'Rollout',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
  'DaemonSet',
  'CronJob',
  'Node',
]);

/**
 * The workload name of a pod without a lasting owner; undefined if it is in no group. Keys lose their prefix, because a
 * slash separates kinds and namespaces from names.
 * @param labels the group labels that the pod has, as `key=value`.
 */
export function groupName(kind: string, labels: readonly string[]): string | undefined {
  if (labels.length === 0 || lastingKinds.has(kind)) return undefined;
  return labels.map((text) => text.slice(text.indexOf('/') + 1)).join('+');
}

/** True if no Kubernetes object has this name, because its pods only share labels. */
export function isGroup(workloadName: string): boolean {
  return workloadName.includes('=');
}

/** The name of the Kubernetes object behind a workload name. */
export function ownerNameOf(workloadName: string): string {
  return workloadName.replace(roleSuffix, '');
}

/** True if the pods don't come from the owner's own pod template. */
export function hasRole(workloadName: string): boolean {
  return roleSuffix.test(workloadName);
}
