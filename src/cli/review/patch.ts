import { Document } from 'yaml';
import { planReviewPatch, type ReviewPatch } from '../../advice/review/patch-plan.ts';
import type { Review } from '../../advice/review/review.ts';
import { type ContainerSizing, injectorOf } from '../../advice/review/workload-sizing.ts';
import { count } from '../../advice/wording.ts';
import { isPatchable, type WorkloadPatch } from '../../advice/workload-patch.ts';
import { formatMebibytes } from '../../foundation/byte-text.ts';
import { printableLine } from '../../foundation/text.ts';
import { nameOf, resizeText, sumsOf } from './text.ts';

/** Strategic merge patches for kustomize, one document per workload. Comments say what is left out. */
export function reviewPatches({ workloads, gaps }: Review): string {
  const held = workloads.filter(({ containers }) => containers.some(({ isLimitHeld }) => isLimitHeld));
  const head = [
    ...gaps.map((gap) => `Incomplete: ${gap}`),
    ...(held.length === 0
      ? []
      : [`Held back by their limits (--limits changes them): ${held.map(nameOf).join(', ')}`]),
  ];
  const changed = workloads.flatMap((one) => planReviewPatch(one) ?? []);
  if (changed.length === 0) return comment([...head, 'Nothing to change.']);
  const isRaised = changed.some(({ review }) => (review.effect?.changeBytes ?? 0) > 0);
  const total = comment([totalsOf(changed), ...(isRaised ? [resizeText] : []), ...head]);
  return `${total}${changed.map(patchText).join('---\n')}`;
}

function totalsOf(changed: readonly ReviewPatch[]): string {
  const { freed, added } = sumsOf(changed.map(({ changeBytes }) => changeBytes));
  return `${count(changed.length, 'workload')}: together this frees ${freed} of requests and adds ${added}.`;
}

function patchText({ review, requestBytes, newRequestBytes, own, injected, patch }: ReviewPatch): string {
  const { workload, effect } = review;
  const title = `${nameOf(review)}: ${formatMebibytes(requestBytes)} → ${formatMebibytes(newRequestBytes)} per pod`;
  const left = injected.map(injectedNote);
  if (!isPatchable(workload))
    return comment([title, `a ${workload.kind} can't be changed: change it at its source`]);
  if (own.length === 0)
    return comment([
      title,
      'its containers are unknown, or it has pod-level resources: set it by hand',
      ...left,
    ]);
  const lines = [
    title,
    ...own.map(containerNote),
    ...left,
    ...(effect?.qosAfter === undefined || effect.qosAfter === effect.qosBefore
      ? []
      : [`class: ${effect?.qosBefore} → ${effect?.qosAfter}`]),
  ];
  return `${comment(lines)}${patchYaml(patch)}`;
}

export function patchYaml(patch: WorkloadPatch | undefined): string {
  return patch === undefined ? '' : new Document(patch).toString();
}

function containerNote(container: ContainerSizing): string {
  const { name, requestBytes, limitBytes, recommendedRequestBytes, recommendedLimitBytes } = container;
  const limit = container.isLimitHeld
    ? `, limited by its limit of ${bytesOrNone(limitBytes)}`
    : recommendedLimitBytes === undefined
      ? ''
      : `, limit ${bytesOrNone(limitBytes)} → ${bytesOrNone(recommendedLimitBytes)}`;
  return `  ${name}: request ${bytesOrNone(requestBytes)} → ${bytesOrNone(recommendedRequestBytes)}${limit}`;
}

function injectedNote({ name, recommendedRequestBytes }: ContainerSizing): string {
  return `  ${name}: ${bytesOrNone(recommendedRequestBytes)}, to be set in ${injectorOf(name)}`;
}

function bytesOrNone(bytes: number | undefined): string {
  return bytes === undefined ? 'none' : formatMebibytes(bytes);
}

/** Line breaks in names must not end the comment. */
export function comment(lines: readonly string[]): string {
  return lines.map((line) => `# ${printableLine(line)}\n`).join('');
}
