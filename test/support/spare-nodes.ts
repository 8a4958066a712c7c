import { finishAtOnce } from '../../src/base/foundation/steps.ts';
import { capacityInSteps } from '../../src/plan/placement/capacity.ts';
import type { RankedNode } from '../../src/rank/ranking/ranked-node.ts';

export function countSpareNodes(nodes: readonly RankedNode[]): number | undefined {
  return finishAtOnce(capacityInSteps({ nodes }))[0]?.spareNodes;
}
