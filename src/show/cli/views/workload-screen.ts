/** One workload on one screen, with the sentences of its view in the web UI. Ratio alerts lead here. */

import { formatAmount } from '../../../base/foundation/byte-text.ts';
import { hourAt, hourMs } from '../../../base/foundation/time.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { earliest } from '../../../base/kubelet/place.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { killsStep, reviewStep } from '../../../explain/advice/remedies/review-step.ts';
import { failedRunsText, killsBeganText } from '../../../explain/advice/words/kill-wording.ts';
import { uncertainRankText } from '../../../explain/advice/words/uncertain-rank.ts';
import type { PodVerdict } from '../../../explain/dangers/pod-verdict.ts';
import { runawayOf } from '../../../explain/dangers/steps.ts';
import { spanText } from '../../../explain/dangers/wording.ts';
import { decisionIn, doubtsPeak } from '../../../explain/decisions/decide.ts';
import type { Decision } from '../../../explain/decisions/decision.ts';
import { isForMemory } from '../../../explain/incidents/evictions.ts';
import { momentOf } from '../../../explain/incidents/pod-end.ts';
import { nearLimitAdvice } from '../../../explain/sizing/limit-peak.ts';
import { earlierPeakText } from '../../../explain/sizing/look-back-text.ts';
import { cacheNote } from '../../../explain/sizing/page-cache.ts';
import { peaksOverRequest } from '../../../explain/sizing/time-over.ts';
import { firstPlaces } from '../../../plan/review/excess.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { periodSeconds } from '../../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { podSteps } from '../../answers/pods/pod-lead.ts';
import { type AdviceInWords, requestAdviceOf } from '../../answers/workloads/request-advice.ts';
import { usageText } from '../../answers/workloads/usage-text.ts';
import { noStepText, smallerPodText, waitingText } from '../../answers/workloads/workload-lead.ts';
import { workloadFigures } from '../../answers/workloads/workloads.ts';
import { sparkline } from '../terminal/charts.ts';
import {
  type Block,
  field,
  plainField,
  screenText,
  stepLines,
  titled,
  withDetails,
} from '../terminal/screen.ts';
import { wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { dayChart } from './days.ts';
import { answerLines } from './decision.ts';
import { detailBlocks, explanationText } from './pod.ts';
import { evictionLines, weekLines } from './pod-amounts.ts';
import type { PodFacts } from './pod-facts.ts';
import { otherDangerLines, podBlocks } from './pod-screen.ts';
import { adviceLines, startsWithReview } from './pod-step.ts';

interface WorkloadFacts {
  readonly summary: WorkloadSummary;
  readonly snapshot: Snapshot;
  readonly hours: readonly number[] | undefined;
  readonly evictions?: PodFacts['evictions'];
}

/** The pod facts and the details are about the workload's pod in the nearest danger. */
export function runningText(facts: WorkloadFacts & PodFacts, layout: Layout): string {
  const { summary, snapshot, verdict, workload } = facts;
  // If the pod is about to fill its node, its peak says nothing about the right request, so the screen is about stopping it.
  if (runawayOf(verdict.danger) === facts.found.ranked.pod) return explanationText(facts, layout);
  const advice = adviceOf(facts);
  const [podVerdict = [], podAmounts = []] = podBlocks(facts, layout);
  const isUrgent = isBeingEnded(verdict);
  const { killFix, limitsByHand } = snapshot.plan?.get(workloadKeyText(summary.workload)) ?? {};
  const endsKills = (killFix ?? limitsByHand) !== undefined;
  const needsPodStep =
    (summary.leak !== undefined && (podSteps(facts).length > 0 || !decisionOf(facts))) ||
    (isUrgent &&
      !endsKills &&
      !startsWithReview(facts) &&
      ((!advice?.isQuestion && !summary.leak) || podSteps(facts).length > 0));
  const screen = [
    isUrgent ? podVerdict : wrap(killsBeganText(summary) ?? '', layout).filter(Boolean),
    leadLines(facts, advice, layout),
    [
      ...(summary.leak ? weekLines(facts, layout) : historyLines(facts, advice, layout)),
      ...reasonLines(facts, killFix && advice ? { ...advice, note: undefined } : advice, layout),
      ...field('pods', podsText(workload.replicas, facts), layout),
      ...field('waiting', waitingText(summary.workload, facts.waiting), layout),
      ...field('danger', !isUrgent && dangerText(facts), layout),
      ...(isUrgent ? [] : otherDangerLines(facts, layout)),
      ...field(
        'node',
        isUrgent &&
          !needsPodStep &&
          !limitsByHand &&
          !advice?.isQuestion &&
          facts.explained.explanation.whyNoRequest,
        layout,
      ),
      ...evictionLines(facts, layout),
    ],
    needsPodStep ? adviceLines(facts, layout) : reviewLines(facts, advice, layout),
    decisionLines(facts, advice, layout),
  ];
  const blocks = (): readonly Block[] => [
    isUrgent ? [] : podVerdict,
    podAmounts,
    ...detailBlocks(facts, layout),
  ];
  return withDetails(screen, { about: 'its pods', blocks }, layout);
}

interface IdleFacts extends WorkloadFacts {
  /** The name of a pod of the workload that waits for a node. */
  readonly pendingPod?: string | undefined;
  /** True if Kubernetes lists a pod with the workload's name that its kubelet has not measured. */
  readonly hasUnmeasuredPod?: boolean;
}

/** Shows a workload without running pods, or a family of runs. */
export function idleWorkloadText(facts: IdleFacts, layout: Layout): string {
  const advice = adviceOf(facts);
  return screenText(
    leadLines(facts, advice, layout),
    [
      ...historyLines(facts, advice, layout),
      ...reasonLines(facts, advice, layout),
      ...field('pods', lastRunText(facts), layout),
    ],
    reviewLines(facts, advice, layout),
    decisionLines(facts, advice, layout),
  );
}

/**
 * Whether the pod itself is in danger. A danger on its node that affects other pods first doesn't count, and gets only one line.
 */
function isBeingEnded({ level, danger }: PodVerdict): boolean {
  return level === 'bad' || (level === 'watch' && danger?.workload !== undefined);
}

const nameOf = ({ workload, family = workload }: WorkloadSummary): string =>
  `${family.namespace}/${family.name}`;

function adviceOf(facts: WorkloadFacts): AdviceInWords | undefined {
  return requestAdviceOf(facts.summary, facts.snapshot, nameOf(facts.summary), evictedHoursOf(facts));
}

function decisionOf(facts: WorkloadFacts): Decision | undefined {
  return decisionIn(facts.snapshot, facts.summary, evictedHoursOf(facts));
}

/** A question that is the only advice is the screen's headline, so only its answers follow here. */
function decisionLines(facts: WorkloadFacts, advice: AdviceInWords | undefined, layout: Layout): Block {
  const decision = decisionOf(facts);
  if (decision === undefined) return [];
  if (advice?.isQuestion) return answerLines(decision, layout);
  // The screen already has the kills and the growth.
  const told =
    decision.kind === 'limit' || decision.kind === 'growth' ? [] : wrap(decision.facts.join(' '), layout);
  return titled(decision.question, [...told, ...answerLines(decision, layout)], layout);
}

function evictedHoursOf({ evictions = [] }: WorkloadFacts): readonly number[] {
  return evictions.filter(isForMemory).map((end) => hourAt(momentOf(end) ?? 0));
}

function leadLines(facts: WorkloadFacts, advice: AdviceInWords | undefined, layout: Layout): Block {
  const { summary, snapshot } = facts;
  const figures = workloadFigures(summary, snapshot);
  const usage = usageText(figures, periodSeconds(snapshot));
  const decision = advice?.isQuestion ? decisionOf(facts) : undefined;
  const verdict = advice?.requestBytes
    ? `${advice.step}.`
    : `${nameOf(summary)}: ${advice?.step ?? noStepText(figures)}.`;
  const headline = decision ? `${nameOf(summary)}: ${decision.question}` : verdict;
  // The facts about a peak in the window take the place of the sentence with its ratio.
  const told = sentences(!doubtsPeak(decision) && usage, (decision && advice?.why) || undefined).join(' ');
  return [...wrap(headline, layout).map(layout.colors.bold), ...wrap(told, layout)];
}

/** A lower request is shown with all the days that it covers, and any other with the window. */
function historyLines(
  { summary, snapshot, hours }: WorkloadFacts,
  advice: AdviceInWords | undefined,
  layout: Layout,
): Block {
  const { requestBytes, limitBytes, oomKills, failedRuns } = summary;
  const request =
    requestBytes !== undefined && (requestBytes > 0 ? `request ${formatAmount(requestBytes)}` : 'no request');
  const others = sentences(
    limitBytes !== undefined && `limit ${formatAmount(limitBytes)}`,
    oomKills !== undefined && (oomKills > 0 ? count(oomKills, 'OOM kill') : 'no OOM kills'),
    failedRuns !== undefined && failedRunsText(failedRuns),
  );
  const amounts = sentences(request, ...others).join(', ');
  const { heldCut } = snapshot.plan?.get(workloadKeyText(summary.workload)) ?? {};
  const { lookBack, hourly } = summary;
  const isCut = (advice?.requestBytes ?? Infinity) < (requestBytes ?? 0);
  const hasHigherRun = hourly && lookBack?.runs && lookBack.highDays;
  const days = isCut || heldCut || hasHigherRun ? dayChart(summary, snapshot.windowSeconds) : undefined;
  if (days === undefined) {
    const text = hours ? `${sparkline(hours, { leastTop: requestBytes ?? 0 })}  ${amounts}` : amounts;
    return field(spanText(1000 * periodSeconds(snapshot)), text, layout);
  }
  if (heldCut)
    return [
      ...field(days.label, `${days.line}  ${days.legend.join(', ')}`.trimEnd(), layout),
      ...plainField(days.axis, layout),
      ...field('', amounts, layout),
    ];
  // The headline of a cut has today's request.
  const higherRun = hasHigherRun && `a run used ${earlierPeakText(lookBack)}`;
  return field(
    days.label,
    `${days.line}  ${sentences(...days.legend, !isCut && request, ...others, higherRun).join(', ')}`,
    layout,
  );
}

function needsLargerNodes({ summary, snapshot }: WorkloadFacts): boolean {
  return snapshot.plan?.get(workloadKeyText(summary.workload))?.needsLargerNodes === true;
}

function reasonLines(facts: WorkloadFacts, advice: AdviceInWords | undefined, layout: Layout): Block {
  const { summary, snapshot } = facts;
  const { why, note } = advice?.isQuestion || !advice ? {} : advice;
  return [
    ...field(
      'limit',
      nearLimitAdvice(summary, snapshot.plan?.get(workloadKeyText(summary.workload))),
      layout,
    ),
    ...field('amount', why ?? undefined, layout),
    ...field('note', !summary.leak && !needsLargerNodes(facts) && (note ?? undefined), layout),
    ...field('cache', cacheNote(summary), layout),
  ];
}

function podsText(pods: readonly RankedPod[], { summary, snapshot }: WorkloadFacts): string {
  const classes = enumerate([...new Set(pods.flatMap(({ pod }) => pod.qosClass ?? []))]);
  const over = pods.filter(({ now }) => now.group === 'exceeds_request');
  const rank = over.reduce((first, { now }) => Math.min(first, earliest(now.rank) ?? Infinity), Infinity);
  const isAlone = pods.length === 1;
  const excess = isAlone
    ? 'over its request'
    : `${over.length === pods.length ? 'all' : over.length} over their request`;
  return sentences(
    `${count(pods.length, `${classes} pod`.trim())}${over.length > 0 ? `, ${excess} now` : ''}.`,
    smallerPodText(workloadFigures(summary, snapshot)),
    rank <= firstPlaces.length && !onlyKernelKills(snapshot.nodes) && placeText(pods, rank, snapshot),
  ).join(' ');
}

function placeText(pods: readonly RankedPod[], rank: number, snapshot: Snapshot): string {
  const first = new Set(
    pods.filter(({ now }) => now.group === 'exceeds_request' && earliest(now.rank) === rank),
  );
  const found = snapshot.nodes.flatMap((node) =>
    node.pods.filter((ranked) => first.has(ranked)).map((ranked) => ({ node, ranked })),
  );
  const doubt = uncertainRankText(found);
  const place = `${firstPlaces[rank - 1]} in line${doubt ? ' at the earliest' : ''}`;
  const text =
    first.size === 1
      ? `${pods.length === 1 ? 'It' : 'One'} is ${place} on its node.`
      : `${first.size === pods.length ? 'All' : first.size} are ${place} on their nodes.`;
  return sentences(text, doubt).join(' ');
}

function dangerText({
  verdict: { state, danger, reason },
  explained: { pod, node },
}: PodFacts): string | false {
  if (state === 'unknown') return `Unknown for ${pod}: ${reason}`;
  if (danger === undefined) return false;
  return state === 'steady' ? `${pod}: ${reason}` : `${pod} is on ${node}, which ${danger.predicate}.`;
}

function lastRunText({
  summary: { workload, family, lastHour = 0, lastQosClass },
  snapshot,
  pendingPod,
  hasUnmeasuredPod,
}: IdleFacts): string {
  const idleHours = hourAt(snapshot.evaluatedAtMs) - lastHour;
  const last = idleHours === 0 ? 'in this hour' : `about ${spanText(idleHours * hourMs)} ago`;
  if (pendingPod !== undefined) return `Its pod ${pendingPod} is Pending. The one before it ran ${last}.`;
  if (hasUnmeasuredPod) return `Its last measured pod ran ${last}.`;
  return `${family ? 'Its runs have generated names.' : 'It has no pod now.'} The last one ran ${last}. Its kind is ${workload.kind}${lastQosClass ? `, and its QoS class ${lastQosClass}` : ''}.`;
}

function reviewLines(facts: WorkloadFacts, advice: AdviceInWords | undefined, layout: Layout): Block {
  const { kind } = decisionOf(facts) ?? {};
  // The answers of these decisions have the step.
  if (advice?.isQuestion || kind === 'limit' || kind === 'growth') return [];
  if (needsLargerNodes(facts)) return field('do', advice?.note ?? undefined, layout);
  return stepsFor(facts, advice).flatMap((step) => stepLines('do', step, layout));
}

/** An alert may have led here, so kills and an excess get a step even if no request helps. */
function stepsFor(
  { summary, snapshot }: WorkloadFacts,
  advice: AdviceInWords | undefined,
): readonly Action[] {
  const { workload, family = workload, oomKills, areKillsFixed, exception } = summary;
  const entry = snapshot.plan?.get(workloadKeyText(workload));
  const review = reviewStep({ ...family, workload: family }, entry, snapshot);
  if (advice !== undefined) return review;
  if (oomKills && !areKillsFixed) return killsStep(family, snapshot);
  if (!peaksOverRequest(summary) || exception?.isIgnored) return [];
  return review.map(({ command }) => ({
    command: `${command} --verbose`,
    effect: 'shows why its request stays',
  }));
}
