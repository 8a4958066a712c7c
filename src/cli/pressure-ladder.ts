import { type Ladder, type LadderPod, ladderOf } from '../answers/ladder.ts';
import { written } from '../answers/schema.ts';
import type { KubernetesCluster, PodResources } from '../cluster/kubernetes-cluster.ts';
import { memoryCandidates } from '../cluster/memory-candidates.ts';
import { UsageError } from '../foundation/errors.ts';
import { quantityToNumber } from '../foundation/quantity.ts';
import { type DiskSignal, type FilesystemLayout, podDiskUsage } from '../kubelet/disk-usage.ts';
import { subtract } from '../kubelet/headroom.ts';
import { inodesPolicy, memoryPolicy, pidPolicy, rankCandidates } from '../kubelet/rank.ts';
import { podRequest } from '../kubelet/request.ts';
import { SIGNALS, type Signal } from '../kubelet/threshold.ts';
import { filesystemLayout } from '../kubernetes/stats-summary.ts';
import type { RankedNode, Snapshot } from '../ranking/snapshot.ts';

/** A pod as in the API, with usage in units other than bytes. */
export interface RankRow extends LadderPod {
  readonly usageInodes?: number | null;
  readonly processes?: number | null;
}

export interface RankedLadder extends Omit<Ladder, 'pods'> {
  /** Only for signals other than memory, like the next field. */
  readonly signal?: Signal;
  readonly imageFilesystem?: FilesystemLayout;
  readonly pods: readonly RankRow[];
}

const policies = { 'ephemeral-storage': memoryPolicy, inodes: inodesPolicy, pids: pidPolicy } as const;

const noAmounts = {
  usageBytes: null,
  requestBytes: null,
  overRequestBytes: null,
  distanceBytes: null,
  distanceAtMostBytes: null,
} as const;

/** The pods of a node in eviction order for any signal. @throws UsageError if --image-filesystem is required. */
export function pressureLadder(
  node: RankedNode,
  kubernetes: KubernetesCluster,
  choice: {
    readonly signal: Signal;
    readonly layout: 'auto' | FilesystemLayout;
    readonly snapshot: Snapshot;
  },
): RankedLadder {
  const { signal } = choice;
  const { resource } = SIGNALS[signal];
  const ofMemory = ladderOf(node, 'now', choice.snapshot);
  if (resource === 'memory') return ofMemory;
  const { name, hasUsageData } = node.node;
  const ladder: RankedLadder = {
    ...ofMemory,
    signal,
    availableBytes: null,
    // Only the threshold of memory is known.
    thresholdBytes: null,
    thresholdSource: null,
    softThreshold: null,
    headroomBytes: null,
    limitedBy: null,
    headroomIsUpperBound: false,
    nodeHeadroomBytes: null,
    podsHeadroomBytes: null,
    pageCacheNote: null,
    actions: [],
    pods: ofMemory.pods.map((pod) => ({ ...pod, ...noAmounts })),
  };
  if (!hasUsageData) return ladder;
  const layout = resource === 'pids' ? 'single' : layoutOf(name, kubernetes, choice.layout);
  const resources = kubernetes.resources.get(name) ?? [];
  const { placed } = memoryCandidates(
    resources.map(({ pod }) => pod),
    (index) => figuresOf(resources[index], signal, layout),
  );
  return {
    ...ladder,
    ...(resource === 'pids' ? {} : { imageFilesystem: layout }),
    ...(resource === 'ephemeral-storage' ? { availableBytes: availableBytes(name, kubernetes, signal) } : {}),
    pods: rankCandidates(placed, policies[resource]).map(({ candidate, standing }) => {
      const { usage, request, namespace, name: pod, priority } = candidate;
      const overRequestBytes = subtract(usage, request);
      const amounts = {
        'ephemeral-storage': { usageBytes: usage, requestBytes: request, overRequestBytes },
        inodes: { requestBytes: request, usageInodes: usage },
        pids: { processes: usage },
      };
      const { qosClass } = resources[candidate.index]?.pod ?? {};
      const { rank, group, decidedBy, tied } = standing;
      const place = { rank, namespace, pod, group, decidedBy, tied, priority, qosClass };
      return written<RankRow>({ ...place, ...noAmounts, ...amounts[resource] });
    }),
  };
}

/** What the kubelet compares, in the unit of the signal. Processes cannot be requested. */
function figuresOf(pod: PodResources | undefined, signal: Signal, layout: FilesystemLayout) {
  const { resource } = SIGNALS[signal];
  if (pod === undefined) return undefined;
  const { stats, object } = pod;
  if (resource !== 'ephemeral-storage' && resource !== 'inodes') {
    return { usageBytes: stats && (stats.processes ?? 0), requestBytes: 0 };
  }
  return {
    usageBytes: stats && podDiskUsage(stats.disk, object.volumes, { signal: signal as DiskSignal, layout }),
    requestBytes: quantityToNumber(podRequest(object.spec, 'ephemeral-storage')),
  };
}

function layoutOf(
  node: string,
  { nodeStats }: KubernetesCluster,
  wanted: 'auto' | FilesystemLayout,
): FilesystemLayout {
  const stats = nodeStats.get(node);
  const layout = wanted === 'auto' ? stats && filesystemLayout(stats) : wanted;
  if (layout !== undefined) return layout;
  throw new UsageError(
    `the kubelet of ${node} does not report the sizes of its filesystems: set --image-filesystem to single, dedicated or split`,
  );
}

function availableBytes(node: string, { nodeStats }: KubernetesCluster, signal: Signal): number | null {
  const { fs, runtime } = nodeStats.get(node) ?? {};
  const filesystems = { nodefs: fs, imagefs: runtime?.imageFs, containerfs: runtime?.containerFs };
  return filesystems[signal.split('.')[0] as keyof typeof filesystems]?.availableBytes ?? null;
}
