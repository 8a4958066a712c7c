import type { Budget } from '../budgets.ts';
import type { AnswerCheck } from './answers.ts';
import type { SystemFigures } from './measure.ts';

type SystemBudget = Budget<SystemFigures>;
type Measure = SystemBudget['measured'];
type Limits = Pick<SystemBudget, 'aim' | 'gate'>;

const ratio = (a?: number, b?: number): number | undefined =>
  a === undefined || b === undefined ? undefined : a / b;
const highest = (all: readonly number[] = []): number | undefined =>
  all.length === 0 ? undefined : Math.max(...all);

const against =
  (yardstick: string, lengthOf: Measure) =>
  (name: string, limits: Limits, cost: Measure): SystemBudget => ({
    name: `${name}, against ${yardstick}`,
    unit: '×',
    ...limits,
    measured: (figures) => ratio(cost(figures), lengthOf(figures)),
  });
const ofPlain = against('the plain query', ({ plainQuery }) => plainQuery);
const ofFloor = against('the floor', ({ service }) => service?.floorHour);
const ofOwnFloor = against('the floor', ({ withoutExtras }) => withoutExtras?.floorHour);
const ofExporters = against("the cluster's exporters", ({ scrapes }) => scrapes?.cluster.cpuSeconds);

const command = (name: string, limits: Limits): SystemBudget =>
  ofPlain(name, limits, ({ commands }) => commands?.find((one) => one.name === name)?.cpuSeconds);

const dashboard = (kind: 'default' | 'classic', limits: Limits): SystemBudget =>
  ofFloor(`an hour of the costliest ${kind} dashboard`, limits, ({ dashboards }) =>
    highest(
      dashboards?.filter(({ isClassic }) => isClassic === (kind === 'classic')).map(({ hour }) => hour),
    ),
  );

const seriesPerPod = (setting: 'default' | 'compact', limits: Limits): SystemBudget => ({
  name: `series per pod, ${setting}`,
  unit: '',
  ...limits,
  measured: ({ scrapes, pods }) => ratio(scrapes?.[setting].series, pods),
});

const none = (name: string, listOf: (figures: SystemFigures) => readonly unknown[]): SystemBudget => ({
  name,
  unit: '',
  aim: 0,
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
  ofPlain('the slowest query', { aim: 1 / 3, gate: 0.3 }, ({ slowest }) =>
    highest(slowest.map(({ cpuSeconds }) => cpuSeconds)),
  ),
  ofPlain('until every pod has its ratio', { aim: 3, gate: 3.4 }, ({ service }) => service?.untilRatios),
  ofPlain('the whole start', { aim: 6, gate: 11.5 }, ({ service }) => service?.wholeStart),
  ofFloor('an hour of the service', { aim: 4.5, gate: 10.8 }, ({ service }) => service?.hour),
  ofOwnFloor('an hour without extras', { aim: 2.5, gate: 5.1 }, ({ withoutExtras }) => withoutExtras?.hour),
  ofFloor(
    'an hour of all rules',
    { aim: 4, gate: 5.7 },
    ({ rules }) => rules && rules.alerts + rules.recording,
  ),
  dashboard('default', { aim: 4, gate: 5 }),
  dashboard('classic', { aim: 4, gate: 8 }),
  command('evictions', { aim: 1, gate: 1.2 }),
  command('evictions --kills', { aim: 1, gate: 0.95 }),
  command('review', { aim: 6, gate: 9.5 }),
  command('pod', { aim: 0.5, gate: 0.62 }),
  command('backtest --since=1d', { aim: 8, gate: 14 }),
  ofExporters('a scrape', { aim: 1.5, gate: 0.45 }, ({ scrapes }) => scrapes?.default.cpuSeconds),
  seriesPerPod('default', { aim: 20, gate: 20 }),
  seriesPerPod('compact', { aim: 7.5, gate: 7.5 }),
];
