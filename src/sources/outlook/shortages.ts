/**
 * A memory shortage ends in an eviction, an OOM kill, or a node that stops reporting ("silent"). This file finds what grew before
 * the last two, with the same analysis as for evictions.
 *
 * A node can hang when it runs out of memory, and then reports nothing. So a silent node stays a `memory` danger for up to a
 * day if its last sample looked bad: less than 5% of its capacity was left, or less than its usage had just grown by. Other
 * silent nodes have the state unknown.
 */

import { hourMs, minuteMs } from '../../base/foundation/time.ts';
import { killCause } from '../../base/kubelet/kill-cause.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { rangeUntil } from '../../base/prometheus/range-until.ts';
import { causeOfShortage } from '../../explain/advice/causes/node-memory.ts';
import { momentOf, newestFirst, type PodEnd } from '../../explain/incidents/pod-end.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { LastShortage, Node, ShortageCause } from '../../rank/cluster/nodes/cluster.ts';
import { collectNodeHour, nodeQueries } from '../../rank/inputs/incidents/node-hour.ts';
import type { Backend, Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { tightAmount } from '../../rank/ranking/signal-state.ts';
import { keyOfNode } from './node-usage.ts';

/** How far back the last samples of a silent node are looked for. */
const longestSilenceMs = 24 * hourMs;
/** The most nodes or kills to analyze at once, at about ten queries each. */
const maxAnalysesAtOnce = 10;

/** The last shortage of each silent node, by `keyOfNode`. Undefined = the node had room, or no samples. */
export type KnownSilences = Map<string, LastShortage | undefined>;

/** Whether a node has stopped reporting. One that is ready and has no pressure doesn't count: only its scrape has failed. */
export function isSilent({ notReady, conditions, hasUsageData }: Omit<Node, 'pods'>): boolean {
  if (notReady === 'Unknown') return true;
  return !hasUsageData && (notReady !== undefined || conditions?.includes('MemoryPressure') === true);
}

/** The last shortage of each silent node. `known` keeps it until the node is back. @throws PrometheusError */
export async function readSilences(
  nodes: readonly RankedNode[],
  question: Question,
  known: KnownSilences,
): Promise<ReadonlyMap<RankedNode, LastShortage | undefined>> {
  const silent = new Map(
    nodes.filter(({ node }) => isSilent(node)).map((ranked) => [keyOfNode(ranked), ranked]),
  );
  for (const key of known.keys()) if (!silent.has(key)) known.delete(key);
  const unread = [...silent].filter(([key]) => !known.has(key)).slice(0, maxAnalysesAtOnce);
  await Promise.all(
    unread.map(async ([key, ranked]) => known.set(key, await readLastShortage(ranked, question))),
  );
  return new Map([...silent].map(([key, ranked]) => [ranked, known.get(key)]));
}

async function readLastShortage(ranked: RankedNode, question: Question): Promise<LastShortage | undefined> {
  const { node, thresholdBytes = 0 } = ranked;
  const { capacityBytes } = node;
  const { values = [], timesMs = [] } = (capacityBytes && (await readWorkingSet(node, question))) || {};
  const usedBytes = values.at(-1);
  if (capacityBytes === undefined || usedBytes === undefined) return undefined;
  // The last sample is repeated for five minutes until it goes stale, so its real time is that of the first repetition.
  const at = Math.max(values.findLastIndex((bytes) => bytes !== usedBytes) + 1, values.length - 6);
  const leftBytes = capacityBytes - usedBytes - thresholdBytes;
  // Also count it as a shortage if the last step's growth, repeated once, would have used up the rest before the next scrape.
  const grownBytes = usedBytes - (values[at - 1] ?? usedBytes);
  if (leftBytes >= Math.max(tightAmount(capacityBytes), grownBytes)) return undefined;
  const atMs = timesMs[at] ?? question.timeMs;
  const cause = causeOfShortage(await collectNodeHour(node, { ...question, timeMs: atMs }));
  return { atMs, availableBytes: Math.max(0, capacityBytes - usedBytes), cause };
}

/** The node's working set over time, from the first source that has it. */
async function readWorkingSet(
  node: Pick<Node, 'cluster' | 'name'>,
  question: Question,
): Promise<Series | undefined> {
  const period = { startMs: question.timeMs - longestSilenceMs, endMs: question.timeMs, stepMs: minuteMs };
  for (const query of (await nodeQueries(node, question))('node_working_set')) {
    const [row] = await rangeUntil(question.client, { id: 'silent_node', query: `max(${query})`, ...period });
    if (row !== undefined) return row;
  }
  return undefined;
}

/**
 * Returns the kills, and adds `shortage` to each workload's last kill that a full node caused. Only the `maxAnalysesAtOnce`
 * newest of those get it, so a kill without `shortage` may still be due to a full node.
 */
export type ShortageReader = <End extends PodEnd>(kills: readonly End[]) => Promise<End[]>;

/** Caches each result while its kill is still passed in. If a query fails, the kill is returned without a cause. */
export function createShortageReader(backend: Backend): ShortageReader {
  let known = new Map<string, ShortageCause | undefined>();
  const keyOf = (kill: PodEnd): string => joinKey(kill.cluster, kill.node, String(momentOf(kill)));

  async function read(kill: PodEnd): Promise<[string, ShortageCause | undefined][]> {
    const [key, timeMs] = [keyOf(kill), momentOf(kill)];
    if (known.has(key) || timeMs === undefined) return [[key, known.get(key)]];
    try {
      const hour = await collectNodeHour(
        { cluster: kill.cluster, name: kill.node ?? '' },
        { ...backend, timeMs },
      );
      return [[key, causeOfShortage(hour)]];
    } catch (error) {
      if (error instanceof PrometheusError) return [];
      throw error;
    }
  }

  return async (kills) => {
    const ofNodes = kills.filter(({ node, kill = {} }) => node !== undefined && killCause(kill) === 'node');
    const byWorkload = Map.groupBy(ofNodes.sort(newestFirst), (one) =>
      joinKey(one.cluster, one.namespace, (one.workload ?? one).name),
    );
    const lasts = [...byWorkload.values()]
      .flatMap((workloadKills) => workloadKills.slice(0, 1))
      .slice(0, maxAnalysesAtOnce);
    known = new Map((await Promise.all(lasts.map(read))).flat());
    return kills.map((kill) => {
      const shortage = lasts.includes(kill) ? known.get(keyOf(kill)) : undefined;
      return shortage === undefined ? kill : { ...kill, shortage };
    });
  };
}
