import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { Unchecked } from '../../rank/inputs/facts/catalogue.ts';
import { dataSecondsOf, shortHistory } from '../../rank/inputs/facts/history.ts';
import { askFacts } from '../../rank/inputs/signs/ask-facts.ts';
import { uncheckedPriorities } from '../../rank/ranking/unchecked.ts';
import { withoutListed } from '../../sources/listed-facts.ts';
import type { Probing } from './findings.ts';

/** Finds the facts that a review with the same options would not read. @throws PrometheusError */
export async function findUnchecked(
  probing: Probing,
  windowMs: number,
  pods: readonly Pod[],
): Promise<readonly Unchecked[]> {
  const timeMs = probing.evaluatedAtMs;
  const { unchecked, dataSinceMs = -Infinity } = await askFacts({ ...probing, timeMs, windowMs });
  return [
    ...shortHistory(dataSecondsOf(timeMs - dataSinceMs, windowMs), windowMs),
    ...(await withoutListed(unchecked, probing.scope.list)),
    ...uncheckedPriorities(pods),
  ];
}
