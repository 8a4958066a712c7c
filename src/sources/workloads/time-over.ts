/** Measures the time that workloads spend over their requests. An hour is read only if its peak was over. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { hourAt } from '../../base/foundation/time.ts';
import type { History } from '../../explain/sizing/history.ts';
import {
  comesInRuns,
  exceededRequests,
  isSampled,
  largeHours,
  type TimeOver,
  timeOverOf,
} from '../../explain/sizing/time-over.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { prefixLookup } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { fewNamesBytes } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import { stepsIn } from '../../rank/inputs/workloads/usage-steps.ts';
import { lastCompleteHour } from '../../rank/ledger/ledger.ts';
import { mapWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { allOrFirstError } from '../ledger/read-usage.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import { usageSourceOf } from '../ledger/reading.ts';
import { batchesOf, type Counts, movedTo, prefixesOf, readBatch, type Subject } from './samples-over.ts';

/** The keys are workload and request. An undefined value means that Prometheus lacks the samples; an absent key is unmeasured. */
export type TimeShares = ReadonlyMap<string, TimeOver | undefined>;

export interface TimeOverReader {
  isBehind(snapshot: Snapshot): boolean;
  /** Don't call it concurrently. @throws PrometheusError */
  read(snapshot: Snapshot, question: Question): Promise<TimeShares>;
}

/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 100;
/** Each namespace needs its own query. The service sends only two at once, and so leaves connections for other work. */
const batchesAtOnce = { service: 2, command: 16 };
/** An hour that lacks samples is read again while it is this young, because they may be late, and then daily, for a backfill. */
const retriedHours = 3;
const dayOf = (hour: number): number => Math.floor(hour / 24);

const keyOf = ({ workload, family, requestBytes }: WorkloadSummary): string =>
  joinKey(workloadKeyText(family ?? workload), String(requestBytes));
const needsShare = (summary: WorkloadSummary): boolean =>
  summary.excess !== undefined && !isRunOfFamily(summary);

interface Known {
  readonly counts?: Counts;
  readonly share?: TimeOver | undefined;
  /** It is true if only the running hour was over the request, so that nothing could be measured yet. */
  readonly isTooEarly?: boolean;
  /** The last complete hour at that read. */
  readonly lastHour: number;
}

export function createTimeOverReader(
  ledger: Pick<LedgerReader, 'read'>,
  user: keyof typeof batchesAtOnce,
): TimeOverReader {
  const known = new Map<string, Known>();

  /** Takes minutes in a large cluster, so it gets nothing that holds a snapshot. */
  async function readShares(
    subjects: Promise<Subject[]>,
    keys: readonly string[],
    question: Question & { readonly usage: UsageSource },
  ): Promise<TimeShares> {
    const lastHour = lastCompleteHour(question.timeMs);
    const unread = [...batchesOf(await subjects)];
    while (unread.length > 0) {
      const batches = unread.splice(0, batchesAtOnce[user]);
      await allOrFirstError(batches.map((batch) => readBatch(batch, question)));
      for (const { summary, requests, counts, large } of batches.flat()) {
        const complete = Array.from(requests.subarray(0, lastHour - counts.firstHour + 1));
        const share = timeOverOf(complete, { ...counts, large }, comesInRuns(summary));
        known.set(keyOf(summary), { counts, share, lastHour, isTooEarly: !complete.some(Number.isFinite) });
      }
    }
    for (const key of keys) if (known.get(key)?.lastHour !== lastHour) known.set(key, { lastHour });
    return new Map(
      [...known].filter(([, { isTooEarly }]) => !isTooEarly).map(([key, { share }]) => [key, share]),
    );
  }

  const dueIn = (snapshot: Snapshot): WorkloadSummary[] =>
    snapshot.workloads.filter(
      (summary) =>
        needsShare(summary) &&
        known.get(keyOf(summary))?.lastHour !== lastCompleteHour(snapshot.evaluatedAtMs),
    );

  return {
    isBehind: (snapshot) => dueIn(snapshot).length > 0,
    read(snapshot, question) {
      const over = new Set(snapshot.workloads.filter(needsShare).map(keyOf));
      const [due, lastHour] = [dueIn(snapshot), lastCompleteHour(question.timeMs)];
      // A workload may be without pods for a while.
      for (const [key, one] of known)
        if (!over.has(key) && lastHour - one.lastHour > retriedHours) known.delete(key);
      const usage = usageSourceOf({
        usageMetric: snapshot.inputs.find(({ id }) => id === 'pod_usage')?.source,
      });
      const subjects = ledger.read(question.timeMs, (history) =>
        finishInBackground(subjectsOf(due, snapshot, history, known)),
      );
      return readShares(subjects, due.map(keyOf), { ...question, usage });
    },
  };
}

function* subjectsOf(
  due: readonly WorkloadSummary[],
  { nodes, workloads, evaluatedAtMs }: Snapshot,
  history: History,
  known: ReadonlyMap<string, Known>,
): Steps<Subject[]> {
  const running = groupPods(nodes);
  yield;
  const findPrefixes = prefixLookup(
    [...history.owners(), ...workloads.map(({ workload }) => workload)],
    history.familyOf,
  );
  const lastHour = lastCompleteHour(evaluatedAtMs);
  const subjects: Subject[] = [];
  for (const [index, summary] of due.entries()) {
    if (index % workloadsAtOnce === 0) yield;
    const pods = running.get(workloadKeyText(summary.workload))?.map(({ pod }) => pod) ?? [];
    const prefixes = findPrefixes(
      summary.workload,
      pods.map(({ name }) => name),
    );
    if (prefixes === undefined || prefixesOf({ prefixes }).join().length > 3 * fewNamesBytes) continue;
    const past = history.ofWorkload(summary.workload, pods);
    const requests = exceededRequests(past, summary.requestBytes ?? 0);
    const before = known.get(keyOf(summary));
    const counts = movedTo(hourAt(evaluatedAtMs) - requests.length + 1, requests.length, before?.counts);
    const settledHour =
      before?.share === undefined || dayOf(before.lastHour) < dayOf(lastHour)
        ? 0
        : before.lastHour - retriedHours;
    const unreadHours = requests
      .flatMap((_, i) =>
        isSampled(requests, i, comesInRuns(summary)) &&
        (counts.samples[i] ?? 0) < stepsIn(counts.firstHour + i)
          ? counts.firstHour + i
          : [],
      )
      .filter((hour) => hour > settledHour && hour <= lastHour);
    subjects.push({
      summary,
      prefixes,
      counts,
      requests: new Float64Array(requests),
      large: largeHours(past.hours ?? [], requests),
      unreadHours: new Int32Array(unreadHours),
    });
  }
  return subjects;
}

export function withTimeOver(snapshot: Snapshot, shares: TimeShares | undefined): Snapshot {
  return mapWorkloads(snapshot, (summary) => {
    const { hourly, excess } = summary;
    if (!hourly || !excess || !shares?.has(keyOf(summary))) return summary;
    const time = shares.get(keyOf(summary));
    if (time === undefined) return { ...summary, excess: { ...excess, lacksSamples: true } };
    return {
      ...summary,
      hourly: { ...hourly, excessTimeRatio: time.share },
      excess: { ...excess, byTime: time.lasting },
    };
  });
}
