/** Small clusters and manifests for the tests of `admit` and `lose-node`. Amounts are in MiB. */
import type { Session } from './session.ts';

export const mi = 2 ** 20;

interface RunningPod {
  readonly name: string;
  readonly request: number;
  readonly usage: number;
  readonly metadata?: object;
  readonly spec?: object;
}

interface TestNode {
  readonly name: string;
  readonly labels?: object;
  readonly spec?: object;
  readonly conditions?: readonly object[];
  readonly pods?: readonly RunningPod[];
}

export function containers(request: number, limit = request, cpu = '0') {
  return [
    {
      name: 'main',
      resources: { requests: { memory: `${request}Mi`, cpu }, limits: { memory: `${limit}Mi` } },
    },
  ];
}

export function workload(name: string, spec: object, kind = 'Deployment', replicas = 1) {
  return {
    kind,
    metadata: { name },
    spec: { replicas, template: { metadata: { labels: { app: name } }, spec } },
  };
}

export function ownedBy(kind: string, name: string) {
  return { ownerReferences: [{ kind, name, controller: true }] };
}

let clusters = 0;

/** Each node has 2 cores and 4096 MiB, of which 3996 are allocatable and 300 are used outside pods. */
export function clusterFlags(session: Session, nodes: readonly TestNode[]): string[] {
  const id = ++clusters;
  const status = { capacity: { memory: '4096Mi' }, allocatable: { memory: '3996Mi', cpu: '2', pods: '110' } };
  const nodeItems = nodes.map(({ name, labels = {}, spec = {}, conditions }) => ({
    metadata: { name, labels },
    spec,
    status: { ...status, conditions },
  }));
  const podItems = nodes.flatMap(({ name: nodeName, pods = [] }) =>
    pods.map(({ name, request, metadata, spec }) => ({
      metadata: { name, ...metadata },
      spec: { nodeName, containers: containers(request, 4096), ...spec },
    })),
  );
  const summaries = nodes.map(({ name: nodeName, pods = [] }) => {
    const used = pods.reduce((sum, { usage }) => sum + usage, 300);
    return session.file(`${id}-${nodeName}.json`, {
      node: { nodeName, memory: { workingSetBytes: used * mi, availableBytes: (4096 - used) * mi } },
      pods: pods.map(({ name, usage }) => ({
        podRef: { name, namespace: 'default' },
        memory: { workingSetBytes: usage * mi, rssBytes: usage * mi },
      })),
    });
  });
  return [
    `--nodes=${session.file(`${id}-nodes.json`, { items: nodeItems })}`,
    `--pods=${session.file(`${id}-pods.json`, { items: podItems })}`,
    ...summaries.map((file) => `--summary=${file}`),
  ];
}
