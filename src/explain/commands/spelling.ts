/**
 * Spells a command for the clusters that were read. Advice says what to run, and about what. Only this file knows which
 * cluster and which options the command needs.
 */

import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

/** The options of the run that printed commands repeat. */
type RunOptions = Pick<Snapshot, 'kubectlFlags' | 'ownFlags'>;

/** What was read. A target that is a snapshot also tells which clusters it has. */
export type Target = RunOptions &
  Partial<Pick<Snapshot, 'sourceKind' | 'workloads' | 'storeLagSeconds' | 'nodes' | 'settingsFile'>>;

interface OfCluster {
  readonly cluster?: string | undefined;
}

/** A command of kubectl itself, about an object in this cluster. */
export interface ClusterCommand {
  readonly words: readonly string[];
  readonly cluster: string | undefined;
}

/** A run of `evictrank review` for these workloads, which are of one cluster. */
export interface ReviewCommand {
  readonly workloads: readonly WorkloadKey[];
  readonly flag: string;
}

/** Returns the cluster, if the target has others too. */
function clusterToName({ cluster }: OfCluster, { nodes = [] }: Target): string | undefined {
  return cluster && nodes.some(({ node }) => node.cluster !== cluster) ? cluster : undefined;
}

/** Starts a name in a command of evictrank with its cluster, if the target has other clusters too. */
export function nameInTarget(name: string, place: OfCluster, target: Target): string {
  const cluster = clusterToName(place, target);
  return cluster ? `${cluster}/${name}` : name;
}

/** Returns the words that choose a workload in a command of evictrank. */
export function workloadWords(
  name: string,
  place: OfCluster & { readonly namespace: string },
  target: Target,
): readonly string[] {
  const path = `${place.namespace}/${name}`;
  const inTarget = nameInTarget(path, place, target);
  return inTarget === path ? ['-n', place.namespace, name] : [inTarget];
}

/** A review of containers and their patches needs a Prometheus. */
export function canReview({ sourceKind, ownFlags = [] }: Target): boolean {
  if (ownFlags.includes('--prometheus.service=none') && sourceKind !== 'prometheus') return false;
  return sourceKind !== 'files' && sourceKind !== 'snapshot';
}

/** Quotes a word for a shell. Control characters are escaped, so that a command is always one line. */
export function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (!/\p{C}/u.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
  const escaped = word.replaceAll(/[\p{C}'\\]/gu, (character) =>
    Array.from(new TextEncoder().encode(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join(
      '',
    ),
  );
  return `$'${escaped}'`;
}

const nameOfFlag = (flag: string): string => flag.split('=')[0] ?? '';

/**
 * Writes a command for the target. A command of evictrank also gets the settings that its words don't have. The options come
 * last, because kubectl accepts none before the name of a plugin.
 */
export function kubectl(words: readonly string[], { kubectlFlags = [], ownFlags = [] }: RunOptions): string {
  const isNew = (flag: string): boolean => !words.some((word) => nameOfFlag(word) === nameOfFlag(flag));
  const settings = words[0] === 'evictrank' ? ownFlags.filter(isNew) : [];
  return ['kubectl', ...words, ...settings, ...kubectlFlags].map(shellWord).join(' ');
}

/** These options choose a cluster, or are valid only in one. */
const clusterOptions = ['--context', '--server', '--cluster', '--user'];

/**
 * In a fleet, the current context may be any cluster, so the command names the context that is called like its cluster. If there
 * is none, kubectl changes nothing. A run that chose both a cluster and its context keeps that context.
 */
export function inItsCluster(command: ClusterCommand, target: Target): string {
  const { kubectlFlags = [], ownFlags = [] } = target;
  const others = kubectlFlags.filter((flag) => !clusterOptions.includes(nameOfFlag(flag)));
  const isChosen = ownFlags.includes(`--cluster=${command.cluster}`) && others.length === kubectlFlags.length;
  const context = isChosen ? command.cluster : clusterToName(command, target);
  return kubectl(command.words, context ? { kubectlFlags: [...others, `--context=${context}`] } : target);
}

/** A shell needs no quotes for such a name. */
const plainName = /^[\w.:=+@/-]+$/;
const maxNamesInCommand = 6;

/** If the words can't list the workloads, they choose all of that cluster. */
export function reviewWords({ workloads, flag }: ReviewCommand, target: Target): readonly string[] {
  const cluster = clusterToName(workloads[0] ?? {}, target) ?? '';
  const isNamed = plainName.test(cluster);
  const start = isNamed ? `${cluster}/` : '';
  const names = [...new Set(workloads.map(({ namespace, name }) => `${start}${namespace}/${name}`))];
  const isListed = names.length <= maxNamesInCommand && names.every((name) => plainName.test(name));
  const unlisted = isNamed ? [`--cluster=${cluster}`] : [];
  return ['evictrank', 'review', ...(isListed ? names : unlisted), flag];
}

const hasOptions = ({ kubectlFlags = [], ownFlags = [] }: Target): boolean =>
  kubectlFlags.length + ownFlags.length > 0;

/** Asks for a flag of the review. If the target has options, it names no whole command, because that would lack them. */
export function reviewWithFlag(flag: string, target: Target): string {
  return hasOptions(target) ? `the review needs ${flag}` : `run kubectl evictrank review ${flag}`;
}
