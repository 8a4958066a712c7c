import { groupBy } from '../foundation/maps.ts';
import type { Ending } from './endings.ts';
import type { Eviction } from './evictions.ts';

type Recorded = Pick<Eviction, 'namespace' | 'name' | 'node' | 'afterMs' | 'beforeMs'>;

/** The event precedes the pod's grace period and the next scrape. */
const toleranceMs = 10 * 60_000;

const nameOf = ({ namespace, name }: Recorded | Ending): string => `${namespace}/${name}`;

function distanceMs({ atMs }: Ending, { afterMs, beforeMs }: Recorded): number {
  return atMs === undefined ? toleranceMs : Math.max(0, afterMs - atMs, atMs - beforeMs);
}

function mayBeSame(seen: Ending, recorded: Recorded): boolean {
  return (
    nameOf(seen) === nameOf(recorded) &&
    (seen.node ?? recorded.node) === recorded.node &&
    distanceMs(seen, recorded) <= toleranceMs
  );
}

/**
 * The evictions in pods and events that the history lacks. Pods of a StatefulSet reuse their names, so each recorded
 * eviction accounts only for the nearest one.
 */
export function unrecordedEvictions(seen: readonly Ending[], history: readonly Recorded[]): Ending[] {
  const byName = groupBy(seen, nameOf);
  const left = new Set(seen);
  for (const recorded of history) {
    const [nearest] = (byName.get(nameOf(recorded)) ?? [])
      .filter((one) => left.has(one) && mayBeSame(one, recorded))
      .sort((a, b) => distanceMs(a, recorded) - distanceMs(b, recorded));
    if (nearest !== undefined) left.delete(nearest);
  }
  return [...left];
}

/** False if their order is unknown. An ending without a time counts as the oldest, as it does in a list. */
export function isNewer(recorded: Recorded, { atMs = 0 }: Ending): boolean {
  return recorded.afterMs >= atMs;
}

/**
 * The evictions that only the history has, and that are newer than every eviction in pods and events. A pod can still
 * run after its event, so the time alone does not tell a newer eviction from a second record of the same one.
 */
export function newerEvictions<One extends Recorded>(
  history: readonly One[],
  seen: readonly Ending[],
): One[] {
  const evicted = seen.filter(({ cause, atMs }) => cause === 'evicted' && atMs !== undefined);
  const left = new Set(history);
  for (const ending of evicted) {
    const [nearest] = [...left]
      .filter((one) => mayBeSame(ending, one))
      .sort((a, b) => distanceMs(ending, a) - distanceMs(ending, b));
    if (nearest !== undefined) left.delete(nearest);
  }
  return [...left].filter((one) => evicted.every((ending) => isNewer(one, ending)));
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
