/** Disk and process IDs in detail: the order of pods, what fills the disk, and the limits of pods. */
import { z } from 'zod';
import { diskUseOf } from '../advice/disk-use.ts';
import { STORAGE_LIMIT_KINDS } from '../kubelet/storage-limits.ts';
import { isPressureSignal, PRESSURE_SIGNALS, type PressureSignal } from '../kubelet/threshold.ts';
import { type DistantPlace, distanceOf, withMargins } from '../ranking/pressure-distances.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { nearestSignal, worstSignal } from '../ranking/worst-signal.ts';
import { answerSchemas, bytes, bytesOrNull, clusterField, group, type Unwritten, written } from './schema.ts';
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

const pressurePod = z
  .object({
    rank: z.int().nullable(),
    namespace: z.string(),
    pod: z.string(),
    group,
    tied: z.boolean(),
    priority: z.int(),
    usage: z.number().nullable().describe('In the unit of the signal.'),
    request: bytes.describe('Bytes of ephemeral storage; 0 for pid.available.'),
    distance: z
      .number()
      .nullable()
      .describe('How much more the node can give, at least, before this pod is evicted.'),
  })
  .register(answerSchemas, { id: 'PressurePod' });
export type PressurePod = z.infer<typeof pressurePod>;

export const pressureFields = {
  pressureOrder: z
    .object({ signal: rowSignal, pods: z.array(pressurePod) })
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
export type PressureFacts = z.infer<z.ZodObject<typeof pressureFields>>;

export function pressureFacts(ranked: RankedNode): Unwritten<PressureFacts> {
  const worst = worstSignal(ranked).signal;
  const signal = isPressureSignal(worst) ? worst : nearestSignal(ranked, PRESSURE_SIGNALS);
  const pods = withMargins(ranked, signal)?.map(pressurePodOf);
  return { pressureOrder: pods && { signal, pods }, diskUse: diskUseOf(ranked) };
}

function pressurePodOf(place: DistantPlace): Unwritten<PressurePod> {
  const { pod, now, usage, request } = place;
  const { namespace, name, priority } = pod;
  return {
    rank: now.rank,
    namespace,
    pod: name,
    group: now.group,
    tied: now.tied,
    priority,
    usage,
    request,
    distance: distanceOf(place),
  };
}

/** A pod in a table of several nodes. */
export interface PressureRow extends PressurePod {
  readonly cluster?: string;
  readonly node: string;
  readonly signal: PressureSignal;
}

/**
 * The pods of a node that can be evicted for a signal, in order.
 * @param extra if given, only those that can be evicted once this much more is used.
 */
export function evictableRows(ranked: RankedNode, signal: PressureSignal, extra?: number): PressureRow[] {
  const { cluster, name: node } = ranked.node;
  return (withMargins(ranked, signal) ?? [])
    .filter(({ now }) => now.rank !== undefined)
    .filter(({ margin }) => extra === undefined || (margin !== undefined && margin < extra))
    .map((place) =>
      written<PressureRow>({ ...clusterField(cluster), node, signal, ...pressurePodOf(place) }),
    );
}
