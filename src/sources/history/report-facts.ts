/** What the report of a review needs besides the recommendations. */
import { clusterOf, joinKey, podKey } from '../../cluster/keys.ts';
import { isAddedOnDemand } from '../../cluster/node-supply.ts';
import type { Pod, WorkloadKey } from '../../cluster/pod.ts';
import { ownerText, workloadText } from '../../cluster/workload.ts';
import { describeError, NotFoundError } from '../../foundation/errors.ts';
import { groupBy } from '../../foundation/maps.ts';
import { sortBy } from '../../foundation/sort.ts';
import type { EvictionHistory } from '../../history/evictions.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { collectLabelValues, exportedName } from '../../inputs/workloads/pod-labels.ts';
import { countSpareNodes } from '../../placement/node-loss.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import { clustersIn, type Snapshot } from '../../ranking/snapshot.ts';
import type { TeamLookup } from '../../review/choice.ts';
import { findEndHistory } from './series-ends.ts';

/** The value of `evictrank_spare_nodes`. */
export interface SpareNodes {
  readonly cluster: string | undefined;
  readonly nodes: number;
  /** Undefined if no pod is known to have a priority above 0, or if nodes are added on demand. */
  readonly spareNodes: number | undefined;
  readonly addsNodes?: true;
}

export interface ReportFacts {
  readonly evictions: EvictionHistory | undefined;
  readonly spareNodes: readonly SpareNodes[];
  /** What a failed query leaves unknown. */
  readonly failures: readonly string[];
}

/** @param snapshot with CPU, as the service has it, so that both count the same spare nodes. */
export async function readReportFacts(snapshot: Snapshot, backend: Backend): Promise<ReportFacts> {
  const { nodes, problems, evaluatedAtMs: nowMs, windowSeconds } = snapshot;
  const failures = problems.filter(({ subject }) => subject === 'cpu').map(({ message }) => message);
  const evictions = await findEndHistory(backend, { sinceMs: nowMs - 1000 * windowSeconds, nowMs }).catch(
    (error: unknown) => {
      if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
      failures.push(`The query for evictions failed: ${describeError(error)}`);
      return undefined;
    },
  );
  const spareNodes = clustersIn(nodes).map((cluster) => {
    const own = nodes.filter(({ node }) => node.cluster === cluster);
    const addsNodes = own.every(({ node }) => isAddedOnDemand(node));
    return { cluster, nodes: own.length, spareNodes: countSpareNodes(own), ...(addsNodes && { addsNodes }) };
  });
  return { evictions, spareNodes, failures };
}

/**
 * The team of a workload is the label that most of its pods have, or else that of its namespace.
 * @throws NotFoundError if nothing has the label, PrometheusError
 */
export async function readTeams(label: string, snapshot: Snapshot, backend: Backend): Promise<TeamLookup> {
  const keys = backend.scope.labels.ksm;
  const found = await collectLabelValues(label, { ...backend, timeMs: snapshot.evaluatedAtMs });
  if (found.pods.length + found.namespaces.length === 0) {
    throw new NotFoundError(`Prometheus has no pods or namespaces with the label ${label}`, {
      remedy: `start kube-state-metrics with --metric-labels-allowlist=pods=[${label}],namespaces=[${label}]`,
    });
  }
  const name = exportedName(label);
  const ofPod = new Map(found.pods.map((one) => [podKey(one, keys), one.labels[name]]));
  const ofNamespace = new Map(
    found.namespaces.map((one) => [
      joinKey(clusterOf(one, keys), one.labels[keys.namespace]),
      one.labels[name],
    ]),
  );
  const teamOfPod = (pod: Pod): string => ofPod.get(joinKey(pod.cluster, pod.namespace, pod.name)) ?? '';
  const labeled = snapshot.nodes.flatMap(({ pods }) => pods.map(({ pod }) => pod)).filter(teamOfPod);
  const ofWorkload = new Map(
    [...groupBy(labeled, ownerText)].map(([key, pods]) => {
      const teams = [...groupBy(sortBy(pods, teamOfPod), teamOfPod)];
      return [key, sortBy(teams, ([, own]) => -own.length)[0]?.[0]];
    }),
  );
  return (workload: WorkloadKey) =>
    ofWorkload.get(workloadText(workload)) ?? ofNamespace.get(joinKey(workload.cluster, workload.namespace));
}
