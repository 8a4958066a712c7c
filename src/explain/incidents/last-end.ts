/** Which of several ends answers a question. All lists are newest first. */

import { NotFoundError, UsageError } from '../../base/foundation/errors.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { mayBeOfOnePod } from './merge-ends.ts';
import { isEviction, type PodEnd } from './pod-end.ts';

/** What `evictions NAME` explains: the last eviction, or else the last end. */
export function lastEvictionOrEnd(ends: readonly PodEnd[]): PodEnd | undefined {
  return lastOf(ends.filter(isEviction)) ?? lastOf(ends);
}

/**
 * How the last pod of one name ended. The end of a pod takes precedence over that of its container.
 * @throws UsageError if the pods are in several namespaces.
 */
export function lastEndOfPod(ends: readonly PodEnd[]): PodEnd | undefined {
  const names = [...new Set(ends.map(({ namespace, name }) => `${namespace}/${name}`))];
  if (names.length > 1)
    throw new UsageError(`several pods had this name: ${enumerate(names)}`, { remedy: 'add -n NAMESPACE' });
  const last = lastOf(ends);
  if (last?.cause !== 'oom_killed') return last;
  return ends.find((one) => one.cause !== 'oom_killed' && mayBeOfOnePod(one, last)) ?? last;
}

export function noEvictionError(
  { namespace, name }: { readonly namespace?: string | undefined; readonly name: string },
  remedy = 'run evictrank evictions to list evictions without a known pod, and to see what can be missed',
): NotFoundError {
  const subject = `${namespace ? `${namespace}/` : ''}${name}`;
  return new NotFoundError(`no eviction of ${subject} found in this period`, { remedy });
}

/** Returns the latest end. If time intervals leave the order open, an end with an exact time wins. */
function lastOf(ends: readonly PodEnd[]): PodEnd | undefined {
  let [last] = ends;
  for (const one of ends) {
    const earliestMs = last?.report?.atMs ?? last?.afterMs ?? 0;
    if ((one.report?.atMs ?? 0) > earliestMs) last = one;
  }
  return last;
}
