/** Days in UTC, as users write them: `2026-12-22`, or `2026-12-27/2026-12-29` with both ends included. */

import { z } from 'zod';
import { dayMs, type HourRange, hourAt, systemClock } from '../foundation/time.ts';

const hint = 'must list days in UTC such as 2026-12-22, or ranges such as 2026-12-27/2026-12-29';
const maxRanges = 100;

/** Some tools, such as kustomize, turn a day without quotes into its midnight. */
const written = /^(\d{4}-\d\d-\d\d)(?:T00:00:00(?:\.000)?Z|\/(\d{4}-\d\d-\d\d))?$/;

/** `Date.parse` would take February 30 for March 2. */
const exists = (day: string): boolean => new Date(day).toJSON()?.startsWith(day) === true;

function problemOf(first: string, last: string): string | undefined {
  const unknown = [first, last].find((day) => !exists(day));
  if (unknown !== undefined) return `has ${unknown}, which is no date: write the year, the month and the day`;
  if (first > last) return `ends before it begins: write ${last}/${first}`;
  return Date.parse(last) > systemClock()
    ? `has ${last}, which is in the future in UTC: add a day once it has begun`
    : undefined;
}

function readRange(text: string, context: z.RefinementCtx): string {
  const [, first, last = first] = written.exec(text.trim()) ?? [];
  const problem = first && last ? problemOf(first, last) : hint;
  if (problem !== undefined) context.addIssue(problem);
  return first === last ? `${first}` : `${first}/${last}`;
}

export const dayRanges = z.preprocess(
  (given) => [given].flat(),
  z
    .array(z.unknown())
    .min(1, 'must list a day')
    .max(maxRanges, `must list at most ${maxRanges} days or ranges`)
    .transform((all, context) => all.map((one) => readRange(typeof one === 'string' ? one : '', context))),
);

/** @param days a result of `dayRanges`. */
export function hoursOfDays(days: string): HourRange {
  const [first = '', last = first] = days.split('/');
  return { first: hourAt(Date.parse(first)), last: hourAt(Date.parse(last) + dayMs - 1) };
}
