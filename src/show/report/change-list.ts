/** The changes that a review lists first, and a sentence about the others. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { capitalized, count, enumerate, sentences } from '../../base/foundation/words.ts';
import { hoursText, shortHistoryHours } from '../../explain/advice/words/ratio-wording.ts';
import { spanText } from '../../explain/dangers/wording.ts';
import { isForMemory } from '../../explain/incidents/evictions.ts';
import { containerShareNote } from '../../explain/sizing/container-text.ts';
import { countedPods, countedPodsText } from '../../explain/sizing/counted-pods.ts';
import { cacheNote } from '../../explain/sizing/page-cache.ts';
import {
  advisedChange,
  advisedTotalBytes,
  busierNote,
  isOnlyQuestion,
  ordinaryEntry,
  type PlanEntry,
  type PlanStatus,
  planStatuses,
} from '../../explain/sizing/plan-entry.ts';
import { fewPodsNote } from '../../explain/sizing/pod-peaks.ts';
import { comesInRuns, timeOverText } from '../../explain/sizing/time-over.ts';
import { type ChangeFigures, mostUrgentFirst } from '../../plan/review/change-order.ts';
import { isNeverEvicted } from '../../plan/review/excess.ts';
import { type FlaggedCut, flaggedCutOf } from '../../plan/review/flagged-cut.ts';
import { containerNeedText, killCountText } from '../../plan/review/kill-findings.ts';
import { heldCutText } from '../../plan/review/open-decisions.ts';
import { entryOf, planOf } from '../../plan/review/plan.ts';
import { correctionNotes, failedRunNotes } from '../../plan/review/plan-notes.ts';
import { downtimeText, type RolloutNeeds } from '../../plan/review/plan-room.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { savingTable } from '../../plan/review/saving-table.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import { isGroup } from '../../rank/cluster/names/role.ts';
import type { SavingReason } from '../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Report } from './report.ts';
import { savingAside } from './savings.ts';
import { savingRowsIn } from './scope.ts';
import { shortNameOf } from './text.ts';
import { ownEvictions, workloadOf } from './window-events.ts';

export interface Change {
  readonly review: WorkloadReview;
  readonly entry: PlanEntry;
  readonly evictions: number;
  readonly cut: FlaggedCut | undefined;
}

type GroupId = 'raise' | 'lower' | Exclude<PlanStatus, 'ready'>;

export interface ChangeGroup {
  readonly id: GroupId;
  readonly title: string;
  readonly shown: readonly Change[];
  readonly hidden: readonly Change[];
}

const titles = { ...planStatuses, raise: 'Raise', lower: 'Lower' } as const;
const groupIds: readonly GroupId[] = [
  'raise',
  'lower',
  'needs_decision',
  'fix_the_code',
  'set_elsewhere',
  'unsafe',
];

const maxPerDirection = 5;
const minRaises = 3;
const maxQuestions = 3;
/** Changes that are held back get rows only in a list that is shorter than this, because their reasons are long. */
const shortListRows = 8;

/** Groups without a change are left out. */
export function changeGroups(report: Report, { isWhole = false } = {}): readonly ChangeGroup[] {
  const folded = new Set(isWhole ? [] : ownerlessPods(report).flat());
  const changes = mostUrgentFirst(changesOf(report)).filter(
    ({ review }) => !folded.has(review) && !isQuietAddOn(review, report),
  );
  const groups = Map.groupBy(changes, groupOf);
  const held = changes.filter((change) => !['raise', 'lower'].includes(groupOf(change)));
  // The most urgent raise without room always has a row, because its note says what makes room.
  const withoutRoom = held.filter(({ entry }) => entry.lacksRoomIn !== undefined).slice(0, 1);
  // Only its owner can judge a rare peak or a large raise, so the list asks about them.
  const rare = held.filter(({ review }) => review.rarePeak).slice(0, maxQuestions);
  const large = held.filter(({ review }) => review.largeRaise).slice(0, maxQuestions);
  const earlier = sortBy(
    changes.filter(({ entry }) => entry.heldCut),
    ({ entry }) => entry.heldCut?.freedBytes,
    { isDescending: true },
  );
  const asked = earlier.filter(({ entry }) => isOnlyQuestion(entry)).slice(0, 1);
  const raises = (groups.get('raise') ?? []).slice(0, maxPerDirection - large.length);
  const cuts = (groups.get('lower') ?? []).slice(0, maxPerDirection);
  // In a long list, the table of savings takes the place of rows, first of the cuts that it sums up.
  const spared = raises.length + cuts.length < shortListRows ? 0 : tableLinesOf(report) + asked.length;
  const cutRows = Math.max(1, cuts.length - spared);
  const raiseRows = Math.max(minRaises, raises.length - (spared - (cuts.length - cutRows)));
  const applicable = [...raises.slice(0, raiseRows), ...cuts.slice(0, cutRows)];
  const shown = new Set([
    ...rare,
    ...large,
    ...(isWhole ? changes : applicable),
    ...withoutRoom,
    ...asked,
    ...held
      .filter(({ entry }) => !isOnlyQuestion(entry))
      .slice(0, Math.max(0, shortListRows - raises.length - cuts.length)),
  ]);
  return groupIds.flatMap((id) => {
    const members = groups.get(id);
    if (members === undefined) return [];
    return {
      id,
      title: titles[id],
      shown: members.filter((change) => shown.has(change)),
      hidden: members.filter((change) => !shown.has(change)),
    };
  });
}

/** The lines that the table of savings adds to a screen. A row with a flag or an earlier peak stands for a note. */
function tableLinesOf(report: Report): number {
  const rows = savingRowsIn(report);
  const noted: readonly SavingReason[] = ['equal_limit', 'guaranteed', 'earlier_peak'];
  return savingTable(rows) ? 1 + rows.filter(({ reason }) => !noted.includes(reason)).length : 0;
}

/** An add-on that the provider sizes, and that is neither evicted nor killed, is listed only if the user selects it. */
export function isQuietAddOn({ reach, pods, oomKills }: WorkloadReview, { filters }: Report): boolean {
  return filters === undefined && reach.setter?.kind === 'provider' && isNeverEvicted(pods) && !oomKills;
}

/** The pods without an owner in a namespace usually get their request from one setting, so an amount for each would not help. */
function ownerlessPods(report: Report): readonly (readonly WorkloadReview[])[] {
  const pods = report.workloads.filter(
    (review) =>
      review.workload.kind === 'Pod' &&
      review.replicas > 0 &&
      !isGroup(review.workload.name) &&
      !review.oomKills &&
      entryOf(review, report)?.status === 'set_elsewhere',
  );
  return [...Map.groupBy(pods, namespaceOf).values()].filter(({ length }) => length > 1);
}

function namespaceOf({ workload: { cluster, namespace } }: WorkloadReview): string {
  return fullName({ cluster, name: namespace });
}

/** Returns one line for each namespace whose pods without an owner have no rows. */
export function ownerlessRemarks(report: Report): readonly string[] {
  return ownerlessPods(report).map(
    (pods) =>
      `${pods.length} pods without an owner in ${namespaceOf(pods[0] as WorkloadReview)} request ${mismatchText(pods)}. Size them together with --labels.pod-group.`,
  );
}

/** Cuts and raises are summed separately, because memory that one pod can spare doesn't protect another. */
function mismatchText(pods: readonly WorkloadReview[]): string {
  const changes = pods.map(({ effect }) => effect?.changeBytes ?? 0);
  const spareBytes = changes.reduce((sum, bytes) => sum + Math.max(0, -bytes), 0);
  const missingBytes = changes.reduce((sum, bytes) => sum + Math.max(0, bytes), 0);
  const [tooMuch, tooLittle] = [
    `${readableBytes(spareBytes)} too much`,
    `${readableBytes(missingBytes)} too little`,
  ];
  if (spareBytes > 0 && missingBytes > 0) return `${tooMuch} for some, and ${tooLittle} for others`;
  return `${spareBytes > 0 ? tooMuch : tooLittle} in total`;
}

function groupOf({ entry: { status, killFix, changeBytes }, cut }: Change): GroupId {
  if (killFix !== undefined) return 'raise';
  if (cut !== undefined) return 'lower';
  if (status !== 'ready') return status;
  return changeBytes < 0 ? 'lower' : 'raise';
}

function changesOf(report: Report): readonly (Change & ChangeFigures)[] {
  const evicted = Map.groupBy(ownEvictions(report).filter(isForMemory), (eviction) =>
    workloadKeyText(workloadOf(eviction)),
  );
  return report.workloads.flatMap((review) => {
    const entry = entryOf(review, report);
    if (entry === undefined) return [];
    const { workload, hourly, requestBytes = 0, oomKills = 0, effect } = review;
    const evictions = evicted.get(workloadKeyText(workload))?.length ?? 0;
    const cut = flaggedCutOf(review, report);
    return {
      review,
      entry,
      evictions,
      cut,
      patchBytes: entry.changeBytes,
      advisedBytes: cut ? -cut.freedBytes : advisedChange(entry).changeBytes || (effect?.changeBytes ?? 0),
      ends: oomKills + evictions,
      timeOverRatio: hourly?.excessTimeRatio ?? hourly?.uncoveredRatio ?? hourly?.timeOverRequestRatio ?? 0,
      excessBytes: countedPods(review) * ((hourly?.peakBytes ?? 0) - requestBytes),
    };
  });
}

/** Returns the period that a review counts kills and evictions in, such as ` in 7 days`, or '' if it is unknown. */
export function inWindow({ windowSeconds, dataSeconds }: Report): string {
  return windowSeconds === undefined ? '' : ` in ${spanText(1000 * (dataSeconds ?? windowSeconds))}`;
}

/**
 * Says why the change is made or held back, and what else it takes.
 * @param isBrief is true in a shortened list, which leaves the answer to a question to the whole one.
 */
export function reasonText(change: Change, report: Report, isBrief = false): string {
  const { entry } = change;
  const held = heldCutText(change.review, isBrief);
  if (held && isOnlyQuestion(entry)) return held;
  const question = isBrief ? undefined : held;
  const [own, busier] = [
    ownReasonText(entry.heldCut ? { ...change, entry: ordinaryEntry(entry) } : change, report),
    busierNote(entry),
  ];
  const reason = busier ? `${own.replace(/\.$/, '')}; ${busier}` : own;
  return question ? `${reason}. ${question}` : reason;
}

/** The same without other clusters. */
export function ownReasonText(change: Change, report: Report): string {
  const { containers, requestBytes = change.cut?.requestBytes } = advisedChange(change.entry);
  const { review, entry } = change;
  const reason = sentences(
    causeText(change, report),
    // The note about a large raise already says how many pods had the peak.
    !review.largeRaise && fewPodsNote(review, advisedTotalBytes(entry)),
    containers && requestBytes !== undefined && !containerNeedText(review) && containerShareNote(containers),
  ).join('; ');
  return review.largeRaise || review.rarePeak ? `${capitalized(reason).replace(/\.$/, '')}.` : reason;
}

function causeText(change: Change, report: Report): string {
  const { entry, review, cut } = change;
  // If only some containers are killed, the plan's note names them and the flag.
  if (entry.killFix && !review.rarePeak && containerNeedText(review) === undefined)
    return `${killCountText(review)}; needs --raise-limits`;
  const cache = cacheNote(review)
    ?.replace(/^./, (letter) => letter.toLowerCase())
    .replace(/\.$/, '');
  if (entry.status !== 'ready' && !cut) {
    const { oomKills = 0 } = review;
    const { note = '', heldRaiseNote = '' } = entry;
    const isSaid = note.includes(review.rolloutKills ? 'since its last' : 'kill');
    const kills = oomKills > 0 && !isSaid && killCountText(review);
    return sentences(kills, entry.note, !note.includes(heldRaiseNote) && heldRaiseNote, cache).join('; ');
  }
  const reason = entry.changeBytes < 0 || cut ? reductionReason(change, report) : raiseReason(change, report);
  return sentences(reason, ...correctionNotes(review), ...failedRunNotes(review), cache).join('; ');
}

function reductionReason({ review, entry: { changeBytes }, cut }: Change, report: Report): string {
  const { spanHours = 0 } = review.hourly ?? {};
  // A daily job's first and last run of the window are a day less apart than the window is long.
  const coveredHours = spanHours + (comesInRuns(review) ? 24 : 0);
  const isShort = shortHistoryHours(coveredHours, report.windowSeconds ?? 0) !== undefined;
  const amounts = sentences(
    changeBytes < 0 &&
      `${readableBytes(-changeBytes)} in ${countedPodsText(review)}${savingAside(report, [review])}`,
    cut && `${readableBytes(cut.freedBytes)} with ${cut.flag}`,
  );
  return sentences(`frees ${amounts.join(', or ')}`, isShort && `only ${hoursText(spanHours)} of data`).join(
    '; ',
  );
}

export const noRequestReason = 'no request';

function raiseReason({ review, evictions }: Change, report: Report): string {
  const { oomKills = 0, rolloutKills, hourly, requestBytes } = review;
  const harm = sentences(
    oomKills > 0 && killCountText(review),
    evictions > 0 && count(evictions, 'eviction'),
  );
  if (harm.length > 0) return `${harm.join(', ')}${rolloutKills && evictions === 0 ? '' : inWindow(report)}`;
  if (!requestBytes) return noRequestReason;
  const over = timeOverText(hourly);
  return over ? `over its request ${over}` : 'too close to its peak';
}

/** Returns undefined if every change has a row. Workloads that keep growing are named, because that ends in OOM kills. */
export function hiddenText(groups: readonly ChangeGroup[]): string | undefined {
  const hiddenIn = (...ids: readonly GroupId[]): readonly Change[] =>
    groups.flatMap(({ id, hidden }) => (ids.includes(id) ? hidden : []));
  const raises = hiddenIn('raise').length;
  const reductions = hiddenIn('lower').length;
  const held = hiddenIn('needs_decision', 'set_elsewhere', 'unsafe').length;
  const leaks = hiddenIn('fix_the_code').map(({ review }) => shortNameOf(review));
  const parts = sentences(
    raises > 0 && count(raises, 'raise'),
    reductions > 0 && count(reductions, 'reduction'),
    held > 0 && `${count(held, 'change')} held back`,
    leaks.length > 0 &&
      (leaks.length === 1
        ? `${leaks[0]}, which keeps growing`
        : `${leaks.length} workloads that keep growing`),
  );
  return parts.length === 0 ? undefined : `Not shown: ${enumerate(parts)}.`;
}

/** Says what the rollout of the patches needs. It also covers the changes that have no row. */
export function rolloutRemarks(report: Report): readonly string[] {
  if (report.source === 'snapshot') return [];
  const namesWith = (need: keyof RolloutNeeds): readonly string[] =>
    report.workloads.filter((one) => planOf(report).get(one)?.needs?.[need]).map(shortNameOf);
  const afterCuts = namesWith('needsCutsFirst');
  const withoutSurge = namesWith('lacksSurge');
  const stopped = namesWith('risksDowntime');
  const dependent = namesWith('raiseNames');
  return sentences(
    dependent.length > 0 &&
      `Lower ${enumerate(dependent, 2)} only together with the raises, which take the freed memory.`,
    afterCuts.length > 0 && `Roll out the lower requests first, to make room for ${enumerate(afterCuts, 2)}.`,
    withoutSurge.length > 0 &&
      `Set maxUnavailable to 1 for ${enumerate(withoutSurge, 2)}, because a surge pod may lack room.`,
    stopped.length > 0 && downtimeText(enumerate(stopped, 2)),
  );
}
