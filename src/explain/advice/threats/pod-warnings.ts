/** What threatens a pod other than an eviction for memory. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { ordinal, sentences } from '../../../base/foundation/words.ts';
import { conditionOf } from '../../../base/kubelet/conditions.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { rankInWords } from '../../../base/kubelet/place.ts';
import { isDiskOrPidSignal, SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { type PodInOrder, type RowSignal, rowOf } from '../../../rank/ranking/signal-row.ts';
import { isDanger, verdictsByCondition } from '../../../rank/ranking/worst-signal.ts';
import { diskCulpritOf } from '../causes/disk-culprit.ts';
import { amountText } from '../words/signal-wording.ts';
import { type Verbs, verbsFor } from '../words/tense.ts';
import { priorityText } from '../words/uncertain-rank.ts';
import { judgePod } from './judge-pod.ts';
import { nearestLimitDanger } from './near-limit.ts';
import { nearStorageLimit } from './own-limits.ts';
import type { ThreatCause } from './threat.ts';

interface PodWarning {
  readonly cause: ThreatCause;
  readonly sentence: string;
}

interface PressureWarning extends PodWarning {
  /** What the kubelet compares. */
  readonly reason?: string | undefined;
}

/** Each limit that is near and each other signal in danger, with its reason. The nearest danger comes first. */
export function podWarnings(found: FoundPod, isPast = false): readonly PodWarning[] {
  const limit = nearestLimitDanger(found, isPast);
  const all: PodWarning[] = [
    ...(limit === undefined ? [] : [{ cause: 'memory_limit' as const, sentence: limit.sentence }]),
    ...pressuresOn(found, verbsFor(isPast)).map(({ cause, sentence, reason }) => ({
      cause,
      sentence: sentences(sentence, reason).join(' '),
    })),
  ];
  const nearest = judgePod(found)[0]?.cause;
  return all.sort((a, b) => Number(b.cause === nearest) - Number(a.cause === nearest));
}

/** Returns sentences on the pod's fullest storage limit, if it is near, and on the pod's rank for other signals in danger. */
export function pressureWarnings(found: FoundPod, isPast = false): readonly string[] {
  return pressuresOn(found, verbsFor(isPast)).map(({ sentence }) => sentence);
}

function pressuresOn(found: FoundPod, verbs: Verbs): readonly PressureWarning[] {
  const { pod } = found.ranked;
  if (isCriticalPod(pod)) return [];
  const limit = nearStorageLimit(pod);
  return [
    ...(limit === undefined ? [] : [{ cause: 'storage_limit' as const, sentence: limit.sentence }]),
    ...nodeWarnings(found, verbs),
  ];
}

function nodeWarnings({ ranked, node }: FoundPod, verbs: Verbs): readonly PressureWarning[] {
  const { is, reports } = verbs;
  return verdictsByCondition(node).flatMap(({ signal, state }): PressureWarning[] => {
    const row = rowOf(node, signal);
    if (!(isDiskOrPidSignal(signal) && isDanger(state)) || row.isOff) return [];
    const isMeasured = isDanger(row.state);
    const head = isMeasured
      ? `Its node ${is} low on ${signal}.`
      : `Its node ${reports} ${conditionOf(signal)}.`;
    const place = row.order?.find(({ pod }) => pod === ranked.pod);
    if (place?.now.rank === undefined)
      return [{ cause: signal, sentence: `${head} The pod's rank for that is unknown.` }];
    const { distance } = place;
    const when = distance ? `, after at least another ${amountText(distance, signal)}` : '';
    const inLine = (position: number): string =>
      `${ordinal(position)}${place.now.tied ? ' (tied)' : ''} to be evicted`;
    const sentence = `${head} For that, the pod ${is} ${rankInWords(place.now.rank, inLine)}${when}.`;
    const due = distance === 0 && `The threshold ${is} met.`;
    const culprit = diskCulpritOf(node, row);
    const blame =
      culprit?.place.pod === ranked.pod &&
      (culprit.hourlyBytes === undefined
        ? `It ${is} the largest pod on that disk.`
        : `It ${is} the cause, growing by ${amountText(culprit.hourlyBytes, signal)} an hour.`);
    return [
      { cause: signal, sentence, reason: sentences(due, reasonOf(place, signal, verbs), blame).join(' ') },
    ];
  });
}

function reasonOf(
  { pod, usage, request }: PodInOrder,
  signal: RowSignal,
  { uses, requests, has }: Verbs,
): string {
  if (usage === undefined) return `The kubelet ${has} no stats for it.`;
  const isRequested = SIGNALS[signal].resource === 'ephemeral-storage';
  const requested = isRequested ? `, ${requests} ${request ? readableBytes(request) : 'no storage'},` : '';
  return `It ${uses} ${amountText(usage, signal)}${requested} and ${has} ${priorityText(pod)}.`;
}
