import { afterAll, describe, expect, it } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import {
  afterFailure,
  type RecentEnds,
  type ServedSnapshot,
  withAlertState,
} from '../../../src/explain/dangers/alert-state.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import type { PlanEntry } from '../../../src/explain/sizing/plan-entry.ts';
import type { Node } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { firingSteps, scrapesOf } from '../../show/alerts/timeline.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const near = 'EvictrankNodeNearEviction';
const critical = 'EvictrankNodeUnderMemoryPressure';
const evicted = 'EvictrankPodsEvicted';
const killed = 'EvictrankWorkloadOomKilled';
const over = 'EvictrankWorkloadOverRequest';
const below = 'EvictrankWorkloadFarBelowRequest';
const countdown = 'EvictrankContainerNearingLimit';
const timeOf = (minute: number) => 1_700_000_000_000 + minute * 60_000;

/** Near an eviction with less than 60 bytes left. */
const withLeft = (bytes: number) =>
  snapshotOf([nodeOf({ workingSetBytes: 1900 - bytes, pods: [podOf({ name: 'api' })] })]);
const healthy = withLeft(900);

/** Prometheus has answered that it lacks the samples, so the ratio alert counts whole hours. */
function byWholeHours(...args: Parameters<typeof snapshotOf>): Snapshot {
  const snapshot = snapshotOf(...args);
  const workloads = snapshot.workloads.map((workload) => ({
    ...workload,
    excess: workload.excess && { ...workload.excess, lacksSamples: true as const },
  }));
  return { ...snapshot, workloads };
}

const endAt = (minute: number, cause: PodEnd['cause']): PodEnd => ({
  ...podOf({ name: 'api' }),
  afterMs: timeOf(minute - 1),
  beforeMs: timeOf(minute),
  isScraped: true,
  cause,
  evidence: 'status',
});

async function firing(alert: string, scrapes: readonly string[], ...settings: string[]) {
  const { stdout } = await session.run('alerts', ...settings.map((one) => `--set=${one}`));
  return firingSteps(stdout, alert, scrapes);
}

describe.each([false, true])('the service and the rules together (compact: %s)', (isCompact) => {
  /** Two hours. Without a snapshot, the service is down, and forgets everything. */
  function serve(at: (minute: number) => Snapshot | undefined, endsAt = (_: number): RecentEnds => ({})) {
    const served: (ServedSnapshot | undefined)[] = [];
    for (let minute = 0; minute <= 120; minute++) {
      const snapshot = at(minute);
      served.push(
        snapshot &&
          withAlertState(
            { ...snapshot, evaluatedAtMs: timeOf(minute) },
            endsAt(minute),
            served.at(-1)?.alertState,
          ),
      );
    }
    return served;
  }
  const run = (...args: Parameters<typeof serve>) => scrapesOf(serve(...args), isCompact);
  /** The same, but every refresh after a minute fails. */
  function failAfter(last: number, ...args: Parameters<typeof serve>) {
    const served = serve(...args);
    const [stale = ''] = scrapesOf([afterFailure(served[last] as ServedSnapshot)], isCompact);
    return scrapesOf(served, isCompact).map((text, minute) =>
      minute <= last ? text : stale.replace('cluster_up 1', 'cluster_up 0'),
    );
  }
  const step = run((minute) => withLeft(minute >= 20 && minute < 50 ? 10 : 900));
  const leak = run((minute) => withLeft(Math.max(1, 300 - 10 * minute)));

  it('wait after a single step, but not for a leak', async () => {
    expect(await firing(near, step)).toEqual([[35, 109]]);
    expect(await firing(near, leak)).toEqual([[25, 120]]);
  });

  it('replace the wait and the hold with those of the user', async () => {
    expect(await firing(near, step, `${near}.for=3m`, `${near}.keepFiringFor=1m`)).toEqual([[23, 50]]);
    expect(await firing(near, leak, `${near}.for=20m`)).toEqual([[45, 120]]);
  });

  it('ignore short dips, unless they continue an alert', async () => {
    expect(
      await firing(
        near,
        run((minute) => withLeft(minute % 40 < 10 ? 10 : 900)),
      ),
    ).toEqual([]);
    expect(
      await firing(
        near,
        run((minute) => withLeft(minute < 20 || minute % 40 < 10 ? 10 : 900)),
      ),
    ).toEqual([[15, 120]]);
  });

  it('keep a warning through a restart', async () => {
    expect(
      await firing(
        near,
        run((minute) => (minute === 30 ? undefined : withLeft(10))),
      ),
    ).toEqual([[15, 120]]);
  });

  const stopped = run((minute) => (minute < 10 ? withLeft(-1) : undefined));
  const failing = 'evictrank_build_info 1\nevictrank_source_up 0';
  const unmeasured = snapshotOf([
    nodeOf({
      workingSetBytes: undefined,
      podsWorkingSetBytes: undefined,
      pods: [podOf({ name: 'api', usageBytes: undefined })],
    }),
  ]);
  it.each([
    ['is down', 'EvictrankAbsent', stopped],
    [
      'restarts again and again without data',
      'EvictrankStale',
      stopped.map((text, i) => text || (i % 6 < 3 ? failing : '')),
    ],
    [
      'has no data of the node',
      'EvictrankNodesNotRanked',
      run((minute) => (minute < 10 ? withLeft(-1) : unmeasured)),
    ],
  ])('keep a critical alert while evictrank %s, until %s fires', async (_, other, scrapes) => {
    const [[from, until = 0] = []] = await firing(critical, scrapes, `${critical}.keepFiringFor=0s`);
    expect(from).toBe(2);
    expect((await firing(other, scrapes))[0]?.[0]).toBeLessThan(until);
  });

  const withNode = (snapshot: Snapshot, facts: Partial<Node>): Snapshot => ({
    ...snapshot,
    nodes: snapshot.nodes.map((one) => ({ ...one, node: { ...one.node, ...facts } })),
  });
  const hung = withNode(unmeasured, { lastShortage: { atMs: timeOf(9), availableBytes: 9 } });
  const hanging = (minute: number) => (minute < 10 ? healthy : hung);

  it('keep the critical alert of a hung node while refreshes fail, and until EvictrankAbsent fires', async () => {
    expect(await firing(critical, failAfter(20, hanging))).toEqual([[12, 120]]);
    const scrapes = run((minute) => (minute <= 20 ? hanging(minute) : undefined));
    const [[, until = 0] = []] = await firing(critical, scrapes, `${critical}.keepFiringFor=0s`);
    expect((await firing('EvictrankAbsent', scrapes))[0]?.[0]).toBeLessThan(until);
  });

  it('do not call an absent service stale too', async () => {
    const scrapes = stopped.map((text, minute) => (minute === 40 ? (stopped[0] as string) : text));
    expect(await firing('EvictrankStale', scrapes)).toEqual([]);
  });

  it.each([
    ['recovers', healthy],
    ['is removed', snapshotOf([])],
  ])('end a critical alert five minutes after the node %s', async (_, after) => {
    expect(
      await firing(
        critical,
        run((minute) => (minute < 10 ? withLeft(-1) : after)),
      ),
    ).toEqual([[2, 14]]);
  });

  const eviction = (minute: number) => ({ evictions: minute < 10 ? [] : [endAt(10, 'evicted')] });
  it('report evictions, unless a critical alert does', async () => {
    const [brief = [], lasting = []] = [12, 16].map((end) =>
      run((minute) => withLeft(minute >= 10 && minute < end ? -1 : 900), eviction),
    );
    expect(await firing(evicted, brief)).toEqual([[15, 29]]);
    expect(await firing(evicted, lasting)).toEqual([]);
    for (const setting of ['enabled=false', 'for=30m'])
      expect(await firing(evicted, lasting, `${critical}.${setting}`)).toEqual([[15, 29]]);
  });

  it('report no evictions next to the alert of a hung node', async () => {
    expect(await firing(evicted, run(hanging, eviction))).toEqual([]);
  });

  it('let a replica whose refreshes fail neither repeat nor hide an eviction', async () => {
    expect(
      await firing(
        evicted,
        failAfter(20, () => healthy, eviction),
      ),
    ).toEqual([[15, 25]]);
    const named = (instance: string, text = '') =>
      text.replaceAll(
        /^(\w+)(?:\{(.+)\})? /gm,
        (_, name, rest = '') => `${name}{instance="${instance}",${rest}} `,
      );
    const stale = failAfter(9, () => withLeft(-1));
    const current = run(
      () => healthy,
      (minute) => ({ evictions: minute < 60 ? [] : [endAt(60, 'evicted')] }),
    );
    const both = current.map((text, minute) => named('a', stale[minute]) + named('b', text));
    expect(await firing(evicted, both)).toEqual([[65, 79]]);
  });

  const limit = { namespace: 'default', pod: 'api', container: 'app', anonymousBytes: 80, limitBytes: 100 };
  const growing = withNode(healthy, { nearMemoryLimits: [{ ...limit, secondsLeft: 900 }] });
  const growsUntil = (end: number, after: Snapshot | undefined) => (minute: number) =>
    minute < 10 ? healthy : minute < end ? growing : after;
  const killAt =
    (at: number, facts: Partial<PodEnd> = {}) =>
    (minute: number) => ({
      kills: minute < at ? [] : [{ ...endAt(at, 'oom_killed'), ...facts }],
    });

  it.each<[string, Parameters<typeof serve>, number[][]]>([
    ['ends at the kill', [growsUntil(30, healthy), killAt(30)], [[12, 29]]],
    ['ends at a kill during a pause', [growsUntil(30, healthy), killAt(33)], [[12, 32]]],
    ['ends with its pod', [growsUntil(30, snapshotOf([nodeOf({ pods: [] })]))], [[12, 29]]],
    ['outlasts the growth by ten minutes', [growsUntil(30, healthy)], [[12, 39]]],
    ['outlasts an earlier kill', [growsUntil(30, healthy), killAt(5)], [[12, 39]]],
    ["outlasts another pod's kill", [growsUntil(30, healthy), killAt(30, { name: 'b' })], [[12, 39]]],
    ['needs more than a short rise', [growsUntil(12, healthy)], []],
    ['survives pauses', [(minute) => (minute % 12 < 4 ? growing : healthy)], [[2, 120]]],
    ['survives restarts', [(minute) => (minute % 12 < 8 ? growing : undefined)], [[2, 120]]],
  ])('have a countdown that %s', async (_, args, periods) => {
    expect(await firing(countdown, run(...args))).toEqual(periods);
  });

  it('do not reopen a countdown while the kills of its container are reported', async () => {
    const loopOf = (facts: Partial<PodEnd>) =>
      run(
        (minute) => (minute % 30 >= 10 ? growing : healthy),
        (minute) => ({
          kills: [90, 60, 30]
            .filter((at) => at <= minute && at > minute - 60)
            .map((at) => ({ ...endAt(at, 'oom_killed'), ...facts })),
        }),
      );
    const loop = loopOf({ container: 'app' });
    expect(await firing(countdown, loop)).toEqual([[12, 29]]);
    expect(await firing(countdown, loopOf({ container: 'proxy' }))).toHaveLength(4);
    expect(await firing(countdown, loop, `${killed}.enabled=false`)).toHaveLength(4);
    const other = { container: 'app', name: 'b', workload: { kind: 'Deployment', name: 'b' } };
    expect(await firing(countdown, loopOf(other))).toEqual([[12, 120]]);
  });

  it.each([
    ['api-0', { kind: 'StatefulSet', name: 'api' }],
    ['gone-0', undefined],
  ])('take the workload of a kill in %s from its running pod if the history lacks it', (name, workload) => {
    const pods = [podOf({ name: 'api-0', workload: { kind: 'StatefulSet', name: 'api' } })];
    const kill = { ...endAt(10, 'oom_killed'), name, workload: undefined };
    const served = serve(
      () => snapshotOf([nodeOf({ pods })]),
      (minute) => ({ kills: minute < 10 ? [] : [kill] }),
    );
    expect(served[20]?.alertState?.kills).toEqual([{ ...kill, workload }]);
  });

  it("do not count a pause toward the user's wait", async () => {
    expect(await firing(countdown, run(growsUntil(15, healthy)), `${countdown}.for=8m`)).toEqual([]);
  });

  it('report an eviction during a restart after it', async () => {
    expect(
      await firing(
        evicted,
        run((minute) => (minute < 14 ? undefined : healthy), eviction),
      ),
    ).toEqual([[19, 29]]);
  });

  it('report an eviction with the service stopped', async () => {
    const counter = 'kubelet_evictions{node="n1",eviction_signal="memory.available"} 1';
    const scrapes = run((minute) => (minute < 20 ? healthy : undefined)).map(
      (text) => `up{node="n1"} 1\n${text || counter}`,
    );
    expect(await firing(evicted, scrapes)).toEqual([[25, 34]]);
  });

  it.each([
    [0, [10, 24]],
    [40, [40, 54]],
  ])('report a kill for 15 minutes, if the service starts in minute %i', async (start, period) => {
    const scrapes = run(
      (minute) => (minute < start ? undefined : healthy),
      (minute) => ({ kills: minute < 10 ? [] : [endAt(10, 'oom_killed')] }),
    );
    expect(await firing(killed, scrapes, `${killed}.keepFiringFor=0s`)).toEqual([period]);
  });

  it.each<[string, Partial<Pod>, string[], boolean]>([
    ['a high peak', {}, [], true],
    ['a peak below the ratio', {}, ['ratio=1.5'], false],
    ['too few hours', {}, ['timeOver=1'], false],
    ['a request that covers the peak', { requestBytes: mi(300) }, [], false],
    ['a pod that is never evicted', { priority: 2e9 }, [], false],
    ['no request', { requestBytes: 0, priority: 999 }, [], false],
    ['an important pod without a request', { requestBytes: 0, priority: 1000 }, [], true],
    ['a priority that is set', { requestBytes: 0, priority: 5 }, ['priority=5'], true],
    ['an important pod within its request now', { requestBytes: mi(290), priority: 1000 }, [], false],
  ])('judge a workload with %s', async (_, facts, settings, fires) => {
    const snapshot = byWholeHours(
      [nodeOf({ pods: [podOf({ name: 'api', usageBytes: mi(100), requestBytes: mi(200), ...facts })] })],
      {
        peaks: { api: mi(300) },
      },
    );
    expect(
      await firing(
        over,
        run(() => snapshot),
        ...settings.map((one) => `${over}.${one}`),
      ),
    ).toEqual(fires ? [[30, 120]] : []);
  });

  it.each([
    ['to nearly its peak', 290, 3, []],
    ['too little', 200, 3, [[30, 120]]],
    ['too little, from none', 200, undefined, [[30, 120]]],
  ])('judge a workload whose request was raised %s', async (_, requestBytes, peakRequestRatio, periods) => {
    const snapshot = byWholeHours([nodeOf({ pods: [podOf({ name: 'api', requestBytes })] })], {
      peaks: { api: 300 },
    });
    const workloads = snapshot.workloads.map((one) => ({
      ...one,
      hourly: one.hourly && { ...one.hourly, uncoveredRatio: 1, peakRequestRatio },
    }));
    expect(
      await firing(
        over,
        run(() => ({ ...snapshot, workloads })),
      ),
    ).toEqual(periods);
  });

  function sized(facts: Partial<WorkloadSummary>, entry?: Partial<PlanEntry>): Snapshot {
    const snapshot = byWholeHours([nodeOf({ pods: [podOf({ name: 'api' })] })], { peaks: { api: 300 } });
    const workloads = snapshot.workloads.map((one) => ({ ...one, ...facts }));
    const planned: PlanEntry = {
      status: 'ready',
      note: undefined,
      requestBytes: undefined,
      changeBytes: 0,
      ...entry,
    };
    const plan = entry && new Map(workloads.map(({ workload }) => [workloadKeyText(workload), planned]));
    return { ...snapshot, workloads, plan };
  }
  const leaking = { leak: { growthBytesPerHour: 9 } as WorkloadSummary['leak'] };

  it.each<[string, Partial<WorkloadSummary>, boolean]>([
    ['a leak that was killed', { ...leaking, oomKills: 2 }, false],
    ['a leak that no other alert has reported', { ...leaking, oomKills: 0 }, true],
    ['kills without a leak', { oomKills: 2 }, true],
  ])('judge the request of a workload with %s', async (_, facts, fires) => {
    expect(
      await firing(
        over,
        run(() => sized(facts)),
      ),
    ).toEqual(fires ? [[30, 120]] : []);
  });

  const Gi = 2 ** 30;
  it.each<[Partial<PlanEntry> | undefined, number | undefined]>([
    [{ status: 'ready', requestBytes: 2 * Gi }, 2 * Gi],
    [{ status: 'needs_decision' }, Gi],
    [{ status: 'unsafe' }, undefined],
    [{ status: 'set_elsewhere' }, undefined],
    [{ status: 'fix_the_code', requestBytes: 2 * Gi }, undefined],
    [undefined, undefined],
  ])('advise only the cut of the plan: %j', async (entry, bytes) => {
    const scrapes = run(() => sized({ requestBytes: 8 * Gi, recommendedRequestBytes: Gi }, entry)).map(
      (text) => text.replace(/^evictrank_workload_memory_peak_request_ratio.*\n/m, ''),
    );
    const advised = /^evictrank_workload_advised_request_bytes\S+ (\S+)/m.exec(scrapes[0] ?? '')?.[1];
    expect(advised && Number(advised)).toBe(bytes);
    expect(await firing(below, scrapes, `${below}.coverage=0`)).toEqual(bytes ? [[60, 120]] : []);
  });

  it('leave out a workload that the settings ignore', async () => {
    const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'api' })] })], { peaks: { api: 300 } });
    const workloads = snapshot.workloads.map((one) => ({
      ...one,
      exception: { workload: 'default/api', reason: 'a cache', isIgnored: true },
    }));
    expect(
      await firing(
        over,
        run(() => ({ ...snapshot, workloads })),
      ),
    ).toEqual([]);
  });
});
