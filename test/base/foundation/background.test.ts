import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { finishInBackground, urgently } from '../../../src/base/foundation/background.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

function* stepsOf20Ms(done: number[]) {
  for (const step of [1, 2, 3]) {
    vi.advanceTimersByTime(20);
    done.push(step);
    yield;
  }
}

test('a computation rests during urgent work, and continues as soon as that ends or fails', async () => {
  const done: number[] = [];
  let work = Promise.resolve();
  const urgent = urgently(async () => {
    work = finishInBackground(stepsOf20Ms(done));
    for (let turn = 0; turn < 10; turn++) await nextTurn();
    throw new Error(`after steps [${done}]`);
  });
  await expect(urgent).rejects.toThrow('after steps [1]');
  await work;
  expect(done).toEqual([1, 2, 3]);
});

test('urgent work that hangs only slows it down', async () => {
  const done: number[] = [];
  await urgently(() => Promise.all([finishInBackground(stepsOf20Ms(done)), vi.runAllTimersAsync()]));
  expect(done).toEqual([1, 2, 3]);
});
