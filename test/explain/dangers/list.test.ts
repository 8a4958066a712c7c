import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { deletePod } from '../../../src/explain/advice/remedies/commands.ts';
import { withAlertState } from '../../../src/explain/dangers/alert-state.ts';
import type { WatchedSnapshot } from '../../../src/explain/dangers/danger.ts';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { furtherSteps, stepFor } from '../../../src/explain/dangers/steps.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import { withSignalRows } from '../../../src/rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { isDanger, worstSignal } from '../../../src/rank/ranking/worst-signal.ts';
import { dangerListOf } from '../../../src/show/answers/incidents/dangers.ts';
import { podOf } from '../../rank/ranking/sample-snapshot.ts';
import { arbitraryCluster, calmNodes, clusterWith, Mi, type NodeFacts } from './sample-clusters.ts';

const linesOf = (snapshot: WatchedSnapshot): string[] =>
  dangerListOf(snapshot).dangers.map(
    ({ whenText, subject, problem }) => `${whenText}: ${subject} ${problem}`,
  );
const firstOf = (snapshot: WatchedSnapshot) => dangerListOf(snapshot).dangers[0];
const commandsOf = (snapshot: Snapshot): string[] =>
  findDangers(snapshot).flatMap((danger) =>
    [stepFor(danger, snapshot), ...furtherSteps(danger, snapshot)].flatMap((one) => one?.command ?? []),
  );

const bySystem: NodeFacts = {
  name: 'n1',
  system: 3650,
  pods: [
    { name: 'small', request: 0 },
    { name: 'b', memory: 200, request: 300 },
  ],
};
const byPod: NodeFacts = {
  name: 'n1',
  pods: [
    { name: 'small', request: 0 },
    { name: 'hog', memory: 3650, priority: 1000 },
  ],
};
const spool = { name: 'spool', disk: 3000, priority: 1000, workload: { kind: 'Pod', name: 'spool' } };
const fullDisk: NodeFacts = { name: 'n2', disk: 50, pods: [{ name: 'scratch' }, spool] };

function growingCluster({
  kind,
  hourly,
  grower,
}: {
  kind: string;
  hourly: number;
  grower?: string | undefined;
}): Snapshot {
  const hog = { name: 'hog', memory: 3500, priority: 1000, workload: { kind, name: 'hog' } };
  const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'small', request: 0 }, hog] });
  const podKey = grower && joinKey(undefined, 'default', grower);
  const growth = { hourly: hourly * Mi, expected: hourly * Mi, ending: 0, podKey };
  return { ...snapshot, nodes: snapshot.nodes.map((node) => withSignalRows({ ...node, growth })) };
}

function endOf(snapshot: Snapshot, minutesAgo: number, facts: Partial<PodEnd>): PodEnd {
  const beforeMs = snapshot.evaluatedAtMs - minutesAgo * 60_000;
  return {
    cluster: undefined,
    namespace: 'default',
    name: 'gone',
    uid: undefined,
    node: 'n1',
    afterMs: beforeMs,
    beforeMs,
    isScraped: true,
    cause: 'evicted',
    evidence: 'status',
    signal: 'memory.available',
    ...facts,
  };
}

describe('the list', () => {
  test('is empty for a healthy cluster', () => {
    expect(linesOf(clusterWith(...calmNodes))).toEqual([]);
  });

  test('is sorted by time to impact', () => {
    const limited = [
      { name: 'cache', limitLeft: 20 },
      { name: 'slow', limitLeft: 90, secondsLeft: 3000 },
      { name: 'fast', limitLeft: 200, secondsLeft: 300 },
      { name: 'logs', disk: 90, storageLimit: 100 },
    ];
    const snapshot = clusterWith(
      { name: 'a', pods: limited },
      { name: 'b', system: 3750, pods: [{ name: 'web' }] },
      fullDisk,
      { ...byPod, name: 'z' },
    );
    expect(linesOf({ ...snapshot, recentEnds: [endOf(snapshot, 5, { node: 'a' })] })).toEqual([
      'now: z out of memory',
      'now: n2 disk full',
      'in ~5 min: default/fast 200 MiB left until an OOM kill',
      'in ~50 min: default/slow 90 MiB left until an OOM kill',
      'tight: b 50 MiB of memory left',
      'tight: default/logs 10 MiB of its storage left',
      '5 min ago: a evicted 1 pod',
      'steady: default/cache 20 MiB left until an OOM kill',
    ]);
  });

  test.each([
    { hourly: 600, wantWhen: 'in ~15 min' },
    { hourly: 0, wantWhen: 'steady' },
  ])('dates a tight node that grows by $hourly Mi an hour: $wantWhen', ({ hourly, wantWhen }) => {
    const snapshot = clusterWith({ name: 'n1', system: 3650, pods: [{ name: 'web' }] });
    const growth = { hourly: hourly * Mi, expected: hourly * Mi, ending: 0 };
    const nodes = snapshot.nodes.map((node) => withSignalRows({ ...node, growth }));
    expect(linesOf({ ...snapshot, nodes })).toEqual([`${wantWhen}: n1 150 MiB of memory left`]);
  });

  test('believes a node that reports disk pressure', () => {
    const snapshot = clusterWith({ name: 'n1', conditions: ['DiskPressure'], pods: [{ name: 'web' }] });
    expect(linesOf(snapshot)).toEqual(['now: n1 reports DiskPressure']);
  });

  test('does not believe a report of memory pressure, which outlasts the shortage', () => {
    const snapshot = clusterWith({ name: 'n1', conditions: ['MemoryPressure'], pods: [{ name: 'web' }] });
    expect(linesOf(snapshot)).toEqual(['tight: n1 reports MemoryPressure']);
  });

  test('expects an eviction soon after a soft threshold is met', () => {
    const snapshot = clusterWith({ name: 'n1', system: 3650, pods: [{ name: 'web' }] });
    const softThreshold = { headroomBytes: -Mi, gracePeriod: '1m' };
    const nodes = snapshot.nodes.map((node) => withSignalRows({ ...node, softThreshold }));
    expect(linesOf({ ...snapshot, nodes })).toEqual(['soon: n1 past its soft memory threshold']);
  });

  test('has a hung node once, for memory', () => {
    const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'web' }] });
    const lastShortage = { atMs: snapshot.evaluatedAtMs, availableBytes: Mi };
    const nodes = snapshot.nodes.map((one) => ({ ...one, node: { ...one.node, lastShortage } }));
    expect(linesOf({ ...snapshot, nodes })).toEqual(['now: n1 silent since it ran short of memory']);
  });

  test('names all pods that must go to end a shortage', () => {
    const pods = ['a', 'b', 'c', 'd'].map((name, priority) => ({ name, priority, memory: 40, request: 0 }));
    const [danger] = findDangers(clusterWith({ name: 'n1', system: 3800, pods }));
    expect(danger?.hit.map(({ name }) => name)).toEqual(['a', 'b']);
  });

  test('folds replicas', () => {
    const workload = { kind: 'Deployment', name: 'api' };
    const pods = [3000, 300].map((secondsLeft) => ({
      name: `api-${secondsLeft}`,
      workload,
      limitLeft: 50,
      secondsLeft,
    }));
    expect(dangerListOf(clusterWith({ name: 'n1', pods })).dangers).toMatchObject([
      { subject: 'default/api', secondsLeft: 300, hitText: '2 pods of default/api' },
    ]);
  });

  test('has an entry for a node exactly if its state is evicting or tight', async () => {
    await fc.assert(
      fc.property(arbitraryCluster, (snapshot) => {
        const listed = findDangers(snapshot).flatMap(({ workload, node }) => (workload ? [] : node));
        const inDanger = snapshot.nodes.filter((node) => isDanger(worstSignal(node).state));
        expect(new Set(listed)).toEqual(new Set(inDanger.map(({ node }) => node.name)));
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  test('names what it does not know', () => {
    const list = dangerListOf(clusterWith({ name: 'n1', notReady: 'Unknown', pods: [{ name: 'web' }] }));
    expect(list).toMatchObject({ dangers: [], unknownNodes: [{ node: 'n1' }], areEndsKnown: false });
  });
});

describe('evictions and kills', () => {
  test('leave the list after an hour', () => {
    const snapshot = clusterWith(...calmNodes);
    const recentEnds = [59, 61].map((minutes) => endOf(snapshot, minutes, { name: `gone-${minutes}` }));
    expect(firstOf({ ...snapshot, recentEnds })).toMatchObject({
      hit: [{ pod: 'gone-59' }],
      cause: { name: 'memory' },
      step: { command: 'kubectl evictrank evictions default/gone-59' },
    });
  });

  test('join the danger that still causes them', () => {
    const snapshot = clusterWith(byPod, { name: 'n3', pods: [{ name: 'cache', limitLeft: 20 }] });
    const kill = { cause: 'oom_killed', workload: { kind: 'Deployment', name: 'cache' } } as const;
    const recentEnds = [endOf(snapshot, 2, {}), endOf(snapshot, 9, kill)];
    expect(dangerListOf({ ...snapshot, recentEnds }).dangers).toMatchObject([
      { kind: 'memory', when: 'now', ends: 1 },
      { kind: 'memory_limit', when: 'any_time', ends: 1 },
    ]);
  });

  test('stay apart from a shortage of another resource, or one that evicts nothing now', () => {
    const kindsOf = (snapshot: Snapshot, signal: string) =>
      findDangers({ ...snapshot, recentEnds: [endOf(snapshot, 2, { signal })] }).map(({ kind }) => kind);
    const tight = clusterWith({ name: 'n1', system: 3750, pods: [{ name: 'web' }] });
    expect(kindsOf(clusterWith(byPod), 'nodefs.available')).toEqual(['memory', 'evicted']);
    const pressed = clusterWith({ name: 'n1', conditions: ['DiskPressure'], pods: [{ name: 'web' }] });
    expect(kindsOf(pressed, 'nodefs.available')).toEqual(['disk']);
    expect(kindsOf(pressed, 'pid.available')).toEqual(['disk', 'evicted']);
    expect(kindsOf(tight, 'memory.available')).toEqual(['memory', 'evicted']);
  });
});

describe('the cause and the steps', () => {
  test.each([
    { name: 'other nodes', others: calmNodes, wantBasis: 'typical: 200 MiB' },
    { name: 'its reservation, if it is read alone', others: [], wantBasis: 'reserved: 100 MiB' },
  ])('are about system services that use far more than $name', ({ others, wantBasis }) => {
    const snapshot = clusterWith(bySystem, ...others);
    expect(firstOf(snapshot)).toMatchObject({
      cause: { sentence: `System services use 3.6 GiB (${wantBasis}).` },
      hitText: 'default/small',
    });
    expect(commandsOf(snapshot)).toEqual([
      'kubectl debug node/n1 -it --image=busybox -- top -m',
      'kubectl cordon n1',
    ]);
  });

  test('name the pod over its request, and offer the cordon if it is not known to grow', () => {
    expect(firstOf(clusterWith(byPod))).toMatchObject({
      cause: { sentence: 'default/hog uses 3.6 GiB, but requests only 100 MiB.' },
      hitText: 'default/small',
      step: { command: 'kubectl cordon n1' },
    });
  });

  test.each([
    { usage: 'is steady', hourly: 0, kind: 'Deployment', wantCommand: 'kubectl evictrank default/hog' },
    {
      usage: 'grows in that pod',
      hourly: 900,
      grower: 'hog',
      kind: 'Deployment',
      wantCommand: 'kubectl cordon n1',
    },
    { usage: 'grows in a Job', hourly: 900, grower: 'hog', kind: 'Job', wantCommand: 'kubectl cordon n1' },
    {
      usage: 'grows in another pod',
      hourly: 900,
      grower: 'small',
      kind: 'Deployment',
      wantCommand: 'kubectl cordon n1',
    },
  ])('follow the growth: if usage $usage, $wantCommand', ({ hourly, grower, kind, wantCommand }) => {
    expect(firstOf(growingCluster({ kind, hourly, grower }))?.step?.command).toBe(wantCommand);
  });

  test.each(['StatefulSet', 'DaemonSet', 'Deployment', 'Pod'])(
    'delete a growing pod of a %s only after the cordon',
    (kind) => {
      expect(commandsOf(growingCluster({ kind, hourly: 900, grower: 'hog' }))).toEqual([
        'kubectl cordon n1',
        ...(kind === 'Pod' ? ['kubectl delete pod -n default small'] : []),
        'kubectl delete pod -n default hog',
        ...(kind === 'Pod' ? [] : ['kubectl delete pod -n default small']),
      ]);
    },
  );

  test('delete no pod first', async () => {
    for (const snapshot of await fc.sample(arbitraryCluster, { seed: 5, numRuns: 60 }))
      for (const danger of findDangers(snapshot))
        expect(stepFor(danger, snapshot)?.kind).not.toBe('delete_pod');
  });

  test('delete no pod on old samples, which may be those of an earlier pod of that name', () => {
    const snapshot = growingCluster({ kind: 'StatefulSet', hourly: 900, grower: 'hog' });
    expect(commandsOf({ ...snapshot, storeLagSeconds: 1200 })).toEqual(['kubectl cordon n1']);
  });

  test('name the cluster of a deletion in a fleet', () => {
    const snapshot = clusterWith(byPod);
    const pod = podOf({ name: 'postgres-0', cluster: 'staging' });
    expect(deletePod(pod, 'frees memory', snapshot)[0]?.effect).toContain(
      'Run it only in the cluster staging',
    );
  });

  test('put a deletion that cannot be undone last, behind the safe way', () => {
    const snapshot = clusterWith(fullDisk);
    expect(firstOf(snapshot)?.cause.sentence).toBe('default/spool holds 2.9 GiB.');
    expect(commandsOf(snapshot)).toEqual([
      'kubectl exec -it -n default spool -- sh',
      'kubectl cordon n2',
      'kubectl delete pod -n default spool',
    ]);
  });

  test.each([
    {
      conditions: [],
      wantCommand: 'kubectl debug node/n1 -it --image=busybox -- chroot /host du -xh --max-depth=2 /var',
    },
    { conditions: ['DiskPressure'], wantCommand: 'ssh n1 sudo du -xh --max-depth=2 /var' },
  ] as const)('use a debug pod only if the kubelet admits it: $conditions', ({ conditions, wantCommand }) => {
    const snapshot = clusterWith({ name: 'n1', disk: 550, conditions, pods: [{ name: 'web' }] });
    expect(firstOf(snapshot)).toMatchObject({
      cause: { type: 'outside_pods' },
      step: { command: wantCommand },
    });
  });

  test('never start with a deletion, and have none for the past', async () => {
    await fc.assert(
      fc.property(arbitraryCluster, (snapshot) => {
        for (const { step } of dangerListOf(snapshot).dangers)
          expect(step?.command ?? '').not.toContain('delete');
        expect(commandsOf({ ...snapshot, isPast: true })).toEqual([]);
      }),
      { seed: 2, numRuns: 60 },
    );
  });
});

test("a node in an eviction loop has the kubelet's count, like its alert", () => {
  const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'web' }] });
  const rise = { cluster: undefined, node: 'n1', signal: 'memory.available', count: 180 };
  const unattributed = [
    { ...rise, afterMs: snapshot.evaluatedAtMs - 60_000, beforeMs: snapshot.evaluatedAtMs },
  ];
  const served = withAlertState(snapshot, { evictions: [endOf(snapshot, 5, {})], unattributed, kills: [] });
  expect(dangerListOf(served).dangers).toMatchObject([{ problem: 'evicted 181 pods', ends: 181 }]);
  expect(served.alertState?.evictions).toMatchObject([{ count: 181 }]);
});
