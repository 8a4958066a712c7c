import { isOwnLimitSignal } from '../../base/kubelet/eviction-evidence.ts';
import { explainEvictedPod } from './evicted-pod.ts';
import type { PodEnd } from './pod-end.ts';

/** Parts of the kubelet's names for signals and resources, with the plain word. The first match counts. */
const plainWords: readonly (readonly [RegExp, string])[] = [
  [/memory/i, 'memory'],
  [/inodes/i, 'inodes'],
  [/pid/i, 'process IDs'],
  [/fs\.|storage/i, 'disk space'],
];

const ownLimit = "a pod's own storage limit";

/** What a pod was evicted for, from the kubelet's counter or its message. Undefined if neither says. */
export function endedFor(end: PodEnd): string | undefined {
  const meaning = explainEvictedPod(end);
  if (meaning?.kind === 'storage_limit') return ownLimit;
  const resource = meaning?.kind === 'node_pressure' ? meaning.resource : undefined;
  const names = resource === undefined ? (end.possibleSignals ?? [end.signal ?? '']) : [resource];
  return shortageName(names);
}

/** `memory`, `disk space or inodes`. @param names the kubelet's names of signals or resources. */
export function shortageName(names: readonly string[]): string | undefined {
  const words = names.flatMap((name) =>
    isOwnLimitSignal(name) ? ownLimit : (plainWords.find(([part]) => part.test(name))?.[1] ?? []),
  );
  return [...new Set(words)].join(' or ') || undefined;
}
