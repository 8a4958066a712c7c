/** What the cache of commands keeps of the weeks before the window. It is used only together with the cached ledger. */
import { z } from 'zod';
import type { EarlierTemplate } from '../../rank/ledger/earlier-templates.ts';
import type { HourRow } from '../../rank/ledger/hour-rows.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import { storedSpec } from './stored-ledger.ts';

const namedPeaks = z.object({
  first: z.int(),
  readUntil: z.int(),
  rows: z.array(z.object({ cluster: z.string(), container: z.string(), bytes: z.array(z.number()) })),
});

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
  kills: z.array(z.object({ hour: z.int(), container: z.string(), count: z.number().default(1) })).readonly(),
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

export const lookBackSchema = z.object({
  workloads: z.array(z.tuple([z.string(), namedPeaks])),
  hours: z.array(z.tuple([z.string(), z.int(), z.array(storedTemplate)])).default([]),
  pools: z.array(z.tuple([z.int(), z.array(poolDay).readonly()])),
});
type StoredLookBack = z.output<typeof lookBackSchema>;

export function storeLookBack({ workloads, pools }: LookedBack): StoredLookBack {
  return {
    workloads: [...workloads.peaks],
    hours: Array.from(workloads.hours, ([key, { lastHour, templates }]) => [
      key,
      lastHour,
      templates.map(storeTemplate),
    ]),
    pools: [...pools],
  };
}

export function restoreLookBack({ workloads, hours, pools }: StoredLookBack, into: LookedBack): void {
  for (const [key, peaks] of workloads) into.workloads.peaks.set(key, peaks);
  for (const [key, lastHour, templates] of hours)
    into.workloads.hours.set(key, { lastHour, templates: templates.map(restoreTemplate) });
  for (const [day, ofPools] of pools) into.pools.set(day, ofPools);
}

type StoredRow = z.output<typeof storedRow>;
type StoredTemplate = z.output<typeof storedTemplate>;

function storeTemplate({ podPeaks, containerPeaks, columns, ...rest }: EarlierTemplate): StoredTemplate {
  const store = ({ block, lastHour }: HourRow): StoredRow => [
    lastHour,
    Buffer.from(block.slots.buffer).toString('base64'),
  ];
  const storeAll = (rows: ReadonlyMap<string, HourRow>): [string, StoredRow][] =>
    Array.from(rows, ([name, row]) => [name, store(row)]);
  return {
    ...rest,
    podPeaks: podPeaks && store(podPeaks),
    containerPeaks: storeAll(containerPeaks),
    columns: storeAll(columns),
  };
}

function restoreTemplate({ podPeaks, containerPeaks, columns, ...rest }: StoredTemplate): EarlierTemplate {
  function restore([lastHour, text]: StoredRow): HourRow {
    const slots = new Float32Array(new Uint8Array(Buffer.from(text, 'base64')).buffer);
    return { block: { slots, hoursKept: slots.length }, start: 0, lastHour };
  }
  const restoreAll = (rows: readonly [string, StoredRow][]): Map<string, HourRow> =>
    new Map(rows.map(([name, row]) => [name, restore(row)]));
  return {
    ...rest,
    writes: 0,
    podPeaks: podPeaks && restore(podPeaks),
    containerPeaks: restoreAll(containerPeaks),
    columns: restoreAll(columns),
  };
}
