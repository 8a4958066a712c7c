/** When a person gets the answer of a running cluster's Prometheus without asking for it, and when that of Kubernetes alone. */

import { EvictrankError } from '../../base/foundation/errors.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { SlowPrometheusError } from '../../sources/discovery/patience.ts';
import { withoutPrometheusText } from '../../sources/preferred/preferred-prometheus.ts';
import type { Loaded, PrometheusSource, Source } from '../../sources/source.ts';
import { UnusableInputsError } from '../../sources/unusable-inputs.ts';
import type { CommandContext } from './command-context.ts';
import { withBackend } from './prometheus-source.ts';

interface AnswerOptions {
  readonly output: string;
  readonly headers?: boolean;
  readonly watch?: true;
  readonly signal?: string | undefined;
}

/**
 * Whether a running cluster's Prometheus is used without being asked for. Programs and `--watch` keep the kubelets, and so
 * does a question about one signal, whose whole order only the kubelets have.
 */
export function prefersPrometheus(
  { output, headers = true, watch, signal }: AnswerOptions,
  { terminal }: CommandContext,
): boolean {
  const isForPeople = terminal.isOutputTerminal && headers && (output === 'table' || output === 'wide');
  return isForPeople && !watch && signal === undefined;
}

/** Searches for a few seconds. Returns the reason if the Prometheus can't be used. */
export async function failureOfSearch(
  prometheus: PrometheusSource,
  context: CommandContext,
): Promise<EvictrankError | undefined> {
  try {
    return await withBackend({ ...prometheus, isOptional: true }, context, async () => undefined);
  } catch (error) {
    if (error instanceof EvictrankError) return error;
    throw error;
  }
}

/** The preferred Prometheus, once it has answered. A week takes longer to read than the present, and may cover other nodes. */
export function forHistory({ apart, fallback }: Loaded): PrometheusSource | undefined {
  return apart && fallback && { ...fallback, isOptional: false, kubelets: undefined };
}

/** Runs `answer` with the Prometheus. Without one, or if it fails, runs it with the running cluster alone. */
export async function answerFromEither<Result, Own extends Source>(
  { source, prometheus }: { readonly source: Own; readonly prometheus: PrometheusSource | undefined },
  context: CommandContext,
  answer: (source: Own | PrometheusSource) => Promise<Result>,
): Promise<Result> {
  try {
    if (prometheus !== undefined) return await answer(prometheus);
  } catch (error) {
    if (!isOfPrometheus(error)) throw error;
    context.note(withoutPrometheusText(error));
  }
  return answer({ ...source, prometheus: undefined });
}

function isOfPrometheus(error: unknown): error is EvictrankError {
  return [PrometheusError, UnusableInputsError, SlowPrometheusError].some((kind) => error instanceof kind);
}
