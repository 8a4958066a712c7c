import { z } from 'zod';
import { sortBy } from '../../../base/foundation/sort.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { distanceKey } from '../../../base/kubelet/distance.ts';
import { nearestThreshold } from '../../../base/kubelet/headroom.ts';
import { rankKey } from '../../../base/kubelet/place.ts';
import { urgencyLookup } from '../../../explain/advice/threats/judge-pod.ts';
import { searchMatcher } from '../../../rank/cluster/names/workload-name.ts';
import { podFilter } from '../../../rank/cluster/pods/pod.ts';
import { kernelRankLookup } from '../../../rank/ranking/kernel-order.ts';
import { lacksThreshold, memoryExceptionOf } from '../../../rank/ranking/memory-eviction.ts';
import type { Basis, FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import {
  answerSchemas,
  basis,
  bytesOrNull,
  cluster,
  clusterField,
  group,
  kernelRank,
  name,
  qosClass,
  time,
  type Unwritten,
} from '../schema.ts';
import { nodeFields, orderedPodFields, orderedPodOf } from '../signals/memory-order.ts';
import { podDangerFacts, podDangerField } from '../signals/nearest-threat.ts';
import { indexAfter, type PodCursor, readCursor, type SortKey, writeCursor } from './pod-cursor.ts';
import { podHistory, podHistoryOf, shortHistory, shortHistoryOf } from './pod-history.ts';

const groups = group.options;
type SortValue = (ranked: RankedPod, basis: Basis) => SortKey;

/** Pods can be sorted by every column of the list. */
export const podOrders = {
  node: ({ pod }) => pod.node,
  pod: ({ pod }) => `${pod.namespace}/${pod.name}`,
  rank: (ranked, basis) => rankKey(ranked[basis]),
  distance: distanceKey,
  group: (ranked, basis) => groups.indexOf(ranked[basis].group ?? 'protected'),
  priority: ({ pod }) => pod.priority,
  usage: (ranked, basis) => ranked[basis].usageBytes,
  request: ({ pod }) => pod.requestBytes,
  over_request: (ranked, basis) => ranked[basis].overRequestBytes,
  qos_class: ({ pod }) => pod.qosClass,
  peak: ({ peak }) => peak.usageBytes,
  // Any peak exceeds a request of 0. The key can't be Infinity, because a cursor stores it as JSON.
  peak_request_ratio: ({ pod, peak }) =>
    pod.requestBytes === 0 && peak.usageBytes ? Number.MAX_VALUE : peak.usageRequestRatio,
  time_over_request: ({ timeOverRequestRatio }) => timeOverRequestRatio,
  peak_rank: ({ peak }) => rankKey(peak),
} satisfies Readonly<Record<string, SortValue>>;
type Order = keyof typeof podOrders;
const orderNames = [...(Object.keys(podOrders) as Order[]), 'headroom' as const, 'danger' as const];

export const podListParameters = z.strictObject({
  cluster: name.optional(),
  namespace: name.optional(),
  workload: name.optional().describe('Such as api or deploy/api.'),
  node: name.optional(),
  qos_class: qosClass.optional(),
  group: group.optional(),
  has_request: z
    .enum(['true', 'false'])
    .optional()
    .describe('Only pods with a memory request, or only those without one.'),
  min_priority: z.coerce.number().int().optional(),
  basis: basis.default('now'),
  sort: z
    .enum([...orderNames, ...orderNames.map((order) => `-${order}` as const)])
    .default('node')
    .describe(
      'danger lists the pods by time to impact, like the list of dangers, distance those that are evicted first for memory, headroom the pods of the node with the least headroom. A leading minus sorts in descending order.',
    ),
  search: name.optional().describe('Part of namespace/name, or a workload such as deploy/api.'),
  limit: z.coerce.number().int().min(1).max(1000).default(100),
  offset: z.coerce
    .number()
    .int()
    .min(0)
    .max(10_000_000)
    .default(0)
    .describe('Pods to skip, after the cursor if there is one.'),
  cursor: z.string().max(4096).optional().describe('nextCursor of the previous page.'),
});
type PodListQuery = z.output<typeof podListParameters>;
export type PodListParameters = z.input<typeof podListParameters>;

const priorityClass = z.string().nullable();
export const podList = z
  .object({
    pods: z.array(
      z.object({
        cluster,
        node: z.string(),
        ...orderedPodFields,
        priorityClass,
        ...podHistory.shape,
        kernelRank,
        memoryException: nodeFields.memoryException,
        danger: podDangerField,
        ...shortHistory.shape,
      }),
    ),
    nextCursor: z.string().nullable().describe('The cursor of the next page; null on the last page.'),
    total: z.int().describe('Matching pods on all pages.'),
    priorities: z
      .array(z.object({ priority: z.int(), priorityClass }))
      .describe('Known priorities of the pods that can be evicted, highest first, ignoring min_priority.'),
    namespaces: z
      .array(z.string())
      .describe('All that have pods, sorted, ignoring every filter but cluster.'),
    evaluatedAt: time.describe('Pages with the same time belong to one list.'),
  })
  .register(answerSchemas, { id: 'PodList' });
export type PodList = z.infer<typeof podList>;

/**
 * Pods with equal values are listed by node in eviction order. Pods that are never evicted come last, except in the order
 * of danger on a node without a memory threshold, where the kernel can kill them like any other.
 * @throws UsageError if the cursor is not one of this list.
 */
export function podListOf(snapshot: Snapshot, query: PodListQuery): Unwritten<PodList> {
  const { nodes, evaluatedAtMs } = snapshot;
  const {
    sort,
    limit,
    offset,
    cursor,
    min_priority: minPriority,
    has_request: hasRequest,
    ...wanted
  } = query;
  const isChosen = podFilter({ namespace: wanted.namespace, workload: wanted.workload });
  const isFound = wanted.search === undefined ? () => true : searchMatcher(wanted.search);
  const hasPriority = podFilter({ minPriority });
  const fitsRequest = ({ pod: { requestBytes } }: RankedPod): boolean =>
    hasRequest === undefined || (hasRequest === 'true' ? Boolean(requestBytes) : requestBytes === 0);
  const after = cursor === undefined ? undefined : readCursor(cursor, sort);
  const sortValue = sortValueOf(sort, nodes, after);
  const keyOf = (ranked: RankedPod): SortKey => sortValue(ranked, wanted.basis);
  const fitting = nodes
    .filter(({ node }) => wanted.node === undefined || node.name === wanted.node)
    .flatMap(({ pods }) =>
      pods.filter(
        (ranked) =>
          isChosen(ranked.pod) && isFound(ranked.pod) && fitsRequest(ranked) && fits(ranked, wanted),
      ),
    );
  const withoutThreshold = new Set(
    sort.endsWith('danger') ? nodes.filter(lacksThreshold).flatMap((node) => node.pods) : [],
  );
  const isLast = (ranked: RankedPod): boolean => isCriticalPod(ranked.pod) && !withoutThreshold.has(ranked);
  const sorted = (pods: readonly RankedPod[]): readonly RankedPod[] => {
    const important = pods.filter(({ pod }) => hasPriority(pod));
    // The snapshot is already sorted by node.
    if (sort === 'node') return important;
    return sortBy(important, keyOf, { isDescending: sort.startsWith('-') });
  };
  const pods = [...sorted(fitting.filter((one) => !isLast(one))), ...sorted(fitting.filter(isLast))];
  const start = offset + (after === undefined ? 0 : indexAfter(after, pods, keyOf, isLast));
  const end = start + limit;
  const last = end < pods.length ? pods[end - 1] : undefined;
  const kernelRankOf = kernelRankLookup();
  return {
    pods: withNodes(pods.slice(start, end), nodes).map(({ ranked, node }) => {
      return {
        ...clusterField(ranked.pod.cluster),
        node: ranked.pod.node,
        ...orderedPodOf(ranked, wanted.basis),
        priorityClass: ranked.pod.priorityClass,
        ...podHistoryOf(ranked),
        kernelRank: kernelRankOf(node, ranked.pod),
        memoryException: memoryExceptionOf(node),
        danger: podDangerFacts({ node, ranked }),
        ...shortHistoryOf(ranked, snapshot),
      };
    }),
    nextCursor: last && writeCursor({ ...last.pod, sort, key: keyOf(last), isProtected: isLast(last) }),
    total: pods.length,
    priorities: prioritiesOf(fitting.filter(({ pod }) => !isCriticalPod(pod))),
    namespaces: namespacesOf(nodes, wanted.cluster),
    evaluatedAt: new Date(evaluatedAtMs).toISOString(),
  };
}

/** Each pod with the node that ranked it. Keeps no entry for the other pods of the cluster. */
function withNodes(pods: readonly RankedPod[], nodes: readonly RankedNode[]): readonly FoundPod[] {
  const positions = new Map(pods.map((ranked, i) => [ranked, i]));
  const found: FoundPod[] = [];
  for (const node of nodes) {
    for (const ranked of node.pods) {
      const position = positions.get(ranked);
      if (position !== undefined) found[position] = { ranked, node };
    }
  }
  return found;
}

function sortValueOf(sort: string, nodes: readonly RankedNode[], after: PodCursor | undefined): SortValue {
  // Equal values keep the order of the snapshot: by cluster, then by node.
  if (sort === 'node') return () => undefined;
  const order = sort.replace('-', '');
  if (order === 'danger') return urgencyLookup(nodes);
  if (order !== 'headroom') return podOrders[order as Order];
  const byNode = new Map<string, SortKey>(
    nodes.map(({ node, headroom }) => [`${node.cluster}/${node.name}`, nearestThreshold(headroom)?.bytes]),
  );
  // Headroom changes with every refresh. The cursor's node keeps its place, so that the rest of its pods follow.
  if (after !== undefined) byNode.set(`${after.cluster}/${after.node}`, after.key);
  return ({ pod }) => byNode.get(`${pod.cluster}/${pod.node}`);
}

function namespacesOf(nodes: readonly RankedNode[], inCluster: string | undefined): string[] {
  const found = new Set<string>();
  for (const { node, pods } of nodes)
    if (node.cluster === (inCluster ?? node.cluster)) for (const { pod } of pods) found.add(pod.namespace);
  return [...found].sort(compareText);
}

function prioritiesOf(pods: readonly RankedPod[]): Unwritten<PodList['priorities']> {
  const classes = new Map<number, string | undefined>();
  for (const { pod } of pods)
    if (pod.priority !== undefined && !classes.has(pod.priority))
      classes.set(pod.priority, pod.priorityClass);
  const priorities = [...classes].map(([priority, priorityClass]) => ({ priority, priorityClass }));
  return sortBy(priorities, ({ priority }) => priority, { isDescending: true });
}

function fits(
  ranked: RankedPod,
  wanted: Omit<PodListQuery, 'sort' | 'limit' | 'offset' | 'min_priority'>,
): boolean {
  const { pod } = ranked;
  return (
    (wanted.cluster === undefined || pod.cluster === wanted.cluster) &&
    (wanted.qos_class === undefined || pod.qosClass === wanted.qos_class) &&
    (wanted.group === undefined || ranked[wanted.basis].group === wanted.group)
  );
}

export const podPeaks = z
  .object({
    namespace: z.string(),
    pod: z.string(),
    requestBytes: bytesOrNull,
    hours: z
      .array(
        z.object({
          endsAt: time,
          peakBytes: bytesOrNull.describe(
            'Highest working set in the hour; null = no data, or not read yet.',
          ),
        }),
      )
      .describe('Oldest first; the last hour is not over yet. Empty if the pod is not in the window.'),
  })
  .register(answerSchemas, { id: 'PodPeaks' });
export type PodPeaks = z.infer<typeof podPeaks>;
