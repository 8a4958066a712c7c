import { count, enumerate, sentences } from '../advice/wording.ts';
import { buildKubernetesCluster, type KubernetesCluster } from '../cluster/kubernetes-cluster.ts';
import type { WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { readFileOrInput } from '../foundation/files.ts';
import { groupBy } from '../foundation/maps.ts';
import { parseKubeletConfig } from '../kubelet/kubelet-config.ts';
import type { KubeletRules } from '../kubelet/kubelet-version.ts';
import { memoryLimit } from '../kubelet/request.ts';
import type { KubernetesApi } from '../kubernetes/api.ts';
import { type ClusterObjects, readClusterFiles } from '../kubernetes/cluster-objects.ts';
import type { DocumentProblem } from '../kubernetes/documents.ts';
import { withKubectl } from '../kubernetes/kubectl.ts';
import type { KubeletThresholds } from '../kubernetes/kubelet-thresholds.ts';
import { type LiveScope, readLiveCluster } from '../kubernetes/live-cluster.ts';
import { buildSnapshot, snapshotSettings } from '../ranking/build-snapshot.ts';
import { noSizingKnowledge } from '../ranking/sizing-keeper.ts';
import { isHistoryKnown, type RankedNode, type Snapshot } from '../ranking/snapshot.ts';
import { UnusableInputsError } from '../sources/refresh.ts';
import { readSnapshotFile } from '../sources/snapshot-file.ts';
import { noWindow } from '../window/peak-window.ts';
import { type CommandContext, CommandError } from './command-context.ts';
import { refresh, withBackend } from './prometheus-source.ts';
import type { Source, SourceOfNow } from './source-options.ts';
import { withProgress } from './terminal/terminal.ts';

export interface Loaded {
  readonly snapshot: Snapshot;
  /** The objects of Kubernetes; undefined for a Prometheus or a snapshot. */
  readonly kubernetes: KubernetesCluster | undefined;
  /** Known values by name, also of classes that no pod uses. */
  readonly priorityClasses: ReadonlyMap<string, number>;
}

/**
 * Reads the source of a command.
 * @param choice `needsWindow`: whether to read peaks, which takes longer. `scope`: the part of the cluster that is needed.
 * @throws CommandError, KubernetesApiError, SnapshotFileError, PrometheusError, UnusableInputsError
 */
export async function load(
  source: Source,
  context: CommandContext,
  { needsWindow = false, scope = {} }: { needsWindow?: boolean; scope?: LiveScope } = {},
): Promise<Loaded> {
  const { clock, presentMs, terminal } = context;
  switch (source.kind) {
    case 'live':
      return joinObjects(source, await readLive(source.flags, context, scope), context);
    case 'files': {
      const objects = await withProgress(terminal, (show) =>
        readClusterFiles(source.files, (file) => show(`reading ${file}`)),
      );
      return joinObjects(source, objects, context);
    }
    case 'snapshot':
      return {
        snapshot: await readSnapshotFile(source.file),
        kubernetes: undefined,
        priorityClasses: new Map(),
      };
    case 'prometheus': {
      const ask = (node?: string) =>
        withBackend(source.config, terminal, (backend) =>
          refresh(source, backend, { nowMs: clock(), presentMs, needsWindow, node }),
        );
      // For the present, all nodes are read, because a node is compared with the others.
      const node = presentMs === undefined ? undefined : scope.node;
      const { snapshot, priorityClasses } = await ask(node).catch((error: unknown) => {
        // If the node is unknown, all nodes are read, so that the error can suggest a name.
        if (node !== undefined && error instanceof UnusableInputsError) return ask();
        throw error;
      });
      return { snapshot, kubernetes: undefined, priorityClasses };
    }
  }
}

export function readLive(flags: readonly string[], { terminal }: CommandContext, scope: LiveScope) {
  const { environment, note } = terminal;
  return withProgress(terminal, (show) => {
    // kubectl may ask for a login after this text.
    show('waiting for the Kubernetes API: ');
    return withKubectl({ flags, environment, show: note }, (api) => {
      let answers = 0;
      const counted: KubernetesApi = async (...request) => {
        const answer = await api(...request);
        show(`reading the cluster: ${++answers} answers`);
        return answer;
      };
      return readLiveCluster(counted, scope);
    });
  });
}

/** Documents with the same failure share a line. */
export function describeFailures(unusable: readonly DocumentProblem[]): string[] {
  return [...groupBy(unusable, ({ message }) => message)].map(
    ([message, documents]) => `${enumerate(documents.map(({ file }) => subjectOf(file)))}: ${message}`,
  );
}

/** The node or list that a path of the API is about; else the name of the file. */
function subjectOf(name: string): string {
  const [, node, list] = /^\/api.*?\/(?:nodes\/([^/]+)\/proxy\/.*|(\w+)(?:\?.*)?)$/.exec(name) ?? [];
  return node ?? list ?? name;
}

/**
 * @throws CommandError if there is no data to rank pods by.
 */
function joinObjects(
  { kind, config }: SourceOfNow,
  objects: ClusterObjects & { readonly kubelets?: KubeletThresholds },
  context: CommandContext,
): Loaded {
  const { pods, summaries, unusable, kubelets } = objects;
  const failures = describeFailures(unusable);
  // A running node may have no pods.
  const needsPods = kind === 'files' || unusable.some(({ file }) => subjectOf(file) === 'pods');
  if (failures.length > 0 && ((needsPods && pods.length === 0) || summaries.length === 0)) {
    throw new CommandError(failures.join('\n'));
  }
  // In a running cluster, a node may be down at any time. It is shown as unknown.
  if (kind === 'files' && failures.length > 0) context.markFailed();
  const classes = objects.priorityClasses.map(({ name, value }) => [name, value] as const);
  const priorityClasses = new Map([...classes, ...config.priorityClasses]);
  const kubernetes = buildKubernetesCluster(objects, { priorityClasses, evaluatedAtMs: context.clock() });
  // In a running cluster, pods start and end between two answers.
  for (const note of kind === 'live' ? failures : [...failures, ...joinNotes(kubernetes)]) context.note(note);
  const objectsOfPods = [...kubernetes.resources.values()].flat();
  const limits = new Map(objectsOfPods.map(({ pod, object }) => [ownerText(pod), memoryLimit(object.spec)]));
  const sizing = { ...noSizingKnowledge, limitBytes: (one: WorkloadKey) => limits.get(workloadText(one)) };
  const snapshot = buildSnapshot(
    { cluster: kubernetes.cluster, window: noWindow, sizing, inputs: [], kubelets },
    { ...snapshotSettings(config), hasClusterLabel: false },
  );
  return { snapshot, kubernetes, priorityClasses };
}

/** Describes how the files don't match. */
function joinNotes({ leftOut, unmentioned, strangers }: KubernetesCluster): string[] {
  const total = [...leftOut.values()].flat().length;
  return sentences(
    unmentioned.length > 0 &&
      `${count(unmentioned.length, 'pod')} in no summary. The kubelet has no stats either and evicts such pods first: ${enumerate(unmentioned)}`,
    strangers.length > 0 &&
      `${count(strangers.length, 'pod')} missing from --pods and so from the order: ${enumerate(strangers)}`,
    total > 0 &&
      `${count(total, 'pod')} left out: ${[...leftOut].map(([why, pods]) => `${pods.length} ${why}`).join(', ')}`,
  );
}

const mostProblems = 5;

/** Notes the problems with the data of these nodes, not those of other nodes or priority classes. */
export function noteProblems(
  snapshot: Snapshot,
  nodes: readonly RankedNode[],
  context: Pick<CommandContext, 'note'>,
): void {
  const subjectsOf = (some: readonly RankedNode[]) =>
    new Set(some.flatMap(({ node, pods }) => [node.name, ...pods.map(({ pod }) => pod.priorityClass)]));
  const [all, own] = [subjectsOf(snapshot.nodes), subjectsOf(nodes)];
  const problems = snapshot.problems.filter(({ subject, nodes = [subject] }) =>
    nodes.some((name) => own.has(name) || !all.has(name)),
  );
  for (const { message, remedy } of problems.slice(0, mostProblems)) context.note(`${message} (${remedy})`);
  const more = problems.length - mostProblems;
  if (more > 0) context.note(`${count(more, 'more problem')}: evictrank check lists all`);
}

/** @throws CommandError if peaks are unknown. */
export function requireHistory({ windowCoverageRatio: ratio }: Snapshot): void {
  if (isHistoryKnown(ratio)) return;
  const read = `${Math.floor(100 * ratio)}% of the history could be read`;
  throw new CommandError(`peaks are unknown: ${read}`, { remedy: 'use --prometheus.url' });
}

/** The text of a file; `-` is standard input. @throws CommandError */
export async function readText(file: string): Promise<string> {
  try {
    return (await readFileOrInput(file)).toString('utf8');
  } catch (cause) {
    const { code = 'unknown error' } = cause as NodeJS.ErrnoException;
    throw new CommandError(`${file}: cannot be read (${code})`, { cause });
  }
}

/** Reads a KubeletConfiguration as this kubelet would; `-` is standard input. @throws CommandError, KubeletConfigError */
export async function readKubeletConfig(file: string, rules: KubeletRules, context: CommandContext) {
  const config = parseKubeletConfig(await readText(file), rules);
  for (const warning of config.warnings) context.note(`${file}: ${warning}`);
  return config;
}
