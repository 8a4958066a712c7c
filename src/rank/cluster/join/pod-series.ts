import type { Steps } from '../../../base/foundation/steps.ts';
import type { Labels, Sample } from '../../../base/prometheus/client.ts';
import type { InputId } from '../../inputs/catalogue/catalogue.ts';
import type { LabelKeys } from '../../inputs/queries/scope.ts';
import type { CollectedInputs } from '../../inputs/refresh/collect.ts';

const none: readonly never[] = [];

/** The series of one generation of a pod. A recreated pod has the same name, but a new uid. */
export class PodSeries {
  /** The labels of its series in the input `pods`. */
  readonly labels: Labels;
  /** The pod's uid, or '' if it is unknown. */
  readonly uid: string;
  /** The previously listed pod with this name, if any. These links form a list. */
  readonly earlier: PodSeries | undefined;
  /** The QoS class, which comes from `labels` if an earlier refresh has added it there. */
  qosClass: string | undefined;
  /** Running or Pending; undefined = finished. */
  phase: string | undefined;
  createdSeconds = 0;
  /** True: no container is running. Memory series are then old, or of the sandbox only. */
  isStopped = false;
  isStatic = false;
  /** True if another pod with this name has not finished either, according to its series. */
  isOverlapping = false;
  hasPodLevelResources = false;
  differsFromScheduler = false;
  /** The limit of the pod's cgroup, set only if it differs from the sum of its containers' limits. */
  cgroupLimitBytes: number | undefined;
  priority: number | undefined;
  usageBytes: number | undefined;
  rssBytes: number | undefined;
  sharedBytes: number | undefined;
  mappedBytes: number | undefined;
  oomScoreBytes: number | undefined;
  /** The request as the source reports it, possibly without init containers and overhead. */
  requestBytes: number | undefined;
  overheadBytes: number | undefined;
  initRequests: readonly { readonly container: string | undefined; readonly request: number }[] = none;
  sidecars: readonly (string | undefined)[] = none;
  /** The usage series of each cgroup, if this name has several. One of them then belongs to an earlier pod. */
  cgroups: readonly Sample[] = none;

  constructor(labels: Labels, uid = '', earlier?: PodSeries) {
    this.labels = labels;
    this.uid = uid;
    this.earlier = earlier;
    this.qosClass = labels.qos_class;
  }
}

type Take = (pod: PodSeries, sample: Sample, keys: LabelKeys) => void;

type NumberField =
  | 'createdSeconds'
  | 'usageBytes'
  | 'rssBytes'
  | 'sharedBytes'
  | 'mappedBytes'
  | 'cgroupLimitBytes'
  | 'requestBytes'
  | 'overheadBytes';

/** Each pod should have one series after aggregation. If there are two, the larger value counts. */
const highest =
  (field: NumberField): Take =>
  (pod, { value }) => {
    pod[field] = Math.max(pod[field] ?? 0, value);
  };

const setTrue =
  (field: 'isStopped' | 'isStatic' | 'hasPodLevelResources' | 'differsFromScheduler'): Take =>
  (pod) => {
    pod[field] = true;
  };

/** For each input, the function that copies one of its samples into a pod. */
const takers: Partial<Record<InputId, Take>> = {
  pod_phase(pod, { labels }) {
    // Two kube-state-metrics replicas may briefly disagree; the later phase counts.
    if (pod.phase !== 'Running') pod.phase = labels.phase;
  },
  pod_created: highest('createdSeconds'),
  pods_not_running: setTrue('isStopped'),
  static_pods: setTrue('isStatic'),
  pod_level_resources: setTrue('hasPodLevelResources'),
  request_mismatch: setTrue('differsFromScheduler'),
  limit_mismatch: highest('cgroupLimitBytes'),
  pod_qos(pod, { labels }) {
    pod.qosClass = labels.qos_class;
  },
  pod_usage: highest('usageBytes'),
  pod_usage_overlap(pod, sample) {
    pod.cgroups = [...pod.cgroups, sample];
  },
  pod_rss: highest('rssBytes'),
  pod_shared: highest('sharedBytes'),
  pod_mapped: highest('mappedBytes'),
  container_oom_score(pod, { value }) {
    pod.oomScoreBytes = value;
  },
  pod_request(pod, sample, keys) {
    highest('requestBytes')(pod, sample, keys);
    // Only kube-scheduler's series have the label `priority`.
    const priority = Number(sample.labels.priority);
    if (Number.isInteger(priority)) pod.priority = priority;
  },
  pod_overhead: highest('overheadBytes'),
  init_request(pod, { labels, value }, keys) {
    pod.initRequests = [...pod.initRequests, { container: labels[keys.container], request: value }];
  },
  sidecars(pod, { labels }, keys) {
    pod.sidecars = [...pod.sidecars, labels[keys.container]];
  },
};

/** Series processed in one step of about 50 ms. */
const atOnce = 25_000;

/** The pods of one cluster. Nested maps are faster than joined keys, and the largest clusters have a million series. */
interface ClusterPods {
  readonly byUid: Map<string, PodSeries>;
  /** The most recently listed pod of each name, by namespace and then name. */
  readonly byName: Map<string, Map<string, PodSeries>>;
}

/** Collects the series of each pod. Of several generations with one name, only the current one is returned. */
export function* gatherPods({ rows }: CollectedInputs): Steps<PodSeries[]> {
  const clusters = new Map<string, ClusterPods>();
  const createPods = (): ClusterPods => ({ byUid: new Map(), byName: new Map() });
  const podsOf = ({ labels }: Sample, { cluster }: LabelKeys): ClusterPods =>
    clusters.getOrInsertComputed(cluster === undefined ? '' : (labels[cluster] ?? ''), createPods);
  const isClassKnown = rows.pods.samples[0]?.labels.qos_class !== undefined;
  for (const id of ['pods', ...Object.keys(takers)] as InputId[]) {
    if (id === 'pod_qos' && isClassKnown) continue;
    const [{ samples, keys }, take] = [rows[id], takers[id]];
    // An indexed loop, because an iterator would take half of the time here.
    for (let i = 0; i < samples.length; i++) {
      if (i % atOnce === 0) yield;
      const sample = samples[i] as Sample;
      if (take === undefined) addPod(podsOf(sample, keys), sample.labels, keys);
      else addSample(podsOf(sample, keys), sample, keys, take);
    }
  }
  return [...clusters.values()]
    .flatMap(({ byName }) => [...byName.values()])
    .flatMap((names) => Array.from(names.values(), currentGeneration))
    .filter((pod) => pod !== undefined);
}

function addPod({ byUid, byName }: ClusterPods, labels: Labels, keys: LabelKeys): void {
  const { [keys.namespace]: namespace, [keys.pod]: name, [keys.uid]: uid } = labels;
  if (namespace === undefined || name === undefined) return;
  const names = byName.getOrInsertComputed(namespace, () => new Map<string, PodSeries>());
  const pod = new PodSeries(labels, uid, names.get(name));
  names.set(name, pod);
  if (uid !== undefined) byUid.set(uid, pod);
}

/** Adds a sample to its pod, or to all pods with its name if it has no uid. */
function addSample({ byUid, byName }: ClusterPods, sample: Sample, keys: LabelKeys, take: Take): void {
  const { [keys.namespace]: namespace = '', [keys.pod]: name = '', [keys.uid]: uid } = sample.labels;
  let pod = uid === undefined ? byName.get(namespace)?.get(name) : byUid.get(uid);
  while (pod !== undefined) {
    take(pod, sample, keys);
    pod = uid === undefined ? pod.earlier : undefined;
  }
}

/** Undefined if all pods with this name have finished. */
function currentGeneration(last: PodSeries): PodSeries | undefined {
  let current: PodSeries | undefined;
  let isOverlapping = false;
  for (let pod: PodSeries | undefined = last; pod; pod = pod.earlier) {
    const isBetter = pod.phase !== undefined && (current === undefined || newestFirst(pod, current) < 0);
    isOverlapping ||= pod.phase !== undefined && current !== undefined && pod.uid !== current.uid;
    if (isBetter) current = pod;
  }
  if (current !== undefined) current.isOverlapping = isOverlapping;
  return current;
}

/** Two generations may overlap for five minutes, while the old series are still fresh. */
function newestFirst(a: PodSeries, b: PodSeries): number {
  return (
    Number(b.phase === 'Running') - Number(a.phase === 'Running') ||
    b.createdSeconds - a.createdSeconds ||
    (a.uid < b.uid ? 1 : -1)
  );
}
