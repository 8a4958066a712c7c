import { expect, test } from 'vitest';
import { noteWithCommand } from '../../../src/explain/sizing/plan-entry.ts';

test.each([
  [
    'its limit is lower: add --raise-limits',
    'its limit is lower: run kubectl evictrank review --raise-limits',
  ],
  [
    'its request equals its limit: add --limits',
    'its request equals its limit: run kubectl evictrank review --limits',
  ],
  [
    '2 OOM kills: proxy needs 512Mi, with --raise-limits',
    '2 OOM kills: proxy needs 512Mi: run kubectl evictrank review --raise-limits',
  ],
  ['2 OOM kills: copy needs 256Mi, by hand', '2 OOM kills: copy needs 256Mi, by hand'],
])('outside the command line, the note "%s" reads "%s"', (note, shown) => {
  expect(noteWithCommand(note)).toBe(shown);
});
