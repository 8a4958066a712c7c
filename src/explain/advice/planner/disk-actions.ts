/**
 * What to do about a disk that fills up.
 *
 * Deleting the pod that fills a disk is advised only if that ends the pressure. Its suggested limit is the most that it can
 * store without making the node tight.
 */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { hasInputDoubt } from '../../../rank/cluster/problems/order-doubts.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { SignalRow } from '../../../rank/ranking/signal-row.ts';
import { tightAmount } from '../../../rank/ranking/signal-state.ts';
import { isDanger } from '../../../rank/ranking/worst-signal.ts';
import type { Target } from '../../commands/spelling.ts';
import { diskCulpritOf } from '../causes/disk-culprit.ts';
import { diskUseOf } from '../causes/disk-use.ts';
import type { Action } from '../remedies/commands.ts';
import { askKubelet, limitStorage, runAsRoot } from '../remedies/disk-commands.ts';
import { amountText } from '../words/signal-wording.ts';
import { planCulpritRemoval, storageLimitFor } from './culprit-removal.ts';
import { planRemoval, type Removal } from './removal.ts';
import { removalActions } from './removal-action.ts';

/**
 * Returns the command that asks the kubelet directly. It is offered if the source doesn't show which pod fills the disk, or shows
 * no shortage although the node reports one.
 */
export function kubeletCheck({ node }: RankedNode, row: SignalRow, target: Target): readonly Action[] {
  const isOfKubelet = node.diskAndPids !== undefined && !node.diskAndPids.hasOnlyPodTotals;
  const isExplained = row.order !== undefined && (isDanger(row.state) || row.thresholdSource !== 'default');
  if (isOfKubelet || isExplained) return [];
  const effect =
    'reads the threshold and the usage of each pod from the kubelet, and names the pod to delete';
  return askKubelet(node, effect, target);
}

/** Returns the steps for a disk on which most of the usage is outside pods. These steps end no pod. */
export function outsidePodsActions(ranked: RankedNode, row: SignalRow, target: Target): readonly Action[] {
  const { signal, order, capacity, available } = row;
  if (order === undefined || capacity === undefined || available === undefined) return [];
  const { node } = ranked;
  const ofPods = order.reduce((sum, { usage = 0 }) => sum + usage, 0);
  const rest = capacity - available - ofPods;
  const isUnknown = order.some(({ now }) => now.group === undefined);
  if (isUnknown || rest <= ofPods || diskCulpritOf(ranked, row)?.hourlyBytes !== undefined) return [];
  const isAboutInodes = SIGNALS[signal].resource === 'inodes';
  const imagesBytes = diskUseOf(ranked)?.imagesBytes;
  // Under disk pressure, the kubelet has already removed the unused images.
  const mayHaveImages =
    row.state !== 'evicting' &&
    !node.conditions?.includes('DiskPressure') &&
    (imagesBytes === undefined || isAboutInodes || imagesBytes >= tightAmount(capacity));
  const most = imagesBytes === undefined || isAboutInodes ? '' : `, at most ${readableBytes(imagesBytes)}`;
  return [
    ...runAsRoot(
      node,
      `du -xh ${isAboutInodes ? '--inodes ' : ''}--max-depth=2 /var`,
      `shows what else fills the disk: pods use only ${amountText(ofPods, signal)} of ${amountText(ofPods + rest, signal)}`,
      target,
    ),
    ...(mayHaveImages
      ? runAsRoot(
          node,
          'crictl rmi --prune',
          `removes the images that no container uses${most}; they are pulled again if needed`,
          target,
        )
      : []),
  ];
}

/**
 * Deletes the pod that fills the disk and limits its successors, or else deletes a less important pod.
 * @param affected if given, actions are returned only if they save this pod, or if it is the pod that fills the disk.
 */
export function diskPodActions(
  ranked: RankedNode,
  row: SignalRow,
  target: Target,
  affected?: Pod,
): readonly Action[] {
  if (hasInputDoubt(ranked.node)) return [];
  const culprit = diskCulpritOf(ranked, row);
  const ofCulprit = culprit && planCulpritRemoval(row, culprit);
  const removal = ofCulprit ?? planRemoval(row);
  if (removal === undefined) return [];
  if (affected !== undefined && affected !== ofCulprit?.place.pod && !removal.saved.includes(affected))
    return [];
  return [
    ...removalActions(removal, row.signal, target),
    ...(ofCulprit === undefined ? [] : limitActions(row, ofCulprit, target)),
  ];
}

/** Inodes can't be limited, and the kubelet doesn't enforce the limits of critical pods. */
function limitActions(row: SignalRow, removal: Removal, target: Target): readonly Action[] {
  const { pod, request = 0, usage = 0 } = removal.place;
  const bytes = SIGNALS[row.signal].resource === 'inodes' ? undefined : storageLimitFor(row, removal);
  const mebibytes = Math.floor((bytes ?? 0) / mebibyte);
  const limitBytes = mebibytes * mebibyte;
  const { limits = [], largestStore } = pod.diskAndPids ?? {};
  const isLimited = limits.some(
    ({ kind, name, limitBytes: existingBytes }) =>
      (kind === 'pod' || name === largestStore?.name) && existingBytes <= limitBytes,
  );
  if (limitBytes <= request || isLimited || isCriticalPod(pod)) return [];
  const storedNow = usage > limitBytes ? ` (this one stores ${readableBytes(usage)})` : '';
  const effect = `keeps it from filling a disk again: a pod that stores more than ${readableBytes(limitBytes)}${storedNow} is evicted alone; restarts its pods`;
  return limitStorage(pod, `${mebibytes}Mi`, effect, target);
}
