/**
 * One limit for all queries of a process. Each client has a lane, and a free place goes to the most urgent lane that waits.
 *
 * A busy store that refuses a query lowers the limit to four, and further refusals halve it. It then rises again with time.
 */
import { minuteMs } from '../foundation/time.ts';
import type { PrometheusSettings } from './settings.ts';

/** The present, the core's history, a request to the service's API, and what only the extras need. */
export type Purpose = 'core' | 'peaks' | 'request' | 'history' | 'extra';

/** The right to send one query. */
export interface Place extends Disposable {
  /** Reports that a busy store has refused the query. Returns true if the limit is now lower, so that it should queue again. */
  refused(): boolean;
}

export interface QueryLimiter {
  /** Adds a lane, and returns the function that waits for a place in it. */
  lane(purpose: Purpose): () => Promise<Place>;
  notePods(count: number): void;
  /** Whether more pods were listed than a small cluster has. */
  isLarge(): boolean;
}

interface Lane {
  readonly tier: number;
  readonly waiting: ((place: Place) => void)[];
  running: number;
}

const tiers: Readonly<Record<Purpose, number>> = { core: 0, peaks: 1, request: 1, history: 2, extra: 2 };
/** The share of the limit that a tier and all later ones may fill together. The core thus has room even if the extras hang. */
const shares = [1, 3 / 4, 1 / 2] as const;

const usual = 4;
/** Prometheus runs 20 queries at once by default, and has other users. */
const ofService = 16;
const maxSmallPods = 5_000;
const msPerRise = 10_000;

/**
 * A distant store is slow because of its round trips. With up to 1,000 pods, a short query takes milliseconds, so most open ones are
 * on their way. In a large cluster, they take seconds, and would time out if they shared the store's CPUs with many others.
 */
function ofCommand(pods = Infinity): number {
  if (pods > maxSmallPods) return usual;
  return pods > 1_000 ? 16 : 32;
}

export function createQueryLimiter(
  { prometheusConcurrency: given }: Pick<PrometheusSettings, 'prometheusConcurrency'>,
  user: 'command' | 'service',
): QueryLimiter {
  /** The lanes that wait. The one that was served last is at the end. */
  const queue = new Set<Lane>();
  /** For each tier, the running queries of it and all later ones. */
  const running = shares.map(() => 0);
  let pods: number | undefined;
  let lowered = { to: Infinity, atMs: 0 };
  let refusedAloneAtMs = -Infinity;

  function limit(): number {
    const most = given === 'auto' ? (user === 'service' ? ofService : ofCommand(pods)) : given;
    return Math.min(most, lowered.to + Math.floor((performance.now() - lowered.atMs) / msPerRise));
  }

  function hasRoom({ tier, running: own }: Lane, atOnce: number): boolean {
    const places = shares.map((share) => Math.max(1, Math.floor(share * atOnce)));
    const ofLane = user === 'service' && given === 'auto' ? usual : Infinity;
    // An extra whose queries hang leaves room for the others.
    if (own >= (tier === tiers.extra ? Math.ceil(Number(places[tier]) / 2) : ofLane)) return false;
    return places.every((most, i) => i > tier || Number(running[i]) < most);
  }

  function count(lane: Lane, change: number): void {
    lane.running += change;
    for (let i = 0; i <= lane.tier; i++) running[i] = Number(running[i]) + change;
  }

  function slowDown(sentAtOnce: number): boolean {
    const [atOnce, atMs] = [limit(), performance.now()];
    // A store that refuses a single query is not merely busy, so fewer than the usual number would only slow down the others.
    if (sentAtOnce === 1) refusedAloneAtMs = atMs;
    if (atMs - refusedAloneAtMs < minuteMs || Math.min(atOnce, sentAtOnce) > usual)
      lowered = { to: usual, atMs };
    else if (atOnce >= sentAtOnce && Number(running[0]) > 1)
      lowered = { to: Math.ceil(sentAtOnce / 2), atMs };
    return limit() < sentAtOnce;
  }

  function admit(): void {
    const atOnce = limit();
    for (;;) {
      const [lane] = [...queue].filter((one) => hasRoom(one, atOnce)).sort((a, b) => a.tier - b.tier);
      if (lane === undefined) return;
      count(lane, 1);
      lane.waiting.shift()?.({
        refused: () => slowDown(atOnce),
        [Symbol.dispose]() {
          count(lane, -1);
          admit();
        },
      });
      queue.delete(lane);
      if (lane.waiting.length > 0) queue.add(lane);
    }
  }

  return {
    lane(purpose) {
      const lane: Lane = { tier: tiers[purpose], waiting: [], running: 0 };
      return () =>
        new Promise((resolve) => {
          lane.waiting.push(resolve);
          queue.add(lane);
          admit();
        });
    },
    notePods(listed) {
      // Later lists may have only the new pods, or those of one node.
      pods = Math.max(pods ?? 0, listed);
    },
    isLarge: () => (pods ?? 0) > maxSmallPods,
  };
}
