/** Finds the names of clusters that the store has in the last weeks, but not now. Series without a name count as the name ''. */

import { openSelector } from '../../base/config/cluster-selector.ts';
import { compareText } from '../../base/foundation/text.ts';
import { formatDuration } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { groupBy, labelMatcher, oneOf, overRange, quoteRegex } from '../../base/prometheus/promql.ts';
import { askDownsampled, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow, type QueryScope, series } from '../../rank/inputs/queries/scope.ts';
import { type SlotRange, slotMs, weeksIn } from '../../rank/inputs/queries/slots.ts';

export interface EndedClusters {
  readonly names: readonly string[];
  /** It selects those clusters. */
  readonly scope: QueryScope;
}

/**
 * Returns undefined if there are none. Without a label for clusters, all series count as those of one cluster anyway.
 * @param current the clusters that have nodes now, within the question's scope.
 * @throws PrometheusError
 */
export async function findEndedClusters(
  question: Question,
  slots: SlotRange,
  current: readonly (string | undefined)[],
): Promise<EndedClusters | undefined> {
  const { labels, matchers } = question.scope;
  const selector = openSelector({ clusterLabel: labels.ksm.cluster, prometheusSelector: matchers });
  if (selector === undefined) return undefined;
  const { label, isNarrowed } = selector;
  const scope = acrossClusters(question.scope, selector);
  const ask = async (nodes: string, timeMs: number): Promise<string[]> => {
    const past = { ...question, client: forHistory(question.client), timeMs };
    return (await askDownsampled('look_back', groupBy([label], nodes), past)).map(
      (one) => one.labels[label] ?? '',
    );
  };
  const isKnown = !isNarrowed && labels.ksm.cluster !== undefined;
  const living = isKnown
    ? current.map((name = '') => name)
    : await ask(series(scope, 'kube_node_info'), question.timeMs);
  // This reads no samples if there is no other name.
  const others = series(scope, 'kube_node_info', labelMatcher(label, '!~', living.map(quoteRegex).join('|')));
  const found = await Promise.all(
    weeksIn(slots).map(({ first, last }) =>
      ask(
        overRange(others, formatDuration((last - first + 1) * slotMs)),
        Math.min(question.timeMs, last * slotMs),
      ),
    ),
  );
  const names = [...new Set(found.flat())].filter((name) => !living.includes(name)).sort(compareText);
  return names.length === 0 ? undefined : { names, scope: narrow(scope, [oneOf(label, names)]) };
}
