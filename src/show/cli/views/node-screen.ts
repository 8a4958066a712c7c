/** One node on one screen. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { type Distance, distanceText, memoryDistance } from '../../../base/kubelet/distance.ts';
import { isRankOpen } from '../../../base/kubelet/place.ts';
import { outsideBytes } from '../../../explain/advice/causes/system-use.ts';
import { daysText } from '../../../explain/advice/nodes/node-outlook.ts';
import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import { verbsFor } from '../../../explain/advice/words/tense.ts';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import { type Danger, signalOf, type WatchedSnapshot } from '../../../explain/dangers/danger.ts';
import { memoryLeft } from '../../../explain/dangers/list.ts';
import { stepFor } from '../../../explain/dangers/steps.ts';
import { hitText, subjectName, whenText } from '../../../explain/dangers/wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { orderWarning } from '../../../rank/cluster/problems/order-doubts.ts';
import { exceptionReasons, lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { type PodInOrder, type RowSignal, rowOf, type SignalRow } from '../../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { NodeHistory } from '../../../sources/node-history.ts';
import { bar, fills } from '../terminal/charts.ts';
import { type Block, field, showsDetails, stepLines, verdictLines } from '../terminal/screen.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import {
  causeText,
  dangerLines,
  describeEnds,
  describeUnmeasured,
  pastMoment,
  timeColors,
} from './dangers.ts';
import { killOrderLines } from './kill-order.ts';
import { rankCell } from './pods.ts';
import { queueRows, replicasName, restLines } from './queue-rows.ts';

export interface NodeFacts {
  readonly ranked: RankedNode;
  readonly history: NodeHistory;
  /** The dangers of the node, and of the workloads on it. */
  readonly dangers: readonly Danger[];
  readonly snapshot: WatchedSnapshot;
}

const isOwn = ({ workload }: Danger): boolean => workload === undefined;

/** The danger that the screen leads with, and the others that it lists. */
export function dangersOnScreen({ dangers }: NodeFacts): {
  first: Danger | undefined;
  others: readonly Danger[];
} {
  const first = dangers.find(isOwn);
  return {
    first,
    others: dangers.filter((danger) => danger !== first && danger.when !== 'steady').slice(0, 2),
  };
}

/** Says what grew on the node. Returns undefined if the cause already says that, or if the screen is not about memory. */
export function growthText(facts: NodeFacts): string | undefined {
  const { kind = 'memory', cause } = dangersOnScreen(facts).first ?? {};
  const isOfMemory = kind === 'memory' || kind === 'oom_killed';
  return isOfMemory && cause?.type !== 'outside_pods' ? facts.history.cause : undefined;
}

export function nodeBlocks(facts: NodeFacts, layout: Layout): readonly Block[] {
  const { ranked, history, snapshot } = facts;
  const { first, others } = dangersOnScreen(facts);
  const signal = (first && signalOf(first)) ?? 'memory.available';
  const row = rowOf(ranked, signal);
  const isOfMemory = signal === 'memory.available';
  const { days } = history.ranked;
  const exception = isOfMemory ? ranked.node.platform : undefined;
  const orderLines = (): Block =>
    isOfMemory && lacksThreshold(ranked)
      ? killOrderLines(ranked, first?.cause.pod, snapshot, layout)
      : queueLines(row, first, facts, layout);
  return [
    first === undefined ? calmLines(ranked, snapshot, layout) : nodeDangerLines(first, snapshot, layout),
    [
      ...field(first?.place ? first.kind : 'memory', usageText(ranked, row), layout),
      ...field('grew', growthText(facts), layout),
      ...field(
        'before',
        isOfMemory && days !== undefined && days.daysAtThreshold > 0 && `Out of memory on ${daysText(days)}.`,
        layout,
      ),
      ...field('note', exception && `This order does not apply: ${exceptionReasons[exception]}.`, layout),
      ...field(
        'note',
        first &&
          !ranked.node.lastShortage &&
          ranked.node.notReady &&
          'It is not ready, so its data may be out of date.',
        layout,
      ),
      ...field('note', orderWarning(ranked.node.orderDoubts), layout),
    ],
    // The details have the whole order.
    showsDetails(layout) ? [] : orderLines(),
    dangerLines(others, snapshot, layout),
  ];
}

function calmLines(ranked: RankedNode, snapshot: Snapshot, layout: Layout): string[] {
  const { state } = ranked.signals['memory.available'];
  const [name, { is, has }, at] = [fullName(ranked.node), verbsFor(snapshot.isPast), pastMoment(snapshot)];
  const unknown = (text: string): string[] => verdictLines('UNKNOWN', `: ${name} ${text}`, 'yellow', layout);
  if (ranked.node.notReady) return unknown(`${is} not ready${at}, so its data may be out of date.`);
  if (state !== 'fine') return unknown(`${has} too little data${at}. Run evictrank check.`);
  const rest = sentences(
    `: ${name} ${has} ${readableBytes(memoryLeft(ranked) ?? 0)} of memory left${at}.`,
    describeUnmeasured({ ...snapshot, nodes: [ranked] }, layout),
  );
  return verdictLines('FINE', rest.join(' '), 'green', layout);
}

const endVerb = ({ kind }: Danger): string => (kind === 'oom_killed' ? 'killed' : 'evicted');

function verdictOf(danger: Danger, nowMs: number): readonly [word: string, consequence: string] {
  const { when, secondsLeft, place } = danger;
  const state = place !== undefined && 'signal' in place ? rowOf(place.node, place.signal).state : undefined;
  switch (when) {
    case 'now':
      if (danger.kind === 'memory' && place?.node.node.lastShortage)
        return ['SILENT', ', so all its pods may be down'];
      return state === 'evicting' ? ['EVICTING NOW', ''] : ['UNDER PRESSURE', ', so it rejects new pods'];
    case 'soon':
      return secondsLeft === undefined
        ? ['EVICTING SOON', ', so evictions start after the grace period']
        : [`FULL ${whenText(danger, nowMs).toUpperCase()}`, ', and usage grows'];
    case 'any_time':
      return ['AT RISK', state === 'tight' ? ', so one spike can end a pod' : ''];
    case 'past':
      return [`${endVerb(danger).toUpperCase()} RECENTLY`, ''];
    case 'steady':
      return ['STEADY', ', but usage is not heading there. Nothing to do'];
  }
}

/** Shows the verdict, the cause, the affected pods, and the step to take. A past moment gets no step. */
export function nodeDangerLines(danger: Danger, snapshot: WatchedSnapshot, layout: Layout): string[] {
  const { when, problem, predicate } = danger;
  const { evaluatedAtMs: nowMs, isPast } = snapshot;
  const [word, consequence] = verdictOf(danger, nowMs);
  const step = isPast ? undefined : stepFor(danger, snapshot);
  const rest = isPast ? `${pastMoment(snapshot)}, ${problem}` : ` ${predicate}${consequence}`;
  return [
    ...verdictLines(
      isPast ? word.replace(' NOW', '') : word,
      `: ${subjectName(danger)}${rest}.`,
      timeColors[when],
      layout,
    ),
    ...field('cause', causeText(danger, snapshot), layout),
    ...field(when === 'past' ? endVerb(danger) : 'next', hitText(danger), layout),
    ...field(when === 'past' ? 'when' : 'evicted', describeEnds(danger, nowMs), layout),
    ...(step === undefined ? [] : stepLines('do', step, layout)),
  ];
}

/** The bar ends at the threshold. */
function usageText(
  ranked: RankedNode,
  { signal, capacity, available, headroom, order }: SignalRow,
): string | undefined {
  if (capacity === undefined || available === undefined || headroom === undefined) return undefined;
  const used = capacity - available;
  const ofPods = order?.reduce((sum, { usage = 0 }) => sum + usage, 0);
  const isCounted = signal !== 'pid.available' && ofPods !== undefined;
  const outside =
    signal === 'memory.available' ? outsideBytes(ranked) : isCounted ? used - ofPods : undefined;
  const whole = used + Math.max(0, headroom);
  const text = (amount: number): string => amountText(amount, signal);
  const end = signal.endsWith('fs.available') ? `evicts at ${text(used + headroom)}` : `of ${text(capacity)}`;
  if (outside === undefined || outside < 0)
    return `${bar([[used, fills.solid]], whole)}  ${text(used)} ${end}`;
  const parts = [
    [outside, fills.shaded],
    [used - outside, fills.solid],
  ] as const;
  // The rest of a disk includes the pods that are not measured.
  const restOfDisk = order?.every(({ usage }) => usage !== undefined) ? 'images, OS' : 'other';
  const other = signal === 'memory.available' ? 'system' : restOfDisk;
  return `${bar(parts, whole)}  ${fills.shaded} ${other} ${text(outside)}  ${fills.solid} pods ${text(used - outside)}  ${end}`;
}

function queueLines(
  { signal, order = [], isOff }: SignalRow,
  danger: Danger | undefined,
  facts: NodeFacts,
  layout: Layout,
): string[] {
  const ranked = order.filter(({ now }) => now.rank !== undefined || isRankOpen(now));
  const shown = queueRows(ranked, danger?.cause.pod);
  const unranked = order.filter(({ now }) => now.group === undefined).length;
  const columns = queueColumns(signal, facts).slice(0, isOff ? -1 : undefined);
  return [
    ...table(columns, shown, layout),
    ...restLines({ hidden: ranked.length - shown.flat().length, unranked }, layout),
  ];
}

/** The kubelet ignores the class, so a narrow terminal omits it first. */
const qosColumn: Column<readonly PodInOrder[]> = {
  title: 'QOS',
  text: ([first]) => first?.pod.qosClass ?? '?',
  dropOrder: 1,
};

const groupText = ([first]: readonly PodInOrder[]): string =>
  first?.now.group ? groupNames[first.now.group] : '?';

const groupColumn: Column<readonly PodInOrder[]> = {
  title: 'GROUP',
  text: groupText,
  shortText: (same) => groupText(same).replace(' request', ''),
};

/** Only the order for memory has upper bounds, and the node's pods hold them. */
function distanceOf({ pod, distance }: PodInOrder, signal: RowSignal, { pods }: RankedNode): Distance {
  const ranked = signal === 'memory.available' && pods.find((one) => one.pod === pod);
  return ranked ? memoryDistance(ranked) : { atLeast: distance, atMost: undefined };
}

function queueColumns(
  signal: RowSignal,
  { ranked, snapshot }: NodeFacts,
): readonly Column<readonly PodInOrder[]>[] {
  const text = (amount: number | undefined): string =>
    amount === undefined ? '?' : amountText(amount, signal);
  const column = (title: string, cell: (first: PodInOrder) => string): Column<readonly PodInOrder[]> => ({
    title,
    align: 'right',
    text: ([first]) => (first === undefined ? '' : cell(first)),
  });
  const hasRequests = signal === 'memory.available' || signal.endsWith('fs.available');
  return [
    column('#', ({ now }) => rankCell(now)),
    {
      title: 'EVICTION ORDER',
      isName: true,
      text: replicasName,
    },
    ...(signal === 'memory.available' ? [qosColumn] : []),
    ...(hasRequests ? [groupColumn] : []),
    { ...column('PRIORITY', ({ pod }) => String(pod.priority ?? '?')), dropOrder: 2 },
    column('USES', ({ usage }) => text(usage)),
    ...(hasRequests
      ? [column('REQUESTS', ({ request }) => (request === 0 ? 'nothing' : text(request)))]
      : []),
    column('EVICTED AFTER', (place) => {
      if (place.distance === undefined) return '?';
      if (place.distance === 0) return snapshot.isPast ? 'at once' : 'now';
      return `another ${distanceText(distanceOf(place, signal, ranked), text)}`;
    }),
  ];
}
