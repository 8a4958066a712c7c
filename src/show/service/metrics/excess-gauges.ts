/** What the alert about exceeded requests needs in addition to the peak and the request of a workload. */

import { highestUserPriority } from '../../../base/kubelet/unknown-priority.ts';
import { isUnmeasured } from '../../../explain/sizing/time-over.ts';
import type { JudgedWorkload } from '../../../plan/review/excess.ts';
import { firstPlaces, isNeverEvicted } from '../../../plan/review/excess.ts';
import { excessNote } from '../../../plan/review/excess-note.ts';
import { noAnswerYet } from '../../../rank/inputs/refresh/extras.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { arePeaksKnown, isHistoryKnown } from '../../../rank/ranking/window-coverage.ts';
import { isRunOfFamily } from '../../../rank/ranking/workload-size.ts';
import { gaugesOf, shortened } from './gauge.ts';
import { peakRequestRatio } from './workload-gauges.ts';

const workload = gaugesOf<JudgedWorkload>('namespace', 'workload_kind', 'workload');

export const excessGauges = {
  workloadAdjustedPeakRatio: workload({
    name: 'evictrank_workload_adjusted_peak_ratio',
    help: "Ratio that alerts use in place of evictrank_workload_memory_peak_request_ratio. After a request was raised, it is the peak divided by today's request. It leaves out the days that an exception skips. It is 0 if the pods are never evicted, or the settings ignore them. Only if the peak is above today's request.",
    samples({ summary, pods }, add) {
      const { peakBytes = 0, requestBytes, exception } = summary;
      if (!requestBytes || peakBytes <= requestBytes) return;
      const today = (summary.hourly?.peakBytes ?? peakBytes) / requestBytes;
      if (exception?.isIgnored || isNeverEvicted(pods)) add(0);
      else if (today < (peakRequestRatio(summary) ?? Number.POSITIVE_INFINITY)) add(shortened(today));
    },
  }),
  workloadLeakKills: workload({
    name: 'evictrank_workload_leak_oom_kills',
    help: 'OOM kills in the window of a workload that keeps growing. Absent once their cause is fixed.',
    samples({ summary: { leak, oomKills, areKillsFixed } }, add) {
      if (leak !== undefined && oomKills && !areKillsFixed) add(oomKills);
    },
  }),
  workloadExcessPriority: workload({
    name: 'evictrank_workload_excess_priority',
    help: 'Highest known priority among evictable pods that are over their request now. Absent if the settings ignore the workload.',
    samples({ summary, pods }, add) {
      const priorities = pods
        .filter(({ now }) => now.group === 'exceeds_request')
        .flatMap(({ pod }) => pod.priority ?? []);
      if (priorities.length > 0 && !summary.exception?.isIgnored)
        add(priorities.reduce((a, b) => Math.max(a, b)));
    },
  }),
  workloadExcessPriorityBound: workload({
    name: 'evictrank_workload_excess_priority_bound',
    help: 'The highest priority that a PriorityClass can have. Only while a pod is over its request and the value of its class is unknown, so that the ratio alert takes the workload for important.',
    samples({ summary, pods }, add) {
      const isOpen = pods.some(
        ({ pod, now }) => now.group === 'exceeds_request' && pod.priority === undefined,
      );
      if (isOpen && !summary.exception?.isIgnored) add(highestUserPriority);
    },
  }),
  workloadExcessTime: workload({
    name: 'evictrank_workload_excess_time_ratio',
    help: "Share of the workload's running time in which each hour's worst pod exceeded both its request of that hour and today's. Only if the peak is above today's request.",
    samples: ({ summary }, add) => add(shortened(summary.hourly?.excessTimeRatio)),
  }),
  workloadLastingTime: workload({
    name: 'evictrank_workload_lasting_time_ratio',
    help: 'The share of time over the request that the alert judges: that of the window, but at most three times that of the last two days. A last day above 90% counts in full, and so do the last five hours if each peaked at twice the request or more. If that peak returned on three of the last seven days, each such day counts as a seventh. It is 0 with less than five hours of data, unless a finished run was mostly over the request. For work that comes in runs, the days count back from the last run.',
    samples: ({ summary }, add) => add(shortened(summary.excess?.byTime?.ratio)),
  }),
  workloadLastingPeaks: workload({
    name: 'evictrank_workload_lasting_peaks_ratio',
    help: 'Like evictrank_workload_lasting_time_ratio, but each hour with a peak over the request counts as a whole, and a large excess counts no sooner. Absent if it is 0, and until the query for the time over the request has answered.',
    samples: ({ summary }, add) =>
      !isUnmeasured(summary.excess) && add(shortened(summary.excess?.byHours.ratio || undefined)),
  }),
  workloadExcessNote: workload({
    name: 'evictrank_workload_excess_info',
    labels: ['note'],
    help: 'Always 1. The note is a sentence for the alert, if the workload is over its request and keeps growing, requests nothing, is autoscaled on memory, holds mostly page cache, peaked near its limit, has got worse in the last day, or keeps returning to twice its request. It also says why a raise is held back, or what must come with it.',
    samples({ summary, entry, target }, add) {
      const note = excessNote(summary, entry, target);
      if (note !== undefined) add(1, note);
    },
  }),
  workloadExposed: workload({
    name: 'evictrank_workload_exposed',
    help: '1 if the workload peaked over its request, and one of its pods has rank 1 to 3 on a node that came close to an eviction in the window. A node with unknown history counts as close.',
    samples: ({ isExposed }, add) => add(isExposed ? 1 : undefined),
  }),
  workloadNodeHeadroom: workload({
    name: 'evictrank_workload_node_headroom_bytes',
    labels: ['place'],
    help: 'Lowest memory headroom among the nodes on which a pod of the workload has rank 1 to 3. The label place is first, second or third. Only if the workload peaked over its request, and the priorities on the node are known.',
    samples: ({ place }, add) => place && add(place.headroomBytes, firstPlaces[place.rank - 1] ?? ''),
  }),
  workloadExempt: workload({
    name: 'evictrank_workload_exempt',
    labels: ['reason'],
    help: '1 if the workload gets no ratio alerts. The reason is label (its owner opted out), provider (the platform manages it) or sibling (a workload whose name differs only in a generated suffix alerts for both).',
    samples: ({ exemption }, add) => exemption && add(1, exemption),
  }),
} as const;

/**
 * Whether the time over the request is missing for a workload of the cluster. While the query for it works, a workload that only
 * waits for the query's next run doesn't count, because a large cluster always has some.
 */
function lacksTimeOver(snapshot: Snapshot, cluster: string | undefined): boolean {
  const { ageSeconds, error = noAnswerYet } = snapshot.extras?.find(({ name }) => name === 'time_over') ?? {};
  if (ageSeconds !== undefined && error === noAnswerYet) return false;
  return snapshot.workloads.some(
    (summary) =>
      summary.workload.cluster === cluster && !isRunOfFamily(summary) && isUnmeasured(summary.excess),
  );
}

export const readinessGauges = {
  ratiosKnown: gaugesOf<{ readonly cluster: string | undefined; readonly snapshot: Snapshot }>()({
    name: 'evictrank_ratios_known',
    help: '1 if the pods and workloads of the cluster have their 7-day ratios and their time over the request, so that ratio alerts can fire. With --extras.disable, only pods count.',
    samples({ cluster, snapshot }, add) {
      const isSizingOn = snapshot.extras?.some(({ name }) => name === 'sizing') ?? true;
      const hasPods = snapshot.nodes.some(({ node, pods }) => node.cluster === cluster && pods.length > 0);
      const hasRatios =
        isHistoryKnown(snapshot) &&
        !lacksTimeOver(snapshot, cluster) &&
        snapshot.workloads.some(
          ({ workload, hourly }) =>
            workload.cluster === cluster && hourly?.timeOverRequestRatio !== undefined,
        );
      add(Number(arePeaksKnown(snapshot) && (hasRatios || !isSizingOn || !hasPods)));
    },
  }),
} as const;
