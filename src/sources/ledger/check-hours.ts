/**
 * Compares hours of the ledger with totals from the store, and has those read again that differ. This finds late samples,
 * backfilled hours and answers that were wrongly empty.
 */
import { askTotal, type HourlyTotal, type TotalName } from '../../inputs/history/hour-totals.ts';
import type { HourRange } from '../../inputs/hours.ts';
import { hoursIn, hoursWithMore, rangesOf } from '../../ledger/hour-states.ts';
import { incompleteAnswer } from '../../prometheus/witness.ts';
import { completeHours, type LedgerReading, type ReadTarget, usageSourceOf } from './reading.ts';

/** A total has one row, so a query can cover more pods than one that reads them. */
const largerPartsFactor = 4;

/** @throws PrometheusError */
export function readTotal(
  reading: LedgerReading,
  target: ReadTarget,
  { name, hours }: { readonly name: TotalName; readonly hours: HourRange },
): Promise<HourlyTotal> {
  const size = name === 'killSamples' ? 0 : (hours.last - hours.first + 1) / largerPartsFactor;
  const parts = target.selection.partsFor(size).map(({ pods }) => pods);
  return askTotal(name, {
    ...reading,
    timeMs: target.evaluatedAtMs,
    hours,
    usage: usageSourceOf(target),
    parts,
  });
}

/** The sum of a pod's containers at each minute is too costly to ask for again and again. */
function peakTotalOf(target: ReadTarget): TotalName {
  return usageSourceOf(target).isPlain ? 'podPeaks' : 'containerPeaks';
}

/** Checks hours that have been read. @throws PrometheusError */
export async function checkHours(
  reading: LedgerReading,
  target: ReadTarget,
  hours: HourRange,
): Promise<void> {
  const { backlog } = reading;
  const names = [peakTotalOf(target), 'pods', 'killSamples'] as const;
  const differing = await findDiffering(
    reading,
    target,
    names.map((name) => ({ name, hours })),
  );
  for (const hour of hoursIn(hours)) {
    backlog.unchecked.delete(hour);
    if (!differing.has(hour)) backlog.doubted.delete(hour);
  }
  markDiffering(reading, target, differing);
}

export interface TotalCheck {
  readonly name: TotalName;
  readonly hours: HourRange;
}

/** A store with many gaps gets a query for each of the newest. The others wait for the check of the window. */
const mostGaps = 3;

/** The totals that were 0 when their hours were read. The store has next to nothing to read for them. */
export function emptyTotals(reading: LedgerReading, target: ReadTarget): TotalCheck[] {
  const { ledger, backlog } = reading;
  const read = hoursIn(completeHours(reading, target)).filter((hour) => !backlog.doubted.has(hour));
  const totalOf = (hour: number, name: TotalName): number | undefined => ledger.totals.get(hour)?.[name];
  const own = peakTotalOf(target);
  // A store may keep the usage of pods, but none of containers.
  const hasContainers = read.some((hour) => totalOf(hour, 'containerPeaks'));
  const isEmpty = (hour: number, name: TotalName): boolean =>
    totalOf(hour, name) === 0 &&
    (name === own || name === 'pods' || (hasContainers && Boolean(totalOf(hour, own))));
  return [...new Set([own, 'pods', 'containerPeaks'] as const)].flatMap((name) =>
    rangesOf(read.filter((hour) => isEmpty(hour, name)))
      .slice(0, mostGaps)
      .map((hours) => ({ name, hours })),
  );
}

/** @throws PrometheusError */
export async function checkEmptyHours(reading: LedgerReading, target: ReadTarget): Promise<void> {
  markDiffering(reading, target, await findDiffering(reading, target, emptyTotals(reading, target)));
}

async function findDiffering(
  reading: LedgerReading,
  target: ReadTarget,
  checks: readonly TotalCheck[],
): Promise<ReadonlySet<number>> {
  const found = checks.map(async (check) =>
    hoursWithMore(reading.ledger, check.name, await readTotal(reading, target, check)),
  );
  return new Set((await Promise.all(found)).flat());
}

/** @throws PrometheusError if reading them again has not helped, so that the next attempt waits. */
function markDiffering(reading: LedgerReading, target: ReadTarget, differing: ReadonlySet<number>): void {
  const { rereads, doubted, unchecked } = reading.backlog;
  if (differing.size === 0) return;
  const complete = completeHours(reading, target);
  // What brought these samples has often brought others.
  if (doubted.size === 0) for (const hour of hoursIn(complete)) unchecked.add(hour);
  const isRepeated = [...differing].some((hour) => doubted.get(hour));
  for (const hour of differing) {
    doubted.set(hour, (doubted.get(hour) ?? 0) + 1);
    rereads.usage.add(hour);
    // A kill in a gap was dated to the end of the gap, which may be in the next hour.
    rereads.kills.add(hour).add(hour + 1);
  }
  if (isRepeated) throw incompleteAnswer('pod_peak');
}
