/** The list of dangers, as `evictrank` shows it. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { formatMoment } from '../../../base/foundation/time.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import { verbsFor } from '../../../explain/advice/words/tense.ts';
import { overRequestSentence } from '../../../explain/advice/words/wording.ts';
import { canReview, kubectl, nameInTarget } from '../../../explain/commands/spelling.ts';
import {
  type Danger,
  type DangerTime,
  signalOf,
  type WatchedSnapshot,
} from '../../../explain/dangers/danger.ts';
import { countEnds, isRecent, lastEndMs } from '../../../explain/dangers/end-dangers.ts';
import { dangersByNode, findDangers, memoryLeft, unknownNodes } from '../../../explain/dangers/list.ts';
import { commandName, hitText, spanText, subjectName, whenText } from '../../../explain/dangers/wording.ts';
import { isEviction } from '../../../explain/incidents/pod-end.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { memoryExceptionOf } from '../../../rank/ranking/memory-eviction.ts';
import { lacksGrowth } from '../../../rank/ranking/near-eviction.ts';
import { type RowSignal, rowOf } from '../../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { type Block, screenText, showsDetails } from '../terminal/screen.ts';
import { type Column, foldedLines, tableParts, wrap } from '../terminal/table.ts';
import type { Color, Layout } from '../terminal/terminal.ts';

/** More dangers would push the verdict off the screen of a small terminal. */
const maxShownDangers = 5;
const maxLines = 12;

export const timeColors: Readonly<Record<DangerTime, Color>> = {
  now: 'red',
  soon: 'yellow',
  any_time: 'yellow',
  past: 'yellow',
  steady: 'green',
};

/**
 * Lists the dangers. If there are none, it says how many pods exceed their request instead.
 * @param nodeTable returns the table of nodes, which follows with `--verbose`.
 */
export function overviewText(snapshot: WatchedSnapshot, nodeTable: () => Block, layout: Layout): string {
  const all = findDangers(snapshot);
  const dangers = all.filter(({ when }) => when !== 'steady');
  const steady = all.filter(({ when }) => when === 'steady').map(subjectName);
  const remarks = sentences(
    steady.length > 0 && `Little left, but steady: ${enumerate(steady, 2)}.`,
    ...describeUnknown(snapshot),
  );
  const details = (rest: readonly Danger[]): readonly Block[] =>
    showsDetails(layout) ? [dangerLines(rest, snapshot, layout), nodeTable()] : [];
  const [first] = dangers;
  if (first === undefined) {
    const line = sentences(calmVerdict(snapshot, all), ...remarks, describeUnmeasured(snapshot, layout)).join(
      ' ',
    );
    const color = layout.colors[remarks.length === 0 ? 'green' : 'bold'];
    return screenText(
      [...wrap(line, layout).map(color), ...overRequestLines(snapshot, layout)],
      nextCommands(snapshot, layout),
      ...details(all),
    );
  }
  const shown = dangers.slice(0, maxShownDangers);
  // On a narrow terminal, the last dangers lose their causes, so that none is hidden.
  let explained = shown.length;
  while (explained > 1 && dangerLines(shown, snapshot, layout, explained).length > maxLines) explained -= 1;
  const hidden = dangers.length - shown.length;
  const footer = sentences(
    hidden > 0 && `${hidden} more${layout.isVerbose ? ' below' : ': add --verbose'}.`,
    ...remarks,
  ).join(' ');
  const name = snapshot.isPast ? undefined : commandName(first);
  return screenText(
    wrap(dangerVerdict(snapshot, dangers), layout).map(layout.colors.bold),
    dangerLines(shown, snapshot, layout, explained),
    [
      ...(footer === '' ? [] : foldedLines(footer, layout)),
      ...(name === undefined
        ? []
        : [
            `To see what to do, add a name: ${layout.colors.cyan(kubectl(['evictrank', nameInTarget(name, first, snapshot)], snapshot))}`,
          ]),
      ...nextCommands(snapshot, layout).slice(0, 1),
    ],
    ...details(all.slice(explained)),
  );
}

function overRequestLines({ nodes, isPast }: Snapshot, layout: Layout): Block {
  const groups = nodes.flatMap(({ pods }) => pods.flatMap(({ now }) => now.group ?? []));
  if (isPast || groups.length === 0) return [];
  const { length } = groups.filter((group) => group === 'exceeds_request');
  return wrap(overRequestSentence(length, nodes.map(memoryExceptionOf)), layout);
}

function nextCommands(snapshot: Snapshot, { colors }: Layout): Block {
  if (snapshot.isPast || snapshot.nodes.length === 0) return [];
  const pods = `Ratio, group and rank: ${colors.cyan(kubectl(['evictrank', 'pods'], snapshot))}`;
  if (!canReview(snapshot)) return [pods];
  return [pods, `Requests to change:    ${colors.cyan(kubectl(['evictrank', 'review'], snapshot))}`];
}

/** ` at 2026-12-17 03:10 UTC`, to end a verdict about the past. Empty for the present. */
export function pastMoment({ isPast, evaluatedAtMs }: Snapshot): string {
  return isPast ? ` at ${formatMoment(evaluatedAtMs)}` : '';
}

function dangerVerdict(snapshot: Snapshot, dangers: readonly Danger[]): string {
  const { nodes, isPast } = snapshot;
  const { length } = nodes.filter((node) => worstSignal(node).state === 'evicting');
  const [head, at] = [count(dangers.length, 'danger'), pastMoment(snapshot)];
  if (length === 0) return `${head} on ${count(nodes.length, 'node')}${at}.`;
  const verb = verbsFor(isPast)[length === 1 ? 'is' : 'are'];
  return `${head}${at}. ${length} of ${count(nodes.length, 'node')} ${verb} evicting pods.`;
}

function calmVerdict(snapshot: Snapshot, steady: readonly Danger[]): string {
  const { nodes } = snapshot;
  const unknown = new Set(unknownNodes(snapshot));
  const known = nodes.filter((node) => !unknown.has(node));
  const [closest] = sortBy(known, memoryLeft);
  if (closest === undefined) return nodes.length === 0 ? 'There are no nodes.' : 'No node can be judged.';
  const [{ is, are }, at] = [verbsFor(snapshot.isPast), pastMoment(snapshot)];
  if (steady.length > 0) return `Nothing to do on ${count(known.length, 'node')}${at}.`;
  if (unknown.size === 0 && !snapshot.isPast) return 'Nothing is in danger now.';
  const left = `${readableBytes(memoryLeft(closest) ?? 0)} left`;
  if (known.length === 1) return `${fullName(closest.node)} ${is} fine${at}, with ${left}.`;
  const all = unknown.size === 0 ? 'All ' : '';
  return `${all}${known.length} nodes ${are} fine${at}. Closest: ${fullName(closest.node)}, with ${left}.`;
}

/** Says what the list may be missing. */
export function describeUnknown(snapshot: WatchedSnapshot): readonly string[] {
  const unknown = unknownNodes(snapshot).flatMap(({ node }) => (node.notReady ? [] : fullName(node)));
  const notReady = snapshot.nodes.flatMap(({ node }) =>
    node.notReady && !node.lastShortage ? `${fullName(node)} (Ready=${node.notReady})` : [],
  );
  // Evicted pods stay in the cluster until they are deleted.
  const earlier = (snapshot.recentEnds ?? []).filter(
    (end) => isEviction(end) && end.report && !isRecent(end, snapshot.evaluatedAtMs),
  );
  return sentences(
    unknown.length > 0 && `Too little data: ${enumerate(unknown, 2)}.`,
    notReady.length > 0 && `Not ready: ${enumerate(notReady, 2)}.`,
    earlier.length > 0 &&
      `Evicted earlier: ${enumerate(
        earlier.map((end) => `${end.namespace}/${end.name}`),
        2,
      )}.`,
  );
}

/** Names the nodes on which pods were evicted or killed in the last hour, because a node's state only describes the present. */
export function describeRecentEnds(snapshot: WatchedSnapshot): string | undefined {
  const past = [...dangersByNode(snapshot).values()].flat();
  const ofNodes = past.filter(({ when, workload }) => when === 'past' && workload === undefined);
  const clauses = ofNodes.map((danger) => `${subjectName(danger)} ${danger.predicate}`);
  return clauses.length === 0 ? undefined : `In the last hour, ${enumerate(clauses, 3)}.`;
}

/** Says what "fine" doesn't cover. No setting makes Prometheus measure process IDs, so only --verbose names them. */
export function describeUnmeasured(
  { nodes }: Pick<Snapshot, 'nodes' | 'sourceKind'>,
  layout: Layout,
): string | undefined {
  const fine = nodes.filter((node) => worstSignal(node).state === 'fine');
  const gap = (signal: RowSignal, name: string): string | undefined => {
    const { length } = fine.filter((node) => rowOf(node, signal).state === 'unknown');
    if (length === 0) return undefined;
    return length === fine.length ? name : `${name} (${length} of ${nodes.length} nodes)`;
  };
  const isGrowthUnknown = fine.some(({ signals }) => lacksGrowth(signals['memory.available']));
  const gaps = sentences(
    gap('nodefs.available', 'disk space'),
    gap('nodefs.inodesFree', 'inodes'),
    layout.isVerbose === true && gap('pid.available', 'process IDs'),
    isGrowthUnknown && 'memory growth',
  );
  return gaps.length === 0 ? undefined : `Not measured: ${enumerate(gaps)}.`;
}

/**
 * Returns two lines for each danger. The first has its time, place and problem, and the second its cause and the affected pods.
 * @param explained how many dangers get the second line.
 */
export function dangerLines(
  dangers: readonly Danger[],
  snapshot: Snapshot,
  layout: Layout,
  explained = dangers.length,
): string[] {
  const when = (danger: Danger): string =>
    snapshot.isPast && danger.when === 'now' ? 'then' : whenText(danger, snapshot.evaluatedAtMs);
  const columns: readonly Column<Danger>[] = [
    { title: 'WHEN', text: when, color: (danger) => timeColors[danger.when] },
    { title: 'WHERE', isName: true, text: subjectName, color: () => 'bold' },
    { title: 'PROBLEM', text: ({ problem }) => problem },
  ];
  const { rowLines } = tableParts(columns, dangers, { ...layout, isBare: true });
  const indent = 2 + Math.max(0, ...dangers.map((danger) => when(danger).length));
  return dangers.flatMap((danger, i) => [
    ...(rowLines[i] ?? []),
    ...(i < explained
      ? wrap(
          sentences(
            `${isCauseBrief(danger, snapshot) ? 'Cause: ' : ''}${causeText(danger, snapshot)}`,
            describeHit(danger),
          ).join(' '),
          layout,
          { indent },
        )
      : []),
  ]);
}

/**
 * The sentence of a cause is in the present tense unless pods have already ended. With `--at`, the cause is therefore shown only
 * by its name and amount.
 */
const isCauseBrief = ({ when }: Danger, { isPast }: Snapshot): boolean => isPast === true && when !== 'past';

export function causeText(danger: Danger, snapshot: Snapshot): string {
  const { cause } = danger;
  if (!isCauseBrief(danger, snapshot)) return cause.sentence;
  const signal = signalOf(danger) ?? 'memory.available';
  const amount = cause.amount === undefined ? '' : ` (${amountText(cause.amount, signal)})`;
  return `${cause.name}${amount}.`;
}

/** Names the affected pods. Returns undefined if the danger's subject already names them. */
function describeHit(danger: Danger): string | undefined {
  const hit = hitText(danger);
  if (hit === undefined) return undefined;
  if (danger.workload !== undefined)
    return danger.when !== 'past' && danger.hit.length > 1
      ? `${danger.hit.length} pods are that close.`
      : undefined;
  if (danger.when !== 'past') return `Next to go: ${hit}.`;
  return `${danger.kind === 'oom_killed' ? 'Killed' : 'Evicted'}: ${hit}.`;
}

/** `2 pods in the last hour, the last one 5 min ago`. Undefined if none is known. */
export function describeEnds(danger: Danger, nowMs: number): string | undefined {
  const lastMs = lastEndMs(danger);
  if (lastMs === undefined) return undefined;
  const length = countEnds(danger.ends);
  const ago = `${spanText(nowMs - lastMs)} ago`;
  // A command finds the cause of only the last kills, so it can't count those that a node caused.
  if (danger.kind === 'oom_killed') return ago;
  return length === 1 ? `1 pod, ${ago}` : `${length} pods in the last hour, the last one ${ago}`;
}
