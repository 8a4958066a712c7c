import {
  MappingType,
  type Threshold,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { groupNames } from '../../src/advice/wording.ts';
import type { NodeState } from '../../src/ranking/signal-row.ts';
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

/** "No" has no color: it answers one question, and doesn't mean that the node is fine. */
export const yesIsBad: Shown = {
  0: { text: 'no', color: 'text' },
  1: { text: 'yes', color: colors.bad },
};

/** Numbers for states, so that tables can sort the worst first. */
export const stateNumbers: Readonly<Record<NodeState, number>> = {
  evicting: 1,
  tight: 2,
  unknown: 3,
  fine: 4,
};

export const states: Shown = {
  [stateNumbers.evicting]: { text: 'Evicting', color: colors.bad },
  [stateNumbers.tight]: { text: 'Tight', color: colors.warning },
  [stateNumbers.unknown]: { text: 'Unknown', color: colors.neutral },
  [stateNumbers.fine]: { text: 'Fine', color: colors.good },
};

/** Signals keep the kubelet's names. */
export const causes: Shown = {
  memory_limit: { text: 'memory limit', color: 'text' },
  storage_limit: { text: 'storage limit', color: 'text' },
};

/** For lines that only have to be told apart. Grafana's palette starts with green and includes red. */
export const lineColors: readonly string[] = [colors.within, colors.other, '#3bb8d4', '#b08d57', '#d98fd0'];

export const upDown: Shown = {
  0: { text: 'down', color: colors.bad },
  1: { text: 'up', color: colors.good },
};

/** Shows values by name, in the order of the table. */
export function mapping(table: Shown): ValueMapping {
  const entries = Object.entries(table).map(([value, shown], index) => [value, { ...shown, index }] as const);
  return { type: MappingType.ValueToText, options: Object.fromEntries(entries) };
}

/** The start of a scale with negative values. Grafana compares `null` as 0, and skips the steps after it for those. */
const negativeIsBad = [
  [Number.MIN_SAFE_INTEGER, 'text'],
  [Number.MIN_SAFE_INTEGER + 1, colors.bad],
] as const;

/**
 * The lowest value of each color; `null` is the start of the scale. Grafana also gives the first color to a missing value, so
 * that of a number is never green or red.
 */
const levels = {
  plain: [[null, 'text']],
  /** Headroom or distance in bytes: at 0 or below, the threshold is met. Above, the amount alone doesn't mean fine. */
  headroom: [...negativeIsBad, [1, 'text']],
  /** Headroom as a share of the capacity. */
  headroomShare: [...negativeIsBad, [0, colors.warning], [tightRatio, 'text']],
  /** The background of a graph of headroom. */
  belowThreshold: [
    [null, colors.bad],
    [0, 'transparent'],
  ],
  anyIsWarning: [
    [null, 'text'],
    [1, colors.warning],
  ],
  noneIsGood: [
    [null, 'text'],
    [0, colors.good],
    [1, colors.warning],
  ],
  noneIsGoodElseBad: [
    [null, 'text'],
    [0, colors.good],
    [1, colors.bad],
  ],
  /** Usage or requests divided by the available amount. */
  fullness: [
    [null, 'text'],
    [0.9, colors.warning],
    [1.0001, colors.bad],
  ],
  /** Usage divided by request. */
  ofRequest: [
    [null, 'text'],
    [0, colors.within],
    [1.0001, colors.over],
  ],
  timeOverRequest: [
    [null, 'text'],
    [0, colors.within],
    [0.0001, colors.over],
  ],
  coverage: [
    [null, 'text'],
    [0, colors.bad],
    [0.9, colors.warning],
    [0.99, colors.good],
  ],
  /** Seconds: after three refreshes of a minute the service is not ready. */
  dataAge: [
    [null, 'text'],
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
