/** Lets the real scheduler place a cluster's pods. No controller runs, so this file creates and deletes them. */

import pLimit from 'p-limit';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { until } from '../../processes.ts';
import { chosenNode } from '../scheduler/binding.ts';
import { type Cluster, type Node, type Pod, taint } from './cluster.ts';

/** Makes these the only pods of the cluster. Each one without a node gets one of `open`, or stays Pending. */
export type Schedule = (pods: readonly Pod[], open: readonly Node[]) => Promise<readonly Pod[]>;

const hostLabel = 'kubernetes.io/hostname';
export const container = { name: 'app', image: 'example.org/app:1' };

/** Creates the cluster's namespace, nodes and ReplicaSets. */
export async function openCluster(cluster: Cluster, api: KubernetesApi): Promise<Schedule> {
  await api.create('/api/v1/namespaces', { metadata: { name: cluster.name } });
  await createReplicaSets(cluster, api);
  for (const node of cluster.nodes) await api.create('/api/v1/nodes', nodeObject(node));
  const schedule = createSchedule(`/api/v1/namespaces/${cluster.name}/pods`, api);
  const daemons = cluster.pods.filter(({ daemonOf }) => daemonOf);
  await until('the scheduler to know every node', 60, async () =>
    (await schedule(daemons, cluster.nodes)).every(({ node }) => node),
  );
  return schedule;
}

function createSchedule(path: string, api: KubernetesApi): Schedule {
  const names = new Map<Pod, string>();
  const limit = pLimit(4);
  let serial = 0;

  async function create(pod: Pod, open: readonly Node[]): Promise<void> {
    const name = `${pod.workload}-${serial++}`;
    names.set(pod, name);
    await api.create(path, podObject(name, pod, open));
  }

  async function remove(pod: Pod): Promise<void> {
    await api.remove(`${path}/${names.get(pod)}`);
    names.delete(pod);
  }

  async function placed(pod: Pod): Promise<Pod> {
    const name = names.get(pod) ?? '';
    const result = { ...pod, node: await chosenNode(`${path}/${name}`, api) };
    names.delete(pod);
    names.set(result, name);
    // A Pending pod would otherwise take room as soon as the next step frees some.
    if (result.node === undefined) await remove(result);
    return result;
  }

  return async (pods, open) => {
    const gone = [...names.keys()].filter((pod) => !pods.includes(pod));
    const restored = pods.filter((pod) => pod.node && !names.has(pod));
    // One watch brings all changes of pods to the scheduler, so it sees them in this order.
    await Promise.all(gone.map((pod) => limit(remove, pod)));
    await Promise.all(restored.map((pod) => limit(create, pod, open)));
    for (const pod of pods) if (!pod.node) await create(pod, open);
    return Promise.all(pods.map(async (pod) => (pod.node ? pod : limit(placed, pod))));
  };
}

/** The scheduler spreads the pods of a ReplicaSet only if that object exists. */
async function createReplicaSets({ name: namespace, pods }: Cluster, api: KubernetesApi): Promise<void> {
  for (const name of new Set(pods.flatMap(({ workload, daemonOf }) => (daemonOf ? [] : workload)))) {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [container] } };
    await api.create(`/apis/apps/v1/namespaces/${namespace}/replicasets`, {
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    });
  }
}

export function nodeObject({ name, isTainted, memory, cpu }: Node): object {
  const allocatable = { memory: `${memory}Mi`, cpu: `${cpu}m`, pods: '110' };
  return {
    metadata: { name, labels: { [hostLabel]: name } },
    spec: { taints: isTainted ? [taint] : [] },
    status: { capacity: allocatable, allocatable, conditions: [{ type: 'Ready', status: 'True' }] },
  };
}

/** An affinity closes drained nodes, because the scheduler could see a new pod before it sees a cordon. */
function podObject(
  name: string,
  { workload, memory, cpu, pool, daemonOf, node }: Pod,
  open: readonly Node[],
): object {
  const allowed = daemonOf
    ? [daemonOf]
    : open.flatMap((candidate) => (pool && candidate.pool !== pool ? [] : candidate.name));
  // The API server refuses an empty list.
  const values = allowed.length > 0 ? allowed : ['no-node'];
  const nodeSelectorTerms = [{ matchExpressions: [{ key: hostLabel, operator: 'In', values }] }];
  const requests = { ...(memory > 0 && { memory: `${memory}Mi` }), ...(cpu > 0 && { cpu: `${cpu}m` }) };
  const owner = {
    apiVersion: 'apps/v1',
    kind: daemonOf ? 'DaemonSet' : 'ReplicaSet',
    name: workload,
    uid: workload,
    controller: true,
  };
  return {
    metadata: { name, labels: { app: workload }, ownerReferences: [owner] },
    spec: {
      nodeName: node,
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
      tolerations: daemonOf || pool === 'compute' ? [taint] : [],
      containers: [{ ...container, resources: { requests } }],
    },
  };
}
