import { expect, test } from 'vitest';
import { hourMs } from '../../../src/base/foundation/time.ts';
import { hoursIn } from '../../../src/rank/ledger/hour-states.ts';
import { createLedger } from '../../../src/rank/ledger/ledger.ts';
import { type NodeWeek, recordLife } from '../../../src/rank/ledger/node-week.ts';
import { decodeWindow, encodeWindow } from '../../../src/sources/ledger/window-format.ts';
import { readPart } from '../../../src/sources/nodes/read-week.ts';

const windowMs = 48 * hourMs;

/** Reads in the middle of an hour, from a store that has another node in each hour. @returns the hours that it asked for. */
async function readAt(week: NodeWeek, hour: number, isEmpty = false): Promise<number[]> {
  const asked: number[] = [];
  await readPart(
    { week, windowMs, timeMs: (hour - 0.5) * hourMs },
    {
      part: 'peaks',
      hoursAtOnce: 24,
      isComplete: (columns) => columns.size > 0,
      async ask(hours) {
        asked.push(...hoursIn(hours));
        return (isEmpty ? [] : hoursIn(hours)).map((at) => ({
          key: `n${at}`,
          column: 'used',
          stepMs: hourMs,
          timesMs: [at * hourMs],
          values: [at],
        }));
      },
    },
  );
  return asked;
}

test('reads each old hour again once a day, and forgets what leaves the window', async () => {
  const { nodeWeek } = createLedger(windowMs);
  await readAt(nodeWeek, 1000);
  const asked: number[] = [];
  for (let hour = 1001; hour <= 1024; hour++) asked.push(...(await readAt(nodeWeek, hour)));
  expect(asked.filter((hour) => hour >= 976 && hour < 1000).sort((a, b) => a - b)).toEqual(
    hoursIn({ first: 976, last: 999 }),
  );
  expect([nodeWeek.hours.peaks.size, nodeWeek.nodes.size]).toEqual([49, 49]);
});

test('an empty answer is retried, and replaces no values', async () => {
  const { nodeWeek } = createLedger(windowMs);
  await readAt(nodeWeek, 1000, true);
  await readAt(nodeWeek, 1000.1);
  nodeWeek.rereads.peaks.add(990);
  expect(await readAt(nodeWeek, 1000.2, true)).toEqual([1000, 990]);
  expect(nodeWeek.hours.peaks.get(990)?.columns.get('used')).toEqual(Float32Array.of(990));
});

test('the window file keeps the week of nodes', async () => {
  const ledger = createLedger(windowMs);
  await readAt(ledger.nodeWeek, 1000);
  await readAt(ledger.nodeWeek, 1002, true);
  const traits = {
    name: 'n',
    label: 'db',
    isOfKarpenter: true,
    isWindows: false,
    roles: ['infra'],
    taints: [{ key: 'db', effect: 'NoSchedule' }],
  };
  recordLife(ledger.nodeWeek, { name: 'n', allocatableBytes: 16, firstHour: 990, lastHour: 995, traits });
  const origin = { fingerprint: 'a', tenant: 'b' };
  const bytes = Buffer.concat([...encodeWindow(ledger, origin)]);
  let at = 0;
  async function read(length: number): Promise<Buffer> {
    const part = Buffer.alloc(length);
    at += bytes.copy(part, 0, at);
    return part;
  }
  const restored = await decodeWindow({ sizeBytes: bytes.length, read }, { origin, windowMs });
  expect(restored.nodeWeek).toEqual(ledger.nodeWeek);
});
