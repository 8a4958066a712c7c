/** The few findings to act on first. */

import { count, sentences } from '../advice/words/wording.ts';
import { fullName } from '../cluster/names.ts';
import { groupBy } from '../foundation/maps.ts';
import { sortBy } from '../foundation/sort.ts';
import { isForMemory } from '../history/evictions.ts';
import type { Finding } from '../review/findings.ts';
import { entryOf } from '../review/plan.ts';
import { dangerOf, nameOf, type WorkloadReview } from '../review/review.ts';
import { isDanger, isWaste, urgencyOf } from '../review/workload-findings.ts';
import { planStatuses } from '../sizing/plan-entry.ts';
import type { Report, Section } from './report.ts';
import { savingAside } from './savings.ts';
import { remedyText } from './text.ts';
import { ownEvictions, workloadOf } from './window-events.ts';

export interface FirstChange {
  /** A workload, a node or the cluster. */
  readonly subject: string;
  readonly finding: Finding;
  /** In the window: those found for memory, and those counted. */
  readonly evictions: number;
  readonly oomKills: number;
  readonly changeBytes: number | undefined;
}

const most = 5;

/**
 * One finding for each subject: the dangers that ended the most pods, then the most urgent. The last place is kept for
 * the largest saving. `--sort` and `--top` don't change them.
 */
export function firstChanges(report: Report): readonly FirstChange[] {
  const { cluster, nodes, filters, workloads, matching = workloads } = report;
  const evicted = ownEvictions(report).filter(isForMemory);
  const ofWorkload = groupBy(evicted, (one) => nameOf({ workload: workloadOf(one) }));
  const onNode = groupBy(evicted, (one) => fullName({ cluster: one.cluster, name: one.node }));
  const nothing = { evictions: 0, oomKills: 0, changeBytes: undefined };
  const subjects = [
    { ...nothing, subject: filters === undefined ? 'cluster' : 'pending pods', findings: cluster.findings },
    ...nodes.map((node) => ({
      ...nothing,
      subject: `node ${fullName(node)}`,
      findings: node.findings,
      evictions: onNode.get(fullName(node))?.length ?? 0,
    })),
    ...sortBy(sortBy(matching, nameOf), dangerOf, { isDescending: true }).map((one) => ({
      subject: nameOf(one),
      // Pods that are never evicted are in no danger from a low request.
      findings: one.findings.filter(
        (finding) =>
          (one.isInDanger || !isDanger(finding)) && (!isWaste(finding) || isSavingPlanned(one, report)),
      ),
      evictions: ofWorkload.get(nameOf(one))?.length ?? 0,
      oomKills: one.oomKills ?? 0,
      changeBytes: one.effect?.changeBytes,
    })),
  ];
  const changes = subjects.flatMap(({ findings, ...known }): FirstChange[] => {
    const [finding] = sortBy(findings, urgencyOf);
    return finding === undefined ? [] : [{ ...known, finding }];
  });
  const urgent = sortBy(changes, ({ finding }) => urgencyOf(finding)).filter(({ finding }) =>
    isDanger(finding),
  );
  const dangers = sortBy(urgent, (one) => one.evictions + one.oomKills, { isDescending: true });
  const savings = sortBy(
    changes.filter(({ finding }) => isWaste(finding)),
    ({ changeBytes }) => changeBytes,
  );
  return [...dangers.slice(0, savings.length === 0 ? most : most - 1), ...savings].slice(0, most);
}

/** A cut that the plan holds back is not the first thing to do. */
function isSavingPlanned(workload: WorkloadReview, report: Report): boolean {
  return (entryOf(workload, report)?.status ?? 'ready') === 'ready';
}

/** Why the subject is listed, and the remedy. */
export function changeText(
  { subject, finding, evictions, oomKills, changeBytes = 0 }: FirstChange,
  report: Report,
): string {
  const harm = sentences(
    evictions > 0 && count(evictions, 'eviction'),
    oomKills > 0 && count(oomKills, 'OOM kill'),
  );
  const why = finding.id === 'oom_killed' ? harm : [finding.title, ...harm];
  const workload = (report.matching ?? report.workloads).find((one) => nameOf(one) === subject);
  const { status = 'ready', note } = (workload && entryOf(workload, report)) ?? {};
  // The remedy of a finding is the recommendation, which only a ready patch reaches.
  if (status !== 'ready') return `${why.join(', ')}. ${planStatuses[status]}: ${note}.`;
  const saving = finding.id === 'over_requested' ? savingAside(-changeBytes, report) : '';
  return `${why.join(', ')}. ${remedyText({ ...finding, remedy: finding.remedy + saving })}`;
}

export const firstChangesTitle = 'Change first';
export const noChangeText = 'No finding calls for a change.';

export function firstChangesSection(report: Report): Section {
  const lines = firstChanges(report).map((change) => `${change.subject}: ${changeText(change, report)}`);
  const isOrdered = lines.length > 0;
  return { title: firstChangesTitle, lines: isOrdered ? lines : [noChangeText], isOrdered };
}
