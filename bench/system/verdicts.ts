import type { Budget, Verdict } from '../budgets.ts';
import { count, seconds, table } from '../report.ts';
import { historyDays } from './cluster.ts';
import type { SystemFigures } from './measure.ts';

interface SystemBudget extends Omit<Budget, 'measured'> {
  readonly measured: (figures: SystemFigures) => number;
}

const seriesOf = (name: string, limit: number, setting: keyof SystemFigures['scrapes']): SystemBudget => ({
  name: `series per pod, ${name}`,
  unit: '',
  limit,
  measured: ({ scrapes, pods }) => scrapes[setting].series / pods,
});

const cpuOf = (name: string, limit: number, cost: SystemBudget['measured']): SystemBudget => ({
  name: `Prometheus' CPU time for ${name}, compared with the plain query`,
  unit: '×',
  limit,
  measured: (figures) => cost(figures) / figures.plainQuery,
});

/** Series are the same in every run. Limits of CPU time are at least about three times the ratio of 1,000 pods. */
export const systemBudgets: readonly SystemBudget[] = [
  seriesOf('default', 20, 'default'),
  seriesOf('compact', 7, 'compact'),
  {
    name: "Prometheus' CPU time for a scrape, compared with the cluster's own series",
    unit: '×',
    limit: 1.5,
    measured: ({ scrapes }) => scrapes.default.cpuSeconds / scrapes.cluster.cpuSeconds,
  },
  {
    name: "Prometheus' CPU time for an hour of the service, compared with its floor",
    unit: '×',
    limit: 4.5,
    measured: ({ refreshes }) => refreshes.wholeHour / refreshes.floorHour,
  },
  cpuOf('the first start', 200, ({ refreshes }) => refreshes.firstStart),
  cpuOf('a steady refresh', 45, ({ refreshes }) => refreshes.steadyRefresh),
  cpuOf('the hourly work', 150, ({ refreshes }) => refreshes.hourlyWork),
  cpuOf('an hour of all rules', 300, ({ rules }) => rules.alerts + rules.recording),
  cpuOf('the slowest dashboard', 350, ({ dashboards }) => dashboards[0]?.cpuSeconds ?? Number.NaN),
  cpuOf('evictions', 100, ({ commands }) => commands.evictions),
  cpuOf('review', 250, ({ commands }) => commands.review),
  cpuOf('backtest', 400, ({ commands }) => commands.backtest),
];

/** NaN fails. */
export function judgeSystem(figures: SystemFigures): Verdict[] {
  return systemBudgets.map(({ measured, ...budget }) => {
    const value = measured(figures);
    return { ...budget, measured: value, isMet: value <= budget.limit };
  });
}

export function systemTables(figures: SystemFigures): string {
  const {
    pods,
    nodes,
    samplesWritten,
    plainQuery,
    refreshes,
    traffic,
    rules,
    dashboards,
    commands,
    scrapes,
  } = figures;
  const costs: readonly (readonly [name: string, cpuSeconds: number])[] = [
    ['plain query, max_over_time(…[7d])', plainQuery],
    ['service: first start', refreshes.firstStart],
    ['service: steady refresh', refreshes.steadyRefresh],
    ['service: hourly work', refreshes.hourlyWork],
    ['service: a whole hour', refreshes.wholeHour],
    ['its floor: usage, requests and phase at each refresh', refreshes.floorHour],
    ...(refreshes.earlierHour === undefined
      ? []
      : [['the same hour of the other commit', refreshes.earlierHour] as const]),
    ['alert rules: an hour', rules.alerts],
    ['recording rules: an hour', rules.recording],
    ...dashboards.map(
      ({ title, range, cpuSeconds }) => [`dashboard ${title}, ${range}`, cpuSeconds] as const,
    ),
    ...Object.entries(commands).map(([name, cpuSeconds]) => [`evictrank ${name}`, cpuSeconds] as const),
  ];
  const scraped = [
    ["the cluster's exporters", scrapes.cluster],
    ['evictrank', scrapes.default],
    ['evictrank --metrics.disable=classic', scrapes.withoutClassic],
    ['evictrank --metrics.compact', scrapes.compact],
  ] as const;
  return [
    `A real Prometheus with ${historyDays} days of ${count(pods)} pods on ${count(nodes)} nodes, in ${count(samplesWritten)} samples:`,
    table(
      ['', 'CPU time of Prometheus', 'plain queries'],
      costs.map(([name, cost]) => [name, seconds(cost), (cost / plainQuery).toFixed(1)]),
    ),
    `In that hour, the service sent ${count(traffic.queries)} queries, which read ${count(traffic.samplesRead)} samples and returned ${count(traffic.seriesReturned)} series.`,
    table(
      ['one scrape of', 'series', 'per pod', 'CPU time of Prometheus'],
      scraped.map(([name, { series, cpuSeconds }]) => [
        name,
        count(series),
        (series / pods).toFixed(1),
        `${(1000 * cpuSeconds).toFixed(0)} ms`,
      ]),
    ),
  ].join('\n\n');
}
