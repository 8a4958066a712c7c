import { parseDurationMs } from '../../src/base/foundation/time.ts';

/** A duration in a rule file or a dashboard. */
export function durationMs(text: string): number {
  const ms = parseDurationMs(text);
  if (ms === undefined) throw new Error(`${text} is not a duration`);
  return ms;
}
