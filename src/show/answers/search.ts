/** Finds nodes, workloads and pods by a part of their name. */
import { z } from 'zod';
import { isNamedAfter } from '../../rank/cluster/names/generated-name.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import { afterCluster, searchMatcher } from '../../rank/cluster/names/workload-name.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { isRunOfFamily } from '../../rank/ranking/workload-size.ts';
import { answerSchemas, cluster, clusterField, type Unwritten } from './schema.ts';

const maxMatchesPerType = 5;

const match = z.object({
  type: z.enum(['node', 'workload', 'pod']),
  cluster,
  namespace: z.string().nullable(),
  name: z.string(),
  kind: z.string().optional().describe('Only for a workload.'),
});
export type Match = z.infer<typeof match>;

export const matchList = z
  .object({
    matches: z
      .array(match)
      .describe(`Nodes, workloads, then pods: the ${maxMatchesPerType} nearest names of each.`),
    truncated: z
      .array(z.object({ type: match.shape.type, total: z.int() }))
      .optional()
      .describe('The types that have more matches than are listed.'),
  })
  .register(answerSchemas, { id: 'MatchList' });
export type MatchList = z.infer<typeof matchList>;

interface Named {
  readonly cluster?: string | undefined;
  readonly namespace?: string;
  readonly name: string;
  readonly kind?: string;
}

export function matchListOf(snapshot: Snapshot, text: string, inCluster?: string): Unwritten<MatchList> {
  const { nodes } = snapshot;
  const part = text.trim().toLowerCase();
  const isSearched = searchMatcher(text);
  const isInScope = (one: Named): boolean =>
    one.cluster === (inCluster ?? one.cluster) || afterCluster(part, one.cluster) !== undefined;
  // Names that start with the text come first, the shortest first, so that an exact match is never cut off.
  const nearest = (type: Match['type'], found: Named[]): Unwritten<Match>[] =>
    found
      .sort(
        (a, b) =>
          Number(b.name.startsWith(part)) - Number(a.name.startsWith(part)) || a.name.length - b.name.length,
      )
      .slice(0, maxMatchesPerType)
      .map((one) => ({
        type,
        ...clusterField(one.cluster),
        namespace: one.namespace,
        name: one.name,
        ...(one.kind && { kind: one.kind }),
      }));
  const foundNodes = nodes
    .map(({ node }) => node)
    .filter(({ cluster, name }) => name.toLowerCase().includes(afterCluster(part, cluster) ?? part));
  // A pod that waits for a node has no page, but that of its workload names it.
  const waiting = snapshot.waitingPods
    ?.filter((pod) => isInScope(pod) && isSearched(pod))
    .slice(0, maxMatchesPerType);
  const hasWaitingPod = ({ cluster, namespace, name }: Named): boolean =>
    !!waiting?.some(
      (pod) =>
        pod.cluster === cluster && pod.namespace === namespace && isNamedAfter(pod.name, ownerNameOf(name)),
    );
  // Bare and static pods are found as pods, and a family in place of its runs.
  const foundWorkloads = snapshot.workloads
    .filter((one) => (one.family ? !isRunOfFamily(one) : !['Pod', 'Node'].includes(one.workload.kind)))
    .map(({ workload }) => workload)
    .filter((workload) => isSearched({ ...workload, workload }) || hasWaitingPod(workload));
  const foundPods = nodes.flatMap(({ pods }) => pods.map(({ pod }) => pod).filter(isSearched));
  const all = [
    { type: 'node', found: foundNodes.filter(isInScope) },
    { type: 'workload', found: foundWorkloads.filter(isInScope) },
    { type: 'pod', found: foundPods.filter(isInScope) },
  ] as const;
  const truncated = all
    .map(({ type, found }) => ({ type, total: found.length }))
    .filter(({ total }) => total > maxMatchesPerType);
  return {
    matches: all.flatMap(({ type, found }) => nearest(type, found)),
    ...(truncated.length > 0 && { truncated }),
  };
}
