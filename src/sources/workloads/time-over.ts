/** Measures the time that workloads spend over their requests. An hour is read only if its peak was over. */

import { joinKey } from '../../cluster/keys.ts';
import { prefixLookup } from '../../cluster/pod-prefixes.ts';
import { workloadText } from '../../cluster/workload.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { extend } from '../../foundation/objects.ts';
import type { Steps } from '../../foundation/steps.ts';
import type { Question } from '../../inputs/queries/ask-in-parts.ts';
import { fewNamesBytes } from '../../inputs/queries/ask-in-parts.ts';
import { hourAt } from '../../inputs/queries/hours.ts';
import type { UsageSource } from '../../inputs/queries/usage-sources.ts';
import { stepsIn } from '../../inputs/workloads/usage-steps.ts';
import { lastCompleteHour } from '../../ledger/ledger.ts';
import { allWorkloads, type Snapshot, type WorkloadSummary } from '../../ranking/snapshot.ts';
import { groupPods } from '../../ranking/workload-pods.ts';
import type { History } from '../../sizing/history.ts';
import { exceededRequests, type TimeOver, timeOverOf } from '../../sizing/time-over.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import { usageSourceOf } from '../ledger/reading.ts';
import { batchesOf, type Counts, movedTo, prefixesOf, readBatch, type Subject } from './samples-over.ts';

/** By workload and request. */
export type TimeShares = ReadonlyMap<string, TimeOver | undefined>;

export interface TimeOverReader {
  isBehind(snapshot: Snapshot): boolean;
  /** Don't call it concurrently. @throws PrometheusError */
  read(snapshot: Snapshot, question: Question): Promise<TimeShares>;
}

/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 100;
/** An hour that lacks samples is read again while it is this young, because they may be late, and then daily, for a backfill. */
const retriedHours = 3;
const dayOf = (hour: number): number => Math.floor(hour / 24);

const keyOf = ({ workload, requestBytes }: WorkloadSummary): string =>
  joinKey(workloadText(workload), String(requestBytes));
const needsShare = ({ excess }: WorkloadSummary): boolean => excess !== undefined;

interface Known {
  readonly counts?: Counts;
  readonly share?: TimeOver | undefined;
  /** The last complete hour at that read. */
  readonly lastHour: number;
}

export function createTimeOverReader(ledger: Pick<LedgerReader, 'read'>): TimeOverReader {
  const known = new Map<string, Known>();

  /** Takes minutes in a large cluster, so it gets nothing that holds a snapshot. */
  async function readShares(
    subjects: Promise<Subject[]>,
    keys: readonly string[],
    question: Question & { readonly usage: UsageSource },
  ): Promise<TimeShares> {
    const lastHour = lastCompleteHour(question.timeMs);
    for (const batch of batchesOf(await subjects)) {
      await readBatch(batch, question);
      for (const { summary, requests, counts } of batch) {
        const share = timeOverOf(Array.from(requests.subarray(0, lastHour - counts.firstHour + 1)), counts);
        known.set(keyOf(summary), { counts, share, lastHour });
      }
    }
    for (const key of keys) if (known.get(key)?.lastHour !== lastHour) known.set(key, { lastHour });
    return new Map([...known].map(([key, { share }]) => [key, share]));
  }

  const dueIn = (snapshot: Snapshot): WorkloadSummary[] =>
    allWorkloads(snapshot).filter(
      (summary) =>
        needsShare(summary) &&
        known.get(keyOf(summary))?.lastHour !== lastCompleteHour(snapshot.evaluatedAtMs),
    );

  return {
    isBehind: (snapshot) => dueIn(snapshot).length > 0,
    read(snapshot, question) {
      const over = new Set(allWorkloads(snapshot).filter(needsShare).map(keyOf));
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
  const findPrefixes = prefixLookup([...history.owners(), ...workloads.map(({ workload }) => workload)]);
  const lastHour = lastCompleteHour(evaluatedAtMs);
  const subjects: Subject[] = [];
  for (const [index, summary] of due.entries()) {
    if (index % workloadsAtOnce === 0) yield;
    const pods = running.get(workloadText(summary.workload))?.map(({ pod }) => pod) ?? [];
    const prefixes = findPrefixes(
      summary.workload,
      pods.map(({ name }) => name),
    );
    if (prefixes === undefined || prefixesOf({ prefixes }).join().length > 3 * fewNamesBytes) continue;
    const requests = exceededRequests(history.ofWorkload(summary.workload, pods), summary.requestBytes ?? 0);
    const before = known.get(keyOf(summary));
    const counts = movedTo(hourAt(evaluatedAtMs) - requests.length + 1, requests.length, before?.counts);
    const settledHour =
      before?.share === undefined || dayOf(before.lastHour) < dayOf(lastHour)
        ? 0
        : before.lastHour - retriedHours;
    // The other hours of a job are read too, because it runs only for a part of them.
    const isNeeded = summary.workload.kind === 'CronJob' ? (bytes: number) => bytes > 0 : Number.isFinite;
    const unreadHours = requests
      .flatMap((bytes, i) =>
        isNeeded(bytes) && (counts.samples[i] ?? 0) < stepsIn(counts.firstHour + i)
          ? counts.firstHour + i
          : [],
      )
      .filter((hour) => hour > settledHour && hour <= lastHour);
    subjects.push({
      summary,
      prefixes,
      counts,
      requests: new Float64Array(requests),
      unreadHours: new Int32Array(unreadHours),
    });
  }
  return subjects;
}

export function withTimeOver(snapshot: Snapshot, shares: TimeShares | undefined): Snapshot {
  function measured<Summary extends WorkloadSummary>(summary: Summary): Summary {
    const { hourly, excess } = summary;
    const time = excess && shares?.get(keyOf(summary));
    return hourly && time
      ? {
          ...summary,
          hourly: extend(hourly, { excessTimeRatio: time.share }),
          excess: extend(excess, { byTime: time.lasting }),
        }
      : summary;
  }
  const { workloads, resting } = snapshot;
  return {
    ...snapshot,
    workloads: Object.freeze(workloads.map(measured)),
    ...(resting && { resting: resting.map(measured) }),
  };
}
