import { UsageError } from '../../../base/foundation/errors.ts';
import { fileTitle } from '../../../base/foundation/file-limits.ts';
import { readText } from '../../../base/foundation/files.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { formatMoment } from '../../../base/foundation/time.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { parseKubeletConfig } from '../../../base/kubelet/kubelet-config.ts';
import type { KubeletRules } from '../../../base/kubelet/kubelet-version.ts';
import { kubectl } from '../../../explain/commands/spelling.ts';
import { withoutRepeatedClasses } from '../../../rank/cluster/pods/priority.ts';
import { costOrder } from '../../../rank/cluster/problems/missing-series.ts';
import { type InputProblem, isDataGap } from '../../../rank/cluster/problems/problem.ts';
import { clustersIn, type RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { arePeaksKnown, isHistoryKnown } from '../../../rank/ranking/window-coverage.ts';
import { isDanger, worstSignal } from '../../../rank/ranking/worst-signal.ts';
import type { HistoryContext } from '../../../sources/incidents/object-ends.ts';
import { loadSource } from '../../../sources/load.ts';
import { loadPreferringPrometheus } from '../../../sources/preferred/preferred-prometheus.ts';
import type { Loaded, Needs, Source, SourceContext } from '../../../sources/source.ts';
import { type CommandContext, CommandError } from '../options/command-context.ts';
import { printedFlags, withTarget } from '../options/command-target.ts';
import { withProgress } from '../terminal/progress.ts';
import { portForwardStep } from './port-forward.ts';

/** A source, and what was read from it. */
export interface LoadedSource {
  readonly source: Source;
  readonly loaded: Loaded;
}

export interface CommandNeeds extends Needs {
  /** Whether a running cluster's Prometheus adds the recent past, as far as it answers soon. */
  readonly prefersPrometheus?: boolean;
}

/** Lets a source show its progress and prompts in the terminal. */
export function sourceContext(context: CommandContext): SourceContext {
  const { clock, presentMs, terminal, kubectl, note, given = {} } = context;
  const { environment } = terminal;
  return {
    clock,
    presentMs,
    environment,
    kubectl,
    prompt: terminal.note,
    note,
    onSilentService(service, source) {
      const namesService = given['prometheus.service'] !== undefined;
      context.endWith(portForwardStep(service, source, namesService));
    },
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
export async function load(
  source: Source,
  context: CommandContext,
  { prefersPrometheus, ...needs }: CommandNeeds = {},
): Promise<Loaded> {
  const { notes, hasUnusableFiles, ...loaded } =
    prefersPrometheus && source.kind === 'live'
      ? await loadPreferringPrometheus(source, sourceContext(context), needs)
      : await loadSource(source, sourceContext(context), needs);
  for (const note of notes) context.note(note);
  if (loaded.snapshot.isPast) {
    const moment = formatMoment(loaded.snapshot.evaluatedAtMs);
    context.note(
      `this was the state at ${moment}, with today's PriorityClass values and thresholds; omit --at to see what to do now`,
    );
  }
  if (hasUnusableFiles) context.markFailed();
  if (printedFlags(source).length > 0) checkOneCluster(loaded.snapshot, source, context);
  return { ...loaded, snapshot: withTarget(loaded.snapshot, source, context) };
}

/** A printed command could reach a pod of the same name in the wrong cluster. @throws UsageError */
function checkOneCluster({ nodes }: Snapshot, source: Source, { note }: CommandContext): void {
  const clusters = clustersIn(nodes).map((name) => name || 'one without a name');
  if (clusters.length < 2) return;
  const message = `the options of kubectl name one cluster, but Prometheus has ${enumerate(clusters)}`;
  // Reading pod specs needs the options of kubectl, even if Prometheus has several clusters, so this is only a note.
  if (source.kind === 'prometheus' && source.config.kubernetesPodSpecs)
    note(`${message}: check the cluster of each printed command`);
  else throw new UsageError(message, { remedy: 'choose a cluster with --cluster' });
}

const maxProblems = 5;

/** In an answer about more nodes than this, the problems of nodes that are not in danger are only counted. */
const fewNodes = 5;
/** Up to this many problems are not reduced to those of nodes in danger, because that would save no space. */
const fewProblems = 2;

/**
 * These problems always get their own note. `check` would not list them, because by default it reads neither PriorityClasses nor
 * kubelet thresholds from the Kubernetes API.
 */
const isDenial = ({ kind }: InputProblem): boolean =>
  kind === 'priority_classes_unread' || kind === 'kubelet_thresholds_unread';

const problemText = ({ message, remedy }: InputProblem): string => `${message} (${remedy})`;

interface AnswerScope {
  readonly snapshot: Snapshot;
  readonly source: Source;
  /** The nodes that the answer is about. The default is all nodes. */
  readonly nodes?: readonly RankedNode[];
  /** The answer is about the sizes of workloads, which a problem with one node doesn't change. */
  readonly isOfWorkloads?: boolean;
}

/**
 * Notes the data problems that change an answer, and counts the other problems of its nodes. A Prometheus source gets only one
 * line, because `evictrank check` lists the rest.
 */
export function noteProblems(
  { snapshot, source, nodes = snapshot.nodes, isOfWorkloads }: AnswerScope,
  context: CommandContext,
): void {
  const all = withoutRepeatedClasses(problemsOf(nodes, snapshot).filter(isDataGap), snapshot.priorities);
  for (const one of all.filter(isDenial)) context.note(problemText(one));
  const problems = all.filter((one) => !isDenial(one));
  const isOverview = nodes.length > fewNodes && problems.length > fewProblems;
  const inDanger = (node: RankedNode): boolean => isDanger(worstSignal(node).state);
  const names = new Set(snapshot.nodes.map(({ node }) => node.name));
  const relevant = (isOverview ? problemsOf(nodes.filter(inDanger), snapshot) : problems).filter(
    (one) =>
      problems.includes(one) && (!isOfWorkloads || (one.nodes === undefined && !names.has(one.subject))),
  );
  const isPrometheus = source.kind === 'prometheus';
  // A problem with these pods or nodes says more than one with the whole cluster.
  const isGeneral = ({ subject, nodes: problemNodes }: InputProblem): number =>
    Number(problemNodes === undefined && !names.has(subject));
  const specificFirst = sortBy(relevant, (one) =>
    isPrometheus && one.kind !== 'priority_class_unmapped' ? isGeneral(one) : 0,
  );
  const lines = sortBy(specificFirst, costOrder)
    .slice(0, isPrometheus ? 1 : maxProblems)
    .map(problemText);
  const more = problems.length - lines.length;
  const gaps = count(more, lines.length === 0 ? 'data gap' : 'more data gap');
  if (more > 0 && isPrometheus) {
    const target = withTarget(snapshot, source, context);
    // Without this option, `check` would test the permissions in the cluster instead of its Prometheus.
    const service = source.service === 'auto' ? ['--prometheus.service=auto'] : [];
    context.note([...lines, `${gaps}: ${kubectl(['evictrank', 'check', ...service], target)}`].join('; '));
  } else
    sentences(...lines, more > 0 && `${gaps}: evictrank NODE shows those of a node`).forEach(context.note);
}

/** Leaves out the problems of other nodes and of their priority classes. */
function problemsOf(nodes: readonly RankedNode[], snapshot: Snapshot): Snapshot['problems'] {
  const subjectsOf = (some: readonly RankedNode[]) =>
    new Set(some.flatMap(({ node, pods }) => [node.name, ...pods.map(({ pod }) => pod.priorityClass)]));
  const [all, selected] = [subjectsOf(snapshot.nodes), subjectsOf(nodes)];
  // `facts_of_today` is left out, because the note that `load` adds for --at already says the same.
  return snapshot.problems.filter(
    ({ kind, subject, nodes = [subject] }) =>
      kind !== 'facts_of_today' && nodes.some((name) => selected.has(name) || !all.has(name)),
  );
}

/** @throws CommandError if peaks are unknown. */
export function requireHistory(snapshot: Snapshot, of: 'pods' | 'workloads' = 'pods'): void {
  if (of === 'pods' ? arePeaksKnown(snapshot) : isHistoryKnown(snapshot)) return;
  const read = `${Math.floor(100 * snapshot.windowCoverageRatio)}% of the history could be read`;
  const failure = snapshot.problems.find(({ kind }) => kind === 'window_query_failed');
  if (failure === undefined)
    throw new CommandError(`peaks are unknown: ${read}`, { remedy: 'use --prometheus.url' });
  throw new CommandError(`peaks are unknown: ${read}, because ${failure.message}`, {
    remedy: failure.remedy,
  });
}

/** Reads a KubeletConfiguration as this kubelet would; `-` is standard input. @throws FileError, KubeletConfigError */
export async function readKubeletConfig(file: string, rules: KubeletRules, context: CommandContext) {
  const config = parseKubeletConfig(await readText(file), rules);
  for (const warning of config.warnings) context.note(`${fileTitle(file)}: ${warning}`);
  return config;
}
