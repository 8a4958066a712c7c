/**
 * Which pod names a workload generates. Series of usage have no owner, and the owners of old pods may not be stored, so only
 * names find a workload's distant past. They can also match a neighbor, so they only ever hold a lower request back.
 */

import { quoteRegex } from '../../../base/prometheus/promql.ts';
import { noWords } from '../../inputs/workloads/name-ends.ts';
import { familyNameOf, longestPrefix, looksGenerated } from './generated-name.ts';
import { hasRole, isGroup, lastingKinds, noWord, ownerNameOf } from './role.ts';

interface WorkloadRef {
  readonly kind: string;
  readonly name: string;
}

export interface PodNames {
  /** Every name starts with this. */
  readonly prefix: string;
  /** A pattern for the rest of the name, in PromQL. JavaScript must run it with `endExpression`. */
  readonly end: string;
}

const noVowel = '[b-df-hj-np-tv-xz0-9]';
const hash = `(?:${noVowel}{6,10}|[0-9b-df]{4,5})`;
const random = '[a-z0-9]{5}';

/** An ordinal, or five random characters after any of: a hash, a version, the time of a run, and that time with an index. */
export const usualEnd = `-(?:[0-9]+|(?:(?:${hash}|[0-9]+|[0-9]{8}-[0-9]+)-)?${random})`;

/** What an owner adds to name the controller of one revision. */
const revisionOf: Readonly<Record<string, RegExp>> = {
  ReplicaSet: new RegExp(`-${hash}$`),
  ReplicationController: /-\d+$/,
};

/** Returns the name of the owner that a controller is named after, if the workload is only one revision of an unknown owner. */
export function unknownOwnerOf({ kind, name }: WorkloadRef): string | undefined {
  const end = Object.hasOwn(revisionOf, kind) ? revisionOf[kind] : undefined;
  return end?.test(name) ? name.replace(end, '') : undefined;
}

/** Returns undefined for a group, because labels choose its pods. */
export function podNamesOf(workload: WorkloadRef): PodNames | undefined {
  const { kind } = workload;
  if (isGroup(workload.name)) return undefined;
  if (lastingKinds.has(kind) && !hasRole(workload.name))
    return namesOfController(unknownOwnerOf(workload) ?? workload.name);
  const name = (looksGenerated(workload.name, kind) && familyNameOf(workload)) || workload.name;
  const owner = ownerNameOf(name);
  if (owner.length >= longestPrefix - 10) return { prefix: owner.slice(0, longestPrefix), end: '.*' };
  const parts = hasRole(name) ? name.slice(owner.length + 1).split('-') : [];
  const words = parts.filter((part) => !noWord.test(part));
  // A role that comes from a label or a container is not in the name.
  const role =
    words.length > 0 ? `(?:${words.map((word) => `-${quoteRegex(word)}${noWords}`).join('')})?` : '';
  return { prefix: owner, end: `${noWords}${role}(?:-${kind === 'Pod' ? '[a-z0-9]{8}' : random})?` };
}

/** Kubernetes cuts the prefix of a generated name, so a long name loses a part of its hash, or of itself. */
function namesOfController(name: string): PodNames {
  const left = longestPrefix - name.length - 1;
  if (left > 10) return { prefix: name, end: usualEnd };
  if (left >= 0) return { prefix: name, end: `(?:${usualEnd}|-(?:${noVowel}|-){${left}}${random})` };
  return {
    prefix: name.slice(0, longestPrefix),
    end: `(?:${quoteRegex(name.slice(longestPrefix))}-[0-9]+|${random})`,
  };
}
