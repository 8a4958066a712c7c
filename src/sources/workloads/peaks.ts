/**
 * Reads the peaks of workloads for a table, without the whole ledger. The peaks of pods give an estimate. Only if replaced
 * pods were clearly higher than the running ones is the history read, which leaves out a rollback or a fixed leak.
 */

import { groupBy, valueAt } from '../../base/foundation/maps.ts';
import { finishAtOnce } from '../../base/foundation/steps.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { summarizeHourlyPeaks } from '../../explain/sizing/hourly-peaks.ts';
import { sizesOf } from '../../plan/review/sized-snapshot.ts';
import { clusterOf } from '../../rank/cluster/keys.ts';
import type { Pod } from '../../rank/cluster/pod.ts';
import { ownerText, workloadText } from '../../rank/cluster/workload.ts';
import { askPodPeaks } from '../../rank/inputs/ledger/peak-inputs.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { estimateLookup, type NamedHours } from '../../rank/ledger/estimate.ts';
import { highest, listHours } from '../../rank/ledger/hour-rows.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { createLedger, windowAt } from '../../rank/ledger/ledger.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { allWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import { isClearlyHigher, type WorkloadPeak } from '../../rank/ranking/workload-standings.ts';
import { createLedgerReader } from '../ledger/reader.ts';
import { type LedgerRefresh, usageSourceOf } from '../ledger/reading.ts';
import { scopeOfPart, select } from '../ledger/selection.ts';
import { ledgerTasks } from '../ledger/steps.ts';

interface PeaksQuestion {
  readonly snapshot: Snapshot;
  /** The workloads of these pods are read. */
  readonly pods: readonly Pod[];
  /** Returns the workloads that get a row with these peaks, as `workloadText`. Omitted = all. */
  readonly shownWith?: ((peaks: readonly WorkloadPeak[]) => readonly string[]) | undefined;
}

interface ReadPeaks {
  readonly peaks: readonly WorkloadPeak[];
  /** Why a history could not be read. Its workloads keep their estimates. */
  readonly failure?: string | undefined;
}

interface Reading extends Backend {
  readonly refresh: LedgerRefresh;
  readonly windowMs: number;
}

/** @throws PrometheusError */
export async function readWorkloadPeaks(
  { snapshot, pods, shownWith }: PeaksQuestion,
  backend: Backend,
): Promise<ReadPeaks> {
  const refresh: LedgerRefresh = {
    evaluatedAtMs: snapshot.evaluatedAtMs,
    pods: snapshot.nodes.flatMap((node) => node.pods.map(({ pod }) => pod)),
    usageMetric: snapshot.inputs.find(({ id }) => id === 'pod_usage')?.source,
  };
  const reading = { ...backend, refresh, windowMs: 1000 * snapshot.windowSeconds };
  const window = windowAt(createLedger(reading.windowMs), refresh.evaluatedAtMs);
  const wanted = new Set(pods.map(ownerText));
  const estimateOf = estimateLookup(await readPodHours(wanted, window, reading), refresh.pods, window);

  const peaks = new Map<string, WorkloadPeak>();
  const doubtful = new Set<string>();
  for (const [key, own] of groupBy(refresh.pods, ownerText)) {
    if (!wanted.has(key)) continue;
    const [{ cluster, namespace, workload }] = own as [Pod];
    const { hours, runningPeakBytes, isUncertain } = estimateOf(own);
    const requestBytes = highest(own.map((pod) => pod.requestBytes ?? 0));
    const peakBytes = Math.max(highest(hours), runningPeakBytes);
    peaks.set(key, {
      workload: { cluster, namespace, ...workload },
      requestBytes,
      peakBytes: peakBytes || undefined,
      hourly: summarizeHourlyPeaks(hours, requestBytes),
    });
    if (isUncertain || isClearlyHigher(peakBytes / requestBytes, runningPeakBytes / requestBytes))
      doubtful.add(key);
  }

  // A row that falls makes room for another, which may need its history too.
  while (true) {
    const due = new Set((shownWith?.([...peaks.values()]) ?? [...wanted]).filter((key) => doubtful.has(key)));
    if (due.size === 0) return { peaks: [...peaks.values()] };
    const { peaks: exact, failure } = await readHistory(due, snapshot, reading);
    for (const summary of exact) peaks.set(workloadText(summary.workload), summary);
    if (failure !== undefined) return { peaks: [...peaks.values()], failure };
    for (const key of due) doubtful.delete(key);
  }
}

/** The result has the keys of `keyOfPod`. @throws PrometheusError */
async function readPodHours(
  wanted: ReadonlySet<string>,
  window: HourRange,
  { client, scope, refresh }: Reading,
): Promise<ReadonlyMap<string, NamedHours>> {
  const workloadsOf = (pod: Pod): boolean => wanted.has(ownerText(pod));
  // Most of the cluster is read faster without names.
  const isMost = refresh.pods.filter(workloadsOf).length > refresh.pods.length / 2;
  const { hoursAtOnce, partsFor } = select(isMost ? 'all' : { workloadsOf }, refresh.pods);
  const keys = scope.labels.cadvisor;
  const read = new Map<string, NamedHours>();
  for (const hours of rangesOf(hoursIn(window), hoursAtOnce)) {
    const question = { client: forHistory(client), timeMs: refresh.evaluatedAtMs, hours };
    const answers = partsFor(hoursAtOnce).map((part) =>
      askPodPeaks({ ...question, scope: scopeOfPart(scope, 'cadvisor', part) }, usageSourceOf(refresh)),
    );
    for (const series of (await Promise.all(answers)).flat()) {
      const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = series.labels;
      const pod = { cluster: clusterOf(series, keys), namespace, name };
      const row = valueAt(read, keyOfPod(pod), () => ({ ...pod, hours: listHours(undefined, window) }));
      for (const [i, hour] of series.hours.entries())
        row.hours[hour - window.first] = series.values[i] as number;
    }
  }
  return read;
}

/** The result also has the families of these workloads, with all their runs. */
async function readHistory(
  wanted: ReadonlySet<string>,
  snapshot: Snapshot,
  { refresh, ...settings }: Reading,
): Promise<ReadPeaks> {
  const ledger = createLedgerReader({
    ...settings,
    subject: { workloadsOf: (pod) => wanted.has(ownerText(pod)) },
    tasks: { usage: ledgerTasks.usage, revisions: ledgerTasks.revisions },
  });
  await ledger.advance(refresh);
  return ledger.read(refresh.evaluatedAtMs, (history) => ({
    peaks: allWorkloads(finishAtOnce(sizesOf(snapshot, { history, initNeedBytes: new Map() }))).filter(
      ({ workload, family, peakBytes }) =>
        peakBytes !== undefined && (family !== undefined || wanted.has(workloadText(workload))),
    ),
    failure: history.problems.find(({ kind }) => kind.endsWith('_failed'))?.message,
  }));
}
