import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { loadConfig } from '../../src/config/options.ts';
import { windowOrigin } from '../../src/window/saved-window.ts';
import { readWindowFile, writeWindowFile } from '../../src/window/window-file.ts';
import { startSession } from '../cli/session.ts';
import { recorded } from './releases.ts';

const session = startSession();
afterAll(() => session.end());

const body = (bytes: Buffer): Buffer => bytes.subarray(bytes.indexOf('{"pods"'), -4);

it('opens the window of 8a00240 whole, and writes the same names and rows', async () => {
  const [file, copy] = [`${recorded}/8a00240/window.bin`, session.file('window', '')];
  const flags = { 'prometheus.url': 'http://127.0.0.1:56349/f', 'window.duration': '3h' };
  const origin = windowOrigin(loadConfig({ flags, environment: {} }));
  const state = await readWindowFile(file, { origin, hoursKept: 4 });
  if (state === undefined) throw new Error('not read');
  expect(state.rows.pods.size).toBe(253);
  expect([...state.readHours]).toEqual([499508, 499509, 499510]);
  await writeWindowFile(copy, state, origin);
  expect(body(readFileSync(copy)).equals(body(readFileSync(file)))).toBe(true);
});

it('opens the window of a9cf021 whole, and writes the same names and rows', async () => {
  const [file, copy] = [`${recorded}/a9cf021/window.bin`, session.file('window', '')];
  const flags = {
    'prometheus.url': 'http://127.0.0.1:29190',
    'prometheus.selector': 'c="soak"',
    'window.duration': '1d',
  };
  const origin = windowOrigin(loadConfig({ flags, environment: {} }));
  const state = await readWindowFile(file, { origin, hoursKept: 25 });
  if (state === undefined) throw new Error('not read');
  await writeWindowFile(copy, state, origin);
  expect(body(readFileSync(copy)).equals(body(readFileSync(file)))).toBe(true);
});
