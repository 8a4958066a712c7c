import { z } from 'zod';
import type { Pod, WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import {
  highestRatioFirst,
  isNeverEvicted,
  workloadStandings,
} from '../../../rank/ranking/workload-standings.ts';
import {
  answerSchemas,
  bytesOrNull,
  cluster,
  clusterField,
  group,
  qosClass,
  type Unwritten,
} from '../schema.ts';

const ratioRow = z.object({
  cluster,
  namespace: z.string(),
  workloadKind: z.string(),
  workload: z.string(),
  replicas: z.int(),
  requestBytes: bytesOrNull,
  ratio: z
    .number()
    .nullable()
    .describe(
      "Its peak, replaced pods included, divided by today's request. It is at least the ratio of each current pod.",
    ),
  isOfRunningPods: z
    .boolean()
    .describe('The peak of replaced pods is unknown, so the ratio is a lower bound.'),
  qosClass: qosClass.nullable(),
  group: group.nullable().describe('exceeds_request if any of its pods is over its request now.'),
  rank: z.int().nullable().describe('The earliest of its pods.'),
});
export type WorkloadRatioRow = z.infer<typeof ratioRow>;

export const workloadRatios = z
  .object({
    workloads: z.array(ratioRow).describe('The highest ratio first.'),
    neverEvicted: z
      .object({ workloads: z.int(), staticPods: z.int() })
      .describe('How many the kubelet never evicts. Static pods have no row.'),
  })
  .register(answerSchemas, { id: 'WorkloadRatios' });
export type WorkloadRatios = z.infer<typeof workloadRatios>;

interface RatioChoice {
  readonly cluster?: string | undefined;
  readonly limit: number;
  readonly exclude?: 'protected' | undefined;
}

export function workloadRatiosOf(snapshot: Snapshot, query: RatioChoice): Unwritten<WorkloadRatios> {
  const isChosen = ({ cluster }: Pod | WorkloadKey): boolean => cluster === (query.cluster ?? cluster);
  const chosen = workloadStandings(snapshot).filter(({ workload }) => isChosen(workload));
  const evictable = chosen.filter((row) => !isNeverEvicted(row));
  const workloads = highestRatioFirst(query.exclude ? evictable : chosen)
    .slice(0, query.limit)
    .map(({ workload: { cluster, namespace, kind, name }, pods, higherPod: _, ...figures }) => ({
      ...clusterField(cluster),
      namespace,
      workloadKind: kind,
      workload: name,
      replicas: pods.length,
      ...figures,
    }));
  const staticPods = snapshot.nodes.flatMap(({ pods }) =>
    pods.filter(({ pod }) => pod.isStatic && isChosen(pod)),
  );
  return {
    workloads,
    neverEvicted: { workloads: chosen.length - evictable.length, staticPods: staticPods.length },
  };
}
