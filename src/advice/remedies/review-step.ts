import type { Pod } from '../../cluster/pod.ts';
import { advisedChange, type PlanEntry } from '../../sizing/plan-entry.ts';
import { type Action, kubectl, type Target } from './commands.ts';

/** Roles and groups add a few characters to the names that Kubernetes allows. */
const workloadName = /^[a-z\d][\w.:=+-]*$/i;

/** Returns the command that has the review check a workload's change, and print it. */
export function reviewStep(
  { namespace, workload: { name } }: Pick<Pod, 'namespace' | 'workload'>,
  entry: PlanEntry | undefined,
  target: Target,
): readonly Action[] {
  if (![namespace, name].every((word) => workloadName.test(word))) return [];
  const change = entry && advisedChange(entry);
  const flag = entry?.killFix ? '--raise-limits' : (entry?.sizingFlag ?? entry?.furtherCut?.flag);
  const flags = flag && (entry?.killFix || change?.patchJson === undefined) ? [flag] : [];
  const isCut = change?.changeBytes ? change.changeBytes < 0 : entry?.furtherCut !== undefined;
  const check = `checks that ${isCut ? 'a lower request is safe' : 'the pool has room'}`;
  const words = ['evictrank', 'review', '-n', namespace, name, ...flags];
  if (change?.patchJson === undefined && flags.length === 0)
    return [{ command: kubectl(words, target), effect: check }];
  const effect = `${check}, and prints the change. --write FOLDER edits your files`;
  return [{ command: kubectl([...words, '--patch'], target), effect }];
}
