/** The one step on a pod's screen. What helps the pod now comes first, and then the request that its week calls for. */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { plannedRaise } from '../../../explain/advice/planner/planned-raise.ts';
import { rollingKinds } from '../../../explain/advice/remedies/commands.ts';
import { killFix } from '../../../explain/advice/remedies/kill-fix.ts';
import { canReview, kubectl, workloadWords } from '../../../explain/commands/spelling.ts';
import { runawayOf } from '../../../explain/dangers/steps.ts';
import { growthStepFor } from '../../../explain/sizing/growth-text.ts';
import { noteSentence } from '../../../explain/sizing/plan-entry.ts';
import { hasRole, ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { type PodStep, podSteps } from '../../answers/pods/pod-lead.ts';
import { type AdviceInWords, requestAdviceOf } from '../../answers/workloads/request-advice.ts';
import { commandField, field, stepLines } from '../terminal/screen.ts';
import type { Layout } from '../terminal/terminal.ts';
import type { PodFacts } from './pod-facts.ts';

export function adviceLines(facts: PodFacts, layout: Layout): string[] {
  if (facts.lacksWeek) return stepWithoutAmountLines(facts, layout);
  const [step] = podSteps(facts);
  if (step === undefined) return linesWithoutStep(facts, layout);
  const isRunningAway = runawayOf(facts.verdict.danger) === facts.found.ranked.pod;
  return isRunningAway ? stepLines('do', step, layout) : linesAroundStep(step, facts, layout);
}

/** Shows a step that helps the pod now, and the change of its request that makes the fix permanent. */
function linesAroundStep(step: PodStep, facts: PodFacts, layout: Layout): string[] {
  const { explanation, limitActions } = facts.explained;
  const { whyNoRequest } = explanation;
  const advice = adviceOf(facts);
  // The review's command has no amount, so the advice comes before it.
  if (advice && startsWithReview(facts))
    return [
      ...field('do', adviceText({ ...advice, why: undefined }, isRaise(advice, facts), true), layout),
      ...stepLines('', step, layout),
      ...field('note', whyNoRequest, layout),
    ];
  const { leak, killedByHand } = facts.workload.summary ?? {};
  const isNearLimit = limitActions.length > 0;
  const setsMemory = step.kind === 'set_memory';
  const belongsInGit = setsMemory && !whyNoRequest && leak === undefined && !killedByHand;
  return [
    ...field('note', !isNearLimit && whyNoRequest, layout),
    ...stepLines('do', step, layout),
    ...(belongsInGit ? gitLines(facts, layout, isNearLimit ? ['--raise-limits'] : []) : []),
    ...(setsMemory || isNearLimit ? [] : laterRequestLines(facts, layout)),
  ];
}

/** If no command helps the pod, the first of these applies: a leak, an operator, a kill, an obstacle, or its week's request. */
function linesWithoutStep(facts: PodFacts, layout: Layout): string[] {
  const { explained, found, workload, kills, snapshot } = facts;
  const { summary } = workload;
  if (summary?.leak !== undefined) return field('do', noteSentence(growthStepFor(summary)), layout);
  const advice = adviceOf(facts);
  const { entry, refusal } = plannedRaise(found, snapshot) ?? {};
  if (refusal && entry?.status === 'set_elsewhere' && isRaise(advice, facts))
    return field('do', refusal, layout);
  const [kill] = kills;
  if (kill !== undefined && !summary?.areKillsFixed)
    return field(
      'do',
      killFix(kill, {
        summary,
        margin: snapshot.requestMargin,
        target: snapshot,
      }),
      layout,
    );
  const { whyNoRequest } = explained.explanation;
  if (whyNoRequest !== undefined)
    return [...field('do', whyNoRequest, layout), ...(refusal ? [] : laterRequestLines(facts, layout))];
  return advice === undefined ? calmLines(facts, layout) : requestLines('do', advice, facts, layout);
}

/** Returns the lines for a pod that has neither a step nor advice about its request. */
function calmLines(facts: PodFacts, layout: Layout): string[] {
  const { found, workload, verdict, snapshot } = facts;
  const { recommendedRequestBytes = Infinity, requestBytes = 0, hourly } = workload.summary ?? {};
  if (snapshot.plan === undefined && isPatchable(facts) && recommendedRequestBytes < requestBytes / 2)
    return [
      ...field(
        'do',
        `Nothing urgent. It needs only ${formatMebibytes(recommendedRequestBytes)}; the review checks whether a lower request is safe.`,
        layout,
      ),
      ...gitLines(facts, layout),
    ];
  if (verdict.level !== 'safe' || found.ranked.now.group === 'exceeds_request') return [];
  const isWeekUnread = hourly === undefined && snapshot.windowCoverageRatio === 0;
  return field(
    'do',
    isWeekUnread
      ? 'Nothing now. Its week was not checked: that needs Prometheus (--prometheus.url).'
      : 'Nothing.',
    layout,
  );
}

/** Shows the week's request after another step. While the pod is short of memory, a lower one is not worth the lines. */
function laterRequestLines(facts: PodFacts, layout: Layout): string[] {
  const advice = adviceOf(facts);
  if (advice === undefined) return [];
  const isOtherDanger = ['disk', 'inodes', 'pids', 'storage_limit'].includes(
    facts.verdict.danger?.kind ?? '',
  );
  const isShown = isRaise(advice, facts) || (isOtherDanger && advice.requestBytes);
  return isShown ? requestLines('then', advice, facts, layout) : [];
}

function requestLines(
  label: 'do' | 'then',
  advice: AdviceInWords,
  facts: PodFacts,
  layout: Layout,
): string[] {
  return [
    ...field(label, adviceText(advice, isRaise(advice, facts), label === 'do'), layout),
    ...(advice.requestBytes && !advice.note ? gitLines(facts, layout) : []),
  ];
}

/** Shows the command that writes the workload's request into its manifests, if the review can do that. */
function gitLines(facts: PodFacts, layout: Layout, flags: readonly string[] = []): string[] {
  const { snapshot } = facts;
  if (!isPatchable(facts) || !canReview(snapshot)) return [];
  const { pod } = facts.found.ranked;
  const words = [
    'evictrank',
    'review',
    ...workloadWords(ownerNameOf(pod.workload.name), pod, snapshot),
    ...flags,
  ];
  return commandField('in Git', kubectl([...words, '--write', 'FOLDER'], snapshot), layout);
}

/** Whether the workload has a recommended request, and one pod template that rolls out a change. */
function isPatchable({ workload: { summary }, found }: PodFacts): boolean {
  const { kind, name } = found.ranked.pod.workload;
  return summary?.recommendedRequestBytes !== undefined && rollingKinds.has(kind) && !hasRole(name);
}

function isRaise(advice: AdviceInWords | undefined, { workload }: PodFacts): boolean {
  return (advice?.requestBytes ?? 0) > (workload.summary?.requestBytes ?? 0);
}

/** Whether the pod's first step is to run `evictrank review`, in place of a command that would raise the request unchecked. */
export function startsWithReview(facts: PodFacts): boolean {
  const [step] = podSteps(facts);
  return facts.explained.explanation.actions.some(
    ({ kind, instead }) => kind === 'set_memory' && instead && instead === step,
  );
}

/** If the owner must decide on a raise, the advice includes the facts for that, because a pod's screen shows them nowhere else. */
function adviceOf({ workload: { summary }, snapshot }: PodFacts): AdviceInWords | undefined {
  if (summary === undefined) return undefined;
  const advice = requestAdviceOf(summary, snapshot);
  return advice?.isQuestion ? { ...advice, note: `${advice.why} ${advice.note}` } : advice;
}

function stepWithoutAmountLines(facts: PodFacts, layout: Layout): string[] {
  const step = podSteps(facts).find(({ kind }) => kind !== 'set_memory' && kind !== 'delete_pod');
  if (step !== undefined && facts.verdict.level !== 'safe') return stepLines('do', step, layout);
  const way = facts.isServiceSilent
    ? 'To read its week, give evictrank a --prometheus.url with the two lines below.'
    : 'Run this again when Prometheus answers.';
  return field(
    'do',
    `${way} For advice from its current usage alone, add --prometheus.service=none.`,
    layout,
  );
}

/** A lower request is advised only "if the review finds that safe", because that depends on workloads that this screen has not read. */
function adviceText(
  { step, why, note, requestBytes }: AdviceInWords,
  raises: boolean,
  isOnlyStep: boolean,
): string {
  const isLower = !raises && Boolean(requestBytes);
  return sentences(
    isLower && isOnlyStep && 'Nothing urgent.',
    isLower && !note ? `${step}, if the review finds that safe.` : `${step}.`,
    note ?? (raises && (why ?? undefined)),
  ).join(' ');
}
