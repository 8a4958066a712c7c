import { floorRatio, type RefreshFigures } from './refresh-run.ts';
import type { WindowCost } from './window-cost.ts';

/** The measurements; a part that did not run is undefined. */
export interface Measured {
  readonly window: WindowCost | undefined;
  /** Of the largest cluster. */
  readonly largest: RefreshFigures | undefined;
}

/** The highest acceptable value of a measurement. */
export interface Budget {
  readonly name: string;
  readonly unit: string;
  readonly limit: number;
  /** Undefined if it was not measured. */
  readonly measured: (figures: Measured) => number | undefined;
}

const gibibyte = 2 ** 30;

export const budgets: readonly Budget[] = [
  {
    name: 'samples read at a steady refresh, compared with the plain 7-day query',
    unit: '',
    limit: 1 / 1000,
    measured: ({ window }) => window && window.steadyWindow.samples / window.plainQuery.samples,
  },
  {
    name: 'CPU time of a steady refresh, compared with the floor',
    unit: '×',
    limit: 8,
    measured: ({ largest }) => largest && floorRatio(largest),
  },
  {
    name: 'event-loop delay during a refresh, p99',
    unit: 'ms',
    limit: 50,
    measured: ({ largest }) => largest?.loopDelayMs.p99,
  },
  {
    name: 'first byte of /metrics during a refresh, p99',
    unit: 'ms',
    limit: 50,
    measured: ({ largest }) => largest?.firstByteMs.p99,
  },
  {
    name: 'API answer during a refresh, p99',
    unit: 'ms',
    limit: 1_000,
    measured: ({ largest }) => largest?.apiMs.p99,
  },
  {
    name: '/metrics per pod, unpacked',
    unit: 'bytes',
    limit: 3_500,
    measured: ({ largest }) => largest && largest.unpackedBytes / largest.pods,
  },
  {
    name: 'resident memory, highest',
    unit: 'GiB',
    limit: 1,
    measured: ({ largest }) => largest && largest.peakRssBytes / gibibyte,
  },
];

export interface Verdict {
  readonly name: string;
  readonly unit: string;
  readonly limit: number;
  readonly measured: number;
  readonly isMet: boolean;
}

/** Compares the measurements with their budgets; NaN fails. */
export function judge(figures: Measured): Verdict[] {
  return budgets.flatMap(({ name, unit, limit, measured }) => {
    const value = measured(figures);
    return value === undefined ? [] : [{ name, unit, limit, measured: value, isMet: value <= limit }];
  });
}
