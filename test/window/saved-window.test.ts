import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { loadConfig } from '../../src/config/options.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { windowOrigin, withWindowFile } from '../../src/window/saved-window.ts';
import { readWindowFile, writeWindowFile } from '../../src/window/window-file.ts';
import { startStandIn } from './stand-in-prometheus.ts';
import { hourly, hourMs, minuteMs, noonMs, peakOf, podOf, refreshAt, windowOver } from './window-case.ts';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'evictrank-window-'));
  file = join(folder, 'window');
  return () => rmSync(folder, { recursive: true });
});

const pod = podOf('db-0');
const at = (minutes: number) => refreshAt(noonMs + minutes * minuteMs, [pod]);
const configOf = (flags = {}) =>
  loadConfig({
    flags: {
      'prometheus.url': 'http://127.0.0.1:19090',
      'window.file': file,
      'window.duration': '6h',
      ...flags,
    },
    environment: {},
  });

async function start(series = [hourly('db-0', 6)], flags = {}) {
  const { url, asked } = await startStandIn(series, { leftOpen: true });
  const config = configOf(flags);
  return { asked, ...withWindowFile(windowOver(url, { windowMs: config.windowMs }), config, silentLogger) };
}

it('opens the released file whole, and writes the same names and rows', async () => {
  const released = readFileSync('test/released/recorded/d30709b/window.bin');
  writeFileSync(file, released);
  const origin = windowOrigin(configOf());
  const state = await readWindowFile(file, { origin, hoursKept: 4 });
  if (state === undefined) throw new Error('not read');
  expect([state.rows.pods.size, state.rows.workloads.size]).toEqual([860, 72]);
  expect([...state.readHours]).toEqual([499486, 499487, 499488]);
  const rowsAt = released.length - 4 - 932 * 4 * 8;
  const firstRow = [2, 3, 0, 1].map((slot) => released.readDoubleLE(rowsAt + slot * 8));
  expect([...(state.rows.pods.values().next().value?.hours ?? [])]).toEqual(firstRow);
  await writeWindowFile(file, state, origin);
  const body = (bytes: Buffer) => bytes.subarray(bytes.indexOf('{"pods"'), -4);
  expect(body(readFileSync(file)).equals(body(released))).toBe(true);
});

it.each([
  ['6h', [1002, 1003, 1004, 1005, 1006]],
  ['3h', [1005, 1006]],
  ['8h', [Number.NaN, 1001, 1002, 1003, 1004, 1005, 1006]],
])('keeps peaks that Prometheus has dropped, after a restart with a window of %s', async (duration, kept) => {
  await (await start()).update(at(5));
  const keeper = await start([], { 'window.duration': duration });
  const window = await keeper.update(at(65));
  const hours = [...kept, Number.NaN, Number.NaN];
  expect(window.hoursOfName(pod)).toEqual(hours);
  expect(window.workloadHours({ ...pod, ...pod.workload })).toEqual(hours);
  expect(window).toMatchObject({ coverageRatio: 1, problems: [] });
  expect(keeper.asked.flatMap(({ timesMs }) => timesMs)).not.toContain(noonMs - hourMs);
});

const same = (bytes: Buffer) => bytes;
it.each<[string, (bytes: Buffer) => Buffer, object, RegExp]>([
  ['no content', () => Buffer.alloc(0), {}, /cut off/],
  ['a missing end', (bytes) => bytes.subarray(0, -9), {}, /bytes, not/],
  ['a changed byte', (bytes) => bytes.fill(1, bytes.length - 9, bytes.length - 8), {}, /checksum/],
  [
    'a later format',
    (bytes) => Buffer.from(bytes.toString().replace('"version":1', '"version":2')),
    {},
    /format 2/,
  ],
  ['another selector', same, { 'prometheus.selector': 'env="b"' }, /another/],
  ['another tenant', same, { 'prometheus.header': ['X-Scope-OrgID: b'] }, /another/],
])('sets aside a file with %s', async (_name, change, flags, reason) => {
  await (await start()).update(at(5));
  const bytes = change(readFileSync(file));
  writeFileSync(file, bytes);
  const window = await (await start([], flags)).update(at(6));
  expect(peakOf(window, pod)).toBeUndefined();
  expect(window.problems).toMatchObject([
    { kind: 'window_set_aside', message: expect.stringMatching(reason) },
  ]);
  expect(readFileSync(join(folder, readdirSync(folder).sort()[1] ?? ''))).toEqual(bytes);
});

it('keeps the newest two files that it set aside', async () => {
  for (const minutes of [5, 6, 7]) {
    writeFileSync(file, String(minutes));
    await (await start()).update(at(minutes));
  }
  expect(
    readdirSync(folder)
      .sort()
      .slice(1)
      .map((name) => readFileSync(join(folder, name), 'utf8')),
  ).toEqual(['6', '7']);
});

it('reports a failed save until one succeeds, and still has the peaks', async () => {
  mkdirSync(file);
  const keeper = await start();
  const window = await keeper.update(at(5));
  expect(window.problems.map(({ kind }) => kind)).toEqual(['window_set_aside', 'window_not_saved']);
  expect(peakOf(window, pod)).toBe(1006);
  rmSync(file, { recursive: true });
  expect((await keeper.update(at(65))).problems).toEqual([]);
});

it('writes through a link, and leaves the file alone if it stops before the first refresh', async () => {
  symlinkSync('target', file);
  await (await start()).update(at(5));
  const before = readFileSync(file);
  await (await start()).save();
  expect(lstatSync(file).isSymbolicLink()).toBe(true);
  expect(readFileSync(join(folder, 'target'))).toEqual(before);
});
