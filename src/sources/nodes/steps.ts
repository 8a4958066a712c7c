/** The moments at which the amounts of nodes are sampled: the multiples of a step, within some hours. */

import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import type { Series } from '../../base/prometheus/client.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';

export interface StepsQuestion extends Question {
  readonly hours: HourRange;
  readonly stepMs: number;
}

/** Returns the first and the last moment. The first is the later one if there is none yet. */
export function endsOf({ hours, timeMs, stepMs }: StepsQuestion): { startMs: number; endMs: number } {
  return {
    startMs: (hours.first - 1) * hourMs + stepMs,
    endMs: Math.min(hours.last * hourMs, timeMs - (timeMs % stepMs)),
  };
}

/** @throws PrometheusError */
export async function askSteps(query: string, question: StepsQuestion): Promise<readonly Series[]> {
  const { client, stepMs } = question;
  const { startMs, endMs } = endsOf(question);
  return startMs > endMs ? [] : (await client.range({ id: 'pool_week', query, startMs, endMs, stepMs })).rows;
}
