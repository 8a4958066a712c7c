/** Disk and process IDs in detail: the order of pods, what fills the disk, and the limits of pods. */

import { z } from 'zod';
import { seal } from '../../../base/foundation/sealed.ts';
import { isRankOpen, rankFields } from '../../../base/kubelet/place.ts';
import { STORAGE_LIMIT_KINDS } from '../../../base/kubelet/storage-limits.ts';
import { DISK_AND_PID_SIGNALS, isDiskOrPidSignal } from '../../../base/kubelet/threshold.ts';
import { diskUseOf } from '../../../explain/advice/causes/disk-use.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { type PodInOrder, type RowSignal, rowOf, unknownPods } from '../../../rank/ranking/signal-row.ts';
import { nearestSignal, worstSignal } from '../../../rank/ranking/worst-signal.ts';
import {
  answerSchemas,
  bytes,
  bytesOrNull,
  clusterField,
  group,
  rankShape,
  sealed,
  type Unwritten,
  written,
} from '../schema.ts';
import { rowSignal } from './signals.ts';

export const storageLimit = z
  .object({
    namespace: z.string(),
    pod: z.string(),
    kind: z.enum(STORAGE_LIMIT_KINDS),
    name: z.string().nullable().describe('Of the volume or container.'),
    limitBytes: bytes,
    usedBytes: bytesOrNull,
    isNear: z.boolean().describe('True from 80% of the limit.'),
    sentence: z.string(),
  })
  .describe(
    'A sizeLimit or ephemeral-storage limit. A pod that exceeds it is evicted even on a healthy node.',
  )
  .register(answerSchemas, { id: 'StorageLimit' });

const signalPod = z
  .object({
    ...rankShape(),
    namespace: z.string(),
    pod: z.string(),
    group,
    tied: z.boolean(),
    priority: z.int().nullable(),
    usage: z.number().nullable().describe('In the unit of the signal.'),
    request: bytes.describe('Bytes of ephemeral storage; 0 for pid.available.'),
    distance: sealed(
      z
        .number()
        .nullable()
        .describe('How much more the node can give, at least, before this pod is evicted.'),
    ),
  })
  .register(answerSchemas, { id: 'PressurePod' });
type SignalPod = z.infer<typeof signalPod>;

export const diskAndPidFields = {
  pressureOrder: z
    .object({
      signal: rowSignal,
      pods: z.array(signalPod),
      unknownPods: z
        .array(z.object({ namespace: z.string(), pod: z.string() }))
        .describe('Pods whose usage or request is unknown. They may be evicted at any time.'),
    })
    .nullable()
    .describe('The eviction order for the nearest signal other than memory; null if it is unknown.'),
  diskUse: z
    .object({
      imagesBytes: bytes,
      logsBytes: bytes,
      writableLayersBytes: bytes,
      emptyDirsBytes: bytes,
      outsidePodsBytes: bytes,
      sentence: z.string(),
    })
    .nullable()
    .describe("What fills the disk; null without the kubelet's stats summary."),
};
type DiskAndPidFacts = z.infer<z.ZodObject<typeof diskAndPidFields>>;

export function diskAndPidFacts(ranked: RankedNode): Unwritten<DiskAndPidFacts> {
  const worst = worstSignal(ranked).signal;
  const signal = isDiskOrPidSignal(worst) ? worst : nearestSignal(ranked, DISK_AND_PID_SIGNALS);
  const { order } = rowOf(ranked, signal);
  const pressureOrder = order && {
    signal,
    pods: order.filter(({ now }) => now.group !== undefined).map(signalPodOf),
    unknownPods: unknownPods(order).map(({ namespace, name }) => ({ namespace, pod: name })),
  };
  return { pressureOrder, diskUse: diskUseOf(ranked) };
}

/** The caller must make sure that the pod's group is known. */
function signalPodOf({ pod, now, usage, request = 0, distance }: PodInOrder): Unwritten<SignalPod> {
  const { namespace, name, priority } = pod;
  return {
    ...rankFields(now.rank),
    namespace,
    pod: name,
    group: now.group as SignalPod['group'],
    tied: now.tied,
    priority,
    usage,
    request,
    distance: seal(distance),
  };
}

/** A pod in a table of several nodes. */
export interface PlaceRow extends SignalPod {
  readonly cluster?: string;
  readonly node: string;
  readonly signal: RowSignal;
}

export function placeRow({ node }: RankedNode, signal: RowSignal, place: PodInOrder): PlaceRow {
  return written<PlaceRow>({
    ...clusterField(node.cluster),
    node: node.name,
    signal,
    ...signalPodOf(place),
  });
}

/** The pods of a node that are known to be evictable for a signal, in order. */
export function evictableRows(
  ranked: RankedNode,
  signal: RowSignal,
  isSelected: (pod: Pod) => boolean,
): PlaceRow[] {
  return (rowOf(ranked, signal).order ?? [])
    .filter(({ pod, now }) => (now.rank !== undefined || isRankOpen(now)) && isSelected(pod))
    .map((place) => placeRow(ranked, signal, place));
}
