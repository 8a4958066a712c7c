import { formatMoment } from '../../../base/foundation/time.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { endingTitle, explainEnding } from '../../../explain/incidents/ending-wording.ts';
import { explainEvictedPod } from '../../../explain/incidents/evicted-pod.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import { momentOf } from '../../../explain/incidents/pod-end.ts';
import { type EndingRow, endingRow } from '../../answers/incidents/endings.ts';
import { killLeadOf } from '../../answers/incidents/kill-lead.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { type Answer, csvText, dataFormats, findingFormats, joinFindings } from '../terminal/output.ts';
import { type Column, markdownTable, table, wrap } from '../terminal/table.ts';
import { csvColumns } from './evictions.ts';
import { type KillFacts, killScreen } from './kill-screen.ts';
import { adviceSections, adviceText } from './message.ts';

const csvHeader = [...new Set([...csvColumns, 'evidence', 'cause', 'resource', 'message'])];

export const endingColumns: readonly Column<EndingRow>[] = [
  { title: 'WHEN (UTC)', text: ({ before }) => before?.slice(0, 19).replace('T', ' ') ?? '?' },
  { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { title: 'NODE', isName: true, text: ({ node }) => node ?? '?' },
  {
    title: 'RESOURCE',
    dropOrder: 2,
    text: ({ resource, isOwnLimit }) => (isOwnLimit ? 'own storage limit' : (resource ?? '?')),
  },
  { title: 'EVIDENCE', dropOrder: 1, text: ({ evidence }) => evidence },
];

/** Evictions that are known from pods and events. */
export function endingListFormats(evictions: readonly PodEnd[], caveats: readonly string[]): Answer {
  const rows = evictions.map(endingRow);
  return {
    table: (layout) =>
      rows.length === 0
        ? 'No evictions found in this period.\n'
        : `${table(endingColumns, rows, layout).join('\n')}\n`,
    markdown: () => `${markdownTable(endingColumns, rows).join('\n')}\n`,
    csv: () => csvText(csvHeader, rows),
    ...dataFormats({ evictions: rows, caveats }),
  };
}

/** How one pod ended. @param killed what else is known, if that was an OOM kill. */
export function endingFormats(
  ending: PodEnd,
  killed: KillFacts = { kills: [ending], isComplete: false, sizing: {} },
): Answer {
  const advice = explainEvictedPod(ending) ?? explainEnding(ending, killed.sizing);
  const [head, row] = [endingTitle(ending), endingRow(ending)];
  const atMs = momentOf(ending);
  const isKill = ending.cause === 'oom_killed';
  const notes = isKill
    ? [`OOM-killed: ${killLeadOf(ending, killed, killed.sizing).reason}`]
    : sentences(advice.summary, atMs !== undefined && `Time: ${formatMoment(atMs)}.`);
  return withClusterHead(ending.cluster, {
    ...joinFindings([{ head, notes }, ...adviceSections(advice)].map((one) => findingFormats(one))),
    table: (layout) =>
      isKill
        ? killScreen(ending, killed, layout)
        : [...wrap(head, layout).map(layout.colors.bold), adviceText(advice, layout, notes)].join('\n'),
    csv: () => csvText(csvHeader, [row]),
    ...dataFormats({ ...row, ...advice }),
  });
}
