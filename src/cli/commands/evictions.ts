import type { Command } from 'commander';
import { noEvictions, periodText, sentences } from '../../advice/wording.ts';
import {
  type EvictionRow,
  evictionRow,
  findEviction,
  type PastEviction,
  pastEvictionOf,
  sinceOf,
} from '../../answers/past.ts';
import { written } from '../../answers/schema.ts';
import { UsageError } from '../../foundation/errors.ts';
import { explainPastEviction, findEvictions } from '../../sources/past.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { refreshParts, withBackend } from '../prometheus-source.ts';
import { addPrometheusOptions, prometheusSource, type SettingOptions } from '../source-options.ts';
import {
  type Answer,
  csvText,
  dataFormats,
  findingFormats,
  joinFindings,
  type OutputOptions,
  outputOption,
  print,
} from '../terminal/output.ts';
import { type Column, markdownTable, mebibytes, table } from '../terminal/table.ts';
import { nodeColumn } from './nodes.ts';
import { podColumns } from './pods.ts';

interface EvictionsOptions extends SettingOptions, OutputOptions {
  readonly namespace?: string;
  readonly since: string;
}

/** `evictrank evictions`: which pods were evicted, and why one of them was. */
export function define(command: Command, { terminal, clock, note }: CommandContext): void {
  command
    .argument('[NAMESPACE/NAME]', 'explain the eviction of this pod, or the last one of this workload')
    .option('-n, --namespace <NAME>', 'only pods in this namespace')
    .option('--since <DURATION>', 'how far back, at most 31d', '7d')
    .addOption(outputOption('csv', 'markdown'));
  addPrometheusOptions(command);
  addExamples(command, [
    'evictrank evictions --since 12h --prometheus.url=http://localhost:9090',
    'evictrank evictions shop/api-7d9f --output markdown --prometheus.url=http://localhost:9090 > postmortem.md',
  ]);
  command.action(async (wanted: string | undefined, given: EvictionsOptions) => {
    const source = prometheusSource(given, terminal.environment);
    const nowMs = clock();
    const sinceMs = sinceOf(given.since, nowMs);
    // Other commands print workloads as NAMESPACE/KIND/NAME.
    const [name, ...parents] = wanted?.split('/').reverse() ?? [];
    const namespace = parents.at(-1) ?? given.namespace;
    if (name && !namespace) throw new UsageError(`"${wanted}" must be written NAMESPACE/NAME`);
    const answer = await withBackend(source.config, terminal, async (backend): Promise<Answer> => {
      const evictions = await findEvictions(backend, { sinceMs, nowMs });
      if (name === undefined) {
        const rows = evictions
          .filter((one) => one.namespace === (namespace ?? one.namespace))
          .map((one) => written<EvictionRow>(evictionRow(one)));
        return {
          table: (layout) =>
            `${(rows.length === 0 ? [noEvictions] : table(evictionColumns, rows, layout)).join('\n')}\n`,
          ...dataFormats({ evictions: rows }),
          csv: () => csvText(csvColumns, rows),
          markdown: () => `${markdownTable(evictionColumns, rows).join('\n')}\n`,
        };
      }
      const eviction = findEviction(evictions, { namespace: String(namespace), name });
      const parts = await refreshParts(source, backend);
      const answer = written<PastEviction>(
        pastEvictionOf(await explainPastEviction(eviction, evictions, parts, nowMs)),
      );
      answer.caveats.forEach(note);
      return {
        ...explanation(answer),
        ...dataFormats(answer),
        csv: () =>
          csvText(['at', 'nodeBytes', 'podsBytes', 'outsideBytes', 'cacheBytes'], answer.memory.points),
      };
    });
    print(terminal, given.output, answer);
  });
}

const csvColumns = ['after', 'before', 'namespace', 'pod', 'node', 'signal', 'replacement', 'cluster'];
export const evictionColumns: readonly Column<EvictionRow>[] = [
  { title: 'WHEN (UTC)', text: periodText },
  { title: 'POD', text: ({ namespace, pod }) => `${namespace}/${pod}` },
  nodeColumn,
  { title: 'SIGNAL', dropOrder: 2, text: ({ signal }) => signal ?? '?' },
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

/** For a terminal, or for a post-mortem. */
function explanation(eviction: PastEviction): Answer {
  const { namespace, pod, node, signal, replacement, why, order, memory, remedies } = eviction;
  const facts = sentences(
    `${periodText(eviction)} UTC`,
    signal ?? false,
    replacement !== null && `replaced by ${replacement}`,
  );
  const cause = memory.cause ?? 'Nothing on the node grew by much in the hour before.';
  return joinFindings([
    findingFormats({
      head: `${namespace}/${pod} was evicted from ${node}`,
      notes: [`${facts.join(', ')}. ${cause}`],
    }),
    findingFormats({
      head: 'Why this pod',
      notes: [why ?? 'Unknown: its data is missing, or it was not evicted for lack of memory.'],
      columns: orderColumns,
      rows: order.slice(0, shownPods),
    }),
    findingFormats({
      head: `Memory in the hour before (the kubelet evicts above ${mebibytes(memory.nodeLimitBytes)})`,
      columns: memoryColumns,
      rows: memory.points.filter((_point, i) => i % minutesApart === 0),
    }),
    findingFormats({
      head: 'What would have prevented it',
      notes: remedies.length === 0 ? ['No single change to this pod or to the reserved memory.'] : remedies,
    }),
  ]);
}
