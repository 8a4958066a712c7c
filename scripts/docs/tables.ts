import { inputCatalogue } from '../../src/rank/inputs/catalogue/catalogue.ts';
import type { InputSpec } from '../../src/rank/inputs/queries/source.ts';
import { type Collector, collectors } from '../../src/show/check/collectors.ts';
import { commands } from '../../src/show/cli/program.ts';
import { operations } from '../../src/show/service/operations.ts';
import { allExtras } from '../../src/sources/refresher/extra-list.ts';
import { unpublishedNote } from './address.ts';
import { readChartValues } from './chart-values.ts';
import { metricGroups } from './metric-groups.ts';
import { optionRows } from './option-rows.ts';
import { reviewInputRows } from './review-input-rows.ts';
import { scheduleRows } from './schedule-rows.ts';

/** Markdown tables made from the tables in the code, by the name they have in the docs. */
export const docTables: Readonly<Record<string, () => string>> = {
  unpublished: unpublishedNote,
  commands: () =>
    markdownTable(
      ['Command', 'Purpose'],
      Object.entries(commands).map(([name, [summary]]) => [`\`${name}\``, summary]),
    ),
  metrics: () =>
    metricGroups()
      .map(({ title, intro, rows }) =>
        [`## ${title}`, intro, markdownTable(['Metric and further labels', 'Meaning'], rows)].join('\n\n'),
      )
      .join('\n\n'),
  options: () => markdownTable(['Option', 'Default', 'Meaning'], optionRows()),
  inputs: () =>
    markdownTable(
      ['Input', 'Sources (the first with data is used)', 'Without it'],
      Object.entries<InputSpec>(inputCatalogue).map(([id, { sources, cost }]) => [
        `\`${id}\``,
        sources.map(({ metric }) => `\`${metric}\``).join(', '),
        cost,
      ]),
    ),
  collectors: () =>
    Object.values<Collector>(collectors)
      // The page links to its values file instead.
      .filter((collector) => collector !== collectors.kubePrometheusStack)
      .map(({ name, place, settings }) => `### ${name}\n\n${place}:\n\n\`\`\`\n${settings()}\`\`\``)
      .join('\n\n'),
  schedule: () => markdownTable(['What', 'At most this old', 'Earlier if'], scheduleRows()),
  extras: () =>
    markdownTable(
      ['Extra', 'What it reads or computes', 'Minutes kept', 'Without it'],
      allExtras.map(({ name, what, keptMinutes, cost }) => [`\`${name}\``, what, String(keptMinutes), cost]),
    ),
  review_inputs: () => markdownTable(['Input', 'Series', 'Without it'], reviewInputRows()),
  values: () =>
    markdownTable(
      ['Value', 'Default', 'Meaning'],
      readChartValues().map((row) => [`\`${row.path}\``, `\`${row.default}\``, row.description]),
    ),
  operations: () =>
    markdownTable(
      ['Route', 'Answer', 'Parameters'],
      operations.map(({ method, path, summary, query }) => [
        `\`${method.toUpperCase()} ${path}\``,
        summary,
        Object.keys(query.shape)
          .map((name) => `\`${name}\``)
          .join(', '),
      ]),
    ),
};

function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(header), line(header.map(() => '---')), ...rows.map(line)].join('\n');
}

const marked = /(<!-- table: (\w+) -->\n)[\s\S]*?\n?(<!-- end -->)/g;

/**
 * Writes the tables between their marks `<!-- table: NAME -->` and `<!-- end -->`; the rest stays as it is.
 * @throws Error for a mark that names no table.
 */
export function fillTables(text: string): string {
  return text.replaceAll(marked, (_all, start: string, name: string, end: string) => {
    const table = docTables[name];
    if (table === undefined)
      throw new Error(`unknown table "${name}"; known tables: ${Object.keys(docTables).join(', ')}`);
    return `${start}${table()}\n${end}`;
  });
}
