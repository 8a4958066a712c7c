/**
 * An ordinal, or five random characters. These lack vowels and the digits 0, 1 and 3, so that they spell no word
 * (`String` in k8s.io/apimachinery/pkg/util/rand).
 */
const generatedName = /^(.+)-(?:\d+|[b-df-hj-np-tv-xz24-9]{5})$/;

/** The workloads that a pod of this name could belong to. Controllers add one or two parts to their own name. */
export function possibleOwnersOf(podName: string): string[] {
  return [podName.replace(/-[^-/]+$/, ''), podName.replace(/(-[^-/]+){2}$/, '')];
}

/** The name of the controller that would give a pod this name; undefined if no controller would. */
export function controllerNameOf(podName: string): string | undefined {
  return generatedName.exec(podName)?.[1];
}

/** What an owner appends to its own name, by the label of what it makes: a hash, a version, or the minutes since 1970. */
export const revisionEnds = {
  replicaset: /-[4-9b-df]{6,10}$/,
  replicationcontroller: /-\d+$/,
  job_name: /-\d{8}$/,
} as const;

/** Kubernetes cuts a longer prefix of a generated name. */
export const longestPrefix = 58;

const uniqueEnd =
  /-(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{8,}|[b-df-hj-np-tv-xz24-9]{5})(?=:|$)/;

/**
 * Airflow ends the names of its pods, which have no owner, in eight random letters and digits. After a number, as in GitLab's
 * `concurrent-2-…`, the rest names a slot for any job, and not a task.
 */
const endOfBarePod = /(?<!-\d+)-[a-z\d]{8}$/;

/** A workload's name without the UUID, hash or random characters that a program may have appended to it. */
export function withoutUniqueEnd(name: string, kind: string): string {
  return name.replace(kind === 'Pod' && !uniqueEnd.test(name) ? endOfBarePod : uniqueEnd, '');
}

/**
 * Eight characters can also be a word or a numbered one, such as `customer` or `worker01`. Nine in ten random ones have a
 * letter after a digit.
 */
export function looksGenerated(name: string): boolean {
  return uniqueEnd.test(name) || /\d[a-z][a-z\d]*$/.test(name);
}
