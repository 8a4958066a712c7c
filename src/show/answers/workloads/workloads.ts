import { stringify } from 'csv-stringify/sync';
import { z } from 'zod';
import { sortBy } from '../../../base/foundation/sort.ts';
import { spreadsheetText } from '../../../base/foundation/text.ts';
import { rankFields } from '../../../base/kubelet/place.ts';
import { nearestName } from '../../../explain/advice/names/nearest-name.ts';
import { workloadRatio } from '../../../explain/advice/words/ratio-wording.ts';
import { decisionIn } from '../../../explain/decisions/decide.ts';
import { countedPods } from '../../../explain/sizing/counted-pods.ts';
import { dailyPeaksOf } from '../../../explain/sizing/day-row.ts';
import { exceptionText } from '../../../explain/sizing/exceptions.ts';
import { limitToRaise } from '../../../explain/sizing/limit-to-raise.ts';
import { coveredDays, decidingPeakOf, lastRunText } from '../../../explain/sizing/look-back-text.ts';
import { advisedTotalBytes, type PlanEntry } from '../../../explain/sizing/plan-entry.ts';
import { abstentionText, confidences } from '../../../explain/sizing/recommendation.ts';
import { planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { plannedFindings } from '../../../plan/review/planned-findings.ts';
import { dangerOf, reviewCapacity, type WorkloadReview } from '../../../plan/review/review.ts';
import { sizingSettings } from '../../../plan/review/sizing-settings.ts';
import { totalsOf, type WorkloadAmounts } from '../../../plan/review/totals.ts';
import { amountsOf } from '../../../plan/review/workload-amounts.ts';
import { urgencyOf } from '../../../plan/review/workload-findings.ts';
import { noFacts } from '../../../plan/review/workload-sizing.ts';
import { familyNameOf } from '../../../rank/cluster/names/generated-name.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { type PlanRow, savingsOf } from '../../../rank/cluster/workloads/plan-row.ts';
import { teamOf } from '../../../rank/cluster/workloads/teams.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { historyProgress, isHistoryKnown } from '../../../rank/ranking/window-coverage.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { isNeverEvicted, isOnlyKilled, standingIn } from '../../../rank/ranking/workload-standings.ts';
import { podPeaks } from '../pods/pods.ts';
import { answerSchemas, bytesOrNull, cluster, clusterField, time, type Unwritten } from '../schema.ts';
import { decisionAnswer, decisionField } from './decision.ts';
import {
  busierFields,
  busierRow,
  gainRow,
  planFields,
  planRow,
  planTotals,
  rowFields,
  rowIn,
  sharedRow,
  totalsFields,
} from './plan.ts';
import { requestAdvice } from './request-advice.ts';
import { isInSubset, type Subset, type WorkloadFilter, workloadFilter } from './workload-filter.ts';
import { rankCaveats, standingRow } from './workload-ratios.ts';

const ratioCondition = z.enum(['over_request', 'far_below_request']);
export type RatioCondition = z.infer<typeof ratioCondition>;
export type ConditionLookup = (summary: WorkloadSummary) => RatioCondition | undefined;

const findingFields = { id: z.string(), title: z.string(), numbers: z.string(), remedy: z.string() };
const dailyPeak = z.object({
  date: z.string().describe('In UTC, such as 2026-12-20.'),
  peakBytes: bytesOrNull.describe("The highest usage of one pod with today's containers."),
  oomKills: z.number(),
  isRead: z.boolean().describe("It has samples, or is in a usual pause between a job's runs."),
  isSkipped: z.boolean().describe('Its entry in review.exception skips the day.'),
});
const workloadRow = z.object({
  cluster,
  namespace: z.string(),
  workloadKind: z.string(),
  workload: z.string(),
  replicas: z.int(),
  requestBytes: bytesOrNull,
  peakBytes: bytesOrNull,
  recommendedRequestBytes: bytesOrNull,
  p99Bytes: bytesOrNull,
  p95Bytes: bytesOrNull,
  timeOverRequestRatio: z.number().nullable(),
  observedHours: z.int().nullable(),
  oomKills: z.number().nullable().describe('In the window.'),
  noRecommendation: z.string().nullable(),
  confidence: z
    .enum(confidences)
    .nullable()
    .describe('High if the history is full and its peaks are stable.'),
  findings: z.array(z.object(findingFields)).describe('What is worth acting on, the most urgent first.'),
  limitToRaiseBytes: bytesOrNull.describe(
    'Memory limit of one pod, if the recommendation is known to be above it.',
  ),
  requestedBytes: bytesOrNull.describe('By all its pods.'),
  changeBytes: bytesOrNull.describe(
    'What the recommendation adds for the most pods that it had at once in the last day; negative = freed.',
  ),
  exception: z.string().nullable().describe('Its entry in the setting review.exception, with the reason.'),
  ...planRow.shape,
  excessTimeRatio: z
    .number()
    .nullable()
    .describe('Real share of the time over its request, if its peak is above that.'),
  team: z.string().nullable().describe('With --team-label.'),
  isPlanPending: z
    .boolean()
    .describe('Its status is unknown: there is no plan, or it changed after the last one.'),
  killFixRequestBytes: bytesOrNull.describe(
    'Of one pod with --raise-limits, if only that flag ends its OOM kills.',
  ),
  alertCondition: ratioCondition
    .nullable()
    .describe('The ratio alert whose condition it meets now, with the default thresholds.'),
  hadOtherRequests: z
    .literal(true)
    .optional()
    .describe('Its request changed in the window. Each hour counts with the request of that time.'),
  advisedRequestBytes: bytesOrNull.describe(
    'Of one pod after the change that the plan advises, also if that needs a flag or must be made by hand.',
  ),
  isNeverEvicted: z.boolean().describe('All its pods are static or have a system priority.'),
  higherPodRatio: z
    .number()
    .nullable()
    .describe("A current pod's peak divided by its own request, if that is above the workload's ratio."),
  higherPodRequestBytes: bytesOrNull.describe('The request of that pod.'),
  ...standingRow.shape,
  runDays: z.int().optional().describe('Days with a run, only for a job.'),
  dailyRequestedBytes: bytesOrNull.describe('By the most pods that it had at once in the last day.'),
  earlierPeak: z
    .string()
    .optional()
    .describe(
      'The peak before the window that decides the recommended request, such as "3400Mi on 2026-12-18".',
    ),
  ...rankCaveats.shape,
  ...busierRow.shape,
  ...gainRow.shape,
  lastRun: z
    .string()
    .optional()
    .describe('The peak and date of the last run, for a job that had none in the window.'),
  decision: decisionAnswer.optional().describe('A question that only its owner can answer.'),
  dailyPeaks: z
    .array(dailyPeak)
    .optional()
    .describe(
      'Each day of the look-back, oldest first. Only with the parameter workload, and if its earlier weeks were read.',
    ),
  coveredDays: z
    .int()
    .optional()
    .describe('The days that its lower request covers. Only if it has unused memory.'),
  ...sharedRow.shape,
});
export type WorkloadRow = z.infer<typeof workloadRow>;

export const workloadList = z
  .object({
    workloads: z.array(workloadRow).describe('The most dangerous first.'),
    totals: z
      .object({
        workloads: z.int(),
        pods: z.int(),
        requestedBytes: bytesOrNull,
        unknownRequests: z.int().describe('Workloads that requestedBytes leaves out.'),
        dailyRequestedBytes: bytesOrNull,
        freedBytes: bytesOrNull,
        addedBytes: bytesOrNull,
      })
      .describe('Of the listed workloads, with every recommendation, also those that `plan` holds back.'),
    plan: planTotals
      .nullable()
      .describe('What the patches of the listed workloads do. Null while the service has no plan.'),
    nearestNamespace: z
      .string()
      .nullable()
      .describe('A similar name, if the given namespace has no workloads.'),
    nodeFindings: z.array(z.object({ cluster, node: z.string(), ...findingFields })),
    unusedExceptions: z.array(z.string()).describe('Entries of review.exception that apply to no workload.'),
    evaluatedAt: time,
    waiting: z
      .string()
      .optional()
      .describe('Only with the parameter workload. It names the pods that wait for a node, as a sentence.'),
    nearLimit: z
      .string()
      .optional()
      .describe(
        'Only with the parameter workload. It says in sentences that the peak is above 90% of the limit.',
      ),
    advice: requestAdvice
      .nullable()
      .optional()
      .describe(
        'Only with the parameter workload: the step for the first one listed. Null if it can stay as it is.',
      ),
  })
  .register(answerSchemas, { id: 'WorkloadList' });
export type WorkloadList = z.infer<typeof workloadList>;

export const workloadPeaks = z
  .object({ requestBytes: bytesOrNull, limitBytes: bytesOrNull, hours: podPeaks.shape.hours })
  .register(answerSchemas, { id: 'WorkloadPeaks' });
export type WorkloadPeaks = z.infer<typeof workloadPeaks>;

interface WorkloadChoice extends WorkloadFilter {
  readonly workload?: string | undefined;
  readonly include?: 'idle' | undefined;
  readonly only?: Subset | undefined;
}

export function workloadListOf(
  snapshot: Snapshot,
  { workload: name, include, only, ...filter }: WorkloadChoice,
  conditionOf?: ConditionLookup,
): Unwritten<WorkloadList> {
  const { cluster, namespace } = filter;
  const { workloads: reviewed, nodes, unusedExceptions } = reviewOf(snapshot);
  const isChosen = workloadFilter(filter);
  // An alert can link to a workload without pods, so a request by name finds one too.
  const isListed = ({ summary, isOwner }: Reviewed): boolean =>
    include ? !isRunOfFamily(summary) : isOwner || summary.workload.name === name;
  const inScope = reviewed.filter(
    (one) => isListed(one) && isChosen(one.summary.workload, teamOf(snapshot, one.summary.workload)),
  );
  const matches: readonly ((one: Reviewed) => boolean)[] = [
    ({ summary }) => summary.workload.name === (name ?? summary.workload.name),
    // An owner with several pod templates has a workload `owner:role` for each. The owner's name selects all of them.
    ({ summary }) => ownerNameOf(summary.workload.name) === name,
    // The name of a run selects its family, also after the run has ended.
    ({ pods }) => pods.some(({ pod }) => pod.workload.name === name),
    ({ summary: { family } }) => !!family && family.name === familyNameOf({ ...family, name: name ?? '' }),
  ];
  const named = inScope.filter(matches.find((one) => inScope.some(one)) ?? (() => false));
  const entryOf = ({ workload }: WorkloadSummary): PlanEntry | undefined =>
    snapshot.plan?.get(workloadKeyText(workload));
  const rowOf = ({ workload }: WorkloadSummary): PlanRow => rowIn(snapshot, workload, cluster ?? undefined);
  const plannedFields = (summary: WorkloadSummary) => ({
    ...planFields(entryOf(summary)),
    ...busierFields(entryOf(summary)),
    ...rowFields(rowOf(summary), entryOf(summary)),
    ...decisionField(decisionIn(snapshot, summary)),
    ...(savingsOf(rowOf(summary)).length > 0 && { coveredDays: coveredDays(summary) }),
  });
  const chosen = named.filter(({ summary }) => !only || isInSubset(only, plannedFields(summary)));
  const workloads = chosen.map(({ summary, findings, amounts, pods }: Reviewed) => ({
    ...workloadFigures(summary, snapshot),
    ...standingFields(summary, pods, snapshot),
    findings: plannedFindings(
      findings,
      entryOf(summary) ?? (isPlanPending(summary, snapshot) ? undefined : 'stays'),
      summary.recommendedRequestBytes,
    ),
    limitToRaiseBytes: limitToRaise(summary),
    requestedBytes: amounts.requestedBytes ?? undefined,
    dailyRequestedBytes: amounts.dailyRequestedBytes ?? undefined,
    changeBytes: amounts.changeBytes ?? undefined,
    exception: exceptionText(summary),
    alertCondition: conditionOf?.(summary),
    ...plannedFields(summary),
    ...(name !== undefined && summary.lookBack?.row && { dailyPeaks: dailyPeaksOf(summary) }),
  }));
  // The runs of a family have its status and its patch, but only the family has a row.
  const listedRowOf = (summary: WorkloadSummary): PlanRow =>
    isRunOfFamily(summary)
      ? rowOf({ ...summary, workload: summary.family ?? summary.workload })
      : rowOf(summary);
  const namespaces = new Set(snapshot.workloads.map(({ workload }) => workload.namespace));
  const nodeFindings = nodes
    .filter((node) => !cluster || node.cluster === cluster)
    .flatMap((node) =>
      node.findings.map((finding) => ({ ...clusterField(node.cluster), node: node.name, ...finding })),
    );
  return {
    workloads,
    totals: totalsOf(workloads),
    plan:
      snapshot.plan &&
      totalsFields(planTotalsOf([...new Set(chosen.map(({ summary }) => listedRowOf(summary)))])),
    nearestNamespace:
      !namespace || namespaces.has(namespace) ? undefined : nearestName(namespace, [...namespaces]),
    nodeFindings: sortBy(nodeFindings, urgencyOf),
    unusedExceptions: [...unusedExceptions],
    evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString(),
  };
}

interface Reviewed {
  readonly summary: WorkloadSummary;
  readonly findings: WorkloadReview['findings'];
  /** False for a workload without pods, and for a family, whose pods belong to its runs. */
  readonly isOwner: boolean;
  readonly amounts: WorkloadAmounts;
  readonly pods: WorkloadReview['pods'];
  readonly danger: number;
}

/** Static pods and single runs of a family have no standing, so their pod gives class, group and rank. */
function standingFields(
  summary: WorkloadSummary,
  pods: Reviewed['pods'],
  snapshot: Snapshot,
): Unwritten<z.infer<typeof standingRow> & z.infer<typeof rankCaveats>> {
  const [first] = pods;
  const standing = standingIn(snapshot, summary.workload);
  const { group, rank } = standing ?? first?.now ?? {};
  const { ratio } = workloadRatio({ ...summary, higherPodRatio: standing?.higherPod && standing.ratio });
  return {
    ratio: ratio ?? undefined,
    qosClass: (standing ?? first?.pod)?.qosClass,
    group,
    ...rankFields(rank),
    ...(isOnlyKilled(pods, snapshot) && { isEvictionOff: true }),
  };
}

type ReviewedSnapshot = ReturnType<typeof reviewSnapshot>;
const reviews = new WeakMap<Snapshot, ReviewedSnapshot>();

/** Computed once per snapshot, on the first request. */
function reviewOf(snapshot: Snapshot): ReviewedSnapshot {
  return reviews.getOrInsertComputed(snapshot, reviewSnapshot);
}

function reviewSnapshot(snapshot: Snapshot) {
  const { workloads, nodes, unusedExceptions } = reviewCapacity(snapshot, noFacts, sizingSettings(snapshot));
  const byKey = new Map(workloads.map((one) => [workloadKeyText(one.workload), one]));
  const reviewed = snapshot.workloads.flatMap((summary): Reviewed | [] => {
    const review = byKey.get(workloadKeyText(summary.family ?? summary.workload));
    if (review === undefined) return [];
    const isOwn = ({ pod }: RankedPod): boolean => ownerKeyText(pod) === workloadKeyText(summary.workload);
    const isRun = isRunOfFamily(summary);
    const pods = isRun ? review.pods.filter(isOwn) : review.pods;
    const amounts = amountsOf({ ...review, pods, replicas: pods.length });
    return {
      summary: summary.family ? { ...summary, replicas: pods.length } : summary,
      isOwner: summary.replicas > 0,
      findings: sortBy(review.findings, urgencyOf),
      amounts: isRun ? runAmounts(amounts, pods.length / countedPods(review)) : amounts,
      pods,
      danger: dangerOf(review),
    };
  });
  return {
    workloads: sortBy(reviewed, ({ danger }) => danger, { isDescending: true }),
    nodes,
    unusedExceptions,
  };
}

/** A run has its share of the family's change. */
function runAmounts({ changeBytes, ...amounts }: WorkloadAmounts, share: number): WorkloadAmounts {
  return {
    ...amounts,
    dailyRequestedBytes: amounts.requestedBytes,
    changeBytes: changeBytes && changeBytes * share,
  };
}

/** The CSV has a header, and leaves unknown numbers empty. `cluster` is a column only if a cluster label is configured. */
export function workloadsCsv(rows: readonly Unwritten<WorkloadRow>[], { hasClusterLabel }: Snapshot): string {
  const columns = Object.keys(workloadRow.shape).filter(
    (column) =>
      !['decision', 'dailyPeaks', 'coveredDays'].includes(column) &&
      (hasClusterLabel || column !== 'cluster'),
  );
  // Spreadsheets would run names that start with = or @ as formulas.
  const texts = rows.map((row) => ({ ...row, findings: row.findings.map(({ title }) => title).join('; ') }));
  return stringify(texts, { header: true, columns, cast: { string: spreadsheetText, boolean: String } });
}

function isPlanPending({ workload }: WorkloadSummary, { plan, unplanned }: Snapshot): boolean {
  return plan === undefined || (unplanned?.has(workloadKeyText(workload)) ?? false);
}

export function workloadFigures(
  summary: WorkloadSummary,
  snapshot: Snapshot,
): Omit<
  Unwritten<WorkloadRow>,
  | 'findings'
  | 'limitToRaiseBytes'
  | 'requestedBytes'
  | 'dailyRequestedBytes'
  | 'changeBytes'
  | 'exception'
  | 'alertCondition'
  | 'decision'
  | 'dailyPeaks'
  | keyof typeof planRow.shape
  | keyof typeof standingRow.shape
  | keyof typeof rankCaveats.shape
> {
  const { workload, hourly, abstention } = summary;
  const entry = snapshot.plan?.get(workloadKeyText(workload));
  const standing = standingIn(snapshot, workload);
  const earlierPeak = decidingPeakOf(summary, snapshot.requestMargin);
  const lastRun = lastRunText(summary);
  return {
    ...clusterField(workload.cluster),
    namespace: workload.namespace,
    workloadKind: workload.kind,
    workload: workload.name,
    replicas: summary.replicas,
    requestBytes: summary.requestBytes,
    peakBytes: summary.peakBytes,
    recommendedRequestBytes: summary.recommendedRequestBytes,
    p99Bytes: hourly?.p99Bytes,
    p95Bytes: hourly?.p95Bytes,
    timeOverRequestRatio: hourly?.timeOverRequestRatio,
    ...(hourly?.uncoveredRatio !== undefined && { hadOtherRequests: true }),
    observedHours: isHistoryKnown(snapshot) ? (hourly?.observedHours ?? 0) : undefined,
    ...(hourly?.runDays !== undefined && { runDays: hourly.runDays }),
    ...(earlierPeak !== undefined && { earlierPeak }),
    ...(lastRun !== undefined && { lastRun }),
    oomKills: summary.oomKills,
    noRecommendation:
      abstention === 'history_unread' && !isHistoryKnown(snapshot)
        ? historyProgress(snapshot.windowCoverageRatio)
        : abstention && abstentionText(abstention, summary),
    confidence: summary.confidence,
    excessTimeRatio: hourly?.excessTimeRatio,
    team: teamOf(snapshot, workload),
    killFixRequestBytes: entry?.killFix?.requestBytes,
    advisedRequestBytes: entry && advisedTotalBytes(entry),
    isPlanPending: isPlanPending(summary, snapshot),
    isNeverEvicted: summary.isStatic || (standing !== undefined && isNeverEvicted(standing)),
    higherPodRatio: standing?.higherPod && standing.ratio,
    higherPodRequestBytes: standing?.higherPod?.requestBytes,
  };
}
