/** Cells and lines about disk and process IDs that several commands share. */

import { count } from '../../../base/foundation/words.ts';
import { type DistanceField, distanceText, signalDistance } from '../../../base/kubelet/distance.ts';
import type { Signal } from '../../../base/kubelet/threshold.ts';
import type { LimitUse } from '../../../explain/advice/threats/own-limits.ts';
import { unitOf } from '../../../explain/advice/words/signal-wording.ts';
import { titled } from '../terminal/screen.ts';
import { bullets, sizeCell } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

export function amountCell(amount: number | null, signal: Signal): string {
  return unitOf(signal) === 'bytes' ? sizeCell(amount) : String(amount ?? '?');
}

export function distanceCell(row: DistanceField, signal: Signal): string {
  return distanceText(signalDistance(row), (amount) => amountCell(amount, signal));
}

/** The pods that are close to a limit of their own, to print below a table. */
export function nearLimitLines(
  kind: 'memory' | 'storage',
  limits: readonly Pick<LimitUse, 'namespace' | 'pod' | 'sentence'>[],
  layout: Layout,
): string[] {
  if (limits.length === 0 || layout.isBare) return [];
  const shown = limits.map(({ namespace, pod, sentence }) => `${namespace}/${pod}: ${sentence}`);
  return [
    '',
    ...titled(`${count(limits.length, 'pod')} close to a ${kind} limit:`, bullets(shown, layout), layout),
  ];
}
