/** The formats of `evictrank pods` that list each pod: the wide table, those for programs, and the order for one signal. */

import { nearestLimitDanger, soonestFirst } from '../../../explain/advice/threats/near-limit.ts';
import { kernelRankLookup } from '../../../rank/ranking/kernel-order.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { type PodHistory, podHistoryOf } from '../../answers/pods/pod-history.ts';
import { written } from '../../answers/schema.ts';
import { evictableRows } from '../../answers/signals/disk-and-pids.ts';
import { type PodDangerFacts, podDangerFacts } from '../../answers/signals/nearest-threat.ts';
import { type SignalName, signalChoice, signalGaps } from '../../answers/signals/signal-choice.ts';
import type { CommandContext } from '../options/command-context.ts';
import { noteNamespace } from '../reading/selection.ts';
import { type Answer, dataFormats, print } from '../terminal/output.ts';
import { podFormats, podRow } from '../views/pods.ts';
import { describeNodesWithoutThreshold } from '../views/ratio-screen.ts';
import { nearLimitLines } from '../views/signal-cells.ts';
import { placeFormats } from '../views/signal-pods.ts';
import { type ChosenPods, nodesWithPods, noteEmptyList, noteWorseSignals } from './chosen-pods.ts';
import { sortByDanger, sortPlaceRows, sortPods } from './pod-order.ts';
import type { PodsOptions, PodsQuestion } from './pods-question.ts';

/** In these formats, the fields are about memory, and so is the order of the pods. */
const dataOutputs: readonly string[] = ['json', 'yaml', 'csv'];

/** Prints each pod's place in the order for memory. Without `--signal`, the table shows its place for its nearest danger instead. */
export function printEachPod(
  pods: ChosenPods,
  { given, peaks }: PodsQuestion,
  context: CommandContext,
): void {
  if (!pods.hasPeaks && peaks === 'optional')
    context.note(
      'peaks are omitted because the history is unknown (it needs --prometheus.url or --prometheus.service)',
    );
  const { output } = given;
  const showsDanger = given.signal === undefined && !dataOutputs.includes(output);
  const sorted = (showsDanger ? sortByDanger : sortPods)(pods.evictable, given.sortBy);
  print(context.terminal, output, memoryFormats(sorted, pods, showsDanger), given);

  if (sorted.length === 0) noteEmptyList(pods, given, context);
  // The wide table has no legend, so a note says if its ranks don't apply because a node has no memory threshold.
  const idleRanks = output === 'wide' && describeNodesWithoutThreshold(pods.nodes);
  if (idleRanks) context.note(idleRanks);
  if (given.signal === undefined) noteWorseSignals(pods, showsDanger, context);
  noteNamespace(pods.loaded.snapshot, given, context);
}

/** Prints each pod's place in the order for a disk or PID signal. */
export function printBySignal(
  pods: ChosenPods,
  signal: SignalName,
  given: PodsOptions,
  context: CommandContext,
): void {
  const signalOn = signalChoice(signal);
  const nodes = nodesWithPods(pods.loaded);
  for (const gap of signalGaps(nodes, signalOn)) context.note(gap);
  const rows = nodes.flatMap((node) => evictableRows(node, signalOn(node), pods.isChosen));
  const formats = placeFormats(sortPlaceRows(rows, given.sortBy), pods.storageLimits);
  print(context.terminal, outputOf(given), formats, given);

  if (pods.evictable.length === 0) noteEmptyList(pods, given, context);
  noteNamespace(pods.loaded.snapshot, given, context);
}

/** A table is widened if it would not show the column that it is sorted by. */
function outputOf({ output, sortBy }: PodsOptions): string {
  return output === 'table' && sortBy?.isWide ? 'wide' : output;
}

function memoryFormats(
  sorted: readonly FoundPod[],
  { loaded, storageLimits, hasPeaks }: ChosenPods,
  showsDanger: boolean,
): Answer {
  const kernelRankOf = kernelRankLookup();
  const rows = sorted.map(({ node, ranked }) => {
    const danger = podDangerFacts({ node, ranked });
    return {
      ...podRow(node, ranked),
      ...(hasPeaks && written<PodHistory>(podHistoryOf(ranked))),
      kernelRank: kernelRankOf(node, ranked.pod) ?? null,
      danger: danger === undefined ? null : written<PodDangerFacts>(danger),
    };
  });
  const nearMemoryLimits = sorted
    .flatMap((pod) => nearestLimitDanger(pod, loaded.snapshot.isPast) ?? [])
    .sort(soonestFirst);
  const formats = podFormats(rows, {
    withHistory: hasPeaks,
    showsDanger,
    showsKernel: showsDanger && sorted.some(({ node }) => lacksThreshold(node)),
  });
  return {
    ...formats,
    table(layout) {
      const lines = [
        ...nearLimitLines('memory', nearMemoryLimits, layout),
        ...nearLimitLines('storage', storageLimits, layout),
        '',
      ];
      return `${formats.table?.(layout)}${lines.join('\n')}`;
    },
    ...dataFormats({ pods: rows, nearLimits: storageLimits, nearMemoryLimits }),
  };
}
