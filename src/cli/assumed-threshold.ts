import { enumerate, size } from '../advice/wording.ts';
import { fullName } from '../cluster/names.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import type { CommandContext } from './command-context.ts';

/** Names the nodes whose predicted evictions depend on the default memory threshold. */
export function noteAssumedThreshold(nodes: readonly RankedNode[], context: CommandContext): void {
  const assumed = nodes.filter(
    ({ thresholdSource, node }) => thresholdSource === 'default' && node.platform === undefined,
  );
  const bytes = assumed[0]?.thresholdBytes;
  if (bytes === undefined) return;
  const names = enumerate(assumed.map(({ node }) => fullName(node)));
  context.note(
    `the memory threshold is assumed to be the default, ${size(bytes)}, on ${names} (set it with --kubelet.memory-threshold)`,
  );
}
