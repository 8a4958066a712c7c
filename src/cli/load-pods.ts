/** What the table of `pods` reads on a terminal: the present of all pods, and the peaks of its rows. */
import type { Pod } from '../cluster/pod.ts';
import { describeError } from '../foundation/errors.ts';
import type { Backend } from '../inputs/queries/ask-in-parts.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { ifPrometheusIsFound } from '../sources/history/records.ts';
import { UnusableInputsError } from '../sources/refresh.ts';
import type { Needs, Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { type LoadedSource, load, sourceContext } from './load-source.ts';
import { type ChosenTeam, choiceFilter, type PodChoice, teamFilter } from './pod-choice.ts';
import { sortPods } from './pod-order.ts';
import { type RowChoice, shownRows } from './views/pod-rows.ts';

export interface ScreenRows extends RowChoice {
  readonly choice: PodChoice;
  readonly team: ChosenTeam | undefined;
  /** The rank at the peaks depends on all pods of a node. */
  readonly hasPeakRanks: boolean;
}

/** @throws CommandError, NotFoundError, PrometheusError */
export async function podsWithPeaks(
  { choice, team, hasPeakRanks, ...rowChoice }: ScreenRows,
  present: Snapshot,
  backend: Backend,
): Promise<readonly Pod[]> {
  const isChosen = choiceFilter(choice, present);
  const isInTeam = team && (await teamFilter(team, present, backend));
  const chosen = present.nodes.flatMap((node) =>
    node.pods
      .filter(({ pod }) => isChosen(pod) && !isCriticalPod(pod) && (isInTeam?.(pod) ?? true))
      .map((ranked) => ({ node, ranked })),
  );
  // Replicas without a request have no ratio, so one of them is enough for their row.
  const measured = shownRows(sortPods(chosen, undefined), rowChoice).flatMap((row) =>
    row.filter(({ ranked }, i) => i === 0 || ranked.pod.requestBytes !== 0),
  );
  const rows = new Set(measured.map(({ ranked }) => ranked));
  const needed = hasPeakRanks
    ? present.nodes.flatMap(({ pods }) => (pods.some((ranked) => rows.has(ranked)) ? pods : []))
    : [...rows];
  return needed.map(({ pod }) => pod);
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
