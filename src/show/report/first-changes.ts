/** The few findings to act on first. */

import { groupBy } from '../../base/foundation/maps.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { isForMemory } from '../../explain/incidents/evictions.ts';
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
  /** In the window: those found for memory, and those counted. */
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
      findings: findingsOf(one, report).filter(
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
  return [...dangers.slice(0, savings.length === 0 ? maxChanges : maxChanges - 1), ...savings].slice(
    0,
    maxChanges,
  );
}

/** A cut that the plan holds back is not the first thing to do. */
function isSavingPlanned(workload: WorkloadReview, report: Report): boolean {
  return (entryOf(workload, report)?.status ?? 'ready') === 'ready';
}
