/** Prometheus is a scrape behind the kubelets, and often has no disks or process IDs. Reading it must not hide what they show. */

import { groupBy } from '../../base/foundation/maps.ts';
import { findDangers } from '../../explain/dangers/list.ts';
import { mayBeSamePod, type PodEnd } from '../../explain/incidents/pod-end.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { nextPodOf, rowOf } from '../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { isDanger, urgencyOf, verdictOf, worstSignal } from '../../rank/ranking/worst-signal.ts';

interface Extent {
  /** The kubelets' answer has the whole cluster, so a node that it lacks has been removed. */
  readonly hasAllNodes: boolean;
  /** Prometheus was queried for the containers near their limits. */
  readonly hasLimits: boolean;
}

/** Takes each node from its kubelet if that knows more about it. The other nodes only get the signals that they lack. */
export function withKubeletFindings(
  stored: Snapshot,
  fresh: Snapshot,
  { hasAllNodes, hasLimits }: Extent,
): Snapshot {
  const byName = new Map(fresh.nodes.map((ranked) => [ranked.node.name, ranked]));
  const outdated = outdatedNodes(stored, fresh, hasLimits);
  const nodes = stored.nodes.flatMap((ranked) => {
    const own = byName.get(ranked.node.name);
    byName.delete(ranked.node.name);
    if (own === undefined) return hasAllNodes ? [] : ranked;
    return outdated.has(own.node.name) || knowsMore(own, ranked) ? own : withMissingSignals(ranked, own);
  });
  return { ...stored, nodes: [...nodes, ...byName.values()] };
}

/** Adds the ends that no scrape has shown. */
export function withReportedEnds(scraped: readonly PodEnd[], reported: readonly PodEnd[]): PodEnd[] {
  const isScraped = (end: PodEnd): boolean =>
    scraped.some((one) => one.cause === end.cause && mayBeSamePod(one, end));
  return [...scraped, ...reported.filter((end) => !isScraped(end))];
}

/** The names of the nodes on which Prometheus lacks a danger, or has one whose cause is gone. */
function outdatedNodes(
  stored: Snapshot,
  fresh: Snapshot,
  hasLimits: boolean,
): ReadonlySet<string | undefined> {
  const storedDangers = findDangers(stored).filter(({ place }) => place !== undefined);
  const known = new Set(storedDangers.map(({ kind, node }) => joinKey(kind, node)));
  // Only its history shows whether a container near its limit is in danger, so Prometheus decides if it has seen it there.
  const nearLimits = new Set(
    stored.nodes.flatMap(({ node }) =>
      (node.nearMemoryLimits ?? []).map((one) => joinKey(one.namespace, one.pod)),
    ),
  );
  const missed = findDangers(fresh).filter(({ kind, node, place }) => {
    if (place === undefined) return false;
    if (kind !== 'memory_limit' || !('ranked' in place)) return !known.has(joinKey(kind, node));
    return hasLimits && !nearLimits.has(joinKey(place.ranked.pod.namespace, place.ranked.pod.name));
  });
  const present = groupBy(
    fresh.nodes.flatMap(({ pods }) => pods.map(({ pod }) => pod)),
    ({ name }) => name,
  );
  const ended = storedDangers.filter(
    ({ cause: { pod } }) => pod && !present.get(pod.name)?.some((one) => mayBeSamePod(one, pod)),
  );
  return new Set([...missed, ...ended].map(({ node }) => node));
}

function knowsMore(fresh: RankedNode, stored: RankedNode): boolean {
  const { signal, state } = worstSignal(fresh);
  const storedState = verdictOf(stored, signal).state;
  if (state === 'unknown') return false;
  if (urgencyOf(state) < urgencyOf(storedState)) return true;
  if (worstSignal(stored).state === 'unknown') return true;
  const [next, storedNext] = [fresh, stored].map((ranked) => nextPodOf(rowOf(ranked, signal)));
  if (next === undefined) return false;
  if (storedNext === undefined) return true;
  // On a calm node, pods with similar usage change places all the time.
  return isDanger(state) && (next.namespace !== storedNext.namespace || next.name !== storedNext.name);
}

function withMissingSignals(stored: RankedNode, fresh: RankedNode): RankedNode {
  const missing = Object.values(fresh.signals).filter(
    ({ signal }) => rowOf(stored, signal).state === 'unknown',
  );
  const rows = Object.fromEntries(missing.map((row) => [row.signal, row]));
  return { ...stored, signals: { ...stored.signals, ...rows } };
}
