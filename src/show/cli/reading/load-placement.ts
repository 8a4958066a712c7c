import { canHost } from '../../../plan/placement/place-pods.ts';
import type { SchedulingFacts } from '../../../rank/cluster/nodes/scheduling.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { readScheduling } from '../../../sources/review/scheduling.ts';
import type { Loaded, Needs, Source } from '../../../sources/source.ts';
import { type CommandContext, CommandError, requireOneCluster } from '../options/command-context.ts';
import { load, sourceContext } from './load-source.ts';

interface LoadedForPlacement extends Loaded {
  readonly scheduling: SchedulingFacts;
}

/** One cluster, and what its source knows about where pods may start. @throws UsageError, and the errors of `load` */
export async function loadForPlacement(
  source: Source,
  context: CommandContext,
  needs: Needs = {},
): Promise<LoadedForPlacement> {
  const loaded = await load(source, context, needs);
  requireOneCluster(loaded.snapshot);
  return {
    ...loaded,
    scheduling: await readScheduling(loaded.fallback ?? source, loaded, sourceContext(context)),
  };
}

/** @throws CommandError if no pod can be placed because data is missing, rather than room. */
export function requireHosts({ nodes }: Snapshot, { kind }: Source): void {
  if (nodes.some(canHost)) return;
  throw new CommandError(
    'pods cannot be placed: there is no node whose allocatable memory and headroom are known',
    {
      remedy:
        kind === 'files'
          ? 'pass --nodes with the output of kubectl get nodes -o json, and --summary for each node'
          : 'run evictrank check to see what is missing',
    },
  );
}
