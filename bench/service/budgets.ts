import type { Budget } from '../budgets.ts';
import type { Usage } from '../commands/measure.ts';
import type { FirstHourFigures } from './first-hour.ts';
import type { HeapFigures } from './fixed-heap.ts';
import type { Comparison, SteadyFigures } from './turns.ts';

/** Version 0.7.0. */
export const baseline = 'a609495';

function againstBaseline<Field extends string>(
  name: string,
  field: Field,
  gate: number,
): Budget<Comparison<Record<Field, number>>> {
  return {
    name: `${name}, against the baseline`,
    unit: '×',
    gate,
    measured: ({ current, earlier }) => current[field] / earlier[field],
  };
}

export const steadyBudgets: readonly Budget<Comparison<SteadyFigures>>[] = [
  againstBaseline('CPU time', 'cpuSeconds', 1.2),
  againstBaseline('allocated bytes', 'allocatedBytes', 1.1),
  againstBaseline('queries', 'queries', 1.05),
  againstBaseline('series returned', 'seriesReturned', 1.05),
  againstBaseline('series exported', 'seriesExported', 1.05),
  {
    name: '/metrics per pod, unpacked',
    unit: 'bytes',
    gate: 3_500,
    measured: ({ current, pods }) => current.unpackedBytes / pods,
  },
];

export const heapBudgets: readonly Budget<HeapFigures>[] = [
  {
    name: 'failed runs with a fixed heap',
    unit: '',
    gate: 0,
    measured: ({ outcomes }) => outcomes.filter((outcome) => 'failure' in outcome).length,
  },
];

export const reviewBudgets: readonly Budget<Comparison<Usage>>[] = [
  againstBaseline('memory of review', 'peakRssBytes', 1),
];

export const releaseBudgets: readonly Budget<Comparison<FirstHourFigures>>[] = [
  againstBaseline('highest resident memory', 'peakRssBytes', 1.15),
  {
    name: 'highest resident memory',
    unit: 'GiB',
    gate: 1.5,
    measured: ({ current }) => current.peakRssBytes / 2 ** 30,
  },
  againstBaseline('until every pod has its ratio', 'ratioSeconds', 1.5),
  againstBaseline('event-loop delay, p99', 'loopDelayMs', 1.5),
  againstBaseline('first byte of /metrics, p99', 'firstByteMs', 1.5),
  againstBaseline('API answer, p99', 'apiMs', 1.5),
];
