/** `--watch`. */
import { setTimeout as delay } from 'node:timers/promises';
import { describeError } from '../../../base/foundation/errors.ts';
import type { Loaded, Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { type CommandNeeds, load } from './load-source.ts';

export const watchHelp = 'refresh every 10 seconds';
const watchMs = 10_000;
const clearScreen = '\u001B[H\u001B[2J';

export interface WatchOptions {
  readonly watch?: true;
}

/** Loads the source once, or with `--watch` again and again. After a failure it repeats the last data. */
export async function* loadRounds(
  source: Source,
  context: CommandContext,
  needs: CommandNeeds,
  { watch }: WatchOptions,
): AsyncGenerator<Loaded> {
  const { terminal } = context;
  let loaded: Loaded | undefined;
  do {
    loaded = await load(loaded?.fallback ?? source, context, needs).catch((error: unknown) => {
      if (loaded === undefined) throw error;
      context.note(`${describeError(error)}; showing the last data received`);
      return loaded;
    });
    if (watch && terminal.isOutputTerminal) terminal.write(clearScreen);
    yield loaded;
    // The next round starts kubectl again, in case it has ended or needs a new login.
    await context.kubectl.reset();
    context.tellNotes();
  } while (watch && (await delay(watchMs, true)));
}
