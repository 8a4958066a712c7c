/** A pod's request is the sum over its containers, but a manifest has the amount of each. These texts name both. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import type { ContainerRequest } from '../../rank/cluster/workloads/workload-figures.ts';

const isChanged = ({ fromBytes, toBytes }: ContainerRequest): boolean => fromBytes !== toBytes;

/** Returns what follows the word "set": "gateway from 256Mi to 707Mi". */
export function containerChangesText(containers: readonly ContainerRequest[]): string {
  return new Intl.ListFormat('en').format(
    containers.filter(isChanged).map(({ name, fromBytes, toBytes }) => {
      const from = fromBytes > 0 ? ` from ${formatMebibytes(fromBytes)}` : '';
      return `${name}${from} to ${formatMebibytes(toBytes)}`;
    }),
  );
}

/** Returns the note for a row of a table that shows the pod's new request, or false if the pod has only one container. */
export function containerShareNote(parts: readonly ContainerRequest[]): string | false {
  const containers = parts.filter(({ isOverhead }) => !isOverhead);
  if (containers.length < 2) return false;
  const [only, ...others] = containers.filter(isChanged);
  return only && others.length === 0
    ? `${only.name} gets ${formatMebibytes(only.toBytes)} of the pod's total`
    : `the amount is the total of ${containers.length} containers`;
}

/** Returns a sentence on the pod's total request, without its period. */
export function podTotalText(containers: readonly ContainerRequest[], totalBytes: number): string {
  const kept = containers.filter((container) => !isChanged(container) && container.toBytes > 0);
  const total = `pod then requests ${formatMebibytes(totalBytes)}`;
  if (kept.length === 0) return `The ${total}`;
  const keptBytes = kept.reduce((sum, { toBytes }) => sum + toBytes, 0);
  const overhead = kept.some(({ isOverhead }) => isOverhead) ? ' and its overhead' : '';
  const names = kept.length === 1 ? kept[0]?.name : `its other containers${overhead}`;
  return `With the ${formatMebibytes(keptBytes)} of ${names}, the ${total}`;
}

/** Returns the note that follows the pod's new request, or undefined for a pod with one container. */
export function podTotalNote(containers: readonly ContainerRequest[] | undefined): string | undefined {
  return containers && `that is the pod's total: set ${containerChangesText(containers)}`;
}
