// Compares the ratio alert with two plain rules: node scripts/sizing/ratio-alerts.ts TRACE.csv[.gz]

import { describeError } from '../../src/base/foundation/errors.ts';
import { fileLimits } from '../../src/base/foundation/file-limits.ts';
import { readText } from '../../src/base/foundation/files.ts';
import { parseDurationMs } from '../../src/base/foundation/time.ts';
import { sumsOf } from '../../src/explain/sizing/lasting-excess.ts';
import { excessOfHours, largeHours, timeOverOf } from '../../src/explain/sizing/time-over.ts';
import { overRequestThresholds } from '../../src/plan/review/excess.ts';
import { usageStepMs } from '../../src/rank/inputs/workloads/usage-steps.ts';
import { defaultRuleSettings } from '../../src/show/alerts/rules.ts';
import { overRequestAlert, workloadAlerts } from '../../src/show/alerts/workload-alerts.ts';
import { parseSamples, TraceError } from './trace.ts';

const stepMs = 5 * 60_000;
const [hour, day, week] = [12, 288, 2016];
/** Traces have no requests, so each series is tried with these multiples of its first week's median. */
const requestFactors = [0.8, 1, 1.25, 1.5, 2];

/** For each sample from the end of the first week on. */
type Timeline = readonly boolean[];
type Rule = (usage: readonly number[], request: number) => Timeline;

/** As Prometheus applies `for` and `keep_firing_for`. */
function firing(condition: Timeline, wait = '0s', hold = '0s'): Timeline {
  const [waitSteps = 0, holdSteps = 0] = [wait, hold].map((text) => (parseDurationMs(text) ?? 0) / stepMs);
  let [trueSteps, falseSteps, isFiring] = [0, 0, false];
  return condition.map((holds) => {
    trueSteps = holds ? trueSteps + 1 : 0;
    falseSteps = holds ? 0 : falseSteps + 1;
    isFiring = isFiring ? falseSteps <= holdSteps : trueSteps > waitSteps;
    return isFiring;
  });
}

/** Judges the week before each full hour. `holds` gets the number of its samples above `bytes`. */
function byWeek(
  usage: readonly number[],
  bytes: number,
  holds: (above: number, first: number) => boolean,
): Timeline {
  const countAbove = sumsOf(usage.map((used) => Number(used > bytes)));
  let last = false;
  return usage.slice(week).map((_, i) => {
    if (i % hour === 0) last = holds(countAbove(i, i + week), i);
    return last;
  });
}

const alert = workloadAlerts(defaultRuleSettings).find((one) => one.alert === overRequestAlert);
const above: Rule = (usage, request) => usage.slice(week).map((bytes) => bytes > request);

/** The alert, as the service measures it. */
function ownRule(usage: readonly number[], request: number): Timeline {
  const { ratio, share, timeOver } = overRequestThresholds;
  const hours = Array.from({ length: usage.length / hour }, (_, index) => {
    const own = usage.slice(index * hour, (index + 1) * hour);
    if (!own.some((bytes) => bytes > request))
      return { exceeded: own.some((bytes) => bytes >= 0) ? Infinity : Number.NaN, samples: 0, over: 0 };
    const read = own.filter((bytes, i) => bytes >= 0 && ((index * hour + i) * stepMs) % usageStepMs < stepMs);
    return {
      exceeded: request,
      peak: Math.max(...own.filter((bytes) => bytes >= 0)),
      samples: read.length,
      over: read.filter((bytes) => bytes > request).length,
    };
  });
  const condition = byWeek(usage, ratio * request, (samplesAbove, first) => {
    if (samplesAbove === 0) return false;
    const ofWeek = hours.slice(first / hour, (first + week) / hour);
    const requests = ofWeek.map(({ exceeded }) => exceeded);
    const time = timeOverOf(requests, {
      samples: ofWeek.map(({ samples }) => samples),
      over: ofWeek.map(({ over }) => over),
      large: largeHours(
        ofWeek.map(({ peak = 0 }) => peak),
        requests,
      ),
    });
    return time
      ? time.lasting.ratio > share
      : excessOfHours([...requests, Number.NaN]).byHours.ratio > timeOver;
  });
  return firing(condition, alert?.for, alert?.keepFiringFor);
}

const rules: Readonly<Record<string, Rule>> = {
  evictrank: ownRule,
  '7-day peak': (usage, request) => byWeek(usage, request, (samples) => samples > 0),
  '15 minutes': (usage, request) => firing(above(usage, request), '15m'),
};

const quarterOfWeek: Rule = (usage, bytes) => byWeek(usage, bytes, (samples) => samples > week / 4);
const excesses: Readonly<Record<string, Rule>> = {
  '10% over, quarter of a week': (usage, request) => quarterOfWeek(usage, 1.1 * request),
  'over, quarter of a week': quarterOfWeek,
  '10% over, a day on end': (usage, request) => firing(above(usage, 1.1 * request), '24h'),
};

function startsOf(line: Timeline): number[] {
  const starts: number[] = [];
  for (let i = 0; i < line.length; i++) if (line[i] && !line[i - 1]) starts.push(i);
  return starts;
}

/** For each excess, whether the rule fired while it lasted, or within a day of it. */
function caught(excess: Timeline, fired: Timeline): boolean[] {
  return startsOf(excess).map((start) =>
    fired.slice(Math.max(0, start - day), [...excess, false].indexOf(false, start) + day).includes(true),
  );
}

/** Hours until the rule fires after usage has tripled, and until it ends after a week of that. */
function delays(series: readonly (readonly number[])[], rule: Rule): Record<string, string> {
  const runs = series.flatMap((usage) => {
    const usual = usage.slice(0, week);
    if (!usual.every((bytes) => bytes > 0)) return [];
    // Only series that the release takes from always within this request to always over it.
    const request = Math.max(...usual);
    const tripled = usual.map((bytes) => 3 * bytes);
    return tripled.every((bytes) => bytes > request)
      ? [rule([usual, tripled, usual, usual].flat(), request)]
      : [];
  });
  const longest = (stepsOf: (fired: Timeline) => number): string =>
    (Math.max(...runs.map(stepsOf)) / hour).toFixed(1);
  return runs.length === 0
    ? {}
    : {
        'tripled series': String(runs.length),
        'hours to fire': longest((fired) => [...fired, true].indexOf(true)),
        'hours to end': longest((fired) => fired.lastIndexOf(true) + 1 - week),
      };
}

function score(series: readonly (readonly number[])[], rule: Rule): Record<string, string> {
  const runs = series.flatMap((usage) => {
    const known = usage
      .slice(0, week)
      .filter((bytes) => bytes >= 0)
      .sort((a, b) => a - b);
    const median = known[known.length >> 1];
    return median
      ? requestFactors.map((factor) => ({
          usage,
          request: factor * median,
          fired: rule(usage, factor * median),
        }))
      : [];
  });
  const sum = (count: (fired: Timeline) => number): number =>
    runs.reduce((total, { fired }) => total + count(fired), 0);
  const steps = sum(({ length }) => length);
  const shares = Object.entries(excesses).map(([name, excess]) => {
    const all = runs.flatMap(({ usage, request, fired }) => caught(excess(usage, request), fired));
    return [name, `${all.filter(Boolean).length} of ${all.length}`];
  });
  return {
    'notifications per 100 and week': ((100 * week * sum((fired) => startsOf(fired).length)) / steps).toFixed(
      1,
    ),
    'open, %': ((100 * sum((fired) => fired.filter(Boolean).length)) / steps).toFixed(0),
    ...Object.fromEntries(shares),
    ...delays(series, rule),
  };
}

try {
  const [file] = process.argv.slice(2);
  if (file === undefined) throw new TraceError('usage: node scripts/sizing/ratio-alerts.ts TRACE.csv[.gz]');
  const { minutes, series } = parseSamples(await readText(file, fileLimits.snapshotBytes));
  if (minutes.length <= week || minutes.some((minute, i) => minute !== 5 * i))
    throw new TraceError('the trace needs more than a week in steps of five minutes');
  console.table(Object.fromEntries(Object.entries(rules).map(([name, rule]) => [name, score(series, rule)])));
} catch (error) {
  console.error(describeError(error));
  process.exitCode = 1;
}
