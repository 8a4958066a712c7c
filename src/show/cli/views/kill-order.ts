/** The kernel's order on the screen of a node that has no eviction threshold for memory. */

import { verbsFor } from '../../../explain/advice/words/tense.ts';
import type { HitPod } from '../../../explain/dangers/danger.ts';
import { workloadName } from '../../../explain/dangers/wording.ts';
import { firstKilled, type KernelPlace, kernelOrder } from '../../../rank/ranking/kernel-order.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { totalText } from '../../report/text.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { queueRows, replicasName, restLines } from './queue-rows.ts';

const columns: readonly Column<readonly KernelPlace[]>[] = [
  { title: '#', align: 'right', text: ([first]) => String(first?.rank) },
  { title: 'KILL ORDER', isName: true, text: replicasName },
  { title: 'USES', align: 'right', text: ([first]) => totalText(first?.pod.usageBytes) },
  {
    title: 'REQUESTS',
    align: 'right',
    text: ([first]) => (first?.pod.requestBytes === 0 ? 'nothing' : totalText(first?.pod.requestBytes)),
  },
];

/** @param cause the pod that causes the danger. It gets a row even if it is late in the order. */
export function killOrderLines(
  ranked: RankedNode,
  cause: HitPod | undefined,
  { isPast }: Snapshot,
  layout: Layout,
): string[] {
  const order = kernelOrder(ranked);
  const kills = isPast ? 'would have killed' : 'kills';
  const lead = `The node ${verbsFor(isPast).has} no eviction threshold, so the kernel ${kills} instead`;
  if (order.length === 0)
    return wrap(`${lead}.${ranked.pods.length > 0 ? ' Its order is unknown.' : ''}`, layout);
  const shown = queueRows(order, cause);
  const running = ranked.pods.filter(({ pod }) => pod.usageBytes !== undefined);
  const rest = { hidden: order.length - shown.flat().length, unranked: running.length - order.length };
  const { pod, other } = firstKilled(ranked) ?? {};
  const names = pod && other && [...new Set([pod, other].map(workloadName))];
  const doubt = names?.length === 2 && `Shared memory decides whether ${names.join(' or ')} is first.`;
  return [
    ...wrap(`${lead}, likely in this order:`, layout),
    ...table(columns, shown, layout),
    ...restLines(rest, layout),
    ...(doubt ? wrap(doubt, layout) : []),
  ];
}
