import { describeWithoutCause } from '../../advice/node-memory.ts';
import { amountText } from '../../advice/signal-wording.ts';
import { periodText, sentences } from '../../advice/wording.ts';
import type { EvictionRow, PastEviction } from '../../answers/past.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { noRemedyText, otherCauseText, signalText } from '../../history/history-wording.ts';
import { sparkline } from '../terminal/charts.ts';
import { type Answer, findingFormats, joinFindings } from '../terminal/output.ts';
import { field, screenText, verdictLines } from '../terminal/screen.ts';
import { type Column, foldedLines, mebibytes } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { nodeColumn } from './nodes.ts';
import { podColumns } from './pods.ts';

export const csvColumns = [
  'after',
  'before',
  'namespace',
  'pod',
  'node',
  'signal',
  'replacement',
  'cluster',
  'evidence',
];
export const evictionColumns: readonly Column<EvictionRow>[] = [
  { title: 'WHEN (UTC)', text: periodText },
  { title: 'POD', text: ({ namespace, pod }) => `${namespace}/${pod}` },
  nodeColumn,
  {
    title: 'SIGNAL',
    text: (row) => signalText(row) ?? '?',
    // An inference stays marked if EVIDENCE is omitted.
    shortText: (row) => {
      const text = signalText(row) ?? '?';
      return row.evidence === 'probable' ? `${text.replaceAll('.available', '')} (probable)` : text;
    },
  },
  { title: 'EVIDENCE', dropOrder: 2, text: ({ evidence }) => evidence },
  { title: 'REPLACED BY', dropOrder: 1, text: ({ replacement }) => replacement ?? '-' },
];

const orderColumns: readonly Column<PastEviction['order'][number]>[] = [
  { title: '#', align: 'right', text: ({ rank }) => String(rank ?? '-') },
  ...[podColumns.name, podColumns.priority, podColumns.used, podColumns.request],
];
const memoryColumns: readonly Column<PastEviction['memory']['points'][number]>[] = [
  { title: 'TIME (UTC)', text: ({ at }) => at.slice(11, 16) },
  { title: 'NODE', align: 'right', text: ({ nodeBytes }) => mebibytes(nodeBytes) },
  { title: 'PODS', align: 'right', text: ({ podsBytes }) => mebibytes(podsBytes) },
  { title: 'OUTSIDE PODS', align: 'right', text: ({ outsideBytes }) => mebibytes(outsideBytes) },
];

/** Rows shown of the eviction order, and minutes between rows of the memory table. */
const shownPods = 6;
const minutesApart = 10;

/** The limit of the signal, or both if it is unknown. */
function limitText({ signal, memory }: PastEviction): string {
  return sentences(
    signal !== 'allocatableMemory.available' && `above ${mebibytes(memory.nodeLimitBytes)}`,
    signal !== 'memory.available' && `when pods use more than ${mebibytes(memory.podsLimitBytes)}`,
  ).join(', or ');
}

/** One screen on a terminal, and otherwise all that a post-mortem needs. */
export function evictionFormats(eviction: PastEviction): Answer {
  const whole = postMortem(eviction);
  return {
    ...whole,
    table: (layout) => (layout.isFolded ? evictionScreen(eviction, layout) : (whole.table?.(layout) ?? '')),
  };
}

function evictionScreen(eviction: PastEviction, layout: Layout): string {
  const { namespace, pod, node, evidence, why, memory, pressure, remedies, repeats } = eviction;
  const otherCause = otherCauseText(eviction);
  const cause =
    otherCause === undefined
      ? (memory.cause ?? describeWithoutCause(memory.points))
      : sentences(otherCause, pressure?.cause).join(' ');
  const word = evidence === 'probable' ? 'PROBABLY EVICTED' : 'EVICTED';
  const used = memory.points.map(({ nodeBytes }) => nodeBytes ?? Number.NaN);
  const known = used.filter(Number.isFinite);
  const [first, last] = [known[0], known.at(-1)].map((bytes) => readableBytes(bytes ?? 0));
  const hour = `${sparkline(used, { bottom: Math.min(...known) })}  the node's memory went from ${first} to ${last}`;
  return screenText(
    [
      ...verdictLines(
        word,
        `: ${namespace}/${pod}, from ${node}, at ${periodText(eviction)} UTC.`,
        'red',
        layout,
      ),
      ...field('cause', cause, layout),
      ...field('why it', otherCause === undefined ? (why ?? undefined) : pressure?.why, layout),
      ...field('1 hour', otherCause === undefined && known.length > 1 && hour, layout),
      ...field('before', repeats ?? undefined, layout),
    ],
    field('prevent', remedies[0] ?? (otherCause === undefined && noRemedyText), layout),
    foldedLines('Add --verbose for the order of the pods, and how the remedy was tested.', layout),
  );
}

function postMortem(eviction: PastEviction): Answer {
  const { namespace, pod, node, evidence, replacement, why, order, memory, remedies, replay } = eviction;
  const facts = sentences(
    `${periodText(eviction)} UTC`,
    signalText(eviction) ?? false,
    replacement !== null && `replaced by ${replacement}`,
  );
  const head = `${namespace}/${pod} was ${evidence === 'probable' ? 'probably ' : ''}evicted from ${node}`;
  const repeats = eviction.repeats ?? false;
  const prevention = findingFormats({
    head: 'What would have prevented it',
    notes: remedies.length > 0 ? remedies : [noRemedyText],
    isList: remedies.length > 0,
  });
  const otherCause = otherCauseText(eviction);
  if (otherCause !== undefined) {
    const { pressure } = eviction;
    return joinFindings([
      findingFormats({
        head,
        notes: sentences(`${facts.join(', ')}. ${otherCause}`, pressure?.cause, repeats),
      }),
      ...(pressure ? shortageFindings(pressure) : []),
      ...(remedies.length > 0 ? [prevention] : []),
    ]);
  }
  const cause = memory.cause ?? describeWithoutCause(memory.points);
  return joinFindings([
    findingFormats({
      head,
      notes: sentences(`${facts.join(', ')}. ${cause}`, repeats),
    }),
    findingFormats({
      head: 'Why this pod',
      notes: [why ?? 'Unknown: its data is missing, or it was not evicted for lack of memory.'],
      columns: orderColumns,
      rows: order.slice(0, shownPods),
    }),
    findingFormats({
      head: `Memory in the hour before (the kubelet evicts ${limitText(eviction)})`,
      columns: memoryColumns,
      rows: memory.points.filter((_point, i) => i % minutesApart === 0),
    }),
    prevention,
    ...(replay.length === 0
      ? []
      : [findingFormats({ head: 'How this was tested', notes: [replay.join(' ')] })]),
  ]);
}

function shortageFindings({ signal, why, order, points }: NonNullable<PastEviction['pressure']>): Answer[] {
  const ofPod = findingFormats({
    head: 'Why this pod',
    notes: [why],
    rows: order.slice(0, shownPods),
    columns: [
      { title: '#', align: 'right', text: ({ rank }) => String(rank ?? '-') },
      { title: 'POD', text: ({ namespace, pod }) => `${namespace}/${pod}` },
      { title: 'PRIORITY', align: 'right', text: ({ priority }) => String(priority) },
      { title: 'DISK USED', align: 'right', text: ({ usage }) => mebibytes(usage) },
      { title: 'REQUEST', align: 'right', text: ({ request }) => mebibytes(request) },
    ],
  });
  const ofHour = findingFormats({
    head: `${signal} in the hour before`,
    rows: points,
    columns: [
      { title: 'TIME (UTC)', text: ({ at }) => at.slice(11, 16) },
      { title: 'AVAILABLE', align: 'right', text: ({ available }) => amountText(available, signal) },
    ],
  });
  return points.length === 0 ? [ofPod] : [ofPod, ofHour];
}
