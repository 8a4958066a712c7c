/** The command for a planned deletion, with what it achieves and costs. */

import { count, enumerate } from '../../../base/foundation/words.ts';
import { conditionOf } from '../../../base/kubelet/conditions.ts';
import type { RowSignal } from '../../../rank/ranking/signal-row.ts';
import type { Target } from '../../commands/spelling.ts';
import { nameOf } from '../nodes/node-order.ts';
import { type Action, deletePod, interruption } from '../remedies/commands.ts';
import { openShell } from '../remedies/disk-commands.ts';
import { amountText } from '../words/signal-wording.ts';
import type { Removal } from './removal.ts';

export function removalActions(removal: Removal, signal: RowSignal, target: Target): readonly Action[] {
  const { place, saved, headroom, stillEvicted } = removal;
  const outcome =
    stillEvicted === 0
      ? `then ${amountText(headroom, signal)} of headroom`
      : `${count(stillEvicted, 'pod')} still to be evicted`;
  // The pod may free less than it uses, because its page cache may stay on the node.
  const bound = place.freed < (place.usage ?? 0) ? 'at least ' : '';
  const isDisk = conditionOf(signal) === 'DiskPressure';
  const loss = isDisk ? ' by deleting its local files' : `, ${interruption}`;
  const { priority: own = Number.NEGATIVE_INFINITY } = place.pod;
  const lower = saved.filter(({ priority }) => priority !== undefined && priority < own);
  const importance =
    lower.length === 0
      ? ''
      : `. It is more important (priority ${place.pod.priority}) than ${enumerate(lower.map(nameOf), lower.length > 2 ? 1 : 2)}, which the kubelet evicts otherwise`;
  const effect = `frees ${bound}${amountText(place.freed, signal)}${loss}; ${outcome}${importance}`;
  const [instead] = isDisk ? openShell(place.pod, target) : [];
  return deletePod(place.pod, effect, target).map((one) =>
    one.isFinal && instead ? { ...one, instead } : one,
  );
}
