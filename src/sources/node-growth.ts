/** Reads how fast the memory of nodes grows. Pods are queried only on the few nodes where they can change the result. */
import { joinKey, podKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { valueAt } from '../foundation/maps.ts';
import { askByName, askSamples, mostByName, type Question } from '../inputs/ask-in-parts.ts';
import { containerLimitQuery, containerUsageQuery } from '../inputs/container-limits.ts';
import type { LabelKeys } from '../inputs/scope.ts';
import { add, nearestThreshold, subtract } from '../kubelet/headroom.ts';
import type { Sample } from '../prometheus/client.ts';
import {
  dependsOnLimits,
  type GrowingContainer,
  type Grown,
  growingContainer,
  isWithinReach,
  projectGrowth,
  spanMinutes,
  trendOf,
} from '../ranking/near-eviction.ts';
import { headroomWith, type NodeUsage } from '../ranking/node-days.ts';
import type { Growth } from '../ranking/signal-row.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { keyOfNode, type NodesQuestion, readNodeUsage } from './node-usage.ts';

/** By `podKey`. */
type PodsGrowth = ReadonlyMap<string | undefined, readonly GrowingContainer[]>;

/** Omits nodes with too much headroom for growth to matter. @throws PrometheusError */
export async function readGrowth(
  question: NodesQuestion,
): Promise<ReadonlyMap<RankedNode, Growth | undefined>> {
  const close = question.nodes
    .flatMap((ranked) => {
      const trend = trendOf(ranked.signals['memory.available']);
      return trend !== undefined && isWithinReach(trend) ? [{ ranked, trend }] : [];
    })
    .sort((a, b) => a.trend.headroom - b.trend.headroom);
  if (close.length === 0) return new Map();
  const nodes = close.map(({ ranked }) => ranked);
  const earlier = await atSpanStarts({ ...question, nodes }, (then) => readNodeUsage('node_growth', then));
  const fallOf = (ranked: RankedNode): Grown =>
    earlier.map((usage) => fallSince(ranked, usage.get(keyOfNode(ranked)) ?? {}));
  const undecided = close.filter(({ ranked, trend }) => {
    const growth = projectGrowth(fallOf(ranked));
    return growth === undefined || dependsOnLimits({ ...trend, growth });
  });
  // Pods beyond the maximum count as having no limit, which errs toward a warning.
  const pods = undecided.flatMap(({ ranked }) => ranked.pods.map(({ pod }) => pod)).slice(0, mostByName);
  const asked = new Set(undecided.map(({ ranked }) => ranked));
  const ofPods = await readPodsGrowth(pods, question);
  return new Map(
    nodes.map((ranked) => {
      const own = asked.has(ranked)
        ? ranked.pods.flatMap(({ pod }) => ofPods.get(joinKey(pod.cluster, pod.namespace, pod.name)) ?? [])
        : [];
      const grown = fallOf(ranked).map((bytes, span) => bytes ?? summedGrowth(own, span));
      return [ranked, projectGrowth(grown, own)];
    }),
  );
}

export function atSpanStarts<Asked extends Question, Answer>(
  question: Asked,
  ask: (then: Asked) => Promise<Answer>,
): Promise<Answer[]> {
  return Promise.all(
    spanMinutes.map((span) => ask({ ...question, timeMs: question.timeMs - span * 60_000 })),
  );
}

function fallSince(ranked: RankedNode, usage: NodeUsage): number | undefined {
  const { headroom } = ranked;
  const then = headroomWith(ranked, usage);
  // Without the cgroup of all pods, they are assumed to have grown as much as the node.
  const podsBytes = then.podsBytes ?? add(headroom.podsBytes, subtract(then.nodeBytes, headroom.nodeBytes));
  return subtract(nearestThreshold({ ...then, podsBytes })?.bytes, nearestThreshold(headroom)?.bytes);
}

function summedGrowth(containers: readonly GrowingContainer[], span: number): number | undefined {
  const known = containers.flatMap(({ grownBytes }) => grownBytes[span] ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, bytes) => sum + bytes);
}

async function readPodsGrowth(pods: readonly Pod[], question: Question): Promise<PodsGrowth> {
  const names = pods.map(({ name }) => name);
  const { ksm, cadvisor } = question.scope.labels;
  async function ask(
    query: typeof containerUsageQuery,
    keys: LabelKeys,
    when: Question,
  ): Promise<ReadonlyMap<string, Sample>> {
    const samples = await askByName(names, (some) =>
      askSamples('node_growth', query(when.scope, some), when),
    );
    return new Map(samples.map((sample) => [containerKey(sample, keys), sample]));
  }
  const [limits, now, earlier] = await Promise.all([
    ask(containerLimitQuery, ksm, question),
    ask(containerUsageQuery, cadvisor, question),
    atSpanStarts(question, (then) => ask(containerUsageQuery, cadvisor, then)),
  ]);
  const byPod = new Map<string | undefined, GrowingContainer[]>();
  for (const [key, sample] of now) {
    const usedBefore = earlier.map((usage) => usage.get(key)?.value);
    const container = growingContainer(sample.value, usedBefore, limits.get(key)?.value);
    valueAt(byPod, podKey(sample, cadvisor), () => []).push(container);
  }
  return byPod;
}

export function containerKey(row: Pick<Sample, 'labels'>, keys: LabelKeys): string {
  return joinKey(podKey(row, keys), row.labels[keys.container]);
}
