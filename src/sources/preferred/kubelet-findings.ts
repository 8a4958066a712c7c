/** Prometheus is a scrape behind the kubelets, and often has no disks or process IDs. Reading it must not hide what they show. */

import { findDangers } from '../../explain/dangers/list.ts';
import { mayBeSamePod, type PodEnd } from '../../explain/incidents/pod-end.ts';
import { joinKey } from '../../rank/cluster/keys.ts';
import { nextPodOf, rowOf } from '../../rank/ranking/signal-row.ts';
import type { RankedNode, Snapshot } from '../../rank/ranking/snapshot.ts';
import { isDanger, urgencyOf, verdictOf, worstSignal } from '../../rank/ranking/worst-signal.ts';

/** Takes each node from its kubelet if that knows more about it. The other nodes only get the signals that they lack. */
export function withKubeletFindings(stored: Snapshot, fresh: Snapshot): Snapshot {
  const storedDangers = dangersOf(stored);
  const missed = new Set(
    [...dangersOf(fresh)].flatMap(([key, node]) => (storedDangers.has(key) ? [] : node)),
  );
  const byName = new Map(fresh.nodes.map((ranked) => [ranked.node.name, ranked]));
  const nodes = stored.nodes.map((ranked) => {
    const own = byName.get(ranked.node.name);
    byName.delete(ranked.node.name);
    if (own === undefined) return ranked;
    return missed.has(own) || knowsMore(own, ranked) ? own : withMissingSignals(ranked, own);
  });
  return { ...stored, nodes: [...nodes, ...byName.values()] };
}

/** Adds the ends that no scrape has shown. */
export function withReportedEnds(scraped: readonly PodEnd[], reported: readonly PodEnd[]): PodEnd[] {
  const isScraped = (end: PodEnd): boolean =>
    scraped.some((one) => one.cause === end.cause && mayBeSamePod(one, end));
  return [...scraped, ...reported.filter((end) => !isScraped(end))];
}

/** The node of each danger. Memory limits are left out, because only their history shows whether they are a danger. */
function dangersOf(snapshot: Snapshot): ReadonlyMap<string, RankedNode> {
  return new Map(
    findDangers(snapshot).flatMap(({ kind, place }) =>
      place === undefined || kind === 'memory_limit'
        ? []
        : [[joinKey(kind, place.node.node.name), place.node] as const],
    ),
  );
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
