import { expect, it } from 'vitest';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { hourMs } from '../../../src/base/foundation/time.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { forgetClusters } from '../../../src/rank/ledger/forget.ts';
import { listHours, raise } from '../../../src/rank/ledger/hour-rows.ts';
import { gapHours, hoursWithMore, recordTotal } from '../../../src/rank/ledger/hour-states.ts';
import { killsOf, recordKills } from '../../../src/rank/ledger/kills.ts';
import {
  createLedger,
  type Ledger,
  lifeOf,
  noteTemplate,
  podsNamed,
} from '../../../src/rank/ledger/ledger.ts';
import { packHour } from '../../../src/rank/ledger/node-week.ts';
import { clusterNamesOf, renameClusters } from '../../../src/rank/ledger/rename-clusters.ts';
import { adoptLedger } from '../../../src/sources/ledger/adopt-ledger.ts';

const specIn = (cluster: string | undefined) => ({
  cluster,
  namespace: 'shop',
  creator: { kind: 'StatefulSet', name: 'db' },
  containers: [],
});

/** @param peaks by hour. */
function addPod(
  ledger: Ledger,
  cluster: string | undefined,
  name: string,
  peaks: Record<number, number>,
): void {
  const hours = Object.keys(peaks).map(Number);
  const [first, last] = [Math.min(...hours), Math.max(...hours)];
  const template = noteTemplate(ledger, specIn(cluster), { first, last });
  const named = podsNamed(ledger, joinKey(cluster, 'shop', name));
  Object.assign(lifeOf(named, name), { specs: [{ fromHour: first, template }], lastHour: last });
  template.podPeaks ??= ledger.rows.take();
  named.peaks = ledger.rows.take();
  for (const row of [template.podPeaks, named.peaks])
    for (const hour of hours) raise(row, hour, peaks[hour] ?? 0);
}

it('joins two names with the higher peak of each hour, and counts each pod, kill and node once', () => {
  const ledger = createLedger(24 * hourMs);
  addPod(ledger, 'old', 'db-0', { 101: 9, 102: 5 });
  addPod(ledger, 'new', 'db-0', { 102: 3, 103: 4 });
  const kill = {
    sign: 'restarted',
    namespace: 'shop',
    name: 'db-0',
    uid: 'db-0',
    container: 'app',
    count: 1,
  } as const;
  const kills = [
    ['old', 0],
    ['old', hourMs],
    ['new', hourMs + 20_000],
  ] as const;
  recordKills(
    ledger,
    { afterMs: 0, untilMs: 0 },
    kills.map(([cluster, ms]) => ({ ...kill, cluster, atMs: 100.5 * hourMs + ms })),
  );
  const usage = Object.entries({ old: 7, other: 1, new: 6 }).map(([cluster, bytes]) => ({
    key: joinKey(cluster, 'n1'),
    column: 'peak',
    stepMs: hourMs,
    timesMs: [102 * hourMs],
    values: [bytes],
  }));
  const { nodeWeek } = ledger;
  nodeWeek.hours.peaks.set(102, { ...packHour(nodeWeek, 102, usage), readAtMs: 0, lackingReads: 0 });

  finishAtOnce(renameClusters(ledger, (name) => (name === 'old' ? 'new' : name)));

  const template = noteTemplate(ledger, specIn('new'), { first: 103, last: 103 });
  const named = podsNamed(ledger, joinKey('new', 'shop', 'db-0'));
  expect([ledger.templates.size, ledger.pods.size]).toEqual([1, 1]);
  for (const row of [template.podPeaks, named.peaks])
    expect(listHours(row, { first: 101, last: 103 })).toEqual([9, 5, 4]);
  expect(named.lives).toMatchObject([{ lastHour: 103, specs: [{ fromHour: 101, template }] }]);
  expect(killsOf(ledger).map(({ cluster }) => cluster)).toEqual(['new', 'new']);
  expect([...nodeWeek.nodes.keys()]).toEqual([joinKey('new', 'n1'), joinKey('other', 'n1')]);
  expect([...(nodeWeek.hours.peaks.get(102)?.columns.get('peak') ?? [])]).toEqual([7, 1]);
});

it('forgets a cluster with the values of its nodes, and keeps those of the others', () => {
  const ledger = createLedger(24 * hourMs);
  const usage = ['a', 'b', 'c'].map((cluster, i) => {
    addPod(ledger, cluster, 'db-0', { 102: i });
    const timesMs = [101.5 * hourMs, 102 * hourMs];
    return { key: joinKey(cluster, 'n1'), column: 'used', stepMs: hourMs / 2, timesMs, values: [i, 10 + i] };
  });
  const { nodeWeek } = ledger;
  nodeWeek.hours.moments.set(102, { ...packHour(nodeWeek, 102, usage), readAtMs: 0, lackingReads: 0 });

  forgetClusters(ledger, ['b']);

  expect(clusterNamesOf(ledger)).toEqual(['a', 'c']);
  expect([...nodeWeek.nodes.keys()]).toEqual([joinKey('a', 'n1'), joinKey('c', 'n1')]);
  expect(nodeWeek.hours.moments.get(102)).toMatchObject({
    ids: Float32Array.of(0, 2),
    columns: new Map([['used', Float32Array.of(0, 10, 2, 12)]]),
  });
});

it.each([
  ['follows most of its pods', ['prod'], { a: 8 }, 'a'],
  ['follows its name if its pods were replaced', ['prod'], { a: 2 }, 'prod'],
  ['follows a rename of that name', ['old'], {}, 'new'],
  ['stays unnamed without a name and pods', undefined, { a: 2 }, ''],
  ['stays unnamed if it mixed two clusters', undefined, { a: 7, b: 5 }, ''],
])('a ledger without a label %s', async (_what, clusters, counts, want) => {
  const ledger = createLedger(24 * hourMs);
  for (let i = 0; i < 12; i++) addPod(ledger, undefined, `db-${i}`, { 101: 1 });
  const pods = Object.entries<number>(counts)
    .flatMap(([cluster, count]) => Array<string>(count).fill(cluster))
    .map((cluster, i) => ({ cluster, namespace: 'shop', name: `db-${i}`, uid: `db-${i}` }) as Pod);
  await adoptLedger(
    { ledger, clusters },
    { clusterLabel: 'cluster', renames: new Map([['old', 'new']]), pods },
  );
  expect(clusterNamesOf(ledger)).toEqual([want]);
});

it.each([
  ['is left out', (ledger: Ledger) => forgetClusters(ledger, ['a'])],
  [
    'is not found under a new label',
    (ledger: Ledger) =>
      adoptLedger({ ledger, clusterLabel: 'cluster' }, { clusterLabel: 'env', renames: new Map(), pods: [] }),
  ],
])('if a cluster %s, the hours are read again, and a gap stays a gap', async (_what, change) => {
  const ledger = createLedger(24 * hourMs);
  addPod(ledger, 'a', 'db-0', { 101: 5, 103: 5 });
  const hours = { first: 100, last: 103 };
  recordTotal(ledger, 'podPeaks', hours, new Map([101, 103].map((hour) => [hour, 5])));

  await change(ledger);

  expect(hoursWithMore(ledger, 'podPeaks', new Map([[103, 1]]))).toEqual([103]);
  expect(gapHours(ledger, hours)).toEqual([102]);
  expect(ledger.totals.get(100)).toEqual({ podPeaks: 0 });
});
