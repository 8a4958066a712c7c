import { type EvictionEvidence, isMemorySignal } from '../../base/kubelet/eviction-evidence.ts';
import { clusterOf } from '../../rank/cluster/names/keys.ts';
import { workloadLookup } from '../../rank/cluster/workloads/workload.ts';
import { lacksMetric, type Unchecked, withoutSeries } from '../../rank/inputs/facts/catalogue.ts';
import type { EvictionInputs } from '../../rank/inputs/incidents/eviction-inputs.ts';
import { counterMetric, reasonMetric } from '../../rank/inputs/incidents/eviction-series.ts';
import type { Counter } from '../../rank/inputs/incidents/kubelet-restarts.ts';
import { matchEvictions, type Rise } from './eviction-matching.ts';
import { findSuspects, nodeKeyOf, type SuspectPod } from './eviction-suspects.ts';
import type { ScrapedEviction } from './pod-end.ts';
import { newestFirst } from './pod-end.ts';

/** Evictions that a kubelet counted and that no pod matches. */
export interface UnattributedEvictions {
  readonly cluster: string | undefined;
  readonly node: string;
  readonly signal: string;
  readonly count: number;
  /** The scrape before the counter rose. Undefined for a counter's first sample, which may include older evictions. */
  readonly afterMs: number | undefined;
  readonly beforeMs: number;
}

/** Newest first. */
export interface EvictionHistory {
  readonly evictions: readonly ScrapedEviction[];
  readonly unattributed: readonly UnattributedEvictions[];
  readonly unchecked: readonly Unchecked[];
}

/** Returns false if the store has no series that names an eviction. Finding none then proves nothing. */
export function areEvictionsCollected({ unchecked }: EvictionHistory): boolean {
  return ![reasonMetric, counterMetric].every((metric) => lacksMetric(unchecked, metric));
}

/** Whether a kubelet's eviction counter identifies the signal, or narrows it down to a few. */
export function hasSignal({ signal, possibleSignals }: ScrapedEviction): boolean {
  return signal !== undefined || possibleSignals !== undefined;
}

/** Returns false if the eviction's signal is, or may be, one other than memory. Without any signal, memory is assumed. */
export function isForMemory({
  signal,
  possibleSignals = [],
}: Pick<ScrapedEviction, 'signal' | 'possibleSignals'>): boolean {
  return [signal ?? 'memory', ...possibleSignals].every(isMemorySignal);
}

/**
 * Finds evictions by joining the kubelets' counters with the pods that ended. Drained, preempted and OOM-killed pods are not
 * included.
 */
export function joinEvictions(inputs: EvictionInputs): EvictionHistory {
  const { keys, sinceMs } = inputs;
  const workloadOf = workloadLookup(inputs.owners);
  const suspects = Map.groupBy(findSuspects(inputs), ({ pod }) => nodeKeyOf(pod, keys));
  const counters = Map.groupBy(inputs.counters, (counter) => nodeKeyOf(counter, keys));
  const evictions: ScrapedEviction[] = [];
  const unattributed: UnattributedEvictions[] = [];
  for (const node of new Set([...suspects.keys(), ...counters.keys()])) {
    const pods = suspects.get(node) ?? [];
    const rises = (counters.get(node) ?? []).flatMap((counter) => risesOf(counter, inputs));
    const matches = matchEvictions(pods, rises);
    const matched = new Map<Rise, number>();
    for (const { rise } of matches.values()) matched.set(rise, (matched.get(rise) ?? 0) + 1);
    for (const suspect of pods) {
      const { pod, createdAtMs, afterMs, beforeMs, replacement } = suspect;
      const signals = matches.get(suspect)?.signals ?? [];
      const evidence = signals.length > 0 ? suspect.sign : uncountedEvidence(suspect, counters.has(node));
      if (evidence === undefined || beforeMs <= sinceMs) continue;
      evictions.push({
        cluster: clusterOf(pod, keys),
        namespace: pod.labels[keys.namespace] ?? '',
        name: pod.labels[keys.pod] ?? '',
        uid: pod.labels[keys.uid],
        createdAtMs,
        node: pod.labels[keys.node] ?? '',
        cause: 'evicted',
        isScraped: true,
        workload: workloadOf(pod),
        ...{ afterMs, beforeMs, evidence, replacement },
        signal: signals.length === 1 ? signals[0] : undefined,
        ...(signals.length > 1 && { possibleSignals: signals.toSorted() }),
      });
    }
    for (const rise of rises) {
      const { isFirst, ...counted } = rise;
      const count = rise.count - (matched.get(rise) ?? 0);
      if (count > 0 && rise.beforeMs > sinceMs)
        unattributed.push({ ...counted, count, afterMs: isFirst ? undefined : rise.afterMs });
    }
  }
  const isUncounted =
    evictions.length > 0 && counters.size === 0 && !lacksMetric(inputs.unchecked, counterMetric);
  return {
    evictions: evictions.toReversed().sort(newestFirst),
    unattributed: unattributed.toSorted((a, b) => b.beforeMs - a.beforeMs),
    unchecked: [...inputs.unchecked, ...withoutSeries('evictions', isUncounted ? [counterMetric] : [])],
  };
}

/** The evidence for an eviction that no counter confirms: the pod's status, or else pressure on a node that has no counter. */
function uncountedEvidence(
  { sign, wasUnderPressure }: SuspectPod,
  hasCounter: boolean,
): EvictionEvidence | undefined {
  if (sign === 'status') return sign;
  return sign === 'condition' && wasUnderPressure && !hasCounter ? 'probable' : undefined;
}

interface NodeRise extends Rise, Pick<ScrapedEviction, 'cluster' | 'node'> {
  readonly isFirst: boolean;
}

/** Prometheus' default scrape interval. */
const assumedScrapeIntervalMs = 60_000;

function risesOf(
  { labels, timesMs, values, isNew }: Counter,
  { keys, sinceMs }: EvictionInputs,
): readonly NodeRise[] {
  const where = {
    cluster: clusterOf({ labels }, keys),
    node: labels[keys.node] ?? '',
    signal: labels.eviction_signal ?? '',
  };
  return timesMs.flatMap((beforeMs, i) => {
    const value = values[i] ?? 0;
    // A kubelet exports a signal only after its first eviction, and starts at 0 again after a restart.
    // Google's collector subtracts a counter's first sample, so a series that appears at 0 has had an eviction, too.
    const previous = values[i - 1] ?? (beforeMs <= sinceMs ? value : Math.min(0, value - 1));
    const count = value < previous ? value : value - previous;
    if (count === 0) return [];
    const intervalMs = (timesMs[i + 1] ?? beforeMs + assumedScrapeIntervalMs) - beforeMs;
    return [
      {
        ...where,
        count,
        afterMs: timesMs[i - 1] ?? beforeMs - intervalMs,
        beforeMs,
        isFirst: i === 0 && !isNew,
      },
    ];
  });
}
