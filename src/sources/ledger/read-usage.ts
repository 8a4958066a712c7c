/** Reads the specs and peaks of some hours into the ledger. */

import type { Steps } from '../../base/foundation/steps.ts';
import { formatDuration, hourAt, hourMs } from '../../base/foundation/time.ts';
import { isCanceled, PrometheusError } from '../../base/prometheus/failures.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { podKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { addUp, type HourlyTotal } from '../../rank/inputs/incidents/hour-totals.ts';
import { askContainerPeaks, askSurpluses } from '../../rank/inputs/ledger/container-peaks.ts';
import {
  type ColumnName,
  type LedgerColumn,
  ledgerColumns,
} from '../../rank/inputs/ledger/ledger-columns.ts';
import { askOwners, type OwnedKind, ownedLabels } from '../../rank/inputs/ledger/past-owners.ts';
import { askPodPeaks, askSlicePeaks } from '../../rank/inputs/ledger/peak-inputs.ts';
import { runningInstants } from '../../rank/inputs/ledger/running-instants.ts';
import {
  askLoweredSpecs,
  askSpecs,
  narrowToPods,
  type SpecShortcuts,
} from '../../rank/inputs/ledger/spec-inputs.ts';
import { askByName } from '../../rank/inputs/queries/ask-in-parts.ts';
import { askHours, type HourlySeries, type HoursQuestion } from '../../rank/inputs/queries/hours.ts';
import { narrow, type QueryScope } from '../../rank/inputs/queries/scope.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import { askCreationTimes } from '../../rank/inputs/workloads/owner-inputs.ts';
import { findLife, type Ledger, lifeOf, podsNamed, serviceKinds } from '../../rank/ledger/ledger.ts';
import { type PodTally, tallyPods } from '../../rank/ledger/pod-counts.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import {
  endedPods,
  namesWithoutCreation,
  type PeakAnswers,
  recordColumn,
  recordPeaks,
  shortRuns,
  slicesOf,
} from '../../rank/ledger/record-peaks.ts';
import { recordOwners, recordSpecs, type SpecAnswers, withoutOwner } from '../../rank/ledger/record-specs.ts';
import type { RunningKeys } from '../../rank/ledger/running-keys.ts';
import { ownerOfTemplate } from '../../rank/ledger/workloads.ts';
import { sampledPodLister } from './sampled-pods.ts';
import { type Part, scopeOfPart } from './selection.ts';

export interface LedgerAccess {
  readonly ledger: Ledger;
  /** Changes the ledger while nothing reads it. */
  change(steps: () => Steps<void> | void): Promise<void>;
}

export interface UsageQuestion extends HoursQuestion, LedgerAccess {
  readonly usage: UsageSource;
  readonly running: RunningKeys;
  readonly isLongLived: boolean;
  readonly isOnlyForRatios?: boolean | undefined;
  /** If given, each query result is added to these hourly totals, which check-hours.ts later compares with the store. */
  readonly totals?: UsageTotals;
  /** If given, the pods of each part are added to it. */
  readonly tally?: PodTally | undefined;
  /** If given, it is called instead of failing if a query fails that the ratio of a workload doesn't need. */
  readonly onPartial?: (() => void) | undefined;
}

type UsageTotals = Readonly<Record<'podPeaks' | 'containerPeaks' | 'pods', HourlyTotal>>;

export function createUsageTotals(): UsageTotals {
  return { podPeaks: new Map(), containerPeaks: new Map(), pods: new Map() };
}

/** Records the creation time of running pods whose name an earlier pod may have had. */
export function noteCreations(ledger: Ledger, pods: readonly Pod[]): void {
  for (const pod of pods) {
    if (pod.createdAtMs === undefined) continue;
    const named = podsNamed(ledger, keyOfPod(pod));
    const life = lifeOf(named, pod.uid);
    named.mayReturn = true;
    if (life.createdAtMs !== pod.createdAtMs) life.firstPeaks = undefined;
    life.createdAtMs = pod.createdAtMs;
  }
}

/** @throws PrometheusError */
export async function readUsage(question: UsageQuestion, part: Part): Promise<void> {
  const { ledger, change, scope, timeMs, usage, running, totals, tally, onPartial } = question;
  function doWithout(error: unknown): [] {
    if (onPartial === undefined || !(error instanceof PrometheusError) || isCanceled(error)) throw error;
    onPartial();
    return [];
  }
  const ofUsage = { ...question, scope: scopeOfPart(scope, 'cadvisor', part) };
  const peaksOfPods = askPodPeaks(ofUsage, usage);
  const listPods = question.isLongLived ? undefined : sampledPodLister(peaksOfPods);
  const ofKsm = { ...question, scope: scopeOfPart(scope, 'ksm', part) };
  const specsOfPods = part.isOnlyPeaks
    ? undefined
    : askSpecsOfPart(question, part, { podPeaks: peaksOfPods, listPods });
  async function askContainers(): Promise<readonly HourlySeries[]> {
    const [podPeaks, surpluses, answer] = await allOrFirstError([
      peaksOfPods,
      peaksOfPods.then((peaks) => askSurpluses(ofUsage, usage, peaks).catch(doWithout)),
      specsOfPods,
    ]);
    return askContainerPeaks(ofUsage, { podPeaks, surpluses, specs: answer?.specs ?? [] }).catch(doWithout);
  }
  const [podPeaks, containerPeaks, instants, ofPart = []] = await allOrFirstError([
    peaksOfPods,
    part.isOnlyPeaks ? [] : askContainers(),
    part.isOnlyPeaks || !tally ? [] : askHours(runningInstants, ofKsm).catch(doWithout),
    specsOfPods?.then((specs) => askColumnsOfPart(question, part, specs).catch(doWithout)),
    // Kills need the specs for their workloads, also if the peaks fail.
    specsOfPods?.then((specs) => addSpecs(question, specs)),
  ]);
  const answers = {
    keys: scope.labels.cadvisor,
    timeMs,
    podPeaks,
    containerPeaks,
    hasSpecs: !part.isOnlyPeaks,
  };
  if (totals) addUp(totals.podPeaks, podPeaks);
  if (totals) addUp(totals.containerPeaks, containerPeaks);
  await readCreationTimes(question, answers);
  const slices = await askSlicePeaks(question, usage, slicesOf(ledger, answers));
  await change(() => recordPeaks(ledger, answers, { slices, running }));
  if (part.isOnlyPeaks) return;
  const names = { shortRuns: shortRuns(ledger, answers), endedPods: endedPods(ledger, answers, running) };
  const ofNames = await askColumnsOfNames(question, names).catch(doWithout);
  for (const answer of [...ofPart, ...ofNames]) await change(() => recordColumn(ledger, answer));
  const counted = { ...answers, instants, instantKeys: scope.labels.ksm, running };
  if (tally) await change(() => tallyPods(ledger, tally, counted));
}

type ColumnAnswer = Parameters<typeof recordColumn>[1];
type AskColumn = (scope: QueryScope) => Promise<HourlySeries[]>;

/** @param read asks for the pods that a column is about, or returns undefined to leave it out. */
async function askColumns(
  question: UsageQuestion,
  read: (column: LedgerColumn, ask: AskColumn) => Promise<readonly HourlySeries[]> | undefined,
): Promise<ColumnAnswer[]> {
  const answers = Object.entries<LedgerColumn>(ledgerColumns).map(async ([name, column]) => {
    if (question.isOnlyForRatios && name !== ('qos' satisfies ColumnName)) return [];
    const series = await read(column, (scope) =>
      askHours({ ...column, id: `pod_${name}` }, { ...question, scope }),
    );
    return series === undefined ? [] : [{ name, keys: question.scope.labels[column.exporter], series }];
  });
  return (await Promise.all(answers)).flat();
}

/** The columns that need only the specs are read while the peaks of containers are. */
function askColumnsOfPart(
  question: UsageQuestion,
  part: Part,
  { specs }: SpecAnswers,
): Promise<ColumnAnswer[]> {
  const runs = specs.filter(
    ({ labels }) => labels.spec_part === 'pod' && !serviceKinds.includes(labels.created_by_kind ?? ''),
  );
  return askColumns(question, ({ onlyOf, isAboutRuns, exporter }, ask) => {
    if (onlyOf || (isAboutRuns && runs.length === 0)) return undefined;
    const scope = scopeOfPart(question.scope, exporter, part);
    return ask(isAboutRuns ? narrowToPods(scope, runs) : scope);
  });
}

function askColumnsOfNames(
  question: UsageQuestion,
  names: Readonly<Record<NonNullable<LedgerColumn['onlyOf']>, readonly string[]>>,
): Promise<ColumnAnswer[]> {
  const { scope } = question;
  return askColumns(
    question,
    ({ onlyOf, exporter }, ask) =>
      onlyOf &&
      askByName(names[onlyOf], (some) => ask(narrow(scope, [oneOf(scope.labels[exporter].pod, some)]))),
  );
}

/**
 * Like `Promise.all`, but waits for every task before it rejects, so that no task changes the ledger after its step has failed.
 */
export async function allOrFirstError<Tasks extends readonly unknown[] | []>(
  tasks: Tasks,
): Promise<{ -readonly [Place in keyof Tasks]: Awaited<Tasks[Place]> }> {
  await Promise.allSettled(tasks);
  return Promise.all(tasks);
}

/** @throws PrometheusError */
export async function askSpecsOfPart(
  question: UsageQuestion,
  part: Part,
  shortcuts?: SpecShortcuts,
): Promise<SpecAnswers> {
  const { scope, hours, timeMs, totals } = question;
  const ofSpecs = { ...question, scope: scopeOfPart(scope, 'ksm', part) };
  const [specs, lowered] = await Promise.all([
    askSpecs(ofSpecs, shortcuts),
    hours.last === hourAt(timeMs) ? askLoweredSpecs(ofSpecs) : undefined,
  ]);
  if (totals)
    addUp(
      totals.pods,
      specs.filter(({ labels }) => labels.spec_part === 'pod'),
    );
  return { keys: scope.labels.ksm, hours, specs, lowered };
}

async function addSpecs(question: HoursQuestion & LedgerAccess, answers: SpecAnswers): Promise<void> {
  const { ledger, change } = question;
  const { keys, specs } = answers;
  const kinds = Object.keys(ownedLabels) as OwnedKind[];
  const owners = await Promise.all(
    kinds.map((kind) => askOwners(question, kind, withoutOwner(ledger, specs, keys, kind))),
  );
  await change(() => {
    for (const [i, kind] of kinds.entries()) recordOwners(ledger, owners[i] ?? [], keys, kind);
    return recordSpecs(ledger, answers);
  });
}

/** Asks again for the owners of ReplicaSets that had none, because their series may have come late. @throws PrometheusError */
export async function readMissingOwners(question: HoursQuestion & LedgerAccess): Promise<void> {
  const { ledger, change, scope } = question;
  const kind = 'ReplicaSet';
  const topOwners = [...ledger.templates.values()].map((template) => ownerOfTemplate(ledger, template));
  const names = new Set(topOwners.filter((top) => top.kind === kind).map(({ name }) => name));
  const owners = await askOwners(question, kind, [...names]);
  await change(() => recordOwners(ledger, owners, scope.labels.ksm, kind));
}

async function readCreationTimes(question: UsageQuestion, answers: PeakAnswers): Promise<void> {
  const { ledger, change, hours, scope } = question;
  const keys = scope.labels.ksm;
  const timeMs = Math.min(question.timeMs, hours.last * hourMs);
  const range = formatDuration((hours.last - hours.first + 1) * hourMs);
  const times = await askCreationTimes({ ...question, timeMs }, namesWithoutCreation(ledger, answers), range);
  if (times.length === 0) return;
  await change(() => {
    for (const sample of times) {
      const life = findLife(ledger.pods.get(podKey(sample, keys) ?? ''), sample.labels[keys.uid]);
      if (life !== undefined) life.createdAtMs ??= sample.value * 1000;
    }
  });
}
