/** What the cache of commands keeps of the weeks before the window. It is used only together with the cached ledger. */
import { z } from 'zod';
import type { EarlierTemplate } from '../../rank/ledger/earlier-templates.ts';
import type { HourRow } from '../../rank/ledger/hour-rows.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import { storedSpec } from './stored-ledger.ts';

/** The last hour, and the bytes of the slots. */
const storedRow = z.tuple([z.int(), z.base64()]);
const namedRows = z.array(z.tuple([z.string(), storedRow]));

const storedTemplate = z.object({
  spec: storedSpec,
  owner: z.object({ kind: z.string(), name: z.string() }),
  firstHour: z.int(),
  lastHour: z.int(),
  podPeaks: storedRow.optional(),
  containerPeaks: namedRows,
  columns: namedRows,
  kills: z.array(z.object({ hour: z.int(), container: z.string(), count: z.number() })).readonly(),
});

const poolDay = z.object({
  cluster: z.string(),
  pool: z.string(),
  taints: z.string(),
  atMs: z.number(),
  nodes: z.int(),
  wholeNodes: z.int(),
  usedBytes: z.number(),
});

const pastRow = z.object({
  cluster: z.string().optional(),
  peaks: namedRows,
  templates: z.array(storedTemplate),
});
const cursors = z.partialRecord(z.enum(['pods', 'containers', 'kills', 'hours']), z.int());

export const lookBackSchema = z.object({
  rows: z.array(z.tuple([z.string(), pastRow])),
  cursors: z.array(z.tuple([z.string(), cursors])),
  poolDays: z.array(z.tuple([z.int(), z.array(poolDay).readonly()])),
  poolCursors: z.array(z.int()),
});
type StoredLookBack = z.output<typeof lookBackSchema>;

export function storeLookBack({ workloads, pools }: LookedBack): StoredLookBack {
  return {
    rows: Array.from(workloads.rows, ([key, { cluster, peaks, templates }]) => [
      key,
      { cluster, peaks: storeAll(peaks), templates: templates.map(storeTemplate) },
    ]),
    cursors: [...workloads.cursors],
    poolDays: [...pools.days],
    poolCursors: [...pools.cursors],
  };
}

export function restoreLookBack(stored: StoredLookBack, { workloads, pools }: LookedBack): void {
  for (const [key, { cluster, peaks, templates }] of stored.rows)
    workloads.rows.set(key, { cluster, peaks: restoreAll(peaks), templates: templates.map(restoreTemplate) });
  for (const [key, own] of stored.cursors) workloads.cursors.set(key, own);
  for (const [day, ofPools] of stored.poolDays) pools.days.set(day, ofPools);
  for (const day of stored.poolCursors) pools.cursors.add(day);
}

type StoredRow = z.output<typeof storedRow>;
type StoredTemplate = z.output<typeof storedTemplate>;

function store({ block, lastHour }: HourRow): StoredRow {
  return [lastHour, Buffer.from(block.slots.buffer).toString('base64')];
}

function restore([lastHour, text]: StoredRow): HourRow {
  const slots = new Float32Array(new Uint8Array(Buffer.from(text, 'base64')).buffer);
  return { block: { slots, hoursKept: slots.length }, start: 0, lastHour };
}

const storeAll = (rows: ReadonlyMap<string, HourRow>): [string, StoredRow][] =>
  Array.from(rows, ([name, row]) => [name, store(row)]);

const restoreAll = (rows: readonly [string, StoredRow][]): Map<string, HourRow> =>
  new Map(rows.map(([name, row]) => [name, restore(row)]));

function storeTemplate({ podPeaks, containerPeaks, columns, ...rest }: EarlierTemplate): StoredTemplate {
  return {
    ...rest,
    podPeaks: podPeaks && store(podPeaks),
    containerPeaks: storeAll(containerPeaks),
    columns: storeAll(columns),
  };
}

function restoreTemplate({ podPeaks, containerPeaks, columns, ...rest }: StoredTemplate): EarlierTemplate {
  return {
    ...rest,
    writes: 0,
    podPeaks: podPeaks && restore(podPeaks),
    containerPeaks: restoreAll(containerPeaks),
    columns: restoreAll(columns),
  };
}
