/** Counts the samples over a request in each hour, for many workloads in few queries. */
import { joinKey } from '../../cluster/keys.ts';
import type { PodPrefixes } from '../../cluster/pod-prefixes.ts';
import { groupBy } from '../../foundation/maps.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { fewNamesBytes } from '../../inputs/queries/ask-in-parts.ts';
import { hourAt } from '../../inputs/queries/hours.ts';
import type { StepsQuestion } from '../../inputs/workloads/usage-steps.ts';
import { askUsageSteps } from '../../inputs/workloads/usage-steps.ts';
import type { Series } from '../../prometheus/client.ts';
import type { WorkloadSummary } from '../../ranking/snapshot.ts';
import { shareOfTime } from '../../sizing/time-over.ts';

/** One entry for each hour of the window. */
export interface Counts {
  readonly firstHour: number;
  readonly samples: Uint8Array;
  readonly over: Uint8Array;
}

export interface Subject {
  readonly summary: WorkloadSummary;
  readonly prefixes: PodPrefixes;
  /** From `exceededRequests`. */
  readonly requests: readonly number[];
  readonly counts: Counts;
  readonly unreadHours: readonly number[];
}

/** Bounds what one query reads. */
const mostPodHours = 10_000;

export const prefixesOf = ({ prefixes: { own, others } }: Pick<Subject, 'prefixes'>): string[] => [
  own,
  ...others,
];

export function movedTo(firstHour: number, length: number, before: Counts | undefined): Counts {
  const moved = (field: 'samples' | 'over'): Uint8Array =>
    Uint8Array.from({ length }, (_, i) => before?.[field][firstHour + i - before.firstHour] ?? 0);
  return { firstHour, samples: moved('samples'), over: moved('over') };
}

/** The workloads of one namespace whose names fit into one query. */
export function* batchesOf(subjects: readonly Subject[]): Generator<readonly Subject[]> {
  const byNamespace = groupBy(subjects, ({ summary: { workload } }) =>
    joinKey(workload.cluster, workload.namespace),
  );
  for (const own of byNamespace.values()) {
    let batch: Subject[] = [];
    for (const subject of own) {
      batch.push(subject);
      if (batch.flatMap(prefixesOf).join().length < fewNamesBytes) continue;
      yield batch;
      batch = [];
    }
    yield batch;
  }
}

export async function readBatch(
  batch: readonly Subject[],
  question: Backend & Pick<StepsQuestion, 'usage'>,
): Promise<void> {
  const pods = batch.reduce((sum, { summary }) => sum + summary.replicas, 0);
  const hoursAtOnce = Math.ceil(mostPodHours / pods);
  const unread = [...new Set(batch.flatMap(({ unreadHours }) => unreadHours))];
  const newest = Math.max(...unread);
  for (const some of groupBy(unread, (hour) => String(Math.floor((newest - hour) / hoursAtOnce))).values()) {
    const asked = batch.filter(({ unreadHours }) => unreadHours.some((hour) => some.includes(hour)));
    const { cluster, namespace } = (asked[0] as Subject).summary.workload;
    const hours = { first: Math.min(...some), last: Math.max(...some) };
    const rows = await askUsageSteps({
      ...question,
      cluster,
      namespace,
      prefixes: asked.flatMap(prefixesOf),
      hours,
    });
    for (const series of rows) {
      const subject = asked.find(({ prefixes }) => prefixes.own === series.labels.prefix);
      if (subject !== undefined) count(subject, series);
    }
  }
}

function count(
  { counts: { firstHour, samples, over }, requests, unreadHours }: Subject,
  { timesMs, values }: Series,
): void {
  const unread = new Set(unreadHours);
  for (const [step, timeMs] of timesMs.entries()) {
    if (!unread.has(hourAt(timeMs))) continue;
    const i = hourAt(timeMs) - firstHour;
    samples[i] = (samples[i] ?? 0) + 1;
    if ((values[step] ?? 0) > (requests[i] ?? 0)) over[i] = (over[i] ?? 0) + 1;
  }
}

export function shareOf({ requests, counts: { samples, over }, summary }: Subject): number | undefined {
  const exceeded = requests.flatMap((bytes, i) =>
    bytes > 0 ? { samples: samples[i] ?? 0, over: over[i] ?? 0 } : [],
  );
  return shareOfTime(exceeded, summary.hourly?.observedHours ?? 0);
}
