/** Adds CPU to the snapshots of the service, for its count of spare nodes. */

import { joinKey } from '../cluster/keys.ts';
import type { WorkloadRef } from '../cluster/pod.ts';
import { type InputProblem, problem } from '../cluster/problem.ts';
import { type PodScheduling, restrictionScheduling, type SchedulingFacts } from '../cluster/scheduling.ts';
import { nodesWithCpu, schedulingWithCpu } from '../cluster/scheduling-series.ts';
import { ownerText } from '../cluster/workload.ts';
import { describeError } from '../foundation/errors.ts';
import { valueAt } from '../foundation/maps.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { hourMs } from '../inputs/hours.ts';
import { collectCpu, collectNodeCpu } from '../inputs/scheduling-inputs.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { withScheduling } from '../ranking/kept-scheduling.ts';
import type { Snapshot } from '../ranking/snapshot.ts';

/** If a query fails, the last answer is used and a problem reported. Don't call it concurrently. */
export type CpuKeeper = (snapshot: Snapshot) => Promise<Snapshot>;

/** By `workloadText`. */
type WorkloadCpu = ReadonlyMap<string, PodScheduling>;

const podsAtOnce = 5_000;
const retryMs = 600_000;

/** Reads the requests of pods once an hour, and the CPU of nodes also when a node is added. */
export function createCpuKeeper(backend: Backend): CpuKeeper {
  let workloads: WorkloadCpu = new Map();
  let { ofNode } = restrictionScheduling;
  let askedNodes = new Set<string>();
  let nextAtMs = Number.NEGATIVE_INFINITY;
  let problems: readonly InputProblem[] = [];

  async function update(snapshot: Snapshot): Promise<void> {
    const question = { ...backend, timeMs: snapshot.evaluatedAtMs };
    const names = snapshot.nodes.map(({ node }) => joinKey(node.cluster, node.name));
    const hasNewNodes = names.some((name) => !askedNodes.has(name));
    askedNodes = new Set(names);
    if (question.timeMs >= nextAtMs) {
      const facts = schedulingWithCpu(await collectCpu(question));
      workloads = await finishInTurns(largestRequests(snapshot, facts));
      ofNode = facts.ofNode;
      nextAtMs = question.timeMs + hourMs;
      problems = [];
    } else if (hasNewNodes && workloads.size > 0) {
      ofNode = nodesWithCpu({ keys: backend.scope.labels.ksm, allocatable: await collectNodeCpu(question) });
    }
  }

  return async (snapshot) => {
    try {
      await update(snapshot);
    } catch (error) {
      if (!(error instanceof PrometheusError)) throw error;
      nextAtMs = snapshot.evaluatedAtMs + retryMs;
      problems = [failure(error)];
    }
    const facts = workloads.size === 0 ? restrictionScheduling : { ofNode, ofPod: podLookup(workloads) };
    return withScheduling(
      Object.freeze({ ...snapshot, problems: [...snapshot.problems, ...problems] }),
      facts,
    );
  };
}

function failure(error: PrometheusError): InputProblem {
  return problem('input_failed', {
    subject: 'cpu',
    message: `The query for CPU failed: ${describeError(error)}. The last result is used; if there is none, spare nodes are counted without CPU`,
    remedy: 'see the error of the backend; the query is retried within ten minutes',
  });
}

/** By workload, so that it also holds for pods that start later. Equal requests share one object. */
function* largestRequests({ nodes }: Snapshot, facts: SchedulingFacts): Steps<WorkloadCpu> {
  const cpuOf = (known: PodScheduling | undefined): number => known?.requests?.get('cpu') ?? -1;
  const byAmount = new Map<number, PodScheduling>();
  const workloads = new Map<string, PodScheduling>();
  for (const [index, { pod }] of nodes.flatMap(({ pods }) => pods).entries()) {
    if (index % podsAtOnce === 0) yield;
    const key = ownerText(pod);
    const known = facts.ofPod(pod);
    if (cpuOf(known) > cpuOf(workloads.get(key)))
      workloads.set(
        key,
        valueAt(byAmount, cpuOf(known), () => known),
      );
  }
  return workloads;
}

function podLookup(workloads: WorkloadCpu): SchedulingFacts['ofPod'] {
  // Most pods of a workload share one object, which is faster to look up than a string.
  const byObject = new Map<WorkloadRef, PodScheduling>();
  return (pod) =>
    valueAt(byObject, pod.workload, () => workloads.get(ownerText(pod)) ?? restrictionScheduling.ofPod(pod));
}
