/** Turns the fixed pools of a snapshot into the models that a rehearsal plays with. */

import { joinKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { isControlPlane } from '../cluster/pools.ts';
import { ownerTextLookup, workloadText } from '../cluster/workload.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import { sortBy } from '../foundation/sort.ts';
import { mapInSteps, type Steps } from '../foundation/steps.ts';
import { nearestThreshold } from '../kubelet/headroom.ts';
import { idleWorkloads } from '../ranking/idle-workloads.ts';
import type { RankedNode, RestingWorkload, Snapshot } from '../ranking/snapshot.ts';
import {
  basicResources,
  type ModelNode,
  type ModelPod,
  type ModelWorkload,
  type PoolModel,
} from '../rehearsal/model.ts';
import { atBusiest, type Purpose } from './busy-pods.ts';
import { clusterPools, machinesByCluster, type Pool, taintsOf } from './cluster-pools.ts';
import { isCordoned, isOfNode } from './node-pools.ts';
import { type Moment, sumMoments } from './pool-moments.ts';
import { allocatableOf, total } from './pool-sums.ts';

export type PoolSnapshot = Pick<Snapshot, 'nodes'> &
  Partial<
    Pick<
      Snapshot,
      | 'workloads'
      | 'resting'
      | 'poolTraits'
      | 'poolWeek'
      | 'evaluatedAtMs'
      | 'inputs'
      | 'plan'
      | 'waitingPods'
      | 'kubectlFlags'
    >
  >;

/** Returns the pools of each cluster. */
export function poolsOf({
  nodes,
  poolTraits,
  poolWeek,
  evaluatedAtMs,
}: PoolSnapshot): readonly (readonly Pool[])[] {
  return machinesByCluster(nodes).map(
    (machines) => clusterPools(machines, poolTraits, poolWeek, evaluatedAtMs ?? poolWeek?.endMs ?? 0).pools,
  );
}

/**
 * No series shows node selectors, so a pod may count only on its own pool. Guessed pools that differ only in size are taken
 * together, because no known label tells them apart.
 */
export function* rolloutModels(snapshot: PoolSnapshot): Steps<readonly PoolModel[]> {
  const kindOf = ({ name, isGuessed, nodes: [first] }: Pool): string =>
    isGuessed && first ? joinKey('', taintsOf(first), first.node.platform) : name;
  const models: PoolModel[] = [];
  for (const pools of poolsOf(snapshot)) {
    const modelOf = modelMaker(snapshot, pools);
    const fixed = pools.filter(({ isAutoscaled }) => !isAutoscaled);
    for (const alike of groupBy(fixed, kindOf).values()) models.push(yield* modelOf(alike, 'rollout'));
  }
  return models;
}

export type ModelMaker = (pools: readonly Pool[], purpose: Purpose) => Steps<PoolModel>;

const nodesAtOnce = 100;
/** A pod that ran for fewer hours may not have seen its workload's daily peak. */
const settledHours = 24;

/** @param all the pools of one cluster. */
export function modelMaker(snapshot: PoolSnapshot, all: readonly Pool[]): ModelMaker {
  const cluster = all[0]?.nodes[0]?.node.cluster;
  const workloadOf = workloadLookup(all);
  const peaks = new Map(
    snapshot.workloads?.map(({ workload, peakBytes }) => [workloadText(workload), peakBytes]),
  );
  const resting = idleWorkloads(snapshot).filter(({ workload }) => workload.cluster === cluster);

  function podsOn({ pods, scheduling }: RankedNode, resources: readonly string[]): ModelPod[] {
    const modeled = pods.map(({ pod, peak, observedHours = 0 }, i): ModelPod => {
      const workload = workloadOf(pod);
      const workloadPeak = observedHours < settledHours && !workload.isBound ? peaks.get(workload.key) : 0;
      const peakBytes = Math.max(peak.usageBytes ?? 0, pod.usageBytes ?? 0, workloadPeak ?? 0);
      const requests = resources.map((resource) => {
        if (resource === 'memory')
          return pod.requestBytes ?? (typeof pod.cgroupLimit === 'number' ? pod.cgroupLimit : peakBytes);
        return resource === 'pods' ? 1 : (scheduling?.pods[i]?.requests?.[resource] ?? 0);
      });
      return { workload, requests, peakBytes, isRequestUnknown: pod.requestBytes === undefined };
    });
    // The eviction order changes with usage, and must not change the trials.
    return sortBy(modeled, ({ workload }) => workload.key);
  }

  function nodeOf(ranked: RankedNode, resources: readonly string[], poolTaints: string): ModelNode {
    const { node } = ranked;
    const pods = podsOn(ranked, resources);
    const traits = snapshot.poolTraits?.get(joinKey(cluster, node.name));
    const usedBytes = total(ranked.pods, ({ pod }) => pod.usageBytes ?? 0);
    const headroomBytes = nearestThreshold(ranked.headroom)?.bytes ?? Infinity;
    const accepts = taintsOf(ranked) === poolTaints ? 'all' : 'returning';
    return {
      name: node.name,
      // Today's pods do fit, even if a rollout makes their CPU requests seem higher than they are.
      allocatable: resources.map((resource, i) =>
        Math.max(
          allocatableOf(ranked, resource) ?? Infinity,
          total(pods, ({ requests, isRequestUnknown }) => (isRequestUnknown ? 0 : requests[i])),
        ),
      ),
      usableBytes: Math.min(node.allocatableBytes ?? Infinity, usedBytes + headroomBytes),
      accepts: isCordoned(ranked) || node.notReady !== undefined ? 'none' : accepts,
      // A drain would end a pod without an owner for good.
      mustStay:
        runsControlPlane(ranked, snapshot) ||
        ranked.pods.some(({ pod }) => pod.workload.kind === 'Pod' && !pod.isStatic),
      zone: traits?.zone,
      pods,
    };
  }

  return function* (pools, purpose) {
    const ranked = pools.flatMap(({ nodes }) => nodes);
    const now = sumMoments(pools.map((pool) => [pool.now]))[0] as Moment;
    const past = sumMoments(pools.map((pool) => pool.past));
    const requested = new Set(basicResources);
    for (const { requests } of [now, ...past]) for (const resource in requests) requested.add(resource);
    const resources = [...requested];
    const [poolTaints = ''] = sortBy(ranked.map(taintsOf), ({ length }) => length);
    const nodes = yield* mapInSteps(ranked, nodesAtOnce, (node) => nodeOf(node, resources, poolTaints));
    const name = sortBy(pools, (pool) => -pool.now.allocatableBytes)[0]?.name ?? '';
    const ranHere = ({ lastNode }: RestingWorkload): boolean =>
      pools.some((pool) => pool.name === snapshot.poolWeek?.poolOfNode.get(joinKey(cluster, lastNode)));
    return atBusiest(
      { name, resources, nodes, busyPods: [] },
      { past, now, resting: resting.filter(ranHere) },
      purpose,
    );
  };
}

export function runsControlPlane({ node, pods }: RankedNode, { poolTraits }: PoolSnapshot): boolean {
  const { roles = [] } = poolTraits?.get(joinKey(node.cluster, node.name)) ?? {};
  return (
    isControlPlane({ roles, taints: node.restrictions?.taints ?? [] }) ||
    pods.some(({ pod }) => pod.isStatic && /^(?:etcd|kube-apiserver)-/.test(pod.name))
  );
}

const spreadKinds = new Set([
  'Deployment',
  'DeploymentConfig',
  'ReplicaSet',
  'ReplicationController',
  'Rollout',
  'StatefulSet',
]);
/** By default, a quarter of a Deployment's pods may be unavailable, rounded down. With fewer replicas than this, no pod may be. */
const fewestWithoutSurge = 4;

function workloadLookup(pools: readonly Pool[]): (pod: Pod) => ModelWorkload {
  const keyOf = ownerTextLookup();
  const nodesOf = new Map<string, string[]>();
  const scaling = new Set<string>();
  for (const { nodes, isAutoscaled } of pools)
    for (const { pods } of nodes)
      for (const { pod } of pods) {
        valueAt(nodesOf, keyOf(pod), () => []).push(pod.node);
        if (isAutoscaled) scaling.add(keyOf(pod));
      }
  function describe(pod: Pod): ModelWorkload {
    const key = keyOf(pod);
    const { kind } = pod.workload;
    const nodes = nodesOf.get(key) ?? [];
    return {
      key,
      isBound: isOfNode(pod),
      // No series shows anti-affinity, but replicated databases usually require it.
      isExclusive: kind === 'StatefulSet' && nodes.length > 1 && new Set(nodes).size === nodes.length,
      isSpread: spreadKinds.has(kind),
      needsSurge: kind === 'Deployment' && nodes.length < fewestWithoutSurge,
      canLeave: scaling.has(key) && !isOfNode(pod),
    };
  }
  const workloads = new Map<string, ModelWorkload>();
  return (pod) => valueAt(workloads, keyOf(pod), () => describe(pod));
}
