import { earliest, isRankOpen } from '../../base/kubelet/place.ts';
import type { QosClass } from '../../base/kubelet/qos.ts';
import type { RankedNode } from './ranked-node.ts';

type QosCounts = Partial<Record<QosClass, number>>;

/** Pods of unknown class are not counted. */
export function countQosClasses({ pods }: RankedNode): QosCounts {
  const counts: QosCounts = {};
  for (const { pod } of pods) {
    if (pod.qosClass !== undefined) counts[pod.qosClass] = (counts[pod.qosClass] ?? 0) + 1;
  }
  return counts;
}

/**
 * Pods that are evicted before a pod of a lower QoS class, which an order by class would get wrong. Undefined if the node
 * is not ranked, or the class of a ranked pod or a priority that matters is unknown.
 */
export function countQosInversions({ complete, pods }: RankedNode): number | undefined {
  if (!complete || pods.some(({ now }) => isRankOpen(now))) return undefined;
  const lastRank: Record<QosClass, number> = { BestEffort: 0, Burstable: 0, Guaranteed: 0 };
  for (const { pod, now } of pods) {
    if (now.rank === undefined) continue;
    if (pod.qosClass === undefined) return undefined;
    lastRank[pod.qosClass] = Math.max(lastRank[pod.qosClass], earliest(now.rank));
  }
  const lastOfLowerClass: Record<QosClass, number> = {
    BestEffort: 0,
    Burstable: lastRank.BestEffort,
    Guaranteed: Math.max(lastRank.BestEffort, lastRank.Burstable),
  };
  return pods.filter(
    ({ pod: { qosClass }, now: { rank } }) =>
      qosClass !== undefined && rank !== undefined && earliest(rank) < lastOfLowerClass[qosClass],
  ).length;
}
