import { type NodePool, nodePools } from '../../../plan/placement/node-pools.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { extraProblems } from '../../../rank/cluster/problems/extra-problems.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { poolNames } from '../../../sources/extras/pool-facts.ts';
import { applyExtrasOnce } from '../../../sources/extras/snapshot-extra.ts';
import type { Source, SourceWithoutHistory } from '../../../sources/source.ts';
import type { PoolNames } from '../../answers/pools/pool-rows.ts';
import type { CommandContext } from '../options/command-context.ts';
import { withBackend } from './prometheus-source.ts';

interface PoolSource {
  readonly snapshot: Snapshot;
  readonly source: Exclude<Source, SourceWithoutHistory>;
  readonly context: CommandContext;
}

/** Returns the node pools, or none if they are unknown. A snapshot file has no node labels, and therefore no pools. */
export async function loadPools({ snapshot, source, context }: PoolSource): Promise<readonly NodePool[]> {
  if (source.kind === 'snapshot') return [];
  const { runner } = await withBackend(source, context, (backend) =>
    applyExtrasOnce([poolNames], backend, { snapshot }),
  );
  const read = runner.resultOf(poolNames);
  for (const { message } of extraProblems(runner.states())) context.note(message);
  return read ? nodePools(snapshot.nodes, read.traits) : [];
}

export async function loadPoolNames(source: PoolSource): Promise<PoolNames> {
  return new Map(
    (await loadPools(source)).flatMap(({ name, nodes }) =>
      nodes.map(({ node }) => [joinKey(node.cluster, node.name), name] as const),
    ),
  );
}
