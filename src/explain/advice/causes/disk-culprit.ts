/** The pod that fills a disk. The kubelet often evicts others first. */
import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { largestUser, type PodInOrder, type SignalRow } from '../../../rank/ranking/signal-row.ts';

export interface DiskCulprit {
  readonly place: PodInOrder;
  /** Undefined if the pod is not known to grow. */
  readonly hourlyBytes: number | undefined;
}

/** The pod that grows fastest, or else the largest. Undefined if the usage of pods is unknown. */
export function diskCulpritOf(
  { node }: RankedNode,
  { signal, order = [] }: Pick<SignalRow, 'signal' | 'order'>,
): DiskCulprit | undefined {
  const fastest = SIGNALS[signal].resource === 'ephemeral-storage' ? node.diskAndPids?.fastestPod : undefined;
  const growing = order.find(({ pod }) => pod.namespace === fastest?.namespace && pod.name === fastest.name);
  const place = growing ?? largestUser(order, signal);
  return place && { place, hourlyBytes: growing && fastest?.hourlyBytes };
}
