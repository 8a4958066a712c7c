/** The list of dangers, as `evictrank` shows it. */
import { kubectl } from '../../advice/commands.ts';
import { count, enumerate, sentences } from '../../advice/wording.ts';
import { fullName } from '../../cluster/names.ts';
import type { Danger, DangerTime, WatchedSnapshot } from '../../dangers/danger.ts';
import { isRecent, lastEndMs } from '../../dangers/end-dangers.ts';
import { findDangers, memoryLeft, unknownNodes } from '../../dangers/list.ts';
import { commandName, hitText, spanText, subjectName, whenText } from '../../dangers/wording.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { sortBy } from '../../foundation/sort.ts';
import { isEviction } from '../../history/pod-end.ts';
import { lacksGrowth } from '../../ranking/near-eviction.ts';
import { type RowSignal, rowOf } from '../../ranking/signal-row.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { worstSignal } from '../../ranking/worst-signal.ts';
import { screenText } from '../terminal/screen.ts';
import { type Column, foldedLines, table, wrap } from '../terminal/table.ts';
import type { Color, Layout } from '../terminal/terminal.ts';

/** More would not leave the verdict on the screen of a small terminal. */
const mostShown = 5;
const mostLines = 11;

export const timeColors: Readonly<Record<DangerTime, Color>> = {
  now: 'red',
  soon: 'yellow',
  any_time: 'yellow',
  past: 'yellow',
  steady: 'green',
};

/** A healthy cluster is one line. */
export function overviewText(snapshot: WatchedSnapshot, layout: Layout): string {
  const all = findDangers(snapshot);
  const dangers = all.filter(({ when }) => when !== 'steady');
  const steady = all.filter(({ when }) => when === 'steady').map(subjectName);
  const remarks = sentences(
    steady.length > 0 && `Little left, but steady: ${enumerate(steady, 2)}.`,
    ...describeUnknown(snapshot),
  );
  const [first] = dangers;
  if (first === undefined) {
    const line = sentences(calmVerdict(snapshot, all), ...remarks, describeUnmeasured(snapshot)).join(' ');
    return screenText(wrap(line, layout).map(layout.colors[remarks.length === 0 ? 'green' : 'bold']));
  }
  let shown = dangers.slice(0, mostShown);
  while (shown.length > 1 && dangerLines(shown, snapshot, layout).length > mostLines)
    shown = shown.slice(0, -1);
  const hidden = dangers.length - shown.length;
  const footer = sentences(hidden > 0 && `${hidden} more: add --verbose.`, ...remarks).join(' ');
  const name = commandName(first);
  return screenText(
    [layout.colors.bold(dangerVerdict(snapshot, dangers))],
    dangerLines(shown, snapshot, layout),
    [
      ...(footer === '' ? [] : foldedLines(footer, layout)),
      ...(name === undefined
        ? []
        : [`To see what to do, add a name: ${layout.colors.cyan(kubectl(['evictrank', name], snapshot))}`]),
    ],
  );
}

function dangerVerdict({ nodes }: Snapshot, dangers: readonly Danger[]): string {
  const { length } = nodes.filter((node) => worstSignal(node).state === 'evicting');
  const head = count(dangers.length, 'danger');
  if (length === 0) return `${head} on ${count(nodes.length, 'node')}.`;
  return `${head}. ${length} of ${count(nodes.length, 'node')} ${length === 1 ? 'is' : 'are'} evicting pods.`;
}

function calmVerdict(snapshot: Snapshot, steady: readonly Danger[]): string {
  const { nodes } = snapshot;
  const unknown = new Set(unknownNodes(snapshot));
  const known = nodes.filter((node) => !unknown.has(node));
  const [closest] = sortBy(known, memoryLeft);
  if (closest === undefined) return nodes.length === 0 ? 'There are no nodes.' : 'No node can be judged.';
  if (steady.length > 0) return `Nothing to do on ${count(known.length, 'node')}.`;
  const left = `${readableBytes(memoryLeft(closest) ?? 0)} left`;
  if (known.length === 1) return `${fullName(closest.node)} is fine, with ${left}.`;
  const all = unknown.size === 0 ? 'All ' : '';
  return `${all}${known.length} nodes are fine. Closest: ${fullName(closest.node)}, with ${left}.`;
}

/** What the list may be missing. */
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

/** Says what "fine" doesn't cover. */
export function describeUnmeasured({ nodes }: Pick<Snapshot, 'nodes'>): string | undefined {
  const fine = nodes.filter((node) => worstSignal(node).state === 'fine');
  const gap = (signal: RowSignal, name: string): string | undefined => {
    const { length } = fine.filter((node) => rowOf(node, signal).state === 'unknown');
    if (length === 0) return undefined;
    return length === fine.length ? name : `${name} (${length} of ${nodes.length} nodes)`;
  };
  const gaps = sentences(
    gap('nodefs.available', 'disk space'),
    gap('nodefs.inodesFree', 'inodes'),
    gap('pid.available', 'process IDs'),
    fine.some(({ signals }) => lacksGrowth(signals['memory.available'])) && 'memory growth',
  );
  return gaps.length === 0 ? undefined : `Not measured: ${enumerate(gaps)}.`;
}

/** Two lines each: when, where and what, and below that the cause and who is hit. */
export function dangerLines(dangers: readonly Danger[], snapshot: Snapshot, layout: Layout): string[] {
  const when = (danger: Danger): string => whenText(danger, snapshot.evaluatedAtMs);
  const columns: readonly Column<Danger>[] = [
    { title: 'WHEN', text: when, color: (danger) => timeColors[danger.when] },
    { title: 'WHERE', text: subjectName, color: () => 'bold' },
    { title: 'PROBLEM', text: ({ problem }) => problem },
  ];
  const heads = table(columns, dangers, { ...layout, isBare: true });
  const indent = 2 + Math.max(0, ...dangers.map((one) => when(one).length));
  return dangers.flatMap((danger, i) => [
    heads[i] ?? '',
    ...wrap(sentences(danger.cause.sentence, describeHit(danger)).join(' '), layout, { indent }),
  ]);
}

/** Undefined if the subject already says it. */
function describeHit(danger: Danger): string | undefined {
  const hit = hitText(danger);
  if (hit === undefined) return undefined;
  if (danger.workload !== undefined)
    return danger.when !== 'past' && danger.hit.length > 1
      ? `${danger.hit.length} pods are that close.`
      : undefined;
  return `${danger.when === 'past' ? 'Evicted' : 'Next to go'}: ${hit}.`;
}

/** `2 pods in the last hour, the last one 5 min ago`. Undefined if none is known. */
export function describeEnds(danger: Danger, nowMs: number): string | undefined {
  const lastMs = lastEndMs(danger);
  if (lastMs === undefined) return undefined;
  const { length } = danger.ends;
  const ago = `${spanText(nowMs - lastMs)} ago`;
  return length === 1 ? `1 pod, ${ago}` : `${length} pods in the last hour, the last one ${ago}`;
}
