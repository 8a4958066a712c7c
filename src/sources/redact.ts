/**
 * `snapshot --redact` has two steps. Names become pseudonyms, and the file then gets only the texts that are listed as harmless.
 * So a field that is forgotten here loses its text instead of revealing it.
 */
import { minorVersion } from '../base/kubelet/kubelet-version.ts';
import { statePrefix, type Taint } from '../base/kubernetes/scheduling-rules.ts';
import type { ShortageCause } from '../rank/cluster/nodes/cluster.ts';
import type { KeptScheduling } from '../rank/cluster/nodes/scheduling.ts';
import type { WorkloadRef } from '../rank/cluster/pods/pod.ts';
import { countPods } from '../rank/ranking/rank-node.ts';
import { withSignalRows } from '../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { serializeSnapshot } from './snapshot-file/file.ts';
import { builtInKinds, harmlessOnly, type NameKind } from './snapshot-file/harmless.ts';

/** Returns the text of a snapshot file that can be shared. Its ranks don't change. */
export function serializeRedacted(snapshot: Snapshot, writtenBy: string): string {
  return serializeSnapshot(withPseudonyms(snapshot), writtenBy, harmlessOnly);
}

/** Replaces names with pseudonyms such as `pod_7`, so that the parts of the snapshot still refer to each other. */
function withPseudonyms(snapshot: Snapshot): Snapshot {
  const pseudonyms = new Map<NameKind, Map<string, string>>();
  const replaced = replaceNames(snapshot, (kind, name) => {
    const known = pseudonyms.getOrInsertComputed(kind, () => new Map<string, string>());
    return known.getOrInsertComputed(name, () => `${kind}_${known.size + 1}`);
  });
  return {
    ...replaced,
    problems: snapshot.problems.map(({ kind, subject, message, remedy }) => ({
      kind,
      subject: pseudonyms.get('node')?.get(subject) ?? subject,
      message,
      remedy,
    })),
  };
}

/** A name that is missing here is written as `[redacted]`. */
function replaceNames(snapshot: Snapshot, replace: (kind: NameKind, name: string) => string): Snapshot {
  const known = (kind: NameKind, name: string | undefined) => name && replace(kind, name);
  const placeOf = ({ cluster, namespace }: { cluster: string | undefined; namespace: string }) => ({
    cluster: known('cluster', cluster),
    namespace: replace('namespace', namespace),
  });
  /** The prefix of a taint that marks a node's state is kept, because placement treats such taints differently. */
  const taintOf = ({ key, value, effect }: Taint): Taint => ({
    key: `${key.startsWith(statePrefix) ? statePrefix : ''}${replace('taint', key)}`,
    value: known('taint', value ?? undefined),
    effect,
  });
  /** If the workload is the pod itself, or the node of a static pod, it gets the same pseudonym. */
  const workloadOf = ({ kind, name }: WorkloadRef): WorkloadRef => ({
    kind: builtInKinds.includes(kind) ? kind : replace('kind', kind),
    name: replace(kind === 'Pod' ? 'pod' : kind === 'Node' ? 'node' : 'workload', name),
  });
  const causeOf = ({ pod, usedBytes, sentence }: ShortageCause): ShortageCause => ({
    pod: pod && { namespace: replace('namespace', pod.namespace), name: replace('pod', pod.name) },
    usedBytes,
    sentence,
  });
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((ranked) => {
      const { node } = ranked;
      const fastest = node.diskAndPids?.fastestPod;
      const pods = ranked.pods.map((one) => {
        const { pod } = one;
        const store = pod.diskAndPids?.largestStore;
        const names = {
          ...placeOf(pod),
          name: replace('pod', pod.name),
          uid: known('uid', pod.uid),
          node: replace('node', pod.node),
          priorityClass: known('class', pod.priorityClass),
          workload: workloadOf(pod.workload),
          ...(pod.diskAndPids && {
            diskAndPids: {
              ...pod.diskAndPids,
              limits: pod.diskAndPids.limits?.map((limit) => ({
                ...limit,
                name: known('limit', limit.name),
              })),
              largestStore: store && { ...store, name: replace('limit', store.name) },
            },
          }),
        };
        return { ...one, pod: { ...pod, ...names } };
      });
      const names = {
        cluster: known('cluster', node.cluster),
        name: replace('node', node.name),
        ...(node.diskAndPids && {
          diskAndPids: {
            ...node.diskAndPids,
            mounts: undefined,
            fastestPod: fastest && {
              ...fastest,
              namespace: replace('namespace', fastest.namespace),
              name: replace('pod', fastest.name),
            },
          },
        }),
        ...(node.pastNodes?.emptyPools && {
          pastNodes: {
            ...node.pastNodes,
            emptyPools: node.pastNodes.emptyPools.map((pool) => ({
              ...pool,
              taints: pool.taints.map(taintOf),
            })),
          },
        }),
        ...(node.restrictions && {
          restrictions: { ...node.restrictions, taints: node.restrictions.taints?.map(taintOf) },
        }),
        ...(node.nearMemoryLimits && {
          nearMemoryLimits: node.nearMemoryLimits.map((limit) => ({
            ...limit,
            namespace: replace('namespace', limit.namespace),
            pod: replace('pod', limit.pod),
            uid: known('uid', limit.uid),
            container: replace('limit', limit.container),
          })),
        }),
        ...(node.lastShortage?.cause && {
          lastShortage: { ...node.lastShortage, cause: causeOf(node.lastShortage.cause) },
        }),
        kubeletVersion: node.kubeletVersion && publicVersion(node.kubeletVersion),
        distribution: undefined,
      };
      const kept = ranked.scheduling && { scheduling: publicScheduling(ranked.scheduling) };
      return withSignalRows({
        ...ranked,
        ...kept,
        node: { ...node, ...names },
        pods,
        podCounts: countPods(pods),
      });
    }),
    workloads: snapshot.workloads.map((one) => ({
      ...one,
      workload: { ...placeOf(one.workload), ...workloadOf(one.workload) },
      ...(one.exception && {
        exception: { ...one.exception, cluster: known('cluster', one.exception.cluster) },
      }),
    })),
    priorities: snapshot.priorities.map((one) => ({
      ...one,
      priorityClass: known('class', one.priorityClass),
    })),
  };
}

/** Labels and rules become unknown. With pseudonyms, no manifest would match them. */
function publicScheduling({ allocatable, pods }: KeptScheduling): KeptScheduling {
  return { allocatable, pods: pods.map(({ requests }) => ({ requests })) };
}

/** `v1.30` of `v1.30.1-acme`: enough to choose the rules, and without the name of the vendor. */
function publicVersion(version: string): string {
  const minor = minorVersion(version);
  return minor === undefined ? version : `v1.${minor}`;
}
