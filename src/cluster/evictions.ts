import { counterStepMs, type EvictionInputs } from '../inputs/eviction-inputs.ts';
import type { EvictionEvidence } from '../kubelet/eviction-evidence.ts';
import type { Sample } from '../prometheus/client.ts';
import { clusterOf, generationKey, joinKey } from './keys.ts';
import type { OwnedPod } from './pod.ts';
import { workloadLookup } from './workload.ts';

/** A pod that a kubelet evicted. */
export interface Eviction extends OwnedPod {
  readonly node: string;
  /** When the pod was last seen running, and first seen evicted. */
  readonly afterMs: number;
  readonly beforeMs: number;
  /** The eviction signal, such as `memory.available`; undefined if the kubelet's counter is missing. */
  readonly signal: string | undefined;
  readonly evidence: EvictionEvidence;
  /** The pod that replaced it. */
  readonly replacement: string | undefined;
}

/** Prometheus returns a series for this long after its last sample, so changes may be seen this late. */
const freshMs = 300_000;

/** Newest first. Drained, preempted and OOM-killed pods are not included. */
export function joinEvictions(inputs: EvictionInputs): readonly Eviction[] {
  const { keys, sinceMs, untilMs, owners } = inputs;
  const idOf = (sample: Pick<Sample, 'labels'>): string => generationKey(sample, keys);
  const timesOf = (samples: readonly Sample[]) =>
    new Map(samples.map((sample) => [idOf(sample), sample.value * 1000]));
  const [evictedMs, aliveMs] = [timesOf(inputs.evicted), timesOf(inputs.alive)];
  const workloadOf = workloadLookup(owners);
  const nodeOf = (one: Pick<Sample, 'labels'>) => joinKey(clusterOf(one, keys), one.labels[keys.node]);
  const rises = inputs.counters.flatMap(({ labels, timesMs, values }) =>
    values.flatMap((value, i) => {
      const before = values[i - 1] ?? (timesMs[i] === sinceMs ? value : 0);
      // A restarted kubelet starts at 0.
      const left = value < before ? value : value - before;
      const node = nodeOf({ labels });
      return left === 0 ? [] : [{ node, atMs: timesMs[i] ?? 0, left, signal: labels.eviction_signal }];
    }),
  );
  const risesAt = (pod: Sample, timeMs: number) =>
    rises.filter(({ node, atMs, left }) => {
      const isThen = timeMs > atMs - counterStepMs - freshMs && timeMs < atMs + freshMs;
      return left > 0 && isThen && node === nodeOf(pod);
    });
  const evictionOf = (
    pod: Sample,
    times: Pick<Eviction, 'afterMs' | 'beforeMs'>,
    signal?: string,
  ): Eviction => ({
    cluster: clusterOf(pod, keys),
    namespace: pod.labels[keys.namespace] ?? '',
    name: pod.labels[keys.pod] ?? '',
    node: pod.labels[keys.node] ?? '',
    workload: workloadOf(pod),
    ...times,
    signal,
    evidence: evictedMs.has(idOf(pod)) ? 'status' : 'probable',
    replacement: replacementOf(pod, times.afterMs, inputs),
  });

  const found: Eviction[] = [];
  for (const pod of inputs.lastSeen) {
    const beforeMs = evictedMs.get(idOf(pod));
    const afterMs = aliveMs.get(idOf(pod));
    // Pods that were never seen running were evicted earlier.
    if (beforeMs === undefined || afterMs === undefined) continue;
    const [rise] = risesAt(pod, beforeMs);
    if (rise !== undefined) rise.left--;
    found.push(evictionOf(pod, { afterMs, beforeMs }, rise?.signal));
  }
  const vanished = inputs.lastSeen.filter(
    (pod) => !evictedMs.has(idOf(pod)) && pod.value * 1000 < untilMs - freshMs,
  );
  for (const rise of rises) {
    const candidates = vanished.filter((pod) => risesAt(pod, pod.value * 1000)[0] === rise);
    // If more pods disappeared than were evicted, the evicted ones are unknown.
    if (candidates.length > rise.left) continue;
    rise.left -= candidates.length;
    for (const pod of candidates) {
      const afterMs = pod.value * 1000;
      found.push(evictionOf(pod, { afterMs, beforeMs: Math.max(afterMs, rise.atMs) }, rise.signal));
    }
  }
  return found.toSorted((a, b) => b.beforeMs - a.beforeMs || b.afterMs - a.afterMs);
}

/** The next pod created by the same controller. A DaemonSet creates it on the same node. */
function replacementOf(pod: Sample, afterMs: number, { firstSeen, keys }: EvictionInputs) {
  const { created_by_kind: kind, created_by_name: creator } = pod.labels;
  if (!creator) return undefined;
  const own = generationKey(pod, keys);
  const same = ['created_by_kind', 'created_by_name', keys.namespace, keys.cluster ?? ''];
  if (kind === 'DaemonSet') same.push(keys.node);
  const [next] = firstSeen
    .filter(
      (other) =>
        other.value * 1000 > afterMs &&
        same.every((label) => other.labels[label] === pod.labels[label]) &&
        // Due to different steps, a short-lived pod may be first seen after it was last seen running.
        generationKey(other, keys) !== own,
    )
    .toSorted((a, b) => a.value - b.value);
  return next?.labels[keys.pod];
}
