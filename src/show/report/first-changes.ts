/** The few findings to act on first. */

import { sortBy } from '../../base/foundation/sort.ts';
import { isForMemory } from '../../explain/incidents/evictions.ts';
import type { ScrapedEviction } from '../../explain/incidents/pod-end.ts';
import type { Finding } from '../../plan/review/findings.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { dangerOf, nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { isDanger, isWaste, urgencyOf } from '../../plan/review/workload-findings.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import type { Report } from './report.ts';
import { findingsOf } from './text.ts';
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

interface Subject extends Omit<FirstChange, 'finding'> {
  readonly findings: readonly Finding[];
}

const maxChanges = 5;

/**
 * One finding for each subject: the dangers that ended the most pods, then the most urgent. The last place is kept for
 * the largest saving. `--sort` and `--top` don't change them.
 */
export function firstChanges(report: Report): readonly FirstChange[] {
  const evicted = ownEvictions(report).filter(isForMemory);
  const subjects = [
    clusterSubject(report),
    ...nodeSubjects(report, evicted),
    ...workloadSubjects(report, evicted),
  ];
  const changes = subjects.flatMap(mostUrgentChange);
  const savings = largestSavingsFirst(changes);
  const placesForDangers = savings.length === 0 ? maxChanges : maxChanges - 1;
  return [...worstDangersFirst(changes).slice(0, placesForDangers), ...savings].slice(0, maxChanges);
}

const noFigures = { evictions: 0, oomKills: 0, changeBytes: undefined } as const;

function clusterSubject({ cluster, filters }: Report): Subject {
  return {
    ...noFigures,
    subject: filters === undefined ? 'cluster' : 'pending pods',
    findings: cluster.findings,
  };
}

function nodeSubjects({ nodes }: Report, evicted: readonly ScrapedEviction[]): readonly Subject[] {
  const evictedByNode = Map.groupBy(evicted, ({ cluster, node }) => fullName({ cluster, name: node }));
  return nodes.map((node) => ({
    ...noFigures,
    subject: `node ${fullName(node)}`,
    findings: node.findings,
    evictions: evictedByNode.get(fullName(node))?.length ?? 0,
  }));
}

/** Those in most danger come first, which decides between equally urgent findings. */
function workloadSubjects(report: Report, evicted: readonly ScrapedEviction[]): readonly Subject[] {
  const { workloads, matching = workloads } = report;
  const evictedByWorkload = Map.groupBy(evicted, (eviction) => nameOf({ workload: workloadOf(eviction) }));
  return sortBy(sortBy(matching, nameOf), dangerOf, { isDescending: true }).map((workload) => ({
    subject: nameOf(workload),
    findings: findingsOf(workload, report).filter((finding) => needsAction(finding, workload, report)),
    evictions: evictedByWorkload.get(nameOf(workload))?.length ?? 0,
    oomKills: workload.oomKills ?? 0,
    changeBytes: workload.effect?.changeBytes,
  }));
}

function needsAction(finding: Finding, workload: WorkloadReview, report: Report): boolean {
  // Pods that are never evicted are in no danger from a low request.
  if (isDanger(finding) && !workload.isInDanger) return false;
  return !isWaste(finding) || isSavingPlanned(workload, report);
}

function mostUrgentChange({ findings, ...figures }: Subject): FirstChange | [] {
  const [finding] = sortBy(findings, urgencyOf);
  return finding === undefined ? [] : { ...figures, finding };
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
