/** The running pods give a lower bound for a workload's peak, and all past pods with its prefix an upper one. */

import type { HourRange } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { summarizeHourlyPeaks } from '../../explain/sizing/hourly-peaks.ts';
import { clusterOf } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { ownerKeyText } from '../../rank/cluster/workloads/workload.ts';
import { askPodPeaks } from '../../rank/inputs/ledger/peak-inputs.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { highest, listHours } from '../../rank/ledger/hour-rows.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { createLedger, windowAt } from '../../rank/ledger/ledger.ts';
import { type NamedHours, peakBounds } from '../../rank/ledger/peak-bounds.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import type { WorkloadPeak } from '../../rank/ranking/workload-standings.ts';
import { type LedgerRefresh, usageSourceOf } from '../ledger/reading.ts';
import { scopeOfPart, select } from '../ledger/selection.ts';

export interface Reading extends Backend {
  readonly refresh: LedgerRefresh;
  readonly windowMs: number;
}

interface BoundedPeaks {
  /** The upper bound of each workload, by `ownerKeyText`. */
  readonly peaks: Map<string, WorkloadPeak>;
  /** The workloads whose upper bound is more than `closeRatio` times their lower bound. */
  readonly doubtful: Set<string>;
  readonly ofPod: (pod: Pod) => number | undefined;
}

/** Bounds that are this close count as the peak. */
const closeRatio = 1.02;

/** Covers the workloads of those pods whose request is known. @throws PrometheusError */
export async function readBoundedPeaks(pods: readonly Pod[], reading: Reading): Promise<BoundedPeaks> {
  const { refresh, windowMs } = reading;
  const window = windowAt(createLedger(windowMs), refresh.evaluatedAtMs);
  const wanted = new Set(pods.filter(({ requestBytes }) => requestBytes !== undefined).map(ownerKeyText));
  const bounds = peakBounds(await readPodHours(wanted, window, reading), refresh.pods, window);

  const peaks = new Map<string, WorkloadPeak>();
  const doubtful = new Set<string>();
  for (const [key, replicas] of Map.groupBy(refresh.pods, ownerKeyText)) {
    if (!wanted.has(key)) continue;
    const lowerBytes = highest(replicas.map((pod) => bounds.ofPod(pod) ?? 0));
    const upper = upperBoundOf(replicas, bounds.upperHours(replicas), lowerBytes);
    peaks.set(key, upper);
    if ((upper.peakBytes ?? 0) > closeRatio * lowerBytes) doubtful.add(key);
  }
  return { peaks, doubtful, ofPod: bounds.ofPod };
}

function upperBoundOf(pods: readonly Pod[], hours: readonly number[], lowerBytes: number): WorkloadPeak {
  const [{ cluster, namespace, workload }] = pods as [Pod];
  const requestBytes = highest(pods.map((pod) => pod.requestBytes ?? 0));
  return {
    workload: { cluster, namespace, ...workload },
    requestBytes,
    peakBytes: Math.max(highest(hours), lowerBytes) || undefined,
    hourly: summarizeHourlyPeaks(hours, requestBytes),
  };
}

/** The result has the keys of `keyOfPod`. @throws PrometheusError */
async function readPodHours(
  wanted: ReadonlySet<string>,
  window: HourRange,
  { client, scope, refresh }: Reading,
): Promise<ReadonlyMap<string, NamedHours>> {
  const workloadsOf = (pod: Pod): boolean => wanted.has(ownerKeyText(pod));
  // Most of the cluster is read faster without names.
  const isMost = refresh.pods.filter(workloadsOf).length > refresh.pods.length / 2;
  const { hoursAtOnce, partsFor } = select(isMost ? 'all' : { workloadsOf }, refresh.pods);
  const keys = scope.labels.cadvisor;
  const answers = rangesOf(hoursIn(window), hoursAtOnce).flatMap((hours) => {
    const question = { client: forHistory(client), timeMs: refresh.evaluatedAtMs, hours };
    return partsFor(hoursAtOnce).map((part) =>
      askPodPeaks({ ...question, scope: scopeOfPart(scope, 'cadvisor', part) }, usageSourceOf(refresh)),
    );
  });
  const read = new Map<string, NamedHours>();
  for (const series of (await Promise.all(answers)).flat()) {
    const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = series.labels;
    const pod = { cluster: clusterOf(series, keys), namespace, name };
    const row = read.getOrInsertComputed(keyOfPod(pod), () => ({
      ...pod,
      hours: listHours(undefined, window),
    }));
    for (const [i, hour] of series.hours.entries())
      row.hours[hour - window.first] = series.values[i] as number;
  }
  return read;
}
