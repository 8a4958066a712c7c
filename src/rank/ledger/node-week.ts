/** The past of nodes. Amounts are stored by node, so pools and days are decided when the ledger is read. */

import { hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../cluster/names/keys.ts';
import type { NodeLife } from '../cluster/pools/node-supply.ts';

/**
 * Each part is read only if it is needed, and its failure doesn't affect the others.
 * - `lives`: which nodes existed in each hour, and the traits that decide their pools.
 * - `peaks`: the highest usage of each node in each hour.
 * - `moments`: allocatable, requested and used amounts, sampled at the same times.
 */
export const nodeParts = ['lives', 'peaks', 'moments'] as const;
export type NodePart = (typeof nodeParts)[number];

interface KnownNode {
  readonly id: number;
  /** The last hour in which any part had data about the node. */
  seenHour: number;
  life?: NodeLife | undefined;
}

/** One hour of all nodes. A new read replaces it, so it can be used and saved without a lock. */
export interface NodeHour {
  readonly readAtMs: number;
  /** The number of consecutive reads in which the store lacked a column. */
  readonly lackingReads: number;
  readonly ids: Float32Array;
  /** For each node in turn, one value for the end of each step of the hour. NaN = no data. */
  readonly columns: ReadonlyMap<string, Float32Array>;
}

export interface NodeWeek {
  /** By cluster and name. */
  readonly nodes: Map<string, KnownNode>;
  nextId: number;
  readonly hours: Readonly<Record<NodePart, Map<number, NodeHour>>>;
  /** The hours that must be read again, because the store has received more samples for them. */
  readonly rereads: Readonly<Record<NodePart, Set<number>>>;
}

export function createNodeWeek(): NodeWeek {
  return {
    nodes: new Map(),
    nextId: 0,
    hours: { lives: new Map(), peaks: new Map(), moments: new Map() },
    rereads: { lives: new Set(), peaks: new Set(), moments: new Set() },
  };
}

/** Adds the node if it is new. */
function noteNode(week: NodeWeek, key: string, hour: number): KnownNode {
  const node = week.nodes.getOrInsertComputed(key, () => ({ id: week.nextId++, seenHour: hour }));
  node.seenHour = Math.max(node.seenHour, hour);
  return node;
}

export function livesOf({ nodes }: NodeWeek): NodeLife[] {
  return [...nodes.values()].flatMap(({ life }) => life ?? []);
}

/** Extends a node's life. The traits of its last hour count. */
export function recordLife(week: NodeWeek, found: NodeLife): void {
  const node = noteNode(week, joinKey(found.cluster, found.name), found.lastHour);
  const { life = found } = node;
  node.life = {
    ...found,
    allocatableBytes: Math.max(life.allocatableBytes, found.allocatableBytes),
    firstHour: Math.min(life.firstHour, found.firstHour),
    lastHour: Math.max(life.lastHour, found.lastHour),
    traits: found.lastHour >= life.lastHour ? (found.traits ?? life.traits) : life.traits,
  };
}

/** The values of one node in one column. Of several values for one time, the highest counts. */
export interface NodeSeries {
  readonly key: string;
  readonly column: string;
  readonly stepMs: number;
  /** Ascending multiples of the step. */
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
}

export type HourValues = Pick<NodeHour, 'ids' | 'columns'>;

export function packHour(week: NodeWeek, hour: number, all: readonly NodeSeries[]): HourValues {
  const [startMs, endMs] = [(hour - 1) * hourMs, hour * hourMs];
  const inHour = all.flatMap((series) => {
    const from = series.timesMs.findIndex((timeMs) => timeMs > startMs);
    const isInHour = (series.timesMs[from] ?? Infinity) <= endMs;
    return isInHour ? { series, from, id: noteNode(week, series.key, hour).id } : [];
  });
  const ids = Float32Array.from(new Set(inHour.map(({ id }) => id))).sort();
  const places = new Map(Array.from(ids, (id, place) => [id, place]));
  const columns = new Map<string, Float32Array>();
  for (const { series, from, id } of inHour) {
    const { column, stepMs, timesMs, values } = series;
    const steps = hourMs / stepMs;
    const slots = columns.getOrInsertComputed(column, () =>
      new Float32Array(ids.length * steps).fill(Number.NaN),
    );
    for (let i = from; (timesMs[i] ?? Infinity) <= endMs; i++) {
      const at = (places.get(id) ?? 0) * steps + Math.ceil(((timesMs[i] as number) - startMs) / stepMs) - 1;
      if (!((slots[at] as number) >= (values[i] as number))) slots[at] = values[i] as number;
    }
  }
  return { ids, columns };
}

function measuredNodeHours({ ids, columns }: HourValues): number {
  let sum = 0;
  for (const slots of columns.values())
    sum += (slots.reduce((count, value) => count + Number(value >= 0), 0) * ids.length) / slots.length;
  return sum;
}

/**
 * Stores the values of an hour. If a new read has fewer values, the store has only dropped samples, so the earlier ones are kept.
 */
export function recordHour(hours: Map<number, NodeHour>, hour: number, found: NodeHour): void {
  const known = hours.get(hour);
  const { ids, columns } = known && measuredNodeHours(known) > measuredNodeHours(found) ? known : found;
  // Nodes and their sizes rarely change, so hours share equal arrays.
  const before = hours.get(hour - 1);
  const shared = (current: Float32Array, other: Float32Array | undefined): Float32Array =>
    other?.length === current.length && current.every((value, i) => Object.is(value, other[i]))
      ? other
      : current;
  hours.set(hour, {
    ...found,
    ids: shared(ids, before?.ids),
    columns: new Map([...columns].map(([name, slots]) => [name, shared(slots, before?.columns.get(name))])),
  });
}

export function forgetNodesBefore({ nodes, hours, rereads }: NodeWeek, first: number): void {
  for (const kept of [...Object.values(hours), ...Object.values(rereads)])
    for (const hour of kept.keys()) if (hour < first) kept.delete(hour);
  for (const [key, node] of nodes) {
    const { seenHour, life } = node;
    if (seenHour < first) nodes.delete(key);
    else if (life && life.firstHour < first)
      node.life = life.lastHour < first ? undefined : { ...life, firstHour: first };
  }
}

/** Their values go too, because a later node may get the same id. */
export function forgetNodes({ nodes, hours }: NodeWeek, isForgotten: (key: string) => boolean): void {
  for (const key of nodes.keys()) if (isForgotten(key)) nodes.delete(key);
  const known = new Set(nodes.values().map(({ id }) => id));
  for (const ofPart of Object.values(hours)) {
    for (const [hour, { ids, columns, ...state }] of ofPart) {
      const kept = (slots: Float32Array): Float32Array =>
        slots.filter((_, i) => known.has(ids[Math.floor((i * ids.length) / slots.length)] as number));
      const keptColumns = new Map(columns.entries().map(([name, slots]) => [name, kept(slots)]));
      ofPart.set(hour, { ...state, ids: kept(ids), columns: keptColumns });
    }
  }
}

/** Forgets this hour and all later ones, when the clock was set back. */
export function discardNodesFrom({ nodes, hours }: NodeWeek, from: number): void {
  for (const kept of Object.values(hours))
    for (const hour of kept.keys()) if (hour >= from) kept.delete(hour);
  for (const node of nodes.values()) {
    const { life } = node;
    if (life && life.lastHour >= from)
      node.life = life.firstHour >= from ? undefined : { ...life, lastHour: from - 1 };
  }
}
