import { setImmediate as nextTurn } from 'node:timers/promises';

/** A long computation that yields regularly, so that other work can run in between. */
export type Steps<Result> = Generator<void, Result>;

export function finishAtOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Lets the server answer requests between the steps. */
export async function finishInTurns<Result>(steps: Steps<Result>): Promise<Result> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
}

export function* mapInSteps<Item, Result>(
  items: readonly Item[],
  atOnce: number,
  convert: (item: Item) => Result,
): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    if (results.length % atOnce === 0) yield;
    results.push(convert(item));
  }
  return results;
}
