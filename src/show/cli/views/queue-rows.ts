/** Shortens the order of a node's pods for its screen, whether the kubelet or the kernel ends them. */

import { count, sentences } from '../../../base/foundation/words.ts';
import type { HitPod } from '../../../explain/dangers/danger.ts';
import { workloadName } from '../../../explain/dangers/wording.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { foldedLines } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

interface Queued {
  readonly pod: Pod;
}

const maxRows = 6;

/** Replicas share the row of the first one. The pod that causes the danger keeps its row, however late it is in the order. */
export function queueRows<Place extends Queued>(
  order: readonly Place[],
  cause: HitPod | undefined,
): readonly (readonly Place[])[] {
  const rows = [...Map.groupBy(order, ({ pod }) => workloadName(pod)).values()];
  return rows.filter((same, i) => i < maxRows || same.some(({ pod }) => pod === cause));
}

export function replicasName([first, ...others]: readonly Queued[]): string {
  return `${first && workloadName(first.pod)}${others.length > 0 ? ` ×${others.length + 1}` : ''}`;
}

/** How many pods have no row. */
interface Rest {
  readonly hidden: number;
  readonly unranked: number;
}

export function restLines({ hidden, unranked }: Rest, layout: Layout): string[] {
  const rest = sentences(
    hidden > 0 && `and ${count(hidden, 'more pod')}`,
    unranked > 0 && `${count(unranked, 'pod')} of unknown rank`,
  );
  return rest.length === 0 ? [] : foldedLines(rest.join('; '), layout);
}
