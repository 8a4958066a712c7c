/** Adds CPU to the snapshots of the service, for its count of spare nodes. */

import { joinKey } from '../../cluster/keys.ts';
import { type InputProblem, problem } from '../../cluster/problem.ts';
import { type PodScheduling, restrictionScheduling, type SchedulingFacts } from '../../cluster/scheduling.ts';
import { nodesWithCpu, schedulingWithCpu } from '../../cluster/scheduling-series.ts';
import { ownerText, ownerTextLookup } from '../../cluster/workload.ts';
import { describeError } from '../../foundation/errors.ts';
import { valueAt } from '../../foundation/maps.ts';
import { finishInTurns, type Steps } from '../../foundation/steps.ts';
import { collectCpu, collectNodeCpu } from '../../inputs/catalogue/scheduling-inputs.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { createTimer } from '../../inputs/refresh/schedule.ts';
import { PrometheusError } from '../../prometheus/failures.ts';
import { withScheduling } from '../../ranking/kept-scheduling.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';

/** If a query fails, the last answer is used and a problem reported. Don't call it concurrently. */
export type CpuCache = (snapshot: Snapshot) => Promise<Snapshot>;

/** By `workloadText`. */
type WorkloadCpu = ReadonlyMap<string, PodScheduling>;

interface KnownCpu {
  readonly workloads: WorkloadCpu;
  readonly ofNode: SchedulingFacts['ofNode'];
}

const podsAtOnce = 5_000;

/** Reads the requests of pods at their interval, and the CPU of nodes also when a node is added. */
export function createCpuCache(backend: Backend): CpuCache {
  let known: KnownCpu = { workloads: new Map(), ofNode: restrictionScheduling.ofNode };
  let problems: readonly InputProblem[] = [];
  const timer = createTimer('cpu');
  let askedNodes = new Set<string>();

  return async (snapshot) => {
    const question = { ...backend, timeMs: snapshot.evaluatedAtMs };
    const names = snapshot.nodes.map(({ node }) => joinKey(node.cluster, node.name));
    const needsNodes = known.workloads.size > 0 && names.some((name) => !askedNodes.has(name));
    askedNodes = new Set(names);
    const askAll = async (): Promise<KnownCpu> => {
      const facts = schedulingWithCpu(await collectCpu(question));
      return { workloads: await finishInTurns(largestRequests(snapshot, facts)), ofNode: facts.ofNode };
    };
    const askNodes = async (): Promise<KnownCpu> => ({
      ...known,
      ofNode: nodesWithCpu({ keys: backend.scope.labels.ksm, allocatable: await collectNodeCpu(question) }),
    });
    try {
      if (timer.isDue(question.timeMs)) {
        known = await askAll();
        timer.succeeded(question.timeMs);
        problems = [];
      } else if (needsNodes) known = await askNodes();
    } catch (error) {
      if (!(error instanceof PrometheusError)) throw error;
      timer.failed(question.timeMs);
      const message = `The query for CPU failed: ${describeError(error)}. The last result is used; if there is none, spare nodes are counted without CPU`;
      const remedy = 'see the error of the backend; the query is retried within ten minutes';
      problems = [problem('input_failed', { subject: 'cpu', message, remedy })];
    }
    const { workloads, ofNode } = known;
    const facts = workloads.size === 0 ? restrictionScheduling : { ofNode, ofPod: podLookup(workloads) };
    return withScheduling(
      Object.freeze({ ...snapshot, problems: [...snapshot.problems, ...problems] }),
      facts,
    );
  };
}

/**
 * The largest CPU request of each workload, which then also serves for pods that start later. Equal requests share one object.
 */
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
  const keyOf = ownerTextLookup();
  return (pod) => workloads.get(keyOf(pod)) ?? restrictionScheduling.ofPod(pod);
}
