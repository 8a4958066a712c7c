/** `review --write` and `review --patch-dir`: the recommendations as files. */

import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type Command, Option } from 'commander';
import { openSelector } from '../../../base/config/cluster-selector.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { describeFileFailure } from '../../../base/foundation/files.ts';
import { withCleanup } from '../../../base/foundation/scratch-folder.ts';
import { printable } from '../../../base/foundation/text.ts';
import { count, enumerate } from '../../../base/foundation/words.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { Programs } from '../../../plan/repository/files/programs.ts';
import { hasPart } from '../../../plan/repository/files/words.ts';
import { isNameOf, namesIn } from '../../../plan/repository/finding/cluster-names.ts';
import { diffOf, saveEdits } from '../../../plan/repository/save.ts';
import { allWorkloads, clusterNames, type Fleet } from '../../../plan/review/fleet-plan.ts';
import { planPatchSet } from '../../../plan/review/patch-set.ts';
import { entryOf } from '../../../plan/review/plan.ts';
import { nameOf, type WorkloadReview } from '../../../plan/review/review.ts';
import type { ReviewFacts } from '../../../plan/review/workload-sizing.ts';
import type { Backend } from '../../../rank/inputs/queries/ask-in-parts.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { matchersOf, withPrometheus } from '../../../sources/backend.ts';
import { findEndHistory } from '../../../sources/incidents/series-ends.ts';
import { readOtherResources } from '../../../sources/pods/other-resources.ts';
import type { Source } from '../../../sources/source.ts';
import { readStoredClusters } from '../../../sources/workloads/other-clusters.ts';
import { busierFields } from '../../answers/workloads/plan.ts';
import { patchSections } from '../../report/patch.ts';
import { patchFolder } from '../../report/patch-folder.ts';
import { cautionNotes } from '../../report/patch-omissions.ts';
import { notReadyGroups } from '../../report/plan-section.ts';
import { type CommandContext, CommandError } from '../options/command-context.ts';
import { sourceContext } from '../reading/load-source.ts';
import { dataFormats, type OutputOptions, print } from '../terminal/output.ts';
import { bullets } from '../terminal/table.ts';
import { layoutOf } from '../terminal/terminal.ts';
import { settingMistakes, settingProposal } from './environment-text.ts';
import { flaggedNote, isAddOn, leftOverLines, notEditedGroups, podToCopy } from './not-edited.ts';
import { type Proposal, type ProposalRequest, propose } from './proposals.ts';
import { isEdited, pullRequestText, summaryOf } from './pull-request.ts';

export interface WriteOptions extends OutputOptions {
  readonly write?: string;
  readonly charts?: string;
  readonly dryRun?: true;
  readonly patchDir?: string;
}

interface Reviewed {
  readonly source: Source;
  readonly snapshot: Snapshot;
  readonly fleet: Fleet;
  readonly facts: Pick<ReviewFacts, 'defaultRequestsBytes'>;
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

/**
 * Checks the options, and returns whether they ask to write files. Call it before the review, which can take minutes.
 * @throws UsageError
 */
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
  if (given.patchDir === undefined) await writeEdits(given, reviewed, context);
  else await writePatches(given.patchDir, reviewed, context);
}

async function writePatches(folder: string, { fleet }: Reviewed, context: CommandContext): Promise<void> {
  const { chosen } = fleet;
  const workloads = (chosen.all ?? chosen.workloads).map(({ workload }) => workload);
  const sections = patchSections(chosen, fleet, { isOwnFile: isOwnFolder(folder, fleet) });
  const { files, needNamespace } = patchFolder(sections, workloads);
  await writeFolder(folder, files);
  context.note(
    `Wrote ${count(files.size - 1, 'patch file')}. List ${folder} under components in your kustomization.yaml.`,
  );
  if (needNamespace.length > 0)
    context.note(
      `These apply only to manifests with a namespace, because another namespace has a workload of the same name: ${enumerate(needNamespace)}.`,
    );
}

/**
 * Whether the folder's path names the chosen cluster.
 * @throws UsageError if it names a cluster, and the review has the amounts of another.
 */
function isOwnFolder(folder: string, fleet: Fleet): boolean {
  const known = clusterNames(allWorkloads(fleet), fleet);
  // The folders above the working directory, such as /home/dev, say nothing about a cluster.
  const names = namesIn(relative('.', folder));
  const owner = known.find((cluster) => isNameOf(cluster, names));
  if (owner === undefined) return false;
  if (clusterNames(fleet.chosen.workloads, fleet).some((cluster) => cluster !== owner))
    throw new UsageError(`${folder} is named after the cluster ${owner}, but the patches are for others`, {
      remedy: `choose it with --cluster ${owner}, or name another folder`,
    });
  // The folder `prod` may also serve `prod-us`.
  return !known.some((cluster) => cluster !== owner && hasPart(cluster, owner));
}

async function writeEdits(given: WriteOptions, reviewed: Reviewed, context: CommandContext): Promise<void> {
  const { snapshot, fleet } = reviewed;
  const failure = fleet.chosen.failure ?? fleet.compared?.failure;
  // A job would take the lack of a change for the end of its pull request.
  if (failure !== undefined)
    throw new CommandError(`no file was edited, because the review is incomplete. ${failure}`);
  const { terminal } = context;
  const programs = new Programs(terminal.environment);
  const settings = await settingsOf(reviewed, context);
  const request = { ...reviewed, ...settings, folder: given.write ?? '.', chartsFolder: given.charts };
  const { tree, plan, proposals, failures, heaps, flagged, advice } = await propose(request, programs);
  const { chosen } = plan;
  const heldNotes = plan.held.map(({ note }) => note);
  const setting = settingProposal(advice);
  const mistakes = settingMistakes(advice, settings.unknownClusters);
  const finish = async (announce: () => void): Promise<void> =>
    given.dryRun ? announce() : await saveEdits(tree, announce);
  if (given.output === 'json' || given.output === 'yaml') {
    const data = {
      files: [...tree.edits.keys()],
      workloads: proposals.flatMap((one) => rowsOf(one, plan)),
      notRendered: failures,
      open: openRows(plan),
      ...(heldNotes.length > 0 && { keptForOtherClusters: heldNotes }),
      ...(setting && { proposedEnvironments: advice.proposed }),
    };
    mistakes.forEach(context.note);
    return await finish(() => print(terminal, given.output, dataFormats(data)));
  }
  const edited = proposals.filter(isEdited);
  const isSetElsewhere = (one: WorkloadReview): boolean => entryOf(one, chosen)?.status === 'set_elsewhere';
  // A workload whose amount is set elsewhere is not reported as "Not found", because "Set elsewhere" says where to change it.
  const sought = proposals.filter(
    ({ status, change }) => status !== 'absent' || !isSetElsewhere(change.review),
  );
  const offered = flagged.filter(({ change }) => !heaps.has(change.review));
  const nowMs = snapshot.evaluatedAtMs;
  const pods = proposals.flatMap((one) => podToCopy(one) ?? []);
  const otherResources =
    pods.length === 0
      ? undefined
      : await askOptionally(reviewed, context, (backend) =>
          readOtherResources(pods, { ...backend, timeMs: nowMs }),
        );
  const showsDiff = given.dryRun === true && given.output === 'table';
  if (showsDiff) {
    const diff = await diffOf(tree, programs);
    // Git needs the exact bytes of the diff, but a terminal must not receive control characters.
    terminal.write(terminal.isOutputTerminal ? diff.split(/\r?\n/).map(printable).join('\n') : diff);
  } else {
    const range = { sinceMs: nowMs - 1000 * snapshot.windowSeconds, nowMs };
    const evictions =
      edited.length === 0
        ? undefined
        : await askOptionally(reviewed, context, (backend) => findEndHistory(backend, range));
    const text = pullRequestText({
      snapshot,
      plan,
      edited,
      evictions,
      leftOver: [
        ...leftOverLines(sought, plan),
        ...offered.flatMap((one) => (one.outcome.files.length > 0 ? flaggedNote(one, plan) : [])),
      ],
      apart: fleet,
      setting,
      mistakes,
    });
    await finish(() => terminal.write(text));
  }
  const set = planPatchSet(chosen);
  const risky = set.risky.filter((one) => edited.some(({ together }) => together.includes(one)));
  const unproven = edited.flatMap(({ change, reason }) =>
    showsDiff && reason ? `${nameOf(change.review)}: ${reason}` : [],
  );
  const isSetThere = (one: WorkloadReview): boolean =>
    isSetElsewhere(one) &&
    [...edited.flatMap(({ together }) => together), ...offered.map(({ change }) => change)].some(
      ({ review }) => review === one,
    );
  context.note(`${given.dryRun ? 'Dry run. ' : ''}${summaryOf(sought)}`);
  context.tellNotes();
  const groups = [
    { title: 'Unproven, so check the edit', lines: unproven },
    ...notEditedGroups({ proposals: sought, failures, otherResources }),
    { title: 'Kept for another cluster', lines: heldNotes },
    { title: 'Lower the heap first', lines: [...heaps].map(([one, heap]) => `${nameOf(one)}: ${heap}`) },
    { title: 'Held back by a limit', lines: offered.map((one) => flaggedNote(one, plan)) },
    ...notReadyGroups(
      chosen,
      chosen.workloads.filter((one) => !isSetThere(one) && !heaps.has(one) && !isAddOn(one)),
    ),
  ];
  const layout = layoutOf(terminal);
  for (const { title, lines } of groups)
    if (lines.length > 0) terminal.note(`${[`${title}:`, ...bullets(lines, layout)].join('\n')}\n`);
  [...cautionNotes(chosen, { ...set, risky }), ...mistakes].forEach(context.note);
  if (setting === undefined) return;
  context.note(setting.sentence);
  context.tellNotes();
  terminal.note(`${setting.yaml.map(printable).join('\n')}\n`);
}

async function settingsOf(
  { source, snapshot, fleet }: Reviewed,
  context: CommandContext,
): Promise<Pick<ProposalRequest, 'stated' | 'unknownClusters'>> {
  if (source.kind !== 'prometheus')
    return { stated: { releases: [], environments: [] }, unknownClusters: [] };
  const { reviewReleases: releases, reviewEnvironments: environments } = source.config;
  const reviewed = clusterNames(allWorkloads(fleet), fleet);
  const listed = new Set(environments.flatMap(({ clusters }) => clusters));
  const others = [...listed].filter((name) => !reviewed.includes(name));
  // With some clusters selected, the rest are reviewed only if they run the same workloads.
  const selector = openSelector({ ...source.config, prometheusSelector: matchersOf(source) });
  const stored =
    selector?.isNarrowed && others.length > 0
      ? await withPrometheus(source, sourceContext(context), (backend) =>
          readStoredClusters(selector, snapshot, backend),
        )
      : [];
  return {
    stated: { releases, environments },
    unknownClusters: others.filter((name) => !stored.includes(name)),
  };
}

/** One row for each cluster that deploys the edited files. */
function rowsOf(proposal: Proposal, fleet: Fleet): readonly object[] {
  const { wanted, status, reason, files, pointers, leftChanges = [] } = proposal;
  return proposal.together.map(({ review }) => ({
    ...identityOf(review, fleet),
    status,
    reason,
    files,
    changes: wanted.changes,
    pointers,
    ...(leftChanges.length > 0 && { leftChanges }),
    ...(proposal.busierCluster && busierFields(proposal)),
  }));
}

function identityOf(review: WorkloadReview, fleet: Fleet): object {
  const { namespace, kind, name } = review.workload;
  const cluster = review.workload.cluster ?? fleet.cluster;
  return { ...(cluster !== undefined && { cluster }), namespace, kind, workload: name };
}

/** The workloads that need more than an edit. */
function openRows(fleet: Fleet): readonly object[] {
  return fleet.chosen.workloads.flatMap((one) => {
    const { status = 'ready', note } = entryOf(one, fleet.chosen) ?? {};
    return status === 'ready' ? [] : { ...identityOf(one, fleet), status, reason: note };
  });
}

/** Undefined if the query fails. */
async function askOptionally<Answer>(
  { source }: Reviewed,
  context: CommandContext,
  ask: (backend: Backend) => Promise<Answer>,
): Promise<Answer | undefined> {
  if (source.kind !== 'prometheus') return undefined;
  try {
    return await withPrometheus(source, sourceContext(context), ask);
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}

/**
 * Writes only into a new or empty folder, so that no earlier patch is lost. Once a patch is deployed, a new review has no change
 * for its workload, but the workload would lose its request without that patch.
 */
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
