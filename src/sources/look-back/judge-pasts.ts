/** Hands what was found of each workload to the judge of its history, and says where a bound by name is not enough. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { hourAt } from '../../base/foundation/time.ts';
import type { History, WorkloadHistory } from '../../explain/sizing/history.ts';
import {
  hoursPerSlot,
  peakInSlot,
  ranAlongside,
  type SlotPeak,
  unownedTemplates,
  withoutNeighbors,
} from '../../explain/sizing/named-past.ts';
import { hasFewRuns } from '../../plan/review/earlier-evidence.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import { type EarlierTemplate, joinTemplates } from '../../rank/ledger/earlier-templates.ts';
import { hoursIn } from '../../rank/ledger/hour-states.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import type { EarlierNames } from './ended-clusters.ts';

export interface JudgeQuestion {
  readonly ledger: Pick<LedgerReader, 'read'>;
  readonly timeMs: number;
  /** The first hour that counts. */
  readonly firstHour: number;
  /** The clusters that have nodes now. */
  readonly clusters: readonly (string | undefined)[];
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
    // A window file can outlast the store's series of a cluster.
    const clusters = new Set(history.owners().map(({ cluster }) => cluster));
    const ended = [...clusters].flatMap((name) => (question.clusters.includes(name) ? [] : (name ?? [])));
    const verdicts = new Map<WorkloadSummary, Verdict>();
    for (const [i, summary] of candidates.entries()) {
      if (i % workloadsAtOnce === 0) yield;
      const { workload } = summary;
      const kept = ended.flatMap(
        (cluster) => history.ofWorkload({ ...workload, cluster }, []).templates?.() ?? [],
      );
      const own = history.ofWorkload(workload, question.podsOf(workload));
      verdicts.set(summary, judge(pastOf(summary), own, kept, question));
    }
    return verdicts;
  }
  if (candidates.length === 0) return Promise.resolve(new Map());
  return question.ledger.read(question.timeMs, (history) => finishInBackground(judgeAll(history)));
}

/** @param kept what the ledger has of the workload in clusters that have ended. */
function judge(
  past: FoundPast,
  history: WorkloadHistory,
  kept: readonly EarlierTemplate[],
  { timeMs, firstHour }: JudgeQuestion,
): Verdict {
  const { summary, seenHour, mayHaveKills } = past;
  const { workload } = summary;
  const lastHour = hourAt(timeMs);
  const formerClusters = findFormerClusters(past, kept, timeMs);
  const lastSlots = new Map([
    ...past.left.map(({ name, untilMs }) => [name, slotAt(untilMs)] as const),
    ...[workload.cluster, ...formerClusters].map((name) => [name, slotAt(timeMs)] as const),
  ]);
  const peaks = past.peaks.filter(({ cluster, slot }) => slot <= (lastSlots.get(cluster) ?? 0));
  const read = [...(past.templates ?? []), ...kept].flatMap((template) => {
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
function findFormerClusters(past: FoundPast, kept: readonly EarlierTemplate[], timeMs: number): string[] {
  const slotOf = (hour: number): number => Math.ceil(hour / hoursPerSlot);
  const ofLedger = kept.flatMap((template) =>
    hoursIn({ first: slotOf(template.firstHour), last: slotOf(template.lastHour) }).flatMap((slot) => {
      const bytes = peakInSlot(template, slot);
      return bytes > 0 ? { cluster: template.spec.cluster, container: '', slot, bytes } : [];
    }),
  );
  const ofStore = past.peaks.filter(({ cluster }) => cluster !== undefined && past.ended.includes(cluster));
  const own = past.peaks.filter(({ cluster }) => cluster === past.summary.workload.cluster);
  const seen = { first: slotOf(past.seenHour), last: slotAt(timeMs) };
  return [...Map.groupBy([...ofStore, ...ofLedger], ({ cluster = '' }) => cluster)].flatMap(
    ([name, peaks]) => (ranAlongside(peaks, own, seen) ? [] : name),
  );
}
