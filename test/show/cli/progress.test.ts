import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { clearLine, ProgressTurns } from '../../../src/show/cli/terminal/progress-turns.ts';
import { startSession } from './session.ts';

const shown: string[] = [];
const session = startSession({ progress: { show: (text) => void shown.push(text), clear: () => undefined } });
afterAll(session.end);
const snapshot = 'test/released/recorded/6876542/snapshot-peaks.json.gz';
const pods = session.file('pods.json', { kind: 'List', items: [] });

it.each([
  ['nodes', '--snapshot', snapshot],
  ['review', '--snapshot', snapshot],
  ['evictions', '--pods', pods],
])('%s shows the file that it reads, then that it computes', async (...args) => {
  await session.run(...args);
  expect(shown.splice(0)).toEqual([`reading ${args[2]}`, 'computing']);
});

it('draws no text after its turn', () => {
  const turns = new ProgressTurns();
  const drawn: number[] = [];
  for (const turn of [turns.next(), turns.next()]) turns.during(turn, () => drawn.push(turn));
  expect(drawn).toEqual([2]);
});

/** Pretends to be a terminal, and blocks the main thread from the start of computing until standard input ends. */
const blocker = `
process.stderr.isTTY = true;
const { prototype } = require('node:worker_threads').Worker;
const { postMessage } = prototype;
prototype.postMessage = function (tick) {
  postMessage.call(this, tick);
  if (tick.text === 'computing') require('node:fs').readFileSync(0);
};`;

it.skipIf(!existsSync('dist/main.js'))(
  'counts seconds while the main thread is busy, and clears the line',
  async () => {
    const args = [
      '--require',
      session.file('blocker.cjs', blocker),
      'dist/main.js',
      'nodes',
      '--snapshot',
      snapshot,
    ];
    const child = spawn(process.execPath, args, {
      env: {},
      stdio: ['pipe', 'ignore', 'pipe'],
      timeout: 50_000,
    });
    let text = '';
    child.stderr.on('data', (chunk) => {
      text += chunk;
      if (text.includes('computing')) child.stdin.end();
    });
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(text.split(clearLine).at(-2)).toMatch(/^computing \(\d+ s\)$/);
    expect(text.split(clearLine).at(-1)).not.toContain('computing');
  },
  60_000,
);
