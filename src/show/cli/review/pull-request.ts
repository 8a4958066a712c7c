/** The text of the pull request that `review --write` prepares, in Markdown. */

import { formatMebibytes, readableBytes } from '../../../base/foundation/byte-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count, enumerate, sentences, windowName } from '../../../base/foundation/words.ts';
import { type EvictionHistory, isForMemory } from '../../../explain/incidents/evictions.ts';
import { countedPods, isIdleAllDay, totaledBytes } from '../../../explain/sizing/counted-pods.ts';
import { exceptSkippedDays } from '../../../explain/sizing/exceptions.ts';
import { decidingPeakText } from '../../../explain/sizing/look-back-text.ts';
import { ordinaryEntry, type PlanStatus, statusName } from '../../../explain/sizing/plan-entry.ts';
import type { Outcome } from '../../../plan/repository/edit.ts';
import {
  allWorkloads,
  clusterNameOf,
  clusterNames,
  decisionIn,
  type Fleet,
  type FleetPlan,
  nameInFleet,
} from '../../../plan/review/fleet-plan.ts';
import { keptLimitText } from '../../../plan/review/kill-findings.ts';
import { decisionsOf } from '../../../plan/review/open-decisions.ts';
import { limitChangeOf, type ReviewPatch } from '../../../plan/review/patch-plan.ts';
import { planOf } from '../../../plan/review/plan.ts';
import { restartNotes } from '../../../plan/review/plan-notes.ts';
import { rowOf, withEdit } from '../../../plan/review/plan-rows.ts';
import { planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { nameOf, type WorkloadReview } from '../../../plan/review/review.ts';
import { savingRowsOf, savingTable } from '../../../plan/review/saving-table.ts';
import { coveredPeakOf } from '../../../plan/review/workload-amounts.ts';
import type { NewAmount, PlanRow } from '../../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { rolloutRemarks } from '../../report/change-list.ts';
import { coveredText } from '../../report/earlier-weeks.ts';
import { comparedNotes } from '../../report/patch.ts';
import { changeNotes, isInTitle, riskNotes, titleOfChange } from '../../report/patch-notes.ts';
import { uncheckedNote } from '../../report/unchecked.ts';
import { workloadOf } from '../../report/window-events.ts';
import { type Column, escapeMarkdown, markdownTable } from '../terminal/table.ts';
import { sidecarNote } from './change-text.ts';
import { dayBars, dayLegend, daysTitle, skippedPeakLines } from './day-bars.ts';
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
  /** The plan that judges each cluster by itself. */
  readonly apart: Fleet;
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
  return Map.groupBy(proposals, ({ change }) => nameInFleet(change.review));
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
  const changes = sortBy(rows, (together) => Number(isReady(together))).flat();
  const planRows = editedRows(request);
  const held = savingTable(savingRowsOf(planRows))?.title.concat('.') ?? '';
  const rest = [...leftOverBlocks(request), list(questionsIn(plan)), held].filter(Boolean);
  const lowered = changes.filter(isCut).map(({ review }) => review);
  const time = new Date(snapshot.evaluatedAtMs).toISOString().slice(0, 16).replace('T', ' ');
  const measured =
    clusters.length > 0 ? `, measured in ${escapeMarkdown(enumerate(clusters, Infinity))}` : '';
  const blocks = [
    ...benefitOf(edited, planRows, snapshot.nodes),
    markdownTable(
      columnsFor(request, clusters.length > 0).filter(({ text }) => changes.some(text)),
      changes,
    ).join('\n'),
    dayLegend(lowered) ?? '',
    list([
      ...skippedPeakLines(changes.map(({ review }) => review)),
      ...rolloutRemarks(plan.chosen),
      ...comparedNotes(plan),
    ]),
    sentences(
      `Based on the ${windowName(plan.chosen.dataSeconds ?? snapshot.windowSeconds)} window until ${time} UTC${measured}.`,
      coveredText(lowered),
      proofText(edited),
      request.evictions === undefined && 'Evictions are unknown.',
    ).join(' '),
    escapeMarkdown(uncheckedNote(plan.chosen) ?? ''),
    ...(clusters.length > 1 ? ['## Edited files', filesTable(request)] : []),
    ...workloads.flatMap((proposals) => sectionsOf(proposals, request)),
    ...sentences(rest.length > 0 && '## Not in this pull request'),
    ...rest,
  ];
  return joined(blocks);
}

/** Returns the rows of the chosen workloads, and of the other clusters that deploy an edited file. */
function editedRows({ edited, apart, plan }: PullRequest): readonly PlanRow[] {
  const edits = new Map(
    edited.flatMap((one) => one.together.map((change) => [change.review, amountOf({ ...one, change })])),
  );
  const { workloads, matching = workloads } = apart.chosen;
  return [...new Set([...matching, ...edits.keys()])].map((one) =>
    withEdit(rowOf(one, apart, plan), edits.get(one)),
  );
}

function amountOf(edit: Proposal): NewAmount {
  const { review, newRequestBytes } = edit.change;
  const change = { changeBytes: requestChangeOf(edit), isIdleAllDay: isIdleAllDay(review) };
  return { requestBytes: newRequestBytes, changeBytes: totaledBytes(change) };
}

const isCut = ({ requestBytes, newRequestBytes }: ReviewPatch): boolean => newRequestBytes < requestBytes;

function proofText(edited: readonly Proposal[]): string | undefined {
  const proven = edited.filter(({ status }) => status === 'proven').length;
  if (proven === 0) return undefined;
  return proven === edited.length ? 'Proven by rendering.' : 'Proven by rendering, unless noted below.';
}

const maxQuestions = 5;

/** The other kinds of decision are about a shortage, so the table or the changes that are left over have them. */
function questionsIn({ chosen }: FleetPlan): readonly string[] {
  const held = decisionsOf(chosen).filter(({ decision }) => decision.kind === 'earlier_peak');
  return sentences(
    ...held
      .slice(0, maxQuestions)
      .map(({ subject, decision }) => `${nameOf(subject)}: ${decision.facts.join(' ')} ${decision.question}`),
    held.length > maxQuestions && `An earlier peak holds ${held.length - maxQuestions} more back.`,
  );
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
  const rows = [...Map.groupBy(uses, ({ file }) => file)].map(([file, all]) => ({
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

/** Only an edit with notes gets a section. In a fleet, a workload has one heading, with a smaller one for each of its edits. */
function sectionsOf(proposals: readonly Proposal[], request: PullRequest): readonly string[] {
  const noted = proposals
    .map((one) => ({ ...one, notes: notesOn(one, request) }))
    .filter(({ notes }) => notes.length > 0);
  return noted.flatMap(({ change, together, notes }, index) => {
    const clusters = clustersOf(together, request.plan);
    const headings =
      clusters === ''
        ? [`## ${escapeMarkdown(titleOfChange(change))}`]
        : sentences(
            index === 0 && `## ${escapeMarkdown(nameInFleet(change.review))}`,
            `### ${escapeMarkdown(`${clusters}: ${amountsOf(change)} per pod`)}`,
          );
    return [...headings, list(notes)];
  });
}

/** What the table of edits doesn't say. */
function notesOn(proposal: Proposal, request: PullRequest): readonly string[] {
  const { change, together, status, reason } = proposal;
  const inEachCluster = (notesOf: (one: ReviewPatch) => readonly string[]): string[] =>
    together.flatMap((one) =>
      notesOf(one).map((note) =>
        together.length > 1 ? `${clustersOf([one], request.plan)}: ${note}` : note,
      ),
    );
  return sentences(
    together.length > 1 &&
      `These clusters deploy the same file, so it gets the highest need, which ${clustersOf(together.slice(0, 1), request.plan)} has.`,
    request.plan.bystanderNote(change)?.concat('.'),
    ...changeNotes(isInTitle(change) ? { ...change, own: [] } : change).map((note) => note.trim()),
    sidecarNote(proposal),
    ...new Set(together.flatMap(({ review }) => restartNotes(review))),
    ...inEachCluster((one) => [...evidenceOf(one, request), ...riskNotes(one)]),
    status !== 'proven' && `Unproven, because ${reason}.`,
  );
}

/** Returns the columns of the table that lists the edited workloads. */
function columnsFor({ plan, edited }: PullRequest, hasClusters: boolean): readonly Column<ReviewPatch>[] {
  const statusOf = ({ review }: ReviewPatch): PlanStatus =>
    decisionIn(plan, review)?.entry?.status ?? 'ready';
  const areAllReady = edited.every(({ together }) => together.every((one) => statusOf(one) === 'ready'));
  const isFleet = clusterNames(allWorkloads(plan), plan).length > 1;
  const cluster: Column<ReviewPatch> = {
    title: 'Cluster',
    text: ({ review }) => clusterNameOf(review, plan) ?? '',
  };
  return [
    { title: 'Workload', text: ({ review }) => nameInFleet(review) },
    ...(hasClusters ? [cluster] : []),
    { title: 'Request', align: 'right', text: (one) => amountsOf(one) + limitText(one) },
    { title: 'Peak', align: 'right', text: peakText },
    {
      title: daysTitle,
      isChart: true,
      text: (one) => dayBars(one.review, isCut(one) ? one.newRequestBytes : undefined),
    },
    { title: 'Pods', align: 'right', text: ({ review }) => String(countedPods(review)) },
    {
      title: 'Status',
      text: (one) => (areAllReady ? '' : statusName({ status: statusOf(one), changeBytes: one.changeBytes })),
    },
    {
      title: 'Not solved here',
      // A workload with the status `set_elsewhere` needs no note, because the edit was made where its amount is set.
      text: (one) => {
        const { entry } = decisionIn(plan, one.review) ?? {};
        if (entry === undefined || ['ready', 'set_elsewhere'].includes(entry.status)) return '';
        return (entry.heldCut ? ordinaryEntry(entry) : entry).note ?? '';
      },
    },
    {
      title: 'Confidence',
      text: ({ review: { confidence, hourly } }) =>
        confidence === 'low' ? `low: ${count(hourly?.observedHours ?? 0, 'hour')}` : '',
    },
    // Several clusters have a table of files.
    {
      title: 'File',
      text: (one) =>
        isFleet ? '' : (edited.find(({ together }) => together.includes(one))?.files.join(', ') ?? ''),
    },
  ];
}

/** A cut covers the earlier weeks too, and a raise only the window. */
function peakText(change: ReviewPatch): string {
  const { review } = change;
  const earlier = isCut(change) ? decidingPeakText(review, review.recommendation) : undefined;
  if (earlier !== undefined || review.hourly === undefined) return earlier ?? '?';
  const bytes = isCut(change) ? coveredPeakOf(review) : review.hourly.peakBytes;
  return `${formatMebibytes(bytes)}${exceptSkippedDays(review)}`;
}

const changesLimit = ({ own }: ReviewPatch): boolean => own.some((part) => limitChangeOf(part) !== 0);

/** Whether a request that equaled its limit is lower than that limit after the edit. */
const leavesLimit = ({ own }: ReviewPatch): boolean =>
  own.some(
    ({ requestBytes, limitBytes, recommendedRequestBytes = Infinity, recommendedLimitBytes = limitBytes }) =>
      requestBytes === limitBytes && recommendedRequestBytes < (recommendedLimitBytes ?? 0),
  );

/** The notes below the table have the amounts of a limit that changes. */
function limitText(change: ReviewPatch): string {
  if (changesLimit(change)) return ', and its limit';
  return leavesLimit(change) ? ', below its limit' : '';
}

/** The title and the first paragraph. */
function benefitOf(
  proposals: readonly Proposal[],
  rows: readonly PlanRow[],
  nodes: Snapshot['nodes'],
): readonly string[] {
  const edited = proposals.flatMap((one) => one.together.map((change) => ({ ...one, change })));
  const workloadsIn = (some: readonly Proposal[]): string => count(byWorkload(some).size, 'workload');
  const { freedBytes, addedBytes } = planTotalsOf(rows);
  const [raised, lowered] = [
    edited.filter((one) => requestChangeOf(one) > 0),
    edited.filter((one) => requestChangeOf(one) < 0),
  ];
  const covered = edited.filter(({ change: { review, requestBytes, newRequestBytes } }) => {
    const peakBytes = review.hourly?.peakBytes ?? 0;
    return cutOffText(review) === undefined && requestBytes < peakBytes && peakBytes <= newRequestBytes;
  });
  const skipped = covered.map(({ change }) => exceptSkippedDays(change.review)).find(Boolean) ?? '';
  const verb =
    raised.length === edited.length ? 'Raise' : lowered.length === edited.length ? 'Lower' : 'Change';
  const sums = sentences(
    raised.length > 0 && `add ${readableBytes(addedBytes)}`,
    freedBytes > 0 && `free ${readableBytes(freedBytes)}`,
  );
  const title = `${verb} the memory of ${workloadsIn(edited)}${sums.length > 0 ? `: ${sums.join(', ')}` : ''}`;
  const limited = edited.filter(({ change }) => changesLimit(change));
  const unequal = edited.filter(({ change }) => leavesLimit(change));
  const changes = sentences(
    lowered.length > 0 && `lowers the memory request of ${workloadsIn(lowered)}`,
    raised.length > 0 &&
      `raises ${lowered.length > 0 ? 'that' : 'the memory request'} of ${workloadsIn(raised)}`,
    limited.length > 0 ? `changes the limit of ${workloadsIn(limited)}` : 'changes no limit',
  );
  const effects = sentences(
    `This pull request ${enumerate(changes)}.`,
    unequal.length > 0 && `In ${workloadsIn(unequal)}, the request no longer equals the limit, which stays.`,
    covered.length > 0 && `The new requests cover the peak of ${workloadsIn(covered)}${skipped}.`,
    covered.length > 0 &&
      !onlyKernelKills(nodes) &&
      'The kubelet evicts pods that exceed their request first.',
  );
  return [`# ${title}`, effects.join(' ')];
}

/** Why the peak is not what the workload needs. Undefined if it is. */
function cutOffText(review: WorkloadReview): string | undefined {
  if (review.leak !== undefined) return 'It keeps growing, so it may outgrow this request too.';
  return keptLimitText(review) && 'Its limit cut off its peak, and stays.';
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
  const { oomKills, workload } = review;
  const isRead = planOf(plan.chosen).has(review);
  const evicted = (isRead ? evictions : undefined)?.evictions
    .filter(isForMemory)
    .filter((one) => workloadKeyText(workloadOf(one)) === workloadKeyText(workload));
  const events = sentences(
    evictions && !isRead && 'evictions are unknown',
    evicted !== undefined && evicted.length > 0 && `${count(evicted.length, 'eviction')} for memory`,
    oomKills === undefined ? 'OOM kills are unknown' : oomKills > 0 && count(oomKills, 'OOM kill'),
  );
  return sentences(cutOffText(review), events.length > 0 && `In the window: ${events.join('; ')}.`);
}
