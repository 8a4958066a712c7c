import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { apiHint, type FactRow, placeOf } from '../../../rank/inputs/facts/rows.ts';
import type { InputRow, SourceReport } from '../../check/cluster.ts';
import { type Finding, isProblem } from '../../check/findings.ts';
import { csvText } from '../terminal/output.ts';
import { type Column, foldedLines, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

const columns: readonly Column<InputRow>[] = [
  { title: 'INPUT', text: ({ id }) => id },
  { title: 'SOURCE', dropOrder: 2, text: ({ source }) => source ?? '-' },
  {
    title: 'FOUND',
    align: 'right',
    dropOrder: 1,
    text: ({ series }) => String(series ?? '?'),
  },
  {
    title: 'COVERAGE',
    align: 'right',
    // Rounded down, so that 100% means all.
    text: ({ coverage }) =>
      coverage === undefined
        ? ''
        : coverage.covered === undefined
          ? '?'
          : `${Math.floor((100 * coverage.covered) / coverage.total)}% of ${coverage.of}`,
  },
  { title: 'STATE', text: stateOf },
];

function stateOf({ outcome, coverage }: InputRow): string {
  const isIncomplete = coverage?.covered !== undefined && coverage.covered < coverage.total;
  return outcome === 'ok' && isIncomplete ? 'incomplete' : outcome;
}

function inputLines(inputs: readonly InputRow[], layout: Layout): string[] {
  // Not every cluster has series for every input.
  const rows = inputs.filter(({ outcome, isRequired }) => outcome !== 'empty' || isRequired);
  const shown = layout.cutsLists ? rows.filter((row) => stateOf(row) !== 'ok') : rows;
  const folded = `Complete: ${count(rows.length - shown.length, 'input')}. To list them, add -o csv.`;
  return [
    ...table(columns, shown, layout),
    ...(shown.length < rows.length ? foldedLines(folded, layout) : []),
  ];
}

export function reportCsv({ inputs }: SourceReport, clusters: readonly string[]): string {
  const place = clusters.length === 0 ? {} : { clusters: clusters.join(' ') };
  return csvText(
    [
      'input',
      'outcome',
      'source',
      'series',
      'coverageOf',
      'covered',
      'total',
      'cost',
      'remedy',
      ...Object.keys(place),
    ],
    inputs.map(({ id, coverage, ...row }) => ({
      ...row,
      ...coverage,
      ...place,
      input: id,
      coverageOf: coverage?.of,
    })),
  );
}

export function reportText(
  report: SourceReport & {
    readonly facts?: readonly FactRow[] | undefined;
    readonly blindSpot?: string | undefined;
    readonly labelAllowList?: string;
    readonly needsLabelAllowList?: boolean;
    readonly unmeasured?: string | undefined;
  },
  layout: Layout,
): string {
  const { inputs, findings, collector, settings } = report;
  const { bold, red, yellow, green } = layout.colors;
  const problems = findings.filter(isProblem);
  const notes = findings.filter((finding) => !isProblem(finding));
  const source = collector === undefined ? '' : `, collected by ${collector}`;
  const lines = [
    bold(`${sizeText(report)}${source}`),
    ...storeLines(report, layout),
    ...inputLines(inputs, layout),
    '',
    ...section(red('Problems: ranks are wrong or missing'), problems, layout),
    ...section(yellow('Notes'), notes, layout),
    ...factLines(report.facts ?? [], layout),
    ...(settings === undefined ? [] : [...wrap(`${settings.place}:`, layout), '', settings.text]),
    ...(report.blindSpot === undefined ? [] : [...wrap(report.blindSpot, layout), '']),
    ...(report.unmeasured === undefined ? [] : [...wrap(report.unmeasured, layout), '']),
    // The collector's settings include the list.
    ...(report.labelAllowList === undefined || !report.needsLabelAllowList || settings !== undefined
      ? []
      : [
          ...wrap(
            'For pools, teams and opt-outs, kube-state-metrics needs this allow list. It replaces your current list, so keep any entries for other resources:',
            layout,
          ),
          report.labelAllowList,
          '',
        ]),
    problems.length === 0
      ? green('All required inputs are available.')
      : red(`${count(problems.length, 'problem')} to fix.`),
  ];
  return `${lines.join('\n')}\n`;
}

/** Facts with the same step share a line. `-o json` has the cause and the effect of each. */
function factLines(facts: readonly FactRow[], layout: Layout): string[] {
  const namesOf = (rows: readonly FactRow[]): string =>
    enumerate(
      rows.map((row) => row.name + placeOf(row)),
      Infinity,
    );
  const read = facts.filter(({ state }) => state === 'read');
  const byStep = Map.groupBy(
    facts.filter(({ state }) => state === 'unchecked'),
    ({ step = '' }) => step,
  );
  const lines = [
    ...(read.length === 0 ? [] : wrap(`Read: ${namesOf(read)}.`, layout, { hang: 2 })),
    ...(byStep.size === 0 ? [] : [layout.colors.yellow('Not checked')]),
    ...[...byStep].flatMap(([step, rows]) => {
      const text = `- ${namesOf(rows)}${rows[0]?.id === 'history' ? ` (${rows[0].reason})` : ''}: ${step}`;
      return wrap(text, layout, { indent: 2, hang: 2 });
    }),
    ...sentences(apiHint(facts)).flatMap((text) => wrap(text, layout, { indent: 2 })),
  ];
  return lines.length === 0 ? [] : [...lines, ''];
}

/** Findings with the same remedy share it. */
function section(title: string, findings: readonly Finding[], layout: Layout): string[] {
  if (findings.length === 0) return [];
  const remedies = new Set(findings.map(({ remedy }) => remedy));
  return [
    title,
    ...[...remedies].flatMap((remedy) => [
      ...findings
        .filter((finding) => finding.remedy === remedy)
        .flatMap(({ message }) => wrap(`- ${message}`, layout, { indent: 2, hang: 2 })),
      ...(remedy === undefined ? [] : wrap(`→ ${remedy}`, layout, { indent: 4, hang: 2 })),
    ]),
    '',
  ];
}

function storeLines({ backend, storedDays, findings }: SourceReport, layout: Layout): string[] {
  if (backend === undefined) return [];
  // A note says so if the store has fewer days.
  const isWhole = storedDays !== undefined && findings.every(({ subject }) => subject !== 'look_back');
  const days = isWhole ? ` It has all ${count(storedDays, 'day')} that a lower request should cover.` : '';
  return wrap(`The backend is ${backend}.${days}`, layout);
}

function sizeText({ runningPods, nodes, storeLagSeconds }: SourceReport): string {
  const counted = (amount: number | undefined, noun: string): string =>
    amount === undefined ? `? ${noun}s` : count(amount, noun);
  const lag = storeLagSeconds === undefined ? '' : `, newest samples ${Math.round(storeLagSeconds)} s old`;
  return `${counted(runningPods, 'running pod')} on ${counted(nodes, 'node')}${lag}`;
}
