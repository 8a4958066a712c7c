/** When a running cluster's Prometheus is read without being asked for, and what happens if it fails. */

import { describeError, EvictrankError } from '../../../base/foundation/errors.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { SlowPrometheusError, whileAnswering } from '../../../sources/discovery/patience.ts';
import type { PrometheusSource, Source } from '../../../sources/source.ts';
import { UnusableInputsError } from '../../../sources/unusable-inputs.ts';
import type { CommandContext } from '../options/command-context.ts';

interface AnswerOptions {
  readonly output: string;
  readonly watch?: true;
  readonly signal?: string | undefined;
}

/**
 * Whether a running cluster's Prometheus is used without being asked for. The formats for programs and `--watch` come from
 * the kubelets alone. So does an answer for `--signal`, because only the kubelets know the whole order for a signal.
 */
export function prefersPrometheus({ output, watch, signal }: AnswerOptions): boolean {
  return (output === 'table' || output === 'wide') && !watch && signal === undefined;
}

/**
 * Runs `answer` with the Prometheus, for as long as that keeps answering. Without one, or if it fails, runs it with the running
 * cluster alone.
 */
export async function answerFromEither<Result, Own extends Source>(
  { source, prometheus }: { readonly source: Own; readonly prometheus: PrometheusSource | undefined },
  context: CommandContext,
  answer: (source: Own | PrometheusSource) => Promise<Result>,
): Promise<Result> {
  try {
    if (prometheus !== undefined)
      return await whileAnswering(prometheus.config.prometheusTimeoutMs, (patience) =>
        answer({ ...prometheus, patience }),
      );
  } catch (error) {
    if (!isOfPrometheus(error)) throw error;
    context.note(`this answer has no history, because ${describeError(error)}`);
  }
  return answer({ ...source, prometheus: undefined });
}

/** The queries for a week have failed, although Prometheus may still answer others. */
export class MissingWeekError extends EvictrankError {
  override readonly name = 'MissingWeekError';
}

function isOfPrometheus(error: unknown): error is EvictrankError {
  const kinds = [PrometheusError, UnusableInputsError, SlowPrometheusError, MissingWeekError];
  return kinds.some((kind) => error instanceof kind);
}
