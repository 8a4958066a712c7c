import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { periodText, sentences } from '../../../base/foundation/words.ts';
import { describeWithoutCause } from '../../../explain/advice/causes/node-memory.ts';
import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import { noRemedyText, otherCauseText, signalText } from '../../../explain/incidents/history-wording.ts';
import type { EvictionRow, PastEviction } from '../../answers/incidents/past.ts';
import { sparkline } from '../terminal/charts.ts';
import { type Answer, findingFormats, joinFindings } from '../terminal/output.ts';
import { field, verdictLines, withDetails } from '../terminal/screen.ts';
import { type Column, mebibytes } from '../terminal/table.ts';
import { nodeColumn } from './nodes.ts';
import { podColumns, rankCell } from './pods.ts';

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
  // The short text omits the year, and shows a period as its start with a "~" before it.
  {
    title: 'WHEN (UTC)',
    text: periodText,
    shortText: (row) =>
      periodText(row)
        .slice(5)
        .replace(/ (.*)–.*/, ' ~$1'),
  },
  { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { ...nodeColumn, dropOrder: 3 },
  {
    title: 'SIGNAL',
    text: (row) => signalText(row) ?? '?',
    // A probable eviction gets a "*", because a narrow terminal may omit the EVIDENCE column.
    shortText: (row) => {
      const text = (signalText(row) ?? '?').replaceAll('.available', '');
      return row.evidence === 'probable' ? `${text}*` : text;
    },
  },
  { title: 'EVIDENCE', dropOrder: 2, text: ({ evidence }) => evidence },
  { title: 'REPLACED BY', dropOrder: 1, text: ({ replacement }) => replacement ?? '-' },
];

const orderColumns: readonly Column<PastEviction['order'][number]>[] = [
  { title: '#', align: 'right', text: rankCell },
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

/** Describes the usage at which the kubelet evicts for this signal, or for both memory signals if the signal is unknown. */
function limitText({ signal, memory }: PastEviction): string {
  return sentences(
    signal !== 'allocatableMemory.available' && `above ${mebibytes(memory.nodeLimitBytes)}`,
    signal !== 'memory.available' && `when pods use more than ${mebibytes(memory.podsLimitBytes)}`,
  ).join(', or ');
}

/** The screen with its details. Markdown has all of that, for a post-mortem. */
export function evictionFormats(eviction: PastEviction): Answer {
  const { namespace, pod, node, evidence, why, memory, pressure, remedies, repeats } = eviction;
  const otherCause = otherCauseText(eviction);
  const isOfMemory = otherCause === undefined;
  const word = evidence === 'probable' ? 'PROBABLY EVICTED' : 'EVICTED';
  const subject = `: ${namespace}/${pod}, from ${node}, at ${periodText(eviction)} UTC.`;
  const cause = isOfMemory
    ? (memory.cause ?? describeWithoutCause(memory.points))
    : sentences(otherCause, pressure?.cause).join(' ');
  const whyIt = isOfMemory ? (why ?? unknownPlace) : pressure?.why;
  const prevention = remedies[0] ?? (isOfMemory && noRemedyText);
  const details = detailsOf(eviction);
  const lead = findingFormats({
    head: word + subject,
    notes: sentences(
      `Cause: ${cause}`,
      whyIt && `Why it: ${whyIt}`,
      repeats !== null && `Before: ${repeats}`,
      prevention && `Prevent: ${prevention}`,
    ),
  });
  return {
    ...joinFindings([lead, ...details]),
    table: (layout) =>
      withDetails(
        [
          [
            ...verdictLines(word, subject, 'red', layout),
            ...field('cause', cause, layout),
            ...field('why it', whyIt, layout),
            ...field('1 hour', isOfMemory && hourText(eviction), layout),
            ...field('before', repeats ?? undefined, layout),
          ],
          field('prevent', prevention, layout),
        ],
        {
          about: 'the order of the pods, and the hour before',
          blocks: () => details.map((one) => [one.table?.(layout).trimEnd() ?? '']),
        },
        layout,
      ),
  };
}

const unknownPlace = 'Unknown: its data is missing, or it was not evicted for lack of memory.';

/** The line spans at least this share of the node's usage, so that noise looks flat. */
const minSpanRatio = 0.1;

function hourText({ memory }: PastEviction): string | undefined {
  const used = memory.points.map(({ nodeBytes }) => nodeBytes ?? Number.NaN);
  const known = used.filter(Number.isFinite);
  if (known.length < 2) return undefined;
  const [least, most] = [Math.min(...known), Math.max(...known)];
  const [first, last, low, high] = [known[0], known.at(-1), least, most].map((bytes) =>
    readableBytes(bytes ?? 0),
  );
  const course =
    first !== last
      ? `went from ${first} to ${last}`
      : low === high
        ? `stayed at ${low}`
        : `was between ${low} and ${high}`;
  return `${sparkline(used, { bottom: Math.min(least, most * (1 - minSpanRatio)) })}  the node's memory ${course}`;
}

/** What the screen leaves out. */
function detailsOf(eviction: PastEviction): readonly Answer[] {
  const { replacement, order, memory, pressure, remedies, replay } = eviction;
  const ofMemory = (): Answer[] => [
    ...(order.length === 0
      ? []
      : [findingFormats({ head: orderTitle, columns: orderColumns, rows: order.slice(0, shownPods) })]),
    findingFormats({
      head: `Memory in the hour before (the kubelet evicts ${limitText(eviction)})`,
      columns: memoryColumns,
      rows: memory.points.filter((_point, i) => i % minutesApart === 0),
    }),
  ];
  const signal = signalText(eviction);
  const texts = [
    { head: 'What else would have prevented it', notes: remedies.slice(1), isList: true },
    { head: 'How this was tested', notes: sentences(replay.join(' ') || false) },
    {
      head: 'The eviction',
      notes: sentences(
        signal !== null && `Signal: ${signal}.`,
        replacement !== null && `The pod was replaced by ${replacement}.`,
      ),
    },
  ];
  return [
    ...(otherCauseText(eviction) === undefined ? ofMemory() : pressure ? shortageFindings(pressure) : []),
    ...texts.filter(({ notes }) => notes.length > 0).map((one) => findingFormats(one)),
  ];
}

const orderTitle = 'The order just before';

function shortageFindings({ signal, order, points }: NonNullable<PastEviction['pressure']>): Answer[] {
  const ofPod = findingFormats({
    head: orderTitle,
    rows: order.slice(0, shownPods),
    columns: [
      { title: '#', align: 'right', text: rankCell },
      { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
      { title: 'PRIORITY', align: 'right', text: ({ priority }) => String(priority ?? '?') },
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
