/** Sentences about a node's disk and process IDs, and about the node as a whole. */

import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { isRankOpen, leadsOrder } from '../../../base/kubelet/place.ts';
import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import { mountOf } from '../../../rank/cluster/pods/disk-and-pids.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import {
  type PodInOrder,
  type RowSignal,
  rowOf,
  type SignalRow,
  unknownPods,
} from '../../../rank/ranking/signal-row.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';
import {
  isDanger,
  type SignalVerdict,
  verdictsByCondition,
  worstSignal,
} from '../../../rank/ranking/worst-signal.ts';
import { diskCulpritOf } from '../causes/disk-culprit.ts';
import { describeWait } from '../threats/need-for-action.ts';
import { amountText, resourceTitles } from '../words/signal-wording.ts';
import { orOthersText, priorityText } from '../words/uncertain-rank.ts';
import { nameOf } from './node-order.ts';
import { describeGrowth } from './node-outlook.ts';
import { describeNode } from './node-state.ts';

interface NodeVerdict extends SignalVerdict {
  readonly sentence: string;
}

interface Wording {
  /** Set by a view that shows `describeDiskCulprit` on a line of its own. */
  readonly omitsCulprit?: boolean;
}

/** Describes the node's conditions, its worst signal, and then the other resources in danger. */
export function describeWorstSignal(ranked: RankedNode, wording: Wording = {}): NodeVerdict {
  const worst = worstSignal(ranked);
  const others = verdictsByCondition(ranked).filter(
    ({ signal, state }) => signal !== worst.signal && isDanger(state),
  );
  const ofSignals = [worst, ...others].map(({ signal }, i) =>
    i > 0 && signal === 'memory.available'
      ? `Memory: ${describeSignal(ranked, signal)}`
      : describeSignal(ranked, signal, i === 0 ? wording : {}),
  );
  return {
    signal: worst.signal,
    state: worst.state,
    sentence: sentences(describeConditions(ranked), ...ofSignals).join(' '),
  };
}

export function describeConditions(ranked: RankedNode): string | undefined {
  return sentences(describeReadiness(ranked), describeReportedPressure(ranked)).join(' ') || undefined;
}

function describeReadiness({ node: { notReady } }: RankedNode): string | undefined {
  return (
    notReady &&
    `The node is not ready (Ready=${notReady}): its data may be out of date, and its pods may be evicted whatever they use.`
  );
}

function describeReportedPressure(ranked: RankedNode): string | undefined {
  const { conditions = [] } = ranked.node;
  if (conditions.length === 0) return undefined;
  const reports = `The node reports ${enumerate(conditions)}`;
  return worstSignal(ranked).state === 'evicting'
    ? `${reports}.`
    : `${reports}: a threshold is met, or was in the last few minutes.`;
}

/** How much is left of one signal, and which pod is evicted next for it. */
export function describeSignal(ranked: RankedNode, signal: RowSignal, wording: Wording = {}): string {
  if (signal === 'memory.available') return describeNode(ranked).sentence;
  const row = rowOf(ranked, signal);
  const head = `${resourceTitles[SIGNALS[signal].resource]} (${signal}${mountText(ranked, signal)}): ${describeHeadroom(row)}.`;
  return sentences(
    head,
    describeGrowth(row),
    describeWait(ranked, row),
    !row.isOff && describeNext(ranked, row, wording),
  ).join(' ');
}

function describeHeadroom({
  signal,
  threshold,
  thresholdSource,
  headroom,
  softHeadroom,
  isOff,
}: SignalRow): string {
  if (headroom === undefined || threshold === undefined) return 'the headroom is unknown';
  const text = (amount: number): string => amountText(amount, signal);
  const isAssumed = thresholdSource === 'default';
  if (isOff) {
    return `${text(headroom)} available. ${isAssumed ? 'By default, the' : 'The'} kubelet has no threshold for this signal and evicts nothing for it`;
  }
  const limit = `the ${isAssumed ? 'assumed ' : ''}threshold of ${text(threshold)}`;
  if (headroom < 0) return `${text(headroom + threshold)} available, below ${limit}`;
  if (softHeadroom === undefined) return `${text(headroom)} left until ${limit}`;
  return softHeadroom < 0
    ? 'the soft threshold is met, so evictions start after its grace period'
    : `${text(softHeadroom)} left until the soft threshold`;
}

function describeNext(ranked: RankedNode, { signal, order }: SignalRow, { omitsCulprit }: Wording): string {
  const { node } = ranked;
  if (order === undefined) {
    return node.hasUsageData
      ? `The next pod is unknown: this source has no usage by pod. On the running cluster, use kubectl evictrank node --signal ${signal}.`
      : 'The next pod is unknown.';
  }
  const next = order.find(({ now }) => leadsOrder(now));
  const culprit = !omitsCulprit && describeDiskCulprit(ranked, signal);
  if (next === undefined) {
    const isOpen = order.some(({ now }) => isRankOpen(now));
    return sentences(isOpen ? 'The next pod is unknown.' : 'No pod can be evicted.', culprit).join(' ');
  }
  const tie = next.now.tied ? ', tied with another pod' : '';
  const unknown = unknownPods(order);
  return sentences(
    `Next: ${nameOf(next.pod)} (${usageText(next, signal)}, ${priorityText(next.pod)}${tie})${orOthersText(rivalsOf(order, next))}.`,
    culprit,
    signal === 'pid.available' &&
      "The cause is the pod with the most threads, which the kubelet's stats don't show: see container_threads of cAdvisor.",
    unknown.length > 0 && `Unknown rank, so possibly earlier: ${enumerate(unknown.map(nameOf))}.`,
  ).join(' ');
}

/** Names the pod that fills the disk. Returns undefined for memory, and if the sentence would only repeat the next pod. */
export function describeDiskCulprit(ranked: RankedNode, signal: RowSignal): string | undefined {
  if (signal === 'memory.available') return undefined;
  const row = rowOf(ranked, signal);
  const next = row.order?.find(({ now }) => leadsOrder(now));
  const culprit = row.isOff ? undefined : diskCulpritOf(ranked, row);
  if (culprit === undefined) return undefined;
  const { place, hourlyBytes } = culprit;
  const uses = usageText(place, signal);
  if (hourlyBytes !== undefined)
    return `Cause: ${nameOf(place.pod)} ${uses} and grows by ${amountText(hourlyBytes, signal)} an hour.`;
  return place === next ? undefined : `Largest: ${nameOf(place.pod)} (${uses}).`;
}

function usageText({ usage }: PodInOrder, signal: RowSignal): string {
  return usage === undefined ? 'no stats' : `uses ${amountText(usage, signal)}`;
}

/** ` on /var`; empty if the kubelet itself measured the signal. */
export function mountText({ node }: RankedNode, signal: RowSignal): string {
  const mount = mountOf(node.diskAndPids, signal);
  return mount === undefined ? '' : ` on ${mount.isAssumed ? 'the assumed mount ' : ''}${mount.mountPoint}`;
}
