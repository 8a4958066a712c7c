/** What the command and the page say first about a pod. */

import { z } from 'zod';
import { obstacleTexts } from '../../../explain/advice/planner/pod-request.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { summaryOfPod } from '../../../explain/advice/remedies/covering-request.ts';
import { needsAction } from '../../../explain/advice/threats/need-for-action.ts';
import { kubectl, nameInTarget } from '../../../explain/commands/spelling.ts';
import { dangerKinds, signalOf } from '../../../explain/dangers/danger.ts';
import { type PodVerdict, verdictLevels, verdictStates } from '../../../explain/dangers/pod-verdict.ts';
import { furtherSteps, runawayOf, stepFor } from '../../../explain/dangers/steps.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { Unwritten } from '../schema.ts';
import { actions } from '../signals/memory-order.ts';

export const podLead = z.object({
  state: z.enum(verdictStates),
  word: z.string().describe('In capitals, such as SAFE or AT RISK.'),
  level: z.enum(verdictLevels),
  reason: z.string().describe('Follows the word and a colon.'),
  kind: z.enum(dangerKinds).nullable().describe('Of the entry of the list of dangers that it follows from.'),
  cause: z.string().nullable(),
  order: z.string().nullable().describe('Its place in the order that the verdict is about.'),
  steps: actions.describe('The first one is the one to take.'),
});
export type PodLead = z.infer<typeof podLead>;

export type PodStep = Unwritten<PodLead['steps'][number]>;

interface LeadFacts {
  readonly explained: {
    readonly explanation: {
      readonly summary: string;
      readonly actions: readonly Action[];
      readonly whyNoRequest?: string | undefined;
    };
    readonly warnings: readonly { readonly cause: string; readonly sentence: string }[];
    readonly limitActions: readonly PodStep[];
  };
  readonly found: FoundPod;
  readonly verdict: PodVerdict;
  readonly snapshot: Snapshot;
}

/** Returns undefined for a past time. */
export function podLeadOf(facts: LeadFacts): Unwritten<PodLead> | undefined {
  if (facts.snapshot.isPast) return undefined;
  const { state, word, level, reason, danger } = facts.verdict;
  return {
    state,
    word,
    level,
    reason,
    kind: danger?.kind,
    cause: danger?.cause.sentence,
    order: orderSentence(facts),
    steps: facts.found.ranked.pod.isDoubted ? [] : podSteps(facts),
  };
}

/** Describes the pod's place in the eviction order that the verdict is about. A verdict about a limit has no order. */
export function orderSentence({
  explained,
  verdict: { danger, state },
  snapshot,
}: LeadFacts): string | undefined {
  const { explanation, warnings } = explained;
  if (snapshot.isPast || danger?.kind === 'memory') return explanation.summary;
  if (danger === undefined) return state === 'oom_killed' ? undefined : explanation.summary;
  return warnings.find(({ cause }) => cause === signalOf(danger))?.sentence;
}

/**
 * Returns the pod's steps. The first is the recommended one, and never deletes a pod. Steps for the pod's own limit come before
 * steps for its rank, and the node comes before a request that would not save the pod.
 */
export function podSteps({ explained, verdict: { danger }, snapshot, found }: LeadFacts): readonly PodStep[] {
  const isRunaway = runawayOf(danger) === found.ranked.pod;
  const isOwnFault =
    isRunaway ||
    danger?.kind === 'storage_limit' ||
    (danger?.kind !== 'memory' && danger?.kind !== 'memory_limit' && danger?.cause.pod === found.ranked.pod);
  // A higher request protects a leaking pod from an eviction, but not from its next kill.
  const isRaiseFutile =
    summaryOfPod(found.ranked, snapshot)?.leak !== undefined &&
    !needsAction(found.node, found.node.signals['memory.available']);
  const podActions = explained.explanation.actions
    .filter(({ kind }) => kind !== 'set_memory' || !isRaiseFutile)
    .flatMap((action): Action[] => (action.instead ? [action.instead, action] : [action]));
  const isNodeInDanger = danger !== undefined && danger.workload === undefined && danger.when !== 'steady';
  const isRaiseTooLittle =
    isNodeInDanger &&
    (lacksThreshold(found.node) || explained.explanation.whyNoRequest === obstacleTexts.order);
  const nodeCommand = kubectl(
    ['evictrank', nameInTarget(found.ranked.pod.node, found.ranked.pod, snapshot)],
    snapshot,
  );
  const askAboutNode = { command: nodeCommand, effect: 'shows what to do about the node' };
  const all: PodStep[] = [
    ...(isOwnFault && danger ? [stepFor(danger, snapshot) ?? []].flat() : []),
    ...(isRunaway && danger ? furtherSteps(danger, snapshot) : []),
    ...explained.limitActions,
    ...((danger === undefined || danger.kind === 'memory') && !isRaiseTooLittle
      ? podActions.filter((action) => action.kind !== 'delete_pod')
      : []),
    ...(isOwnFault || !isNodeInDanger ? [] : [askAboutNode]),
    ...podActions,
  ];
  if (all[0]?.kind === 'delete_pod') all.unshift(askAboutNode);
  return all.filter(({ command }, i) => all.findIndex((step) => step.command === command) === i);
}
