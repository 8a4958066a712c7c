/** The static pods of a node have the same owner, but each has its own request. */
import { expect, onTestFinished, test } from 'vitest';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { nowMs, service, world } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';

const staticPod = (name: string, request: number | undefined, usage: number) => ({
  namespace: 'kube-system',
  name: `${name}-n1`,
  node: 'n1',
  owner: { kind: 'Node', name: 'n1' },
  containers: [{ name, request: request && mi(request), usage: mi(usage) }],
});

test("no answer has one static pod's peak next to another's request", async () => {
  const { url, review, command } = await world([
    staticPod('kube-apiserver', undefined, 1150),
    staticPod('etcd', 100, 300),
  ]);
  expect(await review('n1')).toMatchObject({ workloadKind: 'Node', peakBytes: null });
  const screen = await command('kube-system/etcd-n1');
  expect(screen).toContain('300% of its request');
  expect(screen).not.toMatch(/1150|1\.1Gi/);

  // The metrics and the API show the snapshot's summaries.
  const snapshot = await (await service(url, nowMs - minuteMs)).until(nowMs);
  expect(snapshot.workloads).toMatchObject([{ isStatic: true, peakBytes: undefined, hourly: undefined }]);

  // Earlier versions stored the highest peak of both pods.
  const peakBytes = mi(1150);
  const hourly = summarizeHourlyPeaks(Array(48).fill(peakBytes), mi(100));
  const older = { ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, peakBytes, hourly })) };
  const session = startSession({ nowMs });
  onTestFinished(session.end);
  const file = session.file('older.json', serializeSnapshot(older, 'evictrank 0.15.0'));
  const { stdout } = await session.run('review', '--snapshot', file, '-o', 'json');
  expect(JSON.parse(stdout).workloads).toMatchObject([{ workload: 'n1', peakBytes: null }]);
  expect((await session.run('kube-system/etcd-n1', '--snapshot', file)).stdout).not.toMatch(/1150|1\.1Gi/);
});
