/**
 * A sentence may name a command, as in "Run evictrank check." The service shows the same sentences, so they can't have the
 * options of a run. The command line adds them here, or the command would read another cluster.
 */

import { shellWord, type Target } from '../../../explain/commands/spelling.ts';

/** A step follows "run", "see", "with" or a colon. Other sentences only mention a command, or advise another source. */
const ownCommand =
  /(?<=(?:\b[Rr]un|\b[Ss]ee|\bwith|:) (?:kubectl )?)evictrank (?:alerts|check|evictions|nodes?|NODE|pods?|protect|review)\b/g;
const kubectlCommand = /\bkubectl (?:(?:get|describe) [a-z]+|logs)\b/g;

export function withRunOptions(text: string, { kubectlFlags = [], ownFlags = [] }: Target): string {
  const adding =
    (flags: readonly string[]) =>
    (command: string, at: number, whole: string): string => {
      const [rest = ''] = whole.slice(at).split(/[.;] /);
      const missing = flags.filter((flag) => !rest.includes(`${flag.split('=')[0]}=`));
      return [command, ...missing.map(shellWord)].join(' ');
    };
  return text
    .replaceAll(ownCommand, adding([...ownFlags, ...kubectlFlags]))
    .replaceAll(kubectlCommand, adding(kubectlFlags));
}
