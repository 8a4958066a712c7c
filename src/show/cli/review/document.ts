/** The review as JSON, YAML and CSV. */

import { compareText } from '../../../base/foundation/text.ts';
import { formatDate } from '../../../base/foundation/time.ts';
import { rankFields } from '../../../base/kubelet/place.ts';
import { dailyPeaksOf } from '../../../explain/sizing/day-row.ts';
import { exceptionText } from '../../../explain/sizing/exceptions.ts';
import { abstentionText } from '../../../explain/sizing/recommendation.ts';
import type { NodePool } from '../../../plan/placement/node-pools.ts';
import type { ScopedReview } from '../../../plan/review/choice.ts';
import { decisionOf } from '../../../plan/review/open-decisions.ts';
import { entryOf } from '../../../plan/review/plan.ts';
import { boundsExceededByReview } from '../../../plan/review/raises.ts';
import type { WorkloadReview } from '../../../plan/review/review.ts';
import { amountsOf, limitToRaiseOf } from '../../../plan/review/workload-amounts.ts';
import type { LookBack } from '../../../rank/cluster/workloads/workload-figures.ts';
import { factRows } from '../../../rank/inputs/facts/rows.ts';
import { earliestRank } from '../../../rank/ranking/workload-standings.ts';
import { capacityRows } from '../../answers/pools/pool-rows.ts';
import { clusterField } from '../../answers/schema.ts';
import { decisionField } from '../../answers/workloads/decision.ts';
import {
  busierFields,
  busierRow,
  gainRow,
  planFields,
  rowFields,
  savingFields,
  sharedRow,
} from '../../answers/workloads/plan.ts';
import { firstChanges } from '../../report/first-changes.ts';
import { costsOf, groupTotals, plannedAmounts } from '../../report/group-totals.ts';
import type { Report } from '../../report/report.ts';
import { reviewTotals, savingRowsIn, shownRow } from '../../report/scope.ts';
import { findingsOf } from '../../report/text.ts';
import { windowEventsOf } from '../../report/window-events.ts';
import { csvText } from '../terminal/output.ts';

/** A workload in JSON and CSV. */
const fields = {
  namespace: ({ workload }) => workload.namespace,
  workloadKind: ({ workload }) => workload.kind,
  workload: ({ workload }) => workload.name,
  replicas: ({ replicas }) => replicas,
  requestBytes: ({ requestBytes }) => requestBytes ?? null,
  peakBytes: (one) => one.peakBytes ?? null,
  p99Bytes: ({ hourly }) => hourly?.p99Bytes ?? null,
  p95Bytes: ({ hourly }) => hourly?.p95Bytes ?? null,
  timeOverRequestRatio: ({ hourly }) => hourly?.timeOverRequestRatio ?? null,
  oomKills: ({ oomKills }) => oomKills ?? null,
  recommendedRequestBytes: ({ recommendation }) => recommendation.requestBytes ?? null,
  margin: ({ recommendation: one }) => (one.abstention === undefined ? one.margin : null),
  setBy: ({ recommendation: one }) => (one.abstention === undefined ? (one.setBy ?? null) : null),
  confidence: ({ confidence }) => confidence ?? null,
  observedHours: ({ hourly }) => hourly?.observedHours ?? 0,
  noRecommendation: ({ recommendation: { abstention }, hourly }) =>
    abstention === undefined ? null : abstentionText(abstention, { hourly }),
  /** The change for all replicas together. It is negative if memory is freed. */
  changeBytes: (review) => amountsOf(review).changeBytes ?? null,
  evictedAfterBytes: ({ evictedAfter }) => evictedAfter.atLeast ?? null,
  podsLeavingFirstGroup: ({ effect }) => effect?.podsLeavingFirstGroup ?? null,
  qosBefore: ({ pods, lastQosClass }) => pods[0]?.pod.qosClass ?? lastQosClass ?? null,
  qosAfter: ({ effect }) => effect?.qosAfter ?? null,
} as const satisfies Record<string, (review: WorkloadReview) => string | number | null>;

type ReviewRow = { readonly [Name in keyof typeof fields]: ReturnType<(typeof fields)[Name]> };

function reviewRow(review: WorkloadReview): ReviewRow & { readonly cluster?: string } {
  const row = Object.entries(fields).map(([name, read]) => [name, read(review)]);
  return { ...clusterField(review.workload.cluster), ...(Object.fromEntries(row) as ReviewRow) };
}

function lookBackFields({ days, peakBytes, atMs }: LookBack): {
  days: number;
  peakBytes: number | null;
  peakDate: string | null;
} {
  return { days, peakBytes: peakBytes ?? null, peakDate: atMs === undefined ? null : formatDate(atMs) };
}

export function reviewDocument(review: Report, evaluatedAtMs: number) {
  const { source, workloads, nodes, cluster, gaps, findingGaps, failures = [], price, teamOf } = review;
  const totals = reviewTotals(review);
  const { memory, ...sums } = cluster;
  return {
    evaluatedAt: new Date(evaluatedAtMs).toISOString(),
    source,
    filters: review.filters ?? null,
    totals,
    plan: plannedAmounts(review),
    savings: savingFields(savingRowsIn(review)),
    gaps: [...gaps, ...findingGaps, ...failures],
    facts: review.unchecked ? factRows(review.unchecked) : null,
    exceededBounds: boundsExceededByReview(review),
    unusedExceptions: review.unusedExceptions,
    cluster: { ...memory, ...sums },
    changeFirst: firstChanges(review),
    window: windowEventsOf(review),
    capacity: review.capacity
      ? capacityRows(review.capacity, review.windowSeconds ?? 0, { unchecked: review.unchecked })
      : null,
    teamLabel: review.teamLabel ?? null,
    groups: groupTotals(review).map((row) => ({
      ...row,
      evictions: row.evictions.count,
      oomKills: row.oomKills.count,
    })),
    costs: price === undefined ? null : { ...price, ...costsOf(review.matching ?? workloads, price, review) },
    tradeOff: review.tradeOff ?? null,
    trend: review.trend ?? null,
    nodes: nodes.map(({ cluster: ofNode, name, ...node }) => ({
      ...clusterField(ofNode),
      node: name,
      ...node,
    })),
    workloads: workloads.map((one) => ({
      ...reviewRow(one),
      limitToRaiseBytes: limitToRaiseOf(one) ?? null,
      patchedRequestBytes: one.patchedRequestBytes ?? null,
      exception: exceptionText(one) ?? null,
      peakRevisions: one.revisions?.peakRevisions ?? [],
      rolledBack: one.revisions?.rolledBack ?? [],
      ...(teamOf && { team: teamOf(one.workload) ?? null }),
      ...planFields(entryOf(one, review)),
      containers: one.containers,
      findings: findingsOf(one, review),
      killFixRequestBytes: entryOf(one, review)?.killFix?.requestBytes ?? null,
      lookBack: one.lookBack ? lookBackFields(one.lookBack) : null,
      ...busierFields(entryOf(one, review)),
      ...rowFields(shownRow(one, review), entryOf(one, review)),
      ...decisionField(decisionOf(one, review)),
      dailyPeaks: one.lookBack?.row ? dailyPeaksOf(one) : null,
    })),
  };
}

/** Every line has the source, because it shows which data is missing. */
export function reviewCsv(
  review: ScopedReview,
  hasClusterLabel: boolean,
  pools: readonly NodePool[] = [],
): string {
  const { source, workloads, teamOf } = review;
  const poolOf = new Map(
    pools.flatMap(({ name, nodes }) => nodes.flatMap(({ pods }) => pods.map((one) => [one, name] as const))),
  );
  return csvText(
    [
      'source',
      ...(hasClusterLabel ? ['cluster'] : []),
      ...Object.keys(fields),
      'findings',
      'limitToRaiseBytes',
      'exception',
      ...Object.keys(planFields(undefined)),
      'peakRequestRatio',
      'rank',
      'team',
      'pool',
      ...Object.keys(busierRow.shape),
      ...Object.keys(gainRow.shape),
      'rankIsLowerBound',
      ...Object.keys(sharedRow.shape),
    ],
    workloads.map((one) => ({
      source,
      ...reviewRow(one),
      findings: one.findings.map(({ id }) => id).join(' '),
      limitToRaiseBytes: limitToRaiseOf(one) ?? null,
      exception: exceptionText(one) ?? null,
      ...planFields(entryOf(one, review)),
      peakRequestRatio:
        one.hourly && one.requestBytes ? Number(((one.peakBytes ?? 0) / one.requestBytes).toFixed(3)) : null,
      ...rankFields(earliestRank(one.pods)),
      team: teamOf?.(one.workload) ?? null,
      pool: [...new Set(one.pods.flatMap((pod) => poolOf.get(pod) ?? []))].sort(compareText).join(' '),
      ...busierFields(entryOf(one, review)),
      ...rowFields(shownRow(one, review), entryOf(one, review)),
    })),
  );
}
