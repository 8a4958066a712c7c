/** The few findings to act on first. */

import { sortBy } from '../../base/foundation/sort.ts';
import { isForMemory } from '../../explain/incidents/evictions.ts';
import type { Finding } from '../../plan/review/findings.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { dangerOf, nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { isDanger, isWaste, urgencyOf } from '../../plan/review/workload-findings.ts';
import type { Report } from './report.ts';
import { nodeSubjectName, subjectsOf } from './text.ts';
import { ownEvictions, workloadOf } from './window-events.ts';

interface FirstChange {
  /** A workload, a node or the cluster. */
  readonly subject: string;
  readonly finding: Finding;
  /** The evictions for memory that were found in the window. `oomKills` covers the same period. */
  readonly evictions: number;
  readonly oomKills: number;
  readonly changeBytes: number | undefined;
}

const maxChanges = 5;

/**
 * One finding for each subject: the dangers that ended the most pods, then the most urgent. The last place is kept for
 * the largest saving. `--sort` and `--top` don't change them.
 */
export function firstChanges(report: Report): readonly FirstChange[] {
  const { workloads, matching = workloads } = report;
  const evicted = ownEvictions(report).filter(isForMemory);
  const ofNodes = Map.groupBy(evicted, ({ cluster, node }) => nodeSubjectName({ cluster, name: node }));
  const ofWorkloads = Map.groupBy(evicted, (eviction) => nameOf({ workload: workloadOf(eviction) }));
  // This order decides between equally urgent findings.
  const mostDangerFirst = sortBy(sortBy(matching, nameOf), dangerOf, { isDescending: true });
  const changes = subjectsOf(report, mostDangerFirst).flatMap(
    ({ name, findings, workload }): FirstChange | [] => {
      const open = findings.filter((one) => workload === undefined || needsAction(one, workload, report));
      const [finding] = sortBy(open, urgencyOf);
      if (finding === undefined) return [];
      return {
        subject: name,
        evictions: (workload ? ofWorkloads : ofNodes).get(name)?.length ?? 0,
        oomKills: workload?.oomKills ?? 0,
        changeBytes: workload?.effect?.changeBytes,
        finding,
      };
    },
  );
  const savings = largestSavingsFirst(changes);
  const placesForDangers = savings.length === 0 ? maxChanges : maxChanges - 1;
  return [...worstDangersFirst(changes).slice(0, placesForDangers), ...savings].slice(0, maxChanges);
}

function needsAction(finding: Finding, workload: WorkloadReview, report: Report): boolean {
  // Pods that are never evicted are in no danger from a low request.
  if (isDanger(finding) && !workload.isInDanger) return false;
  return !isWaste(finding) || isSavingPlanned(workload, report);
}

function worstDangersFirst(changes: readonly FirstChange[]): readonly FirstChange[] {
  const dangers = changes.filter(({ finding }) => isDanger(finding));
  const byUrgency = sortBy(dangers, ({ finding }) => urgencyOf(finding));
  return sortBy(byUrgency, ({ evictions, oomKills }) => evictions + oomKills, { isDescending: true });
}

function largestSavingsFirst(changes: readonly FirstChange[]): readonly FirstChange[] {
  const savings = changes.filter(({ finding }) => isWaste(finding));
  return sortBy(savings, ({ changeBytes }) => changeBytes);
}

/** A cut that the plan holds back is not the first thing to do. */
function isSavingPlanned(workload: WorkloadReview, report: Report): boolean {
  return (entryOf(workload, report)?.status ?? 'ready') === 'ready';
}
