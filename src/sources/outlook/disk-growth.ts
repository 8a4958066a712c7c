/** Reads how fast the disks of nodes fill up. */

import { configurableDiskSignals } from '../../base/config/disk-settings.ts';
import { subtract } from '../../base/kubelet/headroom.ts';
import type { DiskOrPidSignal } from '../../base/kubelet/threshold.ts';
import { isCanceled, PrometheusError } from '../../base/prometheus/failures.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { mountOf } from '../../rank/cluster/pods/disk-and-pids.ts';
import { availableField, availableOnMountsQuery } from '../../rank/inputs/catalogue/disk-inputs.ts';
import { askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { turningPoints, withPrecedents } from '../../rank/ranking/disk-cycles.ts';
import {
  isNearEviction,
  isPastStep,
  isWithinReach,
  lastMinutes,
  projectGrowth,
  trendOf,
  withRecentRate,
} from '../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { type ByDiskOrPidSignal, type HourlyGrowth, rowOf } from '../../rank/ranking/signal-row.ts';
import type { DiskHoursReader } from './disk-cycles.ts';
import { atSpanStarts, minutesAgo } from './node-growth.ts';
import { keyOfNode, type NodesQuestion } from './node-usage.ts';

interface NodeDisk {
  readonly ranked: RankedNode;
  readonly signal: DiskOrPidSignal;
  readonly mountPoint: string;
}

/** Omits signals with too much headroom for growth to matter. @throws PrometheusError */
export async function readDiskGrowth(
  question: NodesQuestion,
  readHours: DiskHoursReader,
): Promise<ReadonlyMap<RankedNode, ByDiskOrPidSignal<HourlyGrowth>>> {
  const disks = question.nodes.flatMap(disksWithinReach);
  const growths = new Map<RankedNode, ByDiskOrPidSignal<HourlyGrowth>>();
  if (disks.length === 0) return growths;
  const mountPoints = [...new Set(disks.map(({ mountPoint }) => mountPoint))];
  const earlier = await atSpanStarts(question, (then) => readAvailable(mountPoints, then));
  const growing = disks.flatMap((disk) => {
    const key = joinKey(keyOfNode(disk.ranked), disk.mountPoint, availableField(disk.signal));
    const row = rowOf(disk.ranked, disk.signal);
    const fallen = earlier.map((then) => subtract(then.get(key), row.available));
    const trend = trendOf({ ...row, growth: projectGrowth(fallen) });
    return trend?.growth
      ? [{ ...disk, key, growth: trend.growth, fallen, trend, available: row.available ?? 0 }]
      : [];
  });
  // Read the past week only for disks that would raise a warning. If that query fails, the warning is raised.
  const near = growing.filter(({ trend }) => isNearEviction(trend));
  const [hours, last] = await Promise.all([
    readHours(near, question).catch((error: unknown) => {
      if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
      return undefined;
    }),
    near.length === 0 ? undefined : readAvailable(mountPoints, minutesAgo(question, lastMinutes)),
  ]);
  for (const { ranked, signal, key, growth: slower, fallen, trend, available } of growing) {
    const lastBytes = subtract(last?.get(key), available);
    if (isPastStep(fallen, lastBytes)) continue;
    const growth = withRecentRate(slower, trend, fallen, lastBytes);
    const points = turningPoints(hours?.get(key) ?? [], trend.capacity);
    growths.set(ranked, {
      ...growths.get(ranked),
      [signal]: withPrecedents(growth, { ...trend, available }, points),
    });
  }
  return growths;
}

function disksWithinReach(ranked: RankedNode): NodeDisk[] {
  return configurableDiskSignals.flatMap((signal) => {
    const mountPoint = mountOf(ranked.node.diskAndPids, signal)?.mountPoint;
    const trend = mountPoint && trendOf(rowOf(ranked, signal));
    return trend && isWithinReach(trend) ? [{ ranked, signal, mountPoint }] : [];
  });
}

/**
 * The available bytes and inodes, by the joined key of node, mount point and field.
 * @throws PrometheusError
 */
export async function readAvailable(
  mountPoints: readonly string[],
  question: NodesQuestion,
): Promise<ReadonlyMap<string, number>> {
  const { scope, findNode } = question;
  const samples = await askSamples('node_growth', availableOnMountsQuery(scope, mountPoints), question);
  return new Map(
    samples.map((sample) => [
      joinKey(findNode(sample, scope.labels.cadvisor), sample.labels.mountpoint, sample.labels.field),
      sample.value,
    ]),
  );
}
