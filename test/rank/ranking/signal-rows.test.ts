import { afterAll, expect, it } from 'vitest';
import { leadsOrder } from '../../../src/base/kubelet/place.ts';
import { parseThresholdStatement } from '../../../src/base/kubelet/threshold.ts';
import { rankNode } from '../../../src/rank/ranking/rank-node.ts';
import type { SignalRow } from '../../../src/rank/ranking/signal-row.ts';
import { withLayout } from '../../../src/rank/ranking/signal-rows.ts';
import { readSnapshotFile, serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { startSession } from '../../show/cli/session.ts';
import { redactedCopy } from '../../sources/redacted-copy.ts';
import { nodeOf, podOf, settings, snapshotOf } from './sample-snapshot.ts';

const session = startSession();
afterAll(() => session.end());

function user(name: string, { usageBytes = 1, rootfs = 0, logs = 0, files = 0, processes = 1 }) {
  const disk = {
    bytes: { rootfs, logs, localVolumes: 0 },
    inodes: { rootfs: 0, logs: 0, localVolumes: files },
  };
  return podOf({ name, usageBytes, diskAndPids: { diskRequestBytes: 0, disk, processes } });
}

const users = [
  user('cache', { usageBytes: 500 }),
  user('forker', { processes: 90 }),
  user('logger', { logs: 50 }),
  user('mailer', { files: 70 }),
  user('writer', { rootfs: 80 }),
];

function ranked(available = 500, pods = users) {
  const observed = { available, capacity: 1000 };
  const observations = { 'nodefs.available': observed, 'imagefs.available': observed };
  const value = parseThresholdStatement('nodefs.available', '20%')?.value;
  return rankNode(nodeOf({ pods, diskAndPids: { layout: 'single', observations } }), undefined, {
    threshold: settings.threshold,
    diskAndPids: value && { 'nodefs.available': value },
  });
}

const firstOf = (row: SignalRow | undefined) => row?.order?.find(({ now }) => leadsOrder(now))?.pod.name;

it.each([
  ['memory.available', 'cache'],
  ['nodefs.available', 'writer'],
  ['nodefs.inodesFree', 'mailer'],
  ['pid.available', 'forker'],
] as const)('%s evicts %s first', (signal, name) => {
  expect(firstOf(ranked().signals[signal])).toBe(name);
});

it('counts writable layers for the filesystem that holds them', () => {
  const { signals } = withLayout(ranked(), 'dedicated');
  expect(firstOf(signals['nodefs.available'])).toBe('logger');
  expect(firstOf(signals['imagefs.available'])).toBe('writer');
});

it.each([
  [250, 50, 'fine'],
  [249, 49, 'tight'],
  [200, 0, 'tight'],
  [199, -1, 'evicting'],
])('with %i bytes of disk available, the headroom is %i: %s', (available, headroom, state) => {
  expect(ranked(available).signals).toMatchObject({
    'nodefs.available': { headroom, state },
    'imagefs.available': { headroom: undefined, state: 'unknown' },
    'memory.available': { headroom: 400, state: 'fine' },
  });
});

it('ranks the other pods if the disk usage of one is unknown', () => {
  const order = ranked(500, [...users, podOf({ name: 'unmeasured' })]).signals['nodefs.available']?.order;
  expect(order?.[0]).toMatchObject({ pod: { name: 'writer' }, distance: 300 });
  expect(order?.at(-1)).toMatchObject({ pod: { name: 'unmeasured' }, now: { rank: undefined } });
});

it('has a headroom but no order if the disk usage of every pod is unknown', () => {
  const row = ranked(500, [podOf({ name: 'unmeasured' })]).signals['nodefs.available'];
  expect([row?.headroom, row?.state, row?.order]).toEqual([300, 'fine', undefined]);
});

it('has only the row of memory if nothing else is known', () => {
  const { signals } = rankNode(nodeOf({}), undefined, { threshold: settings.threshold });
  expect(Object.keys(signals)).toEqual(['memory.available']);
});

const ordersOf = (nodes: readonly ReturnType<typeof ranked>[]) =>
  nodes.flatMap(({ signals }) => Object.values(signals).map(({ order }) => order));

it('holds no order in a row', () => {
  const { signals, pods } = ranked();
  expect(signals['nodefs.available']?.order).toHaveLength(pods.length);
  expect(JSON.stringify(signals)).not.toContain('writer');
});

it('gets the same rows from a snapshot file, which holds each pod once', async () => {
  const snapshot = { ...snapshotOf([]), nodes: [ranked()] };
  const text = serializeSnapshot(snapshot, '1.2.3');
  expect(text.match(/uid-writer/g)).toHaveLength(1);
  const read = await readSnapshotFile(session.file('rows.json', text));
  // A file has the results of a look-back, and not its setting.
  expect(read).toEqual({ ...snapshot, lookBackSeconds: undefined });
  expect(ordersOf(read.nodes)).toEqual(ordersOf(snapshot.nodes));
});

it('has no real name in a row after redaction', () => {
  const { nodes } = redactedCopy({ ...snapshotOf([]), nodes: [ranked()] });
  expect(firstOf(nodes[0]?.signals['nodefs.available'])).toBe('pod_5');
  expect(JSON.stringify([nodes, ordersOf(nodes)])).not.toMatch(/cache|forker|logger|mailer|writer/);
});
