import { percentText } from '../../../base/foundation/percent-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count } from '../../../base/foundation/words.ts';
import { timeOverText } from '../../../explain/sizing/time-over.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { PreviewedAlert, PreviewedWorkload, SilentWorkload, TeamPreview } from '../../alerts/preview.ts';
import { highestFirst, otherRatios } from '../../alerts/preview.ts';
import { screenText } from '../terminal/screen.ts';
import type { Column } from '../terminal/table.ts';
import { mebibytes, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

type Row = PreviewedAlert & Pick<TeamPreview, 'team'>;

/** Stands for "over its request" in a narrow terminal. */
const shortOver = 'over';

const reasons: Readonly<Record<Row['reason'], (row: Row, over: string) => string>> = {
  time: ({ lastingRatio = 0, excessTimeRatio = 0, isLargeExcess, isRecurringExcess }, over) => {
    if (over === shortOver && excessTimeRatio === 1) return 'always over';
    if (lastingRatio <= 2 * excessTimeRatio) return `${over} ${timeOverText({ excessTimeRatio })}`;
    return isRecurringExcess
      ? 'reached 200% on 3 or more days'
      : `${over} ${percentText(lastingRatio)} of the last ${isLargeExcess ? '5 hours' : 'day'}`;
  },
  hours: ({ timeOverRequestRatio }, over) => `${over} ${timeOverText({ timeOverRequestRatio })}`,
  priority: ({ dependsOn, priority }, over) =>
    `${priority === undefined ? 'priority unknown' : 'important'}, and ${dependsOn === 'hold' ? 'was ' : ''}${over}`,
  no_request: () => 'exposed without a request',
  unused: ({ requestBytes }) => `far below its request of ${mebibytes(requestBytes)}`,
};

const marks = {
  wait: { sign: '*', meaning: 'Fires only if the excess lasts for the whole wait of the alert.' },
  hold: { sign: '**', meaning: 'The excess has ended or paused, but its alert may still continue.' },
} as const;

/** The reasons why a workload raises no alert, in display order. Those that need attention come first. */
const silences: Readonly<Record<SilentWorkload['reason'], string>> = {
  unmeasured: 'The query for the time over the request failed',
  continuing: 'Over the request now, but not for long enough',
  no_request: 'No request',
  leak: 'Keeps growing, which the alerts about OOM kills report',
  label: 'Opted out',
  ignored: 'Ignored in the settings',
  disabled: 'The alert is turned off',
  not_exposed: 'Not among the first on a tight node',
  young: 'Too few hours of data',
  sibling: 'Shares the alert of a similar workload',
  provider: 'Managed by the provider',
  never_evicted: 'Never evicted',
  brief: 'Over the request only briefly',
  ended: 'Not over the request in the last day',
  small: 'Ratio within the threshold',
};

const maxNames = 5;

const nameOf = ({ cluster, namespace, workload }: PreviewedWorkload): string =>
  fullName({ cluster, name: `${namespace}/${workload}` });

const team: Column<Pick<TeamPreview, 'team'>> = {
  title: 'TEAM',
  isName: true,
  text: (row) => row.team ?? '(none)',
};

function reasonText(row: Row, over = 'over its request'): string {
  return `${reasons[row.reason](row, over)}${row.dependsOn ? ` ${marks[row.dependsOn].sign}` : ''}`;
}

const alertColumns: readonly Column<Row>[] = [
  { title: 'WORKLOAD', isName: true, text: nameOf },
  { title: 'RATIO', align: 'right', text: ({ ratio }) => (ratio === undefined ? '-' : percentText(ratio)) },
  {
    title: 'THRESHOLD',
    dropOrder: 1,
    align: 'right',
    text: ({ threshold, reason }) => (reason === 'priority' ? 'any' : percentText(threshold)),
  },
  { title: 'WHY', text: reasonText, shortText: (row) => reasonText(row, shortOver) },
];

function headline(rows: readonly Row[]): string {
  const certain = rows.filter(({ dependsOn }) => dependsOn === undefined).length;
  const others = rows.length - certain;
  if (certain === 0)
    return others === 0 ? 'No ratio alert would fire.' : `${count(others, 'ratio alert')} may fire.`;
  return `${count(certain, 'ratio alert')} would fire${others === 0 ? '' : `, and ${others} more may`}.`;
}

function otherThresholds(teams: readonly TeamPreview[], rows: readonly Row[]): string[] {
  const over = rows.filter(({ reason }) => reason !== 'unused').length;
  const counts = otherRatios.map((_, i) =>
    teams.reduce((sum, { atOtherRatios }) => sum + (atOtherRatios[i]?.alerts ?? 0), 0),
  );
  const results = otherRatios
    .flatMap((ratio, i) => (counts[i] === over ? [] : `${counts[i]} at ${percentText(ratio)}`))
    .join(', ');
  if (results === '') return [];
  const note =
    counts.at(-1) && rows.some(({ priority = 0 }) => priority > 0)
      ? ['Workloads with an important priority alert at any threshold.']
      : [];
  return [`With other thresholds, this many would alert as over their request: ${results}.`, ...note];
}

function notAlertedLines(teams: readonly TeamPreview[]): string[] {
  const silent = sortBy(
    teams.flatMap(({ notAlerted }) => notAlerted),
    highestFirst,
  );
  const lines = Object.entries(silences).flatMap(([silence, text]) => {
    const names = silent.filter(({ reason }) => reason === silence).map(nameOf);
    const rest = names.length > maxNames ? ` and ${names.length - maxNames} more (-o yaml lists all)` : '';
    return names.length === 0 ? [] : `- ${text}: ${names.slice(0, maxNames).join(', ')}${rest}`;
  });
  return lines.length === 0 ? [] : ['These peaked over their request, but raise no ratio alert:', ...lines];
}

export function previewText(teams: readonly TeamPreview[], layout: Layout): string {
  const rows = teams.flatMap((one) => one.alerts.map((alert) => ({ ...alert, team: one.team })));
  const first = teams.some((one) => one.team !== undefined) ? [team] : [];
  const legend = Object.entries(marks)
    .filter(([name]) => rows.some(({ dependsOn }) => dependsOn === name))
    .map(([, { sign, meaning }]) => `${sign} ${meaning}`);
  const wrapped = (lines: readonly string[], hang = 0): string[] =>
    lines.flatMap((line) => wrap(line, layout, { hang }));
  return screenText(
    wrap(headline(rows), layout).map(layout.colors.bold),
    table([...first, ...alertColumns], rows, layout),
    wrapped(legend),
    wrapped(otherThresholds(teams, rows)),
    wrapped(notAlertedLines(teams), 2),
  );
}
