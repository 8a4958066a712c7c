/** The default table of `evictrank pods`: the 7-day ratio, class, group and rank of each workload or pod. */

import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { nearestLimitDanger } from '../../../explain/advice/threats/near-limit.ts';
import { shortHistoryHours } from '../../../explain/advice/words/ratio-wording.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { RunChoice } from '../../../sources/workloads/peaks.ts';
import type { CommandContext } from '../options/command-context.ts';
import { suggestNamespace, workloadsIn } from '../reading/known-namespace.ts';
import { noteNamespace } from '../reading/selection.ts';
import { layoutFor, printList } from '../terminal/output.ts';
import { type NearLimits, type RatioScreenOptions, ratioScreen } from '../views/ratio-screen.ts';
import type { LoadedPeaks } from '../views/workload-rows.ts';
import { type ChosenPods, noteEmptyList, noteWorseSignals } from './chosen-pods.ts';
import { isFiltered, loadWorkloadPeaks } from './load-pods.ts';
import { choiceFilter } from './pod-choice.ts';
import { sortByKernel, sortPods } from './pod-order.ts';
import type { PodsOptions, PodsQuestion } from './pods-question.ts';

/** The peaks of a table of workloads, if they were read together with the window. */
export interface EarlyPeaks {
  readonly peaks: LoadedPeaks | undefined;
  /** They are printed only if the peaks are used. */
  readonly notes: readonly string[];
}

/** False if the rows depend on more than the pods' present: on their own peaks, or on labels. */
export function hasEarlyPeaks({ given, listsWorkloads }: PodsQuestion): boolean {
  return listsWorkloads && (given.selector ?? given.team) === undefined;
}

export async function readEarlyPeaks(
  snapshot: Snapshot,
  { given, source }: PodsQuestion,
  context: CommandContext,
): Promise<EarlyPeaks> {
  const isChosen = choiceFilter(given, snapshot);
  const chosen = snapshot.nodes.flatMap(({ pods }) => pods.filter(({ pod }) => isChosen(pod)));
  const notes: string[] = [];
  const quiet = { ...context, note: (text: string) => void notes.push(text) };
  return {
    peaks: await loadWorkloadPeaks({ source, snapshot }, chosen, tableOf(given, context), quiet),
    notes,
  };
}

export async function printRatios(
  pods: ChosenPods,
  question: PodsQuestion,
  early: EarlyPeaks | undefined,
  context: CommandContext,
): Promise<void> {
  const { given, source, listsWorkloads } = question;
  const { snapshot } = pods.loaded;
  if (!pods.hasPeaks) context.note(`the ratio is that of current usage; ${peakRemedy(question)}`);
  const listed = listedPods(pods, question);
  const layout = layoutFor(context.terminal, 'table', given);
  const isWhole = !layout.cutsLists;
  const found = pods.hasPeaks
    ? (early ?? { peaks: await readPeaks(pods, listed, question, context), notes: [] })
    : undefined;
  for (const note of found?.notes ?? []) context.note(note);
  const read = found?.peaks;
  const hasIdleWorkloads = Boolean(read?.idle?.length);
  if (listsWorkloads && !hasIdleWorkloads)
    await suggestNamespace(given.namespace, workloadsIn(snapshot), source, context);

  const options = screenOptions(pods, read, question);
  const isInKillOrder = onlyKernelKills(snapshot.nodes) && !listsWorkloads && given.sortBy === undefined;
  const sorted = isInKillOrder ? sortByKernel(listed) : sortPods(listed, given.sortBy);
  const screen = ratioScreen(sorted, countNearLimits(pods, listed), options, layout);
  printList(context.terminal, screen, layout);

  // A filtered or whole table of workloads also has rows for those that are never evicted.
  const hasProtectedRows =
    listsWorkloads && (options.isFiltered || isWhole) && pods.all.some(({ ranked }) => !ranked.pod.isStatic);
  if (listed.length === 0 && !hasProtectedRows) noteEmptyList(pods, given, context);
  if (given.signal === undefined) noteWorseSignals(pods, false, context);
  if (!hasIdleWorkloads) noteNamespace(snapshot, given, context);
}

/**
 * On nodes without a memory threshold, the kernel kills instead of the kubelet, so critical pods are listed too. A static pod has
 * no workload, so only a list of pods shows it.
 */
function listedPods(
  { loaded, all, evictable }: ChosenPods,
  { listsWorkloads }: PodsQuestion,
): readonly FoundPod[] {
  if (!onlyKernelKills(loaded.snapshot.nodes)) return evictable;
  return listsWorkloads ? all.filter(({ ranked: { pod } }) => !(isCriticalPod(pod) && pod.isStatic)) : all;
}

/** A table of workloads needs the peak of each. In a list of pods, only the young ones get the ratio of their workload. */
function readPeaks(
  { loaded, all }: ChosenPods,
  listed: readonly FoundPod[],
  { given, source, listsWorkloads }: PodsQuestion,
  context: CommandContext,
): Promise<LoadedPeaks | undefined> {
  const isYoung = ({ ranked }: FoundPod): boolean =>
    Boolean(shortHistoryHours(ranked.observedHours, loaded.snapshot.windowSeconds));
  const rated = (listsWorkloads ? all : listed.filter(isYoung)).map(({ ranked }) => ranked);
  const table = listsWorkloads ? tableOf(given, context) : undefined;
  return loadWorkloadPeaks(
    { source: loaded.fallback ?? source, snapshot: loaded.snapshot },
    rated,
    table,
    context,
  );
}

function tableOf(
  given: PodsOptions,
  { terminal }: CommandContext,
): RunChoice & { readonly isWhole: boolean } {
  return { ...filtersOf(given), isWhole: !layoutFor(terminal, 'table', given).cutsLists };
}

function filtersOf({ namespace, selector, qos, team, minPriority }: PodsOptions): RunChoice {
  return { namespace, filtersPods: (selector ?? qos ?? team ?? minPriority) !== undefined };
}

function screenOptions(
  { loaded: { snapshot }, all, hasPeaks }: ChosenPods,
  read: LoadedPeaks | undefined,
  { given, listsWorkloads }: PodsQuestion,
): RatioScreenOptions {
  const { sortBy: order, peaks, node } = given;
  return {
    read,
    isFiltered: isFiltered(filtersOf(given)),
    snapshot,
    selected: all,
    listsPods: !listsWorkloads,
    windowSeconds: hasPeaks && (!listsWorkloads || read) ? snapshot.windowSeconds : undefined,
    required: [...(peaks ? (['peak'] as const) : []), ...(order?.column ? [order.column] : [])],
    optional: [
      ...(peaks ? (['hoursOver', 'peakRank'] as const) : []),
      ...(node === undefined ? (['node'] as const) : []),
      onlyKernelKills(snapshot.nodes) ? 'kernel' : 'distance',
    ],
    sortsByRatio: order === undefined ? node === undefined : order.isByRatio === true,
  };
}

function countNearLimits({ loaded, storageLimits }: ChosenPods, listed: readonly FoundPod[]): NearLimits {
  return {
    memory: listed.filter((pod) => nearestLimitDanger(pod, loaded.snapshot.isPast)).length,
    storage: new Set(storageLimits.map(({ namespace, pod }) => `${namespace}/${pod}`)).size,
  };
}

/** Says how to get the peaks that the table lacks. */
function peakRemedy({ source: { kind }, given: { watch, selector } }: PodsQuestion): string {
  const isSkipped = kind === 'live' ? watch || selector !== undefined : kind === 'prometheus' && watch;
  if (isSkipped) return 'add --peaks to read the peaks from Prometheus';
  return kind === 'prometheus'
    ? 'the history could not be read (see evictrank check)'
    : 'peaks need a Prometheus (--prometheus.url)';
}
