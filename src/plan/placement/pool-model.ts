/**
 * Turns the pools of a snapshot into the models that a rehearsal plays with.
 *
 * Today's pods are on their nodes, each at its peak. A pod that is less than a day old has its workload's peak. If a request
 * is unknown, some trials assume zero. The others use the pod's limit, or its peak if that is unknown too.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { nearestThreshold } from '../../base/kubelet/headroom.ts';
import { isJob, podRowOf } from '../../explain/sizing/counted-pods.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { restrictionScheduling, type SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { type Constraints, unknownConstraints } from '../../rank/cluster/pools/constraints.ts';
import { isControlPlane } from '../../rank/cluster/pools/pools.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import {
  basicResources,
  type ModelNode,
  type ModelPod,
  type NodeAffinity,
  type PoolModel,
} from '../rehearsal/model.ts';
import { atBusiest, type Purpose } from './busy-pods.ts';
import { clusterPools, machinesByCluster, type Pool, taintsOf } from './cluster-pools.ts';
import type { VaryingWorkload } from './hourly-pods.ts';
import { modelRules } from './model-rules.ts';
import { isCordoned } from './node-pools.ts';
import { type Moment, sumMoments } from './pool-moments.ts';
import { allocatableOf, total, withoutGoneDaemons } from './pool-sums.ts';
import { unexplainedBytes } from './unknown-pods.ts';
import { withConstraints } from './volumes.ts';

export type PoolSnapshot = Pick<Snapshot, 'nodes'> &
  Partial<
    Pick<
      Snapshot,
      | 'workloads'
      | 'requestMargin'
      | 'unchecked'
      | 'poolTraits'
      | 'poolWeek'
      | 'poolDays'
      | 'evaluatedAtMs'
      | 'inputs'
      | 'plan'
      | 'planRows'
      | 'constraints'
      | 'waitingPods'
      | 'kubectlFlags'
      | 'ownFlags'
    >
  >;

/** Returns the pools of each cluster. */
export function poolsOf(snapshot: PoolSnapshot): readonly (readonly Pool[])[] {
  return machinesByCluster(snapshot.nodes).map((machines) => clusterPools(machines, snapshot).pools);
}

interface ClusterConstraints {
  readonly constraints: Constraints;
  readonly facts: SchedulingFacts;
}

/** @param pools the pools of one cluster. */
export function constraintsOf(snapshot: PoolSnapshot, pools: readonly Pool[]): ClusterConstraints {
  const constraints = snapshot.constraints?.get(pools[0]?.nodes[0]?.node.cluster ?? '') ?? unknownConstraints;
  return { constraints, facts: withConstraints(restrictionScheduling, constraints, snapshot.poolTraits) };
}

/**
 * No series shows node selectors, so a pod is assumed to stay in its own pool. Guessed pools that differ only in size share one
 * model, because no known label tells them apart.
 */
export function* rolloutModels(snapshot: PoolSnapshot): Steps<readonly PoolModel[]> {
  const kindOf = ({ name, isGuessed, nodes: [first] }: Pool): string =>
    isGuessed && first ? joinKey('', taintsOf(first), first.node.platform) : name;
  const models: PoolModel[] = [];
  for (const pools of poolsOf(snapshot)) {
    const modelOf = modelMaker(snapshot, pools);
    const fixed = pools.filter(({ isAutoscaled }) => !isAutoscaled);
    for (const alike of Map.groupBy(fixed, kindOf).values()) models.push(yield* modelOf(alike, 'rollout'));
    for (const pool of pools)
      if (pool.isAutoscaled) models.push(onlyBound(yield* modelOf([pool], 'rollout')));
  }
  return models;
}

/** In a pool that scales, only a pod that can't move to a new node needs room. The others keep their place and their request. */
function onlyBound({ name, resources, nodes }: PoolModel): PoolModel {
  const workload = { key: '' };
  const convert = (pod: ModelPod): ModelPod =>
    pod.workload.canLeave ? { workload, requests: pod.requests, peakBytes: pod.peakBytes } : pod;
  return {
    name,
    resources,
    busyPods: [],
    nodes: nodes.map((node) => ({ ...node, pods: node.pods.map(convert) })),
  };
}

/** The memory that no pod explains may be that of unlisted pods, which would need room elsewhere. The node's headroom has its usage. */
function unexplainedPods(ranked: RankedNode, resources: readonly string[]): ModelPod[] {
  const bytes = unexplainedBytes(ranked);
  if (bytes === 0) return [];
  const requests = resources.map((resource) => (resource === 'memory' ? bytes : 0));
  return [{ workload: { key: '' }, requests, peakBytes: 0, isRequestUnknown: true }];
}

type ModelMaker = (pools: readonly Pool[], purpose: Purpose) => Steps<PoolModel>;

/** What the nodes of one model share. */
interface PoolTraits {
  readonly resources: readonly string[];
  readonly poolTaints: string;
  readonly affinityOf: (pod: Pod) => NodeAffinity | undefined;
}

const nodesAtOnce = 100;
/** A pod that ran for fewer hours may not have seen its workload's daily peak. */
const settledHours = 24;

/** @param all the pools of one cluster. */
export function modelMaker(snapshot: PoolSnapshot, all: readonly Pool[]): ModelMaker {
  const cluster = all[0]?.nodes[0]?.node.cluster;
  const { facts } = constraintsOf(snapshot, all);
  const { workloadOf, affinitiesAmong } = modelRules(all, facts);
  const summaries = new Map(
    snapshot.workloads
      ?.filter(({ workload }) => workload.cluster === cluster)
      .map((summary) => [workloadKeyText(summary.workload), summary]),
  );
  /** The runs of a family are one workload. */
  const modelKeyOf = (summary: WorkloadSummary): string =>
    workloadKeyText(summary.family ?? summary.workload);
  const replicas = new Map<string, number>();
  for (const one of summaries.values())
    replicas.set(modelKeyOf(one), (replicas.get(modelKeyOf(one)) ?? 0) + one.replicas);

  /** A workload is shared among pools as its pods are now. Without pods, it belongs to the pool of its last one. */
  function varyingIn(pools: readonly Pool[], nodes: readonly ModelNode[]): readonly VaryingWorkload[] {
    const byKey = Map.groupBy(
      nodes.flatMap(({ pods }) => pods),
      ({ workload }) => workload.key,
    );
    const ranHere = ({ lastNode }: WorkloadSummary): boolean =>
      pools.some(({ name }) => name === snapshot.poolWeek?.poolOfNode.get(joinKey(cluster, lastNode)));
    return [...summaries].flatMap(([key, summary]): VaryingWorkload | [] => {
      const { podCounts, peakBytes = 0 } = summary;
      const [pods, podsNow] = [byKey.get(key) ?? [], replicas.get(key) ?? -1];
      const share = podsNow > 0 ? pods.length / podsNow : Number(podsNow === 0 && ranHere(summary));
      const isSteady = podCounts === undefined && podsNow > 0 && !isJob(summary);
      if (share === 0 || isSteady) return [];
      const row = podRowOf({ ...summary, replicas: podsNow }, share);
      return { ...row, key, peakBytes, isJob: isJob(summary), pods };
    });
  }

  function podsOn({ pods, scheduling }: RankedNode, { resources, affinityOf }: PoolTraits): ModelPod[] {
    const modeled = pods.map(({ pod, peak, observedHours = 0 }, i): ModelPod => {
      const owner = workloadOf(pod);
      const summary = summaries.get(owner.key);
      const workload = summary?.family ? { ...owner, key: modelKeyOf(summary) } : owner;
      const workloadPeak = observedHours < settledHours && !workload.isBound ? summary?.peakBytes : 0;
      const peakBytes = Math.max(peak.usageBytes ?? 0, pod.usageBytes ?? 0, workloadPeak ?? 0);
      const requests = resources.map((resource) => {
        if (resource === 'memory')
          return pod.requestBytes ?? (typeof pod.cgroupLimit === 'number' ? pod.cgroupLimit : peakBytes);
        return resource === 'pods' ? 1 : (scheduling?.pods[i]?.requests?.[resource] ?? 0);
      });
      const isShortLived = observedHours < settledHours && summary !== undefined && isJob(summary);
      return {
        workload,
        requests,
        peakBytes,
        nodeAffinity: affinityOf(pod),
        isRequestUnknown: pod.requestBytes === undefined,
        isShortLived,
      };
    });
    // The pods come in eviction order, which changes with usage. Sorting them keeps that from changing the trials.
    return sortBy(modeled, ({ workload }) => workload.key);
  }

  function nodeOf(ranked: RankedNode, traits: PoolTraits): ModelNode {
    const { resources, poolTaints } = traits;
    const { node } = ranked;
    const pods = [...podsOn(ranked, traits), ...unexplainedPods(ranked, resources)];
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
      hasState: ranked.pods.some(
        ({ pod }) => pod.workload.kind === 'StatefulSet' || facts.ofPod(pod).volumes,
      ),
      zone: facts.ofNode(node).zone,
      pods,
    };
  }

  return function* (pools, purpose) {
    const ranked = pools.flatMap(({ nodes }) => nodes);
    const now = sumMoments(pools.map((pool) => [pool.now]))[0] as Moment;
    const weeks = pools.map((pool) => (purpose === 'removal' ? pool.withRaises : pool.past));
    const past = withoutGoneDaemons(sumMoments(weeks), now, ranked);
    const requested = new Set(basicResources);
    for (const { requests } of [now, ...past]) for (const resource in requests) requested.add(resource);
    const resources = [...requested];
    const [poolTaints = ''] = sortBy(ranked.map(taintsOf), ({ length }) => length);
    const traits = { resources, poolTaints, affinityOf: affinitiesAmong(ranked) };
    const nodes = yield* mapInSteps(ranked, nodesAtOnce, (node) => nodeOf(node, traits));
    const name = sortBy(pools, (pool) => -pool.now.allocatableBytes)[0]?.name ?? '';
    return atBusiest(
      { name, resources, nodes, busyPods: [] },
      { past, now, varying: varyingIn(pools, nodes) },
      purpose,
    );
  };
}

export function runsControlPlane(
  { node, pods }: RankedNode,
  { poolTraits, constraints }: PoolSnapshot,
): boolean {
  const labels = Object.keys(constraints?.get(node.cluster ?? '')?.nodeLabels?.get(node.name) ?? {});
  const { roles = [] } = poolTraits?.get(joinKey(node.cluster, node.name)) ?? {};
  return (
    isControlPlane({ roles: [...roles, ...labels], taints: node.restrictions?.taints ?? [] }) ||
    pods.some(({ pod }) => pod.isStatic && /^(?:etcd|kube-apiserver)-/.test(pod.name))
  );
}
