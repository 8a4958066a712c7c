/** Makes the edits of `review --write` in a copy of the repository, for every cluster that deploys it. */
import {
  type EditedRepository,
  editRepository,
  type Outcome,
  type Tools,
} from '../../../plan/repository/edit.ts';
import type { Programs } from '../../../plan/repository/files/programs.ts';
import { openWorkingTree } from '../../../plan/repository/files/working-tree.ts';
import { type RunningWorkload, runningWorkload } from '../../../plan/repository/finding/workload.ts';
import { findHeapsAboveHeldLimits } from '../../../plan/repository/held-limits.ts';
import { listDownloadedCharts } from '../../../plan/repository/rendering/charts.ts';
import {
  allWorkloads,
  busierClusterIn,
  clusterNameOf,
  decisionIn,
  type Fleet,
  type FleetPlan,
  planFleet,
} from '../../../plan/review/fleet-plan.ts';
import { needOf } from '../../../plan/review/namesakes.ts';
import type { Offer } from '../../../plan/review/offers.ts';
import type { ReviewPatch } from '../../../plan/review/patch-plan.ts';
import { planPatchSet } from '../../../plan/review/patch-set.ts';
import { planOf } from '../../../plan/review/plan.ts';
import type { WorkloadReview } from '../../../plan/review/review.ts';
import type { ReviewFacts } from '../../../plan/review/workload-sizing.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Namesake } from '../../../rank/cluster/workloads/workload-figures.ts';

export interface Proposal extends Outcome {
  readonly change: ReviewPatch;
  /** The same change in each cluster that deploys the edited files, including `change`. The highest need is first. */
  readonly together: readonly ReviewPatch[];
  /** Set if a cut is left to a person, who may make it in a file that this cluster deploys too. */
  readonly busierCluster?: Namesake | undefined;
}

/** A cut that no patch reaches, and that is only edited with a flag, because its request equals its limit. */
export interface FlaggedEdit extends Offer {
  /** What the same command would do with the flag. */
  readonly outcome: Outcome;
}

interface Proposed extends Omit<EditedRepository, 'outcomes'> {
  readonly plan: FleetPlan;
  readonly proposals: readonly Proposal[];
  /** For each workload whose lower limit awaits a decision: why that limit is too low for a heap that the repository sets. */
  readonly heaps: ReadonlyMap<WorkloadReview, string>;
  readonly flagged: readonly FlaggedEdit[];
}

export interface ProposalRequest {
  readonly folder: string;
  readonly chartsFolder: string | undefined;
  readonly stated: Pick<Tools, 'releases' | 'environments'>;
  /** The clusters in `review.environment` that the store doesn't have. */
  readonly unknownClusters: readonly string[];
  readonly fleet: Fleet;
  readonly facts: Pick<ReviewFacts, 'defaultRequestsBytes'>;
}

/** @throws RepositoryError */
export async function propose(request: ProposalRequest, programs: Programs): Promise<Proposed> {
  const { folder, chartsFolder, stated, unknownClusters, fleet, facts } = request;
  const opened = await openWorkingTree(folder, programs);
  const charts = chartsFolder === undefined ? [] : listDownloadedCharts(chartsFolder);
  const tools = { programs, charts, ...stated };
  const all = allWorkloads(fleet);
  const compared = new Set(fleet.compared?.workloads);
  const unnamed = (one: WorkloadReview, change?: ReviewPatch): RunningWorkload =>
    runningWorkload(one, change, facts.defaultRequestsBytes(one.workload));
  const running = (one: WorkloadReview, change: ReviewPatch | undefined): RunningWorkload => ({
    ...unnamed(one, change),
    workload: { ...one.workload, cluster: clusterNameOf(one, fleet) },
    isCompared: compared.has(one),
  });
  const reviews = new Map(
    all.map((one) => [workloadKeyText({ ...one.workload, cluster: clusterNameOf(one, fleet) }), one]),
  );
  const reviewOf = ({ workload }: RunningWorkload): WorkloadReview | undefined =>
    reviews.get(workloadKeyText(workload));

  const isListedWith = (name: string, sharers: readonly RunningWorkload[]): boolean =>
    stated.environments.some(
      ({ clusters }) =>
        clusters.includes(name) && sharers.some(({ workload }) => clusters.includes(workload.cluster ?? '')),
    );

  const own = all.filter((one) => !compared.has(one)).map((one) => unnamed(one));
  const heaps = await findHeapsAboveHeldLimits(
    opened,
    { running: own, chosen: fleet.chosen.workloads },
    tools,
  );
  let plan = planFleet({ ...fleet, unreadOf: undefined, idleOf: undefined }, []);
  let changes = editsOf(plan);
  const needs = all.map((one) =>
    running(one, compared.has(one) ? needOf(decisionIn(fleet, one)) : changes.get(one)),
  );
  const { outcomes, ...rest } = await editRepository(opened, needs, tools, (groups) => {
    plan = planFleet(
      fleet,
      groups.map(({ sharers, bystanders }) => ({
        members: sharers.flatMap((one) => reviewOf(one) ?? []),
        bystanders: bystanders.flatMap((one) => reviewOf(one) ?? []),
        unmeasured: unknownClusters.filter((name) => isListedWith(name, sharers)),
      })),
    );
    changes = editsOf(plan);
    return all.map((one) => running(one, changes.get(one)));
  });
  const proposals = outcomes.flatMap((outcome): Proposal[] => {
    const review = reviewOf(outcome.wanted);
    const change = review && changes.get(review);
    if (change === undefined) return [];
    const busierCluster = outcome.status === 'left' ? busierClusterIn(plan, change) : undefined;
    return [{ ...outcome, change, together: plan.togetherWith(change), busierCluster }];
  });
  const offers = offersElsewhere(fleet);
  const tried = all.map((one) => running(one, offers.get(one)?.change));
  const flagged = (await editRepository(opened, tried, tools)).outcomes.flatMap((outcome) => {
    const review = reviewOf(outcome.wanted);
    const offer = review && offers.get(review);
    return offer ? { ...offer, outcome } : [];
  });
  return { ...rest, plan, proposals, heaps, flagged };
}

/** An operator's resource may be in the repository. What an autoscaler or a provider sets is not. */
function isEditable({ patch, review: { reach } }: ReviewPatch): boolean {
  return patch !== undefined || (reach.setter?.kind ?? 'operator') === 'operator';
}

function offersElsewhere({ chosen }: Fleet): ReadonlyMap<WorkloadReview, Offer> {
  return new Map(
    chosen.workloads.flatMap((one) => {
      const { entry, change, offer } = planOf(chosen).get(one) ?? {};
      const isHeld = entry?.status === 'set_elsewhere' && change === undefined;
      return isHeld && offer && isEditable(offer.change) ? [[one, offer] as const] : [];
    }),
  );
}

/** The changes to make in the repository. One that several clusters make together is listed once. */
function editsOf(plan: FleetPlan): ReadonlyMap<WorkloadReview, ReviewPatch> {
  const editable = new Set(planPatchSet(plan.chosen).accepted.filter(isEditable));
  const first = [...editable].filter(
    (one) => plan.togetherWith(one).find((other) => editable.has(other)) === one,
  );
  return new Map(first.map((one) => [one.review, one]));
}
