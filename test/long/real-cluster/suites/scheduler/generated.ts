/** A cluster with mixed pools, and seeded workloads for it. */
import * as fc from 'fast-check';

const host = 'kubernetes.io/hostname';
const zone = 'topology.kubernetes.io/zone';
const gpu = 'example.com/gpu';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';

const pools = [
  { pool: 'general', size: 3, cpu: '2', memory: '8Gi', pods: '110', taints: [] },
  {
    pool: 'compute',
    size: 2,
    cpu: '8',
    memory: '4Gi',
    pods: '110',
    taints: [{ key: 'spot', effect: 'PreferNoSchedule' }],
  },
  { pool: 'small', size: 2, cpu: '4', memory: '8Gi', pods: '2', taints: [] },
  {
    pool: 'memory',
    size: 2,
    cpu: '4',
    memory: '32Gi',
    pods: '110',
    taints: [{ key: 'team', value: 'data', effect: 'NoSchedule' }],
  },
  {
    pool: 'gpu',
    size: 1,
    cpu: '8',
    memory: '16Gi',
    pods: '110',
    [gpu]: '2',
    taints: [{ key: 'gpu', effect: 'NoExecute' }],
  },
];

export const nodes = pools.flatMap(({ pool, size, taints, ...allocatable }, generation) =>
  Array.from({ length: size }, (_, i) => ({
    metadata: {
      name: `${pool}-${i}`,
      labels: {
        [host]: `${pool}-${i}`,
        pool,
        generation: String(generation),
        ...(pool !== 'small' && { [zone]: `zone-${i}` }),
      },
    },
    spec: { taints, unschedulable: pool === 'compute' && i === 1 },
    status: { capacity: allocatable, allocatable, conditions: [{ type: 'Ready', status: 'True' }] },
  })),
);

const container = (name: string, resources: object) => ({ name, image: 'example.org/app:1', resources });
const avoiding = (app: string, topologyKey: string, more: object = {}) => ({
  [required]: [{ topologyKey, labelSelector: { matchLabels: { app } }, ...more }],
});

/** One pod on each node. Every second one keeps pods with the label app=batch off its node. */
export const residents = nodes.map(({ metadata: { name } }, i) => ({
  metadata: {
    name: `on-${name}`,
    namespace: i % 3 === 0 ? 'kube-public' : 'default',
    labels: { app: i % 2 === 0 ? 'db' : 'cache' },
  },
  spec: {
    nodeName: name,
    containers: [container('main', { requests: { cpu: '500m', memory: '1Gi' } })],
    ...(i % 2 === 0 && { affinity: { podAntiAffinity: avoiding('batch', host) } }),
  },
}));

/** Absent in half of the workloads. */
const sometimes = (...values: readonly unknown[]) =>
  fc.option(fc.constantFrom(...values), { nil: undefined, freq: 2 });
const term = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});
const extra = container('extra', { requests: { cpu: '1', memory: '2Gi' } });

const choices = fc.record({
  replicas: fc.integer({ min: 1, max: 5 }),
  app: fc.constantFrom('web', 'batch'),
  cpu: fc.constantFrom('0', '100m', '750m', '1500m', '1501m', '3'),
  memory: fc.constantFrom('64Mi', '512Mi', '1Gi', '3Gi', '7Gi', '7169Mi'),
  shape: fc.constantFrom(
    'requests',
    'requests',
    'requests',
    'limits',
    'limits',
    'init',
    'sidecar',
    'pod',
    'gpu',
  ),
  nodeSelector: sometimes(
    {},
    {},
    { pool: 'general' },
    { pool: 'compute' },
    { pool: 'small' },
    { [zone]: 'zone-0' },
  ),
  tolerations: sometimes(
    [{ operator: 'Exists' }],
    [{ key: 'team', value: 'data' }],
    [{ key: 'team', value: 'web' }],
    [{ key: 'gpu', operator: 'Exists', effect: 'NoSchedule' }],
    [{ key: 'gpu', operator: 'Exists', effect: 'NoExecute' }],
  ),
  nodeSelectorTerms: sometimes(
    [term('pool', 'In', 'general', 'memory')],
    [term(zone, 'NotIn', 'zone-1')],
    [term(zone, 'Exists')],
    [term(zone, 'DoesNotExist'), term('pool', 'In', 'gpu')],
    [term('generation', 'Gt', '0')],
    [term('generation', 'Lt', '2')],
    [{}, { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['compute-0'] }] }],
  ),
  podAntiAffinity: sometimes(
    avoiding('web', host),
    avoiding('web', zone),
    avoiding('cache', host),
    avoiding('cache', host, { namespaces: ['kube-public'] }),
    avoiding('db', host, { namespaceSelector: {} }),
  ),
});

function resourcesOf(shape: string, requests: object): object {
  if (shape === 'pod') return { resources: { requests }, containers: [container('main', {})] };
  if (shape === 'limits') return { containers: [container('main', { limits: requests })] };
  return {
    containers: [container('main', { requests, ...(shape === 'gpu' && { limits: { [gpu]: '1' } }) })],
    ...(shape === 'init' && { initContainers: [extra] }),
    ...(shape === 'sidecar' && { initContainers: [{ ...extra, restartPolicy: 'Always' }] }),
  };
}

export const workloads = (await fc.sample(fc.noBias(choices), { seed: 1, numRuns: 200 })).map(
  ({ replicas, app, cpu, memory, shape, nodeSelectorTerms, podAntiAffinity, ...rules }, i) => {
    const nodeAffinity = nodeSelectorTerms && { [required]: { nodeSelectorTerms } };
    const spec = {
      ...resourcesOf(shape, { cpu, memory }),
      ...rules,
      affinity: { nodeAffinity, podAntiAffinity },
    };
    return {
      kind: 'Deployment',
      metadata: { name: `workload-${i}` },
      spec: { replicas, template: { metadata: { labels: { app } }, spec } },
    };
  },
);

export type Workload = (typeof workloads)[number];
