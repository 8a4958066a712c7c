/** Reads what sizing needs in addition to the hours of the window. */

import { existenceLookup } from '../../rank/cluster/workloads/lasting-owners.ts';
import { isFullyKnown, scalingLookup } from '../../rank/cluster/workloads/memory-autoscalers.ts';
import { factIds, isUnchecked } from '../../rank/inputs/facts/catalogue.ts';
import { askMemoryAutoscalers } from '../../rank/inputs/ledger/sizing-inputs.ts';
import { askFacts } from '../../rank/inputs/signs/ask-facts.ts';
import { collectLastingOwners } from '../../rank/inputs/workloads/owner-inputs.ts';
import type { LedgerReading } from './reading.ts';

export async function readLastingOwners(reading: LedgerReading, timeMs: number): Promise<void> {
  reading.facts.stillExists = existenceLookup(await collectLastingOwners({ ...reading, timeMs }));
}

export async function readSettings(reading: LedgerReading, timeMs: number): Promise<void> {
  const { scope, subject, facts } = reading;
  const keys = scope.labels.ksm;
  // The ledger of all pods shows by itself when the store's data begins.
  const ids = factIds.filter((id) => id !== 'history' || subject !== 'all');
  const [targets, collected] = await Promise.all([
    askMemoryAutoscalers({ ...reading, timeMs }),
    askFacts({ ...reading, timeMs }, ids),
  ]);
  facts.collected = collected;
  const isIncomplete =
    isUnchecked(collected.unchecked, 'horizontal_autoscalers') || !targets.every(isFullyKnown);
  const listed = isIncomplete ? await scope.list?.('horizontalpodautoscalers') : undefined;
  facts.scalingOf = scalingLookup(targets, keys, listed?.objects);
}
