import type { Command } from 'commander';
import { asUsage, priorityOf } from '../../../explain/advice/simulation/scenario.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { CommandContext } from '../options/command-context.ts';
import type { Selection } from '../views/selection.ts';

export function addSelection(command: Command, pods: string): Command {
  return command
    .option('-n, --namespace <NAME>', `only ${pods} in this namespace`)
    .option('--min-priority <N>', `only ${pods} with this priority or higher`, (text) =>
      asUsage('--min-priority', () => priorityOf(text)),
    );
}

/** As in kubectl, a namespace without pods is no error, but it may be mistyped. */
export function noteNamespace({ nodes }: Snapshot, { namespace }: Selection, { note }: CommandContext): void {
  const isEmpty = nodes.every(({ pods }) => pods.every(({ pod }) => pod.namespace !== namespace));
  if (namespace !== undefined && isEmpty) note(`no pods found in namespace ${namespace}`);
}
