import { afterAll, expect, test } from 'vitest';
import { seedFiles } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);
const files = seedFiles(session);
const json = async (...args: string[]) => JSON.parse((await session.run(...args, '-o', 'json')).stdout);
const line = 'pods ranked for eviction pods=["logging/log-shipper","prod/api-7d9f","batch/batch-import"]';

test('message compares a logged order with a source', async () => {
  const { comparison } = await json('message', line, '--node', 'ip-10-0-1-8', ...files);
  expect(comparison).toMatchObject({ compared: 3, agreed: 1, parting: { place: 2, decidedBy: 'priority' } });
  expect((await session.run('message', line, ...files)).stdout).toContain('ranked prod/api-7d9f 2nd');
  expect((await session.run('message', line, '--node', 'x', ...files)).stderr).toContain('node x not found');
});

test('message needs no source', async () => {
  expect(await json('message', line)).toMatchObject({ comparison: null, notes: [] });
});

test('the CSV of simulate ends with the outcome and the available memory', async () => {
  const csv = async (amount: string) =>
    (await session.run('simulate', '--extra-node-usage', amount, ...files, '-o', 'csv')).stdout.split('\n');
  const [header, first] = await csv('1400Mi');
  expect(header).toBe(
    'node,limitedBy,rank,namespace,pod,group,decidedBy,tied,priority,qosClass,usageBytes,requestBytes,overRequestBytes,distanceBytes,distanceAtMostBytes,outcome,availableBeforeBytes,availableAfterBytes,rankIsLowerBound',
  );
  expect(first).toContain(`,evicted,${34 * 2 ** 20},${334 * 2 ** 20}`);
  expect(await csv('0')).toEqual([header, '']);
});

test('thresholds says where evictions stop, if the capacity is known', async () => {
  const file = session.file('kubelet.json', {
    kind: 'KubeletConfiguration',
    evictionHard: { 'memory.available': '100' },
    evictionMinimumReclaim: { 'memory.available': '25%' },
  });
  const stopsAt = async (...args: string[]) =>
    (await json('thresholds', file, ...args)).thresholds[0].stopsAtUnits;
  expect(await stopsAt('--capacity', 'memory.available=1000')).toBe(350);
  expect(await stopsAt()).toBeNull();
});
