/** Decides whether a pool's data shows its busiest time well enough to remove nodes. */

import { dayMs, hourAt, hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { RemovalLimit } from '../../rank/cluster/pools/pool-figures.ts';
import { hasInputDoubt } from '../../rank/cluster/problems/order-doubts.ts';
import { ownerTextLookup, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { PoolWeek } from '../../rank/ledger/pool-week.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { enoughRatio } from '../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { Pool } from './cluster-pools.ts';
import type { PoolSnapshot } from './pool-model.ts';
import { isUnbroken, type Moment, requestedOf, toleratedRatio } from './pool-moments.ts';
import { areRestrictionsRead } from './spare-nodes.ts';
import { nodesWithUnknownPods } from './unknown-pods.ts';

/** A longer gap could hide the busiest hours. */
const longGapMs = 3 * hourMs;

const isMeasured = ({ requests, measuredBytes, allocatableBytes }: Moment): boolean =>
  requests !== undefined && measuredBytes >= enoughRatio * allocatableBytes;

/** Pod-level resources hide only the memory request of one pod. Any other unknown request means that the series are missing. */
const lacksRequests = ({ node, pods }: RankedNode): boolean =>
  !node.orderDoubts?.includes('pod_level_resources') &&
  pods.some(({ pod }) => pod.requestBytes === undefined);

export function missingEvidence(
  { nodes, past, withRaises, now, tookOver }: Pool,
  { poolWeek: week, poolDays, plan, inputs, waitingPods, constraints }: PoolSnapshot,
): RemovalLimit | undefined {
  const hasCpu = past.some(({ requests }) => requests?.cpu);
  const isKnown = nodes.every(
    (ranked) =>
      !hasInputDoubt(ranked.node) &&
      !lacksRequests(ranked) &&
      (ranked.node.notReady !== undefined ||
        (ranked.node.hasUsageData && ranked.node.allocatableBytes !== undefined)) &&
      (!hasCpu || ranked.scheduling?.allocatable?.cpu !== undefined),
  );
  if (
    !isKnown ||
    nodesWithUnknownPods(nodes).length > 0 ||
    !week ||
    !plan ||
    !waitingPods ||
    !constraints ||
    !areRestrictionsRead(inputs)
  )
    return { kind: 'missing_data' };
  if (week.lacksChanges || week.lacksRaises) return { kind: 'missing_data' };
  if (tookOver) return { kind: 'took_over' };
  const sinceMs = past[0]?.atMs ?? week.endMs;
  if (sinceMs > week.startMs + hourMs || week.endMs - week.startMs < dayMs)
    return { kind: 'short_history', days: Math.floor((week.endMs - sinceMs) / dayMs) };
  if (!showsEveryHour(past.filter(isMeasured), week)) return { kind: 'gaps' };
  if (hasGrown(withRaises, now)) return { kind: 'grew' };
  const hasLimits = nodes.every(({ node }) => node.restrictions?.maxPods !== undefined);
  const counted = past.filter(({ requests }) => requests?.pods);
  if (!hasLimits || !showsEveryHour(counted, week)) return { kind: 'pod_limit' };
  return poolDays === 'unread' ? { kind: 'earlier_unread' } : undefined;
}

/** Returns true if pods request clearly more now than within an hour of this time on all earlier days. */
function hasGrown(past: readonly Moment[], now: Moment): boolean {
  const sameTime = past.filter(({ atMs }) => {
    const ageMs = now.atMs - atMs + hourMs;
    return ageMs >= dayMs && ageMs % dayMs <= 2 * hourMs;
  });
  return requestedOf(now) > Math.max(...sameTime.map(requestedOf)) + toleratedRatio * now.allocatableBytes;
}

/** The next run of such a workload may need more room than any run in the pool's history. */
export function changedTemplate(
  { name, nodes }: Pool,
  { workloads = [], poolWeek: week }: PoolSnapshot,
): RemovalLimit | undefined {
  const isChanged = ({ abstention }: WorkloadSummary): boolean => abstention === 'template_changed';
  const keyOf = ownerTextLookup();
  const runsHere = ({ workload }: WorkloadSummary): boolean =>
    nodes.some(({ pods }) => pods.some(({ pod }) => keyOf(pod) === workloadKeyText(workload)));
  const ranHere = ({ workload, lastNode }: WorkloadSummary): boolean =>
    lastNode !== undefined && week?.poolOfNode.get(joinKey(workload.cluster, lastNode)) === name;
  const { workload } = workloads.filter(isChanged).find((one) => runsHere(one) || ranHere(one)) ?? {};
  return workload && { kind: 'changed_template', holder: `${workload.namespace}/${workload.name}` };
}

/** While samples are late, the plan lowers no request, so it is unknown what lower requests would free. */
export function awaitsSamples({ nodes }: Pool, { workloads = [] }: PoolSnapshot): boolean {
  const late = new Set(
    workloads.flatMap(({ workload, abstention }) =>
      abstention === 'history_late' || abstention === 'history_unread' ? workloadKeyText(workload) : [],
    ),
  );
  const keyOf = ownerTextLookup();
  return late.size > 0 && nodes.some(({ pods }) => pods.some(({ pod }) => late.has(keyOf(pod))));
}

/** Returns undefined if no gap is long. */
export function longestGapHours({ past }: Pool, { poolWeek: week }: PoolSnapshot): number | undefined {
  const gapMs = week ? longestGapMs(past.filter(isMeasured), week) : 0;
  return gapMs > longGapMs ? Math.round(gapMs / hourMs) : undefined;
}

function longestGapMs(read: readonly Moment[], { startMs, endMs }: PoolWeek): number {
  const times = [startMs, ...read.map(({ atMs }) => atMs), endMs];
  return times.reduce((most, atMs, i) => Math.max(most, (times[i + 1] ?? atMs) - atMs), 0);
}

/** A long gap is tolerated if other days have data for the same hours of the day. */
function showsEveryHour(read: readonly Moment[], week: PoolWeek): boolean {
  if (!isUnbroken(read, week.endMs)) return false;
  if (longestGapMs(read, week) <= longGapMs) return true;
  const hours = new Set(read.map(({ atMs }) => hourAt(atMs)));
  const hoursOfDay = new Set([...hours].map((hour) => hour % 24));
  return hoursOfDay.size === 24 && hours.size * hourMs >= enoughRatio * (week.endMs - week.startMs);
}
