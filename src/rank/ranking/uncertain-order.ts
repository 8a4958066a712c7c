import { isCriticalPod } from '../../base/kubelet/critical.ts';
import type { RankedNode } from './ranked-node.ts';
import type { Snapshot } from './snapshot.ts';

/** Returns the PriorityClasses whose unknown values could change the order of this node. */
export function unknownClassesOn(
  { pods }: RankedNode,
  { problems }: Pick<Snapshot, 'problems'>,
): readonly string[] {
  const unknown = problems.filter(({ kind }) => kind === 'priority_class_unmapped');
  if (unknown.length === 0) return [];
  const classes = new Set(pods.filter(({ pod }) => !isCriticalPod(pod)).map(({ pod }) => pod.priorityClass));
  // Pods of one class keep their order at any value.
  return classes.size > 1 ? unknown.map(({ subject }) => subject).filter((name) => classes.has(name)) : [];
}
