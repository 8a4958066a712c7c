import { readOracleFile } from '../../real-kubelets/oracle-cases.ts';
import type { Session } from './session.ts';

/** Pods and stats as kubectl prints them, with only the fields that tests need. */
export interface ListedPod {
  readonly namespace: string;
  readonly name: string;
  /** Default: `node-1`. */
  readonly node?: string;
  readonly priority?: number | undefined;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly containers?: readonly object[];
  readonly initContainers?: readonly object[];
  readonly overhead?: Readonly<Record<string, string>> | undefined;
  readonly volumes?: readonly object[];
  /** status.qosClass */
  readonly qosClass?: string;
  /** The whole spec and status, instead of their parts. */
  readonly spec?: object;
  readonly status?: object;
  /** The pod's entry in the stats summary, without its reference; undefined = it is not mentioned. */
  readonly stats: object | undefined;
}

const onlyNode = 'node-1';

/** `kubectl get pods -A -o json` */
export function podList(pods: readonly ListedPod[]): object {
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: pods.map(({ node = onlyNode, ...pod }) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        namespace: pod.namespace,
        name: pod.name,
        uid: `uid-${node}-${pod.namespace}-${pod.name}`,
        annotations: pod.annotations,
        labels: pod.labels,
      },
      spec: {
        nodeName: node,
        ...(pod.spec ?? {
          priority: pod.priority,
          containers: pod.containers,
          initContainers: pod.initContainers,
          overhead: pod.overhead,
          volumes: pod.volumes,
        }),
      },
      status: { ...pod.status, phase: 'Running', qosClass: pod.qosClass },
    })),
  };
}

/** `kubectl get nodes -o json`, of one node. */
export function nodeList(
  memoryCapacityBytes: number | bigint,
  kubeletVersion?: string,
  allocatableBytes?: number,
  name = onlyNode,
): object {
  const status = {
    capacity: { memory: String(memoryCapacityBytes) },
    allocatable: allocatableBytes === undefined ? undefined : { memory: String(allocatableBytes) },
    nodeInfo: { kubeletVersion },
  };
  return { apiVersion: 'v1', kind: 'List', items: [{ kind: 'Node', metadata: { name }, status }] };
}

/** `kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary` */
export function statsSummary(pods: readonly ListedPod[], nodeStats: object = {}): object {
  const [{ node = onlyNode } = {}] = pods;
  return {
    node: { nodeName: node, ...nodeStats },
    pods: pods
      .filter(({ stats }) => stats !== undefined)
      .map(({ namespace, name, stats }) => ({
        podRef: { namespace, name, uid: `uid-${node}-${namespace}-${name}` },
        ...stats,
      })),
  };
}

/** The options that read these pods: one file with all pods, and one with the stats of each node. */
export function clusterFiles(
  session: Session,
  pods: readonly ListedPod[],
  { nodes, nodeStats }: { readonly nodes?: object; readonly nodeStats?: object } = {},
): readonly string[] {
  const names = new Set(pods.map(({ node }) => node));
  const [first] = names;
  const summaries = [...(names.size === 0 ? [undefined] : names)].map((name) =>
    session.file(
      `${name}-summary.json`,
      statsSummary(
        pods.filter(({ node }) => node === name),
        nodeStats,
      ),
    ),
  );
  return [
    ...['--pods', session.file(`${first}-pods.json`, podList(pods))],
    ...(nodes === undefined ? [] : ['--nodes', session.file(`${first}-nodes.json`, nodes)]),
    ...['--summary', ...summaries],
  ];
}

export const using = (workingSetBytes: number | bigint) => ({ memory: { workingSetBytes } });

interface SeedNode {
  readonly node: { readonly name: string; readonly capacityBytes: number; readonly allocatableBytes: number };
  readonly pods: readonly (Pick<ListedPod, 'namespace' | 'name' | 'priority' | 'qosClass'> & {
    readonly usageBytes: number;
    readonly containers: readonly { name: string; requests: object; limits: object }[];
  })[];
}

/** The worked example. */
export function seedFiles(session: Session): readonly string[] {
  const { node, pods } = readOracleFile('seed-node.json') as SeedNode;
  const workingSetBytes = pods.reduce((sum, { usageBytes }) => sum + usageBytes, 0);
  const listed = pods.map(({ usageBytes, containers, ...pod }) => ({
    ...pod,
    node: node.name,
    labels: { app: pod.name },
    containers: containers.map(({ name, ...resources }) => ({ name, resources })),
    stats: using(usageBytes),
  }));
  return clusterFiles(session, listed, {
    nodes: nodeList(node.capacityBytes, undefined, node.allocatableBytes, node.name),
    nodeStats: { memory: { workingSetBytes, availableBytes: node.capacityBytes - workingSetBytes } },
  });
}
