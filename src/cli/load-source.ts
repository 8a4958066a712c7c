import { count, enumerate } from '../advice/wording.ts';
import { UsageError } from '../foundation/errors.ts';
import { fileTitle } from '../foundation/file-limits.ts';
import { readText } from '../foundation/files.ts';
import { formatMoment } from '../foundation/time.ts';
import { parseKubeletConfig } from '../kubelet/kubelet-config.ts';
import type { KubeletRules } from '../kubelet/kubelet-version.ts';
import { clustersIn, isHistoryKnown, type RankedNode, type Snapshot } from '../ranking/snapshot.ts';
import { isDanger, worstSignal } from '../ranking/worst-signal.ts';
import type { HistoryContext } from '../sources/history/object-ends.ts';
import { loadSource } from '../sources/load.ts';
import type { Loaded, Needs, Source, SourceContext } from '../sources/source.ts';
import { type CommandContext, CommandError } from './command-context.ts';
import { printedFlags } from './command-target.ts';
import { withProgress } from './terminal/progress.ts';

/** A source, and what was read from it. */
export interface Reading {
  readonly source: Source;
  readonly loaded: Loaded;
}

/** Lets a source show its progress and prompts in the terminal. */
export function sourceContext({ clock, presentMs, terminal, note }: CommandContext): SourceContext {
  const { environment } = terminal;
  return {
    clock,
    presentMs,
    environment,
    prompt: terminal.note,
    note,
    withProgress: (task) => withProgress(terminal.progress, task),
  };
}

export function historyContext(context: CommandContext): HistoryContext {
  return { ...sourceContext(context), markFailed: context.markFailed };
}

/**
 * Reads the source of a command, and notes what is wrong with its documents.
 * @throws SourceError, KubernetesApiError, SnapshotFileError, PrometheusError, UnusableInputsError
 */
export async function load(source: Source, context: CommandContext, needs: Needs = {}): Promise<Loaded> {
  const { notes, hasUnusableFiles, ...loaded } = await loadSource(source, sourceContext(context), needs);
  for (const note of notes) context.note(note);
  if (loaded.snapshot.isPast) {
    const moment = formatMoment(loaded.snapshot.evaluatedAtMs);
    context.note(`this was the state at ${moment}; omit --at to see what to do now`);
  }
  if (hasUnusableFiles) context.markFailed();
  const kubectlFlags = printedFlags(source);
  if (kubectlFlags.length > 0) checkOneCluster(loaded.snapshot, source, context);
  return { ...loaded, snapshot: { ...loaded.snapshot, kubectlFlags } };
}

/** A printed command could reach a pod of the same name in the wrong cluster. @throws UsageError */
function checkOneCluster({ nodes }: Snapshot, source: Source, { note }: CommandContext): void {
  const clusters = clustersIn(nodes).map((name) => name || 'one without a name');
  if (clusters.length < 2) return;
  const message = `the options of kubectl name one cluster, but Prometheus has ${enumerate(clusters)}`;
  // Pod specs need the options, and may be read for one of several clusters.
  if (source.kind === 'prometheus' && source.config.kubernetesPodSpecs)
    note(`${message}: check the cluster of each printed command`);
  else throw new UsageError(message, { remedy: 'choose a cluster with --prometheus.selector' });
}

const mostProblems = 5;

/** An answer about more nodes is a survey, which the data of one calm node hardly changes. */
const fewNodes = 5;
/** Counting so few would save nothing. */
const fewProblems = 2;

/** Notes the problems with the data that change an answer about these nodes, and counts the rest of theirs. */
export function noteProblems(
  snapshot: Snapshot,
  nodes: readonly RankedNode[],
  context: Pick<CommandContext, 'note'>,
): void {
  const problems = problemsOf(nodes, snapshot);
  const isSurvey = nodes.length > fewNodes && problems.length > fewProblems;
  const inDanger = (node: RankedNode): boolean => isDanger(worstSignal(node).state);
  const shown = (isSurvey ? problemsOf(nodes.filter(inDanger), snapshot) : problems).slice(0, mostProblems);
  for (const { message, remedy } of shown) context.note(`${message} (${remedy})`);
  const more = problems.length - shown.length;
  if (more === 0) return;
  const counted = count(more, shown.length === 0 ? 'data problem' : 'more problem');
  context.note(`${counted}: evictrank check with the same source lists all`);
}

/** Leaves out the problems of other nodes and of their priority classes. */
function problemsOf(nodes: readonly RankedNode[], snapshot: Snapshot): Snapshot['problems'] {
  const subjectsOf = (some: readonly RankedNode[]) =>
    new Set(some.flatMap(({ node, pods }) => [node.name, ...pods.map(({ pod }) => pod.priorityClass)]));
  const [all, own] = [subjectsOf(snapshot.nodes), subjectsOf(nodes)];
  return snapshot.problems.filter(({ subject, nodes = [subject] }) =>
    nodes.some((name) => own.has(name) || !all.has(name)),
  );
}

/** @throws CommandError if peaks are unknown. */
export function requireHistory(snapshot: Snapshot): void {
  if (isHistoryKnown(snapshot)) return;
  const read = `${Math.floor(100 * snapshot.windowCoverageRatio)}% of the history could be read`;
  throw new CommandError(`peaks are unknown: ${read}`, { remedy: 'use --prometheus.url' });
}

/** Reads a KubeletConfiguration as this kubelet would; `-` is standard input. @throws FileError, KubeletConfigError */
export async function readKubeletConfig(file: string, rules: KubeletRules, context: CommandContext) {
  const config = parseKubeletConfig(await readText(file), rules);
  for (const warning of config.warnings) context.note(`${fileTitle(file)}: ${warning}`);
  return config;
}
