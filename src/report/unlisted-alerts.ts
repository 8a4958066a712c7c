/** A user who follows an alert must find its workload in the review: as a row if it has a change, or else in a sentence. */

import { enumerate } from '../advice/words/wording.ts';
import { sortBy } from '../foundation/sort.ts';
import { belowRequestThresholds, isNeverEvicted, overRequestThresholds } from '../review/excess.ts';
import { entryOf } from '../review/plan.ts';
import type { WorkloadReview } from '../review/review.ts';
import type { ChangeGroup } from './change-list.ts';
import type { Report } from './report.ts';
import { shortNameOf } from './text.ts';

/** More names would fill the screen. `--verbose` has the rest. */
const maxNames = 8;

const facts = ['OOM-killed', 'over the request', 'far below the request'] as const;
type AlertFact = (typeof facts)[number];

/** Returns the workloads to which the fact applies, with the largest change first. */
function withFact(fact: AlertFact, workloads: readonly WorkloadReview[], report: Report): WorkloadReview[] {
  const sizeOf = ({ effect }: WorkloadReview): number => Math.abs(effect?.changeBytes ?? 0);
  const found = workloads.filter((review) => factOf(review, report) === fact);
  return sortBy(sortBy(found, shortNameOf), sizeOf, { isDescending: true });
}

/** Adds the rows of the hidden changes that an alert may be about. */
export function withAlertRows(groups: readonly ChangeGroup[], report: Report): readonly ChangeGroup[] {
  const candidates = groups.flatMap(({ hidden }) => hidden.map(({ review }) => review));
  const added = new Set(facts.flatMap((fact) => withFact(fact, candidates, report).slice(0, maxNames)));
  return groups.map((group) => ({
    ...group,
    shown: [...group.shown, ...group.hidden.filter(({ review }) => added.has(review))],
    hidden: group.hidden.filter(({ review }) => !added.has(review)),
  }));
}

/** Names the workloads that an alert may be about, but that are in no group of changes. */
export function unlistedAlerts(
  groups: readonly ChangeGroup[],
  report: Report,
  isWhole: boolean,
): readonly string[] {
  if (report.source === 'snapshot') return [];
  const listed = new Set(
    groups.flatMap(({ shown, hidden }) => [...shown, ...hidden]).map(({ review }) => review),
  );
  const others = report.workloads.filter((review) => !listed.has(review));
  return facts.flatMap((fact) => {
    const names = withFact(fact, others, report).map(shortNameOf);
    if (names.length === 0) return [];
    return `Unchanged, but ${fact}: ${enumerate(names, isWhole ? Infinity : maxNames)}.`;
  });
}

function factOf(review: WorkloadReview, report: Report): AlertFact | undefined {
  const { oomKills, areKillsFixed, hourly, requestBytes, exception } = review;
  if (oomKills && !areKillsFixed) return 'OOM-killed';
  if (!requestBytes || hourly === undefined || exception?.isIgnored) return undefined;
  const ratio = hourly.peakBytes / requestBytes;
  if (ratio > overRequestThresholds.ratio && hasLastingExcess(review)) return 'over the request';
  const { status, changeBytes } = entryOf(review, report) ?? {};
  if (status !== 'ready' && status !== 'needs_decision') return undefined;
  const freedBytes = -(changeBytes || (review.effect?.changeBytes ?? 0));
  const isFarBelow = ratio < belowRequestThresholds.ratio && freedBytes > belowRequestThresholds.unused;
  return isFarBelow ? 'far below the request' : undefined;
}

function hasLastingExcess({ excess, pods }: WorkloadReview): boolean {
  if (excess === undefined || isNeverEvicted(pods)) return false;
  const { ratio, heldRatio } = excess.byTime ?? excess.byHours;
  return Math.max(ratio, heldRatio) > overRequestThresholds[excess.byTime ? 'share' : 'timeOver'];
}
