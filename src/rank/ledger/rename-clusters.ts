/** Moves the facts of a ledger to other names of clusters. If two names become one, the higher value of each hour counts. */

import type { Steps } from '../../base/foundation/steps.ts';
import { joinKey } from '../cluster/names/keys.ts';
import type { KillStep } from '../inputs/incidents/kill-series.ts';
import { scrapesApartMs } from '../inputs/queries/periods.ts';
import { type HourRow, peakAt, type RowPool, raise } from './hour-rows.ts';
import { keyOfKilled, killStepsOf, recordKills } from './kills.ts';
import { type Ledger, type Life, type NamedPods, noteTemplate, type Template } from './ledger.ts';
import { type NodeHour, type NodeWeek, recordLife } from './node-week.ts';

/** Returns the new name for a name in the ledger, which is '' if it has none. Undefined = clusters are not told apart. */
export type NewName = (name: string) => string | undefined;

/** Each key of the ledger starts with its cluster. */
export const clusterInKey = (key: string): string => key.slice(0, key.indexOf(joinKey('', '')));

export function clusterNamesOf({ pods, templates }: Ledger): string[] {
  const names = new Set<string>();
  for (const key of pods.keys()) names.add(clusterInKey(key));
  for (const { spec } of templates.values()) names.add(spec.cluster ?? '');
  return [...names];
}

/** Other work gets a turn after this many entries. */
const entriesAtOnce = 2_000;

export function* renameClusters(ledger: Ledger, newName: NewName): Steps<void> {
  const newKey = (key: string): string => {
    const name = clusterInKey(key);
    return (newName(name) ?? '') + key.slice(name.length);
  };
  const moved = new Map<Template, Template>();
  for (const [i, [, template]] of takeAll(ledger.templates).entries()) {
    if (i % entriesAtOnce === 0) yield;
    moved.set(template, moveTemplate(ledger, template, newName(template.spec.cluster ?? '')));
  }
  // Pods with equal specs share their list, which saves memory.
  const movedSpecs = new Map<Life['specs'], Life['specs']>();
  for (const [i, [key, named]] of takeAll(ledger.pods).entries()) {
    if (i % entriesAtOnce === 0) yield;
    for (const life of named.lives) {
      life.specs = movedSpecs.getOrInsertComputed(life.specs, () =>
        life.specs.map(({ fromHour, template }) => ({ fromHour, template: moved.get(template) ?? template })),
      );
    }
    const known = ledger.pods.get(newKey(key));
    if (known === undefined) ledger.pods.set(newKey(key), named);
    else addPods(ledger.rows, known, named);
  }
  for (const [key, owner] of takeAll(ledger.owners)) ledger.owners.set(newKey(key), owner);
  for (const [key, kill] of takeAll(ledger.examinedKills)) ledger.examinedKills.set(newKey(key), kill);
  for (const [key, pod] of takeAll(ledger.unlistedPods)) {
    if (pod.peakBytes > (ledger.unlistedPods.get(newKey(key))?.peakBytes ?? -1))
      ledger.unlistedPods.set(newKey(key), { ...pod, cluster: newName(pod.cluster ?? '') });
  }
  moveKills(ledger, newName);
  delete ledger.failures;
  yield;
  moveNodes(ledger.nodeWeek, newKey, newName);
}

function takeAll<Key, Value>(map: Map<Key, Value>): [Key, Value][] {
  const entries = [...map];
  map.clear();
  return entries;
}

function higherRow(rows: RowPool, known: HourRow | undefined, added: HourRow): HourRow {
  if (known === undefined) return added;
  for (let hour = added.lastHour - rows.hoursKept + 1; hour <= added.lastHour; hour++)
    raise(known, hour, peakAt(added, hour));
  rows.release(added);
  return known;
}

function moveTemplate(ledger: Ledger, from: Template, cluster: string | undefined): Template {
  // The JSON of a spec is its key, and starts with the cluster. A spec from a file lacks that field if it was undefined.
  const { cluster: _earlier, ...spec } = from.spec;
  const to = noteTemplate(ledger, { cluster, ...spec }, { first: from.firstHour, last: from.lastHour });
  if (from.lastSeen && from.lastSeen.hour >= (to.lastSeen?.hour ?? 0)) to.lastSeen = from.lastSeen;
  if (from.podPeaks) to.podPeaks = higherRow(ledger.rows, to.podPeaks, from.podPeaks);
  for (const field of ['containerPeaks', 'columns'] as const)
    for (const [name, row] of from[field])
      to[field].set(name, higherRow(ledger.rows, to[field].get(name), row));
  return to;
}

function addPods(rows: RowPool, known: NamedPods, added: NamedPods): void {
  if (added.peaks) known.peaks = higherRow(rows, known.peaks, added.peaks);
  known.mayReturn ||= added.mayReturn;
  const lives = new Map<string | undefined, Life>();
  for (const life of [...known.lives, ...added.lives].sort((a, b) => a.lastHour - b.lastHour)) {
    const earlier = lives.get(life.uid);
    lives.delete(life.uid);
    lives.set(life.uid, earlier === undefined ? life : joinedLife(earlier, life));
  }
  known.lives = [...lives.values()];
}

function joinedLife(earlier: Life, later: Life): Life {
  const specs = [...earlier.specs, ...later.specs].sort((a, b) => a.fromHour - b.fromHour);
  const firstPeaks = { ...later.firstPeaks };
  for (const [hour, bytes] of Object.entries(earlier.firstPeaks ?? {}))
    if (!((firstPeaks[Number(hour)] as number) >= bytes) && bytes >= 0) firstPeaks[Number(hour)] = bytes;
  return {
    ...later,
    node: later.node ?? earlier.node,
    createdAtMs: later.createdAtMs ?? earlier.createdAtMs,
    firstPeaks: (earlier.firstPeaks ?? later.firstPeaks) && firstPeaks,
    specs: specs.filter(({ template }, i) => template !== specs[i - 1]?.template),
  };
}

/** Two collectors show the same kill at slightly different times, and it must count once. */
function moveKills(ledger: Ledger, newName: NewName): void {
  const kept = new Map<string, { readonly step: KillStep; readonly name: string }[]>();
  for (const given of killStepsOf(ledger)) {
    const name = given.cluster ?? '';
    const step = { ...given, cluster: newName(name) };
    const same = kept.getOrInsertComputed(joinKey(keyOfKilled(step), step.container, step.sign), () => []);
    if (!same.some((one) => one.name !== name && Math.abs(one.step.atMs - step.atMs) <= scrapesApartMs))
      same.push({ step, name });
  }
  ledger.killed.clear();
  const steps = [...kept.values()].flat().map(({ step }) => step);
  recordKills(ledger, { afterMs: 0, untilMs: 0 }, steps);
}

function moveNodes(week: NodeWeek, newKey: (key: string) => string, newName: NewName): void {
  const joinedIds = new Map<number, number>();
  for (const [key, { id, seenHour, life }] of takeAll(week.nodes)) {
    const node = week.nodes.getOrInsertComputed(newKey(key), () => ({ id, seenHour }));
    node.seenHour = Math.max(node.seenHour, seenHour);
    if (node.id !== id) joinedIds.set(id, node.id);
    if (life) recordLife(week, { ...life, cluster: newName(life.cluster ?? '') });
  }
  if (joinedIds.size === 0) return;
  for (const hours of Object.values(week.hours))
    for (const [hour, values] of hours) hours.set(hour, withJoinedNodes(values, joinedIds));
}

function withJoinedNodes(hour: NodeHour, joinedIds: ReadonlyMap<number, number>): NodeHour {
  if (!hour.ids.some((id) => joinedIds.has(id))) return hour;
  const newIds = Array.from(hour.ids, (id) => joinedIds.get(id) ?? id);
  const ids = Float32Array.from(new Set(newIds)).sort();
  const places = new Map(Array.from(ids, (id, place) => [id, place]));
  const columns = [...hour.columns].map(([name, given]) => {
    const steps = given.length / newIds.length;
    const slots = new Float32Array(ids.length * steps).fill(Number.NaN);
    for (const [i, value] of given.entries()) {
      const at = (places.get(newIds[Math.floor(i / steps)] as number) as number) * steps + (i % steps);
      if (!((slots[at] as number) >= value) && !Number.isNaN(value)) slots[at] = value;
    }
    return [name, slots] as const;
  });
  return { ...hour, ids, columns: new Map(columns) };
}
