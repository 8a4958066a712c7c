import { PrometheusError } from '../../base/prometheus/failures.ts';
import type { FactId, Unchecked } from '../../rank/inputs/facts/catalogue.ts';
import { dataSecondsOf, shortHistory } from '../../rank/inputs/facts/history.ts';
import type { SearchRange } from '../../rank/inputs/incidents/last-samples.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { askFacts } from '../../rank/inputs/signs/ask-facts.ts';

export interface PeriodFacts {
  readonly unchecked: readonly Unchecked[];
  /** The length of the store's data, if that is shorter than the period. */
  readonly dataSeconds?: number | undefined;
}

/** Finds out which of these facts are unchecked, and how much of a period has data. A failed query leaves them unchecked. */
export async function factsOfPeriod(
  backend: Backend,
  { sinceMs, nowMs }: SearchRange,
  ids: readonly FactId[] = [],
): Promise<PeriodFacts> {
  const windowMs = nowMs - sinceMs;
  try {
    const found = await askFacts({ ...backend, timeMs: nowMs, windowMs }, ['history', ...ids]);
    const dataSeconds = dataSecondsOf(nowMs - (found.dataSinceMs ?? -Infinity), windowMs);
    return { unchecked: [...shortHistory(dataSeconds, windowMs), ...found.unchecked], dataSeconds };
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    return {
      unchecked: ids.map((fact) => ({ fact, reason: `A query failed: ${error.message}`, step: 'try again' })),
    };
  }
}
