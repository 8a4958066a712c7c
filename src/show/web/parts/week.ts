/** The evictions and OOM kills of the last seven days, in one form. */

import { dayMs } from '../../../base/foundation/time.ts';
import { spanText, workloadName } from '../../../explain/dangers/wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { DangerList } from '../../answers/incidents/dangers.ts';
import type { KillList, KillRow } from '../../answers/incidents/kills.ts';
import type { EvictionList } from '../../answers/incidents/past.ts';
import { apiPath } from '../address.ts';
import { useResource } from '../service.tsx';
import { isDated } from './incidents.ts';

export const weekDays = 7;

/** How far back the store answered a search for a week of kills. */
export function periodOfKills({ dataSeconds }: KillList): string {
  return spanText(dataSeconds ? 1000 * dataSeconds : weekDays * dayMs);
}

export interface End {
  /** The workload, or the node if the pods are unknown. */
  readonly name: string;
  /** NaN = unknown. */
  readonly atMs: number;
  readonly count: number;
}

export interface WeekOfEnds {
  readonly data: readonly End[] | undefined;
  readonly error: Error | undefined;
  /** True if the series that show these ends are missing, so that there may be more. */
  readonly isPartial?: boolean;
}

export interface Week {
  readonly nowMs: number;
  /** The part of the week that has data, such as `2 days`. Undefined until that is known. */
  readonly period: string | undefined;
  /** How many of its last days have data. */
  readonly days: number;
  readonly evictions: WeekOfEnds;
  readonly kills: WeekOfEnds;
  readonly caveats: readonly string[];
}

/** Reading a week is costly for Prometheus, so an answer is kept this long, unless the dangers show a new eviction or kill. */
const keptMs = 15 * 60_000;

export function useWeek({ dangers, evaluatedAt }: DangerList, cluster: string | null): Week {
  const nowMs = Date.parse(evaluatedAt);
  const lastEnd = dangers
    .map(({ lastEndAt }) => lastEndAt ?? '')
    .sort()
    .at(-1);
  const version = `${Math.floor(nowMs / keptMs)} ${lastEnd}`;
  const query = { since: `${weekDays}d`, cluster };
  const evicted = useResource<EvictionList>('evictions', apiPath(['evictions'], query), { version });
  const killed = useResource<KillList>('OOM kills', apiPath(['kills'], query), { version });
  return {
    nowMs,
    period: killed.data && periodOfKills(killed.data),
    days: Math.ceil((1000 * (killed.data?.dataSeconds ?? 0)) / dayMs) || weekDays,
    evictions: {
      data: evicted.data && evictionEnds(evicted.data),
      error: evicted.error,
      isPartial: evicted.data?.isCollected === false,
    },
    kills: {
      data: killed.data?.kills.map((kill) => endOf(kill, kill.time)),
      error: killed.error,
      isPartial: killed.data?.isCollected === false,
    },
    caveats: [...new Set([...(evicted.data?.caveats ?? []), ...(killed.data?.caveats ?? [])])],
  };
}

function evictionEnds({ evictions, unattributed }: EvictionList): readonly End[] {
  return [
    ...evictions.map((eviction) => endOf(eviction, eviction.before)),
    ...unattributed.filter(isDated).map(({ cluster, node, before, count }) => ({
      name: fullName({ cluster, name: node }),
      atMs: Date.parse(before),
      count,
    })),
  ];
}

type EndedPod = Pick<KillRow, 'cluster' | 'namespace' | 'pod' | 'workload'>;

function endOf({ cluster, namespace, pod, workload }: EndedPod, time: string | null): End {
  const name = workloadName({ namespace, name: pod, workload: workload ?? undefined });
  return { name: fullName({ cluster, name }), atMs: Date.parse(time ?? ''), count: 1 };
}
