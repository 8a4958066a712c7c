/** Compares the answers of `evictrank evictions` with the truth. */

import { mebibyte } from '../../../../../src/base/foundation/byte-units.ts';
import type { EvictionRow, PastEviction } from '../../../../../src/show/answers/incidents/past.ts';
import { isDuring, scoreHistory } from '../../history-score.ts';
import type { LoggedEviction } from '../../kubelet-log.ts';
import type { Answers } from './answers.ts';
import { amountsIn, type Check, check, clockOf, isImpossible } from './check.ts';
import { evictionsOn, type NodeTruth, systemService, type Truth, workloadOf } from './truth.ts';

/** An explanation, and the eviction that it is about. */
interface Case {
  readonly answer: PastEviction;
  readonly logged: LoggedEviction;
  readonly node: NodeTruth;
}

/** What a pod uses in addition to what it was told to: its program, its sandbox and page tables. */
const overheadMib = 12;

function casesIn(truth: Truth, explained: Answers['explained']): readonly Case[] {
  return explained.flatMap(({ answer }): Case[] => {
    const found = answer && findLogged(answer, truth);
    return found ? [{ answer, ...found }] : [];
  });
}

/** For pods that use exactly what they are told to. */
export function judgeHistory(truth: Truth, answers: Answers): readonly Check[] {
  const cases = casesIn(truth, answers.explained);
  const withCause = cases.filter(({ answer }) => answer.memory.cause !== null);
  return [
    ...judgeCauses(truth, answers),
    check(
      'A cause is named for at least 80%',
      [withCause.length / cases.length],
      (share) => share < 0.8 && `only for ${withCause.length} of ${cases.length}`,
    ),
    check('The amounts of an explanation are possible', cases, amountFault),
  ];
}

export function judgeCauses(truth: Truth, { list, explained, counters }: Answers): readonly Check[] {
  const nodes = truth.nodes.map((one) => ({ scenario: one.node, evictions: evictionsOn(one), log: one.log }));
  const score = scoreHistory(list, { nodes, series: counters });
  const cases = casesIn(truth, explained);
  const withCause = cases.filter(({ answer }) => answer.memory.cause !== null);
  return [
    {
      title: 'Each eviction is listed, or counted for its node',
      judged: nodes.flatMap(({ evictions }) => evictions).length,
      faults:
        score.missed === 0 ? [] : Array(score.missed).fill(`missed one of ${score.notListed.join(', ')}`),
      remark: `${score.listed} listed, ${score.unattributed} counted without a pod`,
    },
    {
      title: 'No eviction or signal is invented',
      judged: list.unattributed.reduce((sum, { count }) => sum + count, list.evictions.length),
      faults: [...score.invented, ...score.wrongSignal],
    },
    check(
      'A replacement is another and later pod of the same controller',
      list.evictions.filter(({ replacement }) => replacement !== null),
      (row) => replacementFault(row, truth),
    ),
    check(
      'Each listed eviction is explained',
      explained,
      ({ row, answer, error }) =>
        answer?.before !== row.before &&
        `${row.pod} at ${row.before}: ${error ?? 'another eviction is explained'}`,
    ),
    {
      ...check('A named cause is the real one', withCause, culpritFault),
      remark: `${withCause.filter(({ answer }) => answer.memory.cause?.includes('probably')).length} called probable; no cause is named for ${cases.length - withCause.length}`,
    },
    check('The reason for the rank agrees with the kubelet’s message', cases, reasonFault),
    check(
      'A proposed request covers what the kubelet measured',
      cases.filter((one) => proposedMib(one) !== undefined),
      requestFault,
    ),
  ];
}

function findLogged(row: EvictionRow, { nodes }: Truth): Omit<Case, 'answer'> | undefined {
  const node = nodes.find((one) => one.node === row.node);
  const logged = node && evictionsOn(node).findLast((one) => one.pod === row.pod && isDuring(one, row));
  return node && logged && { node, logged };
}

function titleOf({ node, logged }: Case): string {
  return `${node.scenario}, ${logged.pod} at ${clockOf(logged.timeMs)}`;
}

function replacementFault(row: EvictionRow, truth: Truth): string | false {
  const uid = findLogged(row, truth)?.logged.uid;
  const [evicted, ...later] = truth.pods.slice(truth.pods.findIndex((pod) => pod.uid === uid));
  const isReal = later.some(
    ({ name, ownerUid }) => name === row.replacement && ownerUid !== '' && ownerUid === evicted?.ownerUid,
  );
  return !isReal && `${row.pod} was not replaced by ${row.replacement}`;
}

function culpritFault(one: Case): string | false {
  const { answer, logged, node } = one;
  const cause = answer.memory.cause ?? '';
  const named = cause.startsWith('System services')
    ? systemService
    : workloadOf(/^Pod \S+\/(\S+)/.exec(cause)?.[1] ?? '');
  // The kubelet may still evict a pod while the culprit frees its memory.
  const culprit = node.episodes.findLast(({ fromMs }) => fromMs <= logged.timeMs)?.culprit;
  return named !== culprit && `${titleOf(one)}: "${cause}", but it was ${culprit}`;
}

/** The message names a container only if it was over its request, and each pod has one container. */
function reasonFault(one: Case): string | false {
  const why = one.answer.why ?? '';
  const wrong = one.logged.message.includes('was using')
    ? /it was under its request|no more than its request|no memory stats for it/
    : /more than the \S+ \S* ?it requested|^It used at least/;
  return wrong.test(why) && `${titleOf(one)}: "${why}", but: ${one.logged.message}`;
}

function amountFault(one: Case): string | false {
  const { memory, order, why, remedies, replay, caveats } = one.answer;
  const { capacityMib, peakMib } = one.node;
  const exceedsPeak = (pod: string | null, bytes: number | null): boolean =>
    (bytes ?? 0) / mebibyte > (peakMib[workloadOf(pod ?? systemService)] ?? 1) + overheadMib;
  const impossible = [
    ...[memory.cause, why, ...remedies, ...replay, ...caveats].filter((text) =>
      amountsIn(text ?? '').some((mib) => isImpossible(mib, capacityMib)),
    ),
    ...memory.points.filter(({ at, ...amounts }) =>
      Object.values(amounts).some((bytes) => isImpossible((bytes ?? 0) / mebibyte, capacityMib)),
    ),
    ...memory.points.filter(
      ({ nodeBytes, podsBytes, outsideBytes }) =>
        nodeBytes !== null &&
        podsBytes !== null &&
        outsideBytes !== null &&
        Math.abs(podsBytes + outsideBytes - nodeBytes) > mebibyte,
    ),
    ...memory.points.filter(({ outsideBytes }) => exceedsPeak(null, outsideBytes)),
    ...memory.grew.filter(
      ({ pod, usedBytes, grownBytes }) => grownBytes > usedBytes || exceedsPeak(pod, usedBytes),
    ),
    ...order.filter(({ pod, usageBytes }) => exceedsPeak(pod, usageBytes)),
  ];
  return impossible.length > 0 && `${titleOf(one)}: ${JSON.stringify(impossible)}`;
}

function proposedMib({ answer }: Case): number | undefined {
  return amountsIn(/memory request of (\S+)/.exec(answer.remedies.join(' '))?.[1] ?? '')[0];
}

function requestFault(one: Case): string | false {
  const [usedMib = 0] = amountsIn(/was using (\S+),/.exec(one.logged.message)?.[1] ?? '');
  const requestMib = proposedMib(one) ?? 0;
  return (
    requestMib < usedMib && `${titleOf(one)}: ${requestMib} MiB for a usage of ${Math.round(usedMib)} MiB`
  );
}
