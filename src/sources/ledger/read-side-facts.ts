/** Reads what sizing needs in addition to the hours of the window. */

import { clusterOf, podKey } from '../../rank/cluster/names/keys.ts';
import { existenceLookup } from '../../rank/cluster/workloads/lasting-owners.ts';
import { isFullyKnown, scalingLookup } from '../../rank/cluster/workloads/memory-autoscalers.ts';
import {
  askAreKillsExported,
  askMemoryAutoscalers,
  askUnexplainedRestarts,
} from '../../rank/inputs/ledger/sizing-inputs.ts';
import { collectLastingOwners } from '../../rank/inputs/workloads/owner-inputs.ts';
import { forget } from '../../rank/ledger/forget.ts';
import { earlierHours, windowAt } from '../../rank/ledger/ledger.ts';
import type { RunPart } from './lane.ts';
import { readEarlierSpecs } from './read-usage.ts';
import { type LedgerReading, type ReadTarget, usageQuestion } from './reading.ts';
import { minHours } from './selection.ts';

export async function readLastingOwners(reading: LedgerReading, timeMs: number): Promise<void> {
  reading.facts.stillExists = existenceLookup(await collectLastingOwners({ ...reading, timeMs }));
}

export async function readSettings(reading: LedgerReading, timeMs: number): Promise<void> {
  const { scope, windowMs, facts } = reading;
  const keys = scope.labels.ksm;
  const [targets, areKillsExported] = await Promise.all([
    askMemoryAutoscalers({ ...reading, timeMs }),
    askAreKillsExported({ ...reading, timeMs }, windowMs),
  ]);
  const restarted = areKillsExported ? [] : await askUnexplainedRestarts({ ...reading, timeMs }, windowMs);
  facts.areKillsExported = areKillsExported;
  facts.unexplainedRestarts = new Set(restarted.flatMap((sample) => podKey(sample, keys) ?? []));
  // The API is that of one cluster.
  const isOneCluster = new Set(targets.map((sample) => clusterOf(sample, keys))).size === 1;
  const listed = isOneCluster && !targets.every(isFullyKnown) ? await reading.listAutoscalers?.() : undefined;
  facts.scalingOf = scalingLookup(targets, keys, listed);
}

export async function readRevisions(
  reading: LedgerReading,
  target: ReadTarget,
  runPart: RunPart,
): Promise<void> {
  const { ledger, subject, isLongLived, change } = reading;
  if (subject === 'running') return;
  const { first } = windowAt(ledger, target.evaluatedAtMs);
  const question = usageQuestion(reading, target, { first: first - earlierHours, last: first - 1 });
  for (const part of target.selection.partsFor(minHours)) {
    if (!part.isOnlyPeaks) await runPart(() => readEarlierSpecs(question, part));
  }
  // Only the templates of these pods are needed.
  if (isLongLived) await change(() => forget(ledger, question.timeMs, question.running));
}
