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
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { workloadStandings } from '../../../rank/ranking/workload-standings.ts';
import {
  countdownGauges,
  evictionGauges,
  killCounters,
  killGauges,
  progressGauges,
  waitGauges,
} from './alert-gauges.ts';
import { capacityGauges, namespaceFits, namespaceGauges, summarizedCapacity } from './capacity-gauges.ts';
import { totalGauges } from './cluster-gauges.ts';
import { compactClusterGauges, compactNodeGauges, compactPodParts, type PodPart } from './compact-gauges.ts';
import { containerGauges } from './container-gauges.ts';
import { dangerListGauges, listedDangers, subjectLabels } from './danger-list-gauges.ts';
import { enabledGauges } from './disabled.ts';
import { excessGauges, readinessGauges } from './excess-gauges.ts';
import type { Gauge } from './gauge.ts';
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
  const labelsOfSummary = ({ summary }: { readonly summary: WorkloadSummary }): Labels =>
    labelsOfWorkload(summary.workload);
  const labelsOfCluster = ({ cluster }: { readonly cluster?: string | undefined }): Labels => within(cluster);
  function render<Subject>(
    gauges: Readonly<Record<string, Gauge<Subject>>>,
    subjects: readonly Subject[],
    labelsOf: (subject: Subject) => Labels,
  ): Generator<Buffer, void> {
    return renderGauges(enabledGauges(gauges, disabled), subjects, labelsOf, text);
  }

  const dangers = withDangers(nodes);
  const listed = listedDangers(snapshot);
  const atRisk = choosePods?.(snapshot, dangers);
  const pods = nodes.flatMap((node) => node.pods).filter((pod) => isExported(pod, maxRank));
  const parts: readonly PodPart[] = atRisk ? compactPodParts(pods, atRisk) : [[podGauges, pods]];
  for (const [gauges, some] of parts) yield* render(gauges, some, labelsOfPod);
  yield* render(
    kernelGauges,
    nodes
      .filter(isEvictionOff)
      .flatMap((node) => kernelOrder(node).filter(({ rank }) => maxRank === 0 || rank <= maxRank)),
    labelsOfPod,
  );
  yield* render<NearMemoryLimit & Pick<RankedNode, 'node'>>(
    containerGauges,
    nodes.flatMap(({ node }) => (node.nearMemoryLimits ?? []).map((limit) => ({ ...limit, node }))),
    ({ namespace, pod, node, container }) =>
      within(node.cluster, { namespace, pod, node: node.name, container }),
  );
  yield* render(countdownGauges, alertState.countdowns, ({ cluster, namespace, pod, node, container }) =>
    within(cluster, { namespace, pod, node, container }),
  );
  yield* render(
    podDangerGauges,
    exportedPodsInDanger(dangers, maxRank, atRisk && ((ranked) => atRisk.has(ranked, 'order'))),
    ({ ranked }) => labelsOfPod(ranked),
  );
  yield* render(dangerListGauges, listed, ({ danger }) => within(danger.cluster, subjectLabels(danger)));
  yield* render(nodeDangerGauges, dangers, ({ ranked: { node } }) =>
    within(node.cluster, { node: node.name }),
  );
  yield* render(atRisk ? compactNodeGauges(atRisk) : nodeGauges, nodes, ({ node: { cluster, name } }) =>
    within(cluster, { node: name }),
  );
  yield* render(waitGauges, alertState.nodes, ({ cluster, node }) => within(cluster, { node }));
  yield* render(evictionGauges, alertState.evictions, ({ cluster, node }) => within(cluster, { node }));
  yield* render(workloadGaugesFor(snapshot.windowSeconds), snapshot.workloads, ({ workload }) =>
    labelsOfWorkload(workload),
  );
  yield* render(standingGauges, workloadStandings(snapshot), ({ workload }) => labelsOfWorkload(workload));
  yield* render(planGauges, plannedWorkloads(snapshot), labelsOfSummary);
  yield* render(savingGauges, savingWorkloads(snapshot), labelsOfSummary);
  const killed = endDangers({ ...snapshot, recentEnds: alertState.kills });
  yield* render(
    workloadTeamGauges,
    workloadTeams(
      snapshot,
      killed.flatMap(({ workload }) => workload ?? []),
    ),
    ({ subject }) => labelsOfWorkload(subject),
  );
  yield* render(podTeamGauges, podTeams(snapshot), ({ subject }) => labelsOfPod({ pod: subject }));
  yield* render(
    killGauges,
    killed.map((danger) => {
      const last = danger.ends[0] as PodEnd;
      const sizing = sizingOfKill(last, snapshot);
      const fix = sentences(killsBeganText(sizing.summary), killFix(last, sizing)).join(' ');
      return { danger, step: stepFor(danger, snapshot), fix };
    }),
    ({ danger }) => labelsOfWorkload(danger.workload as WorkloadKey),
  );
  yield* render(killCounters, alertState.killCounts.counts, ({ workload }) => labelsOfWorkload(workload));
  const judged = judgedWorkloads(snapshot);
  yield* render<JudgedWorkload>(
    workloadSumGauges,
    // A family of runs has no replicas and is left out, because its pods are already in the sums of its runs.
    judged.filter(({ summary }) => summary.replicas > 0),
    labelsOfSummary,
  );
  yield* render(excessGauges, judged, labelsOfSummary);
  yield* render(
    overviewGauges,
    clusterOverviews(
      snapshot,
      listed.map(({ danger }) => danger),
    ),
    labelsOfCluster,
  );
  yield* render(
    { ...clusterSumGauges, ...(atRisk && compactClusterGauges) },
    [...Map.groupBy(nodes, ({ node }) => node.cluster ?? '').values()],
    ([first]) => within(first?.node.cluster),
  );
  yield* render(capacityGauges, summarizedCapacity(snapshot), labelsOfCluster);
  yield* render(namespaceGauges, namespaceFits(snapshot), ({ cluster, namespace }) =>
    within(cluster, { namespace }),
  );
  yield* render(
    readinessGauges,
    clustersIn(nodes).map((cluster) => ({ cluster, snapshot })),
    labelsOfCluster,
  );
  if (!atRisk) yield* render(totalGauges, [snapshot], () => ({}));
  yield* render(
    progressGauges,
    clustersIn(nodes).map((cluster) => ({ cluster, known: alertState.known })),
    labelsOfCluster,
  );
}

function isExported({ now, peak }: RankedPod, maxRank: number): boolean {
  if (maxRank === 0) return true;
  return [now, peak].some((place) => (earliest(place.rank) ?? Infinity) <= maxRank || isRankOpen(place));
}
