import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { WorkloadHistory } from '../../../src/explain/sizing/history.ts';
import { createLedgerReader } from '../../../src/sources/ledger/reader.ts';
import { lastingClient } from '../../sources/revised-cluster.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { podOf } from '../ranking/sample-snapshot.ts';
import { refreshAt, windowOver } from './window-case.ts';

const windowMs = 24 * hourMs;
const nowMs = fixedMoment();
const ended = (reason: 'OOMKilled' | 'Error', ...hoursAgo: number[]) =>
  hoursAgo.map((hours) => ({ atMs: nowMs - hours * hourMs, reason }));

function podNamed(name: string, workload: string, rest: Partial<PodSpec>): PodSpec {
  return {
    namespace: 'shop',
    name,
    node: 'n1',
    owner: { kind: 'StatefulSet', name: workload },
    containers: [{ request: mi(100), limit: mi(200) }],
    ...rest,
  };
}

const restarting = (name: string, restarts: ReturnType<typeof ended>, rest: Partial<PodSpec> = {}): PodSpec =>
  podNamed(`${name}-0`, name, { containers: [{ request: mi(100), limit: mi(200), restarts }], ...rest });

const cluster = {
  ...clusterOf({
    nowMs,
    nodes: [{ name: 'n1' }],
    pods: [
      restarting('killed', ended('OOMKilled', 20, 9, 2)),
      restarting('crashing', ended('Error', 20, 9, 2)),
      // The reason stays for as long as the container does not end again.
      restarting('killed-long-ago', ended('OOMKilled', 40)),
      restarting('relapsed', ended('OOMKilled', 40, 2)),
      restarting('mixed', [...ended('Error', 20, 15), ...ended('OOMKilled', 9), ...ended('Error', 2)]),
      restarting('gone', ended('OOMKilled', 9), { deletedMs: nowMs - 5 * hourMs }),
      restarting('rolled-out', ended('OOMKilled', 9), {
        owner: { kind: 'ReplicaSet', name: 'rolled-out-5d4c' },
        workload: { kind: 'Deployment', name: 'rolled-out' },
        deletedMs: nowMs - 5 * hourMs,
      }),
      restarting('nightly', ended('OOMKilled', 9), {
        owner: { kind: 'Job', name: 'nightly-28000000' },
        workload: { kind: 'CronJob', name: 'nightly' },
        deletedMs: nowMs - 5 * hourMs,
      }),
      restarting('killed-at-start', [{ atMs: nowMs - 9 * hourMs, reason: 'OOMKilled' }], {
        createdMs: nowMs - 9 * hourMs - 3 * minuteMs,
      }),
      restarting('raised', ended('OOMKilled', 9), { deletedMs: nowMs - 5 * hourMs }),
      podNamed('raised-1', 'raised', { containers: [{ request: mi(100), limit: mi(800) }] }),
      restarting('resting', ended('OOMKilled', 9), { deletedMs: nowMs - 8 * hourMs }),
      podNamed('resting-1', 'resting', {
        createdMs: nowMs - 7 * hourMs,
        deletedMs: nowMs - 5 * hourMs,
        containers: [{ request: mi(100), limit: mi(800) }],
      }),
      restarting('renamed', ended('OOMKilled', 9), { deletedMs: nowMs - 5 * hourMs }),
      podNamed('renamed-1', 'renamed', {
        containers: [{ name: 'server', request: mi(100), limit: mi(200) }],
      }),
      podNamed('once-0', 'once', { deletedMs: nowMs - 5 * hourMs }),
      podNamed('ended-long-ago-0', 'ended-long-ago', {}),
      podNamed('meshed-0', 'meshed', {}),
      podNamed('migrating-0', 'migrating', {}),
      podNamed('never-started-0', 'never-started', {}),
      podNamed('resized-0', 'resized', { containers: [{ request: mi(100) }] }),
      podNamed('shrunk-0', 'shrunk', { containers: [{ limit: mi(200), usage: mi(400) }] }),
      podNamed('calm-0', 'calm', {}),
      ...Object.entries({ full: 210, absurd: 400 }).map(([name, usage]) =>
        podNamed(`${name}-0`, name, { containers: [{ request: mi(100), limit: mi(200), usage: mi(usage) }] }),
      ),
      podNamed('forking-0', 'forking', {}),
    ],
  }),
  autoscalers: [{ namespace: 'shop', name: 'scaler', target: { kind: 'StatefulSet', name: 'calm' } }],
};
/** Two child processes of forking-0 were killed in the window, and one before it. */
const stepMs = 5 * minuteMs;
const times = Array.from({ length: 577 }, (_, index) => nowMs - (576 - index) * stepMs);
const oomEvents: WrittenSeries = {
  labels: {
    __name__: 'container_oom_events_total',
    namespace: 'shop',
    pod: 'forking-0',
    container: 'main',
    id: '/kubepods/pod1/main',
  },
  timesMs: times,
  values: times.map((timeMs) => [30, 9, 2].filter((hours) => timeMs >= nowMs - hours * hourMs).length),
};
/** A series of a container in kube-state-metrics, by the hours before now. Undefined = no sample. */
function stateOf(
  metric: string,
  labels: object,
  valueAt: (hoursAgo: number) => number | undefined,
): WrittenSeries {
  const valueOfTime = (timeMs: number) => valueAt((nowMs - timeMs) / hourMs);
  const timesMs = times.filter((timeMs) => valueOfTime(timeMs) !== undefined);
  return {
    labels: { __name__: `kube_pod_${metric}`, namespace: 'shop', container: 'other', ...labels },
    timesMs,
    values: timesMs.map((timeMs) => valueOfTime(timeMs) ?? 0),
  };
}
const since = (hours: number) => (hoursAgo: number) => (hoursAgo <= hours ? 1 : undefined);
const killedNineHoursAgo = (family: string, pod: string, limitAt: (hoursAgo: number) => number) => [
  stateOf(`${family}_status_restarts_total`, { pod }, (hoursAgo) => Number(hoursAgo <= 9)),
  stateOf(`${family}_status_last_terminated_reason`, { pod, reason: 'OOMKilled' }, since(9)),
  stateOf(`${family}_resource_limits`, { pod, resource: 'memory' }, limitAt),
];
const otherKills = [
  stateOf('container_resource_limits', { pod: 'shrunk-0', resource: 'memory' }, (hoursAgo) =>
    mi(hoursAgo > 9 ? 900 : 10),
  ),
  stateOf('container_status_terminated_reason', { pod: 'once-0', reason: 'OOMKilled' }, since(9)),
  stateOf('container_resource_limits', { pod: 'once-0', resource: 'memory' }, () => mi(300)),
  stateOf('container_status_terminated_reason', { pod: 'ended-long-ago-0', reason: 'OOMKilled' }, since(40)),
  stateOf('init_container_info', { pod: 'meshed-0', restart_policy: 'Always' }, () => 1),
  ...killedNineHoursAgo('init_container', 'meshed-0', () => mi(64)),
  ...killedNineHoursAgo('init_container', 'migrating-0', () => mi(256)),
  stateOf(
    'init_container_status_terminated_reason',
    { pod: 'never-started-0', reason: 'OOMKilled' },
    since(9),
  ),
  ...killedNineHoursAgo('container', 'resized-0', (hoursAgo) => mi(hoursAgo <= 9 ? 900 : 400)),
];
const keyOf = (name: string, kind = 'StatefulSet') => ({ cluster: undefined, namespace: 'shop', kind, name });

describe('the inputs of recommended requests, in a real Prometheus', () => {
  let prometheus: TestPrometheus;
  let historyOf: (name: string, kind?: string) => WorkloadHistory;
  beforeAll(async () => {
    prometheus = await startPrometheusWith([
      // The cgroups of the demo's pods know nothing of the containers in `otherKills`.
      ...[
        ...seriesOf(cluster, {
          startMs: nowMs - 48 * hourMs,
          endMs: nowMs,
          recentMs: windowMs,
          stateStepMs: minuteMs,
        }),
      ].filter(({ labels }) => !/max_usage|spec_memory_limit/.test(labels.__name__ ?? '')),
      oomEvents,
      ...otherKills,
    ]);
    const pods = cluster.pods
      .filter(({ deletedMs }) => deletedMs === undefined)
      .map(({ namespace, name, uid, workload }) => podOf({ namespace, name, uid, workload }));
    const client = lastingClient(prometheus.url);
    const ledger = createLedgerReader({ client, scope: plainScope, windowMs });
    await ledger.advance(refreshAt(nowMs, pods)).finally(client.close);
    const history = await ledger.read(nowMs, (read) => read);
    historyOf = (name, kind) =>
      history.ofWorkload(
        keyOf(name, kind),
        pods.filter(({ workload }) => workload.name === name),
      );
  });
  afterAll(() => prometheus.stop());

  test.each<[string, string, number, string?]>([
    ['every OOM kill of the window counts', 'killed', 3],
    ['a kill in the first minutes of a pod counts', 'killed-at-start', 1],
    ['other terminations do not count', 'crashing', 0],
    ['a kill before the window does not count, even if its reason is still exported', 'killed-long-ago', 0],
    ['only the kills of a container that ended for several reasons count', 'mixed', 1],
    ['a deleted pod counts for its workload', 'gone', 1],
    ['the pod of a deleted ReplicaSet counts for its Deployment', 'rolled-out', 1, 'Deployment'],
    ['the pod of a deleted Job counts for its CronJob', 'nightly', 1, 'CronJob'],
    ['a killed child process counts, even if its container keeps running', 'forking', 2],
    ['a kill without a restart counts', 'once', 1],
    ['a pod that ended before the window does not count', 'ended-long-ago', 0],
    ['a killed sidecar counts', 'meshed', 1],
    ['a killed init container counts', 'migrating', 1],
    ['an init container that was killed without a restart counts', 'never-started', 1],
    ['a workload without kills has none', 'calm', 0],
  ])('%s', (_what, name, kills, kind) => {
    expect(historyOf(name, kind).facts.oomKills).toBe(kills);
  });

  test.each([
    ['killed', 200, false],
    ['killed-at-start', 200, false],
    ['once', 300, false],
    ['meshed', 64, false],
    ['raised', 200, true],
    ['resized', 400, true],
    ['resting', 200, true],
    ['gone', 200, false],
    ['renamed', 200, false],
  ])('the kills of %s have the limit of their time', (name, limitMi, isLimitRaised) => {
    expect(historyOf(name).facts.killedContainers).toMatchObject([
      { limitBytes: mi(limitMi), isLimitRaised },
    ]);
  });

  test.each([
    ['full', undefined],
    ['absurd', true],
    ['shrunk', undefined],
  ])('the peak of %s is above every limit that it had: %s', (name, isAbove) => {
    expect(historyOf(name).facts.isPeakAboveLimit).toBe(isAbove);
  });

  test('the kills of an init container stay open, and raise no other container', () => {
    expect(historyOf('migrating').facts).toMatchObject({
      killedContainers: [{ byHand: 'init' }],
      killedByHand: 'init',
      areKillsFixed: undefined,
      killedAtLimitBytes: undefined,
    });
  });

  test('the kills of a renamed container count for its new name', () => {
    expect(historyOf('renamed').facts.killedContainers).toMatchObject([{ name: 'server' }]);
  });

  test('a memory autoscaler is found only at its target', () => {
    expect(['calm', 'killed'].map((name) => historyOf(name).facts.hasMemoryAutoscaler)).toEqual([
      true,
      false,
    ]);
  });
});

test.each([
  ['none if no container restarted', () => 0, 0],
  ['unknown if a container restarted', () => 1, undefined],
  ['unknown if a deleted one restarted', (hoursAgo: number) => (hoursAgo > 5 ? 1 : undefined), undefined],
])('without termination reasons, OOM kills are %s', async (_name, restartsAt, kills) => {
  const prometheus = await startPrometheusWith([
    stateOf('container_status_restarts_total', { pod: 'calm-0' }, () => 0),
    stateOf('container_status_restarts_total', { pod: 'other-0' }, restartsAt),
  ]);
  const known = await windowOver(prometheus.url, { windowMs })
    .update(refreshAt(nowMs, []))
    .finally(() => prometheus.stop());
  expect([known.problems, known.ofWorkload(keyOf('calm'), []).facts.oomKills]).toEqual([[], kills]);
});

test('OOM kills are unknown without the restarts of containers', async () => {
  const prometheus = await startPrometheusWith([
    stateOf('container_status_last_terminated_reason', { pod: 'other-0', reason: 'Error' }, () => 1),
  ]);
  const known = await windowOver(prometheus.url, { windowMs })
    .update(refreshAt(nowMs, []))
    .finally(() => prometheus.stop());
  expect(known.ofWorkload(keyOf('calm'), []).facts.oomKills).toBeUndefined();
});
