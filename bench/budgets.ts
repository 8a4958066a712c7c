import type { WindowCost } from './window-cost.ts';

interface Limits {
  readonly name: string;
  readonly unit: string;
  /** Exceeding it fails the run. */
  readonly gate: number;
}

export interface Budget<Figures> extends Limits {
  /** Undefined if it was not measured. */
  readonly measured: (figures: Figures) => number | undefined;
}

export const windowBudgets: readonly Budget<WindowCost>[] = [
  {
    name: 'samples read for the window per refresh, against the plain query',
    unit: '×',
    gate: 0.001,
    measured: ({ steadyWindow, plainQuery }) => steadyWindow.samples / plainQuery.samples,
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
