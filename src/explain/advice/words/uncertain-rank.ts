import { enumerate } from '../../../base/foundation/words.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';

export const priorityStep = 'Set --priority-classes, or --kubernetes.priority-classes=true.';

/** `priority 1000`, `an unknown priority`. */
export function priorityText({ priority }: Pick<Pod, 'priority'>): string {
  return priority === undefined ? 'an unknown priority' : `priority ${priority}`;
}

/** Why a pod has a group, but no rank. */
export function whyRankIsOpen({ priorityClass }: Pod): string {
  return `the value of its PriorityClass ${priorityClass} is unknown, so it may be evicted before or after the other pods of its group`;
}

/** Returns the sentence that must follow the rank of these pods, if any. */
export function uncertainRankText(pods: readonly FoundPod[]): string | undefined {
  const others = pods.flatMap(({ node, ranked }) => rivalsOf(node.pods, ranked));
  const classes = [...new Set(others.map(({ pod }) => pod.priorityClass ?? ''))];
  if (classes.length === 0) return undefined;
  return `Pods of ${enumerate(classes, 3)} may be evicted earlier, because their priority is unknown. ${priorityStep}`;
}

/** Follows the name of the next pod to be evicted. It is empty if no other pod may be earlier. */
export function orOthersText(others: readonly { readonly pod: Pod }[]): string {
  const names = others.map(({ pod }) => `${pod.namespace}/${pod.name}`);
  if (names.length === 0) return '';
  return `, or ${names.length === 1 ? names[0] : `one of ${names.length} pods`}, whose priority is unknown`;
}
