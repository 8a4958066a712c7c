/** The shortage of a replay, short enough for a link to the simulator. */

import { sortBy } from '../../base/foundation/sort.ts';
import type { FoundPod, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { notableBytes } from '../advice/causes/node-memory.ts';
import { evictedBy, type Shortage } from '../advice/planner/trial.ts';

export interface ReplayedShortage {
  readonly extraPodUsageBytes: number;
  readonly extraNodeUsageBytes: number;
  /** The evicted pod, and the others that grew most. */
  readonly pods: { readonly namespace: string; readonly pod: string; readonly usageBytes?: number }[];
}

const maxNamedPods = 3;

export function growthOf({ usage, extraPodUsageBytes, extraNodeUsageBytes = 0 }: Shortage): number {
  return [...(usage ?? [])].reduce(
    (sum, [{ pod }, bytes = 0]) => sum + bytes - (pod.usageBytes ?? 0),
    extraPodUsageBytes + extraNodeUsageBytes,
  );
}

/** Keeps the usage of the pods that grew most, and adds what the others grew to that of all pods. */
function shortened({ usage = new Map(), ...extra }: Shortage): Shortage {
  const growth = (ranked: RankedPod): number =>
    growthOf({ extraPodUsageBytes: 0, usage: new Map([[ranked, usage.get(ranked)]]) });
  const named = sortBy([...usage.keys()], growth, { isDescending: true })
    .slice(0, maxNamedPods)
    .filter((ranked) => growth(ranked) >= notableBytes);
  const others = new Map([...usage].filter(([ranked]) => !named.includes(ranked)));
  return {
    ...extra,
    extraPodUsageBytes: Math.max(
      0,
      growthOf({ extraPodUsageBytes: extra.extraPodUsageBytes, usage: others }),
    ),
    usage: new Map(named.map((ranked) => [ranked, usage.get(ranked)])),
  };
}

/** Returns the largest shortage that evicts the pod. @param shortages one of them must evict it without naming a pod. */
export function worstShortage({ ranked, node }: FoundPod, shortages: readonly Shortage[]): ReplayedShortage {
  const worst = sortBy(shortages.map(shortened), growthOf, { isDescending: true }).find((one) =>
    evictedBy(node, [one]).has(ranked),
  );
  const { extraPodUsageBytes = 0, extraNodeUsageBytes = 0, usage } = worst ?? {};
  const pods = [...new Set([ranked, ...(usage?.keys() ?? [])])].map((one) => {
    const usageBytes = usage?.get(one);
    return {
      namespace: one.pod.namespace,
      pod: one.pod.name,
      ...(usageBytes && { usageBytes: Math.ceil(usageBytes) }),
    };
  });
  // A simulation takes only whole bytes.
  return {
    extraPodUsageBytes: Math.ceil(extraPodUsageBytes),
    extraNodeUsageBytes: Math.ceil(extraNodeUsageBytes),
    pods,
  };
}
