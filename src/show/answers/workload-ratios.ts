import { z } from 'zod';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { highestRatioFirst, workloadStandings } from '../../rank/ranking/workload-standings.ts';
import {
  answerSchemas,
  bytesOrNull,
  cluster,
  clusterField,
  group,
  qosClass,
  type Unwritten,
} from './schema.ts';

const ratioRow = z.object({
  cluster,
  namespace: z.string(),
  workloadKind: z.string(),
  workload: z.string(),
  replicas: z.int(),
  requestBytes: bytesOrNull,
  ratio: z.number().nullable().describe("Its peak, replaced pods included, divided by today's request."),
  isOfRunningPods: z
    .boolean()
    .describe('The peak of replaced pods is unknown, so the ratio is a lower bound.'),
  qosClass: qosClass.nullable(),
  group: group.nullable().describe('exceeds_request if any of its pods is over its request now.'),
  rank: z.int().nullable().describe('The earliest of its pods.'),
});
export type WorkloadRatioRow = z.infer<typeof ratioRow>;

export const workloadRatios = z
  .object({ workloads: z.array(ratioRow).describe('The highest ratio first.') })
  .register(answerSchemas, { id: 'WorkloadRatios' });
export type WorkloadRatios = z.infer<typeof workloadRatios>;

export function workloadRatiosOf(
  snapshot: Snapshot,
  query: { readonly cluster?: string | undefined; readonly limit: number },
): Unwritten<WorkloadRatios> {
  const chosen = workloadStandings(snapshot).filter(
    ({ workload }) => query.cluster === undefined || workload.cluster === query.cluster,
  );
  const workloads = highestRatioFirst(chosen)
    .slice(0, query.limit)
    .map(({ workload: { cluster, namespace, kind, name }, ...figures }) => ({
      ...clusterField(cluster),
      namespace,
      workloadKind: kind,
      workload: name,
      ...figures,
    }));
  return { workloads };
}
