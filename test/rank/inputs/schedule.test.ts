import { expect, test } from 'vitest';
import { createTimer, type TaskName } from '../../../src/rank/inputs/refresh/schedule.ts';

const minuteMs = 60_000;

/** The minutes in which a task runs. */
function runs(name: TaskName, minutes: readonly number[], ending: 'succeeded' | 'failed' = 'succeeded') {
  const timer = createTimer(name);
  return minutes.filter((minute) => {
    const isDue = timer.isDue(minute * minuteMs);
    if (isDue) timer[ending](minute * minuteMs);
    return isDue;
  });
}
const every = (step: number, length: number) => Array.from({ length }, (_, i) => i * step);

test('a task is due at its interval, and after a step back of the clock', () => {
  expect(runs('diskCycles', [0, 30, 60, 61, 62, 61])).toEqual([0, 60, 61]);
});

test('short refresh intervals shorten the resync', () => {
  expect(runs('resync', every(0.25, 40))).toEqual([0, 3.75, 7.5]);
});

test('a costly task backs off to ten minutes, and one that alerts need does not', () => {
  expect(runs('usage', every(1, 40), 'failed')).toEqual([0, 1, 3, 7, 15, 26, 37]);
  expect(runs('kills', every(1, 5), 'failed')).toEqual([0, 1, 2, 3, 4]);
});

test('a trigger makes a task due, but not while it backs off', () => {
  const timer = createTimer('diskCycles');
  timer.succeeded(0);
  expect([timer.isDue(minuteMs), timer.isDue(minuteMs, true)]).toEqual([false, true]);
  for (const minute of [1, 2]) timer.failed(minute * minuteMs);
  expect(timer.isDue(3 * minuteMs, true)).toBe(false);
});
