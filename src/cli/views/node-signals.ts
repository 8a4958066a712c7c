/** A node with the order for each resource that matters now. */

import { nearLimits } from '../../advice/own-limits.ts';
import { describePastConditions } from '../../advice/past-state.ts';
import { describeConditions } from '../../advice/signal-sentences.ts';
import type { SignalOrder } from '../../answers/signal-order.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import type { Basis, RankedNode } from '../../ranking/snapshot.ts';
import { verdictOf } from '../../ranking/worst-signal.ts';
import { foldedLines, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { rankTable } from './node.ts';
import { nearLimitLines } from './signal-cells.ts';

/** The line that replaces the order for memory while only other signals are in danger; empty if that order is shown. */
export function foldedMemoryLines(
  ranked: RankedNode,
  others: readonly SignalOrder[],
  layout: Layout,
): string[] {
  const { headroom } = ranked.signals['memory.available'];
  const isFine = verdictOf(ranked, 'memory.available').state === 'fine';
  if (!layout.isFolded || others.length === 0 || !isFine || headroom === undefined) return [];
  return foldedLines(
    `Memory is fine, with ${readableBytes(headroom)} of headroom. To see its order, add --signal memory.`,
    layout,
  );
}

export function nodeText(
  ranked: RankedNode,
  orders: readonly SignalOrder[],
  layout: Layout,
  { basis, isPast }: { readonly basis: Basis; readonly isPast: boolean | undefined },
): string {
  const conditions = isPast ? describePastConditions(ranked) : describeConditions(ranked);
  const tables = orders.map((order) => {
    // Next to another resource, the title of memory must say what it is about.
    const titled = orders.length > 1 ? { signal: 'memory.available' as const, ...order } : order;
    return rankTable(titled, layout, basis);
  });
  return [
    ...(conditions === undefined ? [] : wrap(conditions, layout).map(layout.colors.yellow)),
    tables.join('\n').trimEnd(),
    ...nearLimitLines(nearLimits([ranked]), layout),
    '',
  ].join('\n');
}
