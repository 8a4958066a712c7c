import fc from 'fast-check';
import { expect, test } from 'vitest';
import { urgencyLookup } from '../../src/advice/judge-pod.ts';
import { closestPodOf } from '../../src/advice/named-workload.ts';
import type { WatchedSnapshot } from '../../src/dangers/danger.ts';
import { findDangers } from '../../src/dangers/list.ts';
import { withNews } from '../../src/dangers/news.ts';
import { podVerdict } from '../../src/dangers/pod-verdict.ts';
import { sortBy } from '../../src/foundation/sort.ts';
import type { PodEnd } from '../../src/history/pod-end.ts';
import { arbitraryCluster, calmNodes, clusterWith, type PodFacts } from './sample-clusters.ts';

const workload = { kind: 'Deployment', name: 'api' };
const podsOf = ({ nodes }: WatchedSnapshot) =>
  nodes.flatMap((node) => node.pods.map((ranked) => ({ node, ranked })));

function verdictsOf(snapshot: WatchedSnapshot) {
  return Object.fromEntries(
    podsOf(snapshot).map((found) => [found.ranked.pod.name, podVerdict(found, undefined, snapshot)]),
  );
}
const statesOf = (snapshot: WatchedSnapshot) =>
  Object.fromEntries(Object.entries(verdictsOf(snapshot)).map(([name, { state }]) => [name, state]));

function killOf({ evaluatedAtMs }: WatchedSnapshot, facts: Partial<PodEnd>): PodEnd {
  const beforeMs = evaluatedAtMs - 5 * 60_000;
  const pod = { cluster: undefined, namespace: 'default', name: 'gone', uid: undefined, node: 'n1' };
  return {
    ...pod,
    afterMs: beforeMs,
    beforeMs,
    cause: 'oom_killed',
    evidence: 'status',
    isScraped: true,
    container: 'app',
    ...facts,
  };
}

const replicas = clusterWith({
  name: 'n1',
  pods: [
    { name: 'api-steady', workload, limitLeft: 20 },
    { name: 'api-growing', workload, limitLeft: 200, secondsLeft: 300 },
    { name: 'other' },
  ],
});

test('each replica is judged by its own amounts', () => {
  expect(verdictsOf(replicas)).toMatchObject({
    'api-growing': { word: 'OOM KILL IN ~5 MIN' },
    'api-steady': { state: 'steady', danger: { cause: { sentence: expect.stringContaining('980 MiB') } } },
  });
  const pods = [110, 91].map((disk) => ({ name: `api-${disk}`, workload, disk, storageLimit: 100 }));
  expect(statesOf(clusterWith({ name: 'n1', pods }))).toEqual({
    'api-110': 'evicted_next',
    'api-91': 'at_risk',
  });
});

test('a name and the order of pods lead to the replica that is hit first', () => {
  expect(closestPodOf(replicas, 'deploy/api')).toBe('default/api-growing');
  const sorted = sortBy(replicas.nodes[0]?.pods ?? [], urgencyLookup(replicas.nodes));
  expect(sorted.map(({ pod }) => pod.name)).toEqual(['api-growing', 'api-steady', 'other']);
});

test('on a node that evicts, only the first pod is evicted next, and a critical one is safe', () => {
  const pods: PodFacts[] = [
    { name: 'first', memory: 3000 },
    { name: 'later', memory: 700 },
    { name: 'critical', priority: 2_000_000_000, memory: 50 },
  ];
  expect(statesOf(clusterWith({ name: 'n1', pods }))).toEqual({
    first: 'evicted_next',
    later: 'at_risk',
    critical: 'safe',
  });
});

test('a kill of the last hour counts for its workload, and only in its cluster', () => {
  const after = (facts: Partial<PodEnd>) => statesOf({ ...replicas, recentEnds: [killOf(replicas, facts)] });
  expect(after({ workload })).toMatchObject({ 'api-steady': 'at_risk', other: 'safe' });
  expect(after({ name: 'other' }).other).toBe('oom_killed');
  expect(after({ name: 'other', cluster: 'staging' }).other).toBe('safe');
  expect(after({ name: 'other', namespace: 'shop' }).other).toBe('safe');
});

test('a kill of unknown age raises no alert', () => {
  const reported = (facts: Partial<PodEnd>) =>
    withNews(replicas, { kills: [killOf(replicas, { workload, ...facts })] }).news?.kills.length;
  expect([reported({}), reported({ afterMs: undefined })]).toEqual([1, 0]);
});

test.each([
  [[2000, 900, 850], 'pod'],
  [[1300, 1250, 1200], 'pods'],
])('one pod is blamed only for half of the usage above requests: %j', (amounts, type) => {
  const pods = amounts.map((memory, i) => ({ name: `p${i}`, memory }));
  expect(findDangers(clusterWith({ name: 'n1', pods }, ...calmNodes))[0]?.cause.type).toBe(type);
});

test("a name's verdict is never calmer than the entry that points to it", () => {
  const leastLevels = { now: ['bad'], soon: ['bad', 'watch'], any_time: ['bad', 'watch'] };
  fc.assert(
    fc.property(arbitraryCluster, (snapshot) => {
      const verdicts = verdictsOf(snapshot);
      for (const { workload, when } of findDangers(snapshot)) {
        if (workload?.kind !== 'Deployment' || when === 'steady' || when === 'past') continue;
        const name = closestPodOf(snapshot, `deploy/${workload.name}`).replace('default/', '');
        expect(leastLevels[when]).toContain(verdicts[name]?.level);
      }
    }),
    { numRuns: 200 },
  );
});
