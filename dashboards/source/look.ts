import {
  MappingType,
  type Threshold,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { groupNames } from '../../src/advice/wording.ts';
import { tightRatio } from '../../src/ranking/signal-state.ts';

/** The colors of the page (src/web/styles/colors.css), with the same meanings. A number or word always says the same. */
export const colors = {
  good: '#17a37d',
  warning: '#e0a000',
  bad: '#ee4d6b',
  over: '#ee6c1f',
  within: '#4a86ee',
  other: '#a874f5',
  neutral: '#7b8799',
} as const;

export type Shown = Readonly<Record<string, { readonly text: string; readonly color: string }>>;

const capitalized = (name: string): string => `${name.charAt(0).toUpperCase()}${name.slice(1)}`;

/** The comparator groups in the order in which the kubelet evicts them. */
export const groups: Shown = {
  no_stats: { text: capitalized(groupNames.no_stats), color: colors.other },
  exceeds_request: { text: capitalized(groupNames.exceeds_request), color: colors.over },
  within_request: { text: capitalized(groupNames.within_request), color: colors.within },
  protected: { text: capitalized(groupNames.protected), color: colors.good },
};

/** Replaces the ratio to a request of 0, which would look unknown. It sorts above real ratios. */
export const noRequestValue = 1e15;

export const noRequest: Shown = { [noRequestValue]: { text: 'No request', color: colors.over } };

export const dataStates: Shown = {
  0: { text: 'missing', color: colors.bad },
  1: { text: 'complete', color: colors.good },
};

export const yesIsBad: Shown = {
  0: { text: 'no', color: colors.good },
  1: { text: 'yes', color: colors.bad },
};

export const upDown: Shown = {
  0: { text: 'down', color: colors.bad },
  1: { text: 'up', color: colors.good },
};

/** Shows values by name, in the order of the table. */
export function mapping(table: Shown): ValueMapping {
  const entries = Object.entries(table).map(([value, shown], index) => [value, { ...shown, index }] as const);
  return { type: MappingType.ValueToText, options: Object.fromEntries(entries) };
}

/** The lowest value of each color; `null` is the start of the scale. */
const levels = {
  plain: [[null, 'text']],
  /** Headroom or distance in bytes: at 0 or below, the threshold is met. Above, the amount alone doesn't mean fine. */
  headroom: [
    [null, colors.bad],
    [1, 'text'],
  ],
  /** Headroom as a share of allocatable memory. */
  headroomShare: [
    [null, colors.bad],
    [0.0001, colors.warning],
    [tightRatio, colors.good],
  ],
  noneIsGood: [
    [null, colors.good],
    [1, colors.warning],
  ],
  noneIsGoodElseBad: [
    [null, colors.good],
    [1, colors.bad],
  ],
  /** Usage or requests divided by the available amount. */
  fullness: [
    [null, colors.good],
    [0.9, colors.warning],
    [1.0001, colors.bad],
  ],
  /** Usage divided by request. */
  ofRequest: [
    [null, colors.within],
    [1.0001, colors.over],
  ],
  timeOverRequest: [
    [null, colors.within],
    [0.0001, colors.over],
  ],
  coverage: [
    [null, colors.bad],
    [0.9, colors.warning],
    [0.99, colors.good],
  ],
  /** Seconds: after three refreshes of a minute the service is not ready. */
  dataAge: [
    [null, colors.good],
    [120, colors.warning],
    [180, colors.bad],
  ],
} as const;

export type Level = keyof typeof levels;

export function steps(level: Level): Threshold[] {
  return levels[level].map(([value, color]) => ({ value, color }));
}

export function thresholds(level: Level): ThresholdsConfigBuilder {
  return new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(steps(level));
}
