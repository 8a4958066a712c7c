/**
 * Finds clusters that are read as one, because they differ only in a label that doesn't usually name one, such as `env`. With a
 * cluster label, it looks within each name: in Google's store, two clusters named `prod` differ in `location` or `project_id`.
 */
import { targetLabel, usualClusterLabels } from '../../../base/config/cluster-selector.ts';
import { compareText } from '../../../base/foundation/text.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { countBy, groupBy, labelList } from '../../../base/prometheus/promql.ts';
import { type QueryScope, series } from '../queries/scope.ts';
import type { MixedClusters } from '../refresh/audit-answers.ts';

// cspell:ignore kubeproxy
/** kube-state-metrics sets these labels of kube_node_info itself, so they can't name a cluster. */
const nodeFacts = [
  'container_runtime_version',
  'internal_ip',
  'kernel_version',
  'kubelet_version',
  'kubeproxy_version',
  'os_image',
  'pod_cidr',
  'provider_id',
  'system_uuid',
];
/** Only this many labels are tested, because each costs a query about all pods in every resync. */
const maxCandidates = 3;

/** Returns each name that is proven to stand for several clusters, with the label that separates them. */
export async function findUnusualClusters(
  scope: QueryScope,
  ask: (query: string) => Promise<readonly Sample[]>,
): Promise<readonly MixedClusters[]> {
  const keys = scope.labels.ksm;
  const clusterIn = ({ labels }: Sample): string => labels[keys.cluster ?? ''] ?? '';
  const origins = await ask(
    `group without (${labelList([keys.node, ...nodeFacts])}) (${series(scope, 'kube_node_info')})`,
  );
  const candidates = [...Map.groupBy(origins, clusterIn)]
    .flatMap(([name, own]) => differingLabels(own, keys.cluster === undefined ? undefined : name))
    .sort((a, b) => a.values.length - b.values.length || compareText(a.label, b.label));
  const found: MixedClusters[] = [];
  for (const label of [...new Set(candidates.map((one) => one.label))].slice(0, maxCandidates)) {
    const open = candidates.filter(
      (one) => one.label === label && !found.some(({ cluster }) => cluster === one.cluster),
    );
    const proven = open.length === 0 ? [] : (await ask(proofQuery(scope, label))).map(clusterIn);
    found.push(...open.filter(({ cluster = '' }) => proven.includes(cluster)));
  }
  return found;
}

/** Returns the labels that have several values and so may name a cluster. Without a cluster label, the usual ones have their own check. */
function differingLabels(origins: readonly Sample[], cluster: string | undefined): MixedClusters[] {
  return [...new Set(origins.flatMap(({ labels }) => Object.keys(labels)))]
    .filter(
      (label) => !targetLabel.test(label) && (cluster !== undefined || !usualClusterLabels.includes(label)),
    )
    .map((label) => ({
      cluster,
      label,
      values: [...new Set(origins.map(({ labels }) => labels[label] ?? ''))],
    }))
    .filter(({ values }) => values.length > 1);
}

/**
 * Returns one series for each name in which the label separates clusters: a Deployment or pod of the same name exists under two of its values.
 * Replicas and shards of kube-state-metrics can look the same, so both are ruled out. Replicas list the same pod on the same
 * node, and shards list pods without their nodes.
 */
function proofQuery(scope: QueryScope, label: string): string {
  const { cluster, namespace, pod, uid, node } = scope.labels.ksm;
  const twice = (identity: readonly string[], selector: string): string =>
    `(${countBy([cluster, ...identity], groupBy([cluster, ...identity, label], selector))} > 1)`;
  const pods = series(scope, 'kube_pod_info');
  const nodes = series(scope, 'kube_node_info');
  const deployments = series(scope, 'kube_replicaset_owner', 'owner_kind="Deployment"');
  // Without staleness markers, a replaced pod is listed for another five minutes.
  const lasting = `${pods} and ${pods} offset 6m`;
  const namesakes = `${twice([namespace, 'owner_name'], deployments)} or ${twice([namespace, pod], lasting)}`;
  const copies = twice([namespace, pod, uid, node], pods);
  const sameNode = labelList([cluster, node]);
  const sharded = `(${pods} unless on (${label}, ${sameNode}) ${nodes}) and on (${sameNode}) ${nodes}`;
  return [namesakes, copies, sharded].map((sign) => groupBy([cluster], sign)).join(' unless ');
}
