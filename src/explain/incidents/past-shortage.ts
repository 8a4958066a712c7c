/** Explains a past eviction for disk space, inodes or process IDs by the data of its own signal. */

import { requestText, sentences } from '../../base/foundation/words.ts';
import { isOwnLimitSignal } from '../../base/kubelet/eviction-evidence.ts';
import { isRankOpen, rankInWords } from '../../base/kubelet/place.ts';
import { type DiskOrPidSignal, isDiskOrPidSignal } from '../../base/kubelet/threshold.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { mountOf } from '../../rank/cluster/pods/disk-and-pids.ts';
import { availableField } from '../../rank/inputs/catalogue/disk-inputs.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { settingOf } from '../../rank/ranking/signal-readings.ts';
import { largestUser, type PodInOrder, rowOf } from '../../rank/ranking/signal-row.ts';
import { tightAmount } from '../../rank/ranking/signal-state.ts';
import { nameOf } from '../advice/nodes/node-order.ts';
import { mountText } from '../advice/nodes/signal-sentences.ts';
import { amountText, unitOf } from '../advice/words/signal-wording.ts';
import { priorityStep, priorityText, whyRankIsOpen } from '../advice/words/uncertain-rank.ts';
import type { ScrapedEviction } from './pod-end.ts';

interface Point {
  readonly at: string;
  readonly available: number;
}

export interface PastShortage {
  readonly signal: DiskOrPidSignal;
  readonly cause: string;
  readonly why: string;
  readonly points: readonly Point[];
  readonly order: readonly PodInOrder[];
}

/** The signal whose data explains the eviction; undefined for memory, a pod's own limit, or an unknown signal. */
export function diskOrPidSignalOf(
  { signal }: ScrapedEviction,
  { node }: RankedNode,
): DiskOrPidSignal | undefined {
  return signal !== undefined && isDiskOrPidSignal(signal)
    ? settingOf(signal, node.diskAndPids?.layout)
    : undefined;
}

/**
 * Returns how much of the signal was available over time.
 * @param hour the series of the node's mounts, among which is the signal's filesystem.
 */
export function availablePoints(
  { node }: RankedNode,
  signal: DiskOrPidSignal,
  hour: readonly Series[],
): readonly Point[] {
  const field = availableField(signal);
  const mountPoint = mountOf(node.diskAndPids, signal)?.mountPoint;
  const found = hour.find(({ labels }) => labels.field === field && labels.mountpoint === mountPoint);
  return (
    (found?.values ?? [])
      .map((available, i) => ({ at: new Date(found?.timesMs[i] ?? 0).toISOString(), available }))
      // Times are shown in minutes, and the last scrape may be in the minute of the last step.
      .filter(({ at }, i, all) => at.slice(0, 16) !== all[i + 1]?.at.slice(0, 16))
  );
}

/** @param hour the mounts of the signal's filesystem before the eviction. */
export function explainPastShortage(
  eviction: ScrapedEviction,
  signal: DiskOrPidSignal,
  ranked: RankedNode,
  hour: readonly Series[],
): PastShortage {
  const points = availablePoints(ranked, signal, hour);
  const order = rowOf(ranked, signal).order ?? [];
  const largest = largestUser(order, signal);
  return {
    signal,
    cause: sentences(
      describeShortage(ranked, signal, points[0]),
      largest?.usage !== undefined &&
        `The largest pod was ${nameOf(largest.pod)} with ${amountText(largest.usage, signal)}.`,
    ).join(' '),
    why: describePlace(
      order.find(({ pod }) => pod.namespace === eviction.namespace && pod.name === eviction.name),
      signal,
    ),
    points,
    order,
  };
}

/**
 * Returns the remedies for an eviction that was not for memory, the one against the cause first. They are not simulated, because
 * usage by pod is rarely stored.
 */
export function otherRemedies(
  eviction: ScrapedEviction,
  shortage: PastShortage | undefined,
): readonly string[] {
  if (eviction.signal !== undefined && isOwnLimitSignal(eviction.signal))
    return [
      'Fewer files written by the pod, or a higher ephemeral-storage limit or sizeLimit of its emptyDir.',
    ];
  if (shortage === undefined) return [];
  const { signal, order } = shortage;
  if (signal === 'pid.available')
    return [
      'Fewer processes and threads on the node. The kubelet setting podPidsLimit limits those of each pod.',
    ];
  if (unitOf(signal) === 'inodes')
    return ['Fewer files on the node, or a filesystem with more inodes. No request or limit covers inodes.'];
  const largest = largestUser(order, signal);
  const available = shortage.points.map((point) => point.available);
  const fallenBytes = Math.max(...available) - (available.at(-1) ?? 0);
  // A pod that holds little of what was lost is not the cause.
  const filler = fallenBytes > 0 && (largest?.usage ?? 0) > fallenBytes / 2 ? largest : undefined;
  return [
    filler?.usage === undefined
      ? 'Less written to the disk. An ephemeral-storage limit stops a pod before it fills the disk for others.'
      : `Less disk use by ${nameOf(filler.pod)}, which held ${amountText(filler.usage, signal)}. An ephemeral-storage limit stops it before it fills the disk for others.`,
    'A larger disk, or fewer images and logs on it.',
  ];
}

function describeShortage(ranked: RankedNode, signal: DiskOrPidSignal, first: Point | undefined): string {
  const { available, threshold, thresholdSource, softHeadroom, size = 0 } = rowOf(ranked, signal);
  if (available === undefined) return 'How much was available is unknown.';
  const fall =
    first !== undefined && first.available > available
      ? `, down from ${amountText(first.available, signal)} at ${first.at.slice(11, 16)} UTC`
      : '';
  const isAssumed = thresholdSource === 'default';
  return sentences(
    `The last scrape showed ${amountText(available, signal)} available${mountText(ranked, signal)}${fall}.`,
    softHeadroom !== undefined && `The soft threshold is ${amountText(available - softHeadroom, signal)}.`,
    threshold !== undefined &&
      threshold > 0 &&
      `The ${isAssumed ? 'assumed ' : ''}hard threshold is ${amountText(threshold, signal)}.`,
    (softHeadroom ?? available - (threshold ?? 0)) > tightAmount(size) &&
      'So usage rose after that scrape, or the kubelet has a higher threshold, such as a soft one.',
  ).join(' ');
}

function describePlace(place: PodInOrder | undefined, signal: DiskOrPidSignal): string {
  if (place && isRankOpen(place.now)) return `Unknown: ${whyRankIsOpen(place.pod)}. ${priorityStep}`;
  if (place?.now.rank === undefined) {
    return 'Unknown: Prometheus does not have the usage or request of this pod for this signal. If the pod is still listed, kubectl evictrank pod explains its eviction message.';
  }
  const { pod, usage, request = 0 } = place;
  if (usage === undefined) return 'It had no disk stats, and such pods are evicted first.';
  const requested =
    request === 0
      ? 'no ephemeral-storage request'
      : `an ephemeral-storage request of ${requestText(request)}`;
  return `It had ${rankInWords(place.now.rank, (position) => `rank ${position} for disk`)}: it used ${amountText(usage, signal)}, with ${requested} and ${priorityText(pod)}. Pods over their request are evicted first, starting with the lowest priority.`;
}
