import type { Budget } from '../budgets.ts';
import { count, seconds, table } from '../report.ts';
import type { ReadFigures, ReadName } from './measure.ts';

function samplesOf(name: ReadName, gate: number): Budget<ReadFigures> {
  return {
    name: `samples for ${name}`,
    unit: 'million',
    gate,
    measured: (figures) => figures[name].samples / 1e6,
  };
}

function roundTripsOf(name: ReadName, gate: number): Budget<ReadFigures> {
  return { name: `round trips of ${name}`, unit: '', gate, measured: (figures) => figures[name].roundTrips };
}

export const readBudgets: readonly Budget<ReadFigures>[] = [
  samplesOf('pods', 46),
  samplesOf('pods -n', 6),
  samplesOf('NAMESPACE/NAME', 8),
  samplesOf('alerts --preview -n', 16),
  samplesOf('a mistyped command', 1),
  samplesOf('a first review', 90),
  samplesOf('a second review', 16),
  samplesOf('a second preview', 14),
  roundTripsOf('pods', 20),
  roundTripsOf('NAMESPACE/NAME', 22),
  roundTripsOf('a first review', 115),
  {
    name: 'moments at which a first review joins all pods',
    unit: '',
    gate: 35,
    measured: (figures) => figures['a first review'].joinedMoments,
  },
  {
    name: 'own CPU time of a first review, against the plain query',
    unit: '×',
    gate: 2.3,
    measured: (figures) => figures['a first review'].ownCpuSeconds / figures['the plain query'].cpuSeconds,
  },
  {
    name: 'reviews that the cache changed',
    unit: '',
    gate: 0,
    measured: (figures) => Number(figures['a first review'].output !== figures['a second review'].output),
  },
  {
    name: 'samples of a review after changed requests, against one without',
    unit: '×',
    gate: 1.15,
    measured: (figures) =>
      figures['a small review after changed requests'].samples / figures['a small review'].samples,
  },
];

export function readTable(figures: ReadFigures): string {
  return table(
    [
      'command',
      'queries',
      'round trips',
      'million samples',
      "Prometheus' CPU time",
      'against the plain query',
      'own CPU time',
    ],
    Object.entries(figures).map(([name, { queries, roundTrips, samples, cpuSeconds, ownCpuSeconds }]) => [
      name,
      count(queries),
      count(roundTrips),
      (samples / 1e6).toFixed(1),
      seconds(cpuSeconds),
      `${(cpuSeconds / figures['the plain query'].cpuSeconds).toFixed(1)} ×`,
      seconds(ownCpuSeconds),
    ]),
  );
}
