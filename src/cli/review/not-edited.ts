/** What `review --write` tells the user about the workloads that are not in the pull request. */
import { enumerate, sentences } from '../../advice/wording.ts';
import type { Pod } from '../../cluster/pod.ts';
import { formatMebibytes } from '../../foundation/byte-text.ts';
import { notesOf } from '../../report/patch.ts';
import type { AmountChange } from '../../repository/workload.ts';
import type { ReviewPatch } from '../../review/patch-plan.ts';
import { nameOf } from '../../review/review.ts';
import { memoryList } from '../../sizing/workload-patch.ts';
import type { OtherResource } from '../../sources/other-resources.ts';
import type { Proposal } from './pull-request.ts';

export interface Remainder {
  readonly proposals: readonly Proposal[];
  /** Changes that have no amount for a container. */
  readonly manual: readonly ReviewPatch[];
  /** What can't be rendered. */
  readonly failures: readonly string[];
  /** Of the pods that `podToCopy` names. Undefined if unknown. */
  readonly otherResources: readonly OtherResource[] | undefined;
}

/** A pod of a workload that is left and has no line to change, so that it needs a whole `resources` block. */
export function podToCopy({ status, pointers, change }: Proposal): Pod | undefined {
  return status === 'left' && !pointers.some(({ hasAmount }) => hasAmount) ? change.pods[0]?.pod : undefined;
}

export function notEditedNotes({ proposals, manual, failures, otherResources }: Remainder): string[] {
  const withStatus = (status: Proposal['status']): Proposal[] =>
    proposals.filter((one) => one.status === status);
  const namesOf = (all: readonly Proposal[]): string =>
    all.map(({ change }) => nameOf(change.review)).join(', ');
  const [present, absent, left] = [withStatus('present'), withStatus('absent'), withStatus('left')];
  return sentences(
    ...left.map((one) => leftNote(one, otherResources)),
    ...manual.map(
      (one) =>
        `Left: ${notesOf(one)
          .map((note) => note.trim())
          .join('; ')}.`,
    ),
    present.length > 0 && `In the repository, but not yet in the cluster: ${namesOf(present)}.`,
    absent.length > 0 &&
      `Not found${failures.length > 0 ? ' in what could be read' : ''}: ${namesOf(absent)}.`,
    absent.length + left.length > 0 &&
      failures.length > 0 &&
      `Not read: ${enumerate(
        failures.map((one) => `(${one})`),
        3,
      )}.`,
  );
}

function leftNote(proposal: Proposal, otherResources: Remainder['otherResources']): string {
  const { change, wanted, reason, pointers } = proposal;
  const lines = pointers.map(({ file, line }) => `${file}:${line}`).join(' or ');
  const blocks = resourceBlocks(proposal, otherResources);
  const step =
    blocks.length > 0
      ? `Set ${blocks.join('; ')}`
      : `Change ${enumerate(wanted.changes.map(changeText), Infinity)}`;
  return `Left: ${nameOf(change.review)}: ${reason}. ${step}${lines && `, probably at ${lines}`}.`;
}

function changeText({ container = 'the pod', field, fromBytes, toBytes }: AmountChange): string {
  const from = fromBytes === undefined ? '' : ` from ${formatMebibytes(fromBytes)}`;
  return `the ${field.slice(0, -1)} of ${container}${from} to ${formatMebibytes(toBytes)}`;
}

/** Complete or not at all, because some charts drop all their defaults as soon as `resources` is set. */
function resourceBlocks(proposal: Proposal, otherResources: Remainder['otherResources']): string[] {
  const { containers, changes } = proposal.wanted;
  const pod = podToCopy(proposal);
  if (pod === undefined || otherResources === undefined) return [];
  return containers.flatMap(({ name, requestBytes, limitBytes }) => {
    const own = changes.filter(({ container }) => container === name);
    const others = otherResources.filter(
      (one) => one.namespace === pod.namespace && one.pod === pod.name && one.container === name,
    );
    const fields = (
      [
        ['requests', requestBytes],
        ['limits', limitBytes],
      ] as const
    ).flatMap(([field, current]) => {
      const bytes = own.find((one) => one.field === field)?.toBytes ?? current;
      const amounts = sentences(
        ...others.filter((one) => one.field === field).map((one) => `${one.name}: ${one.quantity}`),
        bytes !== undefined && `memory: ${memoryList(bytes).memory}`,
      );
      return amounts.length === 0 ? [] : `${field}: {${amounts.join(', ')}}`;
    });
    return own.length === 0 ? [] : `the resources of ${name} to {${fields.join(', ')}}`;
  });
}
