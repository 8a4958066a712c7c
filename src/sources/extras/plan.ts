/** Adds the plan of changes to a snapshot. Containers come from the ledger, so it needs few queries. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { History } from '../../explain/sizing/history.ts';
import { largeRaiseOf } from '../../explain/sizing/large-raise.ts';
import type { PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { buildFacts } from '../../plan/review/facts.ts';
import { keysOf, type Plan, planEntries, planOnce } from '../../plan/review/plan.ts';
import {
  canRaiseNearLimit,
  heldCutFlag,
  injectedRaiseNotes,
  reachNotes,
} from '../../plan/review/plan-notes.ts';
import { rowsByKey, servedRows } from '../../plan/review/plan-rows.ts';
import { type Review, reviewInSteps } from '../../plan/review/review.ts';
import { sizingSettings } from '../../plan/review/sizing-settings.ts';
import type { PlanRow } from '../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { clustersWithLimits } from '../../rank/inputs/queries/any-limit.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { isHistoryKnown } from '../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { cpu } from './cpu.ts';
import { lookBack } from './look-back.ts';
import { namesakes } from './namesakes.ts';
import { growth } from './node-outlook.ts';
import { type Policies, policies } from './policies.ts';
import { poolNames, poolWeek, volumes } from './pool-facts.ts';
import { sizing } from './sizing.ts';
import type { SnapshotExtra } from './snapshot-extra.ts';
import { todaysRequests } from './todays-requests.ts';

/** A plan, and what it was made from. */
interface MadePlan {
  /** These maps are keyed by `workloadKeyText`. */
  readonly entries: ReadonlyMap<string, PlanEntry>;
  readonly rows: ReadonlyMap<string, PlanRow>;
  readonly workloadFingerprints: ReadonlyMap<string, string>;
  readonly policies: Policies | undefined;
  readonly clusterFingerprint: string;
}

export const plan: SnapshotExtra<MadePlan> = {
  name: 'plan',
  what: 'the plan of changes',
  cost: 'Workloads have no status, and no cut is advised.',
  keptMinutes: 30,
  needs: [sizing, lookBack, namesakes, policies, cpu, growth, poolNames, poolWeek, todaysRequests, volumes],
  // Headroom changes all the time, and decides whether a cut is safe.
  interval: every(5, 'The plan', 'a workload, a policy or the state of a node changes'),
  // On a large cluster something changes at every refresh. Up to 3,300 pods, the cooldown is less than a minute.
  cooldownMsPerPod: 18,
  isHeavy: true,
  isReady: ({ snapshot, runner }) => isHistoryKnown(snapshot) && runner.resultOf(policies) !== undefined,
  isTriggered: ({ snapshot, runner }, last) =>
    last.policies !== runner.resultOf(policies) ||
    last.clusterFingerprint !== clusterFingerprint(snapshot) ||
    changedSince(last, snapshot).size > 0,
  run: planner((review) => review),
  apply: withPlan,
};

/**
 * These two plans recommend the same amounts as `plan`, but leave it to the review to check that the pools
 * have room, because that takes the week of all workloads and pools. The preview's plan still checks that
 * nodes have the memory for lower requests, because an alert depends on it.
 */
export const previewPlan = withoutRoom((review) => review);
export const workloadPlan = withoutRoom((review) => ({ ...review, rankedNodes: [] }));

function withoutRoom(narrow: (review: Review) => Review): SnapshotExtra<MadePlan> {
  return {
    ...plan,
    run: planner((review) => ({ ...narrow(review), skipsRehearsal: true })),
    apply: (snapshot, made) => ({ ...withPlan(snapshot, made), isRoomUnchecked: true }),
  };
}

function planner(narrow: (review: Review) => Review): SnapshotExtra<MadePlan>['run'] {
  return async (question, { snapshot, runner, ledger, podSpecs }) => {
    const withoutLimits = await clustersWithoutLimits(snapshot, question);
    const queried = runner.resultOf(policies);
    const review = await ledger.read(question.timeMs, (history) => {
      // The reviewed workloads would keep their hours in memory, and the plan doesn't need them.
      const ofWorkload: History['ofWorkload'] = (key, pods) => ({
        ...history.ofWorkload(key, pods),
        hours: undefined,
      });
      const facts = buildFacts({ snapshot, ofWorkload, podSpecs, withoutLimits, queried });
      return finishInBackground(reviewInSteps(snapshot, facts, sizingSettings(snapshot)));
    });
    // The rehearsal can take long, so it runs after the ledger has been released.
    const narrowed = narrow(review);
    const entries = servedEntries(await finishInBackground(planOnce(narrowed)));
    const rows = rowsByKey(await finishInBackground(servedRows(narrowed)));
    const workloadFingerprints = new Map(
      snapshot.workloads.map((sized) => [workloadKeyText(sized.workload), workloadFingerprint(sized)]),
    );
    return {
      entries,
      rows,
      workloadFingerprints,
      policies: queried,
      clusterFingerprint: clusterFingerprint(snapshot),
    };
  };
}

async function clustersWithoutLimits(
  { workloads }: Snapshot,
  question: Question,
): Promise<ReadonlySet<string>> {
  const byCluster = Map.groupBy(workloads, ({ workload }) => workload.cluster ?? '');
  const doubted = [...byCluster].flatMap(([cluster, clusterWorkloads]) =>
    mayLackLimits(clusterWorkloads) ? [cluster] : [],
  );
  if (doubted.length === 0) return new Set();
  const known = await clustersWithLimits('any_limit', question);
  return new Set(doubted.filter((cluster) => !known.has(cluster)));
}

/** Limits matter only for a patch. Kubernetes copies a limit to a missing request, so a workload without a request has no limit. */
function mayLackLimits(workloads: readonly WorkloadSummary[]): boolean {
  return (
    workloads.some(({ requestBytes, recommendedRequestBytes }) => requestBytes && recommendedRequestBytes) &&
    !workloads.some(({ limitBytes }) => limitBytes)
  );
}

/** Returns the plan's entries, and adds the cautions for each patch and the flags that would change limits. */
export function servedEntries(made: Plan): ReadonlyMap<string, PlanEntry> {
  const entries = new Map(planEntries(made));
  for (const [review, { change, offer }] of made) {
    const planned = entries.get(workloadKeyText(review.workload));
    if (planned === undefined) continue;
    const limitFlag = heldCutFlag(review, planned, offer);
    const flagged = limitFlag === undefined ? planned : { ...planned, limitFlag };
    const canRaiseLimit = planned.status !== 'unsafe' && !planned.isRefused && canRaiseNearLimit(review);
    const entry = canRaiseLimit ? { ...flagged, canRaiseLimit } : flagged;
    const notes = change && entry.patchJson ? [...injectedRaiseNotes(change), ...reachNotes(change)] : [];
    for (const key of keysOf(review))
      entries.set(key, notes.length > 0 ? { ...entry, reachNotes: notes } : entry);
  }
  return entries;
}

/** Adds the plan to a snapshot, without the entries of workloads that have changed since it was made. */
function withPlan(snapshot: Snapshot, made: MadePlan): Snapshot {
  const unplanned = changedSince(made, snapshot);
  const current = <Value>(all: ReadonlyMap<string, Value>): ReadonlyMap<string, Value> =>
    new Map([...all].filter(([key]) => !unplanned.has(key)));
  return { ...snapshot, unplanned, plan: current(made.entries), planRows: current(made.rows) };
}

function clusterFingerprint({ nodes, poolTraits, poolWeek: week, constraints }: Snapshot): string {
  const states = nodes.map(
    ({ requestsBytes, signals }) => `${requestsBytes} ${signals['memory.available'].state}`,
  );
  return [
    states,
    poolTraits?.size,
    week?.endMs,
    week?.lacksChanges,
    week?.lacksRaises,
    constraints?.size,
  ].join();
}

function workloadFingerprint(summary: WorkloadSummary): string {
  const { requestBytes, recommendedRequestBytes, limitBytes, oomKills, leak, rarePeak } = summary;
  return [
    requestBytes,
    recommendedRequestBytes,
    limitBytes,
    Boolean(oomKills),
    Boolean(leak),
    Boolean(rarePeak),
    largeRaiseOf(summary) ? ((summary.earlierNeed ?? summary.otherDays)?.requestBytes ?? true) : false,
  ].join();
}

function changedSince({ workloadFingerprints }: MadePlan, snapshot: Snapshot): ReadonlySet<string> {
  const changed = snapshot.workloads.filter(
    (summary) => workloadFingerprints.get(workloadKeyText(summary.workload)) !== workloadFingerprint(summary),
  );
  return new Set(changed.map(({ workload }) => workloadKeyText(workload)));
}
