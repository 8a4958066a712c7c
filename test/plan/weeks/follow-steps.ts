/** Reads the steps that a review or a workload's screen prints, and takes them as a user would. */

import { sentences } from '../../../src/base/foundation/words.ts';
import { decisionIn } from '../../../src/explain/decisions/decide.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { type Command, commandText, idOf, type Neighborhood, plainReview } from './neighborhood.ts';

/** Returns the commands that a text names. A flag alone is added to the command that printed the text. */
export function commandsIn(text: string, printedBy: Command): Command[] {
  const whole = [...text.matchAll(/evictrank review((?: [\w/-]+)*? --[a-z-]+(?: --[a-z-]+)*)/g)].map(
    ([, words = '']) => parseCommand(words),
  );
  const added = [...text.matchAll(/(?:add|with|needs) (--[a-z-]+)/g)].map(([, flag = '']) => ({
    ...printedBy,
    flags: [...new Set([...printedBy.flags, flag])],
  }));
  return [...whole, ...added];
}

function parseCommand(text: string): Command {
  const words = text.trim().split(' ');
  const isNamespace = (place: number): boolean => words[place - 1] === '-n';
  return {
    namespaces: words.filter((_, place) => isNamespace(place)),
    names: words.filter((word, place) => !word.startsWith('-') && !isNamespace(place)),
    flags: words.filter((word) => word.startsWith('--') && word !== '--patch'),
  };
}

/** The commands that were run for one workload, and why they led nowhere, if so. */
export interface Path {
  readonly id: string;
  readonly commands: readonly Command[];
  readonly deadEnd?: string;
}

/** Starts at each workload's row in the review, at its screen, and at the review of its namespace. */
export function pathsIn(neighborhood: Neighborhood): Path[] {
  const { snapshot, entries } = neighborhood.run(plainReview);
  return snapshot.workloads
    .filter((summary) => entries.has(idOf(summary)))
    .flatMap((summary) => {
      const { note } = requestAdviceOf(summary, snapshot) ?? {};
      const { copy } = decisionIn(snapshot, summary)?.answers[0] ?? {};
      const screen = sentences(note ?? undefined, copy?.text).join('. ');
      const ofNamespace = { ...plainReview, namespaces: [summary.workload.namespace] };
      return [plainReview, ofNamespace, ...commandsIn(screen, plainReview)].flatMap((command) =>
        follow(neighborhood, idOf(summary), command, []),
      );
    });
}

function follow(neighborhood: Neighborhood, id: string, command: Command, taken: readonly Command[]): Path[] {
  const commands = [...taken, command];
  const path = { id, commands };
  if (taken.some((earlier) => commandText(earlier) === commandText(command)))
    return [{ ...path, deadEnd: 'this step was already taken' }];
  const { entries, review } = neighborhood.run(command);
  if (!review.workloads.some((workload) => idOf(workload) === id))
    return [{ ...path, deadEnd: 'this review leaves the workload out' }];
  const { requestBytes, note } = entries.get(id) ?? {};
  if (requestBytes !== undefined) return [path];
  if (note === undefined) return [{ ...path, deadEnd: 'it has neither a patch nor a reason' }];
  if (note.includes("lower requests of the whole cluster's review")) {
    const hasCut = [...neighborhood.run(plainReview).entries.values()].some((one) => one.changeBytes < 0);
    return [hasCut ? path : { ...path, deadEnd: "the whole cluster's review lowers no request" }];
  }
  const next = commandsIn(note, command);
  return next.length === 0 ? [path] : next.flatMap((step) => follow(neighborhood, id, step, commands));
}
