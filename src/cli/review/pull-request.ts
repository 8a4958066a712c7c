/** The text of the pull request that `review --write` prepares, in Markdown. */
import { count, enumerate, sentences, windowName } from '../../advice/wording.ts';
import { workloadText } from '../../cluster/workload.ts';
import { formatMebibytes } from '../../foundation/byte-text.ts';
import { type EvictionHistory, isForMemory } from '../../history/evictions.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { notesOf, riskNotes, totalsOf, trialNotes, withheldNotes } from '../../report/patch.ts';
import { patchFile } from '../../report/patch-file.ts';
import { yamlText } from '../../report/yaml-text.ts';
import type { Outcome } from '../../repository/edit.ts';
import type { ScopedReview } from '../../review/choice.ts';
import { percent } from '../../review/findings.ts';
import { planNewRequests } from '../../review/new-requests.ts';
import type { ReviewPatch } from '../../review/patch-plan.ts';
import type { PatchSet } from '../../review/patch-set.ts';
import { boundsExceededByPatches } from '../../review/raises.ts';
import { nameOf } from '../../review/review.ts';
import { memoryList } from '../../sizing/workload-patch.ts';
import { escapeMarkdown } from '../terminal/table.ts';

export interface Proposal extends Outcome {
  readonly change: ReviewPatch;
}

export interface PullRequest {
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds'>;
  readonly review: ScopedReview;
  readonly set: PatchSet;
  readonly proposals: readonly Proposal[];
  /** What can't be rendered. */
  readonly failures: readonly string[];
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
    numberOf('absent') > 0 && `Not found in this folder: ${numberOf('absent')}.`,
  );
  const first =
    edited === 0
      ? 'No file changes.'
      : `${count(edited, 'workload')} edited: ${numberOf('proven')} proven by rendering, ${numberOf('unproven')} unproven.`;
  return [first, ...others].join(' ');
}

export function pullRequestText(request: PullRequest): string {
  const { snapshot, review, set, proposals, failures } = request;
  const edited = proposals.filter(isEdited);
  const changes = edited.map(({ change }) => change);
  // Only what is in the pull request decides who is evicted instead.
  const trial = planNewRequests(changes, review.rankedNodes);
  const exposed = new Set(trial.evictedInstead);
  const withStatus = (status: Outcome['status']): Proposal[] =>
    proposals.filter((one) => one.status === status);
  const present = withStatus('present').map(({ change }) => nameOf(change.review));
  const manual = set.plan.accepted.filter(({ patch }) => patch === undefined);
  const time = new Date(snapshot.evaluatedAtMs).toISOString().slice(0, 16).replace('T', ' ');
  const blocks = [
    edited.length === 0
      ? '# No memory requests to change'
      : `# Change the memory requests of ${count(edited.length, 'workload')}`,
    `${summaryOf(proposals)} Based on the ${windowName(snapshot.windowSeconds)} window until ${time} UTC.`,
    list([...totalsOf(changes), ...boundsExceededByPatches(changes, review), ...trialNotes(trial)]),
    ...section(
      'Changes',
      edited.flatMap((one) => [
        heading(one),
        list([
          ...notesOf(one.change)
            .slice(1)
            .map((note) => note.trim()),
          ...evidenceOf(one.change, request),
          ...riskNotes(one.change, exposed),
          `${one.status === 'proven' ? 'Proven by rendering' : `Unproven, because ${one.reason}`}. Edited: ${one.files.join(', ')}`,
        ]),
      ]),
    ),
    ...section(
      'Left to change by hand',
      withStatus('left').flatMap((one) => [
        heading(one),
        escapeMarkdown(`Not edited: ${one.reason}.`),
        valuesToPaste([one]),
      ]),
    ),
    ...section('Not found in this folder', [valuesToPaste(withStatus('absent'))]),
    ...section('Notes', [
      list(
        sentences(
          present.length > 0 && `In the repository, but not yet in the cluster: ${present.join(', ')}.`,
          ...manual.map((one) =>
            notesOf(one)
              .map((note) => note.trim())
              .join('; '),
          ),
          ...withheldNotes(review, set),
          failures.length > 0 &&
            `Not rendered, and so not edited: ${enumerate(
              failures.map((one) => `(${one})`),
              3,
            )}.`,
        ),
      ),
    ]),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

function section(title: string, blocks: readonly string[]): readonly string[] {
  return blocks.every((block) => block === '') ? [] : [`## ${title}`, ...blocks];
}

function list(lines: readonly string[]): string {
  return lines.map((line) => `- ${escapeMarkdown(line)}`).join('\n');
}

function heading({ change }: Proposal): string {
  return `### ${escapeMarkdown(notesOf(change)[0] ?? '')}`;
}

function evidenceOf({ review }: ReviewPatch, { evictions }: PullRequest): readonly string[] {
  const { hourly, confidence, replicas, oomKills, workload } = review;
  const evicted = evictions?.evictions
    .filter(isForMemory)
    .filter(
      ({ cluster, namespace, workload: own }) =>
        workloadText({ cluster, namespace, ...own }) === workloadText(workload),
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
      `Peak of ${formatMebibytes(hourly.peakBytes)} in ${count(hourly.observedHours, 'hour')} of data${over ? `, over its request in ${percent(over)} of them` : ''}. It has ${count(replicas, 'pod')}. Confidence: ${confidence}.`,
    events.length > 0 && `In the window: ${events.join('; ')}.`,
  );
}

/** Indented, because a name could end a fenced block. */
function valuesToPaste(proposals: readonly Proposal[]): string {
  const documents = proposals.flatMap(({ wanted, change }) =>
    [...new Set(wanted.changes.map(({ container }) => container))].map((container) => {
      const own = wanted.changes.filter((one) => one.container === container).reverse();
      const resources = Object.fromEntries(own.map(({ field, toBytes }) => [field, memoryList(toBytes)]));
      const title = `${nameOf(change.review)}, ${container === undefined ? 'pod level' : `container ${container}`}`;
      return patchFile([title], []) + yamlText({ resources });
    }),
  );
  return documents
    .join('')
    .trimEnd()
    .replaceAll(/^(?=.)/gm, '    ');
}
