/** Follows weekly advice for four weeks of a trace. scripts/sizing/README.md describes the method. */
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { recommendRequest } from '../../src/explain/sizing/recommendation.ts';
import { isWorthRestart } from '../../src/explain/sizing/worth-restart.ts';
import { highest } from '../../src/rank/ledger/hour-rows.ts';
import { factsOfOnePod, isLargeRaise } from './one-pod.ts';

const weekHours = 168;
const weeks = 4;
const lookBackDays = 35;
/** Each series is scaled to each of these peaks in its first week, and starts with each of these multiples as its request. */
const peaksMib = [160, 320, 640, 1280, 2560];
const guesses = [0.7, 1.2, 2, 4];
/** Smaller series would swing by their rounding. */
const minPeakBytes = 30 * mebibyte;

/** Returns the request for the coming week, or undefined if a large raise waits for the workload's owner. */
type Advisor = (pastHours: readonly number[], requestBytes: number) => number | undefined;

const evictrank: Advisor = (pastHours, requestBytes) => {
  const lookBack = {
    days: lookBackDays,
    peakBytes: highest(pastHours.slice(-24 * lookBackDays, -weekHours)),
  };
  const facts = { ...factsOfOnePod(pastHours.slice(-weekHours), requestBytes), lookBack };
  const toBytes = recommendRequest(facts).requestBytes ?? requestBytes;
  if (isLargeRaise(facts, toBytes)) return undefined;
  return isWorthRestart(facts, { fromBytes: requestBytes, toBytes }) ? toBytes : requestBytes;
};

const krr: Advisor = (pastHours, requestBytes) => {
  const peakBytes = Math.max(...pastHours.slice(-2 * weekHours));
  const toBytes = Math.max(100 * mebibyte, 1.15 * peakBytes);
  const isLarge = Math.abs(toBytes - requestBytes) >= Math.max(64 * mebibyte, requestBytes / 20);
  return isLarge || peakBytes > requestBytes ? toBytes : requestBytes;
};

const advisors: Readonly<Record<string, Advisor>> = {
  'no changes': (_pastHours, requestBytes) => requestBytes,
  evictrank,
  "KRR's formula": krr,
};

interface TracedWorkload {
  readonly hours: readonly number[];
  readonly firstRequestBytes: number;
}

/** Hours without data are skipped, and a series that ends early starts again. */
function workloadsOf(series: readonly number[]): readonly TracedWorkload[] {
  const known = series.filter((bytes) => !Number.isNaN(bytes));
  const peakBytes = Math.max(...known.slice(0, weekHours));
  if (known.length < weekHours || peakBytes < minPeakBytes) return [];
  return peaksMib.flatMap((peakMib) => {
    const factor = (peakMib * mebibyte) / peakBytes;
    const hours = Array.from(
      { length: weeks * weekHours },
      (_, i) => factor * (known[i % known.length] ?? 0),
    );
    return guesses.map((guess) => ({ hours, firstRequestBytes: guess * peakMib * mebibyte }));
  });
}

/** All are percentages: of the workloads in an average week after the first review, and for memory, of the first requests. */
export type MonthScore = Readonly<Record<'changed' | 'reversed' | 'asked' | 'exceeded' | 'memory', number>>;

function follow(workloads: readonly TracedWorkload[], advise: Advisor): MonthScore {
  const sums = { changed: 0, reversed: 0, asked: 0, exceeded: 0, bytes: 0, firstBytes: 0 };
  for (const { hours, firstRequestBytes } of workloads) {
    let requestBytes = advise(hours.slice(0, weekHours), firstRequestBytes) ?? firstRequestBytes;
    let lastChange = requestBytes - firstRequestBytes;
    for (let week = 2; week <= weeks; week++) {
      const past = hours.slice(0, week * weekHours);
      if (Math.max(...past.slice(-weekHours)) > requestBytes) sums.exceeded++;
      sums.bytes += requestBytes;
      sums.firstBytes += firstRequestBytes;
      const advisedBytes = advise(past, requestBytes);
      if (advisedBytes === undefined) sums.asked++;
      const change = (advisedBytes ?? requestBytes) - requestBytes;
      if (change === 0) continue;
      sums.changed++;
      if (change * lastChange < 0) sums.reversed++;
      requestBytes += change;
      lastChange = change;
    }
  }
  const share = (part: number, whole = (weeks - 1) * workloads.length): number =>
    Math.round((1000 * part) / whole) / 10;
  return {
    changed: share(sums.changed),
    reversed: share(sums.reversed),
    asked: share(sums.asked),
    exceeded: share(sums.exceeded),
    memory: share(sums.bytes, sums.firstBytes),
  };
}

/** Returns the score of each advisor, or none if no series has a week of usable data. */
export function scoreMonth(trace: readonly (readonly number[])[]): ReadonlyMap<string, MonthScore> {
  const workloads = trace.flatMap(workloadsOf);
  if (workloads.length === 0) return new Map();
  return new Map(Object.entries(advisors).map(([name, advise]) => [name, follow(workloads, advise)]));
}
