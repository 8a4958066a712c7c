import { count, periodText } from '../../base/foundation/words.ts';
import { isMemorySignal, isOwnLimitSignal } from '../../base/kubelet/eviction-evidence.ts';

export const probableCaveat =
  '"Probable" is an inference: the pod ended when its node counted an eviction or was under pressure, but its own series do not say that it was evicted.';

export const noRemedyText = 'The data shows no change that would have been enough.';

export function assumedSignalCaveat(evictions: number): string {
  return `The signal of ${count(evictions, 'eviction')} is unknown. Memory is assumed; ranks do not apply if the cause was disk or process IDs.`;
}

export function unattributedTitle(rows: readonly { readonly count: number }[]): string {
  const total = rows.reduce((sum, row) => sum + row.count, 0);
  return `Unattributed: kubelets counted ${count(total, 'eviction')} that no pod matches`;
}

/** Formats the period in which evictions were counted. Its start may be unknown. */
export function countedText({
  after,
  before,
}: {
  readonly after: string | null;
  readonly before: string;
}): string {
  return after === null ? `by ${periodText({ after: before, before })}` : periodText({ after, before });
}

interface Signals {
  readonly signal: string | null;
  readonly possibleSignals?: readonly string[] | undefined;
}

export function signalText({ signal, possibleSignals }: Signals): string | null {
  return signal ?? possibleSignals?.join(' or ') ?? null;
}

/** Why an eviction was not about memory; undefined if it was, or if its signal is unknown. */
export function otherCauseText(eviction: Signals): string | undefined {
  const signals = eviction.possibleSignals ?? [eviction.signal ?? 'memory'];
  if (signals.every(isMemorySignal)) return undefined;
  if (signals.every(isOwnLimitSignal)) return 'The pod exceeded its own limit for local storage.';
  if (signals.every((signal) => /fs\.available$/.test(signal))) return 'The disk was almost full.';
  if (signals.every((signal) => signal.endsWith('.inodesFree'))) return 'The disk was short of inodes.';
  if (signals.every((signal) => signal === 'pid.available')) return 'The node was short of process IDs.';
  return `The kubelet acted on ${signalText(eviction)}.`;
}
