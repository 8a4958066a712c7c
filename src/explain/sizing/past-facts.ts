/** The kills of a workload in the window, and the other facts that its request depends on in addition to its peaks. */

import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import { changedRequests } from '../../rank/ledger/changed-requests.ts';
import { hourlyKillOf } from '../../rank/ledger/earlier-templates.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import { killKey, nodeOfKill } from '../../rank/ledger/kills.ts';
import type { Template } from '../../rank/ledger/ledger.ts';
import { countsAt, splitInto } from '../../rank/ledger/todays-containers.ts';
import type { WorkloadTemplates } from '../../rank/ledger/workloads.ts';
import type { CountedWindow } from './counted-hours.ts';
import { missingEvidence } from './cut-proof.ts';
import { evidenceOfWork } from './evidence-of-work.ts';
import type { KillFacts, WorkloadHistory } from './history.ts';
import { judgeKills, type KilledTemplate, killsByHour } from './kills.ts';
import { type IndexedLedger, lacksKillsOf, worstLeak } from './ledger-index.ts';
import { isPeakAboveLimit, lowestLimitOf } from './past-amounts.ts';
import { withoutEpisodes } from './rare-peak.ts';
import { findRolloutKills } from './rollout-kills.ts';

/** A peak of unknown owner is ignored up to this factor above the workload's own, because any margin covers it. */
const unattributedRatio = 1.05;

export function findPastFacts(
  { workload, counted, hours, containerHours }: CountedWindow,
  templates: WorkloadTemplates,
  running: readonly Pod[],
  reading: IndexedLedger,
): Pick<WorkloadHistory, 'facts' | 'kills'> {
  const { ledger, window } = reading;
  const { all, current } = templates;
  const killsOf = (template: Template): readonly KillStep[] => reading.kills.get(template) ?? [];
  const oomKills = all.flatMap(killsOf).reduce((sum, { count }) => sum + count, 0);
  const lacksKills = lacksKillsOf(workload, all, reading);
  const areKillsKnown = reading.areKillsKnown && !lacksKills;
  const failedRuns = reading.failedRunsOf(workload);
  const killed =
    oomKills === 0
      ? undefined
      : counted.map((entry) => ({
          ...entry,
          kills: killsOf(entry.template).filter((kill) => countsAt(entry, hourlyKillOf(kill).hour)),
        }));
  const judge = (some: readonly KilledTemplate[], episodes: readonly number[]): KillFacts =>
    judgeKills(
      some,
      { current, peakOf: (name) => highest(withoutEpisodes(containerHours().get(name) ?? [], episodes)) },
      (kill) => ({
        evidence: ledger.examinedKills.get(killKey(kill))?.evidence,
        node: nodeOfKill(ledger, kill),
      }),
    );
  return {
    facts: {
      oomKills: oomKills > 0 || (areKillsKnown && !failedRuns) ? oomKills : undefined,
      ...(failedRuns && { failedRuns }),
      ...(killed && judge(killed, [])),
      rolloutKills: killed && areKillsKnown ? findRolloutKills(templates, killsOf, window) : undefined,
      limitBytes: lowestLimitOf(current),
      isPeakAboveLimit: isPeakAboveLimit(templates, running, ledger, window) || undefined,
      missingEvidence: missingEvidence({
        isUpToDate: !reading.isLate(workload.cluster),
        areFailuresExplained: !failedRuns,
        areKillsCollected: !lacksKills,
        ownsItsPeaks: reading.unattributed(workload) <= highest(hours) * unattributedRatio,
        ...evidenceOfWork(counted, current, { neededHours: hours, window }),
      }),
      splitInto: splitInto(counted, current),
      ...(reading.isLate(workload.cluster) &&
        templates.lives.some((life) => !life?.specs.length) && { hasUnreadPods: true }),
      changedRequests: changedRequests(templates, running, window),
      hasMemoryAutoscaler: reading.hasMemoryAutoscaler(workload),
      leak: worstLeak(running, reading),
    },
    kills: killed && killsByHour(killed, window, judge),
  };
}
