import type { Budget } from '../budgets.ts';
import type { AnswerCheck } from './answers.ts';
import type { CommandCost } from './commands.ts';
import type { SystemFigures } from './measure.ts';
import type { Traffic } from './refreshes.ts';

type SystemBudget = Budget<SystemFigures>;
type Measure = SystemBudget['measured'];

const ratio = (a?: number, b?: number): number | undefined =>
  a === undefined || b === undefined ? undefined : a / b;
const highest = (all: readonly number[] = []): number | undefined =>
  all.length === 0 ? undefined : Math.max(...all);

const against =
  (yardstick: string, lengthOf: Measure) =>
  (name: string, gate: number, cost: Measure): SystemBudget => ({
    name: `${name}, against ${yardstick}`,
    unit: '×',
    gate,
    measured: (figures) => ratio(cost(figures), lengthOf(figures)),
  });
const ofPlain = against('the plain query', ({ plainQuery }) => plainQuery);
const ofPlainAtStart = against('the plain query', ({ service }) => service?.plainQuery);
const ofFloor = against('the floor', ({ service }) => service?.floorHour);
const ofOwnFloor = against('the floor', ({ withoutExtras }) => withoutExtras?.floorHour);
const ofExporters = against("the cluster's exporters", ({ scrapes }) => scrapes?.cluster.cpuSeconds);

function command(name: string, gate: number): SystemBudget {
  const costIn = ({ commands }: SystemFigures): CommandCost | undefined =>
    commands?.find((one) => one.name === name);
  const ofPlainThen = against('the plain query', (figures) => costIn(figures)?.plainQuery);
  return ofPlainThen(name, gate, (figures) => costIn(figures)?.cpuSeconds);
}

const seriesPerPod = (setting: 'default' | 'compact', gate: number): SystemBudget => ({
  name: `series per pod, ${setting}`,
  unit: '',
  gate,
  measured: ({ scrapes, pods }) => ratio(scrapes?.[setting].series, pods),
});

const perPodAndRefresh = (name: string, field: keyof Traffic, gate: number): SystemBudget => ({
  name: `${name} per pod and refresh`,
  unit: '',
  gate,
  measured: ({ service, pods }) => ratio(service?.traffic[field], 60 * pods),
});

const none = (name: string, listOf: (figures: SystemFigures) => readonly unknown[]): SystemBudget => ({
  name,
  unit: '',
  gate: 0,
  measured: (figures) => (figures.plainQuery === undefined ? undefined : listOf(figures).length),
});

export function answerChecks({
  service,
  withoutExtras,
  commands = [],
  dashboards,
}: SystemFigures): AnswerCheck[] {
  const checks = [service, withoutExtras, ...commands].flatMap((part) => part?.checks ?? []);
  if (dashboards === undefined) return checks;
  const found = dashboards.filter(({ hasData }) => hasData).length;
  return [...checks, { name: 'dashboards with data', found, expected: dashboards.length }];
}

/** Costs are Prometheus' CPU time. */
export const systemBudgets: readonly SystemBudget[] = [
  none('failed queries', ({ failed }) => failed),
  none('incomplete answers', (figures) =>
    answerChecks(figures).filter(({ found, expected }) => found !== expected),
  ),
  ofPlain('the slowest query', 0.3, ({ slowest }) => highest(slowest.map(({ cpuSeconds }) => cpuSeconds))),
  ofPlainAtStart('until every pod has its ratio', 3.4, ({ service }) => service?.untilRatios),
  ofPlainAtStart('the whole start', 15, ({ service }) => service?.wholeStart),
  ofFloor('an hour of the service', 10.8, ({ service }) => service?.hour),
  {
    name: 'queries in an hour of the service',
    unit: '',
    gate: 3_200,
    measured: ({ service }) => service?.traffic.queries,
  },
  perPodAndRefresh('samples read', 'samplesRead', 440),
  perPodAndRefresh('series returned', 'seriesReturned', 8.8),
  ofOwnFloor('an hour without extras', 5.1, ({ withoutExtras }) => withoutExtras?.hour),
  ofFloor('an hour of all rules', 5.7, ({ rules }) => rules && rules.alerts + rules.recording),
  ofFloor('an hour of the costliest default dashboard', 5, ({ dashboards }) =>
    highest(dashboards?.map(({ hour }) => hour)),
  ),
  command('evictions', 1.2),
  command('evictions --kills', 0.95),
  command('review', 11),
  command('pod', 0.62),
  command('backtest --since=1d', 14),
  ofExporters('a scrape', 0.45, ({ scrapes }) => scrapes?.default.cpuSeconds),
  seriesPerPod('default', 20),
  seriesPerPod('compact', 7.5),
];
