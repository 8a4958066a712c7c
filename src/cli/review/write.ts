/** `review --write` and `review --patch-dir`: the recommendations as files. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, Option } from 'commander';
import { count, enumerate } from '../../advice/wording.ts';
import { workloadText } from '../../cluster/workload.ts';
import { UsageError } from '../../foundation/errors.ts';
import { describeFileFailure } from '../../foundation/files.ts';
import { withCleanup } from '../../foundation/scratch-folder.ts';
import { printable } from '../../foundation/text.ts';
import type { EvictionHistory } from '../../history/evictions.ts';
import { PrometheusError } from '../../prometheus/failures.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { patchSections, withheldNotes } from '../../report/patch.ts';
import { patchFolder } from '../../report/patch-folder.ts';
import { listDownloadedCharts } from '../../repository/charts.ts';
import { editRepository } from '../../repository/edit.ts';
import { Programs } from '../../repository/programs.ts';
import { diffOf, saveEdits } from '../../repository/save.ts';
import { openWorkingTree } from '../../repository/working-tree.ts';
import { runningWorkload } from '../../repository/workload.ts';
import type { ScopedReview } from '../../review/choice.ts';
import { planPatchSet } from '../../review/patch-set.ts';
import { nameOf, type Review } from '../../review/review.ts';
import { withPrometheus } from '../../sources/backend.ts';
import { findEndHistory } from '../../sources/history/series-ends.ts';
import type { Source } from '../../sources/source.ts';
import { type CommandContext, CommandError, requireOneCluster } from '../command-context.ts';
import { sourceContext } from '../load-source.ts';
import { dataFormats, type OutputOptions, print } from '../terminal/output.ts';
import { isEdited, type Proposal, pullRequestText, summaryOf } from './pull-request.ts';

export interface WriteOptions extends OutputOptions {
  readonly write?: string;
  readonly charts?: string;
  readonly dryRun?: true;
  readonly patchDir?: string;
  readonly includeSmall?: true;
}

interface Reviewed {
  readonly source: Source;
  readonly snapshot: Snapshot;
  /** Of the whole cluster. */
  readonly review: Review;
  readonly chosen: ScopedReview;
}

export function addWriteOptions(command: Command): void {
  command
    .option('--patch-dir <DIR>', 'write the patches as a kustomize component, one file per workload')
    .addOption(
      new Option(
        '--write <DIR>',
        'edit the requests in a Git working tree, and print the text of a pull request',
      ).conflicts(['patch', 'patchDir']),
    )
    .option('--dry-run', 'with --write, print the diff and change no file')
    .option('--charts <DIR>', 'with --write, a folder of downloaded Helm charts');
}

/** Call it before the review, which can take minutes. @throws UsageError */
export function writesFiles(
  { write, patchDir, dryRun, charts, output }: WriteOptions,
  source: Source,
): boolean {
  if (write === undefined && (dryRun || charts !== undefined))
    throw new UsageError(`${dryRun ? '--dry-run' : '--charts'} only works with --write`);
  if (write === undefined && patchDir === undefined) return false;
  if (write === '' || patchDir === '') throw new UsageError('the name of the folder is empty');
  if (source.kind === 'snapshot')
    throw new UsageError('a snapshot has no containers, so no file can be written', {
      remedy: 'use a Prometheus',
    });
  if (!['table', 'markdown', 'json', 'yaml'].includes(output))
    throw new UsageError(`--output ${output} does not work with ${write ? '--write' : '--patch-dir'}`);
  return true;
}

/** @throws RepositoryError, CommandError, UsageError */
export async function writeFiles(
  given: WriteOptions,
  reviewed: Reviewed,
  context: CommandContext,
): Promise<void> {
  const { snapshot, review, chosen } = reviewed;
  const choice = { includesSmall: given.includeSmall === true };
  if (given.patchDir !== undefined) {
    const workloads = review.workloads.map(({ workload }) => workload);
    const { files, needNamespace } = patchFolder(patchSections(chosen, choice), workloads);
    await writeFolder(given.patchDir, files);
    context.note(
      `Wrote ${count(files.size - 1, 'patch file')}. List ${given.patchDir} under components in your kustomization.yaml.`,
    );
    if (needNamespace.length > 0)
      context.note(
        `These apply only to manifests with a namespace, because another namespace has a workload of the same name: ${enumerate(needNamespace)}.`,
      );
    return;
  }
  requireOneCluster(snapshot);
  const programs = new Programs(context.terminal.environment);
  const opened = await openWorkingTree(given.write ?? '.', programs);
  const charts = given.charts === undefined ? [] : listDownloadedCharts(given.charts);
  const set = planPatchSet(chosen, choice);
  const changes = new Map(set.plan.accepted.map((one) => [workloadText(one.review.workload), one]));
  const running = review.workloads.map((one) =>
    runningWorkload(one, changes.get(workloadText(one.workload))),
  );
  const { tree, outcomes, failures } = await editRepository(opened, running, { programs, charts });
  const proposals = outcomes.flatMap((outcome): Proposal[] => {
    const change = changes.get(workloadText(outcome.wanted.workload));
    return change === undefined ? [] : [{ ...outcome, change }];
  });
  const isData = given.output === 'json' || given.output === 'yaml';
  if (given.dryRun && given.output === 'table') {
    const diff = await diffOf(tree, programs);
    // Git must get the exact bytes, but a terminal no control characters.
    context.terminal.write(
      context.terminal.isOutputTerminal ? diff.split(/\r?\n/).map(printable).join('\n') : diff,
    );
    context.note(`Dry run. ${summaryOf(proposals)}`);
    for (const { change, status, reason } of proposals)
      if (status !== 'proven')
        context.note(`${nameOf(change.review)}: ${status}${reason ? `: ${reason}` : ''}`);
    for (const note of withheldNotes(chosen, set)) context.note(note);
    return;
  }
  const evictions = !isData && proposals.some(isEdited) ? await readEvictions(reviewed, context) : undefined;
  const workloads = proposals.map(({ wanted: { workload, changes: amounts }, status, reason, files }) => {
    const { namespace, kind, name } = workload;
    return { namespace, kind, workload: name, status, reason, files, changes: amounts };
  });
  const announce = (): void =>
    print(context.terminal, isData ? given.output : 'markdown', {
      ...dataFormats({ files: [...tree.edits.keys()], workloads, notRendered: failures }),
      markdown: () => pullRequestText({ snapshot, review: chosen, set, proposals, failures, evictions }),
    });
  if (given.dryRun) announce();
  else await saveEdits(tree, announce);
}

async function readEvictions(
  { source, snapshot }: Reviewed,
  context: CommandContext,
): Promise<EvictionHistory | undefined> {
  if (source.kind !== 'prometheus') return undefined;
  const nowMs = snapshot.evaluatedAtMs;
  const range = { sinceMs: nowMs - 1000 * snapshot.windowSeconds, nowMs };
  try {
    return await withPrometheus(source, sourceContext(context), (backend) => findEndHistory(backend, range));
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}

/** Replaces nothing: once a patch is deployed, its workload needs no change, but would lose its request without the patch. */
async function writeFolder(folder: string, files: ReadonlyMap<string, string>): Promise<void> {
  const unfinished: string[] = [];
  const removeUnfinished = (): void => {
    for (const path of unfinished) rmSync(path, { recursive: true, force: true });
  };
  try {
    await withCleanup(removeUnfinished, () => {
      const created = mkdirSync(folder, { recursive: true });
      if (created !== undefined) unfinished.push(created);
      if (readdirSync(folder).length > 0)
        throw new CommandError(`${folder} is not empty`, {
          remedy: 'name a new folder, or update its patches with --write',
        });
      for (const [name, text] of files) {
        if (created === undefined) unfinished.push(join(folder, name));
        writeFileSync(join(folder, name), text);
      }
      unfinished.length = 0;
    });
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(`cannot write to ${folder}: ${describeFileFailure(error)}`);
  }
}
