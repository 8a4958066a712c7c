/** How users name a workload: `api`, `deploy/api`, `shop/api` or `shop/Deployment/api`. */
import { familyNameOf } from './generated-name.ts';
import { hasRole, ownerNameOf } from './role.ts';

/** Kinds that own pods, with the short names of `kubectl api-resources`. */
const kinds = {
  deployment: ['deploy'],
  statefulset: ['sts'],
  daemonset: ['ds'],
  replicaset: ['rs'],
  replicationcontroller: ['rc'],
  cronjob: ['cj'],
  job: [],
  rollout: ['ro'],
} as const;

const kindBySpelling: ReadonlyMap<string, string> = new Map(
  Object.entries(kinds).flatMap(([kind, short]) =>
    [kind, `${kind}s`, ...short].map((word) => [word, kind] as const),
  ),
);

/** `Deployments.v1.apps` → `deployments` */
function withoutGroup(word: string): string {
  return word.toLowerCase().split('.')[0] ?? '';
}

/** Whether a word spells one of the usual kinds, as `deploy` does. */
export function isKindName(word: string): boolean {
  return kindBySpelling.has(withoutGroup(word));
}

/** Returns a test for a kind in any spelling that kubectl accepts. A kind that isn't listed matches by its name or its plural. */
export function kindMatcher(spelling: string): (kind: string) => boolean {
  const word = withoutGroup(spelling);
  const wanted = kindBySpelling.get(word) ?? word;
  return (kind) => wanted === kind.toLowerCase() || wanted === `${kind.toLowerCase()}s`;
}

export interface WorkloadName {
  readonly namespace: string | undefined;
  /** As the user spelled it. */
  readonly kind: string | undefined;
  readonly name: string;
}

/** Splits a name by its likeliest meaning. In `a/b`, `a` is a kind if it spells a known one, and a namespace otherwise. */
export function readWorkloadName(text: string): WorkloadName {
  const [first = '', second, ...rest] = text.split('/');
  if (second === undefined) return { namespace: undefined, kind: undefined, name: first };
  if (rest.length > 0) return { namespace: first, kind: second, name: rest.join('/') };
  return isKindName(first)
    ? { namespace: undefined, kind: first, name: second }
    : { namespace: first, kind: undefined, name: second };
}

/** A pod or a row about one. Without a workload, it matches no name of a workload. */
interface InWorkload {
  readonly namespace: string;
  readonly workload?: { readonly kind: string; readonly name: string } | undefined;
}

type Matcher = (subject: InWorkload) => boolean;

/**
 * Returns a test for the workload that a user named, without the runs of that name. In `jobs/report`, `jobs` matches both the kind
 * and the namespace, because a namespace can have the name of a kind. An owner's name matches all its roles.
 */
export function ownerMatcher(text: string): Matcher {
  const { namespace, kind, name } = readWorkloadName(text.toLowerCase());
  const prefix = kind ?? namespace;
  const isKind = kindMatcher(prefix ?? '');
  return ({ namespace: workloadNamespace, workload }) => {
    if (workload === undefined) return false;
    const ownName = workload.name.toLowerCase();
    if (ownName !== name && ownerNameOf(ownName) !== name) return false;
    if (namespace !== undefined && kind !== undefined)
      return workloadNamespace === namespace && isKind(workload.kind);
    return prefix === undefined || workloadNamespace === prefix || isKind(workload.kind);
  };
}

/** A larger size of a family has its request in its name, as in `task:8gi`. The names of its runs don't show that. */
const sizeSuffix = /[:-]\d+[kmgt]i$/i;

/** Like `ownerMatcher`, but also matches the runs whose names add a generated suffix, such as `report-x7k2p` for `report`. */
export function workloadMatcher(text: string): Matcher {
  const isOwner = ownerMatcher(text);
  const isFamily = ownerMatcher(hasRole(text) ? text.replace(sizeSuffix, '') : text);
  // If the owners of Jobs aren't exported, a Job can belong to a CronJob, or to a kind that isn't listed here.
  const { kind = 'job' } = readWorkloadName(text);
  const mayOwnJobs = ['cronjob', undefined].includes(kindBySpelling.get(withoutGroup(kind)));
  return (subject) => {
    if (isOwner(subject)) return true;
    const { namespace, workload } = subject;
    const name = workload && familyNameOf(workload);
    if (workload === undefined || name === undefined) return false;
    const familyKind = workload.kind === 'Job' && mayOwnJobs ? withoutGroup(kind) : workload.kind;
    return isFamily({ namespace, workload: { kind: kindBySpelling.get(familyKind) ?? familyKind, name } });
  };
}

/** Returns those of the named workload, or else those of its runs. So `api` means a Deployment, and not also its Job `api-x7k2p`. */
export function ofNamedWorkload<Subject extends InWorkload>(
  all: readonly Subject[],
  text: string,
): Subject[] {
  const own = all.filter(ownerMatcher(text));
  return own.length > 0 ? own : all.filter(workloadMatcher(text));
}

/** Matches a pod by its own name, with or without its namespace, or by the name of its workload. */
export function podOrWorkloadMatcher(text: string): (pod: InWorkload & { readonly name: string }) => boolean {
  const isInWorkload = workloadMatcher(text);
  return (pod) =>
    [pod.name, `${pod.namespace}/${pod.name}`, `pod/${pod.name}`].includes(text) || isInWorkload(pod);
}

interface Searched extends InWorkload {
  readonly cluster?: string | null | undefined;
  readonly name: string;
}

/** Returns the rest of a lowercase text that starts with the cluster and a slash, or else undefined. */
export function afterCluster(text: string, cluster: Searched['cluster']): string | undefined {
  return cluster && text.startsWith(`${cluster.toLowerCase()}/`) ? text.slice(cluster.length + 1) : undefined;
}

/** Matches the text of a search field: a part of `namespace/name` or the name of a workload, which may both follow their cluster. */
export function searchMatcher(text: string): (subject: Searched) => boolean {
  const whole = text.trim().toLowerCase();
  const matchers = new Map<string, Matcher>();
  // The page runs this too, and its oldest browsers lack `getOrInsertComputed`.
  const matcherOf = (part: string): Matcher => {
    const matcher = matchers.get(part) ?? workloadMatcher(part);
    matchers.set(part, matcher);
    return matcher;
  };
  const has = (subject: Searched, part: string | undefined): boolean =>
    part !== undefined &&
    (`${subject.namespace}/${subject.name}`.toLowerCase().includes(part) || matcherOf(part)(subject));
  return (subject) => has(subject, whole) || has(subject, afterCluster(whole, subject.cluster));
}

/** `jobs/report` or `report`, read as the name of a pod. */
export function asPodName(text: string, chosenNamespace: string | undefined): Omit<WorkloadName, 'kind'> {
  const { namespace, kind, name } = readWorkloadName(text);
  return { namespace: chosenNamespace ?? namespace ?? kind, name };
}
