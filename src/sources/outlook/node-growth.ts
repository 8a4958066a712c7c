/**
 * Reads how fast the memory of nodes grows. Pods are queried only on the few nodes where they can change the result.
 *
 * When evictrank projects a node's growth, it leaves out the memory that containers take while they start, and lets each
 * container grow only up to its own limit. It makes these corrections for up to 1,000 pods, beginning with the fullest of
 * the growing nodes.
 */

import { add, nearestThreshold, subtract } from '../../base/kubelet/headroom.ts';
import type { Sample } from '../../base/prometheus/client.ts';
import { joinKey, podKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { containerLimitQuery, containerUsageQuery } from '../../rank/inputs/containers/container-limits.ts';
import {
  askByName,
  askSamples,
  maxObjectsByName,
  type Question,
} from '../../rank/inputs/queries/ask-in-parts.ts';
import type { LabelKeys } from '../../rank/inputs/queries/scope.ts';
import { valuesOf } from '../../rank/inputs/workloads/owner-inputs.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import {
  dependsOnContainers,
  type GrowingContainer,
  type GrowthBySpan,
  growingContainer,
  isNewContainer,
  isPastStep,
  isRunningOut,
  isWithinReach,
  lastMinutes,
  projectGrowth,
  recentMinutes,
  spanMinutes,
  trendOf,
  type UsageAgo,
  withRecentRate,
} from '../../rank/ranking/near-eviction.ts';
import { headroomWith, type NodeUsage } from '../../rank/ranking/node-days.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { HourlyGrowth } from '../../rank/ranking/signal-row.ts';
import { tightAmount } from '../../rank/ranking/signal-state.ts';
import type { Trend } from '../../rank/ranking/trend.ts';
import { keyOfNode, type NodesQuestion, readNodeUsage } from './node-usage.ts';

/** Containers are grouped by `podKey`. */
type PodsGrowth = ReadonlyMap<string | undefined, readonly GrowingContainer[]>;

interface NodeTrend {
  readonly ranked: RankedNode;
  readonly trend: Trend;
}

/** How far a node's headroom has fallen. */
interface NodeFall extends NodeTrend {
  readonly fallenBytes: GrowthBySpan;
  /** The headroom that the node has lost since its last scrape. `fallenBytes` leaves it out. */
  readonly sinceScrapeBytes: number | undefined;
}

/** Omits nodes with too much headroom for growth to matter. @throws PrometheusError */
export async function readGrowth(
  question: NodesQuestion,
): Promise<ReadonlyMap<RankedNode, HourlyGrowth | undefined>> {
  const nodes = fullestWithinReach(question.nodes);
  if (nodes.length === 0) return new Map();
  const falls = await readFalls(nodes, question);
  // Pods beyond `maxObjectsByName` are not queried and count as having no limit, which errs toward a warning.
  const near = falls.filter(needsContainers).map(({ ranked }) => ranked);
  const pods = near.flatMap((ranked) => ranked.pods.map(({ pod }) => pod)).slice(0, maxObjectsByName);
  const [podsGrowth, lastUsage] = await Promise.all([
    readPodsGrowth(pods, question),
    near.length === 0
      ? undefined
      : readNodeUsage('node_growth', { ...minutesAgo(question, lastMinutes), nodes: near }),
  ]);
  return new Map(
    falls.map((fall) => [fall.ranked, growthOf(fall, podsGrowth, lastUsage?.get(keyOfNode(fall.ranked)))]),
  );
}

/** The nodes that growth can bring near an eviction, those with the least headroom first. */
function fullestWithinReach(nodes: readonly RankedNode[]): readonly NodeTrend[] {
  return nodes
    .flatMap((ranked) => {
      const trend = trendOf(ranked.signals['memory.available']);
      return trend !== undefined && isWithinReach(trend) ? [{ ranked, trend }] : [];
    })
    .sort((a, b) => a.trend.headroom - b.trend.headroom);
}

async function readFalls(
  trends: readonly NodeTrend[],
  question: NodesQuestion,
): Promise<readonly NodeFall[]> {
  const nodes = trends.map(({ ranked }) => ranked);
  const readUsage = (then: NodesQuestion) => readNodeUsage('node_growth', { ...then, nodes });
  const [earlier, lastScrape] = await Promise.all([
    atSpanStarts(question, readUsage),
    question.isAheadOfStore ? readUsage(question) : undefined,
  ]);
  return trends.map(({ ranked, trend }) => {
    const key = keyOfNode(ranked);
    // The kubelets and an exporter can differ by hundreds of MiB, so growth is measured between scrapes only.
    const sinceScrapeBytes = lastScrape === undefined ? 0 : fallSince(ranked, lastScrape.get(key) ?? {});
    const fallenBytes = earlier.map((usage) =>
      subtract(fallSince(ranked, usage.get(key) ?? {}), sinceScrapeBytes),
    );
    return { ranked, trend, fallenBytes, sinceScrapeBytes };
  });
}

/** Whether the starts and limits of its containers can change the result, or must stand in for the node's own samples. */
function needsContainers({ trend, fallenBytes }: NodeFall): boolean {
  const growth = projectGrowth(fallenBytes);
  return growth === undefined || dependsOnContainers({ ...trend, growth });
}

/** Projects a node's growth, and names the pod that causes most of it, if there is one. */
function growthOf(
  fall: NodeFall,
  podsGrowth: PodsGrowth,
  lastUsage: NodeUsage = {},
): HourlyGrowth | undefined {
  const { ranked, trend, fallenBytes, sinceScrapeBytes } = fall;
  const podKeys = needsContainers(fall) ? ranked.pods.map(({ pod }) => keyOfPod(pod)) : [];
  const containers = podKeys.flatMap((key) => podsGrowth.get(key) ?? []);
  const grownBytes = fallenBytes.map((bytes, span) => bytes ?? summedGrowth(containers, span));
  const growth = projectGrowth(grownBytes, containers);
  if (hasJumped({ ...trend, growth }, sinceScrapeBytes)) return undefined;
  if (wasRelieved(trend, grownBytes, sinceScrapeBytes)) return undefined;
  if (growth === undefined) return undefined;
  const cause = podKeys.find((key) => causesGrowth(podsGrowth.get(key) ?? [], growth));
  const lastBytes = subtract(fallSince(ranked, lastUsage), sinceScrapeBytes);
  if (isRunningOut({ ...trend, growth }) && isPastStep(grownBytes, lastBytes)) return undefined;
  return withRecentRate(
    cause ? { ...growth, podKey: cause } : growth,
    trend,
    grownBytes,
    lastBytes,
    containers,
  );
}

/**
 * Returns whether the node has become tight since its last scrape, although its past growth predicts no
 * eviction. Its growth then counts as unknown, so that it is not reported as steady.
 */
function hasJumped(trend: Trend, sinceScrapeBytes = 0): boolean {
  const tightBytes = tightAmount(trend.capacity);
  return (
    trend.headroom < tightBytes && trend.headroom + sinceScrapeBytes >= tightBytes && !isRunningOut(trend)
  );
}

/**
 * Returns whether the node has freed much memory since its last scrape, and more than it had gained in the
 * shortest span. The container that grew may then be gone, so the growth counts as unknown.
 */
function wasRelieved({ capacity }: Trend, [recentBytes = 0]: GrowthBySpan, sinceScrapeBytes = 0): boolean {
  return -sinceScrapeBytes > Math.max(tightAmount(capacity), recentBytes);
}

function causesGrowth(containers: readonly GrowingContainer[], ofNode: HourlyGrowth): boolean {
  const grown = spanMinutes.map((_minutes, span) => summedGrowth(containers, span));
  return ofNode.expected > 0 && (projectGrowth(grown, containers)?.expected ?? 0) > ofNode.expected / 2;
}

export function atSpanStarts<SomeQuestion extends Question, Answer>(
  question: SomeQuestion,
  ask: (then: SomeQuestion) => Promise<Answer>,
): Promise<Answer[]> {
  return Promise.all(spanMinutes.map((span) => ask(minutesAgo(question, span))));
}

/** Looks back with `offset` instead of another evaluation time, so that queries about several times can share a request. */
export function minutesAgo<SomeQuestion extends Question>(
  question: SomeQuestion,
  minutes: number,
): SomeQuestion {
  return minutes === 0 ? question : { ...question, scope: { ...question.scope, offset: `${minutes}m` } };
}

/** By how much the headroom has fallen since the node had this usage. */
export function fallSince(ranked: RankedNode, usage: NodeUsage): number | undefined {
  const { headroom } = ranked;
  const then = headroomWith(ranked, usage);
  // Without the cgroup of all pods, the pods are assumed to have grown as much as the node.
  const podsBytes = then.podsBytes ?? add(headroom.podsBytes, subtract(then.nodeBytes, headroom.nodeBytes));
  return subtract(nearestThreshold({ ...then, podsBytes })?.bytes, nearestThreshold(headroom)?.bytes);
}

function summedGrowth(containers: readonly GrowingContainer[], span: number): number | undefined {
  const known = containers.flatMap(({ grownBytes }) => grownBytes[span] ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, bytes) => sum + bytes);
}

async function readPodsGrowth(pods: readonly Pod[], question: Question): Promise<PodsGrowth> {
  const { scope } = question;
  const { ksm, cadvisor } = scope.labels;
  const usage = new Map<number, ReadonlyMap<string, Sample>>();
  async function readUsage(names: readonly string[], minutes: number): Promise<void> {
    const then = minutesAgo(question, minutes);
    const samples = await askByName(names, (some) =>
      askSamples('node_growth', containerUsageQuery(then.scope, some), then),
    );
    usage.set(minutes, byContainer(samples, cadvisor));
  }
  const usageOf =
    (key: string): UsageAgo =>
    (minutes) =>
      usage.get(minutes)?.get(key)?.value;

  const names = pods.map(({ name }) => name);
  const [limitSamples] = await Promise.all([
    askByName(names, (some) => askSamples('node_growth', containerLimitQuery(scope, some), question)),
    ...[0, ...spanMinutes].map((minutes) => readUsage(names, minutes)),
  ]);
  const now = [...(usage.get(0) ?? [])];
  const newOnes = now.filter(([key]) => isNewContainer(usageOf(key))).map(([, sample]) => sample);
  await Promise.all(recentMinutes.map((minutes) => readUsage(valuesOf(newOnes, cadvisor.pod), minutes)));

  const limits = byContainer(limitSamples, ksm);
  const byPod = new Map<string | undefined, GrowingContainer[]>();
  for (const [key, sample] of now) {
    const container = growingContainer(usageOf(key), limits.get(key)?.value);
    byPod.getOrInsertComputed(podKey(sample, cadvisor), () => []).push(container);
  }
  return byPod;
}

function byContainer(samples: readonly Sample[], keys: LabelKeys): ReadonlyMap<string, Sample> {
  return new Map(samples.map((sample) => [containerKey(sample, keys), sample]));
}

export function containerKey(row: Pick<Sample, 'labels'>, keys: LabelKeys): string {
  return joinKey(podKey(row, keys), row.labels[keys.container]);
}
