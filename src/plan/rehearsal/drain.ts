/**
 * Judges one list of nodes to remove.
 *
 * A trial starts at the pool's busiest time, and drains the listed nodes. It then loses one node at a time: the fullest by memory,
 * the fullest by CPU, and each that has a pod with a placement rule. It fails if a pod stays Pending, or if a node that got pods
 * can't hold their peaks. A pod that has no other node today may wait in a failure, because the removal is not the cause.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import type { RemovalLimit } from '../../rank/cluster/pools/pool-figures.ts';
import {
  type Changes,
  cpuIn,
  hardestWith,
  isRestricted,
  type ModelNode,
  type ModelPod,
  memoryIn,
  type NodeAffinity,
  type PoolModel,
} from './model.ts';
import { rollOut } from './rollout.ts';
import {
  atBusiestTime,
  type BoundPod,
  fitsNowhere,
  type Host,
  hostOf,
  lackingResource,
  schedule,
  unbind,
} from './scheduler.ts';
import { randomOfTrial, type TrialRandom, trialsFor, unluckyOrder } from './trial-random.ts';

export interface Failure {
  readonly limit: RemovalLimit;
  /** Set if the Pending pod may use only some nodes. */
  readonly nodeAffinity?: NodeAffinity | undefined;
}

/** The outcome is undefined if the trial passes. */
type Outcome = Steps<Failure | undefined>;

/** Plays the trials for one set of drained nodes. Each round uses different random seeds. */
export type DrainJudge = (drained: ReadonlySet<ModelNode>, round?: number) => Outcome;

/** When a trial rolls out the plan. */
type PlanTime = 'never' | 'before_drain' | 'after_drain';

const podsAtOnce = 2_000;
/**
 * Pods whose only rule is anti-affinity run out of nodes only if they already occupy most of them. So in a large pool, it is
 * enough to simulate the loss of the fullest such nodes.
 */
const maxAntiAffinityNodesToLose = 20;

/** A node's pods are hard to move if they request much, or if they use much, so both count. */
export const memoryLoad = ({ node, free, peakBytes }: Host): number =>
  memoryIn(node.allocatable) - memoryIn(free) + peakBytes;
const cpuLoad = ({ pods }: Host): number => pods.reduce((sum, { requests }) => sum + cpuIn(requests), 0);

export function drainJudge(pool: PoolModel, changes: Changes, planTimes: readonly PlanTime[]): DrainJudge {
  const stuck = stuckToday(pool);
  const holder = quorumIn(pool);
  const stages = planTimes.flatMap((planTime) =>
    hardestWith(pool, planTime === 'never' ? new Map() : changes).map((hour) => ({ planTime, hour })),
  );
  return function* (nodes, round = 0) {
    const drained = new Set([...nodes].map(({ name }) => name));
    if (holder !== undefined && pool.nodes.length - drained.size < 3)
      return { limit: { kind: 'three_replicas', holder } };
    const trials = trialsFor(pool);
    for (let number = round * trials; number < (round + 1) * trials; number++) {
      for (const { planTime, hour } of stages) {
        yield;
        const failure = yield* play({
          pool: hour,
          changes,
          drained,
          stuck,
          planTime,
          random: randomOfTrial(number),
        });
        if (failure !== undefined)
          return { ...failure, limit: { ...failure.limit, isAfterPlan: planTime !== 'never' } };
      }
    }
    return undefined;
  };
}

/** Returns a workload whose three replicas may need three nodes of this pool. Replicas in other pools need none here. */
function quorumIn({ nodes }: PoolModel): string | undefined {
  const names = nodes.flatMap(({ pods }) => pods.flatMap(({ workload }) => workload.possibleQuorum ?? []));
  for (const [name, replicas] of Map.groupBy(names, String)) if (replicas.length >= 3) return name;
  return undefined;
}

function stuckToday({ nodes }: PoolModel): ReadonlySet<NodeAffinity | undefined> {
  const hosts = nodes.map((node) => hostOf(node));
  const stuck = hosts.flatMap((host, i) =>
    host.pods.filter((pod) => pod.nodeAffinity && fitsNowhere(pod, hosts.toSpliced(i, 1))),
  );
  return new Set(stuck.map(({ nodeAffinity }) => nodeAffinity));
}

interface Trial {
  readonly pool: PoolModel;
  readonly changes: Changes;
  readonly drained: ReadonlySet<string>;
  /** The node affinities of the pods that would wait today if their node failed. */
  readonly stuck: ReadonlySet<NodeAffinity | undefined>;
  readonly planTime: PlanTime;
  readonly random: TrialRandom;
}

const movingOn = ({ pods }: Host): ModelPod[] => pods.filter(({ workload }) => !workload.isBound);

function* play(trial: Trial): Outcome {
  const { pool, changes, drained, planTime, random } = trial;
  const { hosts, pending } = atBusiestTime(pool, random);
  if (pending[0] !== undefined) return failureOf(pending[0], hosts, pool);
  const left = hosts.filter(({ node }) => !drained.has(node.name));
  function* planAt(time: PlanTime, among: readonly Host[]): Outcome {
    if (time !== planTime) return undefined;
    const limits = left.map(({ node, peakBytes }) => Math.max(node.usableBytes, peakBytes));
    const result = yield* rollOut(among, changes, 'cuts_first', random, pool.idlePods);
    const [stranded] = [...result.pending.values()].flat();
    // The plan changes only memory, so that is what a restarted pod lacks.
    if (stranded !== undefined)
      return { limit: { kind: 'requests', resource: 'memory' }, nodeAffinity: stranded.pod.nodeAffinity };
    const overloaded = left.find(({ peakBytes }, i) => peakBytes > (limits[i] ?? 0) + 1);
    return overloaded && { limit: { kind: 'overload', node: overloaded.node.name } };
  }
  return (
    (yield* planAt('before_drain', hosts)) ??
    (yield* move(hosts.filter(({ node }) => drained.has(node.name)).flatMap(movingOn), left, trial)) ??
    (yield* planAt('after_drain', left)) ??
    (yield* loseEach(left, trial))
  );
}

function* loseEach(hosts: readonly Host[], trial: Trial): Outcome {
  const fullest = [memoryLoad, cpuLoad].map((loadOf) =>
    hosts.reduce((a, b) => (loadOf(b) > loadOf(a) ? b : a)),
  );
  const restricted = hosts.filter(({ pods }) => pods.some(isRestricted));
  const mostLoaded = new Set(
    sortBy(restricted, (host) => -memoryLoad(host)).slice(0, maxAntiAffinityNodesToLose),
  );
  const tried = restricted.filter(
    (host) => mostLoaded.has(host) || host.pods.some(({ nodeAffinity }) => nodeAffinity),
  );
  for (const lost of new Set([...fullest, ...tried])) {
    yield;
    const moved: BoundPod[] = [];
    const pods = movingOn(lost).filter(({ nodeAffinity }) => !trial.stuck.has(nodeAffinity));
    const failure = yield* move(
      pods,
      hosts.filter((host) => host !== lost),
      trial,
      moved,
    );
    if (failure !== undefined) return failure;
    for (const { pod, host } of moved) unbind(pod, host);
  }
  return undefined;
}

/** @param moved collects the placements, so that they can be undone. */
function* move(
  pods: readonly ModelPod[],
  hosts: readonly Host[],
  { pool, random }: Trial,
  moved?: BoundPod[],
): Outcome {
  for (const [i, pod] of unluckyOrder(pods, (same) => same, random).entries()) {
    if (i % podsAtOnce === podsAtOnce - 1) yield;
    const host = schedule(pod, hosts, random);
    if (host === undefined) return failureOf(pod, hosts, pool);
    if (host.peakBytes > host.node.usableBytes) return { limit: { kind: 'overload', node: host.node.name } };
    moved?.push({ pod, host });
  }
  return undefined;
}

/** If a node has room for a Pending pod, a rule keeps it out. Otherwise this names the resource that most nodes lack. */
function failureOf(pod: ModelPod, hosts: readonly Host[], { resources }: PoolModel): Failure {
  const { nodeAffinity, workload } = pod;
  const open = hosts.filter(({ node }) => node.accepts === 'all');
  const byResource = Map.groupBy(open, (host) => resources[lackingResource(pod, host)] ?? '');
  const [resource] = sortBy([...byResource.keys()], (name) => -(byResource.get(name)?.length ?? 0));
  if (resource === undefined) return { limit: { kind: 'last_nodes' } };
  if (!byResource.has('')) return { limit: { kind: 'requests', resource }, nodeAffinity };
  if (nodeAffinity !== undefined)
    return { limit: { kind: 'placement', holder: nodeAffinity.pod }, nodeAffinity };
  return {
    limit: {
      kind: workload.antiAffinity?.isGuessed ? 'stateful_set' : 'placement',
      holder: workload.antiAffinity?.of,
    },
  };
}
