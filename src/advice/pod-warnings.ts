/** What threatens a pod other than memory. */

import { conditionOf } from '../kubelet/conditions.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { isDiskOrPidSignal } from '../kubelet/threshold.ts';
import { rowOf } from '../ranking/signal-row.ts';
import type { FoundPod } from '../ranking/snapshot.ts';
import { isDanger, verdictsByCondition } from '../ranking/worst-signal.ts';
import { limitsOf } from './own-limits.ts';
import { amountText } from './signal-wording.ts';
import { type Verbs, verbsFor } from './tense.ts';
import { ordinal } from './wording.ts';

/** Sentences on its fullest storage limit, if it is near, and on its rank for other signals that are in danger. */
export function pressureWarnings(found: FoundPod, isPast = false): readonly string[] {
  const { pod } = found.ranked;
  if (isCriticalPod(pod)) return [];
  const [fullest] = limitsOf(pod);
  return [...(fullest?.isNear ? [fullest.sentence] : []), ...nodeWarnings(found, verbsFor(isPast))];
}

function nodeWarnings({ ranked, node }: FoundPod, { is, reports }: Verbs): readonly string[] {
  return verdictsByCondition(node).flatMap(({ signal, state }) => {
    const row = rowOf(node, signal);
    if (!(isDiskOrPidSignal(signal) && isDanger(state)) || row.isOff) return [];
    const isMeasured = isDanger(row.state);
    const head = isMeasured
      ? `Its node ${is} low on ${signal}.`
      : `Its node ${reports} ${conditionOf(signal)}.`;
    const place = row.order?.find(({ pod }) => pod === ranked.pod);
    if (place?.now.rank === undefined) return `${head} The pod's rank for that is unknown.`;
    const { distance } = place;
    const when = distance ? `, after at least another ${amountText(distance, signal)}` : '';
    return `${head} For that, the pod ${is} ${ordinal(place.now.rank)}${place.now.tied ? ' (tied)' : ''} to be evicted${when}.`;
  });
}
