/** Measures the time that workloads spend over their requests. Each hour is read once, and only if its peak was over. */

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
import { lastCompleteHour } from '../../ledger/ledger.ts';
import type { Snapshot, WorkloadSummary } from '../../ranking/snapshot.ts';
import { groupPods } from '../../ranking/workload-pods.ts';
import type { History } from '../../sizing/history.ts';
import { exceededRequests, peaksOverRequest } from '../../sizing/time-over.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import { usageSourceOf } from '../ledger/reading.ts';
import {
  batchesOf,
  type Counts,
  movedTo,
  prefixesOf,
  readBatch,
  type Subject,
  shareOf,
} from './samples-over.ts';

/** By workload and request. */
export type TimeShares = ReadonlyMap<string, number | undefined>;

export interface TimeOverReader {
  isBehind(snapshot: Snapshot): boolean;
  /** Don't call it concurrently. @throws PrometheusError */
  read(snapshot: Snapshot, question: Question): Promise<TimeShares>;
}

/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 100;
/** Young hours without samples are read again, because their samples may be late. */
const retriedHours = 3;

const keyOf = ({ workload, requestBytes }: WorkloadSummary): string =>
  joinKey(workloadText(workload), String(requestBytes));
const needsShare = (one: WorkloadSummary): boolean => Boolean(one.requestBytes) && peaksOverRequest(one);

interface Known {
  readonly counts?: Counts;
  readonly share?: number | undefined;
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
      for (const one of batch)
        known.set(keyOf(one.summary), { counts: one.counts, share: shareOf(one), lastHour });
    }
    for (const key of keys) if (known.get(key)?.lastHour !== lastHour) known.set(key, { lastHour });
    return new Map([...known].map(([key, { share }]) => [key, share]));
  }

  const dueIn = ({ workloads, evaluatedAtMs }: Snapshot): WorkloadSummary[] =>
    workloads.filter(
      (summary) =>
        needsShare(summary) && known.get(keyOf(summary))?.lastHour !== lastCompleteHour(evaluatedAtMs),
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
  const findPrefixes = prefixLookup([...history.owners(), ...workloads.map(({ workload }) => workload)]);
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
    const settledHour = before?.share === undefined ? 0 : before.lastHour - retriedHours;
    const unreadHours = requests
      .flatMap((bytes, i) => (bytes > 0 && counts.samples[i] === 0 ? counts.firstHour + i : []))
      .filter((hour) => hour > settledHour && hour <= lastCompleteHour(evaluatedAtMs));
    subjects.push({ summary, prefixes, requests, counts, unreadHours });
  }
  return subjects;
}

export function withTimeOver(snapshot: Snapshot, shares: TimeShares | undefined): Snapshot {
  const workloads = snapshot.workloads.map((one) => {
    const excessTimeRatio = needsShare(one) ? shares?.get(keyOf(one)) : undefined;
    return one.hourly && excessTimeRatio !== undefined
      ? extend(one, { hourly: { ...one.hourly, excessTimeRatio } })
      : one;
  });
  return { ...snapshot, workloads: Object.freeze(workloads) };
}
