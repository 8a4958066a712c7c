/** Reduces the placement rules of pods to what a trial can check quickly: the nodes that each may use, and whom it avoids. */

import { arePortsInConflict } from '../../base/kubernetes/host-ports.ts';
import type { SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { poolTaints } from '../../rank/cluster/pools/pools.ts';
import { ownerTextLookup } from '../../rank/cluster/workloads/workload.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { ModelWorkload, NodeAffinity } from '../rehearsal/model.ts';
import { hostLabel, type Member, termsAgainst } from './anti-affinity.ts';
import type { Pool } from './cluster-pools.ts';
import { nodeObstacle } from './node-filters.ts';
import { isOfNode } from './node-pools.ts';
import { podNameOf } from './volumes.ts';

interface ModelRules {
  workloadOf(pod: Pod): ModelWorkload;
  /** The lookup returns undefined for a pod that may start on all of these nodes. */
  affinitiesAmong(nodes: readonly RankedNode[]): (pod: Pod) => NodeAffinity | undefined;
}

interface Replicas extends Member {
  readonly key: string;
  readonly nodes: string[];
  runsInScalingPool: boolean;
  /** The keys of the workloads with which it can't share a node. */
  conflicts?: Set<string>;
  /** The topology keys of its anti-affinity that can span several nodes, such as the zone label. */
  domains?: Set<string>;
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
const minReplicasWithoutSurge = 4;

/** @param pools all pools of one cluster. */
export function modelRules(pools: readonly Pool[], facts: SchedulingFacts): ModelRules {
  const keyOf = ownerTextLookup();
  const all = new Map<string, Replicas>();
  const replicasOf = (pod: Pod): Replicas =>
    all.getOrInsertComputed(keyOf(pod), () => ({
      key: keyOf(pod),
      namespace: pod.namespace,
      scheduling: facts.ofPod(pod),
      nodes: [],
      runsInScalingPool: false,
    }));
  for (const { nodes, isAutoscaled } of pools)
    for (const { pods } of nodes)
      for (const { pod } of pods) {
        const replicas = replicasOf(pod);
        replicas.nodes.push(pod.node);
        replicas.runsInScalingPool ||= isAutoscaled;
      }
  markAntiAffinity([...all.values()]);

  function describe(pod: Pod): ModelWorkload {
    const { key, nodes, scheduling, conflicts, runsInScalingPool } = replicasOf(pod);
    const { kind } = pod.workload;
    const name = `${pod.namespace}/${pod.workload.name}`;
    // No series shows anti-affinity, but replicated databases usually require it.
    const mayKeepApart = !scheduling.rules && nodes.length > 1 && new Set(nodes).size === nodes.length;
    const seemsExclusive = mayKeepApart && kind === 'StatefulSet';
    const keys = seemsExclusive ? new Set([key]) : conflicts;
    return {
      key,
      isBound: isOfNode(pod),
      antiAffinity: keys && { keys, of: name, isGuessed: seemsExclusive },
      possibleQuorum: mayKeepApart && nodes.length === 3 && spreadKinds.has(kind) ? name : undefined,
      isSpread: spreadKinds.has(kind),
      needsSurge: kind === 'Deployment' && nodes.length < minReplicasWithoutSurge,
      canLeave:
        runsInScalingPool && !isOfNode(pod) && !scheduling.volumes?.some((one) => one.kind === 'local'),
    };
  }

  function affinitiesAmong(ranked: readonly RankedNode[]): (pod: Pod) => NodeAffinity | undefined {
    const hosts = new Map(ranked.map(({ node }) => [node.name, facts.ofNode(node)]));
    const known = new Map<string, ReadonlySet<string>>();
    return (pod) => {
      const { rules, volumes } = facts.ofPod(pod);
      if (isOfNode(pod) || (rules ?? volumes) === undefined) return undefined;
      // Anti-affinity by zone is satisfied today, and remains satisfied if each pod stays in its zone.
      const domains = [...(replicasOf(pod).domains ?? [])].map(
        (label) => [label, hosts.get(pod.node)?.labels?.[label]] as const,
      );
      const needs = JSON.stringify([
        rules?.nodeSelector,
        rules?.nodeTerms,
        rules?.tolerations,
        volumes,
        domains,
      ]);
      const allowed = known.getOrInsertComputed(needs, () => {
        // If it is unknown which nodes can mount a volume, the volume excludes no node here. Such a volume already prevents a
        // removal before any trial, and it must not hold back a raise.
        const open = [...hosts].filter(
          ([name, { labels, zone, taints }]) =>
            domains.every(([label, value]) => labels?.[label] === value) &&
            nodeObstacle(name, { labels, zone, taints: rules && poolTaints(taints) }, { rules, volumes }) ===
              undefined,
        );
        return new Set(open.map(([name]) => name));
      });
      const nodes = allowed.has(pod.node) ? allowed : new Set([...allowed, pod.node]);
      return nodes.size < hosts.size ? { pod: podNameOf(pod), nodes } : undefined;
    };
  }

  const workloads = new Map<string, ModelWorkload>();
  return {
    workloadOf: (pod) => workloads.getOrInsertComputed(keyOf(pod), () => describe(pod)),
    affinitiesAmong,
  };
}

/** Required anti-affinity and host ports work both ways. One pod stands for all replicas. */
function markAntiAffinity(all: readonly Replicas[]): void {
  function keepApart(subject: Replicas, other: Replicas, label: string): void {
    if (label === hostLabel) subject.conflicts = (subject.conflicts ?? new Set()).add(other.key);
    else subject.domains = (subject.domains ?? new Set()).add(label);
  }
  const withRules = all.filter(({ scheduling }) => scheduling.rules);
  const byNamespace = Map.groupBy(withRules, ({ namespace }) => namespace);
  const withPorts = withRules.filter(({ scheduling }) => scheduling.rules?.hostPorts?.length);
  for (const subject of withRules) {
    const { antiAffinity = [], hostPorts = [] } = subject.scheduling.rules ?? {};
    for (const port of hostPorts)
      for (const other of withPorts)
        if (other.scheduling.rules?.hostPorts?.some((taken) => arePortsInConflict(port, taken)))
          keepApart(subject, other, hostLabel);
    if (antiAffinity.length === 0) continue;
    const isLocal = antiAffinity.every((term) => !term.namespaces?.length && !term.namespaceSelector);
    for (const other of isLocal ? (byNamespace.get(subject.namespace) ?? []) : withRules)
      for (const { topologyKey } of termsAgainst(subject, other)) {
        keepApart(subject, other, topologyKey);
        keepApart(other, subject, topologyKey);
      }
  }
}
