// cspell:ignore topolvm
import { expect, test } from 'vitest';
import { restrictionScheduling } from '../../src/cluster/scheduling.ts';
import { type Ties, tiesInSeries, unknownTies } from '../../src/cluster/ties.ts';
import { KubernetesApiError } from '../../src/kubernetes/api.ts';
import { listTieObjects } from '../../src/kubernetes/tie-objects.ts';
import { loseNodes } from '../../src/placement/node-loss.ts';
import { withTieObjects, withTies } from '../../src/placement/volumes.ts';
import { plainScope } from '../support/plain-scope.ts';
import { nodesOf, type SampleNode, sample } from './sample-pools.ts';

const api = { name: 'api', request: 1 };
const db = { name: 'db', request: 0.5 };
/** The database runs alone on n0, which is the emptiest node. */
const six: SampleNode[] = [{ pods: [db] }, ...nodesOf(5, { pods: [api] })];
const zoned = six.map((node, i) => ({ ...node, zone: `zone-${i % 3}` }));

const review = (nodes: SampleNode[], ties: Ties) => sample(nodes, undefined, { ties: new Map([['', ties]]) });

function inSeries(...rows: Record<string, string>[]) {
  const samples = rows.map((labels) => ({ labels: { namespace: 'shop', ...labels }, value: 1 }));
  return tiesInSeries(samples, plainScope.labels.ksm).get('') ?? unknownTies;
}
const claim = { tie: 'claim', persistentvolumeclaim: 'data', volumename: 'pv' };
const mounted = (source: Record<string, string>) =>
  inSeries(
    { tie: 'mount', pod: 'db-0-0', persistentvolumeclaim: 'data' },
    { tie: 'node', pod: 'db-0-0', node: 'n0' },
    claim,
    { tie: 'volume', persistentvolume: 'pv', ...source },
  );
const local = mounted({ local_path: '/data' });
const zonal = mounted({ csi_driver: 'ebs.csi.aws.com' });

test.each([
  [{ local_path: '/data' }, 'is'],
  [{ host_path: '/data' }, 'is'],
  [{ csi_driver: 'topolvm.io' }, 'is'],
  [{ csi_driver: 'storage.example.com' }, 'may be'],
  [{ persistentvolume: 'another' }, 'may be'],
])('keeps the node of the volume %j, and names the pod', (source, verb) => {
  const { pool } = review(six, mounted(source));
  expect(pool?.removableNodesAfterPlan).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(pool?.advice).toContain(`Keep n0, because the data of shop/db-0-0 ${verb} on a local volume.`);
});

test('a network volume keeps no node, but nodes without state go first', () => {
  expect(review(six, mounted({ nfs_server: 'files' })).pool).toMatchObject({
    removableNodes: ['n1', 'n2', 'n3', 'n4'],
    keptNodes: [],
  });
});

test('a zonal volume keeps a second node in its zone', () => {
  const { pool } = review(zoned, zonal);
  expect(pool?.removableNodes).toEqual(['n1', 'n2']);
  expect(pool?.removalLimit.reason).toContain('shop/db-0-0');
});

test('a pod that has no second node today does not keep the nodes of other zones', () => {
  const nodes = six.map((node, i) => ({ ...node, zone: i === 0 ? 'a' : 'b' }));
  expect(review(nodes, zonal).pool?.removableNodes).toHaveLength(4);
});

test.each([
  ['unknown_zones', zonal],
  ['unknown_volume_node', inSeries(claim, { tie: 'volume', persistentvolume: 'pv', local_path: '/data' })],
])('offers no node, and says what would tell: %s', (kind, ties) => {
  const { pool } = review(six, ties);
  expect(pool).toMatchObject({ removableNodesAfterPlan: [], removalLimit: { kind } });
  expect(pool?.advice).toContain('--kubernetes.pod-specs');
});

test('without series about storage, a StatefulSet may have a local volume', () => {
  const nodes = six.with(0, { pods: [{ ...db, kind: 'StatefulSet' }] });
  const { pool, cluster } = review(nodes, unknownTies);
  expect(pool?.keptNodes).toEqual([{ node: 'n0', holder: 'shop/db-0-0', reason: 'unknown_volume' }]);
  expect(cluster?.removalNote).toContain('also checks volumes');
  expect(review(nodes, inSeries({ tie: 'storage_class' })).pool?.keptNodes).toEqual([]);
});

test('offers no node if the query for volumes failed', () => {
  expect(sample(six, undefined, { ties: undefined }).pool?.removalLimit.kind).toBe('missing_data');
});

test.each([
  ['db-primary', 1],
  ['critical', 6],
])('the closed budget %s keeps %i nodes, judged by its name', (poddisruptionbudget, kept) => {
  expect(review(six, inSeries({ tie: 'budget', poddisruptionbudget })).pool?.keptNodes).toHaveLength(kept);
});

test.each([false, true])(
  'a raise needs room next to its local volume; the pool scales: %s',
  (isOfKarpenter) => {
    const nodes = [
      {
        pods: [
          { ...db, peak: 4 },
          { ...api, request: 7 },
        ],
      },
      { pods: [] },
    ].map((node) => ({ ...node, isOfKarpenter }));
    expect(sample(nodes).entry('db')?.status).toBe('ready');
    expect(review(nodes, local).entry('db')?.note).toContain('node n0 may have no room');
  },
);

test.each([
  [local, ['n0'], ['local volume']],
  [zonal, ['n0'], []],
  [zonal, ['n0', 'n3'], ['zonal volume']],
])('lose-node follows the same volumes (%#)', (ties, names, reasons) => {
  const { nodes, poolTraits } = sample(zoned).snapshot;
  const lost = nodes.filter(({ node }) => names.includes(node.name));
  const { pending } = loseNodes(nodes, lost, withTies(restrictionScheduling, ties, poolTraits));
  expect(pending.map(({ obstacles }) => obstacles[0]?.reason)).toEqual(reasons);
});

const host = 'kubernetes.io/hostname';

/** @param specs by workload. @param lists by resource; null is forbidden. */
async function inApi(
  specs: Record<string, object>,
  lists: Record<string, object[] | null> = {},
  series = unknownTies,
) {
  const all: typeof lists = {
    nodes: six.map((_, i) => ({
      metadata: {
        name: `n${i}`,
        labels: { [host]: `n${i}`, 'lvm/node': `n${i}`, disk: i < 2 ? 'fast' : 'slow', rack: `${i}` },
      },
    })),
    pods: six.flatMap(({ pods }, i) =>
      pods.map(({ name }) => ({
        metadata: { namespace: 'shop', name: `${name}-${i}-0`, labels: { app: name } },
        spec: { ...specs[name] },
      })),
    ),
    ...lists,
  };
  const failures: string[] = [];
  const objects = await listTieObjects(
    (path) => {
      const items = all[/(\w+)\?/.exec(path)?.[1] ?? ''];
      return items === null
        ? Promise.reject(new KubernetesApiError('forbidden'))
        : Promise.resolve({ kind: 'List', items: items ?? [] });
    },
    ({ message }) => failures.push(message),
  );
  return { ...review(six, withTieObjects(series, objects)), failures };
}

const apartFrom = (app: string, topologyKey = host) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey, labelSelector: { matchLabels: { app } } },
      ],
    },
  },
});

test.each<[string, Record<string, object>, string[]]>([
  ['no rule', {}, ['n0', 'n1', 'n2', 'n3']],
  ['a selector for two nodes', { db: { nodeSelector: { disk: 'fast' } } }, ['n2', 'n3', 'n4', 'n5']],
  ['anti-affinity among replicas', { api: apartFrom('api') }, []],
  ['anti-affinity to another workload', { db: apartFrom('api') }, []],
  ['a host port', { api: { containers: [{ name: 'app', ports: [{ hostPort: 443 }] }] } }, []],
])('with the Kubernetes API and %s', async (_, specs, removable) => {
  const { pool, cluster } = await inApi(specs);
  expect(pool?.removableNodes).toEqual(removable);
  expect(cluster?.removalNote ?? '').not.toContain('--kubernetes.pod-specs');
});

test('replicas that keep apart by another label stay where they are', async () => {
  const { pool } = await inApi({ api: apartFrom('api', 'rack') });
  expect(pool?.removableNodes.filter((node) => node !== 'n0')).toEqual([]);
});

test('the terms of a volume keep its node, even if no pod mounts it', async () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'lvm/node', operator: 'In', values: ['n1'] }] }];
  const spec = {
    claimRef: { namespace: 'shop', name: 'data' },
    nodeAffinity: { required: { nodeSelectorTerms } },
  };
  const { pool } = await inApi({}, { persistentvolumes: [{ spec }] });
  expect(pool?.keptNodes).toEqual([{ node: 'n1', holder: 'shop/data', reason: 'unused_volume' }]);
  expect(pool?.removableNodes).toEqual(['n0', 'n2', 'n3', 'n4']);
});

test.each([
  [0, ['n0']],
  [1, []],
])('a budget that allows %i evictions keeps %j', async (disruptionsAllowed, nodes) => {
  const spec = { selector: { matchLabels: { app: 'db' } } };
  const budget = { metadata: { namespace: 'shop', name: 'critical' }, spec, status: { disruptionsAllowed } };
  const { pool } = await inApi({}, { poddisruptionbudgets: [budget] });
  expect(pool?.keptNodes.map(({ node }) => node)).toEqual(nodes);
});

test.each(['persistentvolumes', 'pods', 'nodes'])(
  'continues with the series if it may not list %s',
  async (resource) => {
    const { pool, failures } = await inApi({}, { [resource]: null }, local);
    expect(failures).toEqual(['forbidden']);
    expect(pool?.keptNodes).toEqual([{ node: 'n0', holder: 'shop/db-0-0', reason: 'local_volume' }]);
  },
);

test('a released local volume keeps its node', async () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: host, operator: 'In', values: ['n1'] }] }];
  const spec = {
    claimRef: { namespace: 'shop', name: 'data' },
    local: {},
    nodeAffinity: { required: { nodeSelectorTerms } },
  };
  const { pool } = await inApi({}, { persistentvolumes: [{ spec, status: { phase: 'Released' } }] });
  expect(pool?.keptNodes).toEqual([{ node: 'n1', holder: 'shop/data (deleted)', reason: 'unused_volume' }]);
});

test('asks for the permission if neither the API nor the series show the volumes', async () => {
  const forbidden = { persistentvolumes: null };
  expect((await inApi({}, forbidden)).cluster?.removalNote).toContain('permission to list persistentvolumes');
  expect((await inApi({}, forbidden, local)).cluster?.removalNote).not.toContain('Before you remove');
});

test.each(['nodes', 'pods'])(
  'asks for the permission to list %s, not for the flag again',
  async (resource) => {
    expect((await inApi({}, { [resource]: null }, local)).cluster?.removalNote).toContain(
      `run a review with permission to list ${resource}, which also checks node selectors`,
    );
  },
);

test('names volumes as unchecked if one that no pod mounts has an unknown driver', () => {
  const ties = (csi_driver: string) =>
    inSeries(
      { tie: 'mount', pod: 'db-0-0', persistentvolumeclaim: 'files' },
      { tie: 'claim', persistentvolumeclaim: 'files', volumename: 'nfs' },
      { tie: 'volume', persistentvolume: 'nfs', nfs_server: 'files' },
      claim,
      { tie: 'volume', persistentvolume: 'pv', csi_driver },
    );
  expect(review(six, ties('storage.example.com')).cluster?.removalNote).toContain('also checks volumes');
  expect(review(six, ties('ebs.csi.aws.com')).cluster?.removalNote).toContain('also checks node selectors');
});
