import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sortBy } from '../../../src/base/foundation/sort.ts';
import { closestPodOf } from '../../../src/explain/advice/names/named-workload.ts';
import { judgePod, urgencyLookup } from '../../../src/explain/advice/threats/judge-pod.ts';
import { withAlertState } from '../../../src/explain/dangers/alert-state.ts';
import type { WatchedSnapshot } from '../../../src/explain/dangers/danger.ts';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { podVerdict } from '../../../src/explain/dangers/pod-verdict.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { withSignalRows } from '../../../src/rank/ranking/signal-rows.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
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

const evicting = clusterWith({
  name: 'n1',
  pods: [
    { name: 'first', memory: 3000 },
    { name: 'later', memory: 750 },
  ],
});

test("a node's time is that of its next pod only, but a steady node is steady for all", () => {
  const timesOf = (snapshot: WatchedSnapshot) => podsOf(snapshot).map((found) => judgePod(found)[0]?.when);
  expect(timesOf(evicting)).toEqual(['now', 'any_time']);
  const tight = clusterWith({ name: 'n1', system: 3450, pods: [{ name: 'a', memory: 200 }, { name: 'b' }] });
  const growth = { hourly: 0, expected: 0, ending: 0 };
  const nodes = tight.nodes.map((node) => withSignalRows({ ...node, growth }));
  expect(timesOf({ ...tight, nodes })).toEqual(['steady', 'steady']);
});

test('a pod that has just reached its storage limit is not yet evicted', () => {
  const pods = [{ name: 'full', disk: 100, storageLimit: 100 }];
  expect(statesOf(clusterWith({ name: 'n1', pods }))).toEqual({ full: 'at_risk' });
});

test('a pod on a node that is not ready is not safe', () => {
  const snapshot = clusterWith({ name: 'n1', notReady: 'Unknown', pods: [{ name: 'web' }] });
  expect(statesOf(snapshot)).toEqual({ web: 'unknown' });
});

test('a kill of the last hour comes before a risk from the node, but not before an eviction', () => {
  const after = (minutes: number) => {
    const beforeMs = evicting.evaluatedAtMs - minutes * 60_000;
    const recentEnds = ['first', 'later'].map((name) =>
      killOf(evicting, { name, afterMs: beforeMs, beforeMs }),
    );
    return statesOf({ ...evicting, recentEnds });
  };
  expect(after(59)).toEqual({ first: 'evicted_next', later: 'oom_killed' });
  expect(after(61)).toEqual({ first: 'evicted_next', later: 'at_risk' });
});

test.each([
  [false, 'oom_killed'],
  [true, 'safe'],
])('older kills count until they are fixed: %s', (areKillsFixed, state) => {
  const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'web' }] });
  const summary = { ...snapshot.workloads[0], oomKills: 2, areKillsFixed } as WorkloadSummary;
  expect(podsOf(snapshot).map((found) => podVerdict(found, summary, snapshot).state)).toEqual([state]);
});

test('the alert about a kill waits for its workload, but not for ever', () => {
  const reported = (minutes: number) => {
    const kill = killOf(replicas, { beforeMs: replicas.evaluatedAtMs - minutes * 60_000 });
    return withAlertState(replicas, { kills: [kill] }).alertState?.kills.length;
  };
  expect([reported(5), reported(8)]).toEqual([0, 1]);
});

test('a kill of unknown age raises no alert', () => {
  const reported = (facts: Partial<PodEnd>) =>
    withAlertState(replicas, { kills: [killOf(replicas, { workload, ...facts })] }).alertState?.kills.length;
  expect([reported({}), reported({ afterMs: undefined })]).toEqual([1, 0]);
});

test.each([
  [[2000, 900, 850], 'pod'],
  [[1300, 1250, 1200], 'pods'],
])('one pod is blamed only for half of the usage above requests: %j', (amounts, type) => {
  const pods = amounts.map((memory, i) => ({ name: `p${i}`, memory }));
  expect(findDangers(clusterWith({ name: 'n1', pods }, ...calmNodes))[0]?.cause.type).toBe(type);
});

test("a name's verdict is never calmer than the entry that points to it", async () => {
  const leastLevels = { now: ['bad'], soon: ['bad', 'watch'], any_time: ['bad', 'watch'] };
  await fc.assert(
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

test('only a pod that was killed itself, or stands for its workload, is called OOM-KILLED', () => {
  const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'web' }] });
  const summary = { ...snapshot.workloads[0], oomKills: 2 } as WorkloadSummary;
  const wordOf = (ownsKills: boolean, recentEnds: readonly PodEnd[] = []) =>
    podsOf(snapshot).map((found) => podVerdict(found, summary, { ...snapshot, recentEnds }, ownsKills).word);
  expect(wordOf(false)).toEqual(['AT RISK']);
  expect(wordOf(true)).toEqual(['OOM-KILLED']);
  expect(wordOf(false, [killOf(snapshot, { name: 'web' })])).toEqual(['OOM-KILLED']);
  expect(wordOf(false, [killOf(snapshot, { name: 'web', uid: 'of-an-earlier-pod' })])).toEqual(['AT RISK']);
});
