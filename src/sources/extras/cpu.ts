/** Adds CPU and devices to a snapshot, for the count of spare nodes. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { nodesWithCpu, schedulingWithCpu } from '../../rank/cluster/join/scheduling-series.ts';
import {
  type PodScheduling,
  restrictionScheduling,
  type SchedulingFacts,
} from '../../rank/cluster/nodes/scheduling.ts';
import { ownerKeyText, ownerTextLookup } from '../../rank/cluster/workloads/workload.ts';
import { collectCpu, collectNodeCpu } from '../../rank/inputs/catalogue/scheduling-inputs.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { withScheduling } from '../../rank/ranking/kept-scheduling.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { keyOfNode } from '../outlook/node-usage.ts';
import type { SnapshotExtra } from './snapshot-extra.ts';

/**
 * The keys come from `workloadKeyText`. A pod with devices also has an entry under `keyOfPod`, because other pods of its workload
 * may have no devices.
 */
type WorkloadCpu = ReadonlyMap<string, PodScheduling>;

interface KnownCpu {
  readonly workloads: WorkloadCpu;
  /** When `workloads` was read. */
  readonly atMs: number;
  readonly ofNode: SchedulingFacts['ofNode'];
  /** The nodes that existed when `ofNode` was read. */
  readonly nodes: ReadonlySet<string>;
}

const hasDevices = (known: PodScheduling | undefined): boolean => (known?.requests?.size ?? 0) > 1;

const podsAtOnce = 5_000;

const interval = every(60, 'CPU and devices of pods and nodes', 'a node is added');
const isOld = ({ atMs }: KnownCpu, timeMs: number): boolean => Math.abs(timeMs - atMs) >= interval.intervalMs;

/** Reads the requests of pods at its interval, and the CPU of nodes also when a node is added. */
export const cpu: SnapshotExtra<KnownCpu, object> = {
  name: 'cpu',
  what: 'CPU',
  cost: 'Spare nodes are counted without CPU and devices.',
  keptMinutes: 60,
  interval,
  isHeavy: true,
  isTriggered: ({ snapshot: { nodes, evaluatedAtMs } }, last) =>
    isOld(last, evaluatedAtMs) ||
    (last.workloads.size > 0 && nodes.some((ranked) => !last.nodes.has(keyOfNode(ranked)))),
  async run(question, { snapshot }, { last }) {
    const nodes = new Set(snapshot.nodes.map(keyOfNode));
    if (last !== undefined && !isOld(last, question.timeMs)) {
      const allocatable = await collectNodeCpu(question);
      return { ...last, nodes, ofNode: nodesWithCpu({ keys: question.scope.labels.ksm, allocatable }) };
    }
    const facts = schedulingWithCpu(await collectCpu(question));
    const workloads = await finishInBackground(largestRequests(snapshot, facts));
    return { workloads, atMs: question.timeMs, ofNode: facts.ofNode, nodes };
  },
  apply: (snapshot, { workloads, ofNode }) =>
    workloads.size === 0 ? snapshot : withScheduling(snapshot, { ofNode, ofPod: podLookup(workloads) }),
};

/**
 * The largest CPU request of each workload, which then also serves for pods that start later. Equal requests share one object.
 */
function* largestRequests({ nodes }: Snapshot, facts: SchedulingFacts): Steps<WorkloadCpu> {
  const cpuOf = (known: PodScheduling | undefined): number => known?.requests?.get('cpu') ?? -1;
  const byAmount = new Map<number, PodScheduling>();
  const workloads = new Map<string, PodScheduling>();
  for (const [index, { pod }] of nodes.flatMap(({ pods }) => pods).entries()) {
    if (index % podsAtOnce === 0) yield;
    const key = ownerKeyText(pod);
    const [known, largest] = [facts.ofPod(pod), workloads.get(key)];
    if (hasDevices(known)) {
      workloads.set(keyOfPod(pod), known);
      if (largest === undefined) workloads.set(key, known);
    } else if (hasDevices(largest) || cpuOf(known) > cpuOf(largest))
      workloads.set(
        key,
        byAmount.getOrInsertComputed(cpuOf(known), () => known),
      );
  }
  return workloads;
}

function podLookup(workloads: WorkloadCpu): SchedulingFacts['ofPod'] {
  const keyOf = ownerTextLookup();
  const listsPods = [...workloads.values()].some(hasDevices);
  return (pod) =>
    (listsPods ? workloads.get(keyOfPod(pod)) : undefined) ??
    workloads.get(keyOf(pod)) ??
    restrictionScheduling.ofPod(pod);
}
