import { expect, it } from 'vitest';
import { parseMoment } from '../../../src/base/foundation/time.ts';

const nowMs = Date.parse('2026-12-25T14:00:00Z');

it.each([
  ['3:10', '2026-12-25T03:10Z'],
  ['14:55', '2026-12-24T14:55Z'],
  ['14:00Z', '2026-12-25T14:00Z'],
  ['14:55+01:00', '2026-12-25T13:55Z'],
  ['00:30+11:00', '2026-12-25T13:30Z'],
  ['23:00-08:00', '2026-12-25T07:00Z'],
])('reads %s as the most recent such time', (text, expected) => {
  expect(parseMoment(text, nowMs)).toBe(Date.parse(expected));
});

it.each(['24:00', '14:60', '14:55+25:00', '14:55+1'])('refuses %s', (text) => {
  expect(() => parseMoment(text, nowMs)).toThrow('is not a time');
});
