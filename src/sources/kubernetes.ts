import { buildKubernetesCluster, type KubernetesCluster } from '../cluster/kubernetes-cluster.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { workloadLabelsOf } from '../config/workload-labels.ts';
import { groupBy } from '../foundation/maps.ts';
import { count, enumerate, sentences } from '../foundation/words.ts';
import { endsInObjects, killsInObjects } from '../incidents/object-ends.ts';
import { memoryLimit } from '../kubelet/request.ts';
import { isForKubelet, type KubernetesApi } from '../kubernetes/api.ts';
import type { ClusterObjects } from '../kubernetes/cluster-objects.ts';
import type { DocumentProblem } from '../kubernetes/documents.ts';
import { withKubectl } from '../kubernetes/kubectl.ts';
import type { KubeletThresholds } from '../kubernetes/kubelet-thresholds.ts';
import { type LiveScope, readLiveCluster } from '../kubernetes/live-cluster.ts';
import { joinPolicies } from '../kubernetes/namespace-policies.ts';
import { withEligibleRoom } from '../placement/eligible-room.ts';
import { snapshotSettings } from '../ranking/build-snapshot.ts';
import { buildSnapshot } from '../review/sized-snapshot.ts';
import { type History, noHistory } from '../sizing/history.ts';
import { type LoadOutcome, type SourceContext, SourceError, type SourceOfNow } from './source.ts';

/** The objects of a running cluster, with the thresholds of its kubelets. */
interface LiveObjects extends ClusterObjects {
  readonly kubelets: KubeletThresholds;
}

/** @throws KubernetesApiError */
export function readThroughKubectl(
  flags: readonly string[],
  context: SourceContext,
  scope: LiveScope = {},
): Promise<LiveObjects> {
  return withLiveApi(flags, context, (api) => readLiveCluster(api, scope));
}

/** Runs `read` with the API of the running cluster, and shows its progress. @throws KubernetesApiError */
export function withLiveApi<Result>(
  flags: readonly string[],
  { environment, prompt, withProgress }: SourceContext,
  read: (api: KubernetesApi) => Promise<Result>,
): Promise<Result> {
  return withProgress((show) => {
    // kubectl may ask for a login after this text.
    show('waiting for the Kubernetes API: ');
    return withKubectl({ flags, environment, show: prompt }, (api) => {
      let answers = 0;
      const counted: KubernetesApi = async (...request) => {
        const answer = await api(...request);
        show(`reading the cluster: ${++answers} answers`);
        return answer;
      };
      return read(counted);
    });
  });
}

export function areKubeletsDenied({ summaries, unusable }: ClusterObjects): boolean {
  return summaries.length === 0 && unusable.some(({ file, isDenied }) => isDenied && isForKubelet(file));
}

/** Documents with the same failure share a line. */
export function describeFailures(unusable: readonly DocumentProblem[]): string[] {
  return [...groupBy(unusable, ({ message }) => message)].map(
    ([message, documents]) =>
      `${enumerate([...new Set(documents.map(({ file }) => subjectOf(file)))])}: ${message}`,
  );
}

/** The node or list that a path of the API is about; else the name of the file. */
function subjectOf(name: string): string {
  const [, node, list] = /^\/api.*?\/(?:nodes\/([^/]+)\/proxy\/.*|(\w+)(?:\?.*)?)$/.exec(name) ?? [];
  return node ?? list ?? name;
}

/**
 * Ranks the objects of Kubernetes.
 * @throws SourceError if there is no data to rank pods by.
 */
export function joinObjects(
  { kind, config }: SourceOfNow,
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
  const limits = new Map(objectsOfPods.map(({ pod, object }) => [ownerText(pod), memoryLimit(object.spec)]));
  const history: History = {
    ...noHistory,
    ofWorkload: (one) => ({ facts: { limitBytes: limits.get(workloadText(one)) } }),
  };
  const ranked = buildSnapshot(
    { cluster: kubernetes.cluster, history, inputs: [], kubelets },
    { ...snapshotSettings(config), hasClusterLabel: false },
  );
  const snapshot = withEligibleRoom(ranked, {
    rules: new Map(objectsOfPods.map(({ pod, object }) => [ownerText(pod), object.rules])),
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
