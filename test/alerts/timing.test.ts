import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import type { Pod } from '../../src/cluster/pod.ts';
import { type RecentEnds, type ServedSnapshot, withNews } from '../../src/dangers/news.ts';
import type { PodEnd } from '../../src/history/pod-end.ts';
import type { Snapshot } from '../../src/ranking/snapshot.ts';
import { startSession } from '../cli/session.ts';
import { nodeOf, podOf, snapshotOf } from '../ranking/sample-snapshot.ts';
import { firingSteps, scrapesOf } from './timeline.ts';

const session = startSession();
afterAll(session.end);

const near = 'EvictrankNodeNearEviction';
const critical = 'EvictrankNodeUnderMemoryPressure';
const evicted = 'EvictrankPodsEvicted';
const killed = 'EvictrankWorkloadOomKilled';
const over = 'EvictrankWorkloadOverRequest';
const timeOf = (minute: number) => 1_700_000_000_000 + minute * 60_000;

/** Near an eviction with less than 60 bytes left. */
const withLeft = (bytes: number) =>
  snapshotOf([nodeOf({ workingSetBytes: 1900 - bytes, pods: [podOf({ name: 'api' })] })]);
const healthy = withLeft(900);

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
  function run(at: (minute: number) => Snapshot | undefined, endsAt = (_: number): RecentEnds => ({})) {
    const served: (ServedSnapshot | undefined)[] = [];
    for (let minute = 0; minute <= 120; minute++) {
      const snapshot = at(minute);
      served.push(
        snapshot &&
          withNews({ ...snapshot, evaluatedAtMs: timeOf(minute) }, endsAt(minute), served.at(-1)?.news),
      );
    }
    return scrapesOf(served, isCompact);
  }
  const step = run((minute) => withLeft(minute >= 20 && minute < 50 ? 10 : 900));
  const leak = run((minute) => withLeft(Math.max(1, 300 - 10 * minute)));

  it('wait after a single step, but not for a leak, as the rules of 0.3.0 do', async () => {
    expect(await firing(near, step)).toEqual([[35, 109]]);
    expect(await firing(near, leak)).toEqual([[25, 120]]);
    const released = readFileSync('test/alerts/0.3.0.rules.yaml', 'utf8');
    expect([step, leak].map((one) => firingSteps(released, near, one)[0]?.[0])).toEqual([35, 25]);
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
    ['a request that covers the peak', { requestBytes: 300 }, [], false],
    ['a pod that is never evicted', { priority: 2e9 }, [], false],
    ['no request', { requestBytes: 0, priority: 999 }, [], false],
    ['an important pod without a request', { requestBytes: 0, priority: 1000 }, [], true],
    ['a priority that is set', { requestBytes: 0, priority: 5 }, ['priority=5'], true],
    ['an important pod within its request now', { requestBytes: 290, priority: 1000 }, [], false],
  ])('judge a workload with %s', async (_, facts, settings, fires) => {
    const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'api', ...facts })] })], {
      peaks: { api: 300 },
    });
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
    const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'api', requestBytes })] })], {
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
