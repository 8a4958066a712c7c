/** The words and columns that all formats of the review share. */

import { count, enumerate, sentences } from '../advice/wording.ts';
import { fullName } from '../cluster/names.ts';
import { formatMebibyteDifference, formatMebibytes, readableBytes } from '../foundation/byte-text.ts';
import { sortBy } from '../foundation/sort.ts';
import type { ScopedReview } from '../review/choice.ts';
import { type Finding, percent } from '../review/findings.ts';
import { boundsExceededByReview } from '../review/raises.ts';
import type { ClusterReview, WorkloadReview } from '../review/review.ts';
import { nameOf } from '../review/review.ts';
import { aboveLimitText, type Totals } from '../review/totals.ts';
import { limitToRaiseOf } from '../review/workload-amounts.ts';
import { urgencyOf } from '../review/workload-findings.ts';
import { exceptionText, unusedExceptionText } from '../sizing/exceptions.ts';
import { requestSetters } from '../sizing/recommendation.ts';
import { reviewTotals, scopeText } from './scope.ts';

export interface Column<Row> {
  readonly title: string;
  readonly text: (row: Row) => string;
  readonly align?: 'right';
  /** On a narrow terminal, columns are omitted in this order, 1 first; undefined = never. */
  readonly dropOrder?: number;
}

function mebibytes(bytes: number | undefined): string {
  return bytes === undefined ? '?' : formatMebibytes(bytes);
}

export function totalText(bytes: number | undefined): string {
  return bytes === undefined ? '?' : readableBytes(bytes);
}

export function ratioText(ratio: number | undefined): string {
  return ratio === undefined ? '?' : percent(ratio);
}

/** `Burstable`, or `BestEffort → Burstable` if the recommendation changes the class. */
function classText({ effect, pods }: WorkloadReview): string {
  const before = effect?.qosBefore ?? pods[0]?.pod.qosClass ?? '';
  const after = effect?.qosAfter ?? before;
  return after === before ? before : `${before} → ${after}`;
}

/** The recommended request and what determines it, or why there is none. */
export function recommendationText(review: WorkloadReview): string {
  const { recommendation } = review;
  if (recommendation.abstention !== undefined)
    return `none: ${recommendation.abstention.replaceAll('_', ' ')}`;
  const { requestBytes, setBy } = recommendation;
  const limitBytes = limitToRaiseOf(review);
  if (limitBytes !== undefined)
    return `${formatMebibytes(requestBytes)} > limit ${formatMebibytes(limitBytes)}`;
  return `${formatMebibytes(requestBytes)}${setBy === undefined ? '' : ` (${requestSetters[setBy]})`}`;
}

export const workloadColumns: readonly Column<WorkloadReview>[] = [
  { title: 'Workload', text: nameOf },
  { title: 'Pods', align: 'right', text: ({ replicas }) => String(replicas) },
  { title: 'Request', align: 'right', text: ({ requestBytes }) => mebibytes(requestBytes) },
  { title: 'Peak', align: 'right', text: ({ hourly }) => mebibytes(hourly?.peakBytes) },
  {
    title: 'Time over',
    align: 'right',
    dropOrder: 6,
    text: ({ hourly }) => ratioText(hourly?.timeOverRequestRatio),
  },
  { title: 'OOM kills', align: 'right', dropOrder: 7, text: ({ oomKills }) => String(oomKills ?? '?') },
  { title: 'Recommended', align: 'right', text: recommendationText },
  {
    title: 'Change',
    align: 'right',
    dropOrder: 8,
    text: ({ effect }) => (effect === undefined ? '' : formatMebibyteDifference(effect.changeBytes)),
  },
  {
    title: 'Evicted after',
    align: 'right',
    dropOrder: 9,
    text: ({ evictedAfterBytes }) => mebibytes(evictedAfterBytes),
  },
  { title: 'Class', dropOrder: 3, text: classText },
  { title: 'Confidence', dropOrder: 5, text: ({ confidence }) => confidence ?? '' },
];

/** Every finding with its subject, the most urgent first. */
export function foundIn({
  cluster,
  nodes,
  workloads,
  filters,
}: ScopedReview): readonly (readonly [string, Finding])[] {
  const subjects: readonly (readonly [string, readonly Finding[]])[] = [
    [filters === undefined ? 'cluster' : 'pending pods', cluster.findings],
    ...nodes.map((node) => [`node ${fullName(node)}`, node.findings] as const),
    ...workloads.map((one) => [nameOf(one), one.findings] as const),
  ];
  const found = subjects.flatMap(([subject, findings]) =>
    findings.map((finding) => [subject, finding] as const),
  );
  return sortBy(found, ([, finding]) => urgencyOf(finding));
}

export function remedyText({ remedy }: Finding): string {
  return `${remedy.charAt(0).toUpperCase()}${remedy.slice(1)}.`;
}

/** What these changes free and add together. */
export function sumsOf(changes: readonly number[]) {
  const sum = (sign: 1 | -1): string =>
    readableBytes(changes.reduce((total, bytes) => total + Math.max(0, bytes * sign), 0));
  return { freed: sum(-1), added: sum(1) };
}

/** Most findings, and most subjects of each, named in the first lines. */
const mostNamed = 3;

/** Beta and on by default since 1.33 (KEP-1287). */
export const resizeText =
  'From Kubernetes 1.33 on, running pods can take a higher request without a restart, unless it changes their QoS class. If that helps a pod now, evictrank pod prints the command.';

/** The first lines of a review, in the order in which they are read. They include the workloads that `--top` hides. */
export function reviewHead(review: ScopedReview) {
  const { cluster, gaps, findingGaps, workloads, matching = workloads } = review;
  const scope = scopeText(review);
  const totals = reviewTotals(review);
  const resting = matching.length - totals.workloads;
  const aboveLimit = matching.filter((one) => limitToRaiseOf(one) !== undefined).length;
  const aboveContainerLimit = matching.filter(isAboveContainerLimit).map(nameOf);
  const found = foundIn({ ...review, workloads: [...matching] });
  const titles = [...new Set(found.map(([, { title }]) => title))].slice(0, mostNamed);
  const urgent = titles.map((title) => {
    const subjects = found.filter(([, finding]) => finding.title === title).map(([subject]) => subject);
    return `${title}: ${enumerate(subjects, mostNamed)}`;
  });
  const changeOf = ({ effect }: WorkloadReview): number => effect?.changeBytes ?? 0;
  const { freed, added } = sumsOf(workloads.map(changeOf));
  const low = matching.filter(({ confidence }) => confidence === 'low').length;
  return {
    /** What the recommendations save. */
    gain: scope === undefined ? `${gainText(totals)}.${fitText(cluster)}` : `${gainText(totals, scope)}.`,
    urgent: urgent.length === 0 ? 'No findings.' : `Most urgent: ${urgent.join('; ')}.`,
    details: sentences(
      requestedText(totals),
      resting > 0 && `Not counted: ${count(resting, 'workload')} without pods now.`,
      workloads.length < matching.length &&
        `${workloads.length} of ${count(matching.length, 'workload')} shown: these alone free ${freed} and add ${added}.`,
      scope === undefined && memoryText(cluster),
      scope === undefined && packingText(cluster),
      aboveLimit > 0 &&
        `${aboveLimitText(aboveLimit)}${review.source === 'snapshot' ? '' : ' For patches that do, use --patch --raise-limits.'}`,
      aboveContainerLimit.length > 0 &&
        `The recommended request needs a higher limit for a container of ${enumerate(aboveContainerLimit)}: use --patch --raise-limits.`,
      ...boundsExceededByReview(review),
      dataDaysText(matching),
      low > 0 &&
        `${count(low, 'recommendation')} with low confidence, because the history is short: they may rise.`,
      matching.some((one) => changeOf(one) > 0) && resizeText,
      ...exceptionNotes(matching, review),
    ),
    /** Missing data and its effect. */
    gaps: [...gaps, ...findingGaps],
  };
}

export function exceptionNotes(
  workloads: readonly WorkloadReview[],
  { unusedExceptions }: Pick<ScopedReview, 'unusedExceptions'>,
): readonly string[] {
  return sentences(
    ...workloads.map((one) => one.exception && `Exception for ${nameOf(one)}: ${exceptionText(one)}`),
    ...unusedExceptions.map(unusedExceptionText),
  );
}

/** Undefined if each day of the window has data, or its hours are unknown. */
function dataDaysText(workloads: readonly WorkloadReview[]): string | undefined {
  const mostDays = (hoursOf: (one: WorkloadReview) => number): number =>
    Math.ceil(workloads.reduce((most, one) => Math.max(most, hoursOf(one)), 0) / 24);
  // The window has one more hour, which is still running.
  const windowDays = mostDays(({ hours = [] }) => hours.length - 1);
  const days = mostDays(({ hours = [] }) => {
    const first = hours.findIndex((bytes) => !Number.isNaN(bytes));
    return first < 0 ? 0 : Math.max(1, hours.length - 1 - first);
  });
  if (days === 0 || days >= windowDays) return undefined;
  return `Only ${days} of ${windowDays} days ${days === 1 ? 'has' : 'have'} data.`;
}

/** The limit of the whole pod allows the recommendation, but that of one container doesn't. */
function isAboveContainerLimit(review: WorkloadReview): boolean {
  const { containers, recommendation, patchedRequestBytes = Infinity } = review;
  return (
    limitToRaiseOf(review) === undefined &&
    containers.some(({ isLimitHeld }) => isLimitHeld) &&
    patchedRequestBytes < (recommendation.requestBytes ?? 0)
  );
}

function gainText({ workloads, freedBytes, addedBytes }: Totals, scope?: string): string {
  const subject = scope === undefined ? '' : ` for ${scope}`;
  if (workloads === 0) return `No running workloads found${subject}`;
  if (freedBytes === null || addedBytes === null) return `No request can be recommended${subject}`;
  if (freedBytes === 0 && addedBytes === 0) return `No change is recommended${subject}`;
  const following = `Following every recommendation${subject}`;
  if (freedBytes === 0)
    return `${following} adds ${totalText(addedBytes)} to memory requests that are too low`;
  if (addedBytes === 0) return `${following} frees ${totalText(freedBytes)} of memory requests`;
  return `${following} frees ${totalText(freedBytes)} of memory requests and adds ${totalText(addedBytes)} where they are too low`;
}

function requestedText({ workloads, pods, requestedBytes, unknownRequests }: Totals): string {
  const amount =
    requestedBytes === null
      ? 'an unknown amount'
      : `${unknownRequests > 0 ? 'at least ' : ''}${totalText(requestedBytes)}`;
  return `Requested now: ${amount}, by ${count(workloads, 'workload')} with ${count(pods, 'pod')}.`;
}

function fitText({ nodesNeeded, nodes }: ClusterReview): string {
  if (nodesNeeded === undefined) return '';
  const [before, after] = [nodesNeeded.now.nodes, nodesNeeded.recommended.nodes];
  const change = before === after ? ', as today' : `. Today they need ${before}`;
  return ` All pods would fit on ${after} of the ${nodes} nodes${change}.`;
}

function memoryText({ memory, nodes, measuredNodes }: ClusterReview): string {
  const { allocatableBytes, requestsBytes, podsBytes } = memory;
  const share = (bytes: number | undefined): string =>
    bytes === undefined || !allocatableBytes
      ? totalText(bytes)
      : `${totalText(bytes)} (${percent(bytes / allocatableBytes)})`;
  const missing = measuredNodes === nodes ? '' : ` (data of ${nodes - measuredNodes} more is incomplete)`;
  return `Memory of ${count(measuredNodes, 'node')}${missing}: ${totalText(allocatableBytes)} allocatable, ${share(requestsBytes)} requested, ${share(podsBytes)} used by pods.`;
}

function packingText({ nodesNeeded }: ClusterReview): string | undefined {
  if (nodesNeeded === undefined) return undefined;
  const { now, recommended } = nodesNeeded;
  const unplaced = ` Pods that fit on no node: ${now.unplaced} now, ${recommended.unplaced} as recommended.`;
  return `The number of nodes is an estimate by memory and CPU requests, and by pod counts and taints if known. Node selectors, affinity and volumes are not checked.${now.unplaced + recommended.unplaced === 0 ? '' : unplaced}`;
}
