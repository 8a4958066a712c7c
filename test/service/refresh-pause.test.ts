import { expect, test } from 'vitest';
import { pauseOf } from '../../src/service/refresh-pause.ts';

test.each([
  ['a small cluster refreshes as soon as a first result is there', 58, 1, 58, 0],
  ['a slow store adds no pause', -10, 1, 0, 0],
  ['a larger cluster reads on before an early refresh', 50, 8, 50, 15],
  ['the largest cluster keeps its interval', 35, 20, 35, 35],
  ['a machine that is too slow still reads the history', -5, 63, 30, 30],
])('%s', (_name, left, busy, usual, shortest) => {
  expect(pauseOf({ leftMs: left * 1000, busyMs: busy * 1000 })).toEqual({
    usualMs: usual * 1000,
    shortestMs: shortest * 1000,
  });
});
