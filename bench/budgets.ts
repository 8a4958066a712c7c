import { floorRatio, type RefreshFigures } from './refresh-run.ts';
import type { WindowCost } from './window-cost.ts';

/** The measurements; a part that did not run is undefined. */
export interface Measured {
  readonly window: WindowCost | undefined;
  /** Of the largest cluster. */
  readonly largest: RefreshFigures | undefined;
}

interface Limits {
  readonly name: string;
  readonly unit: string;
  /** What the design asks for. Missing it is reported. */
  readonly aim: number;
  /** About a third above what was reached. Exceeding it fails the run. */
  readonly gate: number;
}

export interface Budget<Figures> extends Limits {
  /** Undefined if it was not measured. */
  readonly measured: (figures: Figures) => number | undefined;
}

const gibibyte = 2 ** 30;

export const budgets: readonly Budget<Measured>[] = [
  {
    name: 'samples read at a steady refresh, compared with the plain 7-day query',
    unit: '',
    aim: 0.001,
    gate: 0.001,
    measured: ({ window }) => window && window.steadyWindow.samples / window.plainQuery.samples,
  },
  {
    name: 'CPU time of a steady refresh, compared with the floor',
    unit: '×',
    aim: 8,
    gate: 15,
    measured: ({ largest }) => largest && floorRatio(largest),
  },
  {
    name: 'event-loop delay during a refresh, p99',
    unit: 'ms',
    aim: 50,
    gate: 12,
    measured: ({ largest }) => largest?.loopDelayMs.p99,
  },
  {
    name: 'first byte of /metrics during a refresh, p99',
    unit: 'ms',
    aim: 50,
    gate: 20,
    measured: ({ largest }) => largest?.firstByteMs.p99,
  },
  {
    name: 'API answer during a refresh, p99',
    unit: 'ms',
    aim: 1_000,
    gate: 830,
    measured: ({ largest }) => largest?.apiMs.p99,
  },
  {
    name: '/metrics per pod, unpacked',
    unit: 'bytes',
    aim: 3_500,
    gate: 3_500,
    measured: ({ largest }) => largest && largest.unpackedBytes / largest.pods,
  },
  {
    name: 'resident memory, highest',
    unit: 'GiB',
    aim: 1,
    gate: 1.5,
    measured: ({ largest }) => largest && largest.peakRssBytes / gibibyte,
  },
  {
    name: 'until every pod has its ratio',
    unit: 'min',
    aim: 5,
    gate: 3.5,
    measured: ({ largest }) => largest && largest.ratioSeconds / 60,
  },
];

export interface Verdict extends Limits {
  readonly measured: number;
  /** Whether it is within its gate. */
  readonly isMet: boolean;
}

/** NaN fails. */
export function judge<Figures>(all: readonly Budget<Figures>[], figures: Figures): Verdict[] {
  return all.flatMap(({ measured, ...limits }) => {
    const value = measured(figures);
    return value === undefined ? [] : [{ ...limits, measured: value, isMet: value <= limits.gate }];
  });
}
