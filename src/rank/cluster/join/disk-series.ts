/** Conditions, filesystems and the disk usage of pods, joined from series. */

import type { DiskPaths, Filesystem } from '../../../base/config/disk-settings.ts';
import type { Steps } from '../../../base/foundation/steps.ts';
import { PRESSURE_CONDITIONS } from '../../../base/kubelet/conditions.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import type { DiskOrPidSignal } from '../../../base/kubelet/threshold.ts';
import type { Labels, Sample } from '../../../base/prometheus/client.ts';
import type { FilesystemField } from '../../inputs/catalogue/disk-inputs.ts';
import type { CollectedInput, CollectedInputs } from '../../inputs/refresh/collect.ts';
import { clusterOf, joinKey } from '../names/keys.ts';
import { NameMap } from '../names/name-map.ts';
import type { Node } from '../nodes/cluster.ts';
import type { Mount, NodeDiskAndPids, Observation, PodDiskAndPids } from '../pods/disk-and-pids.ts';
import { notReadyStatus } from '../pods/disk-and-pids.ts';
import type { Pod } from '../pods/pod.ts';
import { dependsOnInitOrder, type RequestSeries, requestFromSeries } from '../pods/series-request.ts';
import { assumptionProblems } from '../problems/pod-assumptions.ts';
import type { InputProblem } from '../problems/problem.ts';
import { type FindNode, nodeFinder } from './nodes.ts';

type Rows = CollectedInputs['rows'];

/** Nodes joined in one step. */
const nodesAtOnce = 250;

interface WithDiskFacts {
  readonly nodes: Node[];
  readonly problems: readonly InputProblem[];
}

/**
 * Adds conditions and filesystems to nodes, and disk usage to their pods. It changes the pods in place, so no earlier snapshot
 * may share them. Copying them would take memory at the point where a refresh needs the most.
 */
export function* withDiskFacts(
  nodes: readonly Node[],
  { rows }: CollectedInputs,
  paths: DiskPaths | undefined,
): Steps<WithDiskFacts> {
  const findNode = nodeFinder(rows.node_info, rows.node_names);
  const byNode = ({ samples, keys }: CollectedInput) =>
    Map.groupBy(samples, (sample) => findNode(sample, keys) ?? '');
  const conditions = byNode(rows.node_conditions);
  const disksOf = diskFinder(rows, findNode, paths);
  const withheld = byNode(rows.node_disk_withheld);
  yield;
  const { keys } = rows.pods;
  const withUnknownOrder: Labels[] = [];
  const addPodUsage = podDiskJoiner(rows, ({ namespace, name, node }) =>
    withUnknownOrder.push({ [keys.namespace]: namespace, [keys.pod]: name, [keys.node]: node }),
  );
  const joined: Node[] = [];
  for (const node of nodes) {
    if (joined.length % nodesAtOnce === 0) yield;
    const key = joinKey(node.cluster, node.name);
    const all = conditions.get(key) ?? [];
    const known = all.filter(({ labels }) => labels.condition !== 'Ready' && labels.status !== 'unknown');
    const reported = known.length === 0 ? undefined : known.filter(({ labels }) => labels.status === 'true');
    const diskAndPids = disksOf(node);
    if (diskAndPids !== undefined) addPodUsage?.(node);
    const facts = {
      notReady: notReadyStatus(all.find(({ labels }) => labels.condition === 'Ready')?.labels.status),
      conditions:
        reported &&
        PRESSURE_CONDITIONS.filter((name) => reported.some(({ labels }) => labels.condition === name)),
      ...(diskAndPids && {
        diskAndPids: { ...diskAndPids, withheldBytes: withheld.get(key)?.[0]?.value },
      }),
    };
    joined.push({ ...node, ...facts });
  }
  return { nodes: joined, problems: assumptionProblems('disk_sidecar_order', withUnknownOrder, keys) };
}

/** The filesystems of a node, as node-exporter measures them. */
export type FindDisks = (node: Pick<Node, 'cluster' | 'name'>) => NodeDiskAndPids | undefined;

export function diskFinder(
  rows: Pick<Rows, Filesystem>,
  findNode: FindNode,
  paths: DiskPaths | undefined,
): FindDisks {
  const [nodefs, imagefs] = [rows.nodefs, rows.imagefs].map(({ samples, keys }) =>
    Map.groupBy(samples, (sample) => findNode(sample, keys) ?? ''),
  );
  return ({ cluster, name }) => {
    const key = joinKey(cluster, name);
    return filesystemsOf(
      { nodefs: innermostMount(nodefs?.get(key)), imagefs: innermostMount(imagefs?.get(key)) },
      paths,
    );
  };
}

interface MountSizes {
  readonly mountPoint: string;
  readonly device: string | undefined;
  readonly size: (field: FilesystemField) => number | undefined;
}

/** Finds the mount that holds a directory. Every sample is of a mount above that directory, so the longest mount point wins. */
function innermostMount(samples: readonly Sample[] = []): MountSizes | undefined {
  const mountPoint = samples
    .map(({ labels }) => labels.mountpoint ?? '')
    .sort((a, b) => b.length - a.length)[0];
  if (mountPoint === undefined) return undefined;
  const mountSamples = samples.filter(({ labels }) => labels.mountpoint === mountPoint);
  return {
    mountPoint,
    device: mountSamples[0]?.labels.device,
    size: (field) => mountSamples.find(({ labels }) => labels.field === field)?.value,
  };
}

function filesystemsOf(
  found: Readonly<Record<Filesystem, MountSizes | undefined>>,
  paths: DiskPaths | undefined,
): NodeDiskAndPids | undefined {
  const { nodefs, imagefs } = found;
  if (nodefs === undefined && imagefs === undefined) return undefined;
  const observations: Partial<Record<DiskOrPidSignal, Observation>> = {};
  const mounts: Partial<Record<Filesystem, Mount>> = {};
  for (const name of ['nodefs', 'imagefs'] as const) {
    const mount = found[name];
    if (mount === undefined) continue;
    const { mountPoint, size } = mount;
    mounts[name] = { mountPoint, isAssumed: paths?.[name] === undefined };
    if (size('size_bytes'))
      observations[`${name}.available`] = { available: size('avail_bytes'), capacity: size('size_bytes') };
    // Filesystems without a fixed number of inodes, such as Btrfs, report 0.
    if (size('files'))
      observations[`${name}.inodesFree`] = { available: size('files_free'), capacity: size('files') };
  }
  const layout = nodefs && imagefs && (nodefs.device === imagefs.device ? 'single' : 'dedicated');
  return { layout, observations, mounts, hasOnlyPodTotals: true };
}

/** Returns a function that sets the disk usage and request on a node's pods, or undefined if either is unknown for all pods. */
function podDiskJoiner(rows: Rows, noteUnknownOrder: (pod: Pod) => void): ((node: Node) => void) | undefined {
  const { pod_disk_usage: usage, disk_request: main, init_disk_request: init } = rows;
  if (usage.outcome !== 'ok' || main.outcome === 'failed' || init.outcome === 'failed') return undefined;
  const onNode = Map.groupBy(usage.samples, ({ labels }) => labels.node_name ?? '');
  const requestsOf = diskRequestFinder(rows);
  const podDiskOf = (pod: Pod, diskTotalBytes: number | undefined): PodDiskAndPids | undefined => {
    // A running pod without a series is a gap in the data, not the kubelet's "no stats".
    const isMissing = diskTotalBytes === undefined && pod.isRunning && !isCriticalPod(pod);
    if (isMissing) return undefined;
    const requests = requestsOf(pod);
    if (requests !== undefined && dependsOnInitOrder(requests)) noteUnknownOrder(pod);
    const diskRequestBytes = requests === undefined ? 0 : requestFromSeries(requests);
    return { diskRequestBytes, diskTotalBytes, disk: undefined, processes: undefined };
  };
  return ({ cluster, name, pods }) => {
    const nodeSamples = (onNode.get(name) ?? []).filter(
      (sample) => clusterOf(sample, usage.keys) === cluster,
    );
    const byName = Map.groupBy(nodeSamples, ({ labels }) => labels.pod_name ?? '');
    for (const pod of pods) {
      const sample = byName.get(pod.name)?.find(({ labels }) => labels.pod_namespace === pod.namespace);
      Object.assign(pod, { diskAndPids: podDiskOf(pod, sample?.value) });
    }
  };
}

const noSamples: readonly Sample[] = [];

/** Returns a lookup of a pod's ephemeral-storage requests. Most pods have none, and get undefined. */
function diskRequestFinder(rows: Rows): (pod: Pod) => RequestSeries | undefined {
  const byPod = ({ samples, keys }: CollectedInput) => {
    const groups = new NameMap<Sample[]>();
    for (const sample of samples) {
      const { [keys.namespace]: namespace, [keys.pod]: name = '' } = sample.labels;
      groups
        .within(clusterOf(sample, keys), namespace)
        .getOrInsertComputed(name, () => [])
        .push(sample);
    }
    return ({ cluster, namespace, name, uid }: Pod): readonly Sample[] => {
      const named = groups.get(cluster, namespace, name);
      if (named === undefined) return noSamples;
      const withUid = named.filter(({ labels }) => labels[keys.uid] === uid);
      return withUid.length > 0 ? withUid : named.filter(({ labels }) => !labels[keys.uid]);
    };
  };
  const mainOf = byPod(rows.disk_request);
  const initOf = byPod(rows.init_disk_request);
  const sidecarsOf = byPod(rows.sidecars);
  const { container } = rows.sidecars.keys;
  return (pod) => {
    const main = mainOf(pod);
    const inits = initOf(pod);
    if (main.length + inits.length === 0) return undefined;
    return {
      containers: main.reduce((total, { value }) => total + value, 0),
      inits: inits.map(({ labels, value }) => ({
        name: labels[container],
        request: value,
        isSidecar: sidecarsOf(pod).some((one) => one.labels[container] === labels[container]),
      })),
    };
  };
}
