/**
 * Asks for the allocatable, requested and used amounts of nodes at the same moments.
 *
 * Allocatable and used memory are sampled every 5 minutes, or every 30 above 1,000 nodes. Requests are sampled every 5
 * minutes up to 333 pods, 15 up to 1,000, 30 up to 2,000, and 60 above that.
 */

import pLimit from 'p-limit';
import { finishInBackground } from '../../base/foundation/background.ts';
import { hourMs, minuteMs } from '../../base/foundation/time.ts';
import type { Labels } from '../../base/prometheus/client.ts';
import { nodeFinder } from '../../rank/cluster/join/nodes.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import type { NodeTraits } from '../../rank/cluster/pools/pools.ts';
import { allocatableQuery, hostsQuery, nodeUsageSources } from '../../rank/inputs/pools/pool-queries.ts';
import { askInPeriods, askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { NodeSeries } from '../../rank/ledger/node-week.ts';
import { momentColumns, type PoolWeek, poolWeekOf } from '../../rank/ledger/pool-week.ts';
import { readNodeLives } from './lives.ts';
import { maxNodeHours, readPart, type WeekQuestion } from './read-week.ts';
import { askRequests } from './requests.ts';
import { askSteps, type StepsQuestion } from './steps.ts';

export interface ClusterSize {
  readonly nodes: number;
  readonly pods: number;
}

type NodesQuestion = WeekQuestion & StepsQuestion;

interface SizedNode extends NodeSeries {
  readonly cluster: string | undefined;
  readonly labels: Labels;
}

/** One query of requests evaluates at most this many pods times steps. */
const maxPodSteps = 72_000;
const requestQueriesAtOnce = 2;
/** Requests have series for each container, so a larger cluster has fewer steps. Its sums are also smoother. */
const maxPodStepsPerHour = 4_000;

interface MomentSteps {
  readonly usageMs: number;
  readonly requestsMs: number;
}

export function momentSteps({ nodes, pods }: ClusterSize): MomentSteps {
  const usageMinutes = nodes > 1_000 ? 30 : 5;
  const requestMinutes = [5, 15, 30].find((minutes) => (pods * 60) / minutes <= maxPodStepsPerHour) ?? 60;
  return { usageMs: usageMinutes * minuteMs, requestsMs: Math.max(usageMinutes, requestMinutes) * minuteMs };
}

/** @param current the traits of today's nodes. @throws PrometheusError */
export async function readPoolWeek(
  question: WeekQuestion,
  { nodes, pods }: ClusterSize,
  current: ReadonlyMap<string, NodeTraits>,
): Promise<PoolWeek> {
  const { week, timeMs, windowMs } = question;
  const { usageMs, requestsMs } = momentSteps({ nodes, pods });
  const requestHours = (maxPodSteps / pods) * (requestsMs / hourMs);
  await readNodeLives(question, nodes);
  await readPart(question, {
    part: 'moments',
    hoursAtOnce: Math.min(8 * 24, maxNodeHours / nodes, maxPodSteps / pods),
    async ask(hours) {
      const usageQuestion = { ...question, hours, stepMs: usageMs };
      const sizes = await askSizes(usageQuestion);
      if (sizes.length === 0) return [];
      const [requests, usage] = await Promise.all([
        pLimit(requestQueriesAtOnce).map(rangesOf(hoursIn(hours), requestHours), (range) =>
          askRequests({ ...question, hours: range, stepMs: requestsMs }),
        ),
        askUsage(usageQuestion, sizes),
      ]);
      return [...sizes, ...requests.flat(), ...usage];
    },
    isComplete: (columns) =>
      columns.has(`${momentColumns.requests}memory`) &&
      (columns.has(momentColumns.podsUsage) || columns.has(momentColumns.nodeUsage)),
  });
  return finishInBackground(poolWeekOf(week, current, { startMs: timeMs - windowMs, endMs: timeMs }));
}

/** Usage that only has to be known once, for the weeks before the window, is sampled this often at most. */
const earlierStepMs = 15 * minuteMs;

/** Like `readPoolWeek`, but without requests. @throws PrometheusError */
export async function readPoolUsage(
  question: WeekQuestion,
  nodes: number,
  current: ReadonlyMap<string, NodeTraits>,
): Promise<PoolWeek> {
  const { week, timeMs, windowMs } = question;
  const stepMs = Math.max(earlierStepMs, momentSteps({ nodes, pods: 0 }).usageMs);
  await readNodeLives(question, nodes);
  if (week.nodes.size > 0)
    await readPart(question, {
      part: 'moments',
      hoursAtOnce: (3 * maxNodeHours) / nodes,
      async ask(hours) {
        const sizes = await askSizes({ ...question, hours, stepMs });
        return sizes.length === 0
          ? []
          : [...sizes, ...(await askUsage({ ...question, hours, stepMs }, sizes))];
      },
      isComplete: () => true,
    });
  return finishInBackground(poolWeekOf(week, current, { startMs: timeMs - windowMs, endMs: timeMs }));
}

async function askSizes(question: StepsQuestion): Promise<readonly SizedNode[]> {
  const { scope, stepMs } = question;
  const keys = scope.labels.ksm;
  return (await askSteps(allocatableQuery(scope), question)).map((series) => {
    const cluster = clusterOf(series, keys);
    const key = joinKey(cluster, series.labels[keys.node]);
    return { ...series, cluster, key, column: momentColumns.allocatable, stepMs };
  });
}

/**
 * Each node's usage comes from the first source that has the node. Containers are summed only if a cluster has no other source.
 */
async function askUsage(
  question: NodesQuestion,
  nodes: readonly SizedNode[],
): Promise<readonly NodeSeries[]> {
  const nodesOf = await askNodeNames(question, nodes);
  const usage: NodeSeries[] = [];
  for (const { query, of } of nodeUsageSources(question.scope)) {
    const found = new Set(usage.map(({ key }) => key));
    const clusters = new Set(nodes.filter(({ key }) => found.has(key)).map(({ cluster }) => cluster));
    if (nodes.every(({ key, cluster }) => (of === 'containers' ? clusters.has(cluster) : found.has(key))))
      break;
    const column = of === 'node' ? momentColumns.nodeUsage : momentColumns.podsUsage;
    for (const { labels, timesMs, values } of await askSteps(query, question))
      for (const key of nodesOf(labels))
        if (!found.has(key)) usage.push({ key, column, stepMs: question.stepMs, timesMs, values });
  }
  return usage;
}

/**
 * Returns a function that finds the nodes of a series. A series with only an address belongs to every node that had that address,
 * and each of those counts only while it existed.
 */
async function askNodeNames(
  question: NodesQuestion,
  nodes: readonly SizedNode[],
): Promise<(labels: Labels) => readonly string[]> {
  const { week, scope, hours } = question;
  const { ksm, cadvisor } = scope.labels;
  const periods = await askInPeriods(hours, ({ first, last }) => {
    const atEnd = { ...question, timeMs: Math.min(question.timeMs, last * hourMs) };
    return askSamples('pool_week', hostsQuery(scope, `${last - first + 1}h`), atEnd);
  });
  const hosts = periods.flat();
  const addressOf = (key: string): string => week.nodes.get(key)?.life?.traits?.address ?? '';
  const info = nodes.map(({ key, labels }) => ({
    labels: { ...labels, internal_ip: addressOf(key) },
    value: 1,
  }));
  const findNode = nodeFinder({ samples: info, keys: ksm }, { samples: hosts, keys: cadvisor });
  const byAddress = Map.groupBy(nodes, ({ cluster, key }) => joinKey(cluster, addressOf(key)));
  return (labels) => {
    const key = findNode({ labels, value: 0 }, cadvisor);
    if (key === undefined) return [];
    if (labels[cadvisor.node] || addressOf(key) === '') return [key];
    return (
      byAddress.get(joinKey(clusterOf({ labels }, cadvisor), addressOf(key)))?.map((node) => node.key) ?? []
    );
  };
}
