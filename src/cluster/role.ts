/** A role is the pods of one template. If an owner has several, each is a workload, named `owner:role`. */
// cspell:ignore Flink aeiou

/** No Kubernetes object with pods has this in its name. */
const separator = ':';
const roleSuffix = /:[a-z\d.-]+$/;

/** All their pods come from one template. */
const oneTemplateKinds: ReadonlySet<string> = new Set([
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'Node',
]);

/** Their own pods have a ReplicaSet or a Job in between, so a direct one was made by something else, such as Flink. */
const indirectKinds: ReadonlySet<string> = new Set(['Deployment', 'CronJob']);

/** Ordinals, hashes, Kubernetes' random characters, which lack vowels, and parts that say nothing. */
const noWord = /^(?:.?|pod|\d+|[^aeiou]{5,}|[\da-f]{6,}|.*\d[a-z].*)$/;

/**
 * The workload name of a pod whose controller has no owner. Operators put the role between the owner's name and the pod's
 * number: `train-worker-2`. Only the name shows it in every source, and also for deleted pods.
 */
export function nameWithRole(podName: string, kind: string, owner: string): string {
  if (oneTemplateKinds.has(kind)) return owner;
  const parts = podName.startsWith(`${owner}-`) ? podName.slice(owner.length + 1).split('-') : [];
  const role = parts.filter((part) => !noWord.test(part)).join('-');
  if (role !== '') return `${owner}${separator}${role}`;
  return indirectKinds.has(kind) ? `${owner}${separator}other` : owner;
}

/** The name of the Kubernetes object behind a workload name. */
export function ownerNameOf(workloadName: string): string {
  return workloadName.replace(roleSuffix, '');
}

/** True if the pods don't come from the owner's own pod template. */
export function hasRole(workloadName: string): boolean {
  return roleSuffix.test(workloadName);
}
