import { sortBy } from '../../../base/foundation/sort.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { workloadName } from '../../../explain/dangers/wording.ts';
import { shortageName } from '../../../explain/incidents/ended-for.ts';
import { calmMs } from '../../../explain/incidents/incident.ts';
import { familyNameOf } from '../../../rank/cluster/names/generated-name.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import type { KillRow } from '../../answers/incidents/kills.ts';
import type { EvictionRow, UnattributedRow } from '../../answers/incidents/past.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

/** The evictions and OOM kills of a period. Each list has the newest first. */
export interface Ends {
  readonly evictions: readonly EvictionRow[];
  readonly unattributed: readonly UnattributedRow[];
  readonly kills: readonly KillRow[];
}

/** An incident has either kills or evictions, never both. */
export interface Incident extends Ends {
  readonly key: string;
  readonly cluster: string | undefined;
  /** Null for kills that are not known to be due to a node. */
  readonly node: string | null;
  readonly count: number;
  /** The names of the affected workloads. */
  readonly hit: readonly string[];
  /** What the pods were evicted for. */
  readonly shortage?: string | undefined;
  /** The known times of its evictions or kills, newest first. */
  readonly timesMs: readonly number[];
}

type Counted = EvictionRow | UnattributedRow;

const isOfPod = (row: Counted): row is EvictionRow => 'pod' in row;
/** The first sample of a counter has the evictions since its kubelet started, which may be long before. */
export const isDated = ({ after }: Counted): boolean => after !== null;
const timeOf = ({ before }: Counted): number => Date.parse(before);
const shortageOf = (row: Counted): string | undefined =>
  shortageName((isOfPod(row) && row.possibleSignals) || [row.signal ?? '']);

function workloadsOf(rows: readonly (EvictionRow | KillRow)[]): string[] {
  const names = rows.map(({ namespace, pod, workload }) =>
    workloadName({ namespace, name: pod, workload: workload ?? undefined }),
  );
  return [...new Set(names)];
}

/** An eviction names the pod's owner, of which a workload may be one role, or whose family it may be. */
export function isEndOfWorkload(
  { workload }: EvictionRow,
  row: Pick<WorkloadRow, 'workload' | 'workloadKind'>,
): boolean {
  const name = ownerNameOf(row.workload);
  return (workload.kind === row.workloadKind && workload.name === name) || familyNameOf(workload) === name;
}

/** For a kill without a sample. Kills are searched for in steps of a minute, and the scrape that shows one can be half a minute older than its step. */
const killDelayMs = 90_000;

/** The time at which a node is shown for a kill. At the kill's own time, its memory has already been freed. */
export function momentBefore({ time, usedAt }: Pick<KillRow, 'time' | 'usedAt'>): string | undefined {
  if (usedAt !== undefined) return usedAt;
  return time === null ? undefined : new Date(Date.parse(time) - killDelayMs).toISOString();
}

/** Returns the latest incident first. */
export function incidentsOf({ evictions, unattributed, kills }: Ends): readonly Incident[] {
  const all = [...evictionIncidents([...evictions, ...unattributed]), ...killIncidents(kills)];
  return sortBy(all, ({ timesMs }) => timesMs[0], { isDescending: true });
}

/**
 * A burst is a node's evictions for one resource, up to a pause of more than `calmMs`. Bursts that hit the same workloads form
 * one incident, because they are one recurring problem.
 */
function evictionIncidents(rows: readonly Counted[]): Incident[] {
  const placeOf = (row: Counted): string => joinKey(row.cluster, row.node, shortageOf(row));
  const places = Map.groupBy(sortBy(rows, timeOf, { isDescending: true }), placeOf);
  return [...places].flatMap(([place, placeRows]) => {
    const alike = Map.groupBy(burstsOf(placeRows), (burst) =>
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
    timesMs: rows.filter(isDated).map(timeOf),
  };
}

/** Groups kills by node if the node ran out of memory, and otherwise by workload. */
function killIncidents(rows: readonly KillRow[]): Incident[] {
  const nodeOf = ({ cause, node }: KillRow): string | null => (cause === 'node' ? node : null);
  const groups = Map.groupBy(rows, (row) => joinKey(row.cluster, nodeOf(row) ?? workloadsOf([row])[0]));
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
