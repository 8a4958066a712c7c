/** Over generated days, a running service says at every step what a fresh review says, or abstains with a reason. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { clusterOf } from '../support/cluster.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../support/review.ts';
import { ago, nowMs, service, withExporterDown } from './world.ts';

const changes = [
  'restart',
  'rollout',
  'rollback',
  'resize',
  'remove',
  'add',
  'rename',
  'kill',
  'spike',
] as const;
const kinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'Stack'] as const;

/** The window is a week. Changes happen in the eight days before the end, and the service runs for the last two. */
const [oldestHours, servedHours] = [220, 48];
const minutesAgo = (most: number) => fc.integer({ min: 10, max: most * 60 });

const workloads = fc.noBias(
  fc.record({
    need: fc.integer({ min: 100, max: 2000 }),
    request: fc.integer({ min: 50, max: 300 }),
    events: fc.array(
      fc.tuple(fc.constantFrom(...changes), fc.oneof(minutesAgo(192), minutesAgo(servedHours))),
      {
        minLength: 2,
        maxLength: 5,
      },
    ),
  }),
);
type Workload = typeof workloads extends fc.Arbitrary<infer Value> ? Value : never;

interface Generation {
  fromMs: number;
  revision: number;
  containers: ContainerSpec[];
  /** A resize in place, which `withResizes` applies. */
  resizedAtMs?: number;
}

function generationsOf({ need, request, events }: Workload): Generation[] {
  const daily = (atMs: number) => mi(Math.round(need * (atMs % dayMs < 5 * hourMs ? 1 : 0.7)));
  const app = {
    name: 'app',
    request: mi(Math.round((need * request) / 100)),
    limit: mi(need * 4),
    usage: daily,
  };
  const all: Generation[] = [{ fromMs: ago(999), revision: 0, containers: [app, sidecar('log')] }];
  let earliestMs = 0;
  for (const [i, [change, minutes]] of events.toSorted((a, b) => b[1] - a[1]).entries()) {
    const fromMs = Math.max(nowMs - minutes * minuteMs, earliestMs) + 17_000;
    const last = all.at(-1) as Generation;
    const [first = app, ...others] = last.containers.map((one) => ({ ...one, restarts: [] }));
    const next = (containers: ContainerSpec[], revision = i + 1) =>
      all.push({ fromMs, revision, containers });
    const own = last.containers[0] as ContainerSpec;
    const usage = own.usage as typeof daily;
    const effects: Record<typeof change, () => unknown> = {
      restart: () => next([first, ...others], last.revision),
      rollout: () => next([{ ...first, request: mi(need * 2) }, ...others]),
      rollback() {
        next([{ ...first, usage: () => mi(need * 3) }, ...others]);
        all.push({
          ...last,
          resizedAtMs: 0,
          containers: [first, ...others],
          fromMs: fromMs + 100 * minuteMs,
        });
      },
      resize: () => Object.assign(last, { resizedAtMs: fromMs }),
      remove: () => next([first]),
      add: () => next([first, ...others, sidecar(`proxy${i}`)]),
      rename: () => next([{ ...first, name: `app${i}` }, ...others]),
      kill: () =>
        Object.assign(own, { restarts: [...(own.restarts ?? []), { atMs: fromMs, reason: 'OOMKilled' }] }),
      spike: () =>
        Object.assign(own, {
          usage: (atMs: number) => usage(atMs) * (Math.abs(atMs - fromMs) < 4 * minuteMs ? 1.25 : 1),
        }),
    };
    effects[change]();
    earliestMs = fromMs + 120 * minuteMs;
  }
  return all.filter(({ fromMs }) => fromMs < nowMs);
}

function sidecar(name: string): ContainerSpec {
  return { name, request: mi(20), limit: mi(200), usage: mi(60) };
}

function podsOf(generations: readonly Generation[], index: number) {
  const [name, kind] = [`w${index}`, kinds[index % kinds.length] as (typeof kinds)[number]];
  return generations.map(({ fromMs, revision, containers, resizedAtMs }, i) => {
    const suffix = {
      Deployment: `r${revision}-x${i}`,
      StatefulSet: '0',
      DaemonSet: `x${i}`,
      Stack: 'head-0',
    }[kind];
    const pod: PodSpec = {
      namespace: 'shop',
      name: `${name}-${suffix}`,
      incarnation: String(i),
      node: 'n1',
      owner: kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-r${revision}` } : { kind, name },
      workload: { kind, name },
      containers: containers.map((one) => ({ ...one, image: `${one.name}:${revision}` })),
      createdMs: fromMs,
      deletedMs: generations[i + 1]?.fromMs,
    };
    return { pod, resizedAtMs };
  });
}

/** Halves the requests of a pod from a time on. */
function withResizes(series: WrittenSeries, resizes: ReadonlyMap<string, number | undefined>): WrittenSeries {
  const { __name__: metric, uid = '', resource } = series.labels;
  const atMs = resizes.get(uid);
  if (!atMs || metric !== 'kube_pod_container_resource_requests' || resource !== 'memory') return series;
  return {
    ...series,
    values: series.values.map((bytes, i) => ((series.timesMs[i] ?? 0) >= atMs ? bytes / 2 : bytes)),
  };
}

const failingQueries = ['pod_peak', 'container_peak', 'pod_specs', 'oom_kill_history', 'oom_kill_evidence'];
const steps = fc.noBias(
  fc.record({
    minutes: fc.oneof(fc.integer({ min: 5, max: 20 }), fc.integer({ min: 30, max: 400 })),
    fails: fc.oneof({ weight: 5, arbitrary: fc.constant('') }, fc.constantFrom(...failingQueries)),
    restarts: fc.integer({ min: 0, max: 5 }).map((one) => one === 0),
  }),
);

test('a running service equals a fresh review at every step', async () => {
  const planned = fc.sample(workloads, 20).flatMap((one, i) => podsOf(generationsOf(one), i));
  const nodes = [{ name: 'n1', capacityBytes: mi(1_000_000) }];
  const cluster = clusterOf({ nowMs, nodes, pods: planned.map(({ pod }) => pod) });
  const resizes = new Map(cluster.pods.map(({ uid }, i) => [uid, planned[i]?.resizedAtMs]));
  const gaps = fc
    .sample(fc.noBias(fc.integer({ min: 2, max: 90 })), 3)
    .map((minutes, i) => [ago(100 - 40 * i), ago(100 - 40 * i) + minutes * minuteMs] as const);
  const period = {
    startMs: ago(oldestHours),
    endMs: nowMs,
    usageStepMs: 4 * minuteMs,
    recentMs: servedHours * hourMs,
  };
  const all = [...seriesOf(cluster, period)].map((series) => withResizes(series, resizes));
  const { url, stop } = await startPrometheusWith(withExporterDown(all, gaps));
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-'));
  onTestFinished(() => stop().then(() => rmSync(folder, { recursive: true })));

  const flags = { 'window.file': join(folder, 'window') };
  let timeMs = ago(servedHours - 1);
  let running = await service(url, timeMs, flags);
  const counts = { equal: 0, late: 0, killed: 0, lowered: 0 };
  for (const { minutes, fails, restarts } of fc.sample(steps, 24)) {
    timeMs += minutes * minuteMs;
    if (timeMs > nowMs) break;
    if (gaps.some(([downMs, upMs]) => timeMs >= downMs && timeMs < upMs + 5 * minuteMs)) continue;
    if (restarts) {
      await running.refresher.ledger.save();
      running = await service(url, timeMs - minuteMs * 5, flags).catch(() => running);
    }
    running.wire.fails = (id) => id === fails;
    const snapshot = await running.at(timeMs);
    const text = await commandOutput(timeMs, ['review', '-A', '--output=json', `--prometheus.url=${url}`]);
    const fresh = new Map((JSON.parse(text) as ReviewJson).workloads.map((one) => [one.workload, one]));
    for (const own of snapshot.workloads) {
      const { oomKills, peakBytes, recommendedRequestBytes, confidence } = fresh.get(own.workload.name) ?? {};
      const where = `${own.workload.name}, ${(nowMs - timeMs) / minuteMs} minutes before the end`;
      if (own.missingEvidence === 'history_late') {
        counts.late++;
        expect(
          snapshot.problems.map(({ subject }) => subject),
          where,
        ).toContainEqual(expect.stringMatching(/pod_peak|workloads/));
        expect(own.recommendedRequestBytes ?? Infinity, where).toBeGreaterThanOrEqual(own.requestBytes ?? 0);
        continue;
      }
      const said = [own.oomKills, own.peakBytes, own.recommendedRequestBytes, own.confidence];
      expect(
        said.map((one) => one ?? null),
        where,
      ).toEqual([oomKills, peakBytes, recommendedRequestBytes, confidence]);
      counts.equal++;
      counts.killed += Number(Boolean(oomKills));
      counts.lowered += Number((recommendedRequestBytes ?? Infinity) < (own.requestBytes ?? 0));
    }
  }
  expect(
    Object.values(counts).every((count) => count > 0) && counts.equal > counts.late,
    JSON.stringify(counts),
  ).toBe(true);
});
