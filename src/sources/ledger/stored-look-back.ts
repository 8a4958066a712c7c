/** What the cache of commands keeps of the weeks before the window. It is used only together with the cached ledger. */
import { z } from 'zod';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';

const namedPeaks = z.object({
  first: z.int(),
  readUntil: z.int(),
  rows: z.array(z.object({ cluster: z.string(), container: z.string(), bytes: z.array(z.number()) })),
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
  pools: z.array(z.tuple([z.int(), z.array(poolDay).readonly()])),
});
type StoredLookBack = z.output<typeof lookBackSchema>;

export function storeLookBack({ workloads, pools }: LookedBack): StoredLookBack {
  return { workloads: [...workloads], pools: [...pools] };
}

export function restoreLookBack({ workloads, pools }: StoredLookBack, into: LookedBack): void {
  for (const [key, peaks] of workloads) into.workloads.set(key, peaks);
  for (const [day, ofPools] of pools) into.pools.set(day, ofPools);
}
