import { sentences } from '../../../base/foundation/words.ts';
import { earliest, isRankOpen } from '../../../base/kubelet/place.ts';
import type { Labels } from '../../../base/prometheus/client.ts';
import { killFix } from '../../../explain/advice/remedies/kill-fix.ts';
import { killsBeganText } from '../../../explain/advice/words/kill-wording.ts';
import { noAlertState, type ServedSnapshot } from '../../../explain/dangers/alert-state.ts';
import { endDangers } from '../../../explain/dangers/end-dangers.ts';
import { stepFor } from '../../../explain/dangers/steps.ts';
import { sizingOfKill } from '../../../explain/incidents/kill-sizing.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import type { JudgedWorkload } from '../../../plan/review/excess.ts';
import type { NearMemoryLimit } from '../../../rank/cluster/pods/memory-limits.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import { kernelOrder } from '../../../rank/ranking/kernel-order.ts';
import { isEvictionOff } from '../../../rank/ranking/memory-eviction.ts';
import { clustersIn, type RankedNode, type RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { workloadStandings } from '../../../rank/ranking/workload-standings.ts';
import {
  countdownGauges,
  evictionGauges,
  killCounters,
  killGauges,
  progressGauges,
  waitGauges,
} from './alert-gauges.ts';
import { capacityGauges, namespaceFits, namespaceGauges } from './capacity-gauges.ts';
import { totalGauges } from './cluster-gauges.ts';
import { compactClusterGauges, compactNodeGauges, compactPodParts, type PodPart } from './compact-gauges.ts';
import { containerGauges } from './container-gauges.ts';
import { dangerListGauges, listedDangers, subjectLabels } from './danger-list-gauges.ts';
import { enabledGauges } from './disabled.ts';
import { excessGauges, readinessGauges } from './excess-gauges.ts';
import { kernelGauges } from './kernel-gauges.ts';
import { nodeGauges } from './node-gauges.ts';
import { clusterOverviews, overviewGauges } from './overview-gauges.ts';
import { type PackedText, packText } from './packed-text.ts';
import { planGauges, plannedWorkloads } from './plan-gauges.ts';
import { podGauges } from './pod-gauges.ts';
import type { ChoosePods } from './pods-at-risk.ts';
import { renderGauges } from './render-gauges.ts';
import { savingGauges, savingWorkloads } from './saving-gauges.ts';
import { clusterSumGauges, judgedWorkloads, workloadSumGauges } from './sum-gauges.ts';
import { podTeamGauges, podTeams, workloadTeamGauges, workloadTeams } from './team-gauges.ts';
import { TextWriter } from './text-writer.ts';
import { exportedPodsInDanger, nodeDangerGauges, podDangerGauges, withDangers } from './threat-gauges.ts';
import { standingGauges, workloadGaugesFor } from './workload-gauges.ts';

/** `renderSnapshot`, compressed. */
export function packSnapshot(
  snapshot: ServedSnapshot,
  maxRank: number,
  disabled: readonly string[],
  choosePods?: ChoosePods,
): Promise<PackedText> {
  return packText(
    renderSnapshot(snapshot, maxRank, disabled, choosePods, new TextWriter({ reusesPieces: true })),
  );
}

/**
 * Yields all series about pods, nodes and workloads in Prometheus' text format, in chunks. prom-client would be many times slower.
 * @param maxRank only pods within this rank on either basis; 0 = all.
 * @param disabled the value of `--metrics.disable`.
 * @param choosePods only with `--metrics.compact`.
 */
export function* renderSnapshot(
  snapshot: ServedSnapshot,
  maxRank = 0,
  disabled: readonly string[] = [],
  choosePods?: ChoosePods,
  text = new TextWriter(),
): Generator<Buffer, void> {
  const { nodes, hasClusterLabel, alertState = noAlertState } = snapshot;
  const within = (cluster: string | undefined, labels: Labels = {}): Labels =>
    hasClusterLabel ? { cluster: cluster ?? '', ...labels } : labels;
  const labelsOfPod = ({ pod: { cluster, namespace, name, node } }: Pick<RankedPod, 'pod'>): Labels =>
    within(cluster, { namespace, pod: name, node });
  const labelsOfWorkload = ({ cluster, namespace, kind, name }: WorkloadKey): Labels =>
    within(cluster, { namespace, workload_kind: kind, workload: name });
  const dangers = withDangers(nodes);
  const listed = listedDangers(snapshot);
  const atRisk = choosePods?.(snapshot, dangers);
  const pods = nodes.flatMap((node) => node.pods).filter((pod) => isExported(pod, maxRank));
  const parts: readonly PodPart[] = atRisk ? compactPodParts(pods, atRisk) : [[podGauges, pods]];
  for (const [gauges, some] of parts)
    yield* renderGauges(enabledGauges(gauges, disabled), some, labelsOfPod, text);
  yield* renderGauges(
    enabledGauges(kernelGauges, disabled),
    nodes
      .filter(isEvictionOff)
      .flatMap((node) => kernelOrder(node).filter(({ rank }) => maxRank === 0 || rank <= maxRank)),
    labelsOfPod,
    text,
  );
  yield* renderGauges<NearMemoryLimit & Pick<RankedNode, 'node'>>(
    enabledGauges(containerGauges, disabled),
    nodes.flatMap(({ node }) => (node.nearMemoryLimits ?? []).map((limit) => ({ ...limit, node }))),
    ({ namespace, pod, node, container }) =>
      within(node.cluster, { namespace, pod, node: node.name, container }),
    text,
  );
  yield* renderGauges(
    enabledGauges(countdownGauges, disabled),
    alertState.countdowns,
    ({ cluster, namespace, pod, node, container }) => within(cluster, { namespace, pod, node, container }),
    text,
  );
  yield* renderGauges(
    enabledGauges(podDangerGauges, disabled),
    exportedPodsInDanger(dangers, maxRank, atRisk && ((ranked) => atRisk.has(ranked, 'order'))),
    ({ ranked }) => labelsOfPod(ranked),
    text,
  );
  yield* renderGauges(
    enabledGauges(dangerListGauges, disabled),
    listed,
    ({ danger }) => within(danger.cluster, subjectLabels(danger)),
    text,
  );
  yield* renderGauges(
    enabledGauges(nodeDangerGauges, disabled),
    dangers,
    ({ ranked: { node } }) => within(node.cluster, { node: node.name }),
    text,
  );
  yield* renderGauges(
    enabledGauges(atRisk ? compactNodeGauges(atRisk) : nodeGauges, disabled),
    nodes,
    ({ node: { cluster, name } }) => within(cluster, { node: name }),
    text,
  );
  yield* renderGauges(
    enabledGauges(waitGauges, disabled),
    alertState.nodes,
    ({ cluster, node }) => within(cluster, { node }),
    text,
  );
  yield* renderGauges(
    enabledGauges(evictionGauges, disabled),
    alertState.evictions,
    ({ cluster, node }) => within(cluster, { node }),
    text,
  );
  yield* renderGauges(
    enabledGauges(workloadGaugesFor(snapshot.windowSeconds), disabled),
    snapshot.workloads,
    ({ workload }) => labelsOfWorkload(workload),
    text,
  );
  yield* renderGauges(
    enabledGauges(standingGauges, disabled),
    workloadStandings(snapshot),
    ({ workload }) => labelsOfWorkload(workload),
    text,
  );
  yield* renderGauges(
    enabledGauges(planGauges, disabled),
    plannedWorkloads(snapshot),
    ({ summary }) => labelsOfWorkload(summary.workload),
    text,
  );
  yield* renderGauges(
    enabledGauges(savingGauges, disabled),
    savingWorkloads(snapshot),
    ({ summary }) => labelsOfWorkload(summary.workload),
    text,
  );
  const killed = endDangers({ ...snapshot, recentEnds: alertState.kills });
  yield* renderGauges(
    enabledGauges(workloadTeamGauges, disabled),
    workloadTeams(
      snapshot,
      killed.flatMap(({ workload }) => workload ?? []),
    ),
    ({ subject }) => labelsOfWorkload(subject),
    text,
  );
  yield* renderGauges(
    enabledGauges(podTeamGauges, disabled),
    podTeams(snapshot),
    ({ subject }) => labelsOfPod({ pod: subject }),
    text,
  );
  yield* renderGauges(
    enabledGauges(killGauges, disabled),
    killed.map((danger) => {
      const last = danger.ends[0] as PodEnd;
      const sizing = sizingOfKill(last, snapshot);
      const fix = sentences(killsBeganText(sizing.summary), killFix(last, sizing)).join(' ');
      return { danger, step: stepFor(danger, snapshot), fix };
    }),
    ({ danger }) => labelsOfWorkload(danger.workload as WorkloadKey),
    text,
  );
  yield* renderGauges(
    enabledGauges(killCounters, disabled),
    alertState.killCounts.counts,
    ({ workload }) => labelsOfWorkload(workload),
    text,
  );
  const judged = judgedWorkloads(snapshot);
  yield* renderGauges<JudgedWorkload>(
    enabledGauges(workloadSumGauges, disabled),
    // A family of runs has no replicas and is left out, because its pods are already in the sums of its runs.
    judged.filter(({ summary }) => summary.replicas > 0),
    ({ summary }) => labelsOfWorkload(summary.workload),
    text,
  );
  yield* renderGauges(
    enabledGauges(excessGauges, disabled),
    judged,
    ({ summary }) => labelsOfWorkload(summary.workload),
    text,
  );
  yield* renderGauges(
    enabledGauges(overviewGauges, disabled),
    clusterOverviews(
      snapshot,
      listed.map(({ danger }) => danger),
    ),
    ({ cluster }) => within(cluster),
    text,
  );
  yield* renderGauges(
    enabledGauges({ ...clusterSumGauges, ...(atRisk && compactClusterGauges) }, disabled),
    [...Map.groupBy(nodes, ({ node }) => node.cluster ?? '').values()],
    ([first]) => within(first?.node.cluster),
    text,
  );
  yield* renderGauges(
    enabledGauges(capacityGauges, disabled),
    snapshot.capacity ?? [],
    ({ cluster }) => within(cluster),
    text,
  );
  yield* renderGauges(
    enabledGauges(namespaceGauges, disabled),
    namespaceFits(snapshot),
    ({ cluster, namespace }) => within(cluster, { namespace }),
    text,
  );
  yield* renderGauges(
    enabledGauges(readinessGauges, disabled),
    clustersIn(nodes).map((cluster) => ({ cluster, snapshot })),
    ({ cluster }) => within(cluster),
    text,
  );
  if (!atRisk) yield* renderGauges(enabledGauges(totalGauges, disabled), [snapshot], () => ({}), text);
  yield* renderGauges(
    enabledGauges(progressGauges, disabled),
    [...new Set(nodes.map(({ node }) => node.cluster))].map((cluster) => ({
      cluster,
      known: alertState.known,
    })),
    ({ cluster }) => within(cluster),
    text,
  );
}

function isExported({ now, peak }: RankedPod, maxRank: number): boolean {
  if (maxRank === 0) return true;
  return [now, peak].some((place) => (earliest(place.rank) ?? Infinity) <= maxRank || isRankOpen(place));
}
