import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { count, enumerate } from '../../../base/foundation/words.ts';
import { killCauseNames } from '../../../explain/advice/words/kill-wording.ts';
import { explainEnding } from '../../../explain/incidents/ending-wording.ts';
import type { Kill } from '../../../explain/incidents/kills.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import { familyNameOf } from '../../../rank/cluster/names/generated-name.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { WorkloadRef } from '../../../rank/cluster/pods/pod.ts';
import type { FoundKills } from '../../../sources/incidents/kill-list.ts';
import { endingRow } from '../../answers/incidents/endings.ts';
import { type KillList, type KillRow, killRowOf } from '../../answers/incidents/kills.ts';
import { type Answer, csvText, dataFormats } from '../terminal/output.ts';
import { withDetails } from '../terminal/screen.ts';
import { type Column, foldedLines, markdownTable, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { endingFormats } from './endings.ts';
import type { KillFacts } from './kill-screen.ts';
import { nodeColumn } from './nodes.ts';

const amount = (bytes: number | null): string => (bytes === null ? '-' : readableBytes(bytes));

const columns: readonly Column<KillRow>[] = [
  {
    title: 'WHEN (UTC)',
    shortText: ({ time }) => time?.slice(5, 16).replace('T', ' ') ?? '?',
    text: ({ time }) => time?.slice(0, 19).replace('T', ' ') ?? '?',
  },
  { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { title: 'CONTAINER', isName: true, text: ({ container }) => container },
  {
    title: 'NODE',
    isName: true,
    dropOrder: 3,
    text: (row) => nodeColumn.text({ ...row, node: row.node ?? '?' }),
  },
  { title: 'CAUSE', text: ({ cause }) => killCauseNames[cause] },
  { title: 'USED', align: 'right', dropOrder: 1, text: ({ usedBytes }) => amount(usedBytes) },
  { title: 'LIMIT', align: 'right', dropOrder: 2, text: ({ limitBytes }) => amount(limitBytes) },
];

const csvColumns = ['time', 'namespace', 'pod', 'container', 'node', 'cause', 'usedBytes', 'limitBytes'];

const maxListedRows = 15;

/** Names the workload of a kill. If several runs of a family were killed, they have its name. */
function workloadNamer(all: readonly WorkloadRef[]): (workload: WorkloadRef) => string {
  const runs = Map.groupBy(all, (workload) => familyNameOf(workload) ?? '');
  const shared = new Set(
    [...runs].flatMap(([name, same]) => (same.some((one) => one.name !== same[0]?.name) ? name : [])),
  );
  return (workload) => {
    const name = familyNameOf(workload);
    return name !== undefined && shared.has(name) ? name : workload.name;
  };
}

const workloadOf = ({ name, workload = { kind: 'Pod', name } }: PodEnd): WorkloadRef => workload;

/** A crash loop is one row. @param kills newest first. */
function foldedKills(kills: readonly KillRow[], layout: Layout): string {
  const ownerOf = ({ pod, workload }: KillRow): WorkloadRef => workload ?? { kind: 'Pod', name: pod };
  const workloadName = workloadNamer(kills.map(ownerOf));
  const nameOf = (row: KillRow): string => `${row.namespace}/${workloadName(ownerOf(row))}`;
  const groups = Map.groupBy(kills, (one) => joinKey(one.cluster, nameOf(one), one.container, one.cause));
  const lasts = [...groups.values()].map((same) => ({ ...(same[0] as KillRow), kills: same.length }));
  const folded: readonly Column<(typeof lasts)[number]>[] = [
    { title: 'WORKLOAD', isName: true, text: (row) => fullName({ cluster: row.cluster, name: nameOf(row) }) },
    { title: 'KILLS', align: 'right', text: (row) => String(row.kills) },
    { title: 'LAST (UTC)', text: ({ time }) => time?.slice(0, 16).replace('T', ' ') ?? '?' },
    ...columns.filter(({ title }) => ['CONTAINER', 'CAUSE', 'LIMIT'].includes(title)),
  ];
  const details = { about: 'each kill', blocks: () => [table(columns, kills, layout)] };
  const step = foldedLines('For the amount to set, run evictrank WORKLOAD.', layout);
  return withDetails([[...table(folded, lasts, layout), ...step]], details, layout);
}

export function killListFormats(list: KillList): Answer {
  const { kills, isCollected } = list;
  const none = isCollected
    ? 'No OOM kills found in this period.'
    : 'The OOM kills of this period are unknown.';
  const text = (lines: () => readonly string[]): string =>
    `${kills.length === 0 ? none : lines().join('\n')}\n`;
  return {
    table: (layout) =>
      kills.length > maxListedRows ? foldedKills(kills, layout) : text(() => table(columns, kills, layout)),
    markdown: () => text(() => markdownTable(columns, kills)),
    csv: () => csvText([...csvColumns, 'cluster'], kills),
    ...dataFormats(list),
  };
}

/** The last kill of a pod or workload that was not evicted, and how often it was killed. */
export function lastKillFormats(last: PodEnd, facts: KillFacts & Pick<FoundKills, 'kills'>): Answer {
  const name = workloadNamer(facts.kills.map(workloadOf))(workloadOf(last));
  const named = name === workloadOf(last).name ? last : { ...last, workload: { ...workloadOf(last), name } };
  const screen = endingFormats(named, facts).table;
  return {
    ...endingFormats(last, facts),
    ...(screen && { table: screen }),
    ...dataFormats({
      ...endingRow(last),
      ...explainEnding(last, facts.sizing),
      kills: facts.kills.map(killRowOf),
    }),
  };
}

/** Returns a note about OOM kills for the list of evictions, which doesn't include them. */
export function killsNote(kills: readonly Kill[]): string | undefined {
  if (kills.length === 0) return undefined;
  const workloadName = workloadNamer(kills.map(workloadOf));
  const names = new Set(kills.map((kill) => `${kill.namespace}/${workloadName(workloadOf(kill))}`));
  return `This period also has ${count(kills.length, 'OOM kill')}, of ${enumerate([...names], 3)}. To list them, add --kills.`;
}
