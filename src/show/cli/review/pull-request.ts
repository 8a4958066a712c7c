/** The text of the pull request that `review --write` prepares, in Markdown. It has only the workloads that are edited. */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count, sentences, windowName } from '../../../base/foundation/words.ts';
import { type EvictionHistory, isForMemory } from '../../../explain/incidents/evictions.ts';
import { countedPods } from '../../../explain/sizing/counted-pods.ts';
import { type PlanStatus, statusName } from '../../../explain/sizing/plan-entry.ts';
import type { Outcome } from '../../../plan/repository/edit.ts';
import type { ScopedReview } from '../../../plan/review/choice.ts';
import { percent } from '../../../plan/review/findings.ts';
import { keptLimitText } from '../../../plan/review/kill-findings.ts';
import type { ReviewPatch } from '../../../plan/review/patch-plan.ts';
import { entryOf } from '../../../plan/review/plan.ts';
import { restartNotes } from '../../../plan/review/plan-notes.ts';
import { nameOf, type WorkloadReview } from '../../../plan/review/review.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { rolloutRemarks } from '../../report/change-list.ts';
import { changeNotes, riskNotes, titleOfChange } from '../../report/patch.ts';
import { sumsOf } from '../../report/text.ts';
import { type Column, escapeMarkdown, markdownTable } from '../terminal/table.ts';
import { sidecarNote } from './change-text.ts';

export interface Proposal extends Outcome {
  readonly change: ReviewPatch;
}

interface PullRequest {
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds' | 'nodes'>;
  readonly review: ScopedReview;
  readonly edited: readonly Proposal[];
  /** Undefined if unknown. */
  readonly evictions: EvictionHistory | undefined;
}

export function isEdited({ status }: Outcome): boolean {
  return status === 'proven' || status === 'unproven';
}

export function summaryOf(proposals: readonly Outcome[]): string {
  const numberOf = (wanted: Outcome['status']): number =>
    proposals.filter(({ status }) => status === wanted).length;
  const edited = proposals.filter(isEdited).length;
  const others = sentences(
    numberOf('present') > 0 && `Already in the repository: ${numberOf('present')}.`,
    numberOf('left') > 0 && `Left to change by hand: ${numberOf('left')}.`,
    numberOf('absent') > 0 && `Not found: ${numberOf('absent')}.`,
  );
  const first =
    edited === 0
      ? 'No file changes.'
      : `${count(edited, 'workload')} edited: ${numberOf('proven')} proven by rendering, ${numberOf('unproven')} unproven.`;
  return [first, ...others].join(' ');
}

/** Empty if nothing is edited. */
export function pullRequestText(request: PullRequest): string {
  const { snapshot, review, edited } = request;
  if (edited.length === 0) return '';
  const changes = edited.map(({ change }) => change);
  const time = new Date(snapshot.evaluatedAtMs).toISOString().slice(0, 16).replace('T', ' ');
  const blocks = [
    ...benefitOf(edited, snapshot.nodes),
    markdownTable(
      columnsFor(review),
      sortBy(changes, (one) => Number(entryOf(one.review, review)?.status === 'ready')),
    ).join('\n'),
    list(rolloutRemarks(review)),
    `Based on the ${windowName(snapshot.windowSeconds)} window until ${time} UTC.`,
    ...edited.flatMap((one) => [
      `## ${escapeMarkdown(titleOfChange(one.change))}`,
      list([
        ...changeNotes(one.change).map((note) => note.trim()),
        ...sentences(sidecarNote(one), ...restartNotes(one.change.review)),
        ...evidenceOf(one.change, request),
        ...riskNotes(one.change),
        `${one.status === 'proven' ? 'Proven by rendering' : `Unproven, because ${one.reason}`}. Edited: ${one.files.join(', ')}`,
      ]),
    ]),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

/** Returns the columns of the table that lists the edited workloads. */
function columnsFor(scoped: ScopedReview): readonly Column<ReviewPatch>[] {
  const statusOf = ({ review }: ReviewPatch): PlanStatus => entryOf(review, scoped)?.status ?? 'ready';
  return [
    { title: 'Workload', text: ({ review }) => nameOf(review) },
    {
      title: 'Request',
      align: 'right',
      text: (one) => `${formatMebibytes(one.requestBytes)} → ${formatMebibytes(one.newRequestBytes)}`,
    },
    { title: 'Status', text: (one) => statusName({ status: statusOf(one), changeBytes: one.changeBytes }) },
    {
      title: 'Not solved here',
      // A workload with the status `set_elsewhere` needs no note, because the edit was made where its amount is set.
      text: (one) =>
        ['ready', 'set_elsewhere'].includes(statusOf(one)) ? '' : (entryOf(one.review, scoped)?.note ?? ''),
    },
  ];
}

/** The title and the first paragraph. */
function benefitOf(edited: readonly Proposal[], nodes: Snapshot['nodes']): readonly string[] {
  const amounts = edited.map(requestChangeOf);
  const { freed, added } = sumsOf(amounts);
  const [raised, lowered] = [amounts.filter((bytes) => bytes > 0), amounts.filter((bytes) => bytes < 0)];
  const covered = edited.filter(({ change: { review, requestBytes, newRequestBytes } }) => {
    const peakBytes = review.hourly?.peakBytes ?? 0;
    return cutOffText(review) === undefined && requestBytes < peakBytes && peakBytes <= newRequestBytes;
  });
  const verb =
    raised.length === edited.length ? 'Raise' : lowered.length === edited.length ? 'Lower' : 'Change';
  const sums = sentences(raised.length > 0 && `add ${added}`, lowered.length > 0 && `free ${freed}`);
  const title = `${verb} the memory of ${count(edited.length, 'workload')}${sums.length > 0 ? `: ${sums.join(', ')}` : ''}`;
  const effects = sentences(
    covered.length > 0 && `The new requests cover the peak of ${count(covered.length, 'workload')}.`,
    covered.length > 0 &&
      !onlyKernelKills(nodes) &&
      'The kubelet evicts pods that exceed their request first.',
    lowered.length > 0 &&
      `Other pods can use what ${count(lowered.length, 'workload')} requested and did not need.`,
  );
  return [`# ${title}`, effects.join(' ')];
}

/** Why the peak is not what the workload needs. Undefined if it is. */
function cutOffText(review: WorkloadReview): string | undefined {
  if (review.leak !== undefined) return 'It keeps growing, so it may outgrow this request too.';
  return keptLimitText(review) && 'Its limit cut off that peak, and stays.';
}

/** Returns the bytes by which the edit changes the requests of all the workload's pods together. */
function requestChangeOf({ wanted, change }: Proposal): number {
  if (change.review.reach.setter?.kind === 'autoscaler') return 0;
  const requests = wanted.changes.filter(({ field }) => field === 'requests');
  return (
    countedPods(change.review) *
    requests.reduce((sum, { fromBytes = 0, toBytes }) => sum + toBytes - fromBytes, 0)
  );
}

function list(lines: readonly string[]): string {
  return lines.map((line) => `- ${escapeMarkdown(line)}`).join('\n');
}

function evidenceOf({ review }: ReviewPatch, { evictions }: PullRequest): readonly string[] {
  const { hourly, confidence, replicas, oomKills, workload } = review;
  const evicted = evictions?.evictions
    .filter(isForMemory)
    .filter(
      ({ cluster, namespace, workload: owner }) =>
        workloadKeyText({ cluster, namespace, ...owner }) === workloadKeyText(workload),
    );
  const over = hourly?.timeOverRequestRatio;
  const events = sentences(
    evicted === undefined
      ? 'evictions are unknown'
      : evicted.length > 0 && `${count(evicted.length, 'eviction')} for memory`,
    oomKills === undefined ? 'OOM kills are unknown' : oomKills > 0 && count(oomKills, 'OOM kill'),
  );
  return sentences(
    hourly &&
      `Peak of ${formatMebibytes(hourly.peakBytes)} in ${count(hourly.observedHours, 'hour')} of data${over ? `, over its request in ${percent(over)} of them` : ''}. It has ${count(replicas, 'pod')}. ${cutOffText(review) ?? `Confidence: ${confidence}.`}`,
    events.length > 0 && `In the window: ${events.join('; ')}.`,
  );
}
