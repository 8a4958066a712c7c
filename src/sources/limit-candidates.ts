/** Finds containers that may be growing into their limit. That is costly for all containers, so a cheaper query names suspects. */
import { askByName, askSamples, fewNamesBytes, type Question } from '../inputs/ask-in-parts.ts';
import { limitRatioQuery, mayReachLimitQuery, reachingLimitQuery } from '../inputs/limit-queries.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import type { QueryScope } from '../inputs/scope.ts';
import type { Sample } from '../prometheus/client.ts';
import { paces, watchedRatio } from '../ranking/limit-growth.ts';

/** The history of this many containers is read, the fullest first. */
const mostGrowing = 200;

const projections = paces.map(({ stepMinutes, horizonMinutes }) => ({
  spanMinutes: 3 * stepMinutes,
  horizonMinutes,
}));

/**
 * The candidates with their share of the limit. `secondsUntilLimit` decides.
 * @param suspects containers that include all candidates.
 */
export function askCandidates<Row>(
  suspects: readonly Sample[],
  scope: QueryScope,
  ask: (query: string) => Promise<readonly Row[]>,
): Promise<readonly Row[]> {
  const askAbout = (pods?: readonly string[]): Promise<readonly Row[]> =>
    ask(
      `topk(${mostGrowing}, ${limitRatioQuery(scope, pods)} >= ${watchedRatio} and ${reachingLimitQuery(scope, projections, pods)})`,
    );
  // Only a single query can choose the fullest of more.
  if (suspects.length > mostGrowing) return askAbout();
  return askByName(valuesOf(suspects, scope.labels.ksm.pod), askAbout, fewNamesBytes);
}

/** More than a backend looks back for the current sample. */
const lookBackMinutes = 60;

/** The suspects of all times from `sinceMs` to that of the question. @throws PrometheusError */
export function askSuspectsSince(sinceMs: number, question: Question): Promise<readonly Sample[]> {
  const minutes = Math.ceil((question.timeMs - sinceMs) / 60_000) + lookBackMinutes;
  const query = mayReachLimitQuery(question.scope, projections, { minutes, leastRatio: watchedRatio });
  return askSamples('backtest', query, question);
}
