/**
 * With `--metrics.compact`, most pods only get series for their rank, group and ratio. This file chooses the pods that get more,
 * because the default alerts and panels show them.
 */

import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { leadsOrder } from '../../../base/kubelet/place.ts';
import { importantPriority } from '../../../explain/advice/nodes/node-state.ts';
import { comparableDistance, nearestFirst } from '../../../explain/advice/threats/threat.ts';
import { NameMap } from '../../../rank/cluster/names/name-map.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { ownerTextLookup } from '../../../rank/cluster/workloads/workload.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isDanger } from '../../../rank/ranking/worst-signal.ts';
import { podDanger, podsInDanger } from '../../answers/signals/nearest-threat.ts';
import type { NodeWithDanger } from './threat-gauges.ts';

/** A group of extra series for a pod. `detailsOf` in compact-gauges.ts lists the gauges of each. */
export type Detail = 'usage' | 'order' | 'peak' | 'sizing';

/** A pod keeps a detail this long after it was last chosen, so that its series don't come and go. */
export const holdMs = 3_600_000;

/** How many pods each refresh chooses: on each node by usage, by rank and by danger, and in each cluster. */
const chosenPods = { largest: 3, first: 1, firstInDanger: 3, ofCluster: 10 } as const;

/** The most pods per node, workload or cluster that may have a detail. Without a cap, the choices of an hour would add up. */
export const maxHeldPods = { node: 6, workload: 1, cluster: 30 } as const;

/** The pods of one workload. */
type Replicas = readonly [RankedPod, ...RankedPod[]];

export interface PodsAtRisk {
  /** Whether a pod has this detail, or any detail if none is given. */
  has(ranked: RankedPod, detail?: Detail): boolean;
}

/** Call it once for each snapshot. It remembers the pods that it chose. */
export type ChoosePods = (snapshot: Snapshot, nodes: readonly NodeWithDanger[]) => PodsAtRisk;

/**
 * Why a pod has a detail. Each reason has its own cap, so choices for a cluster don't compete with those for nodes and workloads.
 */
type Reason = Detail | 'orderInCluster' | 'sizingInCluster';

const reasonsFor: Readonly<Record<Detail, readonly Reason[]>> = {
  usage: ['usage'],
  order: ['order', 'orderInCluster'],
  peak: ['peak'],
  sizing: ['sizing', 'sizingInCluster'],
};

/** For one pod, the time in milliseconds at which each reason expires. */
type Ends = Partial<Record<Reason, number>>;

/** A chosen pod, stored by name so that the choice carries over to the next snapshot, and to a pod that returns. */
interface Remembered extends Pick<Pod, 'cluster' | 'namespace' | 'name'> {
  readonly ends: Ends;
}

interface Holder extends Pick<PodsAtRisk, 'has'> {
  readonly remembered: readonly Remembered[];
  isHeld(ranked: RankedPod, reason: Reason): boolean;
  hold(ranked: RankedPod, reason: Reason): void;
}

export function createPodChooser(): ChoosePods {
  let remembered: readonly Remembered[] = [];
  return ({ evaluatedAtMs }, nodes) => {
    const pods = nodes.flatMap(({ ranked }) => ranked.pods);
    const holder = holderAt(evaluatedAtMs, pods, remembered);
    const workloads = byWorkload(pods);
    const clusters = Map.groupBy(
      nodes.map(({ ranked }) => ranked),
      ({ node }) => node.cluster ?? '',
    );
    for (const node of nodes) chooseOnNode(node, holder);
    for (const replicas of workloads) chooseInWorkload(replicas, holder);
    for (const cluster of clusters.values()) chooseInCluster(cluster, holder);
    remembered = holder.remembered;
    return { has: holder.has };
  };
}

function byWorkload(pods: readonly RankedPod[]): readonly Replicas[] {
  const keyOf = ownerTextLookup();
  return [...Map.groupBy(pods, ({ pod }) => keyOf(pod)).values()].filter(
    (some): some is [RankedPod, ...RankedPod[]] => some.length > 0,
  );
}

function holderAt(nowMs: number, pods: readonly RankedPod[], earlier: readonly Remembered[]): Holder {
  const remembered = earlier.filter(({ ends }) => Object.values(ends).some((endMs) => endMs > nowMs));
  const byName = new NameMap<Ends>();
  for (const { cluster, namespace, name, ends } of remembered)
    byName.within(cluster, namespace).set(name, ends);
  const held = new Map<RankedPod, Ends>();
  for (const ranked of pods) {
    const ends = byName.get(ranked.pod.cluster, ranked.pod.namespace, ranked.pod.name);
    if (ends !== undefined) held.set(ranked, ends);
  }
  const isHeld = (ranked: RankedPod, reason: Reason): boolean => (held.get(ranked)?.[reason] ?? 0) > nowMs;
  return {
    remembered,
    isHeld,
    has(ranked, detail) {
      const ends = held.get(ranked);
      if (ends === undefined) return false;
      return detail === undefined || reasonsFor[detail].some((reason) => (ends[reason] ?? 0) > nowMs);
    },
    hold(ranked, reason) {
      let ends = held.get(ranked);
      if (ends === undefined) {
        ends = {};
        held.set(ranked, ends);
        const { cluster, namespace, name } = ranked.pod;
        remembered.push({ cluster, namespace, name, ends });
      }
      ends[reason] = nowMs + holdMs;
    },
  };
}

interface Choice {
  readonly reason: Reason;
  readonly chosen: readonly RankedPod[];
  /** All pods of the same node, workload or cluster. At most `most` of them get series for this reason. */
  readonly among: readonly RankedPod[];
  readonly most: number;
}

function admit({ isHeld, hold }: Holder, { reason, chosen, among, most }: Choice): void {
  let room: number | undefined;
  for (const ranked of chosen) {
    if (!isHeld(ranked, reason)) {
      room ??= most - among.filter((one) => isHeld(one, reason)).length;
      if (room-- <= 0) continue;
    }
    hold(ranked, reason);
  }
}

/** The `count` items with the highest known score, without sorting all. */
function highest<Item>(
  items: readonly Item[],
  count: number,
  scoreOf: (item: Item) => number | undefined,
): Item[] {
  const best: { item: Item; score: number }[] = [];
  for (const item of items) {
    const score = scoreOf(item);
    if (score === undefined || score <= (best[count - 1]?.score ?? Number.NEGATIVE_INFINITY)) continue;
    best.splice(best.findLastIndex((one) => one.score >= score) + 1, 0, { item, score });
    if (best.length > count) best.pop();
  }
  return best.map(({ item }) => item);
}

function chooseOnNode({ ranked: node, danger }: NodeWithDanger, holder: Holder): void {
  const { pods } = node;
  const onNode = { among: pods, most: maxHeldPods.node };
  const first = pods.slice(0, chosenPods.first).filter(({ now }) => now.rank !== undefined);
  const nearest = isDanger(danger.state)
    ? podsInDanger(node)
        .sort((a, b) => nearestFirst(a.danger, b.danger))
        .slice(0, chosenPods.firstInDanger)
        .map(({ ranked }) => ranked)
    : [];
  // The next pod of a node in danger is always exported, even above the cap.
  if (nearest[0] !== undefined) holder.hold(nearest[0], 'order');
  admit(holder, { reason: 'order', chosen: [...nearest, ...first], ...onNode });
  admit(holder, { reason: 'peak', chosen: pods.filter(({ peak }) => leadsOrder(peak)), ...onNode });
  // On a node in danger, export the usage of all pods: any of them can be the one that fills it, and the alert names that pod.
  const watched = isDanger(node.signals['memory.available'].state)
    ? pods
    : highest(pods, chosenPods.largest, ({ now }) => now.usageBytes);
  for (const ranked of watched) holder.hold(ranked, 'usage');
}

/** How far a pod's peak is above its request. Undefined if that is unknown, or the pod is never evicted. */
function excessOf({ pod, peak }: RankedPod): number | undefined {
  if (peak.usageBytes === undefined || pod.requestBytes === undefined || isCriticalPod(pod)) return undefined;
  return peak.usageBytes - pod.requestBytes;
}

/** Chooses the pod whose peak is furthest over its request. */
function chooseInWorkload(pods: readonly RankedPod[], holder: Holder): void {
  const chosen = highest(pods, 1, excessOf).filter((one) => (excessOf(one) ?? 0) > 0);
  admit(holder, { reason: 'sizing', chosen, among: pods, most: maxHeldPods.workload });
}

/** Chooses the pods for the first rows of the dashboard tables "Important pods by nearest danger" and "Pods". */
function chooseInCluster(nodes: readonly RankedNode[], holder: Holder): void {
  const { ofCluster } = chosenPods;
  const important = nodes.flatMap((node) =>
    node.pods.flatMap((ranked) => {
      const danger =
        (ranked.pod.priority ?? -Infinity) >= importantPriority ? podDanger({ node, ranked }) : undefined;
      return danger === undefined ? [] : [{ ranked, danger }];
    }),
  );
  const closest = highest(important, ofCluster, ({ danger }) => -comparableDistance(danger));
  const inCluster = { among: nodes.flatMap((node) => node.pods), most: maxHeldPods.cluster };
  admit(holder, { reason: 'orderInCluster', chosen: closest.map(({ ranked }) => ranked), ...inCluster });
  admit(holder, {
    reason: 'sizingInCluster',
    chosen: highest(inCluster.among, ofCluster, excessOf),
    ...inCluster,
  });
}
