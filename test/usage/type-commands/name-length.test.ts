import { afterAll, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const run = (line: string, name: string) =>
  session.run(...line.split(' ').map((word) => word.replace('X', name)), '--snapshot', 'absent.json');

test.each([
  'X',
  'shop/X',
  'deploy/X',
  'node X',
  'pod X',
  'lose-node a X',
  'review X',
  'evictions X',
  'pods -n X',
])('refuses a long name before reading a source, without repeating it: %s', async (line) => {
  for (const name of ['x'.repeat(254), 'x'.repeat(120_000), 'x/'.repeat(60_000)]) {
    const { status, stderr } = await run(line, name);
    expect(status).toBe(2);
    expect(stderr).toContain('a name has at most 253 characters');
    expect(stderr.length).toBeLessThan(200);
  }
});

test('accepts the longest name, with a namespace', async () => {
  expect((await run('shop/X', 'x'.repeat(253))).stderr).toContain('absent.json');
});
