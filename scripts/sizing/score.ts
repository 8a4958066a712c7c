/** Sizes each week of a trace with the code of `review`, and judges it by the days that follow. */
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { type HourlyPeaks, summarizeHourlyPeaks } from '../../src/explain/sizing/hourly-peaks.ts';
import { findLeak } from '../../src/explain/sizing/leaks.ts';
import { type Recommendation, recommendRequest } from '../../src/explain/sizing/recommendation.ts';
import { isWorthRestart } from '../../src/explain/sizing/worth-restart.ts';
import { factsOfOnePod, isLargeRaise } from './one-pod.ts';

const WEEK_HOURS = 168;
const minLaterHours = 72;

export interface Week {
  readonly hours: readonly number[];
  readonly hourly: HourlyPeaks;
  readonly laterPeakBytes: number;
}

/** Weeks without data, in them or after them, are left out. */
export function weeksOf(series: readonly number[]): Week[] {
  const weeks: Week[] = [];
  for (let end = WEEK_HOURS; end + minLaterHours <= series.length; end += WEEK_HOURS) {
    const hours = series.slice(end - WEEK_HOURS, end);
    const hourly = summarizeHourlyPeaks(hours, undefined);
    const later = summarizeHourlyPeaks(series.slice(end, end + WEEK_HOURS), undefined);
    if (hourly && later) weeks.push({ hours, hourly, laterPeakBytes: later.peakBytes });
  }
  return weeks;
}

function recommend({ hours }: Week): Recommendation {
  return recommendRequest(factsOfOnePod(hours, undefined));
}

function dailyPeaks(hours: readonly number[]): number[] {
  const days = Array.from({ length: 7 }, (_, day) => hours.slice(day * 24, (day + 1) * 24));
  return days.flatMap((day) => summarizeHourlyPeaks(day, undefined)?.peakBytes ?? []);
}

type Formula = (week: Week) => number;

/** Without a recommendation, a workload keeps its request, which is taken to be the peak of its first day. */
const evictrank: Formula = (week) => recommend(week).requestBytes ?? dailyPeaks(week.hours)[0] ?? 0;
const krr: Formula = ({ hourly }) => Math.max(100 * mebibyte, hourly.peakBytes * 1.15);

/** The 90th percentile of daily peaks whose weight halves each day, in buckets that start at 10 MB and grow by 5%. */
const vpa: Formula = ({ hours }) => {
  const weighted = dailyPeaks(hours)
    .flatMap((bytes, day) => new Array<number>(2 ** day).fill(bytes))
    .sort((a, b) => a - b);
  const percentileBytes = weighted[Math.ceil(0.9 * weighted.length) - 1] ?? 0;
  let bucketEnd = 0;
  for (let width = 1e7; bucketEnd <= percentileBytes; width *= 1.05) bucketEnd += width;
  return Math.max(250 * mebibyte, bucketEnd * 1.15);
};

const percent = (part: number, whole: number): string =>
  whole === 0 ? '-' : `${((100 * part) / whole).toFixed(1)}%`;

interface Score {
  readonly weeks: number;
  readonly exceeded: string;
  readonly memory: string;
  readonly shortfall: string;
}

function score(weeks: readonly Week[], formula: Formula): Score {
  const sum = (of: Formula): number => weeks.reduce((total, week) => total + of(week), 0);
  const missing: Formula = (week) => Math.max(0, week.laterPeakBytes - formula(week));
  return {
    weeks: weeks.length,
    exceeded: percent(weeks.filter((week) => missing(week) > 0).length, weeks.length),
    memory: percent(
      sum(formula),
      sum(({ hourly }) => hourly.peakBytes * 1.15),
    ),
    shortfall: percent(
      sum(missing),
      sum(({ laterPeakBytes }) => laterPeakBytes),
    ),
  };
}

export function scoreRequests(trace: readonly (readonly number[])[]): Record<string, Score> {
  const weeks = trace.flatMap(weeksOf);
  const isHigh = (week: Week): boolean => recommend(week).confidence === 'high';
  const half = (parity: number): Week[] => trace.filter((_, i) => i % 2 === parity).flatMap(weeksOf);
  const large = weeks.filter(({ hourly }) => hourly.peakBytes > 3200 * mebibyte);
  return {
    evictrank: score(weeks, evictrank),
    "KRR's formula": score(weeks, krr),
    "the VPA's formula": score(weeks, vpa),
    'evictrank, high confidence': score(weeks.filter(isHigh), evictrank),
    'evictrank, the rest': score(
      weeks.filter((week) => !isHigh(week)),
      evictrank,
    ),
    'evictrank, odd rows': score(half(0), evictrank),
    'evictrank, even rows': score(half(1), evictrank),
    'evictrank, weeks from day 4': score(
      trace.flatMap((series) => weeksOf(series.slice(72))),
      evictrank,
    ),
    'evictrank, peaks above 3200Mi': score(large, evictrank),
    "KRR's formula, peaks above 3200Mi": score(large, krr),
  };
}

/** How many weeks are reported as a leak after their usage is made to grow evenly. */
export function scoreLeaks(weeks: readonly Week[]): Record<string, string> {
  const reported = (growth: number): string => {
    const grown = weeks.map(({ hours }) =>
      hours.map((bytes, hour) => bytes * (1 + (growth * hour) / (WEEK_HOURS - 1))),
    );
    return percent(grown.filter((hours) => findLeak(hours) !== undefined).length, weeks.length);
  };
  return { unchanged: reported(0), 'grows by 40%': reported(0.4), doubles: reported(1) };
}

/** A trace has no requests, so each week is tried with these multiples of its median hour. */
const requestFactors = [0.8, 1, 1.25, 1.5, 2];

interface RaiseScore {
  readonly raises: number;
  readonly large: string;
}

/** Counts the raises that are due, and the share of them that would wait for their owner. */
export function scoreRaises(weeks: readonly Week[]): RaiseScore {
  const raises = weeks.flatMap(({ hours, hourly }) =>
    requestFactors.flatMap((factor) => {
      const fromBytes = factor * hourly.medianBytes;
      const facts = factsOfOnePod(hours, fromBytes);
      const toBytes = recommendRequest(facts).requestBytes ?? fromBytes;
      const isDue = toBytes > fromBytes && isWorthRestart(facts, { fromBytes, toBytes });
      return isDue ? { isLarge: isLargeRaise(facts, toBytes) } : [];
    }),
  );
  return {
    raises: raises.length,
    large: percent(raises.filter(({ isLarge }) => isLarge).length, raises.length),
  };
}
