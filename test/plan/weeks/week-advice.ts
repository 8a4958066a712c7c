/** Runs the real sizing and plan on one week, at one moment. */

import { decide, doubtsPeak } from '../../../src/explain/decisions/decide.ts';
import type { PlanEntry } from '../../../src/explain/sizing/plan-entry.ts';
import { buildFacts } from '../../../src/plan/review/facts.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { buildSnapshot } from '../../../src/plan/review/sized-snapshot.ts';
import type { ReviewFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { Node } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { nodeOf, podOf, settings } from '../../rank/ranking/sample-snapshot.ts';
import { mi } from '../review/sample-review.ts';
import { type Moment, nodeCapacity, nodeRoom, podsOf, type Week, type WeekPod } from './week.ts';
import { historyOf, nameOf, namespaceOf, timeMsOf, windowMs, workloadOf } from './week-ledger.ts';

export interface WeekAdvice {
  readonly summary: WorkloadSummary;
  /** A workload that can stay as it is has no entry. */
  readonly entry: PlanEntry | undefined;
  /** The steps of the decision about its peak, if there is one. */
  readonly question: string | undefined;
  /** The step and the note that the workload's screen and page show. */
  readonly step: string;
}

/** Each replica has a node of its own, and this many are empty, so that only the size of a node can hold back a raise. */
const spareNodes = 2;

export function adviceFor(week: Week, moment: Moment): WeekAdvice {
  const { snapshot, facts } = sizedCluster([week], moment, week.replicas + spareNodes);
  const [summary] = snapshot.workloads;
  if (summary === undefined) throw new Error('the week has no workload');
  const plan = planEntries(planOf(reviewCapacity(snapshot, facts, { margin: 'auto', changesLimits: false })));
  const { step, note } = requestAdviceOf(summary, { ...snapshot, plan }) ?? {};
  return {
    summary,
    entry: plan.get(workloadKeyText(summary.workload)),
    question: questionAbout(summary),
    step: `${step ?? ''}. ${note ?? ''}`,
  };
}

export interface SizedCluster {
  readonly snapshot: Snapshot;
  readonly facts: ReviewFacts;
}

/** The replicas of each workload run on the nodes in turn, starting with its `firstNode`. */
export function sizedCluster(weeks: readonly Week[], moment: Moment, nodeCount: number): SizedCluster {
  const history = historyOf(weeks, moment);
  const running = weeks.flatMap((week) =>
    podsOf(week, moment)
      .filter(({ toHour }) => toHour === moment.hour)
      .map((pod) => runningPodOf(week, pod, `node-${((week.firstNode ?? 0) + pod.replica) % nodeCount}`)),
  );
  const nodes = Array.from({ length: nodeCount }, (_, index) =>
    nodeWith(
      `node-${index}`,
      running.filter(({ node }) => node === `node-${index}`),
    ),
  );
  const cluster = { evaluatedAtMs: timeMsOf(moment.hour), nodes, initNeedBytes: new Map(), problems: [] };
  const snapshot = buildSnapshot(
    { cluster, history, inputs: [] },
    { ...settings, windowMs, requestMargin: 'auto' },
  );
  const facts = buildFacts({
    snapshot,
    ofWorkload: history.ofWorkload,
    podSpecs: undefined,
    queried: {
      source: 'prometheus',
      unchecked: [],
    },
  });
  return { snapshot, facts };
}

function runningPodOf(week: Week, pod: WeekPod, node: string): Pod {
  const name = nameOf(pod);
  return podOf({
    namespace: namespaceOf(week),
    name,
    uid: name,
    node,
    workload: workloadOf(week),
    createdAtMs: timeMsOf(pod.fromHour),
    requestBytes: mi(week.size.request),
    usageBytes: mi(pod.usageAt(pod.toHour - 0.001)),
  });
}

function nodeWith(name: string, pods: readonly Pod[]): Node {
  return nodeOf({
    name,
    pods,
    capacityBytes: mi(nodeCapacity),
    allocatableBytes: mi(nodeRoom),
    restrictions: { maxPods: 110, isCordoned: false, taints: [] },
    workingSetBytes: pods.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0),
  });
}

function questionAbout(summary: WorkloadSummary): string | undefined {
  const decision = decide(summary);
  return doubtsPeak(decision) ? decision.answers.map(({ step }) => step).join(' ') : undefined;
}
