/** Hands what was found of each workload to the judge of its history, and says where a bound by name is not enough. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { hourAt } from '../../base/foundation/time.ts';
import type { History, WorkloadHistory } from '../../explain/sizing/history.ts';
import {
  ranAlongside,
  type SlotPeak,
  unownedTemplates,
  withoutNeighbors,
} from '../../explain/sizing/named-past.ts';
import { hasFewRuns } from '../../plan/review/earlier-evidence.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { hoursPerSlot, slotAt, slotOfHour } from '../../rank/inputs/queries/slots.ts';
import { type EarlierTemplate, joinTemplates } from '../../rank/ledger/earlier-templates.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import type { EarlierNames } from './ended-clusters.ts';

export interface JudgeQuestion {
  readonly ledger: Pick<LedgerReader, 'read'>;
  readonly timeMs: number;
  /** The first hour that counts. */
  readonly firstHour: number;
  podsOf(workload: WorkloadKey): readonly Pod[];
}

export interface FoundPast extends Pick<EarlierNames, 'ended' | 'left'> {
  readonly summary: WorkloadSummary;
  /** The hour in which the window first has the workload. */
  readonly seenHour: number;
  readonly peaks: readonly SlotPeak[];
  readonly mayHaveKills: boolean;
  /** Undefined until its hours are read. */
  readonly templates: readonly EarlierTemplate[] | undefined;
}

interface Verdict {
  readonly lookBack: LookBack;
  readonly needsHours: boolean;
}

/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 20;

export function judgePasts(
  candidates: readonly WorkloadSummary[],
  pastOf: (summary: WorkloadSummary) => FoundPast,
  question: JudgeQuestion,
): Promise<ReadonlyMap<WorkloadSummary, Verdict>> {
  function* judgeAll(history: History): Steps<ReadonlyMap<WorkloadSummary, Verdict>> {
    const verdicts = new Map<WorkloadSummary, Verdict>();
    for (const [i, summary] of candidates.entries()) {
      if (i % workloadsAtOnce === 0) yield;
      const { workload } = summary;
      const own = history.ofWorkload(workload, question.podsOf(workload));
      verdicts.set(summary, judge(pastOf(summary), own, question));
    }
    return verdicts;
  }
  if (candidates.length === 0) return Promise.resolve(new Map());
  return question.ledger.read(question.timeMs, (history) => finishInBackground(judgeAll(history)));
}

function judge(past: FoundPast, history: WorkloadHistory, { timeMs, firstHour }: JudgeQuestion): Verdict {
  const { summary, seenHour, mayHaveKills } = past;
  const { workload } = summary;
  const lastHour = hourAt(timeMs);
  const formerClusters = findFormerClusters(past, timeMs);
  const lastSlots = new Map([
    ...past.left.map(({ name, untilMs }) => [name, slotAt(untilMs)] as const),
    ...[workload.cluster, ...formerClusters].map((name) => [name, slotAt(timeMs)] as const),
  ]);
  const peaks = past.peaks.filter(({ cluster, slot }) => slot <= (lastSlots.get(cluster) ?? 0));
  const read = (past.templates ?? []).flatMap((template) => {
    const last = (lastSlots.get(template.spec.cluster) ?? 0) * hoursPerSlot;
    if (last >= template.lastHour) return template;
    return last < template.firstHour
      ? []
      : joinTemplates([template], { first: template.firstHour - 1, last });
  });
  const lookBack: LookBack = {
    days: 1,
    ...history.lookBack?.({
      read: withoutNeighbors(read, workload, seenHour),
      unowned: unownedTemplates(peaks, read, { namespace: workload.namespace, lastHour }),
      firstHour,
    }),
    ...(formerClusters.length > 0 && { formerClusters }),
  };
  return { lookBack, needsHours: mayHaveKills || hasFewRuns(summary) || lookBack.highDays !== undefined };
}

/** The ended clusters from which the workload may have moved. */
function findFormerClusters(past: FoundPast, timeMs: number): string[] {
  const ended = past.peaks.filter(({ cluster }) => cluster !== undefined && past.ended.includes(cluster));
  const own = past.peaks.filter(({ cluster }) => cluster === past.summary.workload.cluster);
  const seen = { first: slotOfHour(past.seenHour), last: slotAt(timeMs) };
  return [...Map.groupBy(ended, ({ cluster = '' }) => cluster)].flatMap(([name, peaks]) =>
    ranAlongside(peaks, own, seen) ? [] : name,
  );
}
