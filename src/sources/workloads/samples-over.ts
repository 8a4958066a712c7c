/** Counts the samples over a request in each hour, for many workloads in few queries. */

import { hourAt } from '../../base/foundation/time.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { isPodOf, type PodPrefixes } from '../../rank/cluster/workloads/pod-prefixes.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { fewNamesBytes } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { StepsQuestion } from '../../rank/inputs/workloads/usage-steps.ts';
import { askUsageSteps, usageStepMs } from '../../rank/inputs/workloads/usage-steps.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

/** One entry for each hour of the window. */
export interface Counts {
  readonly firstHour: number;
  readonly samples: Uint8Array;
  readonly over: Uint8Array;
}

/** All subjects are kept during a read, which can take minutes. So their hours are in typed arrays, outside the heap. */
export interface Subject {
  readonly summary: WorkloadSummary;
  readonly prefixes: PodPrefixes;
  /** For each hour, the request that its peak exceeded. See `exceededRequests`. */
  readonly requests: Float64Array;
  /** For each hour, 1 if its peak was far above that request. See `largeHours`. */
  readonly large: Uint8Array;
  readonly counts: Counts;
  readonly unreadHours: Int32Array;
}

/** Bounds what one query reads. */
const maxPodHours = 10_000;
/** A family of runs is assumed to have this many pods, because it has no count of replicas and may have many runs at once. */
const podsOfFamily = 200;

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
  const byNamespace = Map.groupBy(subjects, ({ summary: { workload } }) =>
    joinKey(workload.cluster, workload.namespace),
  );
  for (const inNamespace of byNamespace.values()) {
    let batch: Subject[] = [];
    for (const subject of inNamespace) {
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
  const pods = batch.reduce(
    (sum, { summary }) => sum + (summary.family ? podsOfFamily : Math.max(1, summary.replicas)),
    0,
  );
  const hoursAtOnce = Math.ceil(maxPodHours / pods);
  const unread = [...new Set(batch.flatMap(({ unreadHours }) => [...unreadHours]))];
  const newest = Math.max(...unread);
  for (const some of Map.groupBy(unread, (hour) =>
    String(Math.floor((newest - hour) / hoursAtOnce)),
  ).values()) {
    const due = batch.filter(({ unreadHours }) => unreadHours.some((hour) => some.includes(hour)));
    const { cluster, namespace } = (due[0] as Subject).summary.workload;
    const hours = { first: Math.min(...some), last: Math.max(...some) };
    const ownPrefixes = due.map(({ prefixes }) => prefixes.own);
    const rows = await askUsageSteps({
      ...question,
      cluster,
      namespace,
      prefixes: ownPrefixes,
      excluded: due
        .flatMap(({ prefixes }) => prefixes.others)
        .filter((other) => !ownPrefixes.some((prefix) => prefix.startsWith(other))),
      hours,
    });
    const podLabel = question.scope.labels.cadvisor.pod;
    for (const subject of due)
      count(
        subject,
        rows.filter(({ labels }) => isPodOf(subject.prefixes, labels[podLabel] ?? '')),
      );
  }
}

interface StepCount {
  readonly hour: number;
  pods: number;
  podsOver: number;
}

/**
 * An hour counts as its worst pod, so that brief spikes of many replicas don't add up. Pods that follow each other within the hour
 * do add up, so it counts at least as the average of the pods at each step.
 */
function count({ counts, requests, unreadHours }: Subject, pods: readonly Series[]): void {
  const { firstHour } = counts;
  const [worst, ofPod] = [new Uint8Array(requests.length), new Uint8Array(requests.length)];
  const steps = new Map<number, StepCount>();
  for (const { timesMs, values } of pods) {
    ofPod.fill(0);
    timesMs.forEach((timeMs, position) => {
      const hour = hourAt(timeMs);
      const i = hour - firstHour;
      const step = steps.getOrInsertComputed(Math.round(timeMs / usageStepMs), () => ({
        hour,
        pods: 0,
        podsOver: 0,
      }));
      step.pods++;
      if (!((values[position] ?? 0) > (requests[i] ?? 0))) return;
      step.podsOver++;
      ofPod[i] = (ofPod[i] ?? 0) + 1;
      worst[i] = Math.max(worst[i] ?? 0, ofPod[i]);
    });
  }
  const byHour = Map.groupBy([...steps.values()], ({ hour }) => String(hour));
  for (const hour of unreadHours) {
    const [i, hourSteps = []] = [hour - firstHour, byHour.get(String(hour))];
    // If the store returns no more samples than before, keep the earlier count, because the store may have dropped some.
    if (hourSteps.length <= (counts.samples[i] ?? 0)) continue;
    const average = hourSteps.reduce((sum, step) => sum + step.podsOver / step.pods, 0);
    [counts.samples[i], counts.over[i]] = [hourSteps.length, Math.max(worst[i] ?? 0, Math.round(average))];
  }
}
