import { enumerate } from '../../../base/foundation/words.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { unknownClassesOn } from '../../../rank/ranking/uncertain-order.ts';

/** Returns the sentence that must follow a rank on these nodes, if any. */
export function uncertainRankText(nodes: readonly RankedNode[], snapshot: Snapshot): string | undefined {
  const classes = [...new Set(nodes.flatMap((node) => unknownClassesOn(node, snapshot)))];
  if (classes.length === 0) return undefined;
  return `This order is uncertain, because the priority of ${enumerate(classes, 3)} is unknown: set --priority-classes.`;
}
