/**
 * The audit of the inputs: attaches each contradiction between the sources to the nodes and workloads that it concerns.
 *
 * Exporters are scraped at different times, so a contradiction counts only after three to five minutes. A backend without
 * staleness markers keeps returning a deleted pod for some minutes. evictrank leaves such a pod out once its samples are 90
 * seconds older than its node's.
 *
 * The audit can't see everything. A small pod that the scrape drops goes unnoticed or counts as a pod without stats. So does
 * a large pod, if the total usage of the node's pods is not scraped. Clusters that differ only in `job`, `instance`, or a
 * replica or shard label are noticed only if equal names have different values. Nodes are compared only if the kubelet's
 * series have the node's full name in a label. Queries for past evictions, and the audit's own, ignore unknown warnings.
 */
import type { Sample } from '../../../base/prometheus/client.ts';
import { minUnexplainedBytes } from '../../inputs/audit/pod-evidence.ts';
import { inputCatalogue, inputIds } from '../../inputs/catalogue/catalogue.ts';
import type { PodEvidence } from '../../inputs/refresh/audit-answers.ts';
import type { CollectedInputs } from '../../inputs/refresh/collect.ts';
import { possibleOwnersOf } from '../names/generated-name.ts';
import { clusterOf, generationKey, joinKey } from '../names/keys.ts';
import { NameMap } from '../names/name-map.ts';
import type { Node } from '../nodes/cluster.ts';
import type { Pod } from '../pods/pod.ts';
import { type InputDoubt, inputDoubts, orderDoubtKinds } from '../problems/order-doubts.ts';
import { firstFew, type InputProblem, problem } from '../problems/problem.ts';
import { hasMisreadPodNames, mixedClusterProblems, storeProblems } from '../problems/store-problems.ts';
import { nodeFinder } from './nodes.ts';
import type { PodSeries } from './pod-series.ts';
import type { MarkedNodes } from './uncertain-nodes.ts';

const remedies = {
  pods_unlisted:
    'check that Prometheus scrapes every shard of kube-state-metrics, and that it watches all namespaces',
  node_differs: 'check the label node in the scrape jobs of kube-state-metrics and the kubelets',
  two_values:
    'choose one cluster and one scrape job for each metric with --prometheus.selector, or drop the second series',
  usage_missing: 'check that the scrape of the kubelet keeps the series of every pod',
  memory_unexplained: 'check that the scrape of the kubelet keeps the series of every namespace',
} as const satisfies Partial<Record<InputDoubt, string>>;

/** One piece of evidence that the inputs contradict each other. */
interface Sign {
  readonly doubt: keyof typeof remedies;
  /** The name of the pod, or of the node if the sign points at no single pod. */
  readonly name: string;
  /** Null = a node that kube-state-metrics doesn't know, so no node is marked. Undefined = the node is unknown, so all are. */
  readonly node: Node | null | undefined;
  /** A pod whose workload must not be sized. */
  readonly pod?: Pod | undefined;
}

/** Drops deleted pods. Without staleness markers, their series are returned for another five minutes. */
export function withoutDeleted(living: PodSeries[], { rows, evidence }: CollectedInputs): PodSeries[] {
  const { keys } = rows.pods;
  const samples = evidence?.pods?.gone ?? [];
  if (samples.length === 0) return living;
  const names = new Set(samples.map(({ labels }) => labels[keys.pod]));
  const gone = new Set(samples.map((sample) => generationKey(sample, keys)));
  return living.filter((pod) => !names.has(pod.labels[keys.pod]) || !gone.has(generationKey(pod, keys)));
}

/** Adds `orderDoubts` to nodes and `isDoubted` to pods. */
export function auditNodes(nodes: readonly Node[], inputs: CollectedInputs): MarkedNodes {
  const { pods: evidence } = inputs.evidence ?? {};
  const mixed = new Set(mixedClusterProblems(inputs).map(({ cluster }) => cluster));
  const isMixed = (cluster: string | undefined): boolean => mixed.has(undefined) || mixed.has(cluster);
  // If series of several clusters are mixed, they contradict each other anyway, so only the mixing is reported.
  const isCompared = evidence !== undefined && !mixed.has(undefined);
  const withoutStats = isCompared ? podsWithoutStats(nodes, inputs, evidence) : [];
  const signs = (isCompared ? findSigns(nodes, inputs, { ...evidence, withoutStats }) : []).filter(
    ({ node }) => !isMixed(node?.cluster),
  );
  const everywhere: InputDoubt[] = [];
  if (hasBackendWarning(inputs)) everywhere.push('backend_warning');

  const doubtsOf = new Map<Sign['node'], Set<InputDoubt>>();
  for (const { node, doubt } of signs) doubtsOf.getOrInsertComputed(node, () => new Set()).add(doubt);
  const anywhere = doubtsOf.get(undefined) ?? [];
  const doubted = new Set([...signs.map(({ pod }) => pod), ...withMeasuredSibling(withoutStats, nodes)]);
  const ambiguous = new Set(signs.filter(({ doubt }) => doubt === 'two_values').map(({ pod }) => pod));
  const unlisted = signs.filter(({ doubt }) => doubt === 'pods_unlisted').map(({ name }) => name);
  // Doubt the possible owners of a pod that kube-state-metrics doesn't list, because their peaks lack that pod.
  const owners = new Set(unlisted.flatMap(possibleOwnersOf));
  const isDoubted = (pod: Pod): boolean =>
    everywhere.length > 0 ||
    isMixed(pod.cluster) ||
    doubted.has(pod) ||
    (owners.size > 0 && owners.has(`${pod.namespace}/${pod.workload.name}`));
  const marked = nodes.map((node) => {
    const found = [...everywhere, ...anywhere, ...(doubtsOf.get(node) ?? [])];
    if (isMixed(node.cluster)) found.push('clusters_mixed');
    if (found.length === 0 && (doubted.size === 0 || !node.pods.some(isDoubted))) return node;
    const all = new Set([...(node.orderDoubts ?? []), ...found]);
    return {
      ...node,
      orderDoubts: all.size === 0 ? undefined : orderDoubtKinds.filter((kind) => all.has(kind)),
      pods: node.pods.map((pod) =>
        isDoubted(pod) ? { ...pod, isDoubted: true, ...(ambiguous.has(pod) && { hasTwoValues: true }) } : pod,
      ),
    };
  });
  const disagreements = hasMisreadPodNames(inputs) ? [] : signProblems(signs);
  return { nodes: marked, problems: [...storeProblems(inputs), ...disagreements] };
}

/**
 * Whether the backend warned about an input that a refresh can't do without. Warnings that are known to mean a partial answer
 * have already failed the query. Any other warning may mean a partial answer too, unless it is about PromQL.
 */
function hasBackendWarning({ rows }: CollectedInputs): boolean {
  return inputIds.some(
    (id) =>
      inputCatalogue[id].onFailure === 'abort' &&
      rows[id].notices.some((text) => !text.startsWith('PromQL ')),
  );
}

/**
 * Pods that have run for minutes and never had a usage series. Nodes without any usage are skipped: `nodeProblems` reports them.
 */
function podsWithoutStats(
  nodes: readonly Node[],
  { rows }: CollectedInputs,
  { withoutStats }: PodEvidence,
): Pod[] {
  const { keys } = rows.pods;
  const measured = nodes.filter(({ hasUsageData, platform }) => hasUsageData && !platform);
  const known = podsNamed(measured, new Set(withoutStats.map(({ labels }) => labels[keys.pod])));
  return withoutStats.flatMap((sample) => {
    const { labels } = sample;
    const pod = known.get(clusterOf(sample, keys), labels[keys.namespace], labels[keys.pod]);
    return pod?.isRunning && pod.uid === labels[keys.uid] && pod.usageBytes === undefined ? [pod] : [];
  });
}

/** The pods whose workload also has a pod with usage. It would be sized from that pod alone, which may be an idle standby. */
function withMeasuredSibling(pods: readonly Pod[], nodes: readonly Node[]): Pod[] {
  if (pods.length === 0) return [];
  const keyOf = ({ cluster, namespace, workload }: Pod): string =>
    [cluster, namespace, workload.kind, workload.name].join('/');
  const names = new Set(pods.map(({ workload }) => workload.name));
  const isMeasured = (pod: Pod): boolean => pod.usageBytes !== undefined && names.has(pod.workload.name);
  const measured = new Set(nodes.flatMap((node) => node.pods.filter(isMeasured).map(keyOf)));
  return pods.filter((pod) => measured.has(keyOf(pod)));
}

type Clues = Omit<PodEvidence, 'withoutStats'> & { readonly withoutStats: readonly Pod[] };

function findSigns(nodes: readonly Node[], { rows }: CollectedInputs, evidence: Clues): Sign[] {
  const { unexplained, strays, unmeasured, withoutStats, ambiguous } = evidence;
  const aboutPods = [...strays, ...unmeasured, ...ambiguous];
  if (aboutPods.length + unexplained.length === 0) return [];
  const { keys } = rows.pods;
  const byKey = new Map(nodes.map((node) => [joinKey(node.cluster, node.name), node]));
  const findNode = nodeFinder(rows.node_info, rows.node_names);
  const measuredOn = (sample: Sample): Node | undefined => byKey.get(findNode(sample, keys) ?? '');
  const listedOn = (pod: Pod): Node | undefined => byKey.get(joinKey(pod.cluster, pod.node));
  const known = podsNamed(nodes, new Set(aboutPods.map(({ labels }) => labels[keys.pod])));
  const podOf = (sample: Sample): Pod | undefined =>
    known.get(clusterOf(sample, keys), sample.labels[keys.namespace], sample.labels[keys.pod]);
  const nameOf = ({ labels }: Sample): string => `${labels[keys.namespace]}/${labels[keys.pod]}`;

  const signs: Sign[] = [];
  const addOnBoth = (doubt: Sign['doubt'], sample: Sample, pod: Pod): void => {
    for (const node of new Set([listedOn(pod), measuredOn(sample) ?? listedOn(pod)])) {
      signs.push({ doubt, name: nameOf(sample), node, pod: doubt === 'two_values' ? pod : undefined });
    }
  };
  for (const sample of strays) {
    const [pod, node] = [podOf(sample), measuredOn(sample)];
    const isElsewhere = node === undefined && sample.labels[keys.node] !== undefined;
    if (pod === undefined)
      signs.push({ doubt: 'pods_unlisted', name: nameOf(sample), node: isElsewhere ? null : node });
    else if (isElsewhere || (node !== undefined && node !== listedOn(pod)))
      addOnBoth('node_differs', sample, pod);
  }
  for (const sample of ambiguous) {
    const pod = podOf(sample);
    if (pod !== undefined) addOnBoth('two_values', sample, pod);
  }
  for (const sample of unmeasured) {
    const pod = podOf(sample);
    const node = pod && listedOn(pod);
    // Skip nodes without any usage: they are not ranked, and `nodeProblems` reports them.
    if (pod?.isRunning && pod.uid === sample.labels[keys.uid] && node?.hasUsageData && !node.platform) {
      // If the pod still has usage, its sample is only late, and its workload can be sized.
      const unsized = pod.usageBytes === undefined ? pod : undefined;
      signs.push({ doubt: 'usage_missing', name: nameOf(sample), node, pod: unsized });
    }
  }
  const withoutStatsOn = Map.groupBy(withoutStats, (pod) => joinKey(pod.cluster, pod.node));
  for (const sample of unexplained) {
    const node = measuredOn(sample);
    if (node === undefined) continue;
    // A pod without stats explains the memory better than page cache does, so blame it without allowing for cache.
    const suspects =
      sample.value > minUnexplainedBytes ? (withoutStatsOn.get(joinKey(node.cluster, node.name)) ?? []) : [];
    for (const pod of suspects)
      signs.push({ doubt: 'usage_missing', name: `${pod.namespace}/${pod.name}`, node, pod });
    if (suspects.length === 0 && sample.value > explainableBytes(node)) {
      signs.push({ doubt: 'memory_unexplained', name: node.name, node });
    }
  }
  return signs;
}

function podsNamed(nodes: readonly Node[], names: ReadonlySet<string | undefined>): NameMap<Pod> {
  const found = new NameMap<Pod>();
  for (const { pods } of names.size === 0 ? [] : nodes) {
    for (const pod of pods)
      if (names.has(pod.name)) found.within(pod.cluster, pod.namespace).set(pod.name, pod);
  }
  return found;
}

/** How far the cgroup of all pods may exceed the sum of the pods: it also holds page cache and kernel memory of deleted pods. */
function explainableBytes({ capacityBytes = 0, activeCacheBytes = 0.1 * capacityBytes }: Node): number {
  return Math.max(minUnexplainedBytes, 0.05 * capacityBytes) + activeCacheBytes;
}

/** One problem for each kind of sign and cluster. */
function signProblems(signs: readonly Sign[]): InputProblem[] {
  const groups = Map.groupBy(signs, ({ doubt, node }) => joinKey(doubt, node?.cluster));
  return [...groups.values()].map((groupSigns) => {
    const { doubt, node } = groupSigns[0] as Sign;
    const nodes = [...new Set(groupSigns.flatMap((sign) => sign.node?.name ?? []))];
    const isPlaced = groupSigns.every((sign) => sign.node);
    const place = nodes.length === 1 ? nodes[0] : `${nodes.length} nodes`;
    return problem('sources_disagree', {
      subject: doubt,
      cluster: node?.cluster,
      ...(isPlaced && { nodes }),
      message: `${isPlaced ? `the eviction order of ${place} is uncertain, because ` : ''}${inputDoubts[doubt]}: ${firstFew([...new Set(groupSigns.map(({ name }) => name))])}`,
      remedy: remedies[doubt],
    });
  });
}
