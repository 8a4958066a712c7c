/** The pods that the options of `evictrank pods` choose, and the notes that follow any list of them. */

import { enumerate } from '../../../base/foundation/words.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { requireWorkload } from '../../../explain/advice/names/named-workload.ts';
import { type LimitUse, nearLimits } from '../../../explain/advice/threats/own-limits.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod, RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { arePeaksKnown } from '../../../rank/ranking/window-coverage.ts';
import { worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { objectLabels } from '../../../sources/pods/object-labels.ts';
import type { Loaded } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { suggestNamespace, workloadsIn } from '../reading/known-namespace.ts';
import { requireHistory } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { choiceFilter, chosenTeam, teamFilter } from './pod-choice.ts';
import { labelFilter } from './pod-labels.ts';
import type { PodsOptions, PodsQuestion } from './pods-question.ts';

export interface ChosenPods {
  readonly loaded: Loaded;
  readonly isChosen: (pod: Pod) => boolean;
  readonly all: readonly FoundPod[];
  /** The chosen pods that the kubelet may evict. */
  readonly evictable: readonly FoundPod[];
  /** The nodes of all chosen pods. */
  readonly nodes: readonly RankedNode[];
  /** The storage limits that chosen pods are close to. */
  readonly storageLimits: readonly LimitUse[];
  /** True if peaks are wanted and known. */
  readonly hasPeaks: boolean;
}

/** @throws NotFoundError or CommandError if a name is unknown, or if peaks are required but unknown. */
export async function choosePods(
  loaded: Loaded,
  question: PodsQuestion,
  context: CommandContext,
): Promise<ChosenPods> {
  const { snapshot } = loaded;
  const { given, source, workload, peaks } = question;
  // A table of workloads checks the namespace later, because only the history shows jobs between their runs.
  if (!question.listsWorkloads)
    await suggestNamespace(given.namespace, workloadsIn(snapshot), source, context);
  if (workload !== undefined) requireWorkload(snapshot, workload, given.namespace);
  if (peaks === 'required') requireHistory(snapshot);
  const isChosen = await filterOf(loaded, question, context);
  const all = snapshot.nodes.flatMap((node) =>
    node.pods.filter(({ pod }) => isChosen(pod)).map((ranked) => ({ node, ranked })),
  );
  return {
    loaded,
    isChosen,
    all,
    evictable: all.filter(({ ranked }) => !isCriticalPod(ranked.pod)),
    nodes: [...new Set(all.map(({ node }) => node))],
    storageLimits: nearLimits(nodesWithPods(loaded), isChosen),
    hasPeaks: peaks !== 'none' && arePeaksKnown(snapshot),
  };
}

export function nodesWithPods({ snapshot }: Loaded): readonly RankedNode[] {
  return snapshot.nodes.filter(({ pods }) => pods.length > 0);
}

async function filterOf(
  loaded: Loaded,
  { given, source, workload, labels }: PodsQuestion,
  context: CommandContext,
): Promise<(pod: Pod) => boolean> {
  const { snapshot } = loaded;
  const hasLabels = await labelFilter(labels, { source, context, labelsOf: objectLabels(loaded) });
  const matchesOptions = choiceFilter({ ...given, workload }, snapshot);
  const team = chosenTeam(given, source);
  const isInTeam =
    team && (await withBackend(team.source, context, (backend) => teamFilter(team, snapshot, backend)));
  return (pod) => matchesOptions(pod) && hasLabels(pod) && (isInTeam?.(pod) ?? true);
}

/** Says why a list has no rows. */
export function noteEmptyList(
  { all }: ChosenPods,
  { selector, node, qos, team }: PodsOptions,
  { note }: CommandContext,
): void {
  if (all.length > 0) note('the chosen pods are never evicted: they are static or have a system priority');
  else if (selector !== undefined) note(`no pods found with the labels ${selector}`);
  else if ((node ?? qos ?? team) !== undefined) note('no pods match these options');
}

/**
 * Points to `--signal` if a node is closer to an eviction for disk or PIDs than for memory.
 * @param showsDanger true if the table already has each pod's nearest danger, whatever its signal.
 */
export function noteWorseSignals(
  { nodes }: ChosenPods,
  showsDanger: boolean,
  { note }: CommandContext,
): void {
  for (const [signal, affected] of Map.groupBy(nodes, (node) => worstSignal(node).signal)) {
    if (signal === 'memory.available') continue;
    const names = enumerate(affected.map(({ node }) => node.name));
    const reason = showsDanger
      ? `to see what the pods use on ${names}`
      : `this order is for memory, but another signal is worse on ${names}`;
    note(`${reason}: add --signal ${signal}`);
  }
}
