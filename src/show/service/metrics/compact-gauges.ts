import { earliest } from '../../../base/kubelet/place.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { type Gauge, gaugesOf, shortened } from './gauge.ts';
import { nodeGauges } from './node-gauges.ts';
import { podGauges } from './pod-gauges.ts';
import type { Detail, PodsAtRisk } from './pods-at-risk.ts';
import { sumOf } from './sum-gauges.ts';

type PodGauges = Readonly<Record<string, Gauge<RankedPod>>>;

/** In compact mode, a pod gets each of these gauges only if it was chosen for one of the listed details. */
const detailsOf = {
  podEvictionDistance: ['order'],
  podMemoryUsage: ['usage', 'order'],
  podMemoryPeak: ['peak', 'sizing'],
  podMemoryRequest: ['order', 'sizing'],
  podTimeOverRequest: ['sizing'],
  podPriority: ['order', 'sizing'],
  podInfo: ['sizing'],
} as const satisfies Partial<Record<keyof typeof podGauges, readonly Detail[]>>;

/**
 * A pod on an unranked node has no group series. It always gets these gauges instead, so that queries can still find the pod and
 * tell whether it can be evicted.
 */
const withoutGroup: readonly string[] = ['podInfo', 'podPriority'];

const compactInfo: Gauge<RankedPod> = {
  ...podGauges.podInfo,
  ownLabels: ['qos_class', 'priority_class', 'workload_kind', 'workload'],
};

/** Gauges, and the pods for which they are written. */
export type PodPart = readonly [gauges: PodGauges, pods: readonly RankedPod[]];

/** Replaces `podGauges` in compact mode. The first part is written for all pods, the second only for those at risk or unranked. */
export function compactPodParts(pods: readonly RankedPod[], { has }: PodsAtRisk): readonly PodPart[] {
  const { podEvictionRiskRank, podComparatorGroup, podMemoryUsageRequestRatio } = podGauges;
  const rank: Gauge<RankedPod> = {
    ...podEvictionRiskRank,
    samples(ranked, add) {
      add(earliest(ranked.now.rank), 'now');
      if (has(ranked, 'peak') || has(ranked, 'sizing')) add(earliest(ranked.peak.rank), 'peak');
    },
  };
  // Alerts need the workload of every pod. Adding it to the group's labels saves a separate info series per pod.
  const group: Gauge<RankedPod> = {
    ...podComparatorGroup,
    ownLabels: [...podComparatorGroup.ownLabels, 'qos_class', 'workload_kind', 'workload'],
    samples: ({ now, pod: { qosClass = '', workload } }, add) =>
      now.group !== undefined && add(1, 'now', now.group, qosClass, workload.kind, workload.name),
  };
  const ratio: Gauge<RankedPod> = {
    ...podMemoryUsageRequestRatio,
    samples: ({ peak }, add) => add(shortened(peak.usageRequestRatio), 'peak'),
  };
  const details = Object.entries(detailsOf).map(([key, wanted]): [string, Gauge<RankedPod>] => {
    const gauge = key === 'podInfo' ? compactInfo : podGauges[key as keyof typeof detailsOf];
    const isWanted = (ranked: RankedPod): boolean =>
      wanted.some((detail) => has(ranked, detail)) ||
      (ranked.now.group === undefined && withoutGroup.includes(key));
    return [key, { ...gauge, samples: (ranked, add) => isWanted(ranked) && gauge.samples(ranked, add) }];
  });
  return [
    [{ rank, group, ratio }, pods],
    [Object.fromEntries(details), pods.filter((ranked) => has(ranked) || ranked.now.group === undefined)],
  ];
}

const node = gaugesOf<RankedNode>('node');
const cluster = gaugesOf<readonly RankedNode[]>();
const onlyCompact = 'Only with --metrics.compact.';

// Sums over all pods, which PromQL can't compute in compact mode, because only pods at risk have series.

const nodeTotals = {
  nodeTotalUsage: node({
    name: 'evictrank_node_memory_total_usage_bytes',
    help: `Total working set of its pods. ${onlyCompact}`,
    samples: ({ pods }, add) => add(sumOf(pods, ({ now }) => now.usageBytes)),
  }),
} as const;

/** Replaces `nodeGauges` in compact mode. */
export function compactNodeGauges({ has }: PodsAtRisk): Readonly<Record<string, Gauge<RankedNode>>> {
  const { nodeMemoryPeak, nodeEvictionThreshold, nodeQosOrderInversions, ...kept } = nodeGauges;
  return {
    ...kept,
    // Without the QoS class, because each pod's group series already has it.
    nodePods: {
      ...nodeGauges.nodePods,
      ownLabels: ['group'],
      samples({ podCounts }, add) {
        for (const [group, pods] of Object.entries(podCounts.groups)) add(pods, group);
      },
    },
    nodeDiskEvictionRank: {
      ...nodeGauges.nodeDiskEvictionRank,
      samples(ranked, add) {
        const atRisk = ranked.pods.filter((one) => has(one, 'order'));
        nodeGauges.nodeDiskEvictionRank.samples(ranked, (rank, namespace = '', name = '') => {
          const isAtRisk = atRisk.some(({ pod }) => pod.name === name && pod.namespace === namespace);
          if (rank === 1 || isAtRisk) add(rank, namespace, name);
        });
      },
    },
    ...nodeTotals,
  };
}

export const compactClusterGauges = {
  compact: cluster({
    name: 'evictrank_metrics_compact',
    help: `Always 1. Only pods at risk have more than a rank, a group and peak / request, so don't add up other pod metrics. ${onlyCompact}`,
    samples: (_, add) => add(1),
  }),
} as const;

/** The metrics that exist only with `--metrics.compact`. */
export const compactGauges = {
  ...nodeTotals,
  ...compactClusterGauges,
} as const;
