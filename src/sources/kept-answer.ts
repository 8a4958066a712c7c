import { type InputProblem, problem } from '../cluster/problem.ts';
import { describeError } from '../foundation/errors.ts';
import { allAtOnce, type Rota } from '../foundation/rota.ts';
import { hourMs } from '../inputs/hours.ts';
import { PrometheusError } from '../prometheus/failures.ts';

/** The words of the problem that a failed query causes. */
export interface KeptQuestion {
  readonly subject: string;
  readonly what: string;
  /** What follows if there is no answer at all. */
  readonly cost: string;
}

/** If a query fails, the last value stays and a problem is reported. */
export interface KeptAnswer<Value> {
  readonly value: Value;
  readonly problems: readonly InputProblem[];
  /** Asks if the answer is due. Otherwise calls `amend`, if given, which doesn't make the answer last longer. */
  update(atMs: number, ask: () => Promise<Value>, amend?: () => Promise<Value>): Promise<void>;
}

export interface Schedule {
  readonly keptMs?: number;
  readonly rota?: Rota;
}

const retryMs = 600_000;

/** Keeps an answer for an hour by default; after a failure, queries again in ten minutes. */
export function keepAnswer<Value>(
  { subject, what, cost }: KeptQuestion,
  initial: Value,
  { keptMs = hourMs, rota = allAtOnce }: Schedule = {},
): KeptAnswer<Value> {
  let nextAtMs = Number.NEGATIVE_INFINITY;
  const kept = {
    value: initial,
    problems: [] as readonly InputProblem[],
    async update(atMs: number, ask: () => Promise<Value>, amend?: () => Promise<Value>): Promise<void> {
      try {
        if (rota.admits(nextAtMs, atMs)) {
          kept.value = await ask();
          kept.problems = [];
          nextAtMs = atMs + keptMs;
        } else if (amend !== undefined) kept.value = await amend();
      } catch (error) {
        if (!(error instanceof PrometheusError)) throw error;
        nextAtMs = atMs + retryMs;
        kept.problems = [
          problem('input_failed', {
            subject,
            message: `The query for ${what} failed: ${describeError(error)}. The last result is used; if there is none: ${cost}`,
            remedy: 'see the error of the backend; the query is retried within ten minutes',
          }),
        ];
      }
    },
  };
  return kept;
}
