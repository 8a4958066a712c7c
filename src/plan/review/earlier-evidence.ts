/** Which workloads need their earlier weeks, and what those change in a summary. */

import { killedNeedBytes } from '../../explain/sizing/gate.ts';
import { minRunDays } from '../../explain/sizing/hourly-peaks.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import type { LookBack, MissingEvidence } from '../../rank/cluster/workloads/workload-figures.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { concluded, type SizingRule } from './workload-summary.ts';

export function needsEarlierWeeks(summary: WorkloadSummary): boolean {
  return summary.missingEvidence === 'look_back_unread' || hasFewRuns(summary) || needsHigherLimit(summary);
}

/** More runs can supply these. */
const lacksOfRuns: readonly (MissingEvidence | undefined)[] = [undefined, 'few_successes', 'few_samples'];

/** Whether a job may be oversized, or has no usage at all, and ran too seldom in the window to tell. */
export function hasFewRuns(summary: WorkloadSummary): boolean {
  const { hourly, requestBytes = 0, missingEvidence, oomKills, abstention } = summary;
  if (!comesInRuns(summary) || isRunOfFamily(summary) || oomKills || abstention === 'history_unread')
    return false;
  // A job that runs now has no usage only if the question is about other workloads.
  if (hourly === undefined) return summary.lastHour !== undefined;
  return (
    (hourly.runDays ?? 0) < minRunDays &&
    hourly.peakBytes < requestBytes &&
    lacksOfRuns.includes(missingEvidence)
  );
}

/** After a rare peak, its owner decides on the limit. No limit is enough for a leak. */
function needsHigherLimit(summary: WorkloadSummary): boolean {
  const { isLimitRaised, rarePeak, leak } = summary;
  return killedNeedBytes(summary) !== undefined && !isLimitRaised && !rarePeak && !leak;
}

export function withLookBack(summary: WorkloadSummary, found: LookBack, rule: SizingRule): WorkloadSummary {
  const { hourly, lastHour, missingEvidence } = summary;
  const lookBack = needsHigherLimit(summary)
    ? { ...found, killedPeakBytes: killedPeakOf(summary, found) }
    : found;
  const runs = hasFewRuns(summary) ? found.runs : undefined;
  const revised =
    runs === undefined
      ? { missingEvidence: missingEvidence === 'look_back_unread' ? undefined : missingEvidence }
      : {
          missingEvidence: runs.missingEvidence,
          hourly: hourly && { ...hourly, runDays: runs.days },
          lastHour: hourly || lastHour === undefined ? lastHour : runs.lastHour,
        };
  return concluded({ ...summary, lookBack, ...revised }, rule, true);
}

/** What the containers that are killed at their limit needed in the earlier weeks. */
function killedPeakOf(
  { killedContainers = [], splitInto }: WorkloadSummary,
  found: LookBack,
): number | undefined {
  if (splitInto === undefined) return found.peakBytes;
  const killed = killedContainers.filter(({ limitBytes, byHand }) => limitBytes !== undefined && !byHand);
  return (
    killed.reduce((sum, { name }) => sum + (found.containers?.get(name)?.peakBytes ?? 0), 0) || undefined
  );
}
