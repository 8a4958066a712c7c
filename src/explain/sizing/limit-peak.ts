/** A week's peak that came close to the memory limit, which is a nearer danger than any eviction. */

import { formatAmount } from '../../base/foundation/byte-text.ts';
import { percentText } from '../../base/foundation/percent-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { nearRatio } from '../../base/kubelet/kill-cause.ts';
import type { LimitPeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import type { Template } from '../../rank/ledger/ledger.ts';
import type { CountedTemplate } from '../../rank/ledger/todays-containers.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { toleratedRatio } from './past-amounts.ts';
import type { PlanEntry } from './plan-entry.ts';

/** Whether no container of a template had a higher limit than today. A peak under a higher limit was not near that limit. */
export function hasTodaysLimits(
  { template, changes }: CountedTemplate,
  current: readonly Template[],
): boolean {
  const today = current.flatMap(({ spec }) => spec.containers);
  return template.spec.containers.every(({ name, kind, limitBytes = Infinity }) => {
    const own = today.filter((one) => one.name === changes.todaysName(name));
    return (
      kind === 'init' || own.length === 0 || own.some((one) => limitBytes <= (one.limitBytes ?? Infinity))
    );
  });
}

/**
 * Judges the largest container, because a sidecar's limit, or its lack of one, changes the pod's total.
 * @param current has several templates during a rollout, and the highest of their limits counts.
 */
export function findLimitPeak(
  current: readonly Template[],
  podPeakBytes: number,
  containerHours: () => ReadonlyMap<string, readonly number[]>,
): LimitPeak | undefined {
  const containers = current.flatMap(({ spec }) => spec.containers.filter(({ kind }) => kind !== 'init'));
  // Check the pod's peak first, because the hourly peaks of containers are slow to compute. The largest container has at least an
  // equal share of the pod's peak.
  const mayBeNear = containers.some(
    ({ limitBytes = Infinity }) =>
      podPeakBytes > nearRatio * limitBytes &&
      podPeakBytes <= containers.length * toleratedRatio * limitBytes,
  );
  if (!mayBeNear) return undefined;
  const peaks = [...containerHours()].map(([name, hours]) => ({ name, peakBytes: highest(hours) }));
  const [largest] = sortBy(peaks, ({ peakBytes }) => -peakBytes);
  const own = containers.filter(({ name }) => name === largest?.name);
  if (largest === undefined || own.length === 0) return undefined;
  const { name, peakBytes } = largest;
  const limitBytes = Math.max(...own.map((container) => container.limitBytes ?? Infinity));
  if (peakBytes <= nearRatio * limitBytes || peakBytes > toleratedRatio * limitBytes) return undefined;
  return { container: own.length < containers.length ? name : undefined, peakBytes, limitBytes };
}

type LimitFacts = Pick<WorkloadSummary, 'limitPeak' | 'isNearLimit'>;

/** Returns a sentence for alerts and views, once the peak is known not to be page cache. */
export function nearLimitText({ limitPeak, isNearLimit }: LimitFacts): string | undefined {
  if (limitPeak === undefined || !isNearLimit) return undefined;
  const { container, peakBytes, limitBytes } = limitPeak;
  const subject = container === undefined ? 'Its peak' : `The peak of container ${container}`;
  return `${subject} is ${percentText(peakBytes / limitBytes)} of its limit of ${formatAmount(limitBytes)}.`;
}

/** Adds the flag that raises that limit, unless the plan's note names it already. */
export function nearLimitAdvice(facts: LimitFacts, entry: PlanEntry | undefined): string | undefined {
  const text = nearLimitText(facts);
  const namesFlag = entry?.canRaiseLimit && !entry.note?.includes('--raise-limits');
  return text && namesFlag ? `${text} To raise that limit too, add --raise-limits to the review.` : text;
}
