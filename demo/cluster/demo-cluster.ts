import { EvictrankError } from '../../src/base/foundation/errors.ts';
import { capacityCases } from './capacity-cases.ts';
import { buildCaseNodes, buildWorkers, caseNodes } from './demo-nodes.ts';
import type { DemoCluster, DemoNode, DemoPod } from './description.ts';
import { kubeletCases } from './kubelet-cases.ts';
import { lifecycleCases } from './lifecycle-cases.ts';
import { movedCluster } from './moved-cluster.ts';
import { nodeCases } from './node-cases.ts';
import { daemonSets, ordinaryWorkloads } from './ordinary-workloads.ts';
import { buildOversizedPoolNodes, buildOversizedPoolPods } from './oversized-pool.ts';
import { existsAt, runsAt, usageOf } from './pod.ts';
import { demoPriorityClasses } from './priority-classes.ts';
import type { CaseContent, SpecialCase } from './special-case.ts';
import { hourMs, minuteMs, weekMs } from './units.ts';
import { type Placement, podsOf, type WorkloadSpec } from './workload.ts';

/** Every special case, one named row each. */
export const specialCases = { ...kubeletCases, ...nodeCases, ...capacityCases, ...lifecycleCases } as const;

export type SpecialCaseName = keyof typeof specialCases;

export interface ClusterSize {
  readonly nodes?: number | undefined;
  /** Pods that run at `nowMs`. The special cases and the DaemonSets always run, which makes about 200 on 16 nodes. */
  readonly pods?: number | undefined;
}

export const smallSize = { nodes: 16, pods: 1 } as const satisfies ClusterSize;
export const largeSize = { nodes: 42, pods: 860 } as const satisfies ClusterSize;

export interface DemoClusterOptions extends ClusterSize {
  /** The time around which the special cases are arranged. Rounded down to a minute. */
  readonly nowMs: number;
  /** If true, the cluster has the nodes and pods of `oversized-pool.ts` in addition. */
  readonly hasOversizedPool?: boolean;
}

/** The nodes have no room for the pods. */
export class DemoClusterError extends EvictrankError {
  override readonly name = 'DemoClusterError';
}

/**
 * The demo is always built for this moment and then moved, so that its numbers don't depend on the time of day.
 */
const anchorMs = Date.UTC(2026, 9, 14, 10, 30);

/** The demo's cluster. The same size gives the same numbers, whatever the time. */
export function buildDemoCluster({ nowMs, ...size }: DemoClusterOptions): DemoCluster {
  return movedCluster(buildAtAnchor(size), Math.floor(nowMs / minuteMs) * minuteMs);
}

function buildAtAnchor({
  nodes = largeSize.nodes,
  pods = largeSize.pods,
  hasOversizedPool = false,
}: Omit<DemoClusterOptions, 'nowMs'>): DemoCluster {
  const special = buildCaseNodes(anchorMs);
  if (nodes < special.length + 1) {
    throw new DemoClusterError(`the demo needs at least ${special.length + 1} nodes`);
  }
  const workers = buildWorkers(nodes - special.length);
  const allNodes = [...special, ...workers, ...(hasOversizedPool ? buildOversizedPoolNodes() : [])];
  const daemonNodes = allNodes.map(({ name }) => name).filter((name) => name !== caseNodes.seed);
  const shared = [...workers, ...special.filter(({ name }) => name === caseNodes.scrapeHole)];
  const room = new Room(shared);

  const contents: readonly CaseContent[] = Object.entries(specialCases).map(
    ([name, specialCase]: [string, SpecialCase]) => named(name, specialCase.build(anchorMs)),
  );
  const daemonPods = daemonSets.flatMap((spec) =>
    podsOf(spec, () => undefined, { nowMs: anchorMs, daemonNodes }),
  );
  const casePods = contents.flatMap((content) => [
    ...(content.pods ?? []),
    ...(content.workloads ?? []).flatMap(({ spec, nodes: wanted }) => {
      if (wanted === 'none') {
        return podsOf(spec, () => undefined, { nowMs: anchorMs });
      }
      return podsOf(spec, room.placementOf(spec, anchorMs, wanted), { nowMs: anchorMs });
    }),
  ]);
  const given = [...daemonPods, ...casePods];
  const missing = pods - given.filter((pod) => runsAt(pod, anchorMs)).length;
  const ordinaryPods = ordinaryWorkloads(Math.max(0, missing)).flatMap((spec) =>
    podsOf(spec, room.placementOf(spec, anchorMs), { nowMs: anchorMs }),
  );
  return {
    nowMs: anchorMs,
    nodes: allNodes,
    pods: [...given, ...ordinaryPods, ...(hasOversizedPool ? buildOversizedPoolPods(anchorMs) : [])],
    priorityClasses: demoPriorityClasses,
    autoscalers: contents.flatMap(({ autoscalers = [] }) => autoscalers),
  };
}

function named(specialCase: string, content: CaseContent): CaseContent {
  const workloads = content.workloads?.map(({ spec, ...rest }) => ({
    ...rest,
    spec: { ...spec, specialCase },
  }));
  return { ...content, ...(workloads === undefined ? {} : { workloads }) };
}

/** Free memory on nodes for ordinary pods. A pod takes its request or its peak, whichever is larger. */
class Room {
  private readonly leftBytes: Map<string, number>;
  private next = 0;

  constructor(nodes: readonly DemoNode[]) {
    this.leftBytes = new Map(nodes.map((node) => [node.name, node.allocatableBytes * 0.74]));
  }

  /** Places each index on one node, so that all generations of a pod run there. */
  placementOf(spec: WorkloadSpec, nowMs: number, pinned: readonly string[] = []): Placement {
    const given = new Map<number, string>();
    const needs = podsOf(spec, () => 'anywhere', { nowMs }).filter((pod) => existsAt(pod, nowMs));
    const needBytes = Math.max(0, ...needs.map((pod) => mostBytes(pod, nowMs)));
    const takesRoom = spec.kind !== 'CronJob';
    return (index) => {
      const node = pinned[index] ?? given.get(index) ?? this.take(takesRoom ? needBytes : 0, spec.name);
      given.set(index, node);
      return node;
    };
  }

  private take(needBytes: number, workload: string): string {
    const names = [...this.leftBytes.keys()];
    for (let tried = 0; tried < names.length; tried += 1) {
      const name = names[(this.next + tried) % names.length] ?? '';
      const left = this.leftBytes.get(name) ?? 0;
      if (left >= needBytes) {
        this.leftBytes.set(name, left - needBytes);
        this.next = (this.next + tried + 1) % names.length;
        return name;
      }
    }
    throw new DemoClusterError(`the pods of ${workload} do not fit`, {
      remedy: 'use more nodes or fewer pods',
    });
  }
}

function mostBytes(pod: DemoPod, nowMs: number): number {
  let most = pod.requestBytes;
  for (let timeMs = nowMs - weekMs; timeMs <= nowMs; timeMs += hourMs) {
    most = Math.max(most, usageOf(pod, timeMs));
  }
  return most;
}
