/**
 * Reads the signals of nodes with little headroom over the last hour. A service that has just started uses them to tell how long
 * each warning has been pending, so that it warns at the same time as one that kept running.
 */

import { configurableDiskSignals } from '../../base/config/disk-settings.ts';
import { minuteMs } from '../../base/foundation/time.ts';
import { subtract } from '../../base/kubelet/headroom.ts';
import type { Answer, PrometheusClient, Series } from '../../base/prometheus/client.ts';
import { incompleteAnswer } from '../../base/prometheus/witness.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { mountOf } from '../../rank/cluster/pods/disk-and-pids.ts';
import { availableField } from '../../rank/inputs/catalogue/disk-inputs.ts';
import { isNearEviction, projectGrowth, spanMinutes, trendOf } from '../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { RowSignal } from '../../rank/ranking/signal-row.ts';
import type { PastTrends, TimedTrend } from '../../rank/ranking/trend.ts';
import { holdMinutes, waitMinutes } from '../../rank/ranking/warning-wait.ts';
import { isDanger } from '../../rank/ranking/worst-signal.ts';
import { readAvailable } from './disk-growth.ts';
import { fallSince } from './node-growth.ts';
import { keyOfNode, type NodesQuestion, readNodeUsage } from './node-usage.ts';

/** With more nodes than this, the queries cover all nodes, and use a longer step to stay small. */
const fewNodes = 20;

/** By how much the headroom of a node's signal has fallen since a time; undefined = no data for that time. */
type FallSince = (ranked: RankedNode, signal: RowSignal) => number | undefined;

/** The fall of one signal's headroom since each step. Only these numbers are kept, because the answers cover all nodes. */
interface Falls {
  readonly signal: RowSignal;
  readonly amounts: (number | undefined)[];
}

/** Omits the nodes without any earlier sample. @throws PrometheusError */
export async function readPastTrends(question: NodesQuestion): Promise<ReadonlyMap<RankedNode, PastTrends>> {
  const tight = question.nodes.filter((ranked) => tightSignals(ranked).length > 0);
  if (tight.length === 0) return new Map();
  const stepMs = (tight.length <= fewNodes ? 1 : 5) * minuteMs;
  // Multiples of the step, because a query frontend may round other times.
  const endMs = Math.ceil(question.timeMs / stepMs - 1) * stepMs;
  const firstMs = endMs - (holdMinutes + waitMinutes) * minuteMs;
  const startMs = firstMs - Math.max(...spanMinutes) * minuteMs;
  const client = answeringFromRange(question.client, { startMs, endMs, stepMs });
  const stepsMs = Array.from(
    { length: Math.floor((endMs - startMs) / stepMs) + 1 },
    (_, i) => startMs + i * stepMs,
  );
  const falls = new Map(
    tight.map((ranked) => [ranked, tightSignals(ranked).map((signal): Falls => ({ signal, amounts: [] }))]),
  );
  for (const timeMs of stepsMs) {
    const fallOf = await readFalls({ ...question, client, nodes: tight, timeMs });
    for (const [ranked, nodeFalls] of falls)
      for (const { signal, amounts } of nodeFalls) amounts.push(fallOf(ranked, signal));
  }
  // An empty past must not count as read, or a single drop would later look like steady growth.
  for (const [ranked, nodeFalls] of falls)
    if (nodeFalls.every(({ amounts }) => amounts.every((one) => one === undefined))) falls.delete(ranked);
  if (falls.size === 0 && tight.some(({ node }) => node.workingSetBytes !== undefined))
    throw incompleteAnswer('node_waits');
  const timesMs = stepsMs.filter((timeMs) => timeMs >= firstMs);

  function trendsOf(ranked: RankedNode, { signal, amounts }: Falls): TimedTrend[] {
    const fallAt = (timeMs: number): number | undefined => amounts[(timeMs - startMs) / stepMs];
    const row = ranked.signals[signal];
    const now = row && trendOf(row);
    return timesMs.flatMap((atMs) => {
      const fallen = fallAt(atMs);
      if (now === undefined || fallen === undefined) return [];
      const grown = spanMinutes.map((span) => subtract(fallAt(atMs - span * minuteMs), fallen));
      return { ...now, atMs, headroom: now.headroom + fallen, growth: projectGrowth(grown) };
    });
  }
  return new Map(
    [...falls].map(([ranked, nodeFalls]) => [
      ranked,
      Object.fromEntries(nodeFalls.map((ofSignal) => [ofSignal.signal, trendsOf(ranked, ofSignal)])),
    ]),
  );
}

function tightSignals({ signals }: RankedNode): RowSignal[] {
  return (['memory.available', ...configurableDiskSignals] as const).filter((signal) => {
    const row = signals[signal];
    const trend = row && trendOf(row);
    return row !== undefined && trend !== undefined && (isDanger(row.state) || isNearEviction(trend));
  });
}

async function readFalls(question: NodesQuestion): Promise<FallSince> {
  const mountPoints = question.nodes.flatMap((ranked) =>
    tightSignals(ranked).flatMap((signal) =>
      signal === 'memory.available' ? [] : (mountOf(ranked.node.diskAndPids, signal)?.mountPoint ?? []),
    ),
  );
  const [usage, available] = await Promise.all([
    readNodeUsage('node_waits', question),
    mountPoints.length === 0 ? undefined : readAvailable([...new Set(mountPoints)], question),
  ]);
  return (ranked, signal) => {
    if (signal === 'memory.available') return fallSince(ranked, usage.get(keyOfNode(ranked)) ?? {});
    const mountPoint = mountOf(ranked.node.diskAndPids, signal)?.mountPoint;
    const then = available?.get(joinKey(keyOfNode(ranked), mountPoint, availableField(signal)));
    return subtract(then, ranked.signals[signal]?.available);
  };
}

interface Period {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** Answers an instant query at any step of a period from one range query. */
function answeringFromRange(client: PrometheusClient, period: Period): PrometheusClient {
  const answers = new Map<string, Promise<Answer<Series>>>();
  return {
    range: (query) => client.range(query),
    async instant({ id, query, timeMs }) {
      const answer = await answers.getOrInsertComputed(query, () => client.range({ id, query, ...period }));
      const rows = answer.rows.flatMap(({ labels, timesMs, values }) => {
        const value = values[timesMs.indexOf(timeMs)];
        return value === undefined ? [] : { labels, value };
      });
      return { rows, notices: [] };
    },
  };
}
