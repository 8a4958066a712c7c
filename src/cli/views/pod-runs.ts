/** Which pods share a row in the terminal's table of `pods`, and which rows it keeps. */
import type { FoundPod, RankedNode, RankedPod } from '../../ranking/snapshot.ts';

/** The pods of one row, in the order of their eviction. */
export type PodRun = readonly [FoundPod, ...FoundPod[]];

export interface RunChoice {
  /** The next to be evicted come first, so a long table can leave out its end. */
  readonly isNearestFirst: boolean;
  /** The user asked for the pods of one workload, or for the peaks of each pod. */
  readonly listsEachPod: boolean;
}

/** A shortened table has so many rows, and up to twice as many to show every pod at risk. It never omits a pod that can be evicted now. */
const usualRows = 20;

function foldsReplicas({ isNearestFirst, listsEachPod }: RunChoice): boolean {
  return isNearestFirst && !listsEachPod;
}

/** Whether a row can have one name, class and group for both pods. */
function areAlike({ pod: a, now: first }: RankedPod, { pod: b, now: second }: RankedPod): boolean {
  return (
    a.workload !== undefined &&
    a.namespace === b.namespace &&
    a.workload.kind === b.workload?.kind &&
    a.workload.name === b.workload.name &&
    a.qosClass === b.qosClass &&
    a.requestBytes === b.requestBytes &&
    first.group === second.group
  );
}

function replicaRuns(sorted: readonly FoundPod[]): PodRun[] {
  const runs: PodRun[] = [];
  const lastRuns = new Map<RankedNode, [FoundPod, ...FoundPod[]]>();
  for (const found of sorted) {
    const last = lastRuns.get(found.node);
    if (last !== undefined && areAlike(last[0].ranked, found.ranked)) last.push(found);
    else {
      const run: [FoundPod] = [found];
      lastRuns.set(found.node, run);
      runs.push(run);
    }
  }
  return runs;
}

function isAtRisk([{ node, ranked }]: PodRun): boolean {
  return ranked.now.group !== 'within_request' || node.signals['memory.available'].state !== 'fine';
}

/** Replicas that follow each other on a node share the row of the first one. Peaks decide nothing, because they are read for these rows. */
export function shownRuns(sorted: readonly FoundPod[], choice: RunChoice): PodRun[] {
  const runs = foldsReplicas(choice) ? replicaRuns(sorted) : sorted.map((found): PodRun => [found]);
  if (!choice.isNearestFirst || sorted.length <= 2 * usualRows) return runs;
  const atRisk = runs.filter(isAtRisk);
  const evictable = runs.filter(([{ ranked }]) => ranked.distanceBytes === 0);
  const rows = Math.max(usualRows, evictable.length, atRisk.length <= 2 * usualRows ? atRisk.length : 0);
  return [...atRisk, ...runs.filter((run) => !isAtRisk(run))].slice(0, rows);
}
