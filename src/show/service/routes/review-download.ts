/** The report and the patches of `evictrank review`, from the history that the service already has. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { describeError, NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { finishInTurns } from '../../../base/foundation/steps.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { chooseWorkloads, type ReviewChoice, type ScopedReview } from '../../../plan/review/choice.ts';
import { planPatchSet } from '../../../plan/review/patch-set.ts';
import { reviewCapacity } from '../../../plan/review/review.ts';
import { sizingSettings } from '../../../plan/review/sizing-settings.ts';
import { fileNameIn } from '../../../rank/cluster/names/names.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { PlanRow } from '../../../rank/cluster/workloads/plan-row.ts';
import { teamOf } from '../../../rank/cluster/workloads/teams.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../../rank/inputs/queries/ask-in-parts.ts';
import { inCluster } from '../../../rank/inputs/queries/scope.ts';
import { partOf } from '../../../rank/ranking/one-cluster.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import {
  historyProgress,
  isHistoryKnown,
  knownWindowCoverage,
} from '../../../rank/ranking/window-coverage.ts';
import { readReportFacts } from '../../../sources/review/report-facts.ts';
import { readReviewFacts } from '../../../sources/review/review.ts';
import { selectionOf } from '../../../sources/workloads/other-clusters.ts';
import { readSharers } from '../../../sources/workloads/shared-cuts.ts';
import { rowIn } from '../../answers/workloads/plan.ts';
import { type Subset, subsetName } from '../../answers/workloads/workload-filter.ts';
import { workloadListOf } from '../../answers/workloads/workloads.ts';
import { patchSections } from '../../report/patch.ts';
import { patchFile } from '../../report/patch-file.ts';
import { plannedTotals } from '../../report/scope.ts';
import { tradeOffInSteps } from '../../report/trade-off.ts';
import { HttpProblem } from '../shared/problem-details.ts';
import { countsOf } from '../shared/refresh-state.ts';
import { type ApiDeps, snapshotOf } from './operation.ts';

/** A report of more pods would hold the hourly peaks of too many containers. */
const maxReviewedPods = 10_000;

const files = {
  html: { name: 'review.html', type: 'text/html; charset=utf-8' },
  patch: { name: 'memory.yaml', type: 'application/yaml' },
} as const;

interface Download {
  readonly format: keyof typeof files;
  readonly cluster?: string | undefined;
  readonly namespace?: string | undefined;
  readonly kind?: string | undefined;
  readonly team?: string | undefined;
  readonly search?: string | undefined;
  readonly only?: Subset | undefined;
}

/** @throws HttpProblem 503 until the history is read and if a query fails, UsageError, NotFoundError, BusyError, PrometheusError */
export async function reviewDownload(wanted: Download, deps: ApiDeps): Promise<File> {
  const { format, cluster, namespace, kind, team, search, only } = wanted;
  const snapshot = snapshotOf(deps);
  if (!isHistoryKnown(snapshot))
    throw new HttpProblem(
      503,
      'No history yet',
      `${historyProgress(knownWindowCoverage(snapshot))}; try again in a few minutes`,
    );
  const text = await deps.past.ask(
    JSON.stringify(['review', snapshot.evaluatedAtMs, format, cluster, namespace, kind, team, search, only]),
    ({ client, scope }) =>
      writeReview(wanted, deps, { client, scope: inCluster(scope, reviewedCluster(wanted)) }),
  );
  return new File([text], fileNameIn(files[format].name, cluster), { type: files[format].type });
}

/** A patch for one cluster must also suit the others, so all are reviewed. */
function reviewedCluster({ format, cluster }: Download): string | undefined {
  return format === 'patch' ? undefined : cluster;
}

async function writeReview(wanted: Download, deps: ApiDeps, backend: Backend): Promise<string> {
  const { format, cluster, namespace, kind } = wanted;
  const whole = snapshotOf(deps);
  if (whole.extras?.every(({ name }) => name !== 'sizing'))
    throw new UsageError('the service reviews nothing with --extras.disable, or after a full heap', {
      remedy: 'run evictrank review',
    });
  const history = countsOf(whole).pods > maxReviewedPods ? undefined : await deps.historyOf?.(whole);
  if (history === undefined) {
    throw new UsageError(`the service reviews at most ${maxReviewedPods.toLocaleString('en-US')} pods`, {
      remedy: `run evictrank review ${format === 'html' ? '--output html' : '--patch'}`,
    });
  }
  const part = cluster === undefined ? whole : partOf(whole, cluster);
  const snapshot =
    reviewedCluster(wanted) === undefined ? whole : { ...part, namesakes: busierClustersOf(whole) };
  const facts = await readReviewFacts({ ...history, snapshot }, backend);
  if (facts.failure !== undefined) throw incomplete(describeError(facts.failure));
  const review = reviewCapacity(snapshot, facts, sizingSettings(snapshot));
  if (namespace !== undefined && !review.workloads.some(({ workload }) => workload.namespace === namespace))
    throw new NotFoundError(`namespace ${namespace} has no workloads`);
  const hasTeams = snapshot.workloads.some(({ workload }) => teamOf(snapshot, workload) !== undefined);
  const choice = {
    namespaces: namespace === undefined ? [] : [namespace],
    kinds: kind === undefined ? [] : [kind],
    findings: [],
    teams: wanted.team ? [wanted.team] : [],
    search: wanted.search,
    subset: wanted.only && subsetOf(whole, wanted.only, cluster),
    teamOf: hasTeams ? (workload: WorkloadKey) => teamOf(snapshot, workload) : undefined,
    sort: 'danger',
    top: undefined,
  } as const;
  const chosen = chooseWorkloads(review, choice, facts.waitingPods);
  const shownRowOf = whole.planRows && ((workload: WorkloadKey): PlanRow => rowIn(whole, workload, cluster));
  if (format === 'patch') {
    const workloads = chosen.workloads.filter(
      ({ workload }) => workload.cluster === (cluster ?? workload.cluster),
    );
    return await patchesOf({ ...chosen, workloads, matching: workloads, shownRowOf }, snapshot, backend);
  }
  const week = await readReportFacts(withoutPartialPools(snapshot), backend);
  if (week.failures.length > 0 && (week.evictions === undefined || week.capacity.length === 0))
    throw incomplete(week.failures.join(' '));
  const report = {
    ...chosen,
    ...week,
    shownRowOf,
    kills: history.kills?.filter(({ owner }) => owner.cluster === (cluster ?? owner.cluster)),
    windowSeconds: snapshot.windowSeconds,
    tradeOff: await finishInTurns(tradeOffInSteps(chosen, snapshot)),
  };
  // Imported on demand, because most instances never render a report.
  const { reviewHtml } = await import('../../report/html.tsx');
  return reviewHtml(report, snapshot.evaluatedAtMs);
}

/** While the service lacks the history of its pools, the report reads them itself. */
function withoutPartialPools(snapshot: Snapshot): Snapshot {
  const { capacity, ...rest } = snapshot;
  return capacity?.some(({ busiest, historyFailure }) => !busiest && historyFailure) ? rest : snapshot;
}

/** The service's plan decides, because a download must hold the workloads that the page lists. */
function subsetOf(snapshot: Snapshot, only: Subset, cluster: string | undefined): ReviewChoice['subset'] {
  const { workloads } = workloadListOf(snapshot, { only, cluster, include: 'idle' });
  const keys = workloads.map((row) =>
    workloadKeyText({
      cluster: row.cluster,
      namespace: row.namespace,
      kind: row.workloadKind,
      name: row.workload,
    }),
  );
  return { name: subsetName(only), keys: new Set(keys) };
}

/** The report of one cluster reviews no other, so the service's plan says which are busier. */
function busierClustersOf({ plan }: Snapshot): Snapshot['namesakes'] {
  return new Map(
    plan?.entries().map(([key, { busierCluster }]) => [key, busierCluster ? [busierCluster] : []]),
  );
}

/** The service has no history of the clusters outside its selector, so it lowers no workload that also runs there. */
async function patchesOf(chosen: ScopedReview, snapshot: Snapshot, backend: Backend): Promise<string> {
  const { selector, cluster, measured } = selectionOf(backend, snapshot, true);
  const changes = planPatchSet(chosen).accepted;
  const { unreadOf, idleOf } =
    selector && measured.length > 0
      ? await readSharers({ selector, measured, snapshot, changes }, backend)
      : {};
  const { head, sections, totals } = patchSections(chosen, { cluster, unreadOf, idleOf });
  const shownBytes = (chosen.shownRowOf && plannedTotals(chosen)?.freedBytes) ?? 0;
  const shortfall =
    totals.freedBytes < shownBytes &&
    `This file frees less than the ${readableBytes(shownBytes)} that the page shows. It was checked just now, without the patches of other workloads, and against all clusters in Prometheus. Its comments say what is left out.`;
  return patchFile(sentences(shortfall, ...head), sections);
}

/** A saved file looks complete, and patches without their data would read as "nothing to change". */
function incomplete(cause: string): HttpProblem {
  return new HttpProblem(503, 'Incomplete review', cause);
}
