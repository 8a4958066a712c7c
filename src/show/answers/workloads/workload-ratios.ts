import { z } from 'zod';
import { rankFields } from '../../../base/kubelet/place.ts';
import type { Pod, WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import { countUnlisted, firstRows, inTableOrder } from '../../../rank/ranking/first-rows.ts';
import { onlyKernelKills } from '../../../rank/ranking/memory-eviction.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import {
  highestRatioFirst,
  isNeverEvicted,
  isOnlyKilled,
  type WorkloadStanding,
  workloadStandings,
} from '../../../rank/ranking/workload-standings.ts';
import {
  answerSchemas,
  bytesOrNull,
  cluster,
  clusterField,
  group,
  qosClass,
  rankShape,
  type Unwritten,
} from '../schema.ts';

const { rank, rankIsLowerBound } = rankShape('The earliest of its pods.');

/** What every list of workloads has. */
export const standingRow = z.object({
  ratio: z
    .number()
    .nullable()
    .describe(
      "Its peak, replaced pods included, divided by today's request. It is at least the ratio of each current pod.",
    ),
  qosClass: qosClass.nullable(),
  group: group.nullable().describe('exceeds_request if any of its pods is over its request now.'),
  rank,
});

/** What limits the meaning of a workload's rank. */
export const rankCaveats = z.object({
  rankIsLowerBound,
  isEvictionOff: z
    .literal(true)
    .optional()
    .describe('Set if none of its nodes has a memory threshold, so that its rank has no effect.'),
});

const ratioRow = z.object({
  cluster,
  namespace: z.string(),
  workloadKind: z.string(),
  workload: z.string(),
  replicas: z.int(),
  requestBytes: bytesOrNull,
  peakBytes: bytesOrNull.describe('The highest working set of any of its pods, replaced pods included.'),
  ...standingRow.shape,
  ...rankCaveats.shape,
  isOfRunningPods: z
    .boolean()
    .describe('The peak of replaced pods is unknown, so peak and ratio are lower bounds.'),
});
export type WorkloadRatioRow = z.infer<typeof ratioRow>;

export const workloadRatios = z
  .object({
    workloads: z
      .array(ratioRow)
      .describe(
        'The highest ratio first. With list=overview, workloads without a request follow the ratios above 1.',
      ),
    neverEvicted: z
      .object({ workloads: z.int(), staticPods: z.int() })
      .describe('How many the kubelet never evicts. Static pods have no row.'),
    unlisted: z
      .object({
        smaller: z.int().describe('Without a request, and with a lower peak than the listed ones.'),
        withoutRequest: z.int().describe('Instead of smaller, if some of their peaks are unknown or higher.'),
        within: z.int(),
        others: z.int().describe('They may be over their request.'),
        neverEvicted: z.int(),
        over: z.int().optional().describe('How many of others are known to have exceeded their request.'),
      })
      .optional()
      .describe('How many workloads have no row, by reason. Only with list=overview.'),
  })
  .register(answerSchemas, { id: 'WorkloadRatios' });
export type WorkloadRatios = z.infer<typeof workloadRatios>;

interface RatioChoice {
  readonly cluster?: string | undefined;
  readonly limit: number;
  readonly exclude?: 'protected' | undefined;
  readonly list?: 'overview' | undefined;
}

export function workloadRatiosOf(snapshot: Snapshot, query: RatioChoice): Unwritten<WorkloadRatios> {
  const isChosen = ({ cluster }: Pod | WorkloadKey): boolean => cluster === (query.cluster ?? cluster);
  const chosen = workloadStandings(snapshot).filter(({ workload }) => isChosen(workload));
  const evictable = chosen.filter((row) => !isNeverEvicted(row));
  const { rows, unlisted }: ChosenRows =
    query.list === undefined
      ? { rows: highestRatioFirst(query.exclude ? evictable : chosen).slice(0, query.limit) }
      : overviewRows(chosen, snapshot, query.limit);
  const workloads = rows.map(
    ({ workload: { cluster, namespace, kind, name }, pods, higherPod: _, rank, ...figures }) => ({
      ...clusterField(cluster),
      namespace,
      workloadKind: kind,
      workload: name,
      replicas: pods.length,
      ...figures,
      ...rankFields(rank),
      ...(isOnlyKilled(pods, snapshot) && { isEvictionOff: true as const }),
    }),
  );
  const staticPods = snapshot.nodes.flatMap(({ pods }) =>
    pods.filter(({ pod }) => pod.isStatic && isChosen(pod)),
  );
  return {
    workloads,
    neverEvicted: { workloads: chosen.length - evictable.length, staticPods: staticPods.length },
    ...(unlisted && { unlisted }),
  };
}

interface ChosenRows extends Pick<WorkloadRatios, 'unlisted'> {
  readonly rows: readonly WorkloadStanding[];
}

function overviewRows(all: readonly WorkloadStanding[], { nodes }: Snapshot, limit: number): ChosenRows {
  const clusters = Map.groupBy(nodes, ({ node }) => node.cluster ?? '');
  const exposed = all.filter(
    (row) => !isNeverEvicted(row) || onlyKernelKills(clusters.get(row.workload.cluster ?? '') ?? []),
  );
  const rows = firstRows(inTableOrder(exposed), { withRequest: limit });
  const listed = new Set(rows);
  const hidden = exposed.filter((row) => !listed.has(row));
  return {
    rows,
    unlisted: { ...countUnlisted(hidden, rows, true), neverEvicted: all.length - exposed.length },
  };
}
