import { groupBy } from '../../../base/foundation/maps.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { workloadName } from '../../../explain/dangers/wording.ts';
import { shortageName } from '../../../explain/incidents/ended-for.ts';
import { calmMs } from '../../../explain/incidents/incident.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import type { KillRow } from '../../answers/incidents/kills.ts';
import type { EvictionRow, UnattributedRow } from '../../answers/incidents/past.ts';

/** Each newest first. */
export interface Ends {
  readonly evictions: readonly EvictionRow[];
  readonly unattributed: readonly UnattributedRow[];
  readonly kills: readonly KillRow[];
}

/** Has either kills or evictions. */
export interface Incident extends Ends {
  readonly key: string;
  readonly cluster: string | undefined;
  /** Null for kills that are not known to be due to a node. */
  readonly node: string | null;
  readonly count: number;
  /** The workloads. */
  readonly hit: readonly string[];
  /** What the pods were evicted for. */
  readonly shortage?: string | undefined;
  /** Those that are known, newest first. */
  readonly timesMs: readonly number[];
}

type Counted = EvictionRow | UnattributedRow;

const isOfPod = (row: Counted): row is EvictionRow => 'pod' in row;
const timeOf = ({ before }: Counted): number => Date.parse(before);
const shortageOf = (row: Counted): string | undefined =>
  shortageName((isOfPod(row) && row.possibleSignals) || [row.signal ?? '']);

function workloadsOf(rows: readonly (EvictionRow | KillRow)[]): string[] {
  const names = rows.map(({ namespace, pod, workload }) =>
    workloadName({ namespace, name: pod, workload: workload ?? undefined }),
  );
  return [...new Set(names)];
}

/** The latest first. */
export function incidentsOf({ evictions, unattributed, kills }: Ends): readonly Incident[] {
  const all = [...evictionIncidents([...evictions, ...unattributed]), ...killIncidents(kills)];
  return sortBy(all, ({ timesMs }) => timesMs[0], { isDescending: true });
}

/** A node's evictions for one resource until it is calm. If that recurs with the same workloads, it is still one problem. */
function evictionIncidents(rows: readonly Counted[]): Incident[] {
  const placeOf = (row: Counted): string => joinKey(row.cluster, row.node, shortageOf(row));
  const places = groupBy(sortBy(rows, timeOf, { isDescending: true }), placeOf);
  return [...places].flatMap(([place, placeIncidents]) => {
    const alike = groupBy(burstsOf(placeIncidents), (burst) =>
      workloadsOf(burst.filter(isOfPod)).sort(compareText).join(),
    );
    return [...alike].map(([names, bursts]) => evictionIncident(joinKey(place, names), bursts.flat()));
  });
}

function burstsOf(newestFirst: readonly Counted[]): Counted[][] {
  const bursts: Counted[][] = [];
  for (const [i, row] of newestFirst.entries()) {
    const later = newestFirst[i - 1];
    if (later === undefined || timeOf(later) - timeOf(row) > calmMs) bursts.push([]);
    bursts.at(-1)?.push(row);
  }
  return bursts;
}

function evictionIncident(key: string, rows: readonly Counted[]): Incident {
  const last = rows[0] as Counted;
  const evictions = rows.filter(isOfPod);
  const unattributed = rows.filter((row) => 'count' in row);
  return {
    key,
    evictions,
    unattributed,
    kills: [],
    cluster: last.cluster,
    node: last.node,
    count: unattributed.reduce((sum, row) => sum + row.count, evictions.length),
    hit: workloadsOf(evictions),
    shortage: shortageOf(last),
    timesMs: rows.map(timeOf),
  };
}

/** By node if that ran out of memory, or else by workload. */
function killIncidents(rows: readonly KillRow[]): Incident[] {
  const nodeOf = ({ cause, node }: KillRow): string | null => (cause === 'node' ? node : null);
  const groups = groupBy(rows, (row) => joinKey(row.cluster, nodeOf(row) ?? workloadsOf([row])[0]));
  return [...groups].map(([key, kills]) => {
    const last = kills[0] as KillRow;
    return {
      key,
      kills,
      evictions: [],
      unattributed: [],
      cluster: last.cluster,
      node: nodeOf(last),
      count: kills.length,
      hit: workloadsOf(kills),
      timesMs: kills.flatMap(({ time }) => (time === null ? [] : Date.parse(time))),
    };
  });
}
