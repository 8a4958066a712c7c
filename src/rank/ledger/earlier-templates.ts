/** Templates that are kept outside the ledger, with rows that are only as long as their hours. */

import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import type { WorkloadRef } from '../cluster/pods/pod.ts';
import type { KillStep } from '../inputs/incidents/kill-series.ts';
import { type HourRow, highest, listHours, rowOfHours } from './hour-rows.ts';
import { type Template, templateKey } from './ledger.ts';

/** The OOM kills of a container in one hour, by its name at that time. */
export interface HourlyKill {
  readonly hour: number;
  readonly container: string;
  readonly count: number;
}

export function hourlyKillOf({ atMs, container, count }: KillStep): HourlyKill {
  return { hour: hourAt(atMs - 1), container, count };
}

export interface EarlierTemplate extends Template {
  /** The top controller of its pods. It and the creator have the name '' if only the names of the pods are known. */
  readonly owner: WorkloadRef;
  readonly kills: readonly HourlyKill[];
}

/** Copies the hours of a period. Templates with equal specs become one, which has the higher value of each hour. */
export function joinTemplates(all: readonly EarlierTemplate[], period: HourRange): EarlierTemplate[] {
  return [...Map.groupBy(all, ({ spec }) => templateKey(spec)).values()].map((parts) => {
    const { spec, owner } =
      parts.findLast((one) => one.owner.kind !== 'ReplicaSet') ?? (parts[0] as EarlierTemplate);
    const joinRows = (field: 'containerPeaks' | 'columns'): Map<string, HourRow> => {
      const named = Map.groupBy(
        parts.flatMap((part) => [...part[field]]),
        ([name]) => name,
      );
      return new Map(
        [...named].flatMap(([name, rows]) => {
          const row = joinedRow(
            rows.map(([, one]) => one),
            period,
          );
          return row ? [[name, row] as const] : [];
        }),
      );
    };
    return {
      spec,
      owner,
      firstHour: parts.reduce((hour, { firstHour }) => Math.min(hour, firstHour), Infinity),
      lastHour: Math.min(period.last, highest(parts.map(({ lastHour }) => lastHour))),
      writes: 0,
      podPeaks: joinedRow(
        parts.flatMap(({ podPeaks }) => podPeaks ?? []),
        period,
      ),
      containerPeaks: joinRows('containerPeaks'),
      columns: joinRows('columns'),
      kills: joinedKills(parts).filter(({ hour }) => hour <= period.last),
    };
  });
}

/** Two reads of an hour have the same kills, so the higher count wins. */
function joinedKills(parts: readonly EarlierTemplate[]): HourlyKill[] {
  const joined = new Map<string, HourlyKill>();
  for (const { kills } of parts)
    for (const [key, same] of Map.groupBy(kills, ({ hour, container }) => `${hour} ${container}`)) {
      const count = same.reduce((sum, kill) => sum + kill.count, 0);
      if (count >= (joined.get(key)?.count ?? 0)) joined.set(key, { ...(same[0] as HourlyKill), count });
    }
  return [...joined.values()];
}

function joinedRow(rows: readonly HourRow[], period: HourRange): HourRow | undefined {
  const hours = listHours(undefined, period);
  for (const row of rows) {
    const first = Math.max(period.first, row.lastHour - row.block.hoursKept + 1);
    const last = Math.min(period.last, row.lastHour);
    for (const [i, value] of first > last ? [] : listHours(row, { first, last }).entries()) {
      const place = first - period.first + i;
      if (value >= 0 && !((hours[place] as number) >= value)) hours[place] = value;
    }
  }
  return rowOfHours(hours, period.first);
}
