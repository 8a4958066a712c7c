/** What `review --write` tells the user about the workloads that are not in the pull request. */

import { sortBy } from '../../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { busierSentence, noteSentence } from '../../../explain/sizing/plan-entry.ts';
import { memoryList } from '../../../explain/sizing/workload-patch.ts';
import { percent } from '../../../plan/review/findings.ts';
import type { FleetPlan } from '../../../plan/review/fleet-plan.ts';
import { entryOf } from '../../../plan/review/plan.ts';
import { placeNote } from '../../../plan/review/plan-notes.ts';
import { nameOf, type WorkloadReview } from '../../../plan/review/review.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { OtherResource } from '../../../sources/pods/other-resources.ts';
import type { Section } from '../../report/report.ts';
import { changeText, sidecarNote } from './change-text.ts';
import type { FlaggedEdit, Proposal } from './proposals.ts';

interface Remainder {
  readonly proposals: readonly Proposal[];
  /** The folders and files that can't be rendered, each with the cause. */
  readonly failures: readonly string[];
  /** The other requests and limits, such as CPU, of the pods that `podToCopy` returns. Undefined if they are unknown. */
  readonly otherResources: readonly OtherResource[] | undefined;
}

/**
 * If a workload was left unedited and has no line with an amount to change, the user must add a whole `resources` block. Returns
 * the pod to copy that block from, or else undefined.
 */
export function podToCopy({ status, isUnplaced, pointers, change }: Proposal): Pod | undefined {
  return status === 'left' && !isUnplaced && !pointers.some(({ hasAmount }) => hasAmount)
    ? change.pods[0]?.pod
    : undefined;
}

/** Groups the workloads by what the user still has to do. */
export function notEditedGroups({ proposals, failures, otherResources }: Remainder): readonly Section[] {
  const withStatus = (status: Proposal['status']): Proposal[] =>
    proposals.filter((one) => one.status === status);
  const namesOf = (all: readonly Proposal[]): string[] =>
    sentences(all.length > 0 && all.map(namesIn).join(', '));
  const [present, absent] = [withStatus('present'), withStatus('absent')];
  const left = withStatus('left').filter(({ isUnplaced }) => !isUnplaced);
  const unread = absent.length + left.length > 0 ? failures : [];
  return [
    {
      title: 'Change by hand',
      lines: [
        ...left.map((one) => leftNote(one, otherResources)),
        ...proposals.flatMap((one) =>
          one.leftChanges?.length ? `${namesIn(one)}: ${sidecarNote(one)}` : [],
        ),
      ],
    },
    { title: 'Waiting for review.environment', lines: namesOf(proposals.filter((one) => one.isUnplaced)) },
    { title: 'Deploy what is already in the repository', lines: namesOf(present) },
    {
      title: `Not found${failures.length > 0 ? ' in what could be read' : ''}, so try another folder`,
      lines: namesOf(absent),
    },
    {
      title: 'Not read',
      lines: sentences(
        ...unread.slice(0, maxUnreadFiles),
        unread.length > maxUnreadFiles && `and ${unread.length - maxUnreadFiles} more`,
      ),
    },
  ].filter(({ lines }) => lines.length > 0);
}

const maxUnreadFiles = 3;

/** Names the new amounts, and the files that the flag would edit. */
export function flaggedNote({ flag, change, outcome }: FlaggedEdit, { chosen }: FleetPlan): string {
  const amounts = enumerate(outcome.wanted.changes.map(changeText), Infinity);
  const step =
    outcome.files.length > 0
      ? `With ${flag}, evictrank changes ${amounts} in ${enumerate(outcome.files, Infinity)}.`
      : `Change ${amounts}. ${noteSentence(placeNote(change.review, change) ?? 'set this by hand')}`;
  const busier = busierSentence(entryOf(change.review, chosen));
  return sentences(`${nameOf(change.review)}: its request equals its limit.`, step, busier).join(' ');
}

/** No repository has what a provider manages. */
export function isAddOn({ reach }: WorkloadReview): boolean {
  return reach.setter?.kind === 'provider';
}

/** The changes that a pull request lacks, worst first: OOM kills, and then the highest ratio. */
export function leftOverLines(proposals: readonly Proposal[], plan: FleetPlan): readonly string[] {
  const unwritten = proposals
    .filter(({ status }) => status === 'left' || status === 'absent')
    .map((one) => ({
      workloads: one.together.map(({ review }) => review),
      note:
        one.status === 'absent' || one.isUnplaced
          ? `${namesIn(one)}: ${one.reason ?? 'not found in this repository'}.`
          : leftNote(one, undefined),
    }));
  const listed = new Set(proposals.flatMap(({ together }) => together.map(({ review }) => review)));
  const blocked = plan.chosen.workloads.flatMap((one) => {
    const { status = 'ready', note } = entryOf(one, plan.chosen) ?? {};
    const isShort = (ratioOf(one) > 1 || Boolean(one.oomKills)) && !listed.has(one) && !isAddOn(one);
    return status !== 'ready' && note && isShort
      ? { workloads: [one], note: `${nameOf(one)}: ${note}.` }
      : [];
  });
  const all = [...unwritten, ...plan.held, ...blocked].map(({ workloads, note }) => ({
    note,
    ratio: Math.max(...workloads.map(ratioOf)),
    kills: workloads.reduce((sum, { oomKills = 0 }) => sum + oomKills, 0),
  }));
  const descending = { isDescending: true };
  const byRatio = sortBy(all, ({ ratio }) => ratio, descending);
  return sortBy(byRatio, ({ kills }) => kills, descending).map(({ note, ratio, kills }) =>
    sentences(
      note,
      ratio > 1 && Number.isFinite(ratio) && `It peaks at ${percent(ratio)} of its request.`,
      kills > 0 && `It had ${count(kills, 'OOM kill')}.`,
    ).join(' '),
  );
}

/** Without a request, any peak is infinitely above it. */
function ratioOf({ hourly, requestBytes }: WorkloadReview): number {
  return hourly?.peakBytes && requestBytes !== undefined ? hourly.peakBytes / requestBytes : 0;
}

function namesIn({ together }: Proposal): string {
  return together.map(({ review }) => nameOf(review)).join(', ');
}

function leftNote(proposal: Proposal, otherResources: Remainder['otherResources']): string {
  const { wanted, reason, pointers } = proposal;
  const lines = pointers.map(({ file, line }) => `${file}:${line}`).join(' or ');
  const blocks = resourceBlocks(proposal, otherResources);
  const step =
    blocks.length > 0
      ? `Set ${blocks.join('; ')}`
      : `Change ${enumerate(wanted.changes.map(changeText), Infinity)}`;
  const note = `${namesIn(proposal)}: ${reason}. ${step}${lines && `, probably at ${lines}`}.`;
  return sentences(note, busierSentence(proposal)).join(' ');
}

/** Returns only complete `resources` blocks, because some charts drop all their defaults as soon as `resources` is set. */
function resourceBlocks(proposal: Proposal, otherResources: Remainder['otherResources']): string[] {
  const { containers, changes } = proposal.wanted;
  const pod = podToCopy(proposal);
  if (pod === undefined || otherResources === undefined) return [];
  return containers.flatMap(({ name, requestBytes, limitBytes }) => {
    const containerChanges = changes.filter(({ container }) => container === name);
    const others = otherResources.filter(
      (one) => one.namespace === pod.namespace && one.pod === pod.name && one.container === name,
    );
    const fields = (
      [
        ['requests', requestBytes],
        ['limits', limitBytes],
      ] as const
    ).flatMap(([field, current]) => {
      const bytes = containerChanges.find((one) => one.field === field)?.toBytes ?? current;
      const amounts = sentences(
        ...others.filter((one) => one.field === field).map((one) => `${one.name}: ${one.quantity}`),
        bytes !== undefined && `memory: ${memoryList(bytes).memory}`,
      );
      return amounts.length === 0 ? [] : `${field}: {${amounts.join(', ')}}`;
    });
    return containerChanges.length === 0 ? [] : `the resources of ${name} to {${fields.join(', ')}}`;
  });
}
