import {
  MappingType,
  type Threshold,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { groupNames } from '../../src/explain/advice/words/wording.ts';
import { dangerTimes } from '../../src/explain/dangers/danger.ts';
import { type PlanStatus, planStatuses } from '../../src/explain/sizing/plan-entry.ts';
import { tightRatio } from '../../src/rank/ranking/signal-state.ts';
import {
  type HeadlineLevel,
  headlineValue,
  maxHeadlines,
  stateNumbers,
} from '../../src/show/service/metrics/overview-gauges.ts';

/** The colors of the page (src/show/web/styles/colors.css), with the same meanings. A number or word always says the same. */
export const colors = {
  good: '#17a37d',
  warning: '#c28500',
  bad: '#ee4d6b',
  over: '#ee6c1f',
  within: '#4a86ee',
  other: '#a874f5',
  neutral: '#7b8799',
} as const;

const fills: Readonly<Record<string, string>> = {
  [colors.bad]: '#c01c3c',
  [colors.warning]: '#f2c566',
  [colors.good]: '#0a6a50',
};

/** The same color as a background, on which Grafana's black or white text has enough contrast. */
export const fillOf = (color: string): string => fills[color] ?? '#465368';

export type Shown = Readonly<Record<string, { readonly text: string; readonly color: string }>>;

/** A value without a color of its own has that of its level. */
export type Worded = Readonly<Record<string, { readonly text: string; readonly color?: string }>>;

const capitalized = (name: string): string => `${name.charAt(0).toUpperCase()}${name.slice(1)}`;

/** The comparator groups in the order in which the kubelet evicts them. */
export const groups: Shown = {
  no_stats: { text: capitalized(groupNames.no_stats), color: colors.other },
  exceeds_request: { text: capitalized(groupNames.exceeds_request), color: colors.over },
  within_request: { text: capitalized(groupNames.within_request), color: colors.within },
  protected: { text: capitalized(groupNames.protected), color: colors.good },
};

/** A workload can also be idle. */
export const workloadGroups: Shown = { ...groups, no_pods: { text: 'No pod now', color: colors.neutral } };

export const noRequest: Shown = { 0: { text: 'None', color: colors.over } };

/** These stand for the infinite ratio of a workload without a request, and for an unknown one. They sort below all ratios. */
export const [withoutRequest, unknownRatio] = [-1, -2];
export const ratioNames: Shown = {
  [withoutRequest]: { text: 'No request', color: colors.over },
  [unknownRatio]: { text: '–', color: 'text' },
};

interface CountLook {
  readonly unit: string;
  readonly decimals: number;
  readonly shown: Worded;
}

/** Shows a count as "None", "1 pod" or "2 pods". */
export function counted(noun: string): CountLook {
  return { unit: `suffix:${noun}s`, decimals: 0, shown: { 0: { text: 'None' }, 1: { text: `1 ${noun}` } } };
}

/** Counts of node failures stop at 10. */
export const nodeFailures: Worded = {
  ...counted('node').shown,
  0: { text: 'No node', color: colors.warning },
  10: { text: '10+ nodes' },
};

export const zeroIsNone: Worded = { 0: { text: 'None' } };

export const evictedNow: Shown = { 0: { text: 'now', color: colors.bad } };

/** A change that is ready is named by its direction: in Kubernetes, "Ready" means healthy. */
export const statuses: Readonly<Record<Exclude<PlanStatus, 'ready'> | 'raise' | 'lower', Shown[string]>> = {
  raise: { text: 'Raise', color: colors.over },
  lower: { text: 'Lower', color: colors.within },
  needs_decision: { text: planStatuses.needs_decision, color: colors.warning },
  fix_the_code: { text: planStatuses.fix_the_code, color: colors.bad },
  set_elsewhere: { text: planStatuses.set_elsewhere, color: colors.neutral },
  unsafe: { text: planStatuses.unsafe, color: colors.bad },
};

/** "No" has no color: it answers one question, and doesn't mean that the node is fine. */
export const yesIsBad: Shown = {
  0: { text: 'no', color: 'text' },
  1: { text: 'yes', color: colors.bad },
};

export const states: Shown = {
  [stateNumbers.evicting]: { text: 'Evicting', color: colors.bad },
  [stateNumbers.tight]: { text: 'Tight', color: colors.warning },
  [stateNumbers.unknown]: { text: 'Unknown', color: colors.neutral },
  [stateNumbers.fine]: { text: 'Fine', color: colors.good },
};

const times: Readonly<Record<HeadlineLevel, Shown[string]>> = {
  now: { text: 'Now', color: colors.bad },
  soon: { text: 'Soon', color: colors.warning },
  any_time: { text: 'Any spike', color: colors.warning },
  past: { text: 'Last hour', color: colors.neutral },
  steady: { text: 'Steady', color: colors.neutral },
  unknown: { text: 'Unknown', color: colors.neutral },
  fine: { text: 'Fine', color: colors.good },
};

export const urgencies: Shown = Object.fromEntries(
  dangerTimes.toReversed().map((when, urgency) => [urgency, times[when]]),
);

export const headlines: Shown = Object.fromEntries(
  Object.entries(times).flatMap(([level, look]) =>
    Array.from({ length: maxHeadlines }, (_, i) => [headlineValue(level as HeadlineLevel, i + 1), look]),
  ),
);

/** Signals keep the kubelet's names. */
export const causes: Shown = {
  memory_limit: { text: 'memory limit', color: 'text' },
  oom_killed: { text: 'OOM kill', color: 'text' },
  storage_limit: { text: 'storage limit', color: 'text' },
};

/** OOM kills must differ from the red of evictions, and orange means over the request. */
export const killColor = '#3bb8d4';

/** For lines that only have to be told apart. Grafana's palette starts with green and includes red. */
export const lineColors: readonly string[] = [colors.within, colors.other, '#3bb8d4', '#b08d57', '#d98fd0'];

export const upDown: Shown = {
  0: { text: 'down', color: colors.bad },
  1: { text: 'up', color: colors.good },
};

/** Shows values by name. With `hasFractions`, a number is named by its whole part. */
export function mappings(table: Worded, hasFractions = false): ValueMapping[] {
  if (!hasFractions) return [{ type: MappingType.ValueToText, options: table }];
  return Object.entries(table).map(([value, result]) => ({
    type: MappingType.RangeToText,
    options: { from: Number(value), to: Number(value) + 0.99, result },
  }));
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
  anyIsBad: [
    [null, 'text'],
    [1, colors.bad],
  ],
  anyIsOver: [
    [null, 'text'],
    [1e-9, colors.over],
  ],
  anyIsWithin: [
    [null, 'text'],
    [1e-9, colors.within],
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
  /** The same in shades, so that a row of cells shows a shape. */
  heat: [
    [null, '#2c4f8f'],
    [0.75, colors.within],
    [1.0001, '#f9c79f'],
    [1.25, '#f59b56'],
    [1.5, colors.over],
    [2, '#a8400a'],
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
  /** Seconds: after three refreshes of a minute the data is stale. */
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

export function thresholds(level: Level, recolor = (color: string) => color): ThresholdsConfigBuilder {
  const own = steps(level).map((step) => ({ ...step, color: recolor(step.color) }));
  return new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(own);
}
