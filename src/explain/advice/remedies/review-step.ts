import type { Pod, WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import {
  canReview,
  kubectl,
  nameInTarget,
  reviewWithFlag,
  type Target,
  workloadWords,
} from '../../commands/spelling.ts';
import { workloadName } from '../../decisions/answers.ts';
import { advisedChange, flagNotePattern, noteSentence, type PlanEntry } from '../../sizing/plan-entry.ts';
import type { Action } from './commands.ts';

/** Returns the `evictrank review` command that checks a workload's change and prints it. */
export function reviewStep(
  {
    cluster,
    namespace,
    workload: { name },
  }: Pick<Pod, 'namespace' | 'workload'> & Partial<Pick<Pod, 'cluster'>>,
  entry: PlanEntry | undefined,
  target: Target,
): readonly Action[] {
  if (![namespace, name].every((word) => workloadName.test(word))) return [];
  if (!canReview(target)) return [];
  const change = entry && advisedChange(entry);
  const flag = entry?.killFix
    ? '--raise-limits'
    : (entry?.sizingFlag ?? entry?.furtherCut?.flag ?? entry?.limitFlag);
  const flags = flag && (entry?.killFix || change?.patchJson === undefined) ? [flag] : [];
  const isCut = change?.changeBytes ? change.changeBytes < 0 : entry?.furtherCut !== undefined;
  const check =
    flags[0] === '--limits'
      ? 'checks that a lower limit fits its start'
      : `checks that ${isCut ? 'a lower request is safe' : 'the pool has room'}`;
  const words = ['evictrank', 'review', ...workloadWords(name, { cluster, namespace }, target), ...flags];
  if (change?.patchJson === undefined && flags.length === 0)
    return [{ command: kubectl(words, target), effect: check }];
  const effect = `${check}, and prints the change. --write FOLDER edits your files`;
  return [{ command: kubectl([...words, '--patch'], target), effect }];
}

/** Turns a note of the plan into a sentence, with the command for the flag that it names. */
export function noteFor(note: string, target: Target): string {
  return noteSentence(
    note.replace(new RegExp(`^${flagNotePattern}$`), `$1: ${reviewWithFlag('$2', target)}`),
  );
}

/** Returns the command that explains the OOM kills of a workload whose request can stay. */
export function killsStep({ cluster, namespace, name }: WorkloadKey, target: Target): readonly Action[] {
  if (![namespace, name].every((word) => workloadName.test(word))) return [];
  // A snapshot has no list of kills.
  if (target.sourceKind === 'snapshot') return [];
  const command = kubectl(
    ['evictrank', 'evictions', '--kills', nameInTarget(`${namespace}/${name}`, { cluster }, target)],
    target,
  );
  return [{ command, effect: 'shows the cause of each OOM kill' }];
}
