/** The steps to remove spare nodes: get their names, drain them, wait a week, review again, and delete them. */

import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { kubectl } from '../../../explain/commands/spelling.ts';
import type { ClusterCapacity, PoolCapacity, Removal } from '../../../rank/cluster/pools/pool-figures.ts';

/** More names would fill the screen. */
export const maxNamedNodes = 20;

/** With this flag, a review reads the cluster's objects even if it was given the URL of a Prometheus. */
export const apiFlag = '--kubernetes.pod-specs';

/**
 * The series in Prometheus show no emptyDir, hostPath or selector, so the advice names nodes to drain only if the Kubernetes API
 * listed all objects.
 */
export const hasReadApi = ({ unlisted }: Removal): boolean => unlisted?.length === 0;

interface RemovalSteps {
  readonly namingCommand: string | undefined;
  readonly removalNote: string | undefined;
  readonly drainCommands: readonly string[];
}

const noSteps: RemovalSteps = { namingCommand: undefined, removalNote: undefined, drainCommands: [] };

/** @param isOneOfMany true if the review has other clusters too, which keeps it from reading the Kubernetes API. */
export function removalSteps({ pools }: ClusterCapacity, isOneOfMany: boolean): RemovalSteps {
  const [first, ...others] = pools.filter(({ removal }) => removal?.nodes.length);
  if (first?.removal === undefined) return noSteps;
  const { pool, removal } = first;
  if (isOneOfMany)
    return {
      ...noSteps,
      removalNote: `To see which nodes can go, review one cluster with ${apiFlag}, its --context, and its name in --cluster.`,
    };
  if (removal.unlisted === undefined)
    return { ...noSteps, namingCommand: kubectl(['evictrank', 'review', apiFlag], removal) };
  if (!hasReadApi(removal))
    return {
      ...noSteps,
      removalNote: `To name the nodes, the review needs permission to list ${enumerate(removal.unlisted)}.`,
    };
  const nodes = removal.nodes.slice(0, maxNamedNodes);
  const note = sentences(
    others.length > 0 && `Start with ${pool}, and review again before the next pool.`,
    nodes.length > 1 ? 'Cordon the nodes, and drain them one by one.' : 'Cordon and drain the node.',
    'A drain deletes what pods keep in emptyDir volumes.',
    'Keep each machine for a week, and uncordon it if a pod waits. Then review again, and delete only the nodes that are still listed as drained.',
    'The week is a test, because a review knows only the rules of pods that run now, and no topology spread, pod affinity or limit on attached disks.',
  );
  return {
    ...noSteps,
    removalNote: note.join(' '),
    drainCommands: [
      kubectl(['cordon', ...nodes], removal),
      kubectl(['drain', ...nodes.slice(0, 1), '--ignore-daemonsets', '--delete-emptydir-data'], removal),
    ],
  };
}

/** Only the JSON has this command, because it checks the drain alone, and not a node failure after the drain. */
export function checkCommandOf({ removal }: PoolCapacity): string | undefined {
  if (!removal?.nodes.length) return undefined;
  return kubectl(['evictrank', 'lose-node', ...removal.nodes.slice(0, maxNamedNodes)], removal);
}
