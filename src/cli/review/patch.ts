import { limitChangeOf, planReviewPatch, type ReviewPatch } from '../../advice/review/patch-plan.ts';
import type { Review } from '../../advice/review/review.ts';
import { type ContainerSizing, injectorOf } from '../../advice/review/workload-sizing.ts';
import { count, enumerate, sentences } from '../../advice/wording.ts';
import { isPatchable } from '../../advice/workload-patch.ts';
import { formatMebibytes } from '../../foundation/byte-text.ts';
import { patchFile } from '../terminal/patch-file.ts';
import { nameOf, resizeText, sumsOf } from './text.ts';

/** Strategic merge patches for kustomize, one document per workload. Comments say what is left out. */
export function reviewPatches({ workloads, gaps }: Review, { includesSmall = false } = {}): string {
  const held = workloads.filter(({ containers }) => containers.some(({ isLimitHeld }) => isLimitHeld));
  const planned = workloads.flatMap((one) => planReviewPatch(one) ?? []);
  const worthwhile = planned.filter(({ isSmall }) => includesSmall || !isSmall);
  const small = planned.length - worthwhile.length;
  const crowding = worthwhile.filter(({ crowdsNode }) => crowdsNode);
  const changed = worthwhile.filter(({ crowdsNode }) => !crowdsNode);
  const risky = changed.filter(({ own }) => own.some((one) => limitChangeOf(one) < 0));
  const head = sentences(
    risky.length > 0 &&
      `Risk: this lowers the limits of ${namesOf(risky)}. To keep them, use --raise-limits instead of --limits.`,
    ...gaps.map((gap) => `Incomplete: ${gap}`),
    held.length > 0 &&
      `Held back by their limits (--raise-limits raises them, --limits also lowers them): ${held.map(nameOf).join(', ')}`,
    small > 0 && `Left out: ${count(small, 'change')} too small to be worth a restart (see --include-small).`,
    crowding.length > 0 &&
      `Not lowered, because the scheduler would add pods to nodes that are short of memory: ${namesOf(crowding)}.`,
  );
  if (changed.length === 0) return patchFile([...head, 'Nothing to change.'], []);
  const isRaised = changed.some(({ review }) => (review.effect?.changeBytes ?? 0) > 0);
  return patchFile(
    sentences(totalsOf(changed), isRaised && resizeText, ...head),
    changed.map((one) => ({ notes: notesOf(one), patch: one.patch })),
  );
}

function namesOf(patches: readonly ReviewPatch[]): string {
  return enumerate(patches.map(({ review }) => nameOf(review)));
}

function totalsOf(changed: readonly ReviewPatch[]): string {
  const { freed, added } = sumsOf(changed.map(({ changeBytes }) => changeBytes));
  return `${count(changed.length, 'workload')}: together this frees ${freed} of requests and adds ${added}.`;
}

function notesOf({ review, requestBytes, newRequestBytes, own, injected }: ReviewPatch): readonly string[] {
  const { workload, effect } = review;
  const title = `${nameOf(review)}: ${formatMebibytes(requestBytes)} → ${formatMebibytes(newRequestBytes)} per pod`;
  const left = injected.map(injectedNote);
  if (!isPatchable(workload)) return [title, `a ${workload.kind} can't be changed: change it at its source`];
  if (own.length === 0)
    return [title, 'its containers are unknown, or it has pod-level resources: set it by hand', ...left];
  return [
    title,
    ...own.map(containerNote),
    ...left,
    ...(effect?.qosAfter === undefined || effect.qosAfter === effect.qosBefore
      ? []
      : [`class: ${effect?.qosBefore} → ${effect?.qosAfter}`]),
  ];
}

function containerNote(container: ContainerSizing): string {
  const { name, requestBytes, limitBytes, recommendedRequestBytes, recommendedLimitBytes } = container;
  const limit = container.isLimitHeld
    ? `, limited by its limit of ${bytesOrNone(limitBytes)}`
    : recommendedLimitBytes === undefined
      ? ''
      : `, limit ${bytesOrNone(limitBytes)} → ${bytesOrNone(recommendedLimitBytes)}`;
  const risk = limitChangeOf(container) < 0 ? ' (risk: it is OOM-killed if it needs more than that)' : '';
  return `  ${name}: request ${bytesOrNone(requestBytes)} → ${bytesOrNone(recommendedRequestBytes)}${limit}${risk}`;
}

function injectedNote({ name, recommendedRequestBytes }: ContainerSizing): string {
  return `  ${name}: ${bytesOrNone(recommendedRequestBytes)}, to be set in ${injectorOf(name)}`;
}

function bytesOrNone(bytes: number | undefined): string {
  return bytes === undefined ? 'none' : formatMebibytes(bytes);
}
