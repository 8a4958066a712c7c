/** What `evictrank pods` reads for its table of ratios: the current state of all pods, and the peaks of those that get a row. */

import { describeError } from '../../../base/foundation/errors.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../../rank/inputs/queries/ask-in-parts.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { type KnownPeaks, peaksIn } from '../../../rank/ranking/workload-standings.ts';
import { ifPrometheusIsFound } from '../../../sources/incidents/records.ts';
import type { Needs, Source } from '../../../sources/source.ts';
import { UnusableInputsError } from '../../../sources/unusable-inputs.ts';
import { type RunChoice, readWorkloadPeaks } from '../../../sources/workloads/peaks.ts';
import type { CommandContext } from '../options/command-context.ts';
import { type LoadedSource, load, sourceContext } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { type LoadedPeaks, workloadRows } from '../views/workload-rows.ts';
import { type ChosenTeam, choiceFilter, type PodChoice, teamFilter } from './pod-choice.ts';

interface ScreenRows {
  readonly choice: PodChoice;
  readonly team: ChosenTeam | undefined;
  /** The rank at the peaks depends on all pods of a node. */
  readonly hasPeakRanks: boolean;
}

/** @throws CommandError, NotFoundError, PrometheusError */
export async function podsWithPeaks(
  { choice, team, hasPeakRanks }: ScreenRows,
  present: Snapshot,
  backend: Backend,
): Promise<readonly Pod[]> {
  const isChosen = choiceFilter(choice, present);
  const isInTeam = team && (await teamFilter(team, present, backend));
  const listsCritical = onlyKernelKills(present.nodes);
  const hasRow = (pod: Pod): boolean =>
    isChosen(pod) && (listsCritical || !isCriticalPod(pod)) && (isInTeam?.(pod) ?? true);
  return present.nodes.flatMap((node) => {
    const pods = node.pods.map(({ pod }) => pod);
    return hasPeakRanks && pods.some(hasRow) ? pods : pods.filter(hasRow);
  });
}

/** A table of workloads needs no peaks of single pods, but those of a few old ones show whether the store has gaps. */
export async function oldPods(present: Snapshot): Promise<readonly Pod[]> {
  const pods = present.nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  return sortBy(pods, ({ workload }) => ['DaemonSet', 'StatefulSet'].indexOf(workload.kind), {
    isDescending: true,
  }).slice(0, 3);
}

/** Reading 7 days of this many pods costs Prometheus about 15 seconds of CPU time. */
const maxPodsAtOnce = 2_000;

export function isFiltered({ namespace, filtersPods }: RunChoice): boolean {
  return filtersPods || namespace !== undefined;
}

/**
 * The peaks of the workloads of these pods. Undefined if a query fails.
 * @param table undefined for a list of pods, which needs the peak of each of their workloads.
 */
export async function loadWorkloadPeaks(
  { source, snapshot }: { readonly source: Source; readonly snapshot: Snapshot },
  chosen: readonly RankedPod[],
  table: (RunChoice & { readonly isWhole: boolean }) | undefined,
  context: CommandContext,
): Promise<LoadedPeaks | undefined> {
  const withChosenIdle = (known: KnownPeaks): KnownPeaks => ({
    ...known,
    idle: known.idle?.filter(
      ({ workload }) =>
        !table?.filtersPods && workload.namespace === (table?.namespace ?? workload.namespace),
    ),
  });
  if (source.kind !== 'prometheus') return { ...withChosenIdle(peaksIn(snapshot)), isPartial: false };
  const rated = chosen.map(({ pod }) => pod).filter(({ requestBytes }) => requestBytes !== 0);
  // A list of pods shows only the ratios of workloads, and one without a request has none.
  const all = table === undefined ? rated : chosen.map(({ pod }) => pod);
  const isPartial = rated.filter(({ requestBytes }) => requestBytes).length > maxPodsAtOnce;
  const listsCritical = onlyKernelKills(snapshot.nodes);
  const choice = { isPartial, isFiltered: table && isFiltered(table), listsCritical };
  const shownWith = (known: KnownPeaks | undefined): string[] =>
    workloadRows(chosen, known && withChosenIdle(known), choice).shown.map(({ workload }) =>
      workloadKeyText(workload),
    );
  // Pods without a request are counted separately against the limit, so that they never displace a workload that has a ratio.
  const hasTooMany = isPartial || all.length - rated.length > maxPodsAtOnce;
  const busiest = hasTooMany ? new Set(shownWith(undefined)) : undefined;
  const pods = all.filter(
    (pod) => (busiest?.has(ownerKeyText(pod)) ?? true) || (!isPartial && pod.requestBytes !== 0),
  );
  if (pods.length === 0 && table === undefined) return { peaks: [], isPartial };
  const runs = table && { namespace: table.namespace, filtersPods: table.filtersPods };
  const question = { snapshot, pods, runs, shownWith: table?.isWhole === false ? shownWith : undefined };
  try {
    const found = await withBackend(source, context, (backend) => readWorkloadPeaks(question, backend));
    if (found.failure !== undefined)
      context.note(
        `the history could not be read, so a ratio with ≥ covers only the running pods, and jobs between their runs may be missing: ${found.failure}`,
      );
    return { ...found, ...withChosenIdle(found), isPartial };
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    context.note(`the peaks of workloads could not be read: ${describeError(error)}`);
    return undefined;
  }
}

/** Reads the Prometheus of a running cluster. Undefined if there is none that works, so that the kubelets can still be read. */
export async function loadOwnPrometheus(
  source: Source,
  context: CommandContext,
  needs: Needs,
): Promise<LoadedSource | undefined> {
  if (source.kind !== 'live') return undefined;
  try {
    return await ifPrometheusIsFound(source, sourceContext(context), async (prometheus) => ({
      source: prometheus,
      loaded: await load(prometheus, context, needs),
    }));
  } catch (error) {
    if (!(error instanceof PrometheusError || error instanceof UnusableInputsError)) throw error;
    context.note(`the cluster's Prometheus could not be read: ${describeError(error)}`);
    return undefined;
  }
}
