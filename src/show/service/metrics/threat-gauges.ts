import { earliest } from '../../../base/kubelet/place.ts';
import { judgeNode } from '../../../explain/advice/threats/judge-node.ts';
import { isLimit, type ThreatCause, unitOfCause } from '../../../explain/advice/threats/threat.ts';
import { firstKilled } from '../../../rank/ranking/kernel-order.ts';
import { isEvictionOff } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { rowOf } from '../../../rank/ranking/signal-row.ts';
import { isDanger, urgencyOf } from '../../../rank/ranking/worst-signal.ts';
import {
  type NodeDanger,
  nearestDangerOf,
  type PodInDanger,
  podsInDanger,
} from '../../answers/signals/nearest-threat.ts';
import { gaugesOf, shortened } from './gauge.ts';

export interface NodeWithDanger {
  readonly ranked: RankedNode;
  readonly danger: NodeDanger;
}

const node = gaugesOf<NodeWithDanger>('node');
const pod = gaugesOf<PodInDanger>('namespace', 'pod', 'node');

/** Caps the series, because nearly every pod is in danger if most nodes of a large cluster are tight. */
export const maxPodsInDanger = 5000;

export function withDangers(nodes: readonly RankedNode[]): readonly NodeWithDanger[] {
  return nodes.map((ranked) => ({ ranked, danger: nearestDangerOf(ranked) }));
}

/**
 * The pods in danger that get series, those of evicting nodes first.
 * @param maxRank 0 = all.
 */
export function exportedPodsInDanger(
  nodes: readonly NodeWithDanger[],
  maxRank: number,
  isWanted: (ranked: RankedPod) => boolean = () => true,
): readonly PodInDanger[] {
  const worstFirst = nodes
    .filter(({ danger }) => isDanger(danger.state))
    .sort((a, b) => urgencyOf(a.danger.state) - urgencyOf(b.danger.state));
  const pods: PodInDanger[] = [];
  for (const { ranked } of worstFirst) {
    if (pods.length >= maxPodsInDanger) break;
    pods.push(
      ...podsInDanger(ranked).filter(
        (one) => (maxRank === 0 || (earliest(one.danger.rank) ?? 0) <= maxRank) && isWanted(one.ranked),
      ),
    );
  }
  return pods.slice(0, maxPodsInDanger);
}

function bytesOf(cause: ThreatCause, distance: number | undefined): number | undefined {
  return unitOfCause(cause) === 'bytes' ? distance : undefined;
}

export const nodeDangerGauges = {
  nodeDanger: node({
    name: 'evictrank_node_danger_info',
    labels: ['cause', 'state'],
    help: 'Always 1. The nearest danger of the node. The cause is its worst eviction signal, or memory_limit or storage_limit of a pod; without any danger, memory.available. The state is evicting, tight, fine or unknown.',
    samples: ({ danger: { cause, state } }, add) => add(1, cause, state),
  }),
  nodeDangerDistance: node({
    name: 'evictrank_node_danger_distance_bytes',
    labels: ['cause'],
    help: 'Memory or disk space left until the threshold or limit in the label cause; negative below a threshold. Absent for inodes and process IDs.',
    samples: ({ danger: { cause, distance } }, add) => add(bytesOf(cause, distance), cause),
  }),
  nodeDangerDistanceRatio: node({
    name: 'evictrank_node_danger_distance_ratio',
    labels: ['cause'],
    help: "What is left until the threshold of the signal in the label cause, as a share of the node's capacity. Absent if the cause is a limit.",
    samples({ ranked, danger: { cause, distance } }, add) {
      const size = isLimit(cause) ? undefined : rowOf(ranked, cause).size;
      if (distance !== undefined && size) add(shortened(distance / size), cause);
    },
  }),
  nodeDangerPod: node({
    name: 'evictrank_node_danger_pod_info',
    labels: ['namespace', 'pod'],
    help: 'Always 1. Names the pod that is evicted or killed first on a node that is evicting or tight. Absent if that depends on an unknown priority.',
    samples({ ranked, danger: { cause, state, pod: evicted } }, add) {
      const threat = judgeNode(ranked).find((one) => one.cause === cause);
      const pod = evicted ?? (threat?.isOrderOpen ? undefined : threat?.hit[0]);
      if (pod !== undefined && isDanger(state)) add(1, pod.namespace, pod.name);
    },
  }),
  nodeOtherVictim: node({
    name: 'evictrank_node_other_victim_info',
    labels: ['namespace', 'pod'],
    help: 'Always 1. Names the pod that the kernel may kill instead of the one with the kernel rank 1, depending on how much shared memory is mapped. Only on nodes without a memory threshold.',
    samples({ ranked }, add) {
      const other = isEvictionOff(ranked) ? firstKilled(ranked)?.other : undefined;
      if (other !== undefined) add(1, other.namespace, other.name);
    },
  }),
} as const;

export const podDangerGauges = {
  podDanger: pod({
    name: 'evictrank_pod_danger_info',
    labels: ['cause', 'state'],
    help: `Always 1. The labels name what would end the pod first. Only for pods near a limit, or on a node that is evicting or tight: at most ${maxPodsInDanger} pods, those of evicting nodes first.`,
    samples: ({ danger: { cause, state } }, add) => add(1, cause, state),
  }),
  podDangerRank: pod({
    name: 'evictrank_pod_danger_rank',
    labels: ['cause'],
    help: 'Rank of the pod in the eviction order for the signal in the label cause. Only for pods that have evictrank_pod_danger_info, and absent if the cause is a limit.',
    samples: ({ danger: { cause, rank } }, add) => add(earliest(rank), cause),
  }),
  podDangerDistance: pod({
    name: 'evictrank_pod_danger_distance_bytes',
    labels: ['cause'],
    help: 'How much more memory or disk space can be used, at least, before the pod is evicted or reaches its limit. 0 means now. Only for pods that have evictrank_pod_danger_info.',
    samples: ({ danger: { cause, distance } }, add) => add(bytesOf(cause, distance), cause),
  }),
} as const;
