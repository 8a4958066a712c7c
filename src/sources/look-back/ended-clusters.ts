/**
 * Finds the other names under which the store may have a cluster's last weeks: those that have ended, and those that the cluster
 * has left to another one. Series without a name count as the name ''.
 */

import { openSelector, selectsName } from '../../base/config/cluster-selector.ts';
import { compareText } from '../../base/foundation/text.ts';
import { formatDuration, hourMs } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import {
  groupBy,
  labelList,
  labelMatcher,
  oneOf,
  overRange,
  quoteRegex,
} from '../../base/prometheus/promql.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { nodeIdentity } from '../../rank/inputs/audit/renamed-clusters.ts';
import { askDownsampled, askInPeriods, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow, type QueryScope, series } from '../../rank/inputs/queries/scope.ts';
import { type SlotRange, slotMs, weeksIn } from '../../rank/inputs/queries/slots.ts';
import type { LeftName } from '../../rank/ledger/looked-back.ts';

export interface EarlierNames {
  readonly ended: readonly string[];
  readonly left: readonly LeftName[];
  /** It selects all of those names. */
  readonly scope: QueryScope;
}

/** What earlier questions have found, and the store may have lost since. */
interface KnownNames {
  readonly clusters: ReadonlySet<string | undefined>;
  /** It is updated. */
  readonly left: Map<string, LeftName>;
}

/** A cluster's series may pause this long before they get a new name. Managed stores refuse a longer range. */
const longestPause = '7d';

/**
 * Returns undefined if there are none. Without a label for clusters, all series count as those of one cluster anyway.
 * @param question has the clusters that have nodes now, within its scope.
 * @throws PrometheusError
 */
export async function findEarlierNames(
  question: Question & { readonly clusters: readonly (string | undefined)[] },
  slots: SlotRange,
  known: KnownNames,
): Promise<EarlierNames | undefined> {
  const { labels, matchers } = question.scope;
  const selector = openSelector({ clusterLabel: labels.ksm.cluster, prometheusSelector: matchers });
  if (selector === undefined) return undefined;
  const { label, isNarrowed } = selector;
  const scope = acrossClusters(question.scope, selector);
  const nodes = (...more: string[]): string => series(scope, 'kube_node_info', ...more);
  const nodesExcept = (names: readonly string[]): string =>
    names.length === 0 ? nodes() : nodes(labelMatcher(label, '!~', names.map(quoteRegex).join('|')));
  const timeOf = (expression: string): string => `(${groupBy([label], expression)} * time())`;
  async function ask(query: string, timeMs: number): Promise<ReadonlyMap<string, number>> {
    const past = { ...question, client: forHistory(question.client), timeMs };
    const rows = await askDownsampled('look_back', query, past);
    return new Map(rows.map((one) => [one.labels[label] ?? '', Math.round(1000 * one.value)]));
  }

  const isKnown = !isNarrowed && labels.ksm.cluster !== undefined;
  const living = isKnown
    ? question.clusters.map((name = '') => name)
    : [...(await ask(timeOf(nodes()), question.timeMs)).keys()];
  const unselected = living.filter((name) => !selectsName(matchers, label, name));
  const weeks = await Promise.all(
    weeksIn(slots).map((week) =>
      askInPeriods(week, ({ first, last }) => {
        const range = formatDuration((last - first + 1) * slotMs);
        // This reads no samples if there is no other name.
        const others = timeOf(overRange(nodesExcept(living), range));
        const firstHours = `min_over_time(${timeOf(nodesExcept(unselected))}[${range}:1h])`;
        const query = living.length > 1 ? `${firstHours} or ${others}` : others;
        return ask(query, Math.min(question.timeMs, last * slotMs));
      }),
    ),
  );
  const firstMs = new Map(
    weeks
      .flat()
      .toReversed()
      .flatMap((week) => [...week]),
  );
  // Nothing came before a name that is as old as the period or the store.
  const startMs = Math.max(
    (slots.first - 1) * slotMs + hourMs,
    unselected.length === 0 ? Math.min(...firstMs.values()) : 0,
  );

  /** Shared nodes prove no rename, but these names only ever hold a cut or an offer back. */
  async function namesBefore(name: string, beforeMs: number): Promise<Omit<LeftName, 'cluster'>[]> {
    const beganMs = firstMs.get(name) ?? 0;
    if (beganMs <= startMs || beganMs >= beforeMs) return [];
    const earlier = `max_over_time(${nodes(labelMatcher(label, '!=', name))}[${longestPause}:1h] offset 1h)`;
    const shared = `${earlier} and on (${labelList(nodeIdentity(scope))}) ${nodes(labelMatcher(label, '=', name))}`;
    const names = [...(await ask(timeOf(shared), beganMs)).keys()];
    const older = await Promise.all(names.map((one) => namesBefore(one, beganMs)));
    // The exporters of a cluster get the new name one after the other.
    return [...names.map((one) => ({ name: one, untilMs: beganMs + hourMs })), ...older.flat()];
  }
  async function namesLeftBy(name: string): Promise<LeftName[]> {
    const cluster = labels.ksm.cluster === undefined ? undefined : name;
    return (await namesBefore(name, Infinity)).flatMap((one) =>
      living.includes(one.name) ? { ...one, cluster } : [],
    );
  }

  const ended = [...new Set([...firstMs.keys(), ...known.clusters])]
    .flatMap((name) => (name === undefined || living.includes(name) ? [] : name))
    .sort(compareText);
  for (const one of (await Promise.all(living.map(namesLeftBy))).flat()) {
    const key = joinKey(one.cluster, one.name);
    if (one.untilMs > (known.left.get(key)?.untilMs ?? 0)) known.left.set(key, one);
  }
  for (const [key, { name, untilMs }] of known.left)
    if (untilMs < (slots.first - 1) * slotMs || !living.includes(name)) known.left.delete(key);
  const left = [...known.left.values()];
  const names = [...new Set([...ended, ...left.map(({ name }) => name)])];
  return names.length === 0 ? undefined : { ended, left, scope: narrow(scope, [oneOf(label, names)]) };
}
