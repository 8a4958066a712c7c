import type { Budget } from '../budgets.ts';
import type { FirstHourFigures } from './first-hour.ts';
import type { HeapFigures } from './fixed-heap.ts';
import type { Comparison, SteadyFigures } from './turns.ts';

/** Version 0.6.0. With another baseline, the gates that compare with it need new values. */
export const baseline = '9e11dd5';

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
  againstBaseline('CPU time', 'cpuSeconds', 0.85),
  againstBaseline('allocated bytes', 'allocatedBytes', 0.9),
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

export const releaseBudgets: readonly Budget<Comparison<FirstHourFigures>>[] = [
  againstBaseline('highest resident memory', 'peakRssBytes', 1),
  {
    name: 'highest resident memory',
    unit: 'GiB',
    gate: 1.5,
    measured: ({ current }) => current.peakRssBytes / 2 ** 30,
  },
  {
    name: 'until every pod has its ratio',
    unit: 'min',
    gate: 3.5,
    measured: ({ current }) => current.ratioSeconds / 60,
  },
  { name: 'event-loop delay, p99', unit: 'ms', gate: 12, measured: ({ current }) => current.loopDelayMs },
  {
    name: 'first byte of /metrics, p99',
    unit: 'ms',
    gate: 20,
    measured: ({ current }) => current.firstByteMs,
  },
  { name: 'API answer, p99', unit: 'ms', gate: 830, measured: ({ current }) => current.apiMs },
];
