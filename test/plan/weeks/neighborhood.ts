/** A large week next to other workloads on a tight, fixed pool, and the reviews that a user can run there. Amounts are in MiB. */

import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { capacityInSteps } from '../../../src/plan/placement/capacity.ts';
import { withAgreedRaises } from '../../../src/plan/review/agreed-raises.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { type Review, reviewCapacity } from '../../../src/plan/review/review.ts';
import type { PoolCapacity } from '../../../src/rank/cluster/pools/pool-figures.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { PlanEntry } from '../../../src/rank/cluster/workloads/workload-figures.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { poolAdvice } from '../../../src/show/answers/pools/pool-advice.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import type { WeekKind } from './kind.ts';
import { allKinds, evenKinds, runawayKinds } from './kinds.ts';
import type { Week } from './week.ts';
import { type SizedCluster, sizedCluster } from './week-advice.ts';

const [flat] = evenKinds as [WeekKind];
const [, twoRunaways] = runawayKinds as [WeekKind, WeekKind];

function unlimited(id: string, kind: WeekKind, request: number): Week {
  return { id, kind, size: { name: id, amount: 8192, request, limit: 0 }, hasLimit: false, replicas: 1 };
}

function steady(
  id: string,
  request: number,
  usage: number,
  places: Pick<Week, 'replicas' | 'firstNode'>,
): Week {
  const size = { name: id, amount: usage / flat.usualShare, request, limit: 12_288 };
  return { id, kind: flat, size, hasLimit: true, ...places };
}

export interface Neighbors {
  readonly name: string;
  readonly nodes: number;
  readonly weeks: readonly Week[];
  /** The request of the large week. */
  readonly request: number;
}

const oversized = (replicas: number): Week => steady('shop/api', 9216, 1024, { replicas });
const runaway = unlimited('media/transcoder', twoRunaways, 0);

/** The large week runs on the first node. */
const allNeighbors: readonly Neighbors[] = [
  { name: 'oversized', nodes: 1, weeks: [oversized(1)], request: 1024 },
  { name: 'oversized', nodes: 3, weeks: [oversized(3)], request: 0 },
  {
    name: 'oversized, short',
    nodes: 3,
    weeks: [oversized(3), steady('web/search', 2048, 4500, { replicas: 1, firstNode: 1 })],
    request: 1024,
  },
  { name: 'runaway', nodes: 1, weeks: [runaway], request: 0 },
  {
    name: 'runaway',
    nodes: 3,
    weeks: [runaway, steady('store/disks', 9216, 8300, { replicas: 2, firstNode: 1 })],
    request: 1024,
  },
];

/** The arguments of `evictrank review`. */
export interface Command {
  readonly namespaces: readonly string[];
  readonly names: readonly string[];
  readonly flags: readonly string[];
}

export const plainReview: Command = { namespaces: [], names: [], flags: [] };

export function commandText({ namespaces, names, flags }: Command): string {
  return ['review', ...namespaces.map((name) => `-n ${name}`), ...names.toSorted(), ...flags].join(' ');
}

/** What a review says. Its maps are keyed by `namespace/name`. */
export interface Outcome {
  readonly snapshot: Snapshot;
  readonly review: Review;
  readonly entries: ReadonlyMap<string, PlanEntry>;
  /** The workloads whose large raise waits for an answer, also outside the review's filter. */
  readonly asked: readonly string[];
}

export interface Neighborhood {
  readonly week: Week;
  readonly neighbors: Neighbors;
  run(command: Command): Outcome;
  /** Reviews the whole cluster, as if only the owner of this workload had agreed to its large raise. */
  answer(id: string): Outcome;
}

export const idOf = ({ workload }: Pick<WorkloadSummary, 'workload'>): string =>
  `${workload.namespace}/${workload.name}`;

export function neighborhoods(): Neighborhood[] {
  return allKinds.flatMap((kind) =>
    allNeighbors.map((neighbors) => neighborhoodOf(unlimited('data/db', kind, neighbors.request), neighbors)),
  );
}

function neighborhoodOf(week: Week, neighbors: Neighbors): Neighborhood {
  // Late in the cycle, a leak and a cache use the most. A job is seen while it runs.
  const moment = { name: 'late', hour: week.kind.runHours ? 1.5 : Math.min(week.kind.cycleHours, 48) - 0.5 };
  const cluster = sizedCluster([week, ...neighbors.weeks], moment, neighbors.nodes);
  const outcomes = new Map<string, Outcome>();
  function answer(id: string): Outcome {
    const workloads = cluster.snapshot.workloads.map((summary) =>
      idOf(summary) === id ? { ...summary, isUnbounded: undefined } : summary,
    );
    return outcomeOf({ ...cluster, snapshot: { ...cluster.snapshot, workloads } }, plainReview);
  }
  return {
    week,
    neighbors,
    run: (command) => outcomes.getOrInsertComputed(commandText(command), () => outcomeOf(cluster, command)),
    answer: (id) => outcomes.getOrInsertComputed(id, () => answer(id)),
  };
}

function outcomeOf({ snapshot: given, facts }: SizedCluster, { namespaces, names, flags }: Command): Outcome {
  const unknown = flags.filter((flag) => flag !== '--include-large');
  if (unknown.length > 0) throw new Error(`the test can't follow ${unknown.join(' ')} yet`);
  const choice = choiceOf({ namespace: namespaces, workload: names });
  const reviewOf = (snapshot: Snapshot): Review =>
    chooseWorkloads(reviewCapacity(snapshot, facts, { margin: 'auto', changesLimits: false }), choice);
  const decided = flags.length > 0 ? withAgreedRaises(given, reviewOf(given)) : given;
  const review = reviewOf(decided);
  const plan = planEntries(planOf(review));
  const entries = decided.workloads.flatMap((summary) => {
    const entry = plan.get(workloadKeyText(summary.workload));
    return entry ? [[idOf(summary), entry] as const] : [];
  });
  const asked = (review.all ?? []).filter(({ largeRaise }) => largeRaise).map(idOf);
  return { snapshot: { ...decided, plan }, review, entries: new Map(entries), asked };
}

export interface PoolOutcome {
  readonly pool: PoolCapacity;
  readonly advice: string;
}

const pools = new WeakMap<Outcome, PoolOutcome>();

export function poolOf(outcome: Outcome): PoolOutcome {
  return pools.getOrInsertComputed(outcome, () => {
    const [cluster] = finishAtOnce(capacityInSteps({ ...outcome.snapshot, waitingPods: [] }));
    const pool = cluster?.pools[0];
    if (cluster === undefined || pool === undefined) throw new Error('the cluster has no pool');
    return { pool, advice: poolAdvice(pool, outcome.snapshot.windowSeconds, cluster) ?? '' };
  });
}
