/** What must hold for the pools of every week. */
import { isDeepStrictEqual } from 'node:util';
import { hourMs, weekMs } from '../../../demo/cluster/units.ts';
import { type Period, sum } from '../simulation/truth.ts';
import type { Invariant, Observation } from './observation.ts';
import type { PoolRow } from './product.ts';
import {
  type Pool,
  reachOf,
  requestedAt,
  resourceNames,
  staysWithinRequests,
  timesIn,
  timeText,
  usableNodes,
} from './truth.ts';

/** A row of a review, next to the truth. */
interface Judged {
  readonly pool: Pool;
  readonly row: PoolRow;
  /** Ends at the review. */
  readonly window: Period;
  readonly title: string;
}

/** One for each review and each pool that had nodes then. */
function judgedRows({ week, reviews }: Observation): Judged[] {
  return reviews.flatMap(({ atMs, pools: rows }) =>
    week.pools.flatMap((pool) => {
      const group = usableNodes(pool.nodes, atMs)[0]?.group;
      if (group === undefined) return [];
      const title = `${group} on ${timeText(atMs)}`;
      const row = rows.find((candidate) => candidate.pool === group);
      if (row === undefined) throw new Error(`the review has no row for ${title}`);
      return { pool, row, title, window: { fromMs: atMs - weekMs, untilMs: atMs } };
    }),
  );
}

/** Fixed pools count with the usable nodes of the review's time, and the others with those of each hour. */
function shortageWithout(lost: number, { pool, window }: Judged, all: readonly Pool[]): string | undefined {
  for (const atMs of timesIn(window, hourMs)) {
    for (const resource of resourceNames) {
      const free = reachOf(pool, all).map(
        ({ nodes, pods, size, autoscaler }) =>
          usableNodes(nodes, autoscaler ? atMs : window.untilMs).length * size[resource] -
          requestedAt(pods, resource, atMs),
      );
      if (sum(free) < lost * pool.size[resource]) return `${resource} is short on ${timeText(atMs)}`;
    }
  }
  return undefined;
}

/** With one node less, it would never have been more than half requested. A group that is younger than the window can't show that. */
function hasPlentyOfRoom({ pool: { name, nodes, pods, size, autoscaler }, row, window }: Judged): boolean {
  const others = usableNodes(nodes, window.untilMs).length - 1;
  const isHalfEmpty = (atMs: number): boolean =>
    resourceNames.every((resource) => requestedAt(pods, resource, atMs) <= (others * size[resource]) / 2);
  return !autoscaler && others > 0 && row.pool === name && timesIn(window, hourMs).every(isHalfEmpty);
}

const conclusionOf = ({ row }: Judged): string => `${row.verdict} with ${row.spareNodes} spare nodes`;

function weeklyGauges(scrape: string): Map<string, number> {
  const lines = scrape.matchAll(
    /^(evictrank_(?:pool|spare|cluster_memory|workload|namespace|team).*) (\S+)$/gm,
  );
  return new Map([...lines].map(([, series = '', value]) => [series, Number(value)]));
}

export const capacityInvariants: Readonly<Record<string, Invariant>> = {
  'in a week that repeats, the hour of the review changes no verdict'(seen) {
    const rows = judgedRows(seen).filter(({ pool }) =>
      reachOf(pool, seen.week.pools).every(({ repeats }) => repeats),
    );
    return rows.flatMap((later) => {
      const first = rows.find(({ pool }) => pool === later.pool) ?? later;
      if (first === later) return [];
      return (
        conclusionOf(first) === conclusionOf(later) ||
        `${first.title} is ${conclusionOf(first)}, but ${later.title} is ${conclusionOf(later)}`
      );
    });
  },

  'a pool whose pods stay within their requests is not under-requested': (seen) =>
    judgedRows(seen)
      .filter(({ pool, window }) => staysWithinRequests(pool, window))
      .map(({ row, title }) => row.verdict !== 'under_requested' || title),

  'without the spare nodes, the requests of every hour fit': (seen) =>
    judgedRows(seen).flatMap((judged) => {
      const { spareNodes } = judged.row;
      if (!spareNodes) return [];
      const shortage = shortageWithout(spareNodes, judged, seen.week.pools);
      return shortage === undefined || `${judged.title} has ${spareNodes} spare nodes, but ${shortage}`;
    }),

  'a pool with plenty of room has a spare node': (seen) =>
    judgedRows(seen)
      .filter(hasPlentyOfRoom)
      .map((judged) => Boolean(judged.row.spareNodes) || `${judged.title} is ${conclusionOf(judged)}`),

  'only a pool with an autoscaler is said to scale': (seen) =>
    judgedRows(seen).map(
      ({ pool, row, title }) =>
        row.isAutoscaled === (pool.autoscaler !== undefined) ||
        `${title} has isAutoscaled: ${row.isAutoscaled}`,
    ),

  "what happens in a tainted pool changes nothing in the others' rows": ({
    week,
    reviews,
    alternativeReview,
  }) =>
    (reviews.at(-1)?.pools ?? [])
      .filter(({ pool }) => !pool.startsWith(week.alternative.name))
      .map((row) => {
        const other = new Map(
          Object.entries(alternativeReview.pools.find(({ pool }) => pool === row.pool) ?? {}),
        );
        const changes = Object.entries(row)
          .filter(([field, value]) => !isDeepStrictEqual(value, other.get(field)))
          .map(
            ([field, value]) =>
              `${field} from ${JSON.stringify(value)} to ${JSON.stringify(other.get(field))}`,
          );
        return changes.length === 0 || `${row.pool} changes ${changes.join(', ')}`;
      }),

  'a service that ran all week agrees with a new one'({ oldScrape, newScrape }) {
    const [ofOld, ofNew] = [weeklyGauges(oldScrape), weeklyGauges(newScrape)];
    return [...new Set([...ofOld.keys(), ...ofNew.keys()])].map(
      (series) =>
        ofOld.get(series) === ofNew.get(series) ||
        `${series} is ${ofOld.get(series)}, but ${ofNew.get(series)} in the new one`,
    );
  },
};
