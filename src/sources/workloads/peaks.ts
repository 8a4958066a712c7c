/**
 * Reads the peaks of workloads for a table, without reading the whole ledger. Bounds settle most peaks (bounded-peaks.ts). If a
 * workload's bounds are too far apart, its history is read into a ledger. The same is done for the workloads that running pods
 * don't show (run-prefixes.ts). A name prefix only chooses whose history is read; it never assigns a past pod to a workload.
 */

import { describeError } from '../../base/foundation/errors.ts';
import { finishAtOnce } from '../../base/foundation/steps.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { type ReadSizes, sizesOf } from '../../plan/review/sized-snapshot.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { prefixOfFamily } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { possibleFamilyOf } from '../../rank/cluster/workloads/run-family.ts';
import { ownerKeyText, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { type KnownPeaks, peaksIn, type WorkloadPeak } from '../../rank/ranking/workload-standings.ts';
import { createLedgerReader } from '../ledger/reader.ts';
import type { LedgerRefresh } from '../ledger/reading.ts';
import { coverageTest, type NamePrefix, prefixOfPod } from '../ledger/selection.ts';
import { ledgerTasks } from '../ledger/steps.ts';
import { type Reading, readBoundedPeaks } from './bounded-peaks.ts';
import { readRunPrefixes } from './run-prefixes.ts';

export interface RunChoice {
  readonly namespace: string | undefined;
  /** True if the user filters by a property of pods, so that a workload without pods can't match. */
  readonly filtersPods: boolean;
}

interface PeaksQuestion {
  readonly snapshot: Snapshot;
  /** The workloads of these pods are read. */
  readonly pods: readonly Pod[];
  /** Also reads the families of runs and the workloads without pods, in one namespace or in all. */
  readonly runs?: RunChoice | undefined;
  /** Returns the workloads that get a row with these peaks, as `workloadKeyText`. Omitted = all. */
  readonly shownWith?: ((known: KnownPeaks) => readonly string[]) | undefined;
}

export interface ReadPeaks extends KnownPeaks {
  /** Why a history could not be read. Workloads that needed it have no peak, and those without pods are missing. */
  readonly failure?: string | undefined;
  /** True if a job had too many runs to read, so that it has no row between them. */
  readonly hasTooManyRuns?: boolean | undefined;
}

/** @throws PrometheusError if not even the peaks of pods can be read. */
export async function readWorkloadPeaks(question: PeaksQuestion, backend: Backend): Promise<ReadPeaks> {
  const { snapshot, pods, shownWith } = question;
  const refresh: LedgerRefresh = {
    evaluatedAtMs: snapshot.evaluatedAtMs,
    pods: snapshot.nodes.flatMap((node) => node.pods.map(({ pod }) => pod)),
    usageMetric: snapshot.inputs.find(({ id }) => id === 'pod_usage')?.source,
  };
  const reading = { ...backend, refresh, windowMs: 1000 * snapshot.windowSeconds };
  const [{ peaks, doubtful, ofPod }, runs] = await Promise.all([
    readBoundedPeaks(pods, reading),
    findRuns(question, reading),
  ]);
  const podsOf = Map.groupBy(refresh.pods, ownerKeyText);
  const idle = new Map<string, WorkloadPeak>();
  const known = (): KnownPeaks => ({
    peaks: [...peaks.values(), ...idle.values()],
    idle: [...idle.values()],
    peakOfPod: ({ pod }) => ofPod(pod),
  });
  function dropBounds(keys: Iterable<string>): void {
    for (const key of keys) {
      peaks.set(key, { ...(peaks.get(key) as WorkloadPeak), peakBytes: undefined, hourly: undefined });
      doubtful.delete(key);
    }
  }
  // An exact peak can drop a workload out of the table. The workload that takes its row may need its history too.
  for (let { prefixes: ofRuns } = runs; ; ofRuns = []) {
    const due = (shownWith?.(known()) ?? [...doubtful]).filter((key) => doubtful.has(key));
    const prefixes = [...ofRuns, ...due.flatMap((key) => podsOf.get(key)?.map(prefixOfPod) ?? [])];
    if (prefixes.length === 0) return { ...known(), ...runs.omission };
    const history = await readHistory(prefixes, snapshot, reading);
    dropBounds(history.failure === undefined ? due : doubtful);
    if (history.failure !== undefined) return { ...known(), failure: history.failure };
    const isCovered = coverageTest(prefixes);
    for (const summary of history.workloads) {
      const key = workloadKeyText(summary.workload);
      if (summary.peakBytes === undefined || !podsOf.get(key)?.map(prefixOfPod).every(isCovered)) continue;
      peaks.set(key, summary);
      doubtful.delete(key);
    }
    for (const summary of peaksIn(history).idle ?? []) {
      const { workload } = summary;
      if (isCovered({ ...workload, prefix: prefixOfFamily(workload) }))
        idle.set(workloadKeyText(workload), summary);
    }
  }
}

interface FoundRuns {
  readonly prefixes: readonly NamePrefix[];
  /** Why some prefixes are missing. */
  readonly omission?: Pick<ReadPeaks, 'failure' | 'hasTooManyRuns'>;
}

/** A failed query is returned as an omission, because the ratios of running pods don't depend on these prefixes. */
async function findRuns({ runs, pods }: PeaksQuestion, { refresh, ...reading }: Reading): Promise<FoundRuns> {
  if (runs === undefined) return { prefixes: [] };
  // Only the history shows the family of a current run, so it is read even if that family has thousands of runs.
  const ofRunning = pods.filter(({ workload }) => possibleFamilyOf(workload)).map(prefixOfPod);
  if (runs.filtersPods) return { prefixes: ofRunning };
  try {
    const question = { ...reading, ...runs, timeMs: refresh.evaluatedAtMs, running: refresh.pods };
    const { prefixes, hasTooManyRuns } = await readRunPrefixes(question);
    return { prefixes: [...ofRunning, ...prefixes], omission: { hasTooManyRuns } };
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    return { prefixes: ofRunning, omission: { failure: describeError(error) } };
  }
}

type ReadHistory = Pick<ReadSizes, 'workloads'> & Pick<ReadPeaks, 'failure'>;

async function readHistory(
  prefixes: readonly NamePrefix[],
  snapshot: Snapshot,
  { refresh, ...settings }: Reading,
): Promise<ReadHistory> {
  const { usage, lastingOwners } = ledgerTasks;
  const tasks = { usage, lastingOwners };
  const ledger = createLedgerReader({ ...settings, subject: { prefixes }, tasks, isOnlyForRatios: true });
  await ledger.advance(refresh);
  return ledger.read(refresh.evaluatedAtMs, (history) => ({
    ...finishAtOnce(sizesOf(snapshot, { history, initNeedBytes: new Map() })),
    failure: history.problems.find(({ kind }) => kind.endsWith('_failed'))?.message,
  }));
}
