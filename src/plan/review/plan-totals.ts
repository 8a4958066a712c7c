/** The totals of the plan, and their words. The page computes them too, for the rows that it shows. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { totaledBytes } from '../../explain/sizing/counted-pods.ts';
import { type PlanEntry, type PlanStatus, planStatusIds } from '../../explain/sizing/plan-entry.ts';
import type { Gain } from '../../rank/cluster/workloads/savings.ts';

export interface PlanTotals {
  /** Workloads with a patch. */
  readonly patched: number;
  /** The memory that the patches free and add. Both amounts are positive. */
  readonly freedBytes: number;
  readonly addedBytes: number;
  /** Workloads by status. */
  readonly statuses: Readonly<Record<PlanStatus, number>>;
  /** What the patches do if clusters with the same amounts share a manifest. It is set only if that differs. */
  readonly shared?: Amounts | undefined;
}

type Amounts = Pick<PlanTotals, 'freedBytes' | 'addedBytes'>;

function amountsOf(changes: readonly number[]): Amounts {
  const sum = (sign: 1 | -1): number =>
    changes.reduce((total, bytes) => total + Math.max(0, sign * bytes), 0);
  return { freedBytes: sum(-1), addedBytes: sum(1) };
}

interface PlannedWorkload extends Pick<Gain, 'sharedChangeBytes'> {
  readonly entry: Omit<PlanEntry, 'note'> | undefined;
}

export function planTotalsOf(workloads: readonly PlannedWorkload[]): PlanTotals {
  const entries = workloads.flatMap(({ entry }) => entry ?? []);
  const isShared = workloads.some(({ sharedChangeBytes }) => sharedChangeBytes !== undefined);
  const sharedChanges = workloads.map(
    ({ entry, sharedChangeBytes }) => sharedChangeBytes ?? (entry ? totaledBytes(entry) : 0),
  );
  const counts = planStatusIds.map((id) => [id, entries.filter(({ status }) => status === id).length]);
  return {
    patched: entries.filter(({ requestBytes }) => requestBytes !== undefined).length,
    ...amountsOf(entries.map(totaledBytes)),
    statuses: Object.fromEntries(counts) as PlanTotals['statuses'],
    ...(isShared && { shared: amountsOf(sharedChanges) }),
  };
}

interface Asides {
  /** Text after each amount in the headline, such as its price. */
  readonly freed?: string;
  readonly added?: string;
  readonly scope?: string;
}

/** The first sentences of every view. */
export function planHeadline(totals: PlanTotals, workloads: number, asides: Asides = {}): string {
  const { patched, freedBytes, addedBytes } = totals;
  const { scope = '' } = asides;
  const open = Object.values(totals.statuses).reduce((sum, one) => sum + one, 0);
  if (open === 0) return `No change to make in ${count(workloads, 'workload')}${scope}.`;
  if (patched === 0)
    return `${open} of ${count(workloads, 'workload')}${scope} ${open === 1 ? 'needs' : 'need'} more than a patch.`;
  const all = `${count(workloads, 'workload')}${scope}`;
  const effects = sentences(
    freedBytes > 0 && `frees ${readableBytes(freedBytes)}${asides.freed ?? ''}`,
    addedBytes > 0 && `adds ${readableBytes(addedBytes)}${asides.added ?? ''}`,
  );
  const headline = `Change ${patched} of ${all}${effects.length > 0 ? `. That ${enumerate(effects)}` : ''}`;
  return totals.shared
    ? `${headline}, if each cluster has its own manifests. ${sharedText(totals.shared)}`
    : `${headline}.`;
}

function sharedText({ freedBytes, addedBytes }: Amounts): string {
  const effects = sentences(
    `free ${freedBytes > 0 ? readableBytes(freedBytes) : 'nothing'}`,
    addedBytes > 0 && `add ${readableBytes(addedBytes)}`,
  );
  return `The patches assume that clusters with the same amounts share one, so they ${enumerate(effects)}.`;
}
