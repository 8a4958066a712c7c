/** What can go wrong between the cluster and evictrank. To add a fault, add a row. None knows the cluster's events. */
import { hashOf } from '../../../demo/cluster/random.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { extraQueries, presentQueries, ratioQueries } from './queries.ts';
import type { Random } from './random.ts';
import { isDuring, type Period } from './truth.ts';

/** `state-0` and `state-1` are the shards of kube-state-metrics. Each node has `cadvisor-…` and `kubelet-…`. */
export type TargetName = string;

export interface Query {
  /** Only for queries of the service. */
  readonly id: string | undefined;
  readonly text: string;
  readonly isRange: boolean;
}

/** During its period, the store is not healthy. */
export interface Fault extends Period {
  readonly text: string;
  /** Set if queries about the present may find nothing, so that refreshes may fail. */
  readonly hidesPresent?: boolean;
  /** When the samples of a scrape reach the store. */
  arrivalMs?(target: TargetName, scrapedMs: number): number;
  failsScrape?(target: TargetName, atMs: number): boolean;
  /** Older samples exist only downsampled. */
  readonly rawFromMs?: number;
  /** Set if only this query is hit. */
  readonly queryId?: string;
  /** Set if `answer` can say `slow` or `hangs`. */
  readonly isSlow?: boolean;
  /** Called during its period. At the next refresh, a `slow` query of the history is answered, and one that `hangs` times out. */
  answer?(query: Query): 'empty' | 'slow' | 'hangs' | keyof typeof errors | undefined;
}

export const errors = {
  unavailable: [503, 'unavailable', 'the store is starting'],
  timeout: [503, 'timeout', 'query timed out in expression evaluation'],
  refused: [422, 'execution', 'query processing would load too many samples into memory'],
} as const;

export interface Setting {
  readonly random: Random;
  /** A random time while the service runs. */
  readonly atMs: number;
  readonly startMs: number;
  readonly windowMs: number;
}

const minutesFrom = (fromMs: number, minutes: number): Period => ({
  fromMs,
  untilMs: fromMs + minutes * minuteMs,
});

export type FaultKinds = Readonly<Record<string, (setting: Setting) => Fault>>;

export const faults = {
  // Below five minutes, queries still find samples, so that nothing fails.
  'short lag': (setting) => lag(setting, setting.random.pick([1.5, 2.5, 3, 3.5])),
  'lag near five minutes': (setting) => lag(setting, setting.random.pick([3.5, 4, 4.5])),
  'long lag': (setting) => lag(setting, setting.random.pick([6, 8, 15, 30])),
  stall({ random, atMs }) {
    const period = minutesFrom(atMs, random.between(3, 30));
    return {
      ...period,
      text: 'no samples arrive, and then all at once',
      hidesPresent: true,
      arrivalMs: (_target, scrapedMs) => (isDuring(period, scrapedMs) ? period.untilMs : scrapedMs),
    };
  },
  backfill({ random, atMs, startMs, windowMs }) {
    const hours = random.between(2, windowMs / hourMs / 2 - 1);
    const hoursAgo = random.between(hours + 1, windowMs / hourMs - 2);
    const gap = minutesFrom(startMs - hoursAgo * hourMs, hours * 60);
    return {
      fromMs: gap.fromMs,
      untilMs: atMs,
      text: `the first ${hours} hours of this period are missing until its end`,
      arrivalMs: (_target, scrapedMs) => (isDuring(gap, scrapedMs) ? atMs : scrapedMs),
    };
  },
  'missing shard'({ random, atMs }) {
    const shards = random.pick(['state-0', 'state-1', 'state-0', 'state-1', 'state']);
    const period = minutesFrom(atMs, random.between(2, 15));
    return {
      ...period,
      text: `scrapes of ${shards} fail`,
      hidesPresent: true,
      failsScrape: (target, scrapeMs) => target.startsWith(shards) && isDuring(period, scrapeMs),
    };
  },
  'unsteady shard'({ random, atMs, startMs }) {
    const shard = random.pick(['state-0', 'state-1']);
    const period = { fromMs: startMs - 2 * minuteMs, untilMs: atMs };
    const cycleMs = random.between(4, 11) * minuteMs;
    return {
      ...period,
      text: `scrapes of ${shard} fail for 2 min in every ${cycleMs / minuteMs}`,
      hidesPresent: true,
      failsScrape: (target, scrapeMs) =>
        target === shard && isDuring(period, scrapeMs) && scrapeMs % cycleMs < 2 * minuteMs,
    };
  },
  'short raw retention'({ random, startMs, windowMs }) {
    const hours = random.between(6, windowMs / hourMs - 3);
    const rawFromMs = Math.floor(startMs / hourMs - hours) * hourMs;
    return { fromMs: rawFromMs, untilMs: Infinity, text: 'older samples are downsampled', rawFromMs };
  },
  'empty answers'({ random, atMs }) {
    const isOnlyRanges = random.chance(0.5);
    return {
      ...minutesFrom(atMs, random.between(2, 20)),
      text: `${isOnlyRanges ? 'range' : 'all'} queries find nothing`,
      answer: ({ isRange }) => (isRange || !isOnlyRanges ? 'empty' : undefined),
    };
  },
  'failed queries'({ random, atMs }) {
    const error = random.pick(Object.keys(errors) as (keyof typeof errors)[]);
    const [which, isHit] = someQueries(random);
    return {
      ...minutesFrom(atMs, random.between(2, 25)),
      text: `${which} fail: ${error}`,
      answer: (query) => (isHit(query) ? error : undefined),
    };
  },
  'slow queries'({ random, atMs }) {
    const [which, isHit] = someQueries(random);
    return {
      ...minutesFrom(atMs, random.between(5, 25)),
      text: `in the history, ${which} take a refresh interval`,
      isSlow: true,
      answer: (query) => (isHit(query) ? 'slow' : undefined),
    };
  },
} satisfies FaultKinds;

/** Often from the start, when the service has no earlier answer to use. */
export function oneQueryFault({ random, atMs, startMs }: Setting): Fault {
  const queryId = random.pick(
    random.pick([presentQueries, ratioQueries, extraQueries, extraQueries, extraQueries]),
  );
  const hang = presentQueries.includes(queryId) ? 'timeout' : 'hangs';
  const outcome = random.pick([hang, hang, 'unavailable', 'refused'] as const);
  return {
    fromMs: random.pick([startMs, atMs]),
    untilMs: atMs + random.between(5, 20) * minuteMs,
    text: `${queryId}: ${outcome}`,
    queryId,
    isSlow: outcome === 'hangs',
    answer: ({ id }) => (id === queryId ? outcome : undefined),
  };
}

function lag({ random, atMs, startMs }: Setting, minutes: number): Fault {
  const prefix = random.pick(['', '', '', 'state', 'cadvisor']);
  const untilMs = atMs + Math.max(minutes, random.between(5, 25)) * minuteMs;
  const period = { fromMs: random.pick([atMs, startMs - 10 * minuteMs]), untilMs };
  return {
    ...period,
    text: `samples of ${prefix || 'all targets'} arrive ${minutes} min late`,
    // The newest sample is up to a scrape older than the lag.
    hidesPresent: minutes >= 4,
    arrivalMs: (target, scrapedMs) =>
      target.startsWith(prefix) && isDuring(period, scrapedMs)
        ? Math.min(scrapedMs + minutes * minuteMs, untilMs)
        : scrapedMs,
  };
}

/** Chooses by kind or by a hash of the text, so that no fault depends on how a query is written. */
function someQueries(random: Random): readonly [string, (query: Query) => boolean] {
  const salt = random.between(0, 1_000_000);
  return random.pick<readonly [string, (query: Query) => boolean]>([
    ['all queries', () => true],
    ['range queries', ({ isRange }) => isRange],
    ['a third of the range queries', ({ isRange, text }) => isRange && hashOf(salt + text) % 3 === 0],
    ['a tenth of the queries', ({ text }) => hashOf(salt + text) % 10 === 0],
  ]);
}
