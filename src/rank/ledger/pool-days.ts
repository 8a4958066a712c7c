/** The highest usage of each pool on the days before the window. This is plain data, so a cache can hold it as JSON. */

import { dayMs } from '../../base/foundation/time.ts';
import type { PoolMoment, PoolWeek } from './pool-week.ts';

export interface PoolDay extends Pick<PoolMoment, 'nodes' | 'usedBytes' | 'wholeNodes'> {
  /** It is '' without a cluster label. */
  readonly cluster: string;
  readonly pool: string;
  readonly taints: string;
  readonly atMs: number;
}

/** A day is numbered by its end, like an hour. */
export const dayAt = (timeMs: number): number => Math.ceil(timeMs / dayMs);

export function poolDaysOf({ pools }: PoolWeek): PoolDay[] {
  return [...pools].flatMap(([cluster, ofCluster]) =>
    [...ofCluster].flatMap(([pool, { taints, moments }]) => {
      const highest = new Map<number, PoolDay>();
      for (const [atMs, { nodes, usedBytes, wholeNodes }] of moments) {
        if (usedBytes > (highest.get(dayAt(atMs))?.usedBytes ?? 0))
          highest.set(dayAt(atMs), { cluster, pool, taints, atMs, nodes, usedBytes, wholeNodes });
      }
      return [...highest.values()];
    }),
  );
}
