import type { Command } from 'commander';
import { count } from '../../advice/wording.ts';
import { describeError } from '../../foundation/errors.ts';
import { permissionFor } from '../../kubernetes/api.ts';
import { type Finding, isProblem } from '../check/findings.ts';
import { type CheckReport, checkInputs, type InputReport } from '../check/report.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { describeFailures, readLive } from '../load-source.ts';
import { priorityClassesOf, withBackend } from '../prometheus-source.ts';
import { addSourceOptions, chooseSource, prometheusSource, type SourceOptions } from '../source-options.ts';
import { csvText, dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

type CheckOptions = SourceOptions & OutputOptions;

/** `evictrank check`: whether the cluster, or a Prometheus, provides everything that ranking needs. */
export function define(command: Command, context: CommandContext): void {
  addSourceOptions(command.addOption(outputOption('csv')));
  command.addHelpText(
    'after',
    `
Exit codes: 0 ranks are right, 1 they may be wrong or the source does not answer, 2 bad usage.`,
  );
  addExamples(command, [
    'evictrank check',
    'evictrank check --prometheus.url=http://localhost:9090',
    'evictrank check --prometheus.url=http://localhost:9090 --labels.ksm.pod=exported_pod',
  ]);
  command.action(async (given: CheckOptions) => {
    const source = chooseSource(given, context.terminal.environment);
    const report =
      source.kind === 'live' ? await checkCluster(source.flags, context) : await checkMetrics(given, context);
    print(context.terminal, given.output, {
      table: (layout) => reportText(report, layout),
      ...dataFormats(report),
      csv: () => reportCsv(report),
    });
    // CSV has no place for the reason of exit code 1.
    if (given.output === 'csv')
      for (const { message } of report.findings.filter(isProblem)) context.note(message);
    if (report.findings.some(isProblem)) context.markFailed();
  });
}

async function checkMetrics(given: CheckOptions, { terminal, clock }: CommandContext): Promise<CheckReport> {
  const source = prometheusSource(given, terminal.environment);
  const priorityClasses = await priorityClassesOf(source);
  return withBackend(source.config, terminal, (backend) =>
    checkInputs(
      { ...backend, evaluatedAtMs: clock() },
      priorityClasses,
      given.output === 'json' || given.output === 'yaml',
    ),
  );
}

type Row = Pick<InputReport, 'source' | 'series' | 'coverage' | 'outcome' | 'isRequired'> & {
  readonly id: string;
};
type Report = Pick<CheckReport, 'runningPods' | 'nodes' | 'findings'> &
  Partial<Pick<CheckReport, 'collector' | 'settings'>> & { readonly inputs: readonly Row[] };

/** In a running cluster, the inputs depend on permissions, and on kubelets that answer. */
async function checkCluster(flags: readonly string[], context: CommandContext): Promise<Report> {
  const { nodes, pods, priorityClasses, summaries, kubelets, unusable } = await readLive(flags, context, {});
  const row = (id: string, permission: string, series: number, isOfNodes = false): Row => ({
    ...{ id, source: permission, series, isRequired: true },
    outcome:
      series > 0
        ? 'ok'
        : unusable.some(({ file }) => permissionFor(file) === permission)
          ? 'failed'
          : 'empty',
    coverage:
      isOfNodes && nodes.length > 0
        ? { of: 'nodes', covered: series, total: nodes.length, isExpectedFull: true }
        : undefined,
  });
  const thresholds = [...kubelets.failures].map(([file, error]) => ({ file, message: describeError(error) }));
  return {
    runningPods: pods.filter(({ phase }) => phase === 'Running').length,
    nodes: nodes.length,
    inputs: [
      row('nodes', 'list nodes', nodes.length),
      row('pods', 'list pods', pods.length),
      row('priority classes', 'list priorityclasses', priorityClasses.length),
      row('memory usage', 'get nodes/proxy', summaries.length, true),
      row('thresholds', 'get nodes/proxy', summaries.length - kubelets.failures.size, true),
    ],
    findings: describeFailures([...unusable, ...thresholds]).map((message) => ({
      severity: message.includes('priorityclasses') ? 'note' : 'problem',
      subject: 'cluster',
      message,
    })),
  };
}

const columns: readonly Column<Row>[] = [
  { title: 'INPUT', text: ({ id }) => id },
  { title: 'SOURCE', text: ({ source }) => source ?? '-' },
  { title: 'FOUND', align: 'right', dropOrder: 1, text: ({ series }) => String(series) },
  {
    title: 'COVERAGE',
    align: 'right',
    // Rounded down, so that 100% means all.
    text: ({ coverage }) =>
      coverage === undefined
        ? ''
        : `${Math.floor((100 * coverage.covered) / coverage.total)}% of ${coverage.of}`,
  },
  {
    title: 'STATE',
    text: ({ outcome, coverage }) =>
      outcome === 'ok' && coverage !== undefined && coverage.covered < coverage.total
        ? 'incomplete'
        : outcome,
  },
];

function reportCsv({ inputs }: Report): string {
  return csvText(
    ['input', 'outcome', 'source', 'series', 'coverageOf', 'covered', 'total', 'cost', 'remedy'],
    inputs.map(({ id, coverage, ...row }) => ({ ...row, ...coverage, input: id, coverageOf: coverage?.of })),
  );
}

function reportText(report: Report, layout: Layout): string {
  const { inputs, findings, runningPods, nodes, collector, settings } = report;
  const { bold, red, yellow, green } = layout.colors;
  const problems = findings.filter(isProblem);
  const notes = findings.filter((finding) => !isProblem(finding));
  const source = collector === undefined ? '' : `, collected by ${collector}`;
  const lines = [
    bold(`${count(runningPods, 'running pod')} on ${count(nodes, 'node')}${source}`),
    // Not every cluster has series for every input.
    ...table(
      columns,
      inputs.filter(({ outcome, isRequired }) => outcome !== 'empty' || isRequired),
      layout,
    ),
    '',
    ...section(red('Problems: ranks are wrong or missing'), problems, layout),
    ...section(yellow('Notes'), notes, layout),
    ...(settings === undefined ? [] : [...wrap(`${settings.place}:`, layout), '', settings.text]),
    problems.length === 0
      ? green('All required inputs are available.')
      : red(`${count(problems.length, 'problem')} to fix.`),
  ];
  return `${lines.join('\n')}\n`;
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
