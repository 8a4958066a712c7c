import type { Steps } from '../../../base/foundation/steps.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { availableMemory, withheldMemory } from '../../../base/kubelet/headroom.ts';
import { rulesOfKubelet } from '../../../base/kubelet/kubelet-version.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { shortHostName } from '../../inputs/queries/host-name.ts';
import type { LabelKeys } from '../../inputs/queries/scope.ts';
import type { CollectedInput, CollectedInputs } from '../../inputs/refresh/collect.ts';
import { clusterOf, clustersOf, joinKey } from '../names/keys.ts';
import type { Node } from '../nodes/cluster.ts';
import { distributionOf, type PlatformSigns, platformOf } from '../nodes/platform.ts';
import { comparePods, type Pod } from '../pods/pod.ts';
import { firstFew, type InputProblem, problem } from '../problems/problem.ts';
import type { PodSeries } from './pod-series.ts';
import { restrictionLookup } from './scheduling-series.ts';

/** How many nodes are built before yielding to the event loop. */
const nodesAtOnce = 250;

/**
 * The highest plausible ratio of a node's working set to its capacity. It is above 1 because the kernel's counters are not exact.
 */
const fullestRatio = 1.05;

/** Whether the cluster has no pods: there are nodes, but neither pods nor usage. */
export function hasNoPods({ rows }: CollectedInputs): boolean {
  return (
    rows.node_info.outcome === 'ok' && rows.pods.outcome === 'empty' && rows.pod_usage.outcome === 'empty'
  );
}

/** All nodes in the inputs, with their pods, sorted. Empties `living`. */
export function* buildNodes(
  inputs: CollectedInputs,
  living: PodSeries[],
  podOf: (series: PodSeries) => Pod,
): Steps<Node[]> {
  const { rows } = inputs;
  const { keys } = rows.pods;
  const seriesOf = seriesByNode(living, keys);
  // Series are freed as their pods are made, because a refresh needs the most memory here.
  living.length = 0;
  yield;

  const findNode = nodeFinder(rows.node_info, rows.node_names);
  const capacities = valuesByNode(rows.node_capacity, findNode);
  const allocatables = valuesByNode(rows.node_allocatable, findNode);
  const hugePages = valuesByNode(rows.node_huge_pages, findNode);
  const workingSets = valuesByNode(rows.node_working_set, findNode);
  const podsWorkingSets = valuesByNode(rows.pods_working_set, findNode);
  const activeCaches = valuesByNode(rows.node_active_cache, findNode);
  const memoryWaits = valuesByNode(rows.node_memory_waits, findNode);
  const versions = kubeletVersions(rows.node_info, findNode);
  const platforms = signsByNode(rows.node_info, findNode, platformOf);
  const distributions = signsByNode(rows.node_info, findNode, distributionOf);
  const restrictionsOf = restrictionLookup(inputs);
  const named = [versions, capacities, allocatables, seriesOf].flatMap((known) => [...known.keys()]);
  const withPods = clustersOf(rows.pods);
  const withPhases = clustersOf(rows.pod_phase);
  const isEmpty = hasNoPods(inputs);

  const nodes: Node[] = [];
  for (const key of [...new Set(named)].sort(compareText)) {
    if (nodes.length % nodesAtOnce === 0) yield;
    const [clusterText = '', name = ''] = key.split('\0');
    const cluster = keys.cluster === undefined ? undefined : clusterText;
    const pods = (seriesOf.get(key) ?? []).map(podOf).sort(comparePods);
    seriesOf.delete(key);
    // If no running pod of the node has usage, the scrape failed: this is not the kubelet's "no stats". If the pods of the
    // cluster are unknown, the node must not look empty.
    const hasUsageData =
      (isEmpty || (withPods.has(cluster) && withPhases.has(cluster))) &&
      (pods.every((pod) => !pod.isRunning) || pods.some((pod) => pod.usageBytes !== undefined));
    // After a reboot with less memory, the last samples of the larger node stay current for minutes.
    const isOfLargerNode = (workingSets.get(key) ?? 0) > (capacities.get(key) ?? Infinity) * fullestRatio;
    const memory = {
      capacityBytes: capacities.get(key),
      allocatableBytes: allocatables.get(key),
      hugePagesBytes: hugePages.get(key),
      workingSetBytes: isOfLargerNode ? undefined : workingSets.get(key),
    };
    const kubeletVersion = versions.get(key);
    nodes.push({
      cluster,
      name,
      ...memory,
      availableBytes: availableMemory(memory, rulesOfKubelet(kubeletVersion)),
      podsWorkingSetBytes:
        (isOfLargerNode ? undefined : podsWorkingSets.get(key)) ??
        (hasUsageData ? pods.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0) : undefined),
      podsLimitBytes: undefined,
      lacksPodsCgroup: !podsWorkingSets.has(key) || undefined,
      activeCacheBytes: activeCaches.get(key),
      memoryWaitRatio: memoryWaits.get(key),
      kubeletVersion,
      platform: platforms.get(key),
      distribution: distributions.get(key),
      withheldBytes: withheldMemory(memory),
      restrictions: restrictionsOf(cluster, name),
      hasUsageData,
      pods,
    });
  }
  return nodes;
}

/** Groups pods by node. Grouping in two levels builds one joined key per node instead of one per pod, which is faster. */
function seriesByNode(living: readonly PodSeries[], keys: LabelKeys): Map<string, PodSeries[]> {
  const byNode = new Map<string, PodSeries[]>();
  for (const [cluster, all] of Map.groupBy(living, (series) => clusterOf(series, keys) ?? '')) {
    for (const [node, nodeSeries] of Map.groupBy(all, ({ labels }) => labels[keys.node] ?? '')) {
      byNode.set(joinKey(cluster, node), nodeSeries);
    }
  }
  return byNode;
}

/** Returns the key of a sample's node. */
export type FindNode = (sample: Sample, keys: LabelKeys) => string | undefined;

/** Finds nodes by name, with or without its domain, by internal address (`instance="10.0.1.8:10250"`), or by the host name that node-exporter reports. */
export function nodeFinder(info: Rows, hosts: Rows): FindNode {
  const names = nodesByShortName(info);
  for (const sample of info.samples) {
    const node = sample.labels[info.keys.node];
    if (node === undefined) continue;
    const cluster = clusterOf(sample, info.keys);
    names.set(joinKey(cluster, node), node);
    if (sample.labels.internal_ip) names.set(joinKey(cluster, sample.labels.internal_ip), node);
  }
  for (const sample of hosts.samples) {
    const cluster = clusterOf(sample, hosts.keys);
    const node = names.get(joinKey(cluster, sample.labels.nodename));
    const instance = joinKey(cluster, hostOf(sample));
    if (node !== undefined && !names.has(instance)) names.set(instance, node);
  }
  return (sample, keys) => {
    const cluster = clusterOf(sample, keys);
    const label = sample.labels[keys.node];
    const node = names.get(joinKey(cluster, label || hostOf(sample))) ?? (label || undefined);
    return node === undefined ? undefined : joinKey(cluster, node);
  };
}

type Rows = Pick<CollectedInput, 'samples' | 'keys'>;

/** Maps short host names to node names, except for short names that several nodes share. */
function nodesByShortName({ samples, keys }: Rows): Map<string, string> {
  const nodeOf = ({ labels }: Sample): string => labels[keys.node] ?? '';
  const groups = Map.groupBy(samples, (one) => joinKey(clusterOf(one, keys), shortHostName(nodeOf(one))));
  const names = new Map<string, string>();
  for (const [key, groupSamples] of groups) {
    const [node, ...others] = new Set(groupSamples.map(nodeOf));
    if (node && others.length === 0) names.set(key, node);
  }
  return names;
}

/** `instance="10.0.1.8:9100"` → `10.0.1.8`. */
function hostOf({ labels }: Sample): string | undefined {
  return labels.instance?.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
}

/** The highest value of each node from the first source that has it. */
function valuesByNode(input: CollectedInput, findNode: FindNode): ReadonlyMap<string, number> {
  const values = new Map<string, number>();
  for (const samples of input.samplesBySource ?? [input.samples]) {
    const ofSource = new Map<string, number>();
    for (const sample of samples) {
      const key = findNode(sample, input.keys);
      if (key !== undefined) ofSource.set(key, Math.max(ofSource.get(key) ?? 0, sample.value));
    }
    for (const [key, value] of ofSource) if (!values.has(key)) values.set(key, value);
  }
  return values;
}

/**
 * The kubelet version of each node; undefined if it reports none. Just after an upgrade there may be two; the higher one wins.
 */
function kubeletVersions(info: CollectedInput, findNode: FindNode): ReadonlyMap<string, string | undefined> {
  const versions = new Map<string, string | undefined>();
  for (const sample of info.samples) {
    const key = findNode(sample, info.keys);
    const version = sample.labels.kubelet_version ?? '';
    if (key !== undefined && version >= (versions.get(key) ?? '')) versions.set(key, version || undefined);
  }
  return versions;
}

function signsByNode<Kind>(
  info: CollectedInput,
  findNode: FindNode,
  kindOf: (signs: PlatformSigns) => Kind | undefined,
): ReadonlyMap<string, Kind> {
  const found = new Map<string, Kind>();
  for (const sample of info.samples) {
    const { [info.keys.node]: name = '', kubelet_version: kubeletVersion, os_image: osImage } = sample.labels;
    const key = findNode(sample, info.keys);
    const kind = kindOf({ name, kubeletVersion, osImage });
    if (key !== undefined && kind !== undefined) found.set(key, kind);
  }
  return found;
}

/** Before 1.37, kubelets count memory reserved for huge pages as available, and evict too late. */
export function hugePageProblems(nodes: readonly Node[]): InputProblem[] {
  const late = nodes.filter(
    ({ hugePagesBytes = 0, kubeletVersion }) =>
      hugePagesBytes > 0 && !rulesOfKubelet(kubeletVersion).subtractsHugePages,
  );
  if (late.length === 0) return [];
  return [
    problem('huge_pages_uncounted', {
      subject: 'node_huge_pages',
      nodes: late.map(({ name }) => name),
      message: `the kubelets of ${late.length === 1 ? '1 node' : `${late.length} nodes`} with huge pages count that memory as available, so the OOM killer may act before they evict: ${firstFew(late.map(({ name }) => name))}`,
      remedy: `upgrade to Kubernetes 1.37, or raise the eviction threshold of memory.available by the size of the huge pages`,
    }),
  ];
}

export function nodeProblems(node: Node): InputProblem[] {
  // If the pods of the cluster are missing, that input is reported instead.
  if (node.hasUsageData || node.pods.length === 0) return [];
  // Windows and virtual nodes have no cAdvisor to scrape. A node that starts or shuts down is reported as not ready.
  if (node.platform !== undefined || node.notReady !== undefined) return [];
  return [
    problem('node_without_usage', {
      subject: node.name,
      cluster: node.cluster,
      message: `none of the ${node.pods.length} pods on ${node.name} has memory usage, so the node is not ranked`,
      remedy: "check that Prometheus reaches the kubelet's /metrics/cadvisor on this node",
    }),
  ];
}
