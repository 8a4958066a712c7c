/** Adds CPU to the snapshots of the service, for its count of spare nodes. */

import { extraProblems } from '../../cluster/extra-problems.ts';
import { joinKey } from '../../cluster/keys.ts';
import { type PodScheduling, restrictionScheduling, type SchedulingFacts } from '../../cluster/scheduling.ts';
import { nodesWithCpu, schedulingWithCpu } from '../../cluster/scheduling-series.ts';
import { ownerText, ownerTextLookup } from '../../cluster/workload.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { valueAt } from '../../foundation/maps.ts';
import type { Steps } from '../../foundation/steps.ts';
import { collectCpu, collectNodeCpu } from '../../inputs/catalogue/scheduling-inputs.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { awaitedExtras } from '../../inputs/refresh/extras.ts';
import { keptUntilDue } from '../../inputs/refresh/schedule.ts';
import { withScheduling } from '../../ranking/kept-scheduling.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';

/** Don't call it concurrently. @throws PrometheusError */
export type CpuReader = (snapshot: Snapshot, backend: Backend) => Promise<SchedulingFacts>;

/** By `workloadText`. */
type WorkloadCpu = ReadonlyMap<string, PodScheduling>;

interface KnownCpu {
  readonly workloads: WorkloadCpu;
  ofNode: SchedulingFacts['ofNode'];
  /** The nodes that existed when `ofNode` was read. */
  nodes: ReadonlySet<string>;
}

const podsAtOnce = 5_000;

/** Reads the requests of pods at their interval, and the CPU of nodes also when a node is added. */
export function createCpuReader(): CpuReader {
  const read = keptUntilDue<KnownCpu>('cpu');
  return async (snapshot, { client, scope }) => {
    const question = { client, scope, timeMs: snapshot.evaluatedAtMs };
    const nodes = new Set(snapshot.nodes.map(({ node }) => joinKey(node.cluster, node.name)));
    const known = await read(question.timeMs, false, async () => {
      const facts = schedulingWithCpu(await collectCpu(question));
      return {
        workloads: await finishInBackground(largestRequests(snapshot, facts)),
        ofNode: facts.ofNode,
        nodes,
      };
    });
    if (known.workloads.size === 0) return restrictionScheduling;
    if ([...nodes].some((name) => !known.nodes.has(name))) {
      known.ofNode = nodesWithCpu({ keys: scope.labels.ksm, allocatable: await collectNodeCpu(question) });
      known.nodes = nodes;
    }
    return { ofNode: known.ofNode, ofPod: podLookup(known.workloads) };
  };
}

/** For a command. If a query fails, a problem is reported. */
export async function withCpu(snapshot: Snapshot, backend: Backend): Promise<Snapshot> {
  const extras = awaitedExtras();
  const facts = await extras.run('cpu', backend, (own) => createCpuReader()(snapshot, own));
  const problems = [...snapshot.problems, ...extraProblems(extras.states())];
  return withScheduling({ ...snapshot, problems }, facts ?? restrictionScheduling);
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
