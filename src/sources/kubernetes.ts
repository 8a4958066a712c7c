import { workloadLabelsOf } from '../base/config/workload-labels.ts';
import { count, enumerate, sentences } from '../base/foundation/words.ts';
import { memoryLimit } from '../base/kubelet/request.ts';
import { isForKubelet, type KubernetesApi } from '../base/kubernetes/api.ts';
import type { ClusterObjects } from '../base/kubernetes/cluster-objects.ts';
import type { DocumentProblem } from '../base/kubernetes/documents.ts';
import type { KubeletThresholds } from '../base/kubernetes/kubelet-thresholds.ts';
import { readLiveCluster } from '../base/kubernetes/live-cluster.ts';
import { joinPolicies } from '../base/kubernetes/namespace-policies.ts';
import { endsInObjects, killsInObjects } from '../explain/incidents/object-ends.ts';
import { type History, noHistory } from '../explain/sizing/history.ts';
import { withEligibleRoom } from '../plan/placement/eligible-room.ts';
import { buildSnapshot } from '../plan/review/sized-snapshot.ts';
import { buildKubernetesCluster, type KubernetesCluster } from '../rank/cluster/kubernetes-cluster.ts';
import { ownerKeyText, workloadKeyText } from '../rank/cluster/workloads/workload.ts';
import { snapshotSettings } from '../rank/ranking/build-snapshot.ts';
import { openKubectl } from './open-kubectl.ts';
import {
  type LiveSource,
  type LoadOutcome,
  type Needs,
  type SourceContext,
  SourceError,
  type SourceWithoutHistory,
} from './source.ts';

/** The objects of a running cluster, with the thresholds of its kubelets. */
export interface LiveObjects extends ClusterObjects {
  readonly kubelets: KubeletThresholds;
}

/** Reads a running cluster. `use` gets a context that is logged in. @throws KubernetesApiError */
export function withLiveObjects<Result>(
  { flags }: LiveSource,
  context: SourceContext,
  { scope }: Needs,
  use: (objects: LiveObjects, context: SourceContext) => Promise<Result>,
): Promise<Result> {
  return withLiveApi(flags, context, async (api, socketPath) =>
    use(await readLiveCluster(api, scope), { ...context, proxy: { api, socketPath } }),
  );
}

/** Runs `read` with the API of the running cluster, and shows its progress. @throws KubernetesApiError */
export function withLiveApi<Result>(
  flags: readonly string[],
  context: SourceContext,
  read: (api: KubernetesApi, socketPath: string) => Promise<Result>,
): Promise<Result> {
  const { withProgress, proxy } = context;
  if (proxy !== undefined) return read(proxy.api, proxy.socketPath);
  return withProgress(async (show) => {
    // kubectl may ask for a login after this text.
    show('waiting for the Kubernetes API: ');
    const { api, socketPath } = await openKubectl(flags, context);
    let answers = 0;
    const counted: KubernetesApi = async (...request) => {
      const answer = await api(...request);
      show(`reading the cluster: ${++answers} answers`);
      return answer;
    };
    return await read(counted, socketPath);
  });
}

export function areKubeletsDenied({ summaries, unusable }: ClusterObjects): boolean {
  return summaries.length === 0 && unusable.some(({ file, isDenied }) => isDenied && isForKubelet(file));
}

/** Documents with the same failure share a line. */
export function describeFailures(unusable: readonly DocumentProblem[]): string[] {
  return [...Map.groupBy(unusable, ({ message }) => message)].map(
    ([message, documents]) =>
      `${enumerate([...new Set(documents.map(({ file }) => subjectOf(file)))])}: ${message}`,
  );
}

/** Returns the node or the list that an API path refers to. A file name is returned unchanged. */
function subjectOf(name: string): string {
  const [, node, list] = /^\/api.*?\/(?:nodes\/([^/]+)\/proxy\/.*|(\w+)(?:\?.*)?)$/.exec(name) ?? [];
  return node ?? list ?? name;
}

/**
 * Ranks the objects of Kubernetes.
 * @throws SourceError if there is no data to rank pods by.
 */
export function joinObjects(
  { kind, config }: SourceWithoutHistory,
  objects: ClusterObjects & { readonly kubelets?: KubeletThresholds },
  evaluatedAtMs: number,
): LoadOutcome {
  const { pods, summaries, unusable, kubelets } = objects;
  const failures = describeFailures(unusable);
  // A running node may have no pods.
  const needsPods = kind === 'files' || unusable.some(({ file }) => subjectOf(file) === 'pods');
  if (failures.length > 0 && ((needsPods && pods.length === 0) || summaries.length === 0)) {
    throw new SourceError(failures.join('\n'));
  }
  // In a running cluster, a node may be down at any time. It is shown as unknown.
  const hasUnusableFiles = kind === 'files' && failures.length > 0;
  const classes = objects.priorityClasses.map(({ name, value }) => [name, value] as const);
  const priorityClasses = new Map([...classes, ...config.priorityClasses]);
  const kubernetes = buildKubernetesCluster(objects, {
    priorityClasses,
    evaluatedAtMs,
    workloadLabels: workloadLabelsOf(config),
  });
  // In a running cluster, pods start and end between two answers.
  const notes = kind === 'live' ? failures : [...failures, ...joinNotes(kubernetes)];
  const objectsOfPods = [...kubernetes.resources.values()].flat();
  const limits = new Map(
    objectsOfPods.map(({ pod, object }) => [ownerKeyText(pod), memoryLimit(object.spec)]),
  );
  const history: History = {
    ...noHistory,
    ofWorkload: (one) => ({ facts: { limitBytes: limits.get(workloadKeyText(one)) } }),
  };
  const ranked = buildSnapshot(
    { cluster: kubernetes.cluster, history, inputs: [], kubelets },
    { ...snapshotSettings(config), hasClusterLabel: false },
  );
  const snapshot = withEligibleRoom(ranked, {
    rules: new Map(objectsOfPods.map(({ pod, object }) => [ownerKeyText(pod), object.rules])),
    labelsOf: (node) => kubernetes.nodeObjects.get(node)?.scheduling.labels,
  });
  const namespaceObjects = {
    ...joinPolicies([objects.policies ?? {}]),
    pods,
    jobs: objects.jobs,
    unread: [],
  };
  return {
    snapshot,
    kubernetes,
    ends: endsInObjects(objects),
    kills: killsInObjects(objects),
    priorityClasses,
    notes,
    hasUnusableFiles,
    ...(kind === 'files' && { namespaceObjects }),
  };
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
