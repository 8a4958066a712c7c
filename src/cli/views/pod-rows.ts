/** Which pods share a row in the terminal's table of `pods`, and which rows it keeps. */
import { workloadText } from '../../cluster/workload.ts';
import { groupBy } from '../../foundation/maps.ts';
import { sortBy } from '../../foundation/sort.ts';
import type { Basis, FoundPod } from '../../ranking/snapshot.ts';

export type RowPods = readonly FoundPod[];

export interface RowChoice {
  readonly foldsReplicas: boolean;
  /** A long table keeps all its rows. */
  readonly listsAll: boolean;
}

/** A shortened table has a row for each workload over its request, within these bounds. */
const minRows = 10;
const maxRows = 40;

/** A pod without a request follows those over their request, and precedes those at exactly 100%. */
const ratioWithoutRequest = 1 + Number.EPSILON;

/** If a pod's peak is unknown, its current usage decides its place. */
function sortedRatio({ ranked }: FoundPod, basis: Basis): number {
  if (ranked.pod.requestBytes === 0) return ratioWithoutRequest;
  return ranked[basis].usageRequestRatio ?? ranked.now.usageRequestRatio ?? 0;
}

/** Of rows with equal ratios, the one with the earliest rank comes first. */
export function highestRatioFirst(rows: readonly RowPods[], basis: Basis): RowPods[] {
  const earliestRank = (pods: RowPods): number =>
    pods.reduce((min, { ranked }) => Math.min(min, ranked.now.rank ?? min), Number.MAX_VALUE);
  const highestRatio = (pods: RowPods): number =>
    pods.reduce((max, found) => Math.max(max, sortedRatio(found, basis)), 0);
  return sortBy(sortBy(rows, earliestRank), highestRatio, { isDescending: true });
}

/** Replicas with different requests, as during a rollout, get separate rows. */
function replicaKey({ node, ranked: { pod } }: FoundPod): string {
  const workload = workloadText({ cluster: node.node.cluster, namespace: pod.namespace, ...pod.workload });
  return `${workload} ${pod.qosClass} ${pod.requestBytes}`;
}

export function isAtRisk({ ranked }: FoundPod): boolean {
  return ranked.now.group === 'exceeds_request' || ranked.now.group === 'no_stats';
}

/** Current usage chooses the rows of a long table, because peaks are read only for those rows. */
export function shownRows(pods: readonly FoundPod[], { foldsReplicas, listsAll }: RowChoice): RowPods[] {
  const rows = foldsReplicas ? [...groupBy(pods, replicaKey).values()] : pods.map((found) => [found]);
  if (listsAll || rows.length <= maxRows) return rows;
  const sorted = highestRatioFirst(rows, 'now');
  const atRisk = sorted.filter((row) => row.some(isAtRisk));
  const others = sorted.filter((row) => !row.some(isAtRisk));
  return [...atRisk, ...others].slice(0, Math.min(maxRows, Math.max(minRows, atRisk.length)));
}
