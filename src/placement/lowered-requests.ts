/**
 * Restates a pool's week with today's requests, for the workloads whose request has been lowered. Otherwise a review would keep
 * nodes for a week after its own patches had freed them.
 *
 * The ledger knows each workload's earlier requests, but only the pool's total number of pods. So a moment loses the cuts of
 * today's pods and no others, and if it had fewer pods, those with the largest cuts count as the missing ones.
 */
import { ownerTextLookup, workloadText } from '../cluster/workload.ts';
import { valueAt } from '../foundation/maps.ts';
import { hourAt } from '../inputs/queries/hours.ts';
import type { RankedNode, WorkloadSummary } from '../ranking/snapshot.ts';
import { isOfNode } from './node-pools.ts';
import type { Moment } from './pool-moments.ts';
import { requestsOf, total } from './pool-sums.ts';

export type Restate = (past: readonly Moment[], nodes: readonly RankedNode[]) => readonly Moment[];

export function withTodaysRequests(workloads: readonly WorkloadSummary[] = []): Restate {
  const lowered = new Map(
    workloads.flatMap(({ workload, cuts }) => (cuts ? [[workloadText(workload), cuts] as const] : [])),
  );
  const keyOf = ownerTextLookup();
  return (past, nodes) => {
    if (lowered.size === 0) return past;
    const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
    const cutPods = pods.flatMap((pod) => (lowered.has(keyOf(pod)) ? [lowered.get(keyOf(pod)) ?? []] : []));
    if (cutPods.length === 0) return past;
    const boundPerNode = pods.filter(isOfNode).length / nodes.length;
    const todayBytes = requestsOf(nodes);
    const known = new Map<number, readonly number[]>();
    const largestFirst = (hour: number): readonly number[] =>
      cutPods
        .flatMap((cuts) => cuts.find(({ first, last }) => first <= hour && hour <= last)?.bytes ?? [])
        .sort((a, b) => b - a);
    return past.map((moment) => {
      const { memory, pods: count } = moment.requests ?? {};
      if (!memory || !count || memory <= todayBytes) return moment;
      const hour = hourAt(moment.atMs - 1);
      const missing = Math.round(
        pods.length - count + boundPerNode * Math.max(0, moment.nodes - nodes.length),
      );
      const cuts = valueAt(known, hour, () => largestFirst(hour)).slice(Math.max(0, missing));
      // In the hour of a rollout, some pods already have the new request.
      const bytes = Math.max(todayBytes, memory - total(cuts, Number));
      return { ...moment, requests: { ...moment.requests, memory: bytes } };
    });
  };
}
