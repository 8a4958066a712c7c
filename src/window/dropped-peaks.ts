import { type InputProblem, problem } from '../cluster/problem.ts';
import type { PrometheusClient } from '../prometheus/client.ts';

export interface DroppedPeakWatch {
  /** The client to read history with. */
  readonly client: PrometheusClient;
  problemsSince(timeMs: number): InputProblem[];
}

/** History is read once, so an invalid peak is remembered until its hour leaves the window. */
export function watchDroppedPeaks(client: PrometheusClient): DroppedPeakWatch {
  let newestMs = Number.NEGATIVE_INFINITY;
  return {
    client: {
      instant: (query) => client.instant(query),
      async range(query) {
        const answer = await client.range(query);
        newestMs = Math.max(newestMs, answer.lastDroppedAtMs ?? newestMs);
        return answer;
      },
    },
    problemsSince(timeMs) {
      if (newestMs < timeMs) return [];
      return [
        problem('samples_dropped', {
          subject: 'pod_peak',
          message: `hourly peaks that are NaN, infinite or too large were dropped, last for the hour until ${new Date(newestMs).toISOString()}. Peaks come from the other hours and may be too low`,
          remedy: 'find the exporter or rule that writes such values',
        }),
      ];
    },
  };
}
