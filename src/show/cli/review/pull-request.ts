/** The text of the pull request that `review --write` prepares, in Markdown. */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { groupBy } from '../../../base/foundation/maps.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count, enumerate, sentences, windowName } from '../../../base/foundation/words.ts';
import { type EvictionHistory, isForMemory } from '../../../explain/incidents/evictions.ts';
import { countedPods, isIdleAllDay, totaledBytes } from '../../../explain/sizing/counted-pods.ts';
import { coverageText } from '../../../explain/sizing/look-back-text.ts';
import { type PlanStatus, statusName } from '../../../explain/sizing/plan-entry.ts';
import type { Outcome } from '../../../plan/repository/edit.ts';
import { percent } from '../../../plan/review/findings.ts';
import {
  allWorkloads,
  clusterNameOf,
  clusterNames,
  decisionIn,
  type FleetPlan,
  nameInFleet,
} from '../../../plan/review/fleet-plan.ts';
import { keptLimitText } from '../../../plan/review/kill-findings.ts';
import type { ReviewPatch } from '../../../plan/review/patch-plan.ts';
import { planOf } from '../../../plan/review/plan.ts';
import { restartNotes } from '../../../plan/review/plan-notes.ts';
import type { WorkloadReview } from '../../../plan/review/review.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { rolloutRemarks } from '../../report/change-list.ts';
import { comparedNotes } from '../../report/patch.ts';
import { changeNotes, riskNotes, titleOfChange } from '../../report/patch-notes.ts';
import { sumsOf } from '../../report/text.ts';
import { uncheckedNote } from '../../report/unchecked.ts';
import { type Column, escapeMarkdown, markdownTable } from '../terminal/table.ts';
import { sidecarNote } from './change-text.ts';
import type { SettingProposal } from './environment-text.ts';
import type { Proposal } from './proposals.ts';

interface PullRequest {
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds' | 'nodes'>;
  readonly plan: FleetPlan;
  readonly edited: readonly Proposal[];
  /** Undefined if unknown. */
  readonly evictions: EvictionHistory | undefined;
  /** The changes that are needed and not written, worst first. */
  readonly leftOver: readonly string[];
  readonly setting: SettingProposal | undefined;
  /** What is wrong with the user's setting. */
  readonly mistakes: readonly string[];
}

export function isEdited({ status }: Outcome): boolean {
  return status === 'proven' || status === 'unproven';
}

export function summaryOf(proposals: readonly Proposal[]): string {
  const numberOf = (wanted: Outcome['status']): number =>
    proposals.filter(({ status }) => status === wanted).length;
  const edited = proposals.filter(isEdited).length;
  const workloads = byWorkload(proposals.filter(isEdited)).size;
  const waiting = proposals.filter(({ isUnplaced }) => isUnplaced).length;
  const byHand = numberOf('left') - waiting;
  const others = sentences(
    numberOf('present') > 0 && `Already in the repository: ${numberOf('present')}.`,
    byHand > 0 && `Left to change by hand: ${byHand}.`,
    waiting > 0 && `Waiting for review.environment: ${waiting}.`,
    numberOf('absent') > 0 && `Not found: ${numberOf('absent')}.`,
  );
  const first =
    edited === 0
      ? 'No file changes.'
      : `${count(workloads, 'workload')} edited${edited > workloads ? ` in ${edited} places` : ''}: ${numberOf('proven')} proven by rendering, ${numberOf('unproven')} unproven.`;
  return [first, ...others].join(' ');
}

function byWorkload(proposals: readonly Proposal[]): ReadonlyMap<string, readonly Proposal[]> {
  return groupBy(proposals, ({ change }) => nameInFleet(change.review));
}

/** Empty if nothing is edited, and nothing is left to do. */
export function pullRequestText(request: PullRequest): string {
  const { snapshot, plan, edited, leftOver } = request;
  if (edited.length === 0)
    return leftOver.length === 0
      ? ''
      : joined([
          `# ${count(leftOver.length, 'memory change')} could not be written`,
          ...leftOverBlocks(request),
        ]);
  const clusters = clusterNames(allWorkloads(plan), plan);
  const workloads = [...byWorkload(edited).values()].map((proposals) =>
    sortBy(proposals, ({ together }) => clustersOf(together, plan)),
  );
  const rows = workloads.map((proposals) => proposals.flatMap(({ together }) => together));
  const isReady = (changes: readonly ReviewPatch[]): boolean =>
    changes.every(({ review }) => decisionIn(plan, review)?.entry?.status === 'ready');
  const time = new Date(snapshot.evaluatedAtMs).toISOString().slice(0, 16).replace('T', ' ');
  const measured =
    clusters.length > 0 ? `, measured in ${escapeMarkdown(enumerate(clusters, Infinity))}` : '';
  const blocks = [
    ...benefitOf(edited, snapshot.nodes),
    markdownTable(
      columnsFor(plan, clusters.length > 0),
      sortBy(rows, (changes) => Number(isReady(changes))).flat(),
    ).join('\n'),
    list([...rolloutRemarks(plan.chosen), ...comparedNotes(plan)]),
    `Based on the ${windowName(plan.chosen.dataSeconds ?? snapshot.windowSeconds)} window until ${time} UTC${measured}.`,
    escapeMarkdown(uncheckedNote(plan.chosen) ?? ''),
    ...(clusters.length > 1 ? ['## Edited files', filesTable(request)] : []),
    ...sentences(leftOver.length > 0 && '## Not in this pull request'),
    ...leftOverBlocks(request),
    ...workloads.flatMap((proposals) =>
      proposals.flatMap((one, index) => sectionOf(one, index === 0, request)),
    ),
  ];
  return joined(blocks);
}

function joined(blocks: readonly string[]): string {
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

const maxLeftOver = 30;

function leftOverBlocks({ leftOver, setting, mistakes }: PullRequest): readonly string[] {
  const more = leftOver.length - maxLeftOver;
  return [
    ...mistakes.map(escapeMarkdown),
    ...(setting ? [escapeMarkdown(setting.sentence), ['```yaml', ...setting.yaml, '```'].join('\n')] : []),
    list(sentences(...leftOver.slice(0, maxLeftOver), more > 0 && `and ${more} more`)),
  ];
}

/** Lets a reviewer check which clusters each file was sized for. */
function filesTable({ edited, plan }: PullRequest): string {
  const uses = edited.flatMap(({ files, together }) => files.map((file) => ({ file, together })));
  const rows = [...groupBy(uses, ({ file }) => file)].map(([file, all]) => ({
    file,
    clusters: clustersOf(
      all.flatMap(({ together }) => together),
      plan,
    ),
  }));
  const columns: readonly Column<(typeof rows)[number]>[] = [
    { title: 'File', text: ({ file }) => file },
    { title: 'Deployed by', text: ({ clusters }) => clusters },
  ];
  return markdownTable(
    columns,
    sortBy(rows, ({ file }) => file),
  ).join('\n');
}

function clustersOf(changes: readonly ReviewPatch[], plan: FleetPlan): string {
  return enumerate(
    clusterNames(
      changes.map(({ review }) => review),
      plan,
    ),
    Infinity,
  );
}

function amountsOf({ requestBytes, newRequestBytes }: ReviewPatch): string {
  return `${formatMebibytes(requestBytes)} → ${formatMebibytes(newRequestBytes)}`;
}

/** In a fleet, a workload has one heading, with a smaller one for each of its edits. */
function sectionOf(proposal: Proposal, isFirst: boolean, request: PullRequest): readonly string[] {
  const { change, together, status, reason, files } = proposal;
  const clusters = clustersOf(together, request.plan);
  const headings =
    clusters === ''
      ? [`## ${escapeMarkdown(titleOfChange(change))}`]
      : sentences(
          isFirst && `## ${escapeMarkdown(nameInFleet(change.review))}`,
          `### ${escapeMarkdown(`${clusters}: ${amountsOf(change)} per pod`)}`,
        );
  const inEachCluster = (notesOf: (one: ReviewPatch) => readonly string[]): string[] =>
    together.flatMap((one) =>
      notesOf(one).map((note) =>
        together.length > 1 ? `${clustersOf([one], request.plan)}: ${note}` : note,
      ),
    );
  const notes = sentences(
    together.length > 1 &&
      `These clusters deploy the same file, so it gets the highest need, which ${clustersOf(together.slice(0, 1), request.plan)} has.`,
    request.plan.bystanderNote(change)?.concat('.'),
    ...changeNotes(change).map((note) => note.trim()),
    sidecarNote(proposal),
    ...new Set(together.flatMap(({ review }) => restartNotes(review))),
    ...inEachCluster((one) => [...evidenceOf(one, request), ...riskNotes(one)]),
    `${status === 'proven' ? 'Proven by rendering' : `Unproven, because ${reason}`}. Edited: ${files.join(', ')}`,
  );
  return [...headings, list(notes)];
}

/** Returns the columns of the table that lists the edited workloads. */
function columnsFor(plan: FleetPlan, hasClusters: boolean): readonly Column<ReviewPatch>[] {
  const statusOf = ({ review }: ReviewPatch): PlanStatus =>
    decisionIn(plan, review)?.entry?.status ?? 'ready';
  const cluster: Column<ReviewPatch> = {
    title: 'Cluster',
    text: ({ review }) => clusterNameOf(review, plan) ?? '',
  };
  return [
    { title: 'Workload', text: ({ review }) => nameInFleet(review) },
    ...(hasClusters ? [cluster] : []),
    { title: 'Request', align: 'right', text: amountsOf },
    { title: 'Status', text: (one) => statusName({ status: statusOf(one), changeBytes: one.changeBytes }) },
    {
      title: 'Not solved here',
      // A workload with the status `set_elsewhere` needs no note, because the edit was made where its amount is set.
      text: (one) =>
        ['ready', 'set_elsewhere'].includes(statusOf(one))
          ? ''
          : (decisionIn(plan, one.review)?.entry?.note ?? ''),
    },
  ];
}

/** The title and the first paragraph. */
function benefitOf(proposals: readonly Proposal[], nodes: Snapshot['nodes']): readonly string[] {
  const edited = proposals.flatMap((one) => one.together.map((change) => ({ ...one, change })));
  const workloadsIn = (some: readonly Proposal[]): string => count(byWorkload(some).size, 'workload');
  const amounts = edited.map((one) =>
    totaledBytes({ changeBytes: requestChangeOf(one), isIdleAllDay: isIdleAllDay(one.change.review) }),
  );
  const { freed, added } = sumsOf(amounts);
  const [raised, lowered] = [
    edited.filter((one) => requestChangeOf(one) > 0),
    edited.filter((one) => requestChangeOf(one) < 0),
  ];
  const covered = edited.filter(({ change: { review, requestBytes, newRequestBytes } }) => {
    const peakBytes = review.hourly?.peakBytes ?? 0;
    return cutOffText(review) === undefined && requestBytes < peakBytes && peakBytes <= newRequestBytes;
  });
  const verb =
    raised.length === edited.length ? 'Raise' : lowered.length === edited.length ? 'Lower' : 'Change';
  const sums = sentences(
    raised.length > 0 && `add ${added}`,
    amounts.some((bytes) => bytes < 0) && `free ${freed}`,
  );
  const title = `${verb} the memory of ${workloadsIn(edited)}${sums.length > 0 ? `: ${sums.join(', ')}` : ''}`;
  const effects = sentences(
    covered.length > 0 && `The new requests cover the peak of ${workloadsIn(covered)}.`,
    covered.length > 0 &&
      !onlyKernelKills(nodes) &&
      'The kubelet evicts pods that exceed their request first.',
    lowered.length > 0 && `Other pods can use what ${workloadsIn(lowered)} requested and did not need.`,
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

function evidenceOf(change: ReviewPatch, { evictions, plan }: PullRequest): readonly string[] {
  const { review } = change;
  const { hourly, confidence, replicas, oomKills, workload } = review;
  const isRead = planOf(plan.chosen).has(review);
  const evicted = (isRead ? evictions : undefined)?.evictions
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
    change.newRequestBytes < change.requestBytes && coverageText(review),
    events.length > 0 && `In the window: ${events.join('; ')}.`,
  );
}
