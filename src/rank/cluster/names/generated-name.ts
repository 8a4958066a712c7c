import { isGroup, lastingKinds } from './role.ts';

/**
 * Matches a name that ends in an ordinal or in five random characters. Kubernetes picks those without vowels and the digits 0, 1
 * and 3, so that they spell no word (`String` in k8s.io/apimachinery/pkg/util/rand).
 */
const generatedName = /^(.+)-(?:\d+|[b-df-hj-np-tv-xz24-9]{5})$/;

/** The workloads that a pod of this name could belong to. Controllers add one or two parts to their own name. */
export function possibleOwnersOf(podName: string): string[] {
  return [podName.replace(/-[^-/]+$/, ''), podName.replace(/(-[^-/]+){2}$/, '')];
}

/**
 * What a controller appends to its name: an ordinal, or a revision and five random characters. A revision has no vowels, unlike
 * the rest of a longer name, such as `loki-canary`. The pattern is also valid in PromQL.
 */
export const podEnd = '-([0-9]+|([b-df-hj-np-tv-xz0-9]{6,10}-)?[a-z0-9]{5})';

const onlyPodEnd = new RegExp(`^${podEnd}$`);

export function isNamedAfter(podName: string, ownerName: string): boolean {
  return podName.startsWith(ownerName) && onlyPodEnd.test(podName.slice(ownerName.length));
}

/** The name of the controller that would give a pod this name; undefined if no controller would. */
export function controllerNameOf(podName: string): string | undefined {
  return generatedName.exec(podName)?.[1];
}

/**
 * The suffix that an owner appends to its own name when it creates a controller: a hash, a version, or the minutes since 1970.
 * Each key is the label in which kube-state-metrics names that controller.
 */
export const revisionEnds = {
  replicaset: /-[4-9b-df]{6,10}$/,
  replicationcontroller: /-\d+$/,
  job_name: /-\d{8}$/,
} as const;

/** Kubernetes cuts a longer prefix of a generated name. */
export const longestPrefix = 58;

/** A UUID, a hash, the number of a build or ticket, or five random characters. A shorter number is usually an ordinal. */
const uniqueEnd =
  /-(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{8,}|\d{3,}|[b-df-hj-np-tv-xz24-9]{5})(?=:|$)/;

/**
 * Airflow ends the names of its pods, which have no owner, in eight random letters and digits. After a number, as in GitLab's
 * `concurrent-2-…`, the rest names a slot for any job, and not a task.
 */
const endOfBarePod = /(?<!-\d+)-[a-z\d]{8}$/;

/** A Job runs once, so even a short number counts its runs, as in `migrate-33`. */
const endOfJob = /-\d+$/;

const otherEnds = new Map([
  ['Pod', endOfBarePod],
  ['Job', endOfJob],
]);

/** A workload's name without the UUID, hash, number or random characters that a program may have appended to it. */
export function withoutUniqueEnd(name: string, kind: string): string {
  return name.replace(uniqueEnd.test(name) ? uniqueEnd : (otherEnds.get(kind) ?? uniqueEnd), '');
}

/** The name that a workload would share with other runs; undefined if its kind or name shows that it is no run. */
export function familyNameOf({
  kind,
  name,
}: {
  readonly kind: string;
  readonly name: string;
}): string | undefined {
  if (lastingKinds.has(kind) || isGroup(name)) return undefined;
  const shared = withoutUniqueEnd(name, kind);
  return shared === name ? undefined : shared;
}

/**
 * Whether the end of a name looks generated. An ending of eight characters can also be a word, such as `customer` or `worker01`,
 * so it counts only if a letter follows a digit, as in nine of ten random endings.
 */
export function looksGenerated(name: string, kind: string): boolean {
  return uniqueEnd.test(name) || (kind === 'Job' && endOfJob.test(name)) || /\d[a-z][a-z\d]*$/.test(name);
}
