import { hourMs } from '../../base/foundation/time.ts';
import type { PodSpecs } from '../../base/kubernetes/pod-specs.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { killsByOwner, type OwnerKills } from '../../explain/incidents/owner-kills.ts';
import { noWorkloadHistory, type WorkloadHistory } from '../../explain/sizing/history.ts';
import { buildFacts } from '../../plan/review/facts.ts';
import { noFacts, type ReviewFacts } from '../../plan/review/workload-sizing.ts';
import { extraProblems } from '../../rank/cluster/problems/extra-problems.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { failedQuery, joinWorkloadFacts } from '../../rank/cluster/workloads/workload-facts.ts';
import { stagedInputs } from '../../rank/inputs/catalogue/detail-inputs.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { type CollectedReview, collectReviewInputs } from '../../rank/inputs/refresh/collect.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { withPrometheus } from '../backend.ts';
import type { KeptHistory } from '../command-window.ts';
import { withListedPolicies } from '../extras/listed-policies.ts';
import type { LedgerHistory } from '../ledger/history-at.ts';
import { withoutListed } from '../listed-facts.ts';
import { loadSnapshot } from '../load.ts';
import { readPodSpecs } from '../pod-specs.ts';
import { measuredSpec } from '../pods/measured-spec.ts';
import { readPrometheus } from '../prometheus.ts';
import type { Loaded, Source, SourceContext, SourceWithoutHistory } from '../source.ts';
import { withClusterConstraints } from './constraints.ts';
import { readEarlierMarks } from './earlier-marks.ts';
import { readHighWaterMarks } from './high-water-marks.ts';
import { type ReportWeek, readReportWeek, withPools } from './report-week.ts';
import { listedTemplates } from './workload-templates.ts';

export interface ReviewReading {
  readonly snapshot: Snapshot;
  readonly facts: ReviewFacts;
  readonly week?: ReportWeek | undefined;
}

export interface ReviewNeeds {
  readonly needsNodeDays?: boolean;
  readonly needsNamesakes?: boolean;
  /** Whether to read the pools and their history, which the plan is rehearsed with. The default is true. */
  readonly needsPools?: boolean;
  /** Whether to read the week's evictions too, for a report. */
  readonly needsWeek?: boolean;
  /** Whether to read high-water marks, which a review needs to lower limits. */
  readonly needsMarks?: boolean;
  /** Whether to read those of the whole look-back too. That costs as much as its usage, so only a review that may name a lower limit does. */
  readonly needsEarlierMarks?: boolean;
}

/**
 * Loads a snapshot with the whole window, and the facts that only a review needs. @throws PrometheusError,
 * SnapshotFileError
 */
export async function readForReview(
  source: Exclude<Source, SourceWithoutHistory>,
  context: SourceContext,
  {
    needsNodeDays = false,
    needsNamesakes = false,
    needsPools = true,
    needsWeek = false,
    needsMarks = false,
    needsEarlierMarks = false,
  }: ReviewNeeds = {},
): Promise<ReviewReading> {
  if (source.kind === 'snapshot') return { snapshot: await loadSnapshot(source, context), facts: noFacts };
  const podSpecs = await readPodSpecs(source, context);
  return withPrometheus(source, context, async (backend) => {
    let week: ReportWeek | undefined;
    let details: ReviewDetails | undefined;
    async function sideWork(present: Snapshot, kept: KeptHistory): Promise<void> {
      [week, details] = await Promise.all([
        readReportWeek(present, backend, { ...kept, isForReport: needsWeek }),
        askReviewDetails(present, backend, { needsMarks }),
      ]);
    }
    let pooled: Snapshot | undefined;
    const lastWork = async (finished: Snapshot): Promise<void> => {
      if (week === undefined) return;
      const known = await withPools(finished, week, backend);
      pooled = await withClusterConstraints(known, source, context, backend.scope.list);
    };
    const question = {
      atMs: context.clock(),
      context,
      needsWindow: true,
      needsCuts: true,
      needsNodeDays,
      needsNamesakes,
      podSpecs,
      sideWork: needsPools ? sideWork : undefined,
      lastWork,
    };
    const { snapshot, history } = await readPrometheus(source, backend, question);
    const copy = copyHistory(history, snapshot);
    details ??= await askReviewDetails(snapshot, backend, { needsMarks });
    const [read, unchecked, templateOf, earlierMarkOf] = await Promise.all([
      readReviewFacts({ snapshot, podSpecs, ...copy }, backend, details),
      snapshot.unchecked && withoutListed(snapshot.unchecked, backend.scope.list),
      listedTemplates(backend.scope.list),
      needsEarlierMarks
        ? readEarlierMarks(snapshot, { ...backend, timeMs: snapshot.evaluatedAtMs })
        : undefined,
    ]);
    // A report lists these failures itself.
    const failures = week && !needsWeek ? extraProblems(week.runner.states()) : [];
    return {
      snapshot: { ...(pooled ?? snapshot), unchecked },
      week: week && { ...week, kills: copy.kills },
      facts: { ...read, templateOf, earlierMarkOf, faults: failures.map(({ message }) => message) },
    };
  });
}

/** What only a review asks about the present. It needs no history, so it can be asked while that is read. */
interface ReviewDetails {
  readonly collected: CollectedReview;
  /** Without high-water marks, no lower limit is advised. */
  readonly marks: ReviewFacts['markOf'] | PrometheusError | undefined;
}

async function askReviewDetails(
  { evaluatedAtMs: timeMs }: Snapshot,
  backend: Backend,
  { needsMarks }: Pick<ReviewNeeds, 'needsMarks'>,
): Promise<ReviewDetails> {
  const question = { ...backend, timeMs };
  const [collected, marks] = await Promise.all([
    collectReviewInputs(question),
    needsMarks ? readHighWaterMarks(question).catch(asFailure) : undefined,
  ]);
  return { collected, marks };
}

function asFailure(error: unknown): PrometheusError {
  if (error instanceof PrometheusError) return error;
  throw error;
}

/** A copy of the history that a snapshot was ranked with. It stays valid when the ledger changes. */
export interface SnapshotHistory {
  /** By `workloadKeyText`. */
  readonly workloads: ReadonlyMap<string, WorkloadHistory>;
  readonly kills: readonly OwnerKills[] | undefined;
  readonly podSpecs: PodSpecs | undefined;
}

export function copyHistory(history: LedgerHistory, snapshot: Snapshot): Omit<SnapshotHistory, 'podSpecs'> {
  const running = groupPods(snapshot.nodes);
  const workloads = snapshot.workloads.map(({ workload }): [string, WorkloadHistory] => {
    const key = workloadKeyText(workload);
    const workloadHistory = history.ofWorkload(workload, running.get(key)?.map(({ pod }) => pod) ?? []);
    const containers = workloadHistory.containerHours?.();
    const templates = workloadHistory.podTemplates?.();
    return [
      key,
      {
        ...workloadHistory,
        containerHours: containers && (() => containers),
        podTemplates: templates && (() => templates),
      },
    ];
  });
  // The start is rounded down to a full hour, as it is for each workload's `oomKills`, so that both count the
  // same kills.
  const sinceMs = Math.floor((snapshot.evaluatedAtMs - 1000 * snapshot.windowSeconds) / hourMs) * hourMs;
  const kills = history.killsSince?.(sinceMs);
  return { workloads: new Map(workloads), kills: kills && killsByOwner(kills, history) };
}

/** @throws PrometheusError if it is canceled */
export async function readReviewFacts(
  { snapshot, workloads, podSpecs }: SnapshotHistory & { readonly snapshot: Snapshot },
  backend: Backend,
  details?: ReviewDetails,
): Promise<ReviewFacts> {
  const pods = snapshot.nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const { collected, marks } = details ?? (await askReviewDetails(snapshot, backend, { needsMarks: true }));
  const joined = joinWorkloadFacts(collected, pods);
  const clusters = clustersIn(snapshot.nodes);
  const facts = buildFacts({
    snapshot,
    podSpecs,
    withoutLimits: new Set(clusters.filter(joined.lacksAmounts).map((cluster) => cluster ?? '')),
    ofWorkload: (workload) => workloads.get(workloadKeyText(workload)) ?? noWorkloadHistory,
    queried: {
      ...joined,
      ...(await withListedPolicies(joined, collected.rows, backend.scope.list)),
      source: 'prometheus',
    },
  });
  if (!(marks instanceof PrometheusError)) return marks ? { ...facts, markOf: marks } : facts;
  const failed = failedQuery('review_details', 'high-water marks', stagedInputs.high_water_marks.cost, marks);
  return { ...facts, unchecked: [...facts.unchecked, failed], failure: facts.failure ?? marks };
}

/** A running cluster and files have containers, but no history and not the CPU of nodes. */
export function factsFromObjects({ kubernetes }: Pick<Loaded, 'kubernetes'>): ReviewFacts {
  const resources = [...(kubernetes?.resources.values() ?? [])].flat();
  const specs = new Map(resources.map((one) => [one.pod, measuredSpec(one)]));
  return { ...noFacts, specOf: (pod) => specs.get(pod) };
}
