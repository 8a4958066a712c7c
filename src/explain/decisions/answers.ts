/** The parts of an answer that all kinds of decision share: its amount in words, and the one thing to copy. */

import type { WorkloadException } from '../../base/config/exception-settings.ts';
import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { dayMs, formatDate } from '../../base/foundation/time.ts';
import { rangesOf } from '../../rank/ledger/hour-states.ts';
import { canReview, kubectl, workloadWords } from '../commands/spelling.ts';
import { countedPods } from '../sizing/counted-pods.ts';
import type { Answer, Copy, DecisionContext, DecisionFacts } from './decision.ts';

type Amounts = Pick<Answer, 'step' | 'requestBytes' | 'changeBytes'>;

/** @param more continues the sentence. */
export function requesting(bytes: number, facts: DecisionFacts, more = ''): Amounts {
  const { requestBytes: todayBytes = 0, replicas = 1 } = facts;
  const changeBytes = countedPods({ ...facts, replicas }) * (bytes - todayBytes);
  const amount = formatMebibytes(bytes);
  const effect =
    changeBytes === 0
      ? ''
      : `, which ${changeBytes < 0 ? 'frees' : 'adds'} ${readableBytes(Math.abs(changeBytes))}`;
  const kept = bytes === 0 ? 'Add no request' : `Keep ${amount}`;
  const step =
    bytes === todayBytes ? kept : `${bytes < todayBytes ? 'Lower it to' : 'Request'} ${amount}${effect}`;
  return { step: `${step}${more}.`, requestBytes: bytes, changeBytes };
}

export const withoutRoom: Omit<Answer, 'label'> = {
  step: 'Use larger nodes, because none has room for that request.',
  requestBytes: undefined,
  changeBytes: undefined,
  risk: 'Until then, its pods are evicted early at such a peak.',
  copy: undefined,
};

type Change = Partial<Pick<WorkloadException, 'isIgnored' | 'floorBytes' | 'capBytes'>> & {
  /** Days in UTC, counted from 1970. */
  readonly skip?: readonly number[];
};

/** Returns the workload's whole entry with this change, because a second entry would be refused. Its owner must give the reason. */
export function exception(change: Change, facts: DecisionFacts, { target }: DecisionContext): Copy {
  const { exception: known, workload: own, family: { namespace, name, cluster } = own } = facts;
  const { isIgnored, skip = [] } = change;
  const floorBytes = change.floorBytes ?? known?.floorBytes;
  const capBytes = change.capBytes ?? known?.capBytes;
  const ranges = rangesOf(new Set(skip))
    .toReversed()
    .map(({ first, last }) => [...new Set([first, last])].map((day) => formatDate(day * dayMs)).join('/'));
  const days = [...(known?.skippedDays ?? []), ...ranges];
  const amounts = [
    floorBytes && `floor: ${formatMebibytes(floorBytes)}`,
    capBytes && capBytes >= (floorBytes ?? 0) && `cap: ${formatMebibytes(capBytes)}`,
    days.length > 0 && `skip: [${days.join(', ')}]`,
  ];
  // An entry for all clusters or namespaces stays for the others, because this answer is not theirs.
  const isOwn = known?.workload.startsWith(`${namespace}/`) && known.cluster === cluster;
  const keys = [
    `workload: ${isOwn ? known?.workload : `${namespace}/${name}`}`,
    cluster && `cluster: ${JSON.stringify(cluster)}`,
    ...(isIgnored ? ['ignore: true'] : amounts),
    'reason: ""',
  ];
  const verb = isOwn ? "Replace the workload's entry" : `Add the entry${known ? ' first' : ''}`;
  const undo = isOwn && isIgnored ? ' Keep the old entry as a comment, to restore it later.' : '';
  const file = target?.settingsFile;
  const place = file
    ? `${verb} below the line "review.exception:" in ${file}, with your reason.`
    : `${verb} below the line "review.exception:" in a settings file, with your reason, and pass that file with --config.file.`;
  // A command that has a file doesn't run from the chart.
  const chart =
    file && target.ownFlags
      ? ''
      : ' The service needs a restart, and in the Helm chart, that file is the value "config".';
  return {
    kind: 'exception',
    text: `- {${keys.filter(Boolean).join(', ')}}`,
    place: `${place}${chart}${undo}`,
  };
}

/** Roles and groups add a few characters to the names that Kubernetes allows. */
export const workloadName = /^[a-z\d][\w.:=+-]*$/i;

/** Returns the workload's review with these flags, or undefined if no command can name the workload. */
export function patchCommand(
  flags: readonly string[],
  { workload, family = workload }: DecisionFacts,
  { target = {}, entry }: DecisionContext,
): Copy | undefined {
  if (![family.namespace, family.name].every((word) => workloadName.test(word)) || !canReview(target))
    return undefined;
  const words = ['evictrank', 'review', ...workloadWords(family.name, family, target), ...flags];
  const place = entry?.placeNote
    ? 'Run this to check the room first.'
    : 'Run this to check the room, and to print the patch.';
  return { kind: 'command', text: kubectl(words, target), place };
}

export const evictedEarly = 'If the peak does return, its pods are evicted early.';
export const floorStays = 'The floor stays until you remove it.';
export const alertsEnd = 'This entry silences its ratio alerts.';
/** While the peak counts, the earlier weeks that a cut needs are not read. */
export const mayBeCut = 'Without that peak, a review may also advise a lower request.';
