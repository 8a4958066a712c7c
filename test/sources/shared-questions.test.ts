import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { BusyError, createSharedQuestions } from '../../src/sources/shared-questions.ts';

/** One question runs and one can wait. Like a query, a question ends when it is aborted. */
function setUp() {
  const askShared = createSharedQuestions<string>({
    atOnce: 1,
    mostOpen: 2,
    mostKept: 9,
    keptSeconds: () => 60,
  });
  const started: { key: string; signal: AbortSignal; finish(answer: string | Promise<string>): void }[] = [];
  function ask(key: string) {
    const caller = new AbortController();
    const question = (signal: AbortSignal) =>
      new Promise<string>((finish) => {
        started.push({ key, signal, finish });
        signal.addEventListener('abort', () => finish('incomplete'));
      });
    const outcome = askShared(key, question, caller.signal).catch((error: unknown) => error);
    const leave = () => {
      caller.abort('left');
      return turn();
    };
    return { outcome, leave };
  }
  return { ask, started };
}

it('continues a question until its last caller leaves, and caches the answer', async () => {
  const { ask, started } = setUp();
  const [first, second] = [ask('a'), ask('a')];
  await first.leave();
  expect(started.map(({ signal }) => signal.aborted)).toEqual([false]);
  started[0]?.finish('whole');
  expect([await first.outcome, await second.outcome, await ask('a').outcome]).toEqual([
    'left',
    'whole',
    'whole',
  ]);
});

it('does not keep the answer of an aborted question', async () => {
  const { ask, started } = setUp();
  await ask('a').leave();
  const again = ask('a');
  started[1]?.finish('whole');
  expect(await again.outcome).toBe('whole');
});

it('refuses a question if the queue is full, and never starts one whose caller has left', async () => {
  const { ask, started } = setUp();
  const [running, queued] = [ask('a'), ask('b')];
  expect(await ask('c').outcome).toBeInstanceOf(BusyError);
  await queued.leave();
  ask('d');
  await running.leave();
  expect(started.map(({ key }) => key)).toEqual(['a', 'd']);
});

it('aborts the other queries of a failed question, and asks it again', async () => {
  const { ask, started } = setUp();
  const { outcome } = ask('a');
  started[0]?.finish(Promise.reject('failed'));
  expect(await outcome).toBe('failed');
  ask('a');
  await turn();
  expect(started.map(({ signal }) => signal.aborted)).toEqual([true, false]);
});
