import { enumerate, size } from '../../../base/foundation/words.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { CommandContext } from '../options/command-context.ts';

/** Names the nodes whose predicted evictions depend on the default memory threshold. */
export function assumedThresholdText(nodes: readonly RankedNode[]): string | undefined {
  const assumed = nodes.filter(
    ({ thresholdSource, node }) => thresholdSource === 'default' && node.platform === undefined,
  );
  const bytes = assumed[0]?.thresholdBytes;
  if (bytes === undefined) return undefined;
  const names = enumerate(assumed.map(({ node }) => fullName(node)));
  return `the memory threshold is assumed to be the default, ${size(bytes)}, on ${names} (set it with --kubelet.memory-threshold)`;
}

export function noteAssumedThreshold(nodes: readonly RankedNode[], context: CommandContext): void {
  const text = assumedThresholdText(nodes);
  if (text !== undefined) context.note(text);
}
