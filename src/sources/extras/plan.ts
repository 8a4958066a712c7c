/** Adds the plan of changes to a snapshot. Containers come from the ledger, so it needs few queries. */

import { workloadText } from '../../cluster/workload.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { every } from '../../inputs/refresh/schedule.ts';
import { isHistoryKnown, type Snapshot, type WorkloadSummary } from '../../ranking/snapshot.ts';
import { buildFacts } from '../../review/facts.ts';
import { planEntries, planInSteps } from '../../review/plan.ts';
import { reviewInSteps } from '../../review/review.ts';
import type { History } from '../../sizing/history.ts';
import type { PlanEntry } from '../../sizing/plan-entry.ts';
import { cpu } from './cpu.ts';
import { growth } from './node-outlook.ts';
import { type Policies, policies } from './policies.ts';
import { poolNames, poolWeek, volumes } from './pool-facts.ts';
import { sizing } from './sizing.ts';
import type { SnapshotExtra } from './snapshot-extra.ts';

/** A plan, and what it was made from. */
export interface MadePlan {
  /** Both by `workloadText`. */
  readonly entries: ReadonlyMap<string, PlanEntry>;
  readonly premises: ReadonlyMap<string, string>;
  readonly policies: Policies | undefined;
  readonly circumstances: string;
}

export const plan: SnapshotExtra<MadePlan> = {
  name: 'plan',
  what: 'the plan of changes',
  cost: 'Workloads have no status, and no cut is advised.',
  keptMinutes: 30,
  needs: [sizing, policies, cpu, growth, poolNames, poolWeek, volumes],
  // Headroom changes all the time, and decides whether a cut is safe.
  interval: every(5, 'The plan', 'a workload, a policy or the state of a node changes'),
  // On a large cluster something changes at every refresh. Up to 3,300 pods, this is less than a minute.
  cooldownMsPerPod: 18,
  isHeavy: true,
  isReady: ({ snapshot, runner }) => isHistoryKnown(snapshot) && runner.resultOf(policies) !== undefined,
  isTriggered: ({ snapshot, runner }, last) =>
    last.policies !== runner.resultOf(policies) ||
    last.circumstances !== circumstancesOf(snapshot) ||
    changedSince(last, snapshot).size > 0,
  async run({ timeMs }, { snapshot, runner, ledger, podSpecs }) {
    const queried = runner.resultOf(policies);
    const review = await ledger.read(timeMs, (history) => {
      // The reviewed workloads would keep their hours in memory, and the plan doesn't need them.
      const ofWorkload: History['ofWorkload'] = (key, pods) => ({
        ...history.ofWorkload(key, pods),
        hours: undefined,
      });
      const facts = buildFacts({ snapshot, ofWorkload, podSpecs, queried });
      return finishInBackground(
        reviewInSteps(snapshot, facts, { margin: snapshot.requestMargin, changesLimits: false }),
      );
    });
    // The rehearsal can take long, so it runs after the ledger has been released.
    const entries = planEntries(await finishInBackground(planInSteps(review)));
    const premises = new Map(
      snapshot.workloads.map((sized) => [workloadText(sized.workload), premiseOf(sized)]),
    );
    return { entries, premises, policies: queried, circumstances: circumstancesOf(snapshot) };
  },
  /** Adds the entries that still hold. */
  apply(snapshot, made) {
    const unplanned = changedSince(made, snapshot);
    return {
      ...snapshot,
      unplanned,
      plan: new Map([...made.entries].filter(([key]) => !unplanned.has(key))),
    };
  },
};

function circumstancesOf({ nodes, poolTraits, poolWeek: week, ties }: Snapshot): string {
  const states = nodes.map(
    ({ requestsBytes, signals }) => `${requestsBytes} ${signals['memory.available'].state}`,
  );
  return [states, poolTraits?.size, week?.endMs, ties?.size].join();
}

function premiseOf({
  requestBytes,
  recommendedRequestBytes,
  limitBytes,
  oomKills,
  leak,
}: WorkloadSummary): string {
  return [requestBytes, recommendedRequestBytes, limitBytes, Boolean(oomKills), Boolean(leak)].join();
}

function changedSince({ premises }: MadePlan, { workloads }: Snapshot): ReadonlySet<string> {
  const changed = workloads.filter((one) => premises.get(workloadText(one.workload)) !== premiseOf(one));
  return new Set(changed.map(({ workload }) => workloadText(workload)));
}
