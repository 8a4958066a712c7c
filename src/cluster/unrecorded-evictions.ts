import { groupBy } from '../foundation/maps.ts';
import type { Ending } from './endings.ts';
import type { Eviction } from './evictions.ts';

type Recorded = Pick<Eviction, 'namespace' | 'name' | 'node' | 'afterMs' | 'beforeMs'>;

/** The event precedes the pod's grace period and the next scrape. */
const toleranceMs = 10 * 60_000;

const nameOf = ({ namespace, name }: Recorded | Ending): string => `${namespace}/${name}`;

/**
 * The evictions in pods and events that the history lacks. Pods of a StatefulSet reuse their names, so each recorded
 * eviction accounts only for the nearest one.
 */
export function unrecordedEvictions(seen: readonly Ending[], history: readonly Recorded[]): Ending[] {
  const byName = groupBy(seen, nameOf);
  const left = new Set(seen);
  for (const recorded of history) {
    const distanceMs = ({ atMs }: Ending): number =>
      atMs === undefined ? toleranceMs : Math.max(0, recorded.afterMs - atMs, atMs - recorded.beforeMs);
    const [nearest] = (byName.get(nameOf(recorded)) ?? [])
      .filter((one) => left.has(one) && (one.node ?? recorded.node) === recorded.node)
      .sort((a, b) => distanceMs(a) - distanceMs(b));
    if (nearest !== undefined && distanceMs(nearest) <= toleranceMs) left.delete(nearest);
  }
  return [...left];
}

/** Whether a pod is known to have ended in another way. An evicted pod can also have an OOM-killed container. */
export function rulesOutEviction(ending: Pick<Ending, 'cause' | 'evidence'> | undefined): boolean {
  return (
    ending !== undefined &&
    ending.evidence !== 'probable' &&
    !['evicted', 'kubelet', 'oom_killed'].includes(ending.cause)
  );
}

/** The history without the evictions for which pods and events show another cause. */
export function undisputedEvictions(
  history: readonly Eviction[],
  seen: readonly Ending[],
): readonly Eviction[] {
  const others = seen.filter(rulesOutEviction);
  return history.filter((one) => unrecordedEvictions(others, [one]).length === others.length);
}
